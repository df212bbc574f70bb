import { describe, expect, it } from 'vitest';
import { storageRisks } from '../../../../../agent/api/risks/storage.ts';
import type { Facts } from '../../../../../roles/model/facts.ts';
import type { StorageView } from '../../../../../roles/model/storage.ts';
import type { NodeView, View } from '../../../../../roles/model/view.ts';
import { rowOf } from '../../../../../roles/storage/volume.ts';
import { nodeOf, recordOf, viewOf } from '../../../../support/sketches.ts';

const ids = (...ordinals: readonly number[]): string[] => ordinals.map((ordinal) => recordOf(ordinal).id);
const common = { since: '2026-01-01T00:00:00.000Z', epoch: 1 };
const local: StorageView = { ...common, driver: 'local', keeper: recordOf(1).id, bricks: [] };
const nfs: StorageView = { ...local, driver: 'nfs' };
const volume = (...bricks: readonly number[]): StorageView => {
  return { ...common, driver: 'gluster', keeper: recordOf(1).id, bricks: ids(...bricks) };
};

function node(
  ordinal: number,
  details: Facts['details'] = {},
  verdict: NodeView['verdict'] = 'alive',
): NodeView {
  const made = nodeOf({ ordinal, verdict, roles: ['web', 'storage'] });
  return made.facts === undefined ? made : { ...made, facts: { ...made.facts, details } };
}

/** The details of a node whose GlusterFS knows a volume on these nodes. */
const knows = (...bricks: readonly number[]): Facts['details'] => ({
  storage: { glusterd: 'runs', row: rowOf(ids(...bricks)), backlog: 'none' },
});

const codes = (storage: StorageView | undefined, ...nodes: readonly NodeView[]): string[] => {
  const view: View = { ...viewOf({ ordinal: 1 }), nodes, ...(storage === undefined ? {} : { storage }) };
  return storageRisks(view).map(({ code }) => code);
};

describe('the risks for the common files', () => {
  it.each([
    { what: 'no decision on storage', is: codes(undefined, node(1)), risks: [] },
    { what: 'a folder on the only node', is: codes(local, node(1)), risks: [] },
    { what: 'folders on two nodes', is: codes(local, node(1), node(2)), risks: ['files-not-shared'] },
    { what: 'one copy on two nodes', is: codes(volume(1), node(1), node(2)), risks: ['one-copy'] },
    {
      what: 'the only copy is down',
      is: codes(volume(1), node(1, {}, 'unreachable'), node(2)),
      risks: ['files-away'],
    },
    {
      what: 'one copy by NFS, which the kernels do not support',
      is: codes(nfs, node(1), node(2)),
      risks: ['no-nfs', 'one-copy'],
    },
    {
      what: 'a volume that a container cannot mount',
      is: codes(volume(1), node(1), node(2, { node: { 'no-fuse': 'yes' } })),
      risks: ['no-fuse', 'one-copy'],
    },
    {
      what: 'three complete copies',
      is: codes(volume(1, 2, 3), ...[1, 2, 3].map((ordinal) => node(ordinal, knows(1, 2, 3)))),
      risks: [],
    },
    {
      what: 'three copies are decided, and the volume still has one',
      is: codes(volume(1, 2, 3), ...[1, 2, 3].map((ordinal) => node(ordinal, knows(1)))),
      risks: ['copies-behind'],
    },
    {
      what: 'three copies are decided, and GlusterFS answers on no node',
      is: codes(volume(1, 2, 3), node(1), node(2), node(3)),
      risks: ['copies-behind'],
    },
    {
      what: 'the node with the files has not yet said what the new copies lack',
      is: codes(volume(1, 2, 3), node(1, knows(1)), node(2, knows(1, 2, 3)), node(3, knows(1, 2, 3))),
      risks: ['copies-behind'],
    },
    {
      what: 'one of three copies is down, and another has changes that it lacks',
      is: codes(
        volume(1, 2, 3),
        node(1, { storage: { backlog: 'some' } }),
        node(2),
        node(3, {}, 'unreachable'),
      ),
      risks: ['copies-away', 'copies-behind'],
    },
    {
      what: 'no answer on a web node, and a disk without XFS',
      is: codes(
        volume(1, 2, 3),
        node(1, { storage: { disk: 'ext4' } }),
        node(2, { web: { shared: 'silent' } }),
        node(3, knows(1, 2, 3)),
      ),
      risks: ['storage-silent', 'storage-not-xfs'],
    },
  ])('$what', ({ is, risks }) => expect(is).toEqual(risks));
});

it.each([
  { storage: nfs, next: 'systemctl status nfs-server, on b1' },
  { storage: volume(1), next: 'systemctl status muster-shared glusterd, on these nodes' },
  { storage: local, next: 'findmnt /var/lib/muster/shared, on these nodes' },
])('the next step for common files that do not answer: $next', ({ storage, next }) => {
  const view: View = { ...viewOf({ ordinal: 1 }), nodes: [node(1, { web: { shared: 'silent' } })], storage };
  expect(storageRisks(view).find(({ code }) => code === 'storage-silent')?.next).toBe(next);
});

it.each([
  { what: 'is off', third: [node(3, {}, 'unreachable')], next: 'switch the node on' },
  { what: 'has left', third: [node(3, {}, 'left')], next: 'muster token create' },
  { what: 'is no longer known', third: [], next: 'muster token create' },
])('the next step for a copy whose node $what', ({ third, next }) => {
  const view: View = {
    ...viewOf({ ordinal: 1 }),
    nodes: [node(1), node(2), ...third],
    storage: volume(1, 2, 3),
  };
  expect(storageRisks(view).find(({ code }) => code === 'copies-away')?.next).toContain(next);
});
