import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allHealthy, namesWithRole, waitForStatus } from '../../harness/agreement.ts';
import { install } from '../../harness/cluster.ts';
import { crashesOf } from '../../harness/crashes.ts';
import { waitForRosters } from '../../harness/haproxy.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { balancersAndOthers, muster, nodesSeenBy } from '../../harness/operator.ts';
import { recordTraffic } from '../../harness/record-traffic.ts';
import { strangerHere, strangerOn } from '../../harness/stranger.ts';
import { putSlowPage, startVisitors, vip } from '../../harness/visitors.ts';

const settleMs = 90_000;
/** Long enough for the nodes to connect to the address several times. */
const besideMs = 30_000;
const gossipPort = 7700;
const everyPort = Array.from({ length: 65_535 }, (_, at) => at + 1);
/** The WebAssembly of xsalsa20 fails after about 5,100 connections and then 90 messages, see scripts/bundle.ts. */
const manyHandshakes = 6_000;
/** Each decision makes a node send and receive at least one message. */
const manyDecisions = 60;

describe('attacks from the same network', () => {
  let lab: Lab;
  let three: readonly LabMachine[];
  let b1: LabMachine;
  let b4: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 4 });
    [b1, b4] = [lab.machine('b1'), lab.machine('b4')];
    three = await clusterOf(lab, 3, { vip, limitTo: 'pages' });
    for (const machine of three) await putSlowPage(machine);
    // The tests expect that no role moves. A cache would leave a machine that is off.
    for (const { name } of three.slice(1)) await muster(b1, 'role', 'forbid', name, 'cache');
    await waitForStatus(three, (nodes) => namesWithRole(nodes, 'cache').length === 0, settleMs);
  });

  afterAll(async () => lab.close());

  test('a scan of all ports finds only HTTP on the balancers, gossip and the API', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const stranger = await strangerOn(b4);
    for (const { address } of balancers) {
      expect(await stranger.scan(address, everyPort)).toEqual([80, 7700, 7701]);
    }
    for (const { address } of others) expect(await stranger.scan(address, everyPort)).toEqual([7700, 7701]);
  });

  test('random data and replayed traffic have no effect, even from the address of a node that is off', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const off = others[0] ?? b4;
    const members = await nodesSeenBy(b1);
    const left = three.filter((machine) => machine !== off);
    const recorded = await recordTraffic(gossipPort, async () => {
      await off.exec(['systemctl', 'restart', 'muster']);
      await waitForStatus(three, allHealthy(3), settleMs);
      await off.kill();
      await waitForRosters(balancers, left, settleMs);
    });
    expect(recorded.udp.length).toBeGreaterThan(0);
    expect(recorded.tcp.length).toBeGreaterThan(0);
    const load = startVisitors();
    await b4.exec(['ip', 'address', 'add', `${off.address}/24`, 'dev', 'host0']);
    const [here, there] = [strangerHere(), await strangerOn(b4)];
    for (const { address } of left) {
      for (const stranger of [here, there]) {
        await stranger.garbage(address, 50);
        await stranger.replay(address, gossipPort, recorded);
      }
      await there.replay(address, gossipPort, recorded, off.address);
    }
    await b4.exec(['ip', 'address', 'del', `${off.address}/24`, 'dev', 'host0']);
    await waitForRosters(balancers, left, settleMs);
    const seen = await load.stop();
    expect(seen.failures).toEqual([]);
    expect(await nodesSeenBy(b1)).toEqual(members);
    await off.start();
    await waitForStatus(three, allHealthy(3), settleMs);
  });

  test('thousands of handshakes without the network key end no agent', async () => {
    const from = Array.from({ length: 10 }, (_, at) => b4.address.replace(/\d+$/, String(201 + at)));
    for (const address of from) await b4.exec(['ip', 'address', 'add', `${address}/24`, 'dev', 'host0']);
    const answered = await (await strangerOn(b4)).handshakes(b1.address, manyHandshakes, from);
    expect(answered).toBeGreaterThanOrEqual(manyHandshakes);
    for (let seconds = 1; seconds <= manyDecisions; seconds += 1)
      await muster(b1, 'settings', 'set', '--yes', `db.lagLimitSeconds=${String(100 + seconds)}`);
    await waitForStatus(three, allHealthy(3), settleMs);
    expect(await crashesOf(three)).toEqual([]);
  });

  test('a node of another cluster with the address of a node that is off is not taken for that node', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const off = others[0] ?? b4;
    const members = await nodesSeenBy(b1);
    await off.kill();
    const load = startVisitors();
    await b4.exec(['ip', 'address', 'add', `${off.address}/24`, 'dev', 'host0']);
    await install(b4, ['--address', off.address, '--cluster', 'other']);
    await pause(besideMs);
    expect(await nodesSeenBy(b1)).toEqual(members);
    expect(await nodesSeenBy(b4)).toHaveLength(1);
    const left = three.filter((machine) => machine !== off);
    await waitForRosters(balancers, left, settleMs);
    await b4.kill();
    await off.start();
    await waitForStatus(three, allHealthy(3), settleMs);
    const seen = await load.stop();
    expect(seen.failures.filter(({ post }) => !post)).toEqual([]);
  });

  test('a removed machine that stays on pauses between its connections to the cluster', async () => {
    const b3 = lab.machine('b3');
    const hook = 'type filter hook output priority 0;';
    const rule = `tcp dport ${gossipPort} tcp flags syn counter;`;
    const dials = async (): Promise<number> =>
      Number(/packets (\d+)/.exec((await b3.exec(['nft', 'list', 'table', 'ip', 'dials'])).stdout)?.[1]);
    await muster(b1, 'node', 'rm', b3.name, '--yes');
    await waitForStatus([b1], (nodes) => nodes.length === 2, settleMs);
    const begunMs = performance.now();
    await b3.exec(['nft', `table ip dials { chain out { ${hook} ${rule} }; }`]);
    await eventually('b3 has connected ten times', async () => (await dials()) >= 10, {
      deadlineMs: settleMs,
    });
    // Five dials to each of two nodes have four pauses of at least 0.75 s. A slow host only makes this longer.
    expect(performance.now() - begunMs).toBeGreaterThan(3_000);
  });
});
