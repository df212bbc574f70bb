import { expect, test } from 'vitest';
import { whenUnlocked } from '../../../../agent/backup/locks.ts';
import { LockedError } from '../../../../agent/host/restic.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const [locked, full] = [new LockedError('restic backup failed'), new Error('the disk is full')];

test.each([
  { what: 'waits for a lock that ends', error: locked, untilMs: 60_000, endedMs: 60_000, result: undefined },
  { what: 'fails if the lock stays', error: locked, untilMs: 500_000, endedMs: 180_000, result: locked },
  { what: 'fails at once for another reason', error: full, untilMs: 60_000, endedMs: 0, result: full },
])('a copy $what', async ({ error, untilMs, endedMs, result }) => {
  const clock = new FakeClock();
  const ended = whenUnlocked({ clock, signal: new AbortController().signal }, async () => {
    if (clock.monotonicMs() < untilMs) throw error;
  })
    .catch((thrown: unknown) => thrown)
    .then((outcome) => [outcome, clock.monotonicMs()]);
  await clock.advance(600_000);
  expect(await ended).toEqual([result, endedMs]);
});
