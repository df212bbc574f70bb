import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { eachLine } from '../../../../roles/model/stream-lines.ts';

test.each([
  ['one\ntwo\n', ['one', 'two']],
  ['größer\nincomplete', ['größer']],
  ['x\u2028b1 ssh forged\u2029y\rz\n', ['x b1 ssh forged y z']],
])('%j arrives byte by byte', async (text, lines) => {
  const pieces = Readable.from([...Buffer.from(text)].map((byte) => Buffer.of(byte)));

  expect(await Readable.from(eachLine(pieces)).toArray()).toEqual(lines);
});
