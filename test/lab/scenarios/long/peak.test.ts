import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventsOf } from '../../harness/cluster.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { startLedger } from '../../harness/ledger.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster, waitForHolder } from '../../harness/operator.ts';
import { primaryOn } from '../../harness/primary.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 300_000;
const host = 'sale.example';

/** The page occupies a worker but no core, so the peak overloads the cluster and not the host. */
const page = `<?php usleep(500000); header('Cache-Control: no-store'); echo 'ok';`;

/** Three nodes with these workers can make 72 such pages a second. */
const phpWorkers = 12;

/** More than the threads of Apache on three nodes, so that the health checks wait behind visitors. */
const crowd = 1_000;

let lab: Lab;
let b1: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  b1 = lab.machine('b1');
  await clusterOf(lab, 3, { vip, phpWorkers });
  await deploySample(b1);
  await b1.writeFile('/root/sale/index.php', page);
  await muster(b1, 'app', 'create', 'sale', '--domain', host);
  await b1.exec(['muster', 'app', 'deploy', 'sale', '/root/sale'], { timeoutMs: settleMs });
  await waitForCopies(b1, settleMs);
});

afterAll(async () => lab.close());

/** Each visitor asks again as soon as it has an answer. `stop` returns the counts by status; 0 is no answer. */
function startCrowd(): { untilServed(pages: number): Promise<void>; stop(): Promise<Map<number, number>> } {
  const counts = new Map<number, number>();
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const visitors = Array.from({ length: crowd }, async () => {
    while (!ended.signal.aborted) {
      const { status } = await hostedPage(vip, host, '/', { cookie: 'cart=1' }).catch(() => ({ status: 0 }));
      counts.set(status, (counts.get(status) ?? 0) + 1);
    }
  });
  const served = (): number => counts.get(200) ?? 0;
  return {
    async untilServed(pages) {
      const [before, begunMs] = [served(), performance.now()];
      await eventually(`${pages} more pages are served`, async () => served() >= before + pages, {
        deadlineMs: settleMs,
      });
      const perSecond = ((served() - before) * 1_000) / (performance.now() - begunMs);
      process.stderr.write(`      ${perSecond.toFixed(1)} pages a second\n`);
    },
    async stop() {
      ended.abort();
      await Promise.all(visitors);
      process.stderr.write(`      answers by status: ${JSON.stringify(Object.fromEntries(counts))}\n`);
      return counts;
    },
  };
}

test('while the web servers are too busy for their health checks, most visitors get their page', async () => {
  const primary = await primaryOn(b1);
  const holder = await waitForHolder(lab.machines, settleMs);
  const visitors = startCrowd();
  await visitors.untilServed(5_000);
  const counts = await visitors.stop();

  const events = (await Promise.all(lab.machines.map(eventsOf))).flat();
  expect(events.map(({ id }) => id)).toContain('web.failing');
  // A balancer that refuses at once gives many times more errors than pages, because these visitors ask again.
  expect(counts.get(503) ?? 0).toBeLessThan(counts.get(200) ?? 0);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  expect(await primaryOn(b1)).toBe(primary);
  expect((await waitForHolder(lab.machines, settleMs)).name).toBe(holder.name);
});

test('the primary loses power and returns during a peak: orders continue, and none is lost', async () => {
  const lost = lab.machine((await primaryOn(b1)) ?? '');
  const ledger = startLedger({ address: vip, host: sampleHost, entriesPerSecond: 2, uploadsPerSecond: 1 });
  const early = startCrowd();
  await early.untilServed(1_500);

  await lost.kill();
  // If the machine held the shared address, its visitors wait until their timeout. New ones keep up the peak during the failover.
  const left = early.stop();
  const visitors = startCrowd();
  await visitors.untilServed(2_000);
  const others = lab.machines.filter((machine) => machine !== lost);
  const holder = await waitForHolder(others, settleMs);
  const before = ledger.acknowledged('entry').length;
  await eventually('orders are acknowledged', async () => ledger.acknowledged('entry').length > before, {
    deadlineMs: settleMs,
  });
  await lost.start();
  await waitForCopies(lost, settleMs);
  await visitors.untilServed(2_000);

  const [written] = await Promise.all([ledger.stop(), visitors.stop(), left]);
  process.stderr.write(`      ${JSON.stringify(written)}\n`);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  expect(await ledger.lost()).toEqual([]);
  // A move of the address would have cut the connections of all visitors.
  expect((await waitForHolder(lab.machines, settleMs)).name).toBe(holder.name);
});
