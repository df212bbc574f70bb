import { primaryOn } from '../../roles/db/missing-writes.ts';
import { decisionOf } from '../../roles/model/database.ts';
import { diskTrouble } from '../../roles/model/disk-report.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { isReachable, type NodeView, nameOf, type View } from '../../roles/model/view.ts';
import { decode } from '../store/codec.ts';
import type { Change } from './change.ts';
import { databaseChange, isOnAckers, withoutFailover } from './database-ackers.ts';

/**
 * Begins to replace a primary that is lost: its machine is silent, its disk accepts no writes, or its server has failed for
 * some time (`isFailing`). A silent agent alone is no reason. Does nothing if a confirmed write could be lost.
 */
export function replaceLostPrimary(view: View, snapshot: Snapshot, isFailing: boolean): readonly Change[] {
  const { database } = decode(snapshot);
  const [to] = database?.ackers ?? [];
  if (database === undefined || database.move !== undefined || to === undefined) return [];
  const now = { ...view, database };
  if (!(isFailing || isPrimaryLost(now)) || whyNoSuccessor(now) !== undefined) return [];
  const former = nameOf(view, database.primary);
  const sentence = `the database primary ${former} is lost: the replica with the latest data takes over`;
  const move = { to, lost: true, automatic: true } as const;
  return [databaseChange(snapshot, 'database.move-started', { ...decisionOf(database), move }, sentence)];
}

function isPrimaryLost({ nodes, database }: View): boolean {
  const former = nodes.find(({ record }) => record.id === database?.primary);
  return former !== undefined && (!isReachable(former) || diskTrouble(former, 'db') !== undefined);
}

/**
 * Whether no acker reaches the server of the primary, and the primary does not react to their reports. A machine whose firewall
 * drops all that arrives is like this: it still sends heartbeats, so it counts as alive.
 */
export function isLostToAckers(view: View): boolean {
  const ackers = view.nodes.filter(({ record }) => view.database?.ackers?.includes(record.id));
  const hasLostIt = (node: NodeView): boolean => {
    const stopped = node.facts?.details?.db?.['stopped'];
    return canTell(node) && stopped !== undefined && primaryOn(view, stopped) === undefined;
  };
  return ackers.length > 0 && ackers.every(hasLostIt);
}

/** Why muster does not replace a lost primary by itself now, for people. Undefined if it does. */
export function whyNoSuccessor(view: View): string | undefined {
  const { nodes, database } = view;
  if (database === undefined) return 'there is no primary';
  const { ackers = [], primary } = database;
  const name = nameOf(view, primary);
  if (ackers.length === 0) return `no replica acknowledged writes, so the latest ones may be only on ${name}`;
  const old = withoutFailover(view);
  if (old !== undefined) return `${old.record.name} has an older version of muster`;
  if (!isOnAckers(view, database)) return `${name} did not report that a replica has all confirmed writes`;
  const silent = nodes.find((node) => ackers.includes(node.record.id) && !canTell(node));
  return silent === undefined
    ? undefined
    : `${silent.record.name} may have later writes than the other replicas, and its database does not answer`;
}

/** Whether an acker can say up to where it has data. After a restart it first has to apply what it had received. */
function canTell({ verdict, facts }: NodeView): boolean {
  return verdict === 'alive' && facts?.details?.db?.['acks'] === 'yes';
}
