import { availableParallelism } from 'node:os';
import { expect } from 'vitest';
import { startLedger } from './ledger.ts';
import { sampleHost } from './sample.ts';
import { SampleVisitors } from './sample-visitors.ts';
import { keepVisiting, openSessions } from './sessions.ts';
import { vip } from './visitors.ts';

const sessionCount = 20;
const betweenVisitsMs = 5_000;

/** With 50, a host with two cores has no idle time while a machine catches up, and requests fail (docs/benchmarks.md). */
const entriesPerSecond = availableParallelism() > 2 ? 50 : 20;

/**
 * Does something while the sample application gets 200 requests a second, rows, uploads, and visitors with sessions.
 * Checks that no request fails, and that no row, upload or session is lost. `work` gets the visitors, to tell them about a
 * loss of power.
 */
export async function whileInUse(work: (visitors: SampleVisitors) => Promise<void>): Promise<void> {
  const sessions = await openSessions(sessionCount);
  const visits = keepVisiting(sessions, betweenVisitsMs);
  const visitors = new SampleVisitors();
  const ledger = startLedger({ address: vip, host: sampleHost, entriesPerSecond, uploadsPerSecond: 1 });
  const done = work(visitors);
  await done.catch(() => undefined);
  const [failures, written] = await Promise.all([visitors.stop(), ledger.stop(), visits.stop()]);
  process.stderr.write(`      ${JSON.stringify(written)}\n`);
  await done;
  expect.soft(await ledger.lost()).toEqual([]);
  expect.soft(sessions.filter(({ lost }) => lost > 0)).toEqual([]);
  expect.soft(written.kinds).toEqual({});
  expect.soft(failures).toEqual([]);
}
