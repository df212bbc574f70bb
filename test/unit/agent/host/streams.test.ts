import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { feed, runLong, streamOf } from '../../../../agent/host/streams.ts';

const { signal } = new AbortController();
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'streams-'));
});
afterEach(async () => rm(folder, { recursive: true }));

async function* pieces(...texts: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield Buffer.from(text);
}

test('a program reads a stream to its end', async () => {
  expect(await feed(['cat'], pieces('one ', 'two'), { signal })).toBe('one two');
});

test('a program that reads a stream is killed when the stream fails, so it never sees an end', async () => {
  async function* broken(): AsyncGenerator<Uint8Array> {
    yield* pieces('a part');
    throw new Error('the disk is broken');
  }
  const path = join(folder, 'ended');
  const program = ['sh', '-c', `cat > ${path}.part; echo done > ${path}`] as const;
  await expect(feed(program, broken(), { signal })).rejects.toThrow('the disk is broken');
  await expect(readFile(path)).rejects.toMatchObject({ code: 'ENOENT' });
});

const retry = 'Save(<lock/a>) returned error, retrying after 1.2s: open a: read-only file system';

test.each([
  {
    what: 'a failed program',
    text: 'echo start >&2; echo "Fatal: wrong password" >&2; echo end >&2; exit 1',
    why: 'Fatal: wrong password',
  },
  {
    what: 'restic 0.14',
    text: `echo "${retry}" >&2; echo "no lock" >&2; exit 1`,
    why: 'no lock; before that: read-only file system',
  },
  {
    what: 'restic 0.18',
    text: `echo "${retry}" >&2; echo "no lock: open b: read-only file system" >&2; exit 1`,
    why: 'no lock: open b: read-only file system',
  },
])('the error of $what has its own reason', async ({ text, why }) => {
  const failed = { code: 'command-failed', why };
  await expect(runLong(['sh', '-c', text], { signal })).rejects.toMatchObject(failed);
  await expect(feed(['sh', '-c', text], pieces('x'), { signal })).rejects.toMatchObject(failed);
  const read = async (): Promise<void> => {
    for await (const _ of streamOf(['sh', '-c', text], { signal }));
  };
  await expect(read()).rejects.toMatchObject(failed);
});
