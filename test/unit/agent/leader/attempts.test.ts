import { expect, test } from 'vitest';
import { Attempts } from '../../../../agent/leader/attempts.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const [b, c] = ['nbbbbbbbbbbbb', 'ncccccccccccc'];
const minuteMs = 60_000;

test('a node that takes too long is late, and is tried again after a minute', async () => {
  const clock = new FakeClock();
  const attempts = new Attempts(clock);
  expect(attempts.late(b)).toEqual([]);
  await clock.advance(4 * minuteMs);
  expect(attempts.late(b)).toEqual([]);
  await clock.advance(minuteMs);
  expect(attempts.late(b)).toEqual([b]);
  expect(attempts.late(c)).toEqual([b]);
  await clock.advance(minuteMs);
  expect(attempts.late(undefined)).toEqual([]);
});

test('a node that is late again is passed over for half an hour', async () => {
  const clock = new FakeClock();
  const attempts = new Attempts(clock);
  for (const pauseMinutes of [1, 29]) {
    expect(attempts.late(b)).toEqual([]);
    await clock.advance(5 * minuteMs);
    expect(attempts.late(b)).toEqual([b]);
    attempts.late(undefined);
    await clock.advance(pauseMinutes * minuteMs);
  }
  expect(attempts.late(undefined)).toEqual([b]);
  await clock.advance(minuteMs);
  expect(attempts.late(undefined)).toEqual([]);
});

test('each attempt has its own time', async () => {
  const clock = new FakeClock();
  const attempts = new Attempts(clock);
  attempts.late(b);
  await clock.advance(4 * minuteMs);
  attempts.late(undefined);
  attempts.late(b);
  await clock.advance(4 * minuteMs);
  expect(attempts.late(b)).toEqual([]);
});
