import { isDeepStrictEqual } from 'node:util';
import { hearsNoAcker } from '../../roles/db/fence.ts';
import { follows } from '../../roles/db/lag.ts';
import { primaryOn } from '../../roles/db/missing-writes.ts';
import { isStrict } from '../../roles/db/settings.ts';
import {
  type DatabaseDecision,
  type DatabaseView,
  decisionOf,
  failoverMark,
  withSafe,
} from '../../roles/model/database.ts';
import { whyNotFollow } from '../../roles/model/debian-releases.ts';
import { diskTrouble } from '../../roles/model/disk-report.ts';
import { hasMark } from '../../roles/model/facts.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { carriersOf, isReachable, type NodeView, type View } from '../../roles/model/view.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import type { Change } from './change.ts';

/**
 * The maximum number of ackers. The primary waits for one of them. To prove that no write is lost, all of them must
 * be asked.
 */
export const mostAckers = 2;

/** After a move the replicas need a moment to follow the new primary. During this time they are not treated as gone. */
const settlesMs = 15_000;

/** The automatic decisions on the database: which node is the first primary, and which replicas acknowledge. */
export function databaseChanges(view: View, snapshot: Snapshot, now: Date): readonly Change[] {
  const { database } = decode(snapshot);
  if (database === undefined) return firstPrimary(view, snapshot, now);
  return database.move === undefined ? keepAckers(view, snapshot, database, now) : [];
}

/** The nodes whose database could not replicate that of `source`, because their MariaDB is older. */
export function strandedBy(source: NodeView, nodes: readonly NodeView[]): readonly NodeView[] {
  return nodes.filter((node) => whyNotFollow(node, source) !== undefined);
}

/**
 * Chooses the ackers. An acker is replaced when its node is dead or has left, or when none of the ackers works any
 * more. Replicas that keep up fill the free places. Without ackers the primary continues alone. This is recorded
 * before it does so. With `db.durability: strict`, it waits for the failed ones instead.
 */
function keepAckers(view: View, snapshot: Snapshot, database: DatabaseView, now: Date): Change[] {
  const carriers = carriersOf(view, 'db').filter(({ record }) => record.id !== database.primary);
  const before = database.ackers ?? [];
  const members = carriers.filter(
    ({ record, verdict }) => before.includes(record.id) && verdict !== 'dead' && verdict !== 'left',
  );
  const settled = now.getTime() - Date.parse(database.since) > settlesMs;
  const primary = view.nodes.find(({ record }) => record.id === database.primary);
  // Only the primary can stop waiting for an acker. Until then, that acker may have the only copy of a confirmed write.
  if (primary?.verdict !== 'alive') return [];
  const said = primary.facts?.details?.db;
  // Without ackers, writes would be confirmed on old data.
  if (said?.['serves'] === 'outdated') return [];
  const allGone =
    settled &&
    members.every(
      (node) =>
        !isReachable(node) ||
        diskTrouble(node, 'db') !== undefined ||
        (hearsNoAcker(primary) && fails({ ...view, database }, node)),
    );
  const kept = allGone ? [] : members;
  const more = carriers.filter((node) => !kept.includes(node) && follows(node));
  const { wishes } = decode(snapshot);
  const stays = ({ record }: NodeView): boolean =>
    record.drained !== true && wishes[record.id]?.forbid?.includes('db') !== true;
  const ackers = suitable(view, primary, { kept, more }, stays)
    .slice(0, mostAckers)
    .map(({ record }) => record.id);
  if (ackers.length === 0 && isStrict(view) && hasFailedAcker(view, database)) return [];
  if (isDeepStrictEqual(new Set(ackers), new Set(before))) return recordSafe(view, snapshot, database);
  const names = carriers.filter(({ record }) => ackers.includes(record.id)).map(({ record }) => record.name);
  const sentence =
    names.length === 0
      ? 'no replica acknowledges writes: if the primary is lost, its latest writes are lost too'
      : `a write is confirmed when the primary and ${names.join(' or ')} have it`;
  const isSafe = isOnAckers(view, database) && before.every((id) => ackers.includes(id));
  const decision = withSafe({ ...decisionOf(database), ackers }, isSafe);
  return [databaseChange(snapshot, 'database.ackers-changed', decision, sentence)];
}

/**
 * Records the report of the primary that its ackers have all confirmed writes. The report itself is lost when the agents
 * restart, as after a power loss of all machines. Without it, no replica would replace a primary that does not come back.
 */
function recordSafe(view: View, snapshot: Snapshot, database: DatabaseView): Change[] {
  if (database.safe === true || !isOnAckers(view, database)) return [];
  const sentence = 'each confirmed write is on a replica: if the primary is lost, a replica can take over';
  const decision = withSafe(decisionOf(database), true);
  return [databaseChange(snapshot, 'database.ackers-complete', decision, sentence)];
}

/**
 * The replicas that should acknowledge: those that all others can follow, so that each acker can become the primary. Of
 * these, the ones that do not fail together with the primary, if there are any. Other ackers remain until one of them
 * acknowledges. A node that is drained or gives up its role does not stay, and a silent acker would prevent a failover.
 */
function suitable(
  { domains = {} }: View,
  primary: NodeView,
  { kept, more }: Readonly<Record<'kept' | 'more', readonly NodeView[]>>,
  stays: (node: NodeView) => boolean,
): readonly NodeView[] {
  const all = [...kept, ...more];
  const staying = all.filter(stays);
  const replicas = staying.length > 0 ? staying : all;
  const oldest = replicas.filter((node) => strandedBy(node, replicas).length === 0);
  const domain = domains[primary.record.id];
  const apart = oldest.filter(({ record }) => domain === undefined || domains[record.id] !== domain);
  const best = apart.length > 0 ? apart : oldest;
  const acknowledges = kept.some(
    (node) => best.includes(node) && follows(node) && node.facts?.details?.db?.['acks'] === 'yes',
  );
  return acknowledges ? best : [...best, ...kept.filter((node) => !best.includes(node))];
}

/** Whether an acker is missing because of a failure, and not because the operator has removed its node or its role. */
function hasFailedAcker({ nodes }: View, { ackers = [] }: DatabaseView): boolean {
  return nodes.some(
    (node) =>
      ackers.includes(node.record.id) &&
      node.verdict !== 'left' &&
      (node.roles.includes('db') || node.verdict !== 'alive'),
  );
}

/**
 * Whether a replica has failed. A replica that answers slowly or reconnects still counts while the primary hears it. So
 * does one that the primary has not yet compared with itself: the primary may be the one that lacks writes.
 */
function fails(view: View, { facts }: NodeView): boolean {
  const stopped = facts?.details?.db?.['stopped'];
  const isCompared = stopped === undefined || primaryOn(view, stopped) !== undefined;
  return facts?.health.db?.state === 'failing' && isCompared;
}

/**
 * The first db node that can start at once and that all others can follow. After that the primary changes only by a
 * move.
 */
function firstPrimary(view: View, snapshot: Snapshot, now: Date): Change[] {
  const able = carriersOf(view, 'db').filter(canStart);
  const chosen = able.find((node) => strandedBy(node, able).length === 0);
  if (chosen === undefined) return [];
  const { id, name } = chosen.record;
  const decision: DatabaseDecision = { primary: id, since: now.toISOString() };
  const sentence = `${name} is the database primary: it was ready first, and the other nodes that were ready can follow it`;
  return [databaseChange(snapshot, 'database.primary-chosen', decision, sentence, [keyOf('nodes', id)])];
}

function canStart({ verdict, facts }: NodeView): boolean {
  return (
    verdict === 'alive' &&
    facts?.details?.db?.['serves'] === 'nothing' &&
    facts.versions['mariadb-server'] !== undefined
  );
}

/** A node with a version of muster that cannot replace a lost primary. It would ignore such a decision. */
export function withoutFailover({ nodes }: View): NodeView | undefined {
  return nodes.find((node) => isReachable(node) && !hasMark(node.facts, failoverMark));
}

/** Whether it is certain that each confirmed write is on one of the ackers. */
export function isOnAckers(view: View, { ackers = [], epoch, primary, safe }: DatabaseView): boolean {
  if (withoutFailover(view) !== undefined) return false;
  const said = view.nodes.find(({ record }) => record.id === primary)?.facts?.details?.db;
  return ackers.length > 0 && (safe === true || said?.['safe'] === String(epoch));
}

/**
 * Replaces the decision on the primary, if it has not changed since the snapshot. `dependsOn`: other keys that must not
 * have changed either.
 */
export function databaseChange(
  snapshot: Snapshot,
  id: string,
  decision: DatabaseDecision,
  sentence: string,
  dependsOn: readonly string[] = [],
): Change {
  return {
    id,
    transaction: ifUnchanged(snapshot, { put: encode({ database: decision }) }, dependsOn),
    sentences: [sentence],
  };
}
