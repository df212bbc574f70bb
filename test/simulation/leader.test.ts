import { describe, expect, it } from 'vitest';
import { AgentCluster } from '../support/etcd-simulation/agent-cluster.ts';
import { type DisturbanceName, disturb, disturbanceNames } from '../support/etcd-simulation/disturbances.ts';
import type { SimAgent } from '../support/etcd-simulation/sim-agent.ts';

/** The time until a new leader decides: the lease of 10 s, an election of etcd, and one turn. */
const ledWithinSeconds = 20;

const victims = {
  'the leader': (cluster) => cluster.leader(),
  'the leader of etcd': ({ etcd, agents }) => agents.find(({ id }) => id === etcd.leader),
  'the database primary': (cluster) => cluster.primary(),
  'another voter': (cluster) =>
    cluster.agents.slice(0, 3).find(({ id }) => id !== cluster.leader()?.id && id !== cluster.etcd.leader),
  'a node without etcd': ({ agents }) => agents.at(-1),
} as const satisfies Record<string, (cluster: AgentCluster) => SimAgent | undefined>;

/** A cluster that has assigned all roles. */
async function settledCluster(nodes: number, seed = 1): Promise<AgentCluster> {
  const cluster = await AgentCluster.start(nodes, seed);
  expect(await cluster.settle(), 'before the fault').toEqual([]);
  return cluster;
}

const cases = Object.keys(victims).flatMap((victim) =>
  disturbanceNames.flatMap((fault) => [5, 30, 90].map((seconds) => ({ victim, fault, seconds }))),
) as { victim: keyof typeof victims; fault: DisturbanceName; seconds: number }[];

describe('a cluster of four nodes works again', () => {
  it.each(cases)('when $victim $fault for $seconds s', async ({ victim, fault, seconds }) => {
    const cluster = await settledCluster(4);
    await disturb(cluster, victims[victim](cluster), fault, seconds, () => {
      const isLed = cluster.etcd.works() && cluster.leader()?.works === true;
      expect(seconds < ledWithinSeconds || isLed, 'led meanwhile').toBe(true);
    });
    expect(await cluster.settle(), 'after the fault').toEqual([]);
    cluster.stop();
  });
});

it('neither the leader nor the leader of etcd stays on the machine of the database primary', async () => {
  const cluster = await settledCluster(4);
  const primary = cluster.primary()?.id;
  expect(primary).toBeDefined();
  expect([cluster.leader()?.id, cluster.etcd.leader]).not.toContain(primary);
  cluster.stop();
});

/** After a long silence of the store, a node first listens to the others for 3 s. The rest is for its next look at the store. */
const afterElectionSeconds = 4;

describe('the leader loses power, and etcd needs several rounds to elect its own', () => {
  it.each([3, 4, 5, 6])('another node leads soon after (votes are split for %i s)', async (seconds) => {
    const cluster = await settledCluster(3, seconds);
    cluster.leader()?.stop('power');
    for (let passed = 0; passed < seconds; passed += 1) {
      cluster.etcd.stepDown();
      await cluster.advance(1);
    }
    expect(await cluster.until(() => cluster.etcd.works(), ledWithinSeconds)).toBeDefined();
    const isLed = (): boolean => cluster.leader()?.works === true;
    expect(await cluster.until(isLed, ledWithinSeconds)).toBeLessThanOrEqual(afterElectionSeconds);
    cluster.stop();
  });
});

describe('a leader that is frozen in its turn', () => {
  // One of these moments is between the renewal of the lease and the declaration that b4 is dead.
  it.each([60, 61, 62, 63, 64, 65])('decides nothing afterwards (after %i s)', async (seconds) => {
    const cluster = await settledCluster(4);
    const leader = cluster.leader();
    if (leader === undefined) throw new Error('there is no leader');
    leader.etcdFaults.slownessMs = 1_500;
    cluster.node(4).stop('power');
    await cluster.advance(seconds);
    leader.pause();
    await cluster.node(4).start();
    await cluster.advance(30);
    leader.resume();
    await cluster.advance(10);
    leader.etcdFaults.end();
    expect(await cluster.settle()).toEqual([]);
    cluster.stop();
  });
});
