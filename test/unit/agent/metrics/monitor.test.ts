import { expect, it } from 'vitest';
import { Monitor } from '../../../../agent/metrics/monitor.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeFiles } from '../../../support/fake-files.ts';
import { lonelyView } from '../../../support/sample-views.ts';
import { seededRandom } from '../../../support/seeds.ts';

it('each interval gets a figure, and they outlast a restart', async () => {
  const clock = new FakeClock();
  const files = new FakeFiles({ '/proc/loadavg': '8.00 0.10 0.10 1/100 1\n' });
  const stop = new AbortController();
  const parts = {
    clock,
    files,
    random: seededRandom(1),
    signal: stop.signal,
    questions: { ask: async () => ({ ok: false, error: 'it is off' }) as const },
    view: () => lonelyView(),
    report: () => undefined,
  };
  const running = new Monitor(parts).run();
  await clock.advance(3_600_000);
  stop.abort();
  await running;
  const { series } = await new Monitor(parts).history('hour');
  const missing = series['loadPerCore']?.filter((value) => value === null).length;
  expect(missing).toBeLessThanOrEqual(1);
  expect(series['requestsPerSecond']?.every((value) => value === null)).toBe(true);
});
