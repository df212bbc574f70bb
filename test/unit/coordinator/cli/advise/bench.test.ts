import { expect, test } from 'vitest';
import { type LoadStep, whyStop } from '../../../../../coordinator/cli/advise/bench.ts';

const before: LoadStep = { clients: 4, requestsPerSecond: 100, slowMs: 50 };

test.each<[Partial<LoadStep>, string | undefined]>([
  [{}, undefined],
  [{ requestsPerSecond: 105 }, 'more clients got no more answers'],
  [{ slowMs: 1_500 }, 'answers took longer than a second'],
  [{ trouble: 'status 503' }, 'a request failed (status 503)'],
  [{ clients: 512 }, 'this is the most that muster bench sends'],
])('after a step with %j, the load ends because: %s', (step, why) => {
  expect(whyStop({ clients: 8, requestsPerSecond: 180, slowMs: 60, ...step }, before)).toBe(why);
});
