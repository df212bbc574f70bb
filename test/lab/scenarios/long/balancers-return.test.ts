import { afterAll, beforeAll, expect, test } from 'vitest';
import { allHealthy, namesWithRole, waitForStatus } from '../../harness/agreement.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { betweenAll, waitForHolder } from '../../harness/operator.ts';
import { moveRoles, placedAs, releaseRoles, waitForNoBalancer } from '../../harness/places.ts';
import { vip } from '../../harness/visitors.ts';
import { votersOn, waitForVoters } from '../../harness/voters.ts';

const settleMs = 120_000;

let lab: Lab;
/** The balancers at the start. Only one of them is a voter, so the others can decide without them. */
let former: readonly LabMachine[];
let successors: readonly LabMachine[];

beforeAll(async () => {
  lab = await openLab({ machines: 4 });
  const all = await clusterOf(lab, 4, { vip, limitTo: 'pages' });
  await waitForVoters(all, settleMs);
  const twoVoters = new Set((await votersOn(lab.machine('b1'))).slice(0, 2));
  successors = all.filter(({ name }) => twoVoters.has(name));
  former = all.filter((machine) => !successors.includes(machine));
  const places = { balancer: namesOf(former) };
  // The only cache stays reachable. Otherwise its node could be replaced a moment before the other balancer, which then
  // keeps its role, as nodes do that fail together (coordinator/decide/lost-nodes.ts).
  await moveRoles(all, { ...places, cache: namesOf(successors).slice(-1) }, settleMs);
  await releaseRoles(all, places);
  await waitForNoBalancer(successors, settleMs);
});

afterAll(() => lab.close());

test('both balancers are cut off, and return before their successors are ready: the successors get the VIP', async () => {
  const balancer = namesOf(successors);
  // The mask keeps the successors from becoming ready, however long the cut lasts.
  for (const machine of successors) await machine.exec(['systemctl', 'mask', 'keepalived']);
  await betweenAll(former, successors, 'cut');
  await waitForStatus(
    successors,
    (nodes) => namesWithRole(nodes, 'balancer').join() === balancer.join(),
    settleMs,
  );
  await betweenAll(former, successors, 'mend');
  await waitForStatus(lab.machines, (nodes) => nodes.every(({ verdict }) => verdict === 'alive'), settleMs);
  for (const machine of successors) await machine.exec(['systemctl', 'unmask', 'keepalived']);

  await waitForStatus(lab.machines, placedAs({ balancer }), settleMs);
  await waitForNoBalancer(former, settleMs);
  await waitForStatus(lab.machines, allHealthy(4), settleMs);
  expect(balancer).toContain((await waitForHolder(lab.machines, settleMs)).name);
  expect((await fetch(`http://${vip}/`)).status).toBe(200);
});

function namesOf(machines: readonly LabMachine[]): readonly string[] {
  return machines.map(({ name }) => name);
}
