import { memoryOf } from '../model/memory.ts';
import { carriersOf, type NodeView, type View } from '../model/view.ts';
import { type DbSettings, mostConnections } from './settings.ts';

/**
 * The share of the memory that mariadbd, its connections and its sorts need besides InnoDB's pages. At rest, 130 MiB
 * were measured.
 */
const ownShare = 0.3;

/** With less memory, InnoDB reads the same pages again and again. */
const leastMiB = 48;

/** The server rounds the size to multiples of this. A multiple reads back exactly as it was set. */
const pieceMiB = 16;

/**
 * Memory for InnoDB's pages, in MiB. It changes when roles are added or removed. The running server accepts the new
 * size.
 */
export function bufferPoolMiB(node: NodeView): number {
  const wanted = memoryOf(node, 'db') * (1 - ownShare);
  return Math.max(leastMiB, Math.floor(wanted / pieceMiB) * pieceMiB);
}

/**
 * The number of threads with which a replica applies what it receives. It keeps up with a primary that has many
 * clients.
 */
export function applyThreads(node: NodeView): number {
  return Math.max(2, Math.min(8, Math.ceil(node.facts?.hardware.cores ?? 1) * 2));
}

/**
 * The longest statement, and so the largest row. An upload of 64 MiB has twice that size in a dump if every byte needs a
 * backslash. A connection uses the memory only while it executes such a statement.
 */
export const packetMiB = 256;

/** The most that a small cluster may ever use. An unused connection costs nothing. */
const fewestConnections = 300;

/** A PHP worker may hold one connection for writes and one for reads. If there is only one server, it has both. */
const perWorker = 2;

/** For shells, backups, replicas and the checks of every web node. */
const spareConnections = 100;

/** The number changes in steps of this size, not with every node that joins. */
const connectionsPiece = 100;

/** The number of connections of a server. A page must not fail because other pages use all connections. */
export function connectionsOf(view: View, settings: DbSettings): number {
  if (settings.connections !== 'auto') return settings.connections;
  const counts = carriersOf(view, 'web').map(({ facts }) => Number(facts?.details?.web?.['workers'] ?? 0));
  const wanted = counts.reduce((sum, count) => sum + count * perWorker, spareConnections);
  const whole = Math.ceil(wanted / connectionsPiece) * connectionsPiece;
  return Math.min(mostConnections, Math.max(fewestConnections, whole));
}

/** The connections of one application. If it leaks them, some remain for the others and for the replicas. */
export function accountConnections(view: View, settings: DbSettings): number {
  const all = connectionsOf(view, settings);
  return all - Math.min(spareConnections, Math.floor(all / 3));
}
