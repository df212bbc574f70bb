import { describe, expect, it } from 'vitest';
import { decode } from '../../coordinator/store/codec.ts';
import { AgentCluster } from '../support/etcd-simulation/agent-cluster.ts';
import { type DisturbanceName, disturb, disturbances } from '../support/etcd-simulation/disturbances.ts';
import type { SimAgent } from '../support/etcd-simulation/sim-agent.ts';
import { carryOut, deciderOn } from '../support/etcd-simulation/sim-operator.ts';

const silencing: readonly DisturbanceName[] = ['loses power', 'is frozen', 'is cut off'];

/** Five nodes. b1 is the database primary; b4 and b5 have the replicas. */
async function settledCluster(): Promise<AgentCluster> {
  const cluster = await AgentCluster.start(5);
  expect(await cluster.settle(), 'before the fault').toEqual([]);
  expect(cluster.primary()).toBe(cluster.node(1));
  return cluster;
}

describe('a lost database primary that was replaced by the operator', () => {
  const cases = silencing.flatMap((fault) => [15, 120].map((seconds) => ({ fault, seconds })));

  it.each(cases)(
    'accepts no writes when it $fault and comes back after $seconds s',
    async ({ fault, seconds }) => {
      const cluster = await settledCluster();
      const [former, acker] = [cluster.node(1), cluster.node(5)];
      // Otherwise a replica would take over without a command.
      acker.stop('agent');
      disturbances[fault].begin(former, cluster);
      await cluster.advance(10);
      await carryOut(cluster, cluster.node(2), (decider) =>
        decider.movePrimary({ node: 'b4', lost: true, dryRun: false }),
      );
      expect(cluster.node(4).services.database.readOnly).toBe(false);
      await acker.start();
      await cluster.advance(seconds);
      await disturbances[fault].end(former, cluster);
      expect(await cluster.settle()).toEqual([]);
      expect([cluster.primary(), former.services.database.readOnly]).toEqual([cluster.node(4), true]);
      cluster.stop();
    },
  );
});

/** The nodes that take part in a move to b4. b2 carries out the command. */
const victims: Readonly<Record<string, (cluster: AgentCluster) => SimAgent | undefined>> = {
  'the node that moves it': (cluster) => cluster.node(2),
  'the leader': (cluster) => cluster.leader(),
  'the former primary': (cluster) => cluster.node(1),
  'the new primary': (cluster) => cluster.node(4),
};
const started = 'database.move-started';
const closed = 'database.primary-moved';

describe('a move of the database', () => {
  const cases = Object.keys(victims).flatMap((victim) =>
    silencing.flatMap((fault) => [started, closed].map((after) => ({ victim, fault, after }))),
  );

  it.each(cases)(
    'ends with one primary when $victim $fault after $after',
    async ({ victim, fault, after }) => {
      const cluster = await settledCluster();
      const decider = await deciderOn(cluster.node(2));
      // The command may be lost with its node. Then the leader continues the move.
      decider.movePrimary({ node: 'b4', lost: false, dryRun: false }).catch(() => undefined);
      const isReached = (): boolean => cluster.agents.some(({ events }) => events.includes(after));
      while (!isReached()) await cluster.clock.advance(5);
      await disturb(cluster, victims[victim]?.(cluster), fault, 20);
      expect(await cluster.settle()).toEqual([]);
      expect(decode(cluster.etcd.latest).database?.move).toBeUndefined();
      cluster.stop();
    },
  );
});
