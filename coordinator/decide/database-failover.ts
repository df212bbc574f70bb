import { follows } from '../../roles/db/lag.ts';
import { hasDiverged } from '../../roles/db/missing-writes.ts';
import { isStrict } from '../../roles/db/settings.ts';
import { timelineOf } from '../../roles/db/timeline.ts';
import { type DatabaseView, decisionOf, type GtidPosition, withSafe } from '../../roles/model/database.ts';
import { whyNotFollow } from '../../roles/model/debian-releases.ts';
import { diskTrouble } from '../../roles/model/disk-report.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { carriersOf, isReachable, type NodeView, nameOf, type View } from '../../roles/model/view.ts';
import { decode, encode } from '../store/codec.ts';
import { combined } from '../store/compare-and-swap.ts';
import type { Change } from './change.ts';
import { present } from './choose-nodes.ts';
import { databaseChange, isOnAckers, mostAckers, strandedBy } from './database-ackers.ts';
import { nodeNamed } from './node-commands.ts';

/** A request to move the primary. `lost`: the present primary is gone. */
export interface MoveWish {
  /** A name or an id. If undefined, muster chooses the node. */
  readonly node?: string | undefined;
  readonly lost: boolean;
}

/** Records that the primary is to be moved. Throws `not-allowed` or `not-found` if it cannot be moved. */
export function beginMove(view: View, snapshot: Snapshot, { node, lost }: MoveWish): Change {
  const database = requireDatabase(snapshot);
  if (database.move !== undefined)
    throw refusal('another move is in progress', `${nameOf(view, database.move.to)} is taking over`);
  const target = node === undefined ? choose(view, database) : nodeNamed(view, node);
  refuseUnfit(view, database, target, lost);
  const { id, name } = target.record;
  const move = lost ? { to: id, lost } : { to: id };
  const former = nameOf(view, database.primary);
  const isLost = lost && !hasDiverged(view, target);
  const whole = `${name} will replace ${isLost ? 'the lost node ' : ''}${former} as database primary`;
  const stranded = strandedBy(target, carriersOf(view, 'db')).map(({ record }) => record.name);
  const sentence =
    stranded.length === 0
      ? whole
      : `${whole}; ${stranded.join(' and ')} cannot follow it and will have no copy of the databases`;
  const decision = withSafe({ ...decisionOf(database), move }, isOnAckers(view, database));
  return databaseChange(snapshot, 'database.move-started', decision, sentence);
}

/**
 * Records that the former primary takes no more writes, the position at which it stopped, and the node that takes over
 * there.
 */
export function noteClosed(
  view: View,
  snapshot: Snapshot,
  { to, at }: { readonly to: NodeId; readonly at: GtidPosition },
): Change {
  const database = requireDatabase(snapshot);
  const move = { ...database.move, to, at };
  const position = at === '' ? 'no writes yet' : `position ${at}`;
  const sentence = `the databases are closed for writes (${position}); ${nameOf(view, to)} takes over when it has all writes`;
  return databaseChange(snapshot, 'database.primary-closed', { ...decisionOf(database), move }, sentence);
}

/**
 * Completes the move: the new primary may be opened from now on. Replicas that acknowledged continue to do so, if they
 * have the same version of the data. The former primary acknowledges too, unless it is lost. With `db.durability: strict`,
 * the new primary waits for a lost one if there is no other replica.
 */
export function completeMove(
  view: View,
  snapshot: Snapshot,
  { now, at }: { readonly now: Date; readonly at: GtidPosition },
): Change {
  const database = requireDatabase(snapshot);
  const { move, ...rest } = decisionOf(database);
  if (move === undefined) throw new Error('no move of the primary is in progress');
  const { to, lost, automatic } = move;
  const target = view.nodes.find(({ record }) => record.id === to);
  const before = target !== undefined && hasDiverged(view, target) ? [] : (database.ackers ?? []);
  const former = lost === true ? [] : [database.primary];
  const possible = [...new Set([...before, ...former])].filter((id) => id !== to);
  const able = possible.filter((id) => canAcknowledge(view, id, to)).slice(0, mostAckers);
  const ackers = able.length === 0 && isStrict(view) ? [database.primary] : able;
  // The former primary has all writes up to here.
  const isSafe = database.safe === true && former.length > 0 && able.length === possible.length;
  const moved = { primary: to, term: (database.term ?? 0) + 1, since: now.toISOString(), ackers, opened: at };
  const decision = withSafe({ ...rest, ...moved }, isSafe);
  const sentence = `${nameOf(view, to)} is the database primary`;
  const change = databaseChange(snapshot, 'database.primary-moved', decision, sentence);
  // An operator may promote a replica without all confirmed writes. Then the primary begins a new timeline.
  if (lost === true && automatic !== true) return change;
  const timeline = { name: timelineOf(view, database), since: moved.since };
  const continued = { conditions: [], put: encode({ timeline }) };
  return { ...change, transaction: combined([change.transaction, continued]) };
}

/** Cancels the move. The former primary may be opened again. */
export function giveUpMove(view: View, snapshot: Snapshot, why: string): Change {
  const database = requireDatabase(snapshot);
  const { move: _move, ...rest } = decisionOf(database);
  const sentence = `${nameOf(view, database.primary)} remains the database primary: ${why}`;
  return databaseChange(snapshot, 'database.move-cancelled', rest, sentence);
}

function requireDatabase(snapshot: Snapshot): DatabaseView {
  const { database } = decode(snapshot);
  if (database !== undefined) return database;
  throw new MusterError('not-found', {
    what: 'there is no database primary yet',
    why: 'no node was ready to become the primary',
    next: 'muster db status',
  });
}

/**
 * Chooses a replica that keeps up, if possible one that the other replicas can follow. Replicas that acknowledge come
 * first: they have every write that was confirmed to clients.
 */
function choose(view: View, database: DatabaseView): NodeView {
  const others = replicasOf(view, database);
  const fit = others.filter(follows);
  const oldest = fit.filter((node) => strandedBy(node, others).length === 0);
  const [best] = [...oldest.filter(({ record }) => database.ackers?.includes(record.id)), ...oldest, ...fit];
  if (best !== undefined) return best;
  throw refusal('no replica can take over', 'no replica follows the primary and keeps up');
}

function refuseUnfit(view: View, database: DatabaseView, target: NodeView, lost: boolean): void {
  const { primary } = database;
  const { id, name } = target.record;
  if (id === primary) throw refusal(`${name} is already the primary`, 'nothing has to be moved');
  if (!target.roles.includes('db')) throw refusal(`${name} cannot take over`, 'it does not have the role db');
  const former = view.nodes.find(({ record }) => record.id === primary);
  const there = former !== undefined && isReachable(former);
  if (!lost && !follows(target))
    throw refusal(`${name} cannot take over`, 'it does not follow the primary, or is late');
  if (!lost) refuseStranding(target, replicasOf(view, database));
  if (!lost && !there) throw refusal('the primary does not answer', 'if it is lost: muster db promote NODE');
  const works =
    former?.facts?.details?.db?.['serves'] === 'primary' && diskTrouble(former, 'db') === undefined;
  if (lost && there && works && !hasDiverged(view, target)) {
    throw refusal(
      'the primary answers',
      'promote replaces a lost primary; for a move without loss: muster db switchover',
    );
  }
}

/** A move without loss waits until the older replicas are gone. With a lost primary, the data decide. */
function refuseStranding(target: NodeView, replicas: readonly NodeView[]): void {
  const [older] = strandedBy(target, replicas);
  if (older === undefined) return;
  const { name } = older.record;
  throw new MusterError('not-allowed', {
    what: `the database primary was not moved: ${name} could not follow ${target.record.name}`,
    why: whyNotFollow(older, target) ?? '',
    next: `muster db switchover ${name}; or, if ${name} needs no copy of the databases: muster role forbid ${name} db`,
  });
}

/** The db nodes that count for a choice: the former primary does not, nor do nodes that are gone for good. */
function replicasOf(view: View, { primary }: DatabaseView): readonly NodeView[] {
  return present(view).filter(({ record, roles }) => roles.includes('db') && record.id !== primary);
}

function canAcknowledge(view: View, id: NodeId, primary: NodeId): boolean {
  const [node, source] = [id, primary].map((one) => view.nodes.find(({ record }) => record.id === one));
  if (node === undefined || source === undefined || !isReachable(node)) return false;
  return whyNotFollow(node, source) === undefined;
}

function refusal(what: string, why: string): MusterError {
  return new MusterError('not-allowed', {
    what: `the database primary was not moved: ${what}`,
    why,
    next: 'muster db status',
  });
}
