import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { NodeStatus } from '../../../../coordinator/protocol/cluster.ts';
import { NETWORK_START } from '../../core/address.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventsOf, statusOf } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { putSlowPage, startVisitors, vip, workersForVisitors } from '../../harness/visitors.ts';
import { decisionsOn } from '../../harness/voters.ts';

/** A client of GlusterFS may give up a brick. muster mounts again within four minutes, and the repair needs one more. */
const settleMs = 360_000;
/** A node that is wrongly suspected changes its state within a few heartbeats. This is a hundred of them. */
const watchMs = 30_000;
const lookMs = 500;

/** Drops broadcasts, like some networks, so that nodes do not receive the beacons of others. */
const dropBroadcasts = `table ip lab {
  chain input {
    type filter hook input priority filter; policy accept;
    meta pkttype broadcast udp dport 7700 drop
  }
}
`;

/**
 * Reads repeatedly the nodes that one node reports. Returns those that do not fulfil `calm`, with state and address.
 */
async function watched(
  by: LabMachine,
  forMs: number,
  calm: (node: NodeStatus) => boolean,
): Promise<string[]> {
  const unexpected = new Set<string>();
  for (const endMs = performance.now() + forMs; performance.now() < endMs; ) {
    const { nodes } = await statusOf(by);
    for (const node of nodes.filter((one) => !calm(one)))
      unexpected.add(`${node.name} ${node.verdict} ${node.address}`);
    await pause(lookMs);
  }
  return [...unexpected];
}

describe('changed addresses and a copied machine', () => {
  let lab: Lab;
  let three: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 4 });
    three = await clusterOf(lab, 3, { vip, phpWorkers: workersForVisitors });
    for (const machine of three) await putSlowPage(machine);
    await eventually(
      'every file has three copies',
      async () => {
        const { risks } = await statusOf(lab.machine('b1'));
        const risk = risks.find(({ sentence }) => sentence.includes('common files'));
        if (risk !== undefined) throw new Error(risk.sentence);
        return true;
      },
      { deadlineMs: settleMs },
    );
  });

  afterAll(async () => lab.close());

  test.each([
    { name: 'b1', last: 61 },
    { name: 'b2', last: 62 },
    { name: 'b3', last: 63 },
  ])('$name changes its address under load, and all nodes use the new one', async ({ name, last }) => {
    const to = `${NETWORK_START}.${String(last)}`;
    const there = (nodes: readonly NodeStatus[]): boolean =>
      allHealthy(3)(nodes) && nodes.some((node) => node.name === name && node.address === to);
    const load = startVisitors();
    const movedMs = performance.now();
    await lab.machine(name).changeAddress(to);
    await waitForStatus(three, there, settleMs);
    const followedS = (performance.now() - movedMs) / 1000;
    const seen = await load.stop();
    const longestMs = Math.max(0, ...seen.gaps.map(({ lengthMs }) => lengthMs));
    process.stdout.write(
      `${name}: all nodes agree after ${followedS.toFixed(1)} s; ${String(seen.failed)} of ${String(seen.sent)} pages lost, ` +
        `longest time without a page ${String(Math.round(longestMs))} ms; ${JSON.stringify(seen.kinds)}\n`,
    );
  });

  test('after a power loss of all machines, they use the changed addresses', async () => {
    await Promise.all(three.map((machine) => machine.kill()));
    for (const machine of three) await machine.start();
    const nodes = await waitForStatus(three, allHealthy(3), settleMs);
    expect(nodes.map(({ address }) => address).sort()).toEqual(
      [61, 62, 63].map((last) => `${NETWORK_START}.${String(last)}`),
    );
    const cycles = ['journalctl', '--boot', '--quiet', '--grep', 'ordering cycle'];
    for (const machine of three) expect((await machine.exec(cycles, { reject: false })).stdout).toBe('');
  });

  test.each([
    { how: 'while they are off', lasts: [71, 72, 73], off: true },
    { how: 'while they run', lasts: [81, 82, 83], off: false },
  ])('all machines change their addresses at once $how, and find each other', async ({ how, lasts, off }) => {
    const places = lasts.map((last) => `${NETWORK_START}.${String(last)}`);
    const placed = three.map((machine, index) => ({ machine, to: places[index] ?? '' }));
    if (off) {
      for (const { machine, to } of placed) await machine.changeAddressAtStart(to);
      await Promise.all(three.map((machine) => machine.kill()));
    }
    const sinceMs = performance.now();
    if (off) for (const machine of three) await machine.start();
    else await Promise.all(placed.map(({ machine, to }) => machine.changeAddress(to)));
    const there = (nodes: readonly NodeStatus[]): boolean =>
      allHealthy(3)(nodes) && nodes.every(({ address }) => places.includes(address));
    await waitForStatus(three, there, settleMs);
    process.stdout.write(
      `all changed their addresses ${how}: all nodes agree after ${((performance.now() - sinceMs) / 1000).toFixed(1)} s\n`,
    );
  });

  test('without broadcasts, machines with new addresses find each other after `muster rejoin`', async () => {
    const places = [91, 92, 93].map((last) => `${NETWORK_START}.${String(last)}`);
    for (const [index, machine] of three.entries()) {
      await machine.writeFile('/etc/nftables.conf', dropBroadcasts);
      await machine.exec(['systemctl', 'enable', 'nftables']);
      await machine.changeAddressAtStart(places[index] ?? '');
    }
    await Promise.all(three.map((machine) => machine.kill()));
    for (const machine of three) await machine.start();
    const b1 = lab.machine('b1');
    await pause(watchMs);
    const apart = (await statusOf(b1)).nodes.map(({ self, verdict }) => self || verdict === 'unreachable');
    expect(apart).toEqual([true, true, true]);
    for (const place of places.slice(1)) await b1.exec(['muster', 'rejoin', place]);
    const sinceMs = performance.now();
    await waitForStatus(
      three,
      (nodes) => allHealthy(3)(nodes) && nodes.every(({ address }) => places.includes(address)),
      settleMs,
    );
    process.stdout.write(
      `after muster rejoin: all nodes agree after ${((performance.now() - sinceMs) / 1000).toFixed(1)} s\n`,
    );
    for (const machine of three) await machine.exec(['systemctl', 'disable', '--now', 'nftables']);
  });

  test('a copy of b3 does not join the cluster, both report the duplicate identity, and no state changes', async () => {
    const [b1, b3, copy] = [lab.machine('b1'), lab.machine('b3'), lab.machine('b4')];
    const { nodes } = await statusOf(b3);
    const { address } = nodes.find(({ self }) => self) ?? { address: '' };
    // The copy asks for the original at the addresses in its decisions. These follow a change some seconds after gossip.
    await eventually(
      'b3 has saved the present addresses',
      async () => {
        const saved = new Set((await decisionsOn(b3)).nodes.map((node) => node.address));
        return nodes.every((node) => saved.has(node.address)) || undefined;
      },
      { deadlineMs: settleMs },
    );
    await copy.kill();
    await copy.becomeCopyOf(b3);
    await copy.start();
    const unexpected = await watched(
      b1,
      watchMs,
      (node) => node.verdict === 'alive' && (node.name !== 'b3' || node.address === address),
    );
    expect(unexpected).toEqual([]);
    const says = await eventually(
      'the copy reports the duplicate identity',
      async () => {
        const { verdict } = await statusOf(copy);
        return verdict.sentence.includes('identity') ? verdict : undefined;
      },
      { deadlineMs: settleMs },
    );
    expect(says.level).toBe('critical');
    const reportsDuplicate = async (machine: LabMachine): Promise<boolean> =>
      (await eventsOf(machine)).some(({ id }) => id === 'node.duplicate-identity');
    expect([await reportsDuplicate(b3), await reportsDuplicate(copy)]).toEqual([true, true]);
    await copy.kill();
    await waitForStatus(three, allHealthy(3), settleMs);
  });

  test('no node becomes unreachable while every machine loses one packet in five for two minutes', async () => {
    const load = startVisitors();
    for (const machine of three) await machine.loss(20);
    const views = await Promise.all(
      three.map((machine) =>
        watched(machine, 120_000, ({ verdict }) => verdict === 'alive' || verdict === 'suspect'),
      ),
    );
    for (const machine of three) await machine.loss(0);
    await load.stop();
    expect(views.flat()).toEqual([]);
  });
});
