import { beforeEach, describe, expect, it } from 'vitest';
import { decode, encode } from '../../../../coordinator/store/codec.ts';
import { decisionsPrefix } from '../../../../coordinator/store/keys.ts';
import { forNewStore, positionOf } from '../../../../coordinator/store/seed.ts';
import type { Snapshot } from '../../../../roles/model/ports.ts';
import type { VotersDecision } from '../../../../roles/model/voters.ts';
import { settle } from '../../../support/fake-clock.ts';
import { recordOf } from '../../../support/sketches.ts';
import { at, cluster, decided, SourceStage, snapshotOf } from '../../../support/source-stage.ts';

const [first, second, third] = [recordOf(1), recordOf(2), recordOf(3)];

let stage: SourceStage;
let machine: SourceStage['machine'];
let store: SourceStage['store'];
let peers: SourceStage['peers'];
beforeEach(async () => {
  stage = await SourceStage.create();
  ({ machine, store, peers } = stage);
});

const open: SourceStage['open'] = (self, known) => stage.open(self, known);

/** An old answer of the own store is checked again within a second. */
const withSecondRead = (work?: Promise<void>): Promise<unknown> =>
  Promise.all([work, machine.clock.advance(1_000)]);

describe('one of several voters', () => {
  const voters = { members: [first.id, second.id, third.id] };
  const several = (revision: number, settings: unknown = {}, more: Partial<VotersDecision> = {}): Snapshot =>
    snapshotOf(revision, {
      cluster,
      settings,
      voters: { ...voters, ...more },
      nodes: [first, second, third],
    });

  it('uses another voter while its own etcd is silent', async () => {
    const source = await open(second.id, several(3));
    store.setReachable(false);
    peers.gives('b3', several(5));
    await source.refresh();
    expect([source.known()?.revision, source.answers()]).toEqual([5, true]);
    // Requests are passed on meanwhile.
    expect([source.store(), source.members()]).toEqual([undefined, undefined]);
    store.setReachable(true);
    const put = encode({ cluster, voters, nodes: [first, second, third] });
    while ((await store.read('/')).revision < 5) await store.transact({ conditions: [], put });
    await source.refresh();
    expect(source.store()).toBe(store);
  });

  it('keeps its own store if no voter answers', async () => {
    const source = await open(second.id, several(3));
    store.setReachable(false);
    await source.refresh();
    expect([source.answers(), source.store()]).toEqual([false, store]);
  });

  it('never fills an empty store', async () => {
    const source = await open(first.id, several(3));
    await source.refresh();
    expect((await store.read(decisionsPrefix)).entries).toEqual({});
    expect(source.known()?.revision).toBe(3);
  });

  it.each([
    ['a backup of the machine from before there were others', at(9)],
    ['the store from before muster recover', at(2, 2)],
  ])('finds out that its own store is an old one: %s', async (_, position) => {
    const source = await open(first.id, decided(0));
    await source.refresh();
    const recovered = position.generation === 2 ? { recovered: 1 } : {};
    peers.gives('b2', several(position.revision, {}, recovered));
    source.heardOf(second.id, position);
    await expect.poll(() => source.known()?.revision).toBe(position.revision);
    await withSecondRead(source.refresh());
    // Its own store gets no more commands.
    expect([source.ownFault(), source.store(), source.answers()]).toEqual(['outdated', undefined, true]);
    // The fault lasts while etcd is stopped, until the leader has removed this voter.
    store.setReachable(false);
    await source.refresh();
    expect(source.ownFault()).toBe('outdated');
    peers.gives('b2', several(position.revision + 1, {}, { ...recovered, members: [second.id, third.id] }));
    await source.refresh();
    await source.refresh();
    expect(source.ownFault()).toBeUndefined();
  });

  it('does not count the answers of its own store while another node reports a later one', async () => {
    const known = { cluster, voters, nodes: [first, second, third] };
    await store.transact({ conditions: [], put: encode(known) });
    const source = await open(second.id, several(2));
    await source.refresh();
    expect(source.answers()).toBe(true);
    source.heardOf(first.id, at(2, 2));
    source.heardOf(third.id, at(9, 1));
    expect(source.answers()).toBe(false);
    // The node with the later store cannot be reached.
    await machine.clock.advance(10_000);
    expect(source.answers()).toBe(true);
  });

  it('does not wait for a later store whose decisions do not arrive, but follows it when they do', async () => {
    const known = { cluster, voters, nodes: [first, second, third] };
    await store.transact({ conditions: [], put: encode(known) });
    const source = await open(second.id, several(2));
    await source.refresh();
    const answersAfter = async (seconds: number, generation: number): Promise<boolean> => {
      for (let passed = 0; passed < seconds; passed += 1) {
        await machine.clock.advance(1_000);
        source.heardOf(first.id, at(2, generation));
      }
      return source.answers();
    };
    expect([await answersAfter(59, 2), await answersAfter(3, 2), await answersAfter(3, 3)]).toEqual([
      false,
      true,
      true,
    ]);
    peers.gives('b1', several(2, {}, { recovered: 1 }));
    await answersAfter(1, 2);
    await expect.poll(() => source.known()?.voters?.recovered).toBe(1);
  });

  describe('after a replacement of the authority', () => {
    const rotation = {
      clusterId: cluster.id,
      number: 1,
      startedAt: '2026-01-01T00:00:00.000Z',
      former: '',
      certificate: '',
      removed: {},
      members: {},
      stage: 'complete',
      signatures: {},
    } as const;
    const known = { cluster, voters, nodes: [first, second, third], rotations: [rotation] };

    it('ignores the new store of a node that missed it', async () => {
      await store.transact({ conditions: [], put: encode(known) });
      const source = await open(second.id, several(1));
      await source.refresh();
      peers.gives('b1', several(2, {}, { recovered: 1 }));
      source.heardOf(first.id, at(2, 2));
      expect(source.answers()).toBe(true);
      await settle();
      expect(source.known()?.rotations).toHaveLength(1);
    });

    it('gives up its own new store if it missed it', async () => {
      const source = await open(second.id, forNewStore(several(9), second.id));
      await source.refresh();
      expect(source.answers()).toBe(true);
      const theirs = snapshotOf(3, known);
      peers.gives('b1', theirs);
      source.heardOf(first.id, positionOf(decode(theirs)));
      expect(source.answers()).toBe(false);
      await withSecondRead();
      await expect.poll(() => source.ownFault()).toBe('outdated');
      expect([source.known()?.rotations.length, source.answers()]).toEqual([1, true]);
    });
  });

  it('has to join again if its etcd is silent for minutes, but only while other voters answer', async () => {
    const source = await open(second.id, several(3));
    store.setReachable(false);
    const later = async (): Promise<unknown> => {
      await machine.clock.advance(6 * 60_000);
      await source.refresh();
      return source.ownFault();
    };
    expect([await later(), await later(), await later()]).toEqual([undefined, undefined, undefined]);
    peers.gives('b3', several(5));
    expect([await later(), await later(), await later()]).toEqual([undefined, undefined, 'silent']);
    store.setReachable(true);
    const put = encode({ cluster, voters, nodes: [first, second, third] });
    while ((await store.read('/')).revision < 5) await store.transact({ conditions: [], put });
    expect(await later()).toBeUndefined();
  });

  it('keeps its own store if only its copy is later, after a restore of all machines', async () => {
    const source = await open(second.id, several(9));
    await store.transact({ conditions: [], put: encode({ cluster, voters, nodes: [first, second, third] }) });
    peers.gives('b1', several(9), false);
    peers.gives('b3', several(9), false);
    await withSecondRead(source.refresh());
    expect([source.ownFault(), source.store(), source.known()?.revision]).toEqual([undefined, store, 2]);
  });

  it('keeps its decisions if its etcd answers with old ones for a moment', async () => {
    const source = await open(second.id, several(3));
    const put = encode({ cluster, voters, nodes: [first, second, third] });
    await store.transact({ conditions: [], put });
    const refreshed = source.refresh();
    await settle();
    while ((await store.read('/')).revision < 4) await store.transact({ conditions: [], put });
    await withSecondRead(refreshed);
    expect([source.ownFault(), source.known()?.revision]).toEqual([undefined, 4]);
  });

  it('is not read if it was restored from a backup, and another one has later decisions', async () => {
    const source = await open(recordOf(4).id, several(9));
    peers.gives('b1', several(3));
    peers.gives('b2', several(12));
    await source.refresh();
    expect(source.known()?.revision).toBe(12);
  });

  it('are asked last if they are down', async () => {
    const source = await open(third.id, several(3));
    stage.down = [first.id];
    expect(source.voters()).toEqual([second, first]);
  });

  it('cannot replace decisions by the older copy of another voter', async () => {
    const source = await open(second.id, several(9));
    store.setReachable(false);
    peers.gives('b3', several(8));
    await source.refresh();
    expect([source.known()?.revision, source.answers()]).toEqual([9, true]);
  });
});
