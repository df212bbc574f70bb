import { describe, expect, it } from 'vitest';
import { AgentCluster } from '../support/etcd-simulation/agent-cluster.ts';
import { agentFaultNames, agentFaults, endFaults } from '../support/etcd-simulation/agent-faults.ts';
import type { SimAgent } from '../support/etcd-simulation/sim-agent.ts';
import { pick, seededRandom, seeds, withSeed } from '../support/seeds.ts';

/** The name of a failed test has its seed. To repeat it: SEED=n npx vitest run --project simulation */
const seedCount = 10;
const file = 'test/simulation/random-store-faults.test.ts';
const mostNodes = 5;
/** The number of faults. */
const rounds = 15;
const mostPauseSeconds = 20;
/** The time until all roles are assigned and all members of etcd vote again. */
const settledSeconds = 180;

async function surviveFaults(seed: number): Promise<void> {
  const random = seededRandom(seed);
  const cluster = await AgentCluster.start(1 + Math.floor(random.next() * mostNodes), seed);
  expect(await cluster.settle(), 'before the faults').toEqual([]);
  const agents = cluster.agents as [SimAgent, ...SimAgent[]];
  const faults: string[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const [name, one, other] = [pick(random, agentFaultNames), pick(random, agents), pick(random, agents)];
    faults.push(`${cluster.clock.monotonicMs()} ms: ${name} (${one.record.name}, ${other.record.name})`);
    await agentFaults[name]?.(cluster, one, other, random);
    await cluster.advance(random.next() * mostPauseSeconds);
    expect(cluster.rules.broken, [...faults, ...cluster.rules.broken].join('\n')).toEqual([]);
  }
  await endFaults(cluster);
  const wrong = await cluster.settle(settledSeconds);
  expect(wrong, [...faults, ...wrong].join('\n')).toEqual([]);
  cluster.stop();
}

describe('a cluster with random faults of its nodes and of etcd', () => {
  it.each(seeds(seedCount))('works again after the faults (seed %i)', (seed) =>
    withSeed(seed, file, () => surviveFaults(seed)),
  );
});
