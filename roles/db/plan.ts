import { ensureFiles, ensurePackages, ensureService } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import type { SqlStep, Step } from '../model/step.ts';
import type { View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { databaseSteps } from './app-databases.ts';
import { binlogSeconds } from './binlog-time.ts';
import { ensureCopies, ensureFresh, ensureTrusted } from './certificates.ts';
import { ensureClone } from './clone.ts';
import { eventSteps } from './events.ts';
import { fenceOf } from './fence.ts';
import { filesOf, ownOrigin, serverInput } from './files.ts';
import { isOutdated } from './missing-writes.ts';
import { packages } from './observed.ts';
import { ensureRelayLog } from './relay-log.ts';
import { isReplaced, killStep } from './replaced.ts';
import { mariadb } from './service.ts';
import type { DbSettings } from './settings.ts';
import { packetMiB } from './sizing.ts';
import { sqlStep } from './sql-step.ts';
import { type ServerState, stateOf } from './state.ts';
import { databaseTaskOf } from './task.ts';
import { taskSteps } from './task-steps.ts';
import { timeZoneOf } from './time-zone.ts';
import { timelineSteps } from './timeline.ts';

/** The server starts without a task: it accepts no writes and follows no node. It gets its task while it runs. */
export function plan({ view, settings, observed }: RoleInput<DbSettings>): Step[] {
  const files = filesOf(view, settings);
  const state = stateOf(observed);
  if (state !== undefined && isReplaced(view, state))
    return [...ensureFiles(observed, files), killStep(view)];
  const service = mayStart(view, observed) ? ensureService(observed, mariadb, files, 'restart') : [];
  const clone = ensureClone(view, observed);
  const steps = [
    ...ensurePackages(observed, packages, 'the database'),
    ...ensureFiles(observed, files),
    ...ensureCopies(observed),
    ...ensureTrusted(observed, state, view.database?.epoch ?? 0),
    ...clone,
  ];
  // The other steps are for the data that the copy replaces. The next cycle starts the server with the new data.
  if (clone.some(({ replaces }) => replaces !== undefined)) return steps;
  return [
    ...steps,
    ...service,
    // A restart changes the state of the server. The next cycle continues from there.
    ...(service.some(({ action }) => action === 'restart')
      ? []
      : [...serverSteps(view, settings, observed), ...ensureRelayLog(view, observed)]),
  ];
}

/** The SQL steps for the running server. */
export function serverSteps(view: View, settings: DbSettings, observed: Observed): SqlStep[] {
  const state = stateOf(observed);
  if (state === undefined || isReplaced(view, state)) return [];
  const epoch = view.database?.epoch ?? 0;
  const clonedAt = ownOrigin(view, observed)?.at;
  const task = databaseTaskOf(view);
  const accepts =
    task.kind === 'primary' && !state.readOnly && !isOutdated(view, task.database, state, clonedAt);
  return [
    ...taskSteps(view, state, clonedAt),
    ...(accepts ? databaseSteps(view, observed) : []),
    ...(accepts && state.hasTables ? timelineSteps(view, task.database, observed, state) : []),
    ...ensureLasting(view, settings, state),
    ...ensureFresh(observed, state, epoch),
    ...eventSteps(observed, state, accepts, epoch),
  ];
}

/**
 * The server starts only when the store itself confirms who is the primary, and only with data of this cluster. What
 * a machine knew before it was switched off may be out of date. A fenced primary starts without the store, for reads.
 */
function mayStart(view: View, observed: Observed): boolean {
  const fence = fenceOf(view);
  if (fence !== undefined || view.confirmed !== true) return fence === 'reads';
  const task = databaseTaskOf(view).kind;
  return task !== 'wait' && (task === 'primary' || ownOrigin(view, observed) !== undefined);
}

const bytesPerMiB = 1024 * 1024;

/** Settings that the running server accepts. */
function ensureLasting(view: View, settings: DbSettings, state: ServerState): SqlStep[] {
  const { bufferPoolMiB, connections } = serverInput(view, settings);
  const bytes = bufferPoolMiB * bytesPerMiB;
  const packetBytes = packetMiB * bytesPerMiB;
  const timeZone = timeZoneOf(settings);
  const expires = binlogSeconds(view, settings, state.expiresSeconds);
  const wanted = [
    { same: state.bufferPoolBytes === bytes, text: `innodb_buffer_pool_size = ${bytes}` },
    { same: state.connections === connections, text: `max_connections = ${connections}` },
    { same: state.expiresSeconds === expires, text: `binlog_expire_logs_seconds = ${expires}` },
    { same: state.packetBytes === packetBytes, text: `max_allowed_packet = ${packetBytes}` },
    { same: state.allowsFunctions, text: 'log_bin_trust_function_creators = 1' },
    { same: state.timeZone === timeZone, text: `time_zone = '${timeZone}'` },
  ].filter(({ same }) => !same);
  if (wanted.length === 0) return [];
  // Old logs are deleted when the next one begins.
  const statements = [
    ...wanted.map(({ text }) => `SET GLOBAL ${text}`),
    ...(expires < state.expiresSeconds ? ['FLUSH BINARY LOGS'] : []),
  ];
  const step = sqlStep(view.database?.epoch ?? 0);
  const what = `set ${wanted.map(({ text }) => text).join(', ')}`;
  return [
    step(
      'sizes-changed',
      what,
      statements,
      'the settings, the roles, the hardware or the free disk space have changed',
    ),
  ];
}
