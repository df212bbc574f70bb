import * as z from 'zod';
import { NodeId } from './identifiers.ts';

/** A GTID position of MariaDB, as in `0-3-1207`, one per domain. It is empty before the first transaction. */
export const GtidPosition = z
  .string()
  .regex(/^(\d+-\d+-\d+(,\d+-\d+-\d+)*)?$/, 'a GTID position is like 0-3-1207, or empty');
export type GtidPosition = z.infer<typeof GtidPosition>;

/**
 * A move of the primary in progress. No server accepts writes until the move has ended or was cancelled. This
 * record is the journal of the move: each state is stored before the next action begins.
 */
const Move = z.strictObject({
  to: NodeId,
  /** The position of the old primary when it was closed. Absent until it is closed. */
  at: GtidPosition.exactOptional(),
  /** True if the old primary is lost. Its last writes may be only there. */
  lost: z.boolean().exactOptional(),
  /**
   * True if muster itself replaces the lost primary. Then all replicas that acknowledged writes must answer, and the one
   * with the latest data takes over. Older versions of muster do not know this field: see `failoverMark`.
   */
  automatic: z.literal(true).exactOptional(),
});

/**
 * Reported in `facts.details.node` by a node that knows automatic moves. A lost primary is replaced automatically only
 * if all nodes report it.
 */
export const failoverMark = { name: 'failover', value: 'lossless' } as const;

/**
 * Reported in `facts.details.node` by a node that knows the setting `db.timeZone`. Older nodes refuse all settings if it is
 * among them.
 */
export const timeZoneMark = { name: 'timezone', value: 'setting' } as const;

/** The same for the setting `db.routines`. */
export const routinesMark = { name: 'routines', value: 'setting' } as const;

/** The same for the setting `db.durability`. */
export const durabilityMark = { name: 'durability', value: 'setting' } as const;

/**
 * A decision under `database`: the one node whose database accepts writes.
 */
export const DatabaseDecision = z.strictObject({
  primary: NodeId,
  /** The time of the decision, ISO 8601. */
  since: z.iso.datetime(),
  /**
   * The replicas that acknowledge commits. Each one is recorded here before the primary relies on it. So
   * every write that was acknowledged to a client is on the primary and on at least one of these replicas.
   */
  ackers: z.array(NodeId).max(2).exactOptional(),
  /**
   * True if the ackers had all confirmed writes when this was decided, and the primary has waited for them since. The
   * primary reports the same after its first acknowledged heartbeat (`facts.details.db.safe`), and the leader records it here.
   * Older versions of muster do not know this field: see `failoverMark`.
   */
  safe: z.literal(true).exactOptional(),
  /** How often the primary has changed. */
  term: z.int().nonnegative().exactOptional(),
  /**
   * The position of the primary when it was opened. A former primary that has more transactions has diverged.
   */
  opened: GtidPosition.exactOptional(),
  move: Move.exactOptional(),
});
export type DatabaseDecision = z.infer<typeof DatabaseDecision>;

/**
 * A decision under `timeline`: the primary that was chosen at `since` continues this timeline, see roles/db/timeline.ts. It
 * is not in the decision `database`, because former versions of muster refuse a field that they do not know.
 */
export const TimelineDecision = z.strictObject({ name: z.string(), since: z.iso.datetime() });

/**
 * The decision in a view. Its `epoch` increases with each change: of two decisions, the one with the higher epoch is
 * valid.
 */
export interface DatabaseView extends DatabaseDecision {
  readonly epoch: number;
}

/** The decision, with or without the mark that all confirmed writes are on its ackers. */
export function withSafe({ safe: _safe, ...decision }: DatabaseDecision, isSafe: boolean): DatabaseDecision {
  return isSafe ? { ...decision, safe: true } : decision;
}

/** The decision as it is stored. */
export function decisionOf({ epoch: _epoch, ...decision }: DatabaseView): DatabaseDecision {
  return decision;
}

/** The host names of the databases for clients. They are the same on every node, wherever the primary is. */
export const primaryName = 'primary.db.muster';
export const replicasName = 'replicas.db.muster';

/**
 * The addresses of a web node's own database endpoints. Reads have a separate address as well as a separate
 * port. So clients can use the host name for reads with the default port.
 */
export const writesAddress = '127.0.0.1';
export const readsAddress = '127.0.0.2';
