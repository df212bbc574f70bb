import { describe, expect, it } from 'vitest';
import { keepStorage } from '../../../../coordinator/decide/storage.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import type { Details } from '../../../../roles/model/facts.ts';
import type { Hardware } from '../../../../roles/model/hardware.ts';
import type { Snapshot } from '../../../../roles/model/ports.ts';
import { StorageDecision, type StorageView } from '../../../../roles/model/storage.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { rowOf } from '../../../../roles/storage/volume.ts';
import { type NodeSketch, nodeOf, recordOf, viewOf } from '../../../support/sketches.ts';

const at = '2026-01-01T00:00:00.000Z';
const now = new Date(at);
const ids = (...ordinals: readonly number[]): string[] => ordinals.map((ordinal) => recordOf(ordinal).id);
const [b1 = ''] = ids(1);

/** A node with these storage details in its facts. */
function node(ordinal: number, said: Details = {}, more: Partial<NodeSketch> = {}): NodeView {
  const made = nodeOf({ roles: ['web', 'storage'], ...more, ordinal });
  if (made.facts === undefined) return made;
  return { ...made, facts: { ...made.facts, details: { storage: said } } };
}

/** The facts of a node with these details of the role `node`. */
function factsWith({ facts }: NodeView, details: Details): NonNullable<NodeView['facts']> {
  if (facts === undefined) throw new Error('the node has no facts');
  return { ...facts, details: { ...facts.details, node: details } };
}

const free: Details = { glusterd: 'runs', part: 'free', epoch: '3' };
const holding = (...bricks: readonly number[]): Details => {
  return {
    glusterd: 'runs',
    part: 'held',
    row: rowOf(ids(...bricks)),
    backlog: 'none',
    volume: 'started',
    adopted: 'yes',
  };
};
const local: StorageView = { driver: 'local', keeper: b1, bricks: [], since: at, epoch: 3 };
const nfs: StorageView = { ...local, driver: 'nfs' };
const [both, mounts] = [
  { serves: true, mounts: true },
  { serves: false, mounts: true },
];

function kernel(seen: NodeView, can: Hardware['nfs']): NodeView {
  if (seen.facts === undefined) return seen;
  return { ...seen, facts: { ...seen.facts, hardware: { ...seen.facts.hardware, nfs: can } } };
}

const volume = (...bricks: readonly number[]): StorageView => {
  return { driver: 'gluster', keeper: b1, bricks: ids(...bricks), since: at, epoch: 3 };
};

function view(nodes: readonly NodeView[], storage?: StorageView, settings?: unknown): View {
  const known = storage === undefined ? {} : { storage };
  return {
    ...viewOf({ ordinal: 1 }),
    nodes,
    ...known,
    settings: settings === undefined ? {} : { storage: settings },
  };
}

interface Decided {
  readonly driver: string;
  readonly bricks: readonly string[];
  readonly keeper?: string | undefined;
}

/** The new decision with the names of its nodes. Undefined if nothing changes. */
function decided(seen: View, forbidden: readonly number[] = []): Decided | undefined {
  const entries = forbidden.map((ordinal) => [
    keyOf('wishes', recordOf(ordinal).id),
    { value: JSON.stringify({ forbid: ['storage'] }), modRevision: 2 },
  ]);
  const snapshot: Snapshot = { revision: 7, entries: Object.fromEntries(entries) };
  const [change] = keepStorage(seen, snapshot, now);
  if (change === undefined) return undefined;
  const decision = StorageDecision.parse(JSON.parse(change.transaction.put?.[keyOf('storage')] ?? ''));
  const nameOf = (id: string): string => `b${id.charCodeAt(1) - 'a'.charCodeAt(0) + 1}`;
  return {
    driver: decision.driver,
    bricks: decision.bricks.map(nameOf),
    keeper: decision.keeper === undefined ? undefined : nameOf(decision.keeper),
  };
}

describe('the common files are stored', () => {
  const alone = [node(1)];
  const two = [node(1), node(2)];
  const cases: readonly { what: string; seen: View; becomes: Decided | undefined }[] = [
    {
      what: 'in a folder on the only node',
      seen: view(alone),
      becomes: { driver: 'local', bricks: [], keeper: 'b1' },
    },
    { what: 'in the same folder while there is one node', seen: view(alone, local), becomes: undefined },
    {
      what: 'nowhere while no node has the role storage',
      seen: view([node(1, {}, { roles: ['web'] })]),
      becomes: undefined,
    },
    {
      what: 'in a volume over the same folder from the second node on',
      seen: view(two, local),
      becomes: { driver: 'gluster', bricks: ['b1'], keeper: 'b1' },
    },
    {
      what: 'in the folder while its node is a container that cannot hold a volume',
      seen: view([{ ...node(1), facts: factsWith(node(1), { 'no-attributes': 'yes' }) }, node(2)], local),
      becomes: undefined,
    },
    {
      what: 'in the folder if the driver is local',
      seen: view(two, local, { driver: 'local' }),
      becomes: undefined,
    },
    {
      what: 'in a volume on the only node if the driver is gluster',
      seen: view(alone, local, { driver: 'gluster' }),
      becomes: { driver: 'gluster', bricks: ['b1'], keeper: 'b1' },
    },
    {
      what: 'on an NFS server if the driver is nfs and the kernels support it',
      seen: view([kernel(node(1), both), kernel(node(2), mounts)], local, { driver: 'nfs' }),
      becomes: { driver: 'nfs', bricks: [], keeper: 'b1' },
    },
    {
      what: 'in the folder while the kernel of its node cannot serve NFS',
      seen: view([kernel(node(1), mounts), kernel(node(2), both)], local, { driver: 'nfs' }),
      becomes: undefined,
    },
    {
      what: 'in the folder while a web server cannot mount NFS',
      seen: view([kernel(node(1), both), node(2)], local, { driver: 'nfs' }),
      becomes: undefined,
    },
    {
      what: 'on the NFS server while it is unreachable, even if a new node cannot mount NFS',
      seen: view([kernel(node(1, {}, { verdict: 'unreachable' }), both), node(2)], nfs, { driver: 'nfs' }),
      becomes: undefined,
    },
    {
      what: 'on the NFS server with any number of nodes while the driver is nfs',
      seen: view(
        [1, 2, 3].map((ordinal) => kernel(node(ordinal), both)),
        nfs,
        { driver: 'nfs' },
      ),
      becomes: undefined,
    },
    {
      what: 'in a volume over the same folder when the driver is no longer nfs',
      seen: view([kernel(node(1), both), kernel(node(2), mounts)], nfs),
      becomes: { driver: 'gluster', bricks: ['b1'], keeper: 'b1' },
    },
    {
      what: 'outside the cluster if the driver is external',
      seen: view(alone, local, { driver: 'external', external: { type: 'nfs4', source: 'nas:/files' } }),
      becomes: { driver: 'external', bricks: [], keeper: undefined },
    },
    {
      what: 'in the folder while storage.external is not set',
      seen: view(alone, local, { driver: 'external', external: null }),
      becomes: undefined,
    },
    {
      what: 'in the folder while its node is unreachable',
      seen: view([node(1, {}, { verdict: 'unreachable' }), node(2)], local),
      becomes: undefined,
    },
  ];
  it.each(cases)('$what', ({ seen, becomes }) => expect(decided(seen)).toEqual(becomes));
});

describe('the nodes of the volume', () => {
  const one = holding(1);
  const three = holding(1, 2, 3);
  const whole = [node(1, three), node(2, three), node(3, three)];
  const behind: Details = { ...three, backlog: 'some' };
  const holds = (...bricks: readonly string[]): Decided => ({ driver: 'gluster', bricks, keeper: 'b1' });
  const cases: readonly {
    what: string;
    seen: View;
    forbidden?: readonly number[];
    becomes: Decided | undefined;
  }[] = [
    {
      what: 'two nodes: one copy',
      seen: view([node(1, one), node(2, free)], volume(1)),
      becomes: undefined,
    },
    {
      what: 'three nodes: three copies',
      seen: view([node(1, one), node(2, free), node(3, free)], volume(1)),
      becomes: holds('b1', 'b2', 'b3'),
    },
    {
      what: 'three nodes: one copy until the volume has adopted the existing files',
      seen: view([node(1, { ...one, adopted: 'no' }), node(2, free), node(3, free)], volume(1)),
      becomes: undefined,
    },
    {
      what: 'a node with other files in the folder gets no copy',
      seen: view([node(1, one), node(2, free), node(3, { ...free, part: 'occupied' })], volume(1)),
      becomes: undefined,
    },
    {
      what: 'a fourth node gets no copy',
      seen: view([...whole, node(4, free)], volume(1, 2, 3)),
      becomes: undefined,
    },
    {
      what: 'three more add space',
      seen: view([...whole, node(4, free), node(5, free), node(6, free)], volume(1, 2, 3)),
      becomes: holds('b1', 'b2', 'b3', 'b4', 'b5', 'b6'),
    },
    {
      what: 'a copy moves away from a node where storage is forbidden',
      seen: view([...whole, node(4, free)], volume(1, 2, 3)),
      forbidden: [2],
      becomes: holds('b1', 'b4', 'b3'),
    },
    {
      what: 'a copy remains on a forbidden node while no node is free',
      seen: view(whole, volume(1, 2, 3)),
      forbidden: [2],
      becomes: undefined,
    },
    {
      what: 'a copy remains on a forbidden node while another copy lacks data',
      seen: view([node(1, behind), node(2, three), node(3, three), node(4, free)], volume(1, 2, 3)),
      forbidden: [2],
      becomes: undefined,
    },
    {
      what: 'a dead node is replaced, although the other copies have data for it',
      seen: view(
        [node(1, behind), node(2, behind), node(3, three, { verdict: 'dead' }), node(4, free)],
        volume(1, 2, 3),
      ),
      becomes: holds('b1', 'b2', 'b4'),
    },
    {
      what: 'an unreachable node is not replaced',
      seen: view(
        [node(1, behind), node(2, behind), node(3, three, { verdict: 'unreachable' }), node(4, free)],
        volume(1, 2, 3),
      ),
      becomes: undefined,
    },
    {
      what: 'two dead nodes: the last copy is not changed',
      seen: view(
        [
          node(1, behind),
          node(2, three, { verdict: 'dead' }),
          node(3, three, { verdict: 'dead' }),
          node(4, free),
        ],
        volume(1, 2, 3),
      ),
      becomes: undefined,
    },
    {
      what: 'the only copy is not moved automatically',
      seen: view([node(1, one), node(2, free)], volume(1)),
      forbidden: [1],
      becomes: undefined,
    },
    {
      what: 'the keeper is unreachable: another node of the volume replaces it',
      seen: view(
        [node(1, three, { verdict: 'unreachable' }), node(2, three), node(3, three)],
        volume(1, 2, 3),
      ),
      becomes: { driver: 'gluster', bricks: ['b1', 'b2', 'b3'], keeper: 'b2' },
    },
    {
      what: 'no change starts before the previous one is complete',
      seen: view([node(1, one), ...[2, 3, 4, 5, 6].map((ordinal) => node(ordinal, free))], volume(1, 2, 3)),
      becomes: undefined,
    },
  ];
  it.each(cases)('$what', ({ seen, forbidden, becomes }) =>
    expect(decided(seen, forbidden)).toEqual(becomes),
  );

  it('a change has a sentence, and requires the revision that it replaces', () => {
    const entries = { [keyOf('storage')]: { value: JSON.stringify(volume(1)), modRevision: 5 } };
    const seen = view([node(1, one), node(2, free), node(3, free)], volume(1));
    expect(keepStorage(seen, { revision: 7, entries }, now)).toMatchObject([
      {
        transaction: { conditions: [{ key: keyOf('storage'), modRevision: 5 }] },
        sentences: ['b2 and b3 store common files too: every file gets three copies'],
      },
    ]);
  });
});

describe('a move to an external file system', () => {
  const nas = { type: 'nfs4', source: 'nas:/files' };
  const covered: StorageView = { ...volume(1), covered: true };
  it.each([
    { when: 'only the setting asks for it', from: volume(1), external: nas, ids: [] },
    {
      when: 'the files of a volume were copied',
      from: volume(1),
      external: { ...nas, moving: true },
      ids: ['storage.move-started'],
    },
    {
      when: 'the files of NFS were copied',
      from: nfs,
      external: { ...nas, moving: true },
      ids: ['storage.move-started'],
    },
    { when: 'the last changes are being copied', from: covered, external: { ...nas, moving: true }, ids: [] },
    { when: 'it is complete', from: covered, external: nas, ids: ['storage.external-chosen'] },
  ])('decides $ids when $when', ({ from, external, ids: wanted }) => {
    const seen = {
      ...view([node(1, holding(1))], from),
      settings: { storage: { driver: 'external', external } },
    };
    expect(keepStorage(seen, { revision: 1, entries: {} }, now).map(({ id }) => id)).toEqual(wanted);
  });
});
