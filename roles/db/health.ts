import type { DatabaseView } from '../model/database.ts';
import type { Details, Health } from '../model/facts.ts';
import type { Observed } from '../model/observed.ts';
import { servicesHealth } from '../model/service-health.ts';
import { isReachable, nameOf, type View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { waitsForAckers } from './accounts.ts';
import { fenceOf } from './fence.ts';
import { ownOrigin } from './files.ts';
import { hasOtherData, isDiverged, isHopeless } from './follow.ts';
import { comparisonDetails, isOutdated, latestReplica, primaryOn, stoppedAt } from './missing-writes.ts';
import { ownWritesOf, savedDetails } from './own-writes.ts';
import { mariadb } from './service.ts';
import type { DbSettings } from './settings.ts';
import { type ServerState, stateOf } from './state.ts';
import { databaseTaskOf } from './task.ts';

/**
 * A primary is ready when it accepts writes. A replica is ready when it receives and applies what the primary writes.
 */
export function health({ view, observed }: RoleInput<DbSettings>): Health {
  if (fenceOf(view) !== undefined)
    return { state: 'starting', reason: 'accepts no writes until the store of decisions answers' };
  const running = observed.services[mariadb.unit]?.active === 'active';
  const waits = running ? undefined : waitsFor(view, observed);
  if (waits !== undefined) return { state: 'starting', reason: waits };
  const trouble = servicesHealth(observed, [mariadb]);
  if (trouble !== undefined) return trouble;
  const state = stateOf(observed);
  if (state === undefined) return silent(observed);
  const { database } = view;
  if (database === undefined) return { state: 'starting', reason: 'no primary was chosen yet' };
  return database.primary === view.self
    ? primaryHealth(view, database, state, ownOrigin(view, observed)?.at)
    : replicaHealth(view, database, observed, state);
}

/** Why the server may not be started yet. */
function waitsFor(view: View, observed: Observed): string | undefined {
  if (view.confirmed !== true) return 'waiting until the store of decisions confirms the primary';
  const task = databaseTaskOf(view).kind;
  if (task === 'wait') return 'waiting until a primary is chosen';
  if (task !== 'primary' && ownOrigin(view, observed) === undefined) return 'copying the data of the primary';
  return undefined;
}

function silent({ answers }: Observed): Health {
  const answer = answers['state'];
  if (answer === undefined || answer.ok)
    return { state: 'starting', reason: 'waiting for the first answer of MariaDB' };
  return { state: 'failing', reason: answer.error };
}

function primaryHealth(
  view: View,
  database: DatabaseView,
  state: ServerState,
  clonedAt: string | undefined,
): Health {
  if (database.move !== undefined)
    return { state: 'starting', reason: 'another node is becoming the primary' };
  if (isOutdated(view, database, state, clonedAt)) {
    const latest = latestReplica(view)?.record.name ?? 'a replica';
    return {
      state: 'failing',
      reason: `accepts no writes: ${latest} has later writes, which were lost here`,
    };
  }
  if (state.readOnly) return { state: 'starting', reason: 'does not accept writes yet' };
  if (state.acknowledged && state.listeners === 0) {
    return { state: 'failing', reason: 'writes are blocked: no replica is connected that acknowledges them' };
  }
  if (!state.acknowledged && (database.ackers ?? []).length > 0)
    return { state: 'starting', reason: 'accepts writes, but no replica acknowledges them yet' };
  return {
    state: 'ready',
    reason: `accepts writes${state.acknowledged ? '; a replica acknowledges each one' : ''}`,
  };
}

function replicaHealth(view: View, database: DatabaseView, observed: Observed, state: ServerState): Health {
  const own = ownWritesOf(view, observed);
  if (own !== 'none') return { state: 'failing', reason: withOwnWrites[own] };
  const { source } = state;
  const replication = `replication from ${nameOf(view, database.primary)}`;
  if (source === undefined) return { state: 'starting', reason: `${replication} has not started yet` };
  if (source.receives === 'Yes' && source.applies) return { state: 'ready', reason: `${replication} works` };
  if (isHopeless(state))
    return { state: 'failing', reason: `${replication} cannot continue: ${whyHopeless(view, state)}` };
  if (source.trouble === '') return { state: 'starting', reason: `${replication} is starting` };
  const isLost = view.nodes.some((node) => node.record.id === database.primary && !isReachable(node));
  const why = isLost ? 'that node does not answer' : source.trouble;
  return { state: 'failing', reason: `${replication} has stopped: ${why}` };
}

function whyHopeless(view: View, state: ServerState): string {
  if (primaryOn(view, stoppedAt(state)) !== 'holds') return state.source?.trouble ?? '';
  const cause = hasOtherData(state)
    ? 'its data differ from those of the primary'
    : 'the binary logs that it needs were deleted';
  return `${cause}; muster copies the data again`;
}

const withOwnWrites = {
  unconfirmed:
    'it has writes that the primary never received; muster saves them in a file and copies the data again',
  unsure:
    'it has writes that the primary does not have; next: muster docs operations, section "A database that has diverged"',
} as const;

/** What other nodes need to know: what this node serves, and on a primary in which epoch. */
export function details(input: RoleInput<DbSettings>): Details {
  const { view, observed } = input;
  const heals = ownWritesOf(view, observed) === 'unconfirmed';
  return { ...serverDetails(input), ...savedDetails(observed), ...(heals ? { heals: 'yes' } : {}) };
}

function serverDetails({ view, observed }: RoleInput<DbSettings>): Details {
  const { database } = view;
  const state = stateOf(observed);
  if (database === undefined || state === undefined) return { serves: 'nothing' };
  const { source } = state;
  const clonedAt = ownOrigin(view, observed)?.at;
  const isPrimary = database.primary === view.self;
  const compared = isPrimary ? comparisonDetails(view, database, state, clonedAt) : {};
  if (isPrimary && isOutdated(view, database, state, clonedAt)) return { serves: 'outdated', ...compared };
  if (!state.readOnly) {
    const waits = waitsForAckers(view, database, state) ? 'yes' : 'no';
    const listeners = String(state.listeners);
    return { serves: 'primary', epoch: String(database.epoch), listeners, waits, ...compared };
  }
  if (source === undefined)
    return { serves: !isPrimary && isDiverged(database, state) ? 'diverged' : 'nothing', ...compared };
  const follows = source.receives === 'Yes' && source.applies && source.host.startsWith(database.primary);
  const stopped = stoppedAt(state);
  return {
    serves: follows ? 'replica' : 'nothing',
    acks: state.acknowledges ? 'yes' : 'no',
    ...(stopped === undefined ? {} : { stopped }),
  };
}
