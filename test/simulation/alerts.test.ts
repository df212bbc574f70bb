import { describe, expect, it } from 'vitest';
import { AgentCluster } from '../support/etcd-simulation/agent-cluster.ts';
import { carryOut } from '../support/etcd-simulation/sim-operator.ts';

/** A cluster that has assigned all roles and has nothing to report. */
async function quietCluster(nodes: number): Promise<AgentCluster> {
  const cluster = await AgentCluster.start(nodes);
  expect(await cluster.settle()).toEqual([]);
  await cluster.advance(60);
  cluster.alerts.length = 0;
  return cluster;
}

/** How often it was reported that a node does not answer, and that this has ended. */
function reportsOn(cluster: AgentCluster, ordinal: number): readonly [begun: number, ended: number] {
  const count = (all: readonly { readonly sentence: string }[]): number =>
    all.filter(({ sentence }) => sentence.startsWith(`b${ordinal} is unreachable`)).length;
  const { alerts } = cluster;
  return [count(alerts.flatMap(({ begun }) => begun)), count(alerts.flatMap(({ ended }) => ended))];
}

describe('an alert', () => {
  it.each([1, 3, 5])('that b%i is down is sent once within 30 s, and its end once', async (ordinal) => {
    const cluster = await quietCluster(5);
    cluster.node(ordinal).stop('power');
    await cluster.advance(30);
    expect(reportsOn(cluster, ordinal)).toEqual([1, 0]);
    await cluster.advance(90);
    await cluster.node(ordinal).start();
    // The last node notices within one turn. Then a minute passes, and 25 s if the second node has to send.
    await cluster.advance(100);
    expect(reportsOn(cluster, ordinal)).toEqual([1, 1]);
    expect(cluster.alerts.flatMap(({ ended }) => ended)).toContainEqual(
      expect.objectContaining({ minutes: 2 }),
    );
    cluster.stop();
  });

  it('is sent once by the survivors if three of five nodes fail, without leader and quorum', async () => {
    const cluster = await quietCluster(5);
    for (const ordinal of [1, 2, 3]) cluster.node(ordinal).stop('power');
    await cluster.advance(30);
    expect(cluster.etcd.works()).toBe(false);
    expect([1, 2, 3].map((ordinal) => reportsOn(cluster, ordinal)[0])).toEqual([1, 1, 1]);
    await cluster.advance(120);
    expect([1, 2, 3].map((ordinal) => reportsOn(cluster, ordinal)[0])).toEqual([1, 1, 1]);
    expect(new Set(cluster.alerts.map(({ node }) => node))).toEqual(new Set(['b4']));
    cluster.stop();
  });

  it('is not repeated if its sender fails after two seconds, or if all agents restart', async () => {
    const cluster = await quietCluster(5);
    cluster.node(5).stop('power');
    await cluster.until(() => reportsOn(cluster, 5)[0] === 1, 30);
    await cluster.advance(2);
    cluster.node(1).stop('power');
    await cluster.advance(120);
    for (const ordinal of [2, 3, 4]) cluster.node(ordinal).stop('agent');
    for (const ordinal of [2, 3, 4]) await cluster.node(ordinal).start();
    await cluster.advance(100);
    expect(reportsOn(cluster, 5)).toEqual([1, 0]);
    expect(reportsOn(cluster, 1)).toEqual([1, 0]);
    cluster.stop();
  });

  it('is sent a second time if its sender fails at the same moment', async () => {
    const cluster = await quietCluster(5);
    cluster.alertsFail = (agent) => {
      // The message arrives, but no node gets the record of it.
      if (agent === cluster.node(1)) agent.stop('power');
      return false;
    };
    cluster.node(5).stop('power');
    await cluster.until(() => !cluster.node(1).powered, 30);
    cluster.alertsFail = () => false;
    await cluster.advance(60);
    expect(reportsOn(cluster, 5)).toEqual([2, 0]);
    cluster.stop();
  });

  it('comes from the next node if the first one reaches no server', async () => {
    const cluster = await quietCluster(5);
    cluster.alertsFail = (agent) => agent === cluster.node(1);
    cluster.node(5).stop('power');
    await cluster.advance(100);
    expect(reportsOn(cluster, 5)).toEqual([1, 0]);
    expect(cluster.alerts[0]?.node).toBe('b2');
    cluster.stop();
  });

  it('comes from each side of a split network about the other side, and ends once', async () => {
    const cluster = await quietCluster(5);
    cluster.cutOff(cluster.node(1), cluster.node(2));
    await cluster.advance(120);
    const all = [1, 2, 3, 4, 5];
    expect(all.map((ordinal) => reportsOn(cluster, ordinal))).toEqual(all.map(() => [1, 0]));
    cluster.mend();
    await cluster.advance(100);
    expect(all.map((ordinal) => reportsOn(cluster, ordinal))).toEqual(all.map(() => [1, 1]));
    cluster.stop();
  });

  it('is not sent about a node that is off for maintenance', async () => {
    const cluster = await quietCluster(5);
    await carryOut(cluster, cluster.node(1), (decider) =>
      decider.drain({ node: 'b3', drained: true, dryRun: false }),
    );
    await cluster.advance(30);
    cluster.node(3).stop('power');
    await cluster.advance(400);
    expect(cluster.alerts).toEqual([]);
    cluster.stop();
  });
});
