import { expect, it } from 'vitest';
import { watchVisits } from '../../../../agent/apps/watch-visits.ts';
import type { Details } from '../../../../roles/model/facts.ts';
import type { View } from '../../../../roles/model/view.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { inPhase, to } from '../../../support/sample-rollout.ts';
import { seededRandom } from '../../../support/seeds.ts';
import { viewOf } from '../../../support/sketches.ts';

it('reports the visits of a node during a rollout, and nothing afterwards', async () => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const reports: Details[] = [];
  const applications = [inPhase('prove')];
  let rollouts: View['rollouts'] = {};
  let wake = (): void => undefined;
  const log: string[] = [];
  const running = watchVisits(
    {
      clock,
      random: seededRandom(1),
      signal: stop.signal,
      view: () => ({
        ...viewOf({ ordinal: 1 }, { ordinal: 2 }),
        applications,
        ...(rollouts && { rollouts }),
      }),
      facts: { setWatched: (_role, details) => void reports.push(details) },
      lines: async function* (name, signal) {
        log.push(`reads ${name}`);
        yield 'request: r1 500 20000 - GET /';
        await clock.sleep(60_000, signal);
        log.push('stops');
      },
    },
    (listener) => {
      wake = listener;
      return () => undefined;
    },
  );
  const decide = async (next: NonNullable<View['rollouts']>): Promise<Details | undefined> => {
    rollouts = next;
    wake();
    await clock.advance(2_000);
    return reports.at(-1);
  };

  expect(await decide({ shop: to([]) })).toEqual({});
  expect(await decide({ shop: to([2]) })).toEqual({
    'visits.shop': 'r1 1 1 20 1',
    'error.shop': 'GET / answers 500',
  });
  expect(await decide({ shop: to([2, 1]) })).toEqual({ 'visits.shop': 'r2 0 0 0 0' });
  expect(await decide({})).toEqual({});
  expect(log).toEqual(['reads shop', 'stops']);
  stop.abort();
  await running;
});
