import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../roles/model/node.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import type { StorageDecision } from '../../roles/model/storage.ts';
import { agentAnswers, carriersOf, type NodeView, type View } from '../../roles/model/view.ts';
import { whyNoVolume } from '../../roles/model/volume-needs.ts';
import { withoutNfs } from '../../roles/storage/nfs.ts';
import { storageSettingsOf } from '../../roles/storage/settings.ts';
import { rowOf } from '../../roles/storage/volume.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import type { Change } from './change.ts';
import { eligible } from './choose-nodes.ts';
import { bricksAfter, brokenHolder } from './storage-bricks.ts';

/** A new decision, and its reason. */
interface Wanted {
  readonly id: string;
  readonly decision: Omit<StorageDecision, 'since'>;
  readonly sentence: string;
}

/**
 * Decides where the common files are kept:
 * - On a single node they are in a folder.
 * - From the second node on, the same folder becomes a volume. No file has to be moved.
 * - If the operator wants NFS and the kernels support it, the node serves the folder to the others.
 * - When three nodes can hold a copy, the volume has three copies.
 * - If the node with the only copy is removed, another node begins an empty volume.
 * - The operator can also choose a place outside the cluster. A volume or NFS ends only after `muster storage move`.
 * There is one change at a time. The next one starts when the previous one is complete.
 */
export function keepStorage(view: View, snapshot: Snapshot, now: Date): readonly Change[] {
  const wanted = view.storage === undefined ? first(view) : next(view, view.storage, snapshot);
  if (wanted === undefined) return [];
  const { since: _since, epoch: _epoch, ...before } = view.storage ?? { since: '', epoch: 0 };
  if (isDeepStrictEqual(before, wanted.decision)) return [];
  const decision: StorageDecision = { ...wanted.decision, since: now.toISOString() };
  const transaction = ifUnchanged(snapshot, { put: encode({ storage: decision }) });
  return [{ id: wanted.id, transaction, sentences: [wanted.sentence] }];
}

/**
 * The first decision: a folder on the first node that carries storage, or the external place that the operator has
 * set.
 */
function first(view: View): Wanted | undefined {
  const elsewhere = external(view);
  if (elsewhere !== undefined) return elsewhere;
  const node = carriersOf(view, 'storage').find(agentAnswers);
  if (node === undefined) return undefined;
  const decision = { driver: 'local' as const, keeper: node.record.id, bricks: [] };
  return {
    id: 'storage.folder-chosen',
    decision,
    sentence: `the common files are stored in a folder on ${node.record.name}`,
  };
}

function next(view: View, now: StorageDecision, snapshot: Snapshot): Wanted | undefined {
  if (now.driver === 'external') return undefined;
  if (now.driver === 'local') return external(view) ?? served(view, now) ?? shared(view, now);
  const isMoving = storageSettingsOf(view).external?.moving === true;
  if (now.covered === true) return isMoving ? undefined : external(view);
  if (isMoving) return covered(now);
  if (now.driver === 'nfs') return shared(view, now);
  if (isGivenUp(view, now)) return begunAgain(view);
  const isForbidden = forbidden(snapshot);
  const bricks = bricksAfter(view, now, isForbidden);
  const keeper = keeperOf(view, now, brokenHolder(view, now, isForbidden));
  if (keeper === undefined) return undefined;
  const decision = { driver: now.driver, keeper: keeper.record.id, bricks: [...bricks.nodes] };
  if (bricks.sentence !== undefined) {
    return { id: 'storage.bricks-changed', decision, sentence: bricks.sentence };
  }
  const sentence = `${keeper.record.name} now manages the volume of the common files`;
  return { id: 'storage.keeper-changed', decision, sentence };
}

/** Only `muster node rm --lose-files` removes the node with the only copy. Nodes that were to get a copy must confirm that they have none. */
function isGivenUp({ nodes }: View, { bricks }: StorageDecision): boolean {
  return nodes
    .filter(({ record, verdict }) => bricks.includes(record.id) && verdict !== 'left')
    .every((node) => {
      const knowsOneBrick = node.facts?.details?.storage?.['row'] === rowOf(bricks.slice(0, 1));
      return node.record.id !== bricks[0] && (knowsOneBrick || isOutsidePool(node));
    });
}

/** Whether GlusterFS on this node knows no volume, and has no files. */
function isOutsidePool({ facts }: NodeView): boolean {
  const said = facts?.details?.storage;
  return said?.['part'] === 'free' && said['row'] === undefined;
}

function begunAgain(view: View): Wanted | undefined {
  const node = carriersOf(view, 'storage').find((one) => agentAnswers(one) && whyNoVolume(one) === undefined);
  if (node === undefined) return undefined;
  const { id, name } = node.record;
  return {
    id: 'storage.begun-again',
    decision: { driver: 'gluster', keeper: id, bricks: [id] },
    sentence: `the only copy of the common files was given up; ${name} begins an empty volume`,
  };
}

function external(view: View): Wanted | undefined {
  if (storageSettingsOf(view).driver !== 'external' || storageSettingsOf(view).external === null)
    return undefined;
  const decision = { driver: 'external' as const, bricks: [] };
  return {
    id: 'storage.external-chosen',
    decision,
    sentence: 'the common files are stored outside the cluster, as set in storage.external',
  };
}

/** `muster storage move` has copied the files. Their servers continue until it has also copied the last changes. */
function covered({ driver, keeper, bricks }: StorageDecision): Wanted {
  return {
    id: 'storage.move-started',
    decision: { driver, ...(keeper === undefined ? {} : { keeper }), bricks, covered: true },
    sentence: 'the web nodes switch to the file system in storage.external',
  };
}

/** The node that has the folder serves it by NFS, when this node and all nodes that mount it support NFS. */
function served(view: View, now: StorageDecision): Wanted | undefined {
  const keeper = view.nodes.find(({ record }) => record.id === now.keeper);
  if (storageSettingsOf(view).driver !== 'nfs' || keeper === undefined || !agentAnswers(keeper))
    return undefined;
  if (withoutNfs(view, keeper.record.id).length > 0) return undefined;
  const { id, name } = keeper.record;
  return {
    id: 'storage.nfs-chosen',
    decision: { driver: 'nfs', keeper: id, bricks: [] },
    sentence: `${name} serves the common files to all nodes over NFS`,
  };
}

/** The folder becomes a volume when there is a second node. If the operator asks for a volume, it is made earlier. */
function shared(view: View, now: StorageDecision): Wanted | undefined {
  const { driver } = storageSettingsOf(view);
  const wished = driver === 'gluster' || (driver === 'auto' && eligible(view).length > 1);
  const keeper = view.nodes.find(({ record }) => record.id === now.keeper);
  if (!wished || keeper === undefined || !agentAnswers(keeper)) return undefined;
  // The volume could not be created, and no node would have the files.
  if (whyNoVolume(keeper) !== undefined) return undefined;
  const { id, name } = keeper.record;
  const decision = { driver: 'gluster' as const, keeper: id, bricks: [id] };
  return {
    id: 'storage.volume-chosen',
    decision,
    sentence: `the folder with the common files on ${name} becomes a GlusterFS volume that all nodes mount`,
  };
}

/**
 * The node that gives the commands for the volume. It stays the same while it is up. After that the next holder of
 * the files takes over, if it knows the volume. The plan of a `broken` node ends at its first write to the disk.
 */
function keeperOf(view: View, now: StorageDecision, broken: NodeId | undefined): NodeView | undefined {
  const able = carriersOf(view, 'storage').filter((node) => agentAnswers(node) && node.record.id !== broken);
  const holders = now.bricks.flatMap((id) => able.filter(({ record }) => record.id === id));
  return able.find(({ record }) => record.id === now.keeper) ?? holders.find((node) => !isOutsidePool(node));
}

/** Whether a machine that joins now has to mount a GlusterFS volume. */
export function joinersMountVolume(view: View): boolean {
  const { storage, nodes } = view;
  if (storage?.driver !== 'local') return storage?.driver === 'gluster';
  const keeper = nodes.find(({ record }) => record.id === storage.keeper);
  const becomesVolume = ['auto', 'gluster'].includes(storageSettingsOf(view).driver);
  return becomesVolume && keeper !== undefined && whyNoVolume(keeper) === undefined;
}

function forbidden(snapshot: Snapshot): (id: NodeId) => boolean {
  const { wishes } = decode(snapshot);
  return (id) => wishes[id]?.forbid?.includes('storage') === true;
}
