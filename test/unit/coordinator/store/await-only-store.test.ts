import { expect, test } from 'vitest';
import { awaitOnlyStore } from '../../../../coordinator/store/await-only-store.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { recordOf } from '../../../support/sketches.ts';

test.each([
  { what: 'the store is already back', others: [], backMs: 0, answers: true, waitedMs: 0 },
  { what: 'the store is back after 8 s', others: [], backMs: 8_000, answers: true, waitedMs: 8_000 },
  { what: 'the store stays away', others: [], backMs: Infinity, answers: false, waitedMs: 15_000 },
  { what: 'another voter can help', others: [recordOf(2)], backMs: 8_000, answers: false, waitedMs: 0 },
])('$what: a command waits $waitedMs ms', async ({ others, backMs, answers, waitedMs }) => {
  const clock = new FakeClock();
  // The last read was before the restart.
  let answered = true;
  const refresh = async (): Promise<void> => {
    answered = clock.monotonicMs() >= backMs;
  };
  const waiting = awaitOnlyStore({ voters: () => others, refresh, answers: () => answered }, clock);
  const ended = waiting.then((result) => [result, clock.monotonicMs()]);
  await clock.advance(60_000);
  expect(await ended).toEqual([answers, waitedMs]);
});
