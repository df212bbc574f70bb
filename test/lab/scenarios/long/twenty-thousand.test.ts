import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { processOf, recordRosters, waitForRosters } from '../../harness/haproxy.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, join, tokenOn } from '../../harness/join.ts';
import { balancersAndOthers, muster, onlyDrained } from '../../harness/operator.ts';
import { putSlowPage, startVisitors, vip, visitsPerSecond } from '../../harness/visitors.ts';

const settleMs = 90_000;
/** The pause after each change, to see late failures. */
const restMs = 10_000;
const leastRequests = 20_000;
/** How long the visitors need for these requests on this host. One more pause covers the start of their thread. */
const loadMs = (): number => (leastRequests / visitsPerSecond()) * 1_000 + restMs;

describe('no request of twenty thousand fails', () => {
  let lab: Lab;
  let three: readonly LabMachine[];
  let b1: LabMachine;
  let b4: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 4, bare: true });
    [b1, b4] = [lab.machine('b1'), lab.machine('b4')];
    three = await clusterOf(lab, 3, { vip, limitTo: 'pages' });
    for (const machine of three) await putSlowPage(machine);
  });

  afterAll(async () => lab.close());

  test('while machines join, are drained and undrained, and are removed', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const web = others[0] ?? b4;
    const livesBefore = await Promise.all(balancers.map(processOf));
    const load = startVisitors();
    const endMs = performance.now() + loadMs();
    while (performance.now() < endMs) {
      await Promise.all([join(b4, await tokenOn(b1)), putSlowPage(b4)]);
      await waitForStatus(lab.machines, allHealthy(4), settleMs);
      await waitForRosters(balancers, lab.machines, settleMs);
      await pause(restMs);
      await muster(b1, 'node', 'drain', web.name);
      await waitForStatus(lab.machines, onlyDrained(web.name), settleMs);
      await pause(restMs);
      await muster(b1, 'node', 'undrain', web.name);
      await waitForRosters(balancers, lab.machines, settleMs);
      await muster(b1, 'node', 'rm', b4.name, '--yes');
      await waitForStatus(three, allHealthy(3), settleMs);
      await pause(restMs);
      await b4.exec(['muster', 'uninstall', '--yes', '--purge-data']);
    }
    const seen = await load.stop();
    expect(seen.failures).toEqual([]);
    expect(seen.sent).toBeGreaterThan(leastRequests);
    expect(await Promise.all(balancers.map(processOf))).toEqual(livesBefore);
  });

  test('while agents are stopped for a minute, one by one and then all', async () => {
    const { balancers } = await balancersAndOthers(three, settleMs);
    const load = startVisitors();
    const rosters = recordRosters(balancers);
    // Agents are away four times: for a minute, or longer if the visitors need it.
    const awayMs = Math.max(60_000, loadMs() / 4);
    for (const away of [...three.map((machine) => [machine]), three]) {
      await Promise.all(away.map((machine) => machine.exec(['systemctl', 'kill', '-s', 'KILL', 'muster'])));
      await Promise.all(away.map((machine) => machine.exec(['systemctl', 'stop', 'muster'])));
      await pause(awayMs);
      await Promise.all(away.map((machine) => machine.exec(['systemctl', 'start', 'muster'])));
      await waitForStatus(three, allHealthy(3), settleMs);
    }
    const seen = await load.stop();
    expect(seen.failures).toEqual([]);
    expect(seen.sent).toBeGreaterThan(leastRequests);
    const all = three.map(({ address }) => address).join(' ');
    const { rosters: had, idle } = await rosters.stop();
    expect(had, idle.join('\n')).toEqual(balancers.map(({ name }) => `${name}: ${all}`));
  });
});
