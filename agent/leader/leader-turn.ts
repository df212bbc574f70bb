import { keepAddresses } from '../../coordinator/decide/addresses.ts';
import { settleDatabases } from '../../coordinator/decide/app-databases.ts';
import { applications } from '../../coordinator/decide/app-releases.ts';
import { assignUsers } from '../../coordinator/decide/application-users.ts';
import { type Placement, place } from '../../coordinator/decide/assign-roles.ts';
import { renewals } from '../../coordinator/decide/certificates.ts';
import type { Change } from '../../coordinator/decide/change.ts';
import { databaseChanges } from '../../coordinator/decide/database-ackers.ts';
import { deaths, type Silence } from '../../coordinator/decide/deaths.ts';
import { lostNodes, withLost } from '../../coordinator/decide/lost-nodes.ts';
import { replaceLostPrimary } from '../../coordinator/decide/lost-primary.ts';
import type { FailedRole, Placeable } from '../../coordinator/decide/place-input.ts';
import { endPreviews } from '../../coordinator/decide/previews.ts';
import { placeRedis } from '../../coordinator/decide/redis.ts';
import { separateSessions } from '../../coordinator/decide/session-stores.ts';
import { continueSettingsRollout } from '../../coordinator/decide/settings-rollout.ts';
import { keepStorage } from '../../coordinator/decide/storage.ts';
import { tidy } from '../../coordinator/decide/tidy.ts';
import { startUpdates } from '../../coordinator/decide/updates.ts';
import { decode, encode } from '../../coordinator/store/codec.ts';
import { ifUnchanged } from '../../coordinator/store/compare-and-swap.ts';
import { keyOf } from '../../coordinator/store/keys.ts';
import type { NewEvent } from '../../roles/model/event.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { isReachable, type View } from '../../roles/model/view.ts';
import { type KeepVotersParts, keepVoters } from './keep-voters.ts';
import type { Candidate, Leadership } from './leadership.ts';

export interface LeaderParts extends KeepVotersParts {
  readonly candidate: Candidate;
  readonly placeable: readonly Placeable[];
  readonly silence: Silence;
  readonly failed: readonly FailedRole[];
  /** Whether the server of the database primary has failed for some time. */
  readonly primaryFails: boolean;
  readonly now: () => Date;
}

/**
 * One turn of the leader: renew the lease, decide, write. Every write is conditioned on the leadership and on the
 * revision of what it replaces. So a former leader or an old view cannot change anything. Returns an event for
 * each decision.
 */
export async function takeTurn(
  parts: LeaderParts,
  view: View,
  snapshot: Snapshot,
): Promise<readonly NewEvent[]> {
  const leadership = await parts.candidate.lead(leaderDown(view, snapshot));
  if (leadership === undefined) return [];
  const events: NewEvent[] = [];
  for (const change of decide(parts, view, snapshot)) {
    const { id, transaction, sentences } = change;
    const conditions = [leadership, ...transaction.conditions];
    const { committed } = await parts.decisions.transact({ ...transaction, conditions });
    if (committed) events.push(...sentences.map((sentence): NewEvent => ({ kind: 'info', id, sentence })));
  }
  return [...events, ...(await keepVoters(parts, leadership, view, snapshot))];
}

/** The leadership of a node that is down. Its lease lasts for another 10 s, and longer after an election of etcd. */
function leaderDown(view: View, snapshot: Snapshot): Leadership | undefined {
  const [key, leader] = [keyOf('leader'), decode(snapshot).leader?.node];
  const down = view.nodes.some((node) => node.record.id === leader && !isReachable(node));
  const entry = snapshot.entries[key];
  return down && entry !== undefined ? { key, modRevision: entry.modRevision } : undefined;
}

/** Returns all changes that are needed now. */
function decide(parts: LeaderParts, view: View, snapshot: Snapshot): readonly Change[] {
  const { placeable, silence, failed, now } = parts;
  const decided = decode(snapshot);
  const lost = lostNodes(view, decided.deaths, silence, now());
  const placements = place({ ...decided, view, placeable, lost, failed });
  return [
    ...tidy(snapshot),
    ...keepAddresses(view, snapshot),
    ...deaths(view, snapshot, silence, now()),
    ...renewals(snapshot, now()),
    ...applications(view, snapshot, now()),
    ...continueSettingsRollout(view, snapshot, now()),
    ...endPreviews(snapshot, now()),
    ...assignUsers(view, snapshot),
    ...placeRedis(view, snapshot),
    ...separateSessions(view, snapshot, now()),
    ...settleDatabases(view, snapshot, now()),
    ...databaseChanges(view, snapshot, now()),
    ...replaceLostPrimary(view, snapshot, parts.primaryFails),
    ...placements.map((placement) => placed(placement, snapshot)),
    ...keepStorage(withLost(view, lost.data), snapshot, now()),
    ...startUpdates(view, snapshot, now()),
  ];
}

function placed({ node, assignment, sentences }: Placement, snapshot: Snapshot): Change {
  const put = encode({ assignments: { [node]: assignment } });
  const transaction = ifUnchanged(snapshot, { put }, [keyOf('nodes', node)]);
  return { id: 'node.roles-changed', transaction, sentences };
}
