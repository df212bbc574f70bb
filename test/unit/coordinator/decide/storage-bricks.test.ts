import { expect, it } from 'vitest';
import { keepStorage } from '../../../../coordinator/decide/storage.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import { type DiskState, diskDetails } from '../../../../roles/model/disk-report.ts';
import { StorageDecision } from '../../../../roles/model/storage.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { rowOf } from '../../../../roles/storage/volume.ts';
import { nodeOf } from '../../../support/sketches.ts';
import { held, ids, node, seenBy, volumeOn } from '../../../support/storage-sketches.ts';

/** A node with a copy, which reports that other copies lack changes. */
function holder(ordinal: number, state: DiskState = 'ok', row = rowOf(ids(1, 2, 3))): NodeView {
  const details = {
    storage: { ...held, row, volume: 'started', backlog: 'some' },
    node: diskDetails({ storage: { on: '/srv', state, freeMiB: 4_000, sizeMiB: 8_000 } }),
  };
  return nodeOf({ ordinal, roles: ['storage'], details });
}

const [one, two, three] = [holder(1), holder(2), holder(3)];
const broken = holder(3, 'failing');

it.each([
  { when: 'its disk has failed', nodes: [one, two, broken], forbid: [3], bricks: [1, 2, 4] },
  { when: 'its disk is full', nodes: [one, two, holder(3, 'full')], forbid: [3], bricks: [1, 2, 4] },
  { when: 'a working node is to go, too', nodes: [one, two, broken], forbid: [2, 3], bricks: [1, 2, 4] },
  {
    when: 'it manages the volume',
    nodes: [holder(1, 'silent'), two, three],
    forbid: [1],
    bricks: [4, 2, 3],
    keeper: 2,
  },
  { when: 'the operator has not asked for it', nodes: [one, two, broken], forbid: [] },
  { when: 'its disk works', nodes: [one, two, three], forbid: [3] },
  { when: 'the disk of another node has failed', nodes: [one, two, broken], forbid: [2] },
  { when: 'a second disk has failed', nodes: [one, holder(2, 'failing'), broken], forbid: [3] },
  {
    when: 'another node is away',
    nodes: [one, { ...two, verdict: 'unreachable' as const }, broken],
    forbid: [3],
  },
  {
    when: 'another copy is not added yet',
    nodes: [one, holder(2, 'ok', rowOf(ids(1))), broken],
    forbid: [3],
  },
])(
  'the copy of a running node, while the copies differ and $when',
  ({ nodes, forbid, bricks = [1, 2, 3], keeper = 1 }) => {
    const now = volumeOn(1, 2, 3);
    const wish = { value: JSON.stringify({ forbid: ['storage'] }), modRevision: 2 };
    const entries = Object.fromEntries(ids(...forbid).map((id) => [keyOf('wishes', id), wish]));
    const [change] = keepStorage(seenBy(1, now, [...nodes, node(4)]), { revision: 7, entries }, new Date(0));
    const written = change?.transaction.put?.[keyOf('storage')];
    const decision = written === undefined ? now : StorageDecision.parse(JSON.parse(written));
    expect(decision).toMatchObject({ bricks: ids(...bricks), keeper: ids(keeper)[0] });
  },
);
