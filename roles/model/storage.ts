import * as z from 'zod';
import { NodeId } from './identifiers.ts';
import { nodeHostname } from './node.ts';
import { paths } from './paths.ts';

/** How the common file system is provided. */
const StorageDriver = z.enum(['local', 'nfs', 'gluster', 'external']);

/** A decision under `storage`: where the common files are stored, and which node manages them. */
export const StorageDecision = z.strictObject({
  driver: StorageDriver,
  /**
   * With `local` and `nfs`: the node whose disk has the files. With `gluster`: the one node that gives the
   * commands for the whole volume. Absent for `external`, because no node of the cluster stores the files.
   */
  keeper: NodeId.exactOptional(),
  /**
   * With `gluster`: the nodes that hold the volume, in the order of the volume. There is one node, or there
   * are groups of three copies.
   */
  bricks: z.array(NodeId),
  /** The web nodes mount the external file system over this one, which `muster storage move` still reads. */
  covered: z.literal(true).exactOptional(),
  /** The time of the decision, ISO 8601. */
  since: z.iso.datetime(),
});
export type StorageDecision = z.infer<typeof StorageDecision>;

/** The decision in a view. Its `epoch` increases with each change. */
export interface StorageView extends StorageDecision {
  readonly epoch: number;
}

/** The nodes that have the files on their disks. */
export function holdersOf({ driver, keeper, bricks }: StorageDecision): readonly NodeId[] {
  if (driver === 'gluster') return bricks;
  return keeper === undefined || driver === 'external' ? [] : [keeper];
}

/**
 * The number of copies of each file, when there are enough nodes. With two copies there would be no majority
 * if they differ.
 */
export const copies = 3;

/**
 * One copy becomes two, and three only when the second is complete. Two empty bricks would be a majority: a client that
 * reaches only them could write, and GlusterFS would copy their state over the real files. With two bricks, every access
 * needs the first one (`afr_has_quorum` in GlusterFS 10.3).
 */
export const interimCopies = 2;

/** The risk that `muster status` reports while a copy lacks changes. No storage node may be stopped meanwhile. */
export const healingRisk = 'copies-behind';

/** The nodes that hold the same files as this node, in the order of the volume. */
export function groupOf(bricks: readonly NodeId[], id: NodeId): readonly NodeId[] {
  const begin = Math.floor(bricks.indexOf(id) / copies) * copies;
  return bricks.slice(begin, begin + copies);
}

/** Whether the web nodes use the volume, mounted or not. */
export function usesVolume({ storage }: { readonly storage?: StorageDecision }): boolean {
  return storage?.driver === 'gluster' && storage.covered !== true;
}

/** The name of the only volume of a cluster. */
export const volumeName = 'muster';

/** The folder with the files on a storage node. It has all files, or this node's part of them. */
export const filesPath = `${paths.storage}/files`;

/** The name of a node's part of the volume (brick) in GlusterFS. */
export function brickOf(id: NodeId): string {
  return filesOn(id);
}

/** The source that other nodes mount if the keeper serves the files by NFS. */
export function nfsSourceOf(keeper: NodeId): string {
  return filesOn(keeper);
}

/** Uses the host name, because the address may change. */
function filesOn(id: NodeId): string {
  return `${nodeHostname(id)}:${filesPath}`;
}
