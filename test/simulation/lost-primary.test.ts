import { describe, expect, it } from 'vitest';
import { AgentCluster } from '../support/etcd-simulation/agent-cluster.ts';
import { type DisturbanceName, disturbances } from '../support/etcd-simulation/disturbances.ts';
import type { SimAgent } from '../support/etcd-simulation/sim-agent.ts';

const silencing: readonly DisturbanceName[] = ['loses power', 'is frozen', 'is cut off'];
/** The next leader may have to wait for an election of etcd. */
const replacedSeconds = 15;
const backSeconds = 120;

/** Five nodes. b1 is the database primary, and b4 and b5 acknowledge its writes. */
async function settledCluster(): Promise<AgentCluster> {
  const cluster = await AgentCluster.start(5);
  expect(await cluster.settle(), 'before the fault').toEqual([]);
  expect(cluster.primary()).toBe(cluster.node(1));
  return cluster;
}

const accepts = ({ services }: SimAgent): boolean => !services.database.readOnly;

describe('a database primary', () => {
  it.each(silencing)('that %s is replaced, and no confirmed write is lost', async (fault) => {
    const cluster = await settledCluster();
    const former = cluster.node(1);
    disturbances[fault].begin(former, cluster);
    const isReplaced = (): boolean => [cluster.node(4), cluster.node(5)].some(accepts);
    expect(await cluster.until(isReplaced, replacedSeconds)).toBeDefined();
    await cluster.advance(backSeconds);
    await disturbances[fault].end(former, cluster);
    expect(await cluster.settle()).toEqual([]);
    expect([cluster.primary() === former, accepts(former)]).toEqual([false, false]);
    cluster.stop();
  });

  it.each(silencing)('that %s is not replaced while an acker is silent too', async (fault) => {
    const cluster = await settledCluster();
    const [former, acker] = [cluster.node(1), cluster.node(5)];
    acker.stop('power');
    disturbances[fault].begin(former, cluster);
    await cluster.advance(backSeconds);
    expect(accepts(cluster.node(4))).toBe(false);
    // It has every write that b1 has confirmed.
    await acker.start();
    expect(await cluster.until(() => [cluster.node(4), acker].some(accepts), backSeconds)).toBeDefined();
    await disturbances[fault].end(former, cluster);
    expect(await cluster.settle()).toEqual([]);
    cluster.stop();
  });

  it('that is cut off is killed, later answers reads, and accepts writes again if it was not replaced', async () => {
    const cluster = await settledCluster();
    const former = cluster.node(1);
    for (const agent of cluster.agents) cluster.cutOff(agent);
    const { database } = former.services;
    expect(await cluster.until(() => !database.runs, backSeconds)).toBeDefined();
    expect(await cluster.until(() => database.runs, backSeconds)).toBeDefined();
    await cluster.advance(backSeconds);
    expect(accepts(former)).toBe(false);
    cluster.mend();
    expect(await cluster.settle()).toEqual([]);
    cluster.stop();
  });

  it('that does not come back after a power loss of all machines is replaced, also by its last acker', async () => {
    const cluster = await settledCluster();
    const [former, acker, lost] = [cluster.node(1), cluster.node(4), cluster.node(5)];
    lost.stop('power');
    await cluster.advance(backSeconds);
    const others = [cluster.node(2), cluster.node(3), acker];
    for (const agent of [former, ...others]) agent.stop('power');
    for (const agent of others) await agent.start();
    expect(await cluster.until(() => accepts(acker), backSeconds)).toBeDefined();
    for (const agent of [former, lost]) await agent.start();
    expect(await cluster.settle()).toEqual([]);
    cluster.stop();
  });

  it('is not replaced if only its agent has ended', async () => {
    const cluster = await settledCluster();
    const former = cluster.node(1);
    former.stop('agent');
    await cluster.advance(backSeconds);
    expect([cluster.primary() === former, accepts(former)]).toEqual([true, true]);
    await former.start();
    expect(await cluster.settle()).toEqual([]);
    cluster.stop();
  });
});
