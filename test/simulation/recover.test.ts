import { expect, it } from 'vitest';
import { encode } from '../../coordinator/store/codec.ts';
import { AgentCluster } from '../support/etcd-simulation/agent-cluster.ts';
import { recover } from '../support/etcd-simulation/recover.ts';
import type { SimAgent } from '../support/etcd-simulation/sim-agent.ts';
import { carryOut } from '../support/etcd-simulation/sim-operator.ts';

/** The time until there are three voters again. */
const growsWithinSeconds = 180;

async function settledCluster(nodes: number): Promise<AgentCluster> {
  const cluster = await AgentCluster.start(nodes);
  expect(await cluster.settle(), 'before the fault').toEqual([]);
  return cluster;
}

/** Changes a setting on a voter. */
async function decideName(cluster: AgentCluster, voter: SimAgent, name: string): Promise<void> {
  const put = encode({ settings: { cluster: { name } } });
  const written = voter.life?.source.store()?.transact({ conditions: [], put });
  await cluster.advance(10);
  expect(await written).toMatchObject({ committed: true });
}

const names = ({ agents }: AgentCluster): readonly (string | undefined)[] =>
  agents.map(({ view }) => view?.cluster.name);

it('continues after two of three voters were lost', async () => {
  const cluster = await settledCluster(3);
  const [b1, b2, b3] = cluster.agents as [SimAgent, SimAgent, SimAgent];
  await decideName(cluster, b1, 'kept');
  for (const lost of [b1, b3]) {
    lost.stop('power');
    cluster.etcd.loseLog(lost.id);
  }
  await cluster.advance(30);
  expect(await recover(cluster, b2, 'b1,b3')).toBeLessThan(30);
  await decideName(cluster, b2, 'new');
  for (const lost of [b1, b3]) await lost.start();
  expect(await cluster.settle(growsWithinSeconds)).toEqual([]);
  expect(names(cluster)).toEqual(['new', 'new', 'new']);
  cluster.stop();
});

it('closes the former database primary when it hears that another one was promoted in the new store', async () => {
  const cluster = await settledCluster(3);
  const [b1, b2] = cluster.agents as [SimAgent, SimAgent];
  expect(cluster.primary()).toBe(b1);
  cluster.cutOff(b2);
  await cluster.advance(30);
  await recover(cluster, b2, 'b1,b3');
  await carryOut(cluster, b2, (decider) => decider.movePrimary({ node: 'b2', lost: true, dryRun: false }));
  const accept = (): readonly boolean[] => cluster.agents.map(({ services }) => !services.database.readOnly);
  expect(accept()).toEqual([true, true, false]);
  cluster.mend();
  // The operator has given up what clients wrote to b1 meanwhile.
  await cluster.settle(growsWithinSeconds);
  expect(cluster.rules.broken).toEqual([]);
  expect(accept()).toEqual([false, true, false]);
  cluster.stop();
});

it('is followed by voters that return with the former store', async () => {
  const cluster = await settledCluster(3);
  const [b1, b2, b3] = cluster.agents as [SimAgent, SimAgent, SimAgent];
  for (const lost of [b1, b3]) lost.stop('power');
  await cluster.advance(30);
  await recover(cluster, b2, 'b1,b3');
  await decideName(cluster, b2, 'new');
  for (const lost of [b1, b3]) await lost.start();
  expect(await cluster.settle(growsWithinSeconds)).toEqual([]);
  expect(names(cluster)).toEqual(['new', 'new', 'new']);
  cluster.stop();
});

it.each([1, 2, 3])(
  'wins on b%i, which was cut off, although the others have decided more',
  async (ordinal) => {
    const cluster = await settledCluster(4);
    const minority = cluster.node(ordinal);
    const others = cluster.agents.filter((agent) => agent !== minority);
    const [other] = others as [SimAgent];
    cluster.cutOff(minority);
    await cluster.advance(30);
    const lost = others.slice(0, 2).map(({ record }) => record.name);
    await recover(cluster, minority, lost.join(','));
    for (const name of ['a', 'b', 'c']) await decideName(cluster, other, name);
    await decideName(cluster, minority, 'new');
    cluster.mend();
    // The others have replaced b1 as the database primary. Their later writes are not on b1: the operator must choose.
    const givenUp = ordinal === 1 ? ['confirmed writes are lost'] : [];
    expect(await cluster.settle(growsWithinSeconds)).toEqual(givenUp);
    expect(names(cluster)).toEqual(['new', 'new', 'new', 'new']);
    cluster.stop();
  },
);

it('makes the second of two nodes the voter, and the first one follows when it returns', async () => {
  const cluster = await settledCluster(2);
  const [b1, b2] = cluster.agents as [SimAgent, SimAgent];
  await decideName(cluster, b1, 'kept');
  b1.stop('power');
  await cluster.advance(30);
  await recover(cluster, b2, 'b1');
  expect(names(cluster)[1]).toBe('kept');
  await decideName(cluster, b2, 'new');
  await b1.start();
  expect(await cluster.settle()).toEqual([]);
  expect(names(cluster)).toEqual(['new', 'new']);
  cluster.stop();
});

it('takes the later decisions of a node that is no voter', async () => {
  const cluster = await settledCluster(4);
  const [b1, b2, b3] = cluster.agents as [SimAgent, SimAgent, SimAgent];
  b3.stop('power');
  await decideName(cluster, b1, 'later');
  for (const lost of [b1, b2]) lost.stop('power');
  await b3.start();
  await cluster.advance(2);
  await recover(cluster, b3, 'b1,b2');
  await cluster.advance(30);
  expect(names(cluster).slice(2)).toEqual(['later', 'later']);
  for (const lost of [b1, b2]) await lost.start();
  expect(await cluster.settle(growsWithinSeconds)).toEqual([]);
  cluster.stop();
});

it('is refused while the other voters can be reached', async () => {
  const cluster = await settledCluster(3);
  const [b1, b2] = cluster.agents as [SimAgent, SimAgent];
  await expect(recover(cluster, b1, 'b2,b3')).rejects.toMatchObject({ code: 'not-allowed' });
  cluster.node(3).stop('power');
  cluster.etcd.pause(b2.id);
  await cluster.advance(30);
  await expect(recover(cluster, b1, 'b2,b3')).rejects.toMatchObject({ code: 'not-allowed' });
  cluster.etcd.resume(b2.id);
  await cluster.node(3).start();
  expect(await cluster.settle()).toEqual([]);
  cluster.stop();
});
