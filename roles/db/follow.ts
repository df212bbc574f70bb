import type { DatabaseView } from '../model/database.ts';
import { whyNotFollow } from '../model/debian-releases.ts';
import { holdsAll } from '../model/gtid.ts';
import { nodeHostname } from '../model/node.ts';
import type { SqlStep } from '../model/step.ts';
import { nameOf, selfOf, type View } from '../model/view.ts';
import { hasUnreadRelayLog, leaveRelayLog } from './relay-log.ts';
import { serverId } from './server-id.ts';
import { sqlStep } from './sql-step.ts';
import { hasOwnWrites, type ServerState, type Source } from './state.ts';
import * as sql from './statements.ts';

/**
 * The steps of a replica: it accepts no writes, follows the decided primary, and acknowledges writes if that was
 * decided.
 */
export function followSteps(
  view: View,
  database: DatabaseView,
  state: ServerState,
  clonedAt: string | undefined,
): readonly SqlStep[] {
  const step = sqlStep(database.epoch);
  const acknowledges = (database.ackers ?? []).includes(view.self);
  const primary = nameOf(view, database.primary);
  const steps: SqlStep[] = [];
  if (!state.readOnly)
    steps.push(step('writes-closed', 'make the database read-only', sql.close, `${primary} is the primary`));
  if (state.acknowledged)
    steps.push(
      step(
        'acknowledgement-disabled',
        'stop waiting for acknowledgements',
        [sql.acknowledgeOff],
        'the database is read-only',
      ),
    );
  if (isDiverged(database, state) || !canFollow(view, database)) return steps;
  if (hasOwnWrites(state) || hasOtherData(state)) return [...steps, ...stopReceiving(database, state)];
  const number = serverId(view, database);
  if (state.serverId !== number)
    steps.push(
      step(
        'server-id-changed',
        'change the server_id',
        [sql.setServerId(number)],
        'each term of a primary has its own server_id',
      ),
    );
  if (mustReadFirst(database, state)) return steps;
  if (state.acknowledges !== acknowledges) {
    const id = acknowledges ? 'acknowledging-started' : 'acknowledging-stopped';
    const what = acknowledges ? 'acknowledge received writes' : 'stop acknowledging writes';
    const why = `this replica ${acknowledges ? 'was' : 'is no longer'} chosen to acknowledge writes`;
    const change = `SET GLOBAL rpl_semi_sync_slave_enabled = ${acknowledges ? 1 : 0}`;
    const isConnected = state.source?.host === nodeHostname(database.primary);
    steps.push(step(id, what, isConnected ? reconnectedAround(change) : [change], why));
  }
  return [...steps, ...attachSteps(view, database, state, clonedAt)];
}

/** A replica that can apply nothing more must not acknowledge what it receives: it could not take over with that. */
function stopReceiving({ epoch }: DatabaseView, state: ServerState): SqlStep[] {
  if (state.source?.receives === 'No') return [];
  const why = hasOwnWrites(state)
    ? 'somebody has written on this replica itself, so it can apply nothing more'
    : `the data of this replica differ from those of the primary: ${state.source?.trouble}`;
  return [
    sqlStep(epoch)('receiving-stopped', 'stop receiving from the primary', ['STOP SLAVE IO_THREAD'], why),
  ];
}

/**
 * The change has an effect only for a new connection to the primary. If the step is interrupted, the connection is either
 * still to be closed with the next try, or it is closed and will be opened again.
 */
function reconnectedAround(change: string): readonly string[] {
  return ['STOP SLAVE IO_THREAD', change, 'START SLAVE IO_THREAD'];
}

/** Whether the relay log has to be applied first, see `ensureRelayLog`. */
function mustReadFirst({ primary }: DatabaseView, state: ServerState): boolean {
  return hasUnreadRelayLog(state) && state.source?.host === nodeHostname(primary);
}

/** A node with an older MariaDB than the new primary follows no node. The leader takes the role from it. */
function canFollow(view: View, { primary }: DatabaseView): boolean {
  const source = view.nodes.find(({ record }) => record.id === primary);
  return source === undefined || whyNotFollow(selfOf(view), source) === undefined;
}

function attachSteps(
  view: View,
  { epoch, primary }: DatabaseView,
  state: ServerState,
  clonedAt: string | undefined,
): SqlStep[] {
  const step = sqlStep(epoch);
  const follow = sql.follow(view.self, primary);
  const { source } = state;
  const name = nameOf(view, primary);
  if (source === undefined) {
    const at = sql.setPosition(positionOf(state, clonedAt));
    return [step('replication-started', `replicate from ${name}`, [at, ...follow], 'it is the primary')];
  }
  if (source.host !== nodeHostname(primary)) {
    return [
      step(
        'primary-changed',
        `replicate from ${name}`,
        [...(hasUnreadRelayLog(state) ? leaveRelayLog : sql.stopFollowing(source.received)), ...follow],
        'it is the new primary',
      ),
    ];
  }
  return isHopeless(state) ? [] : resume(epoch, source);
}

/** Starts a thread again that stopped on an error, because the cause may be gone. */
function resume(epoch: number, source: Source): SqlStep[] {
  const step = sqlStep(epoch);
  const stopped = [
    ...(source.receives === 'No' ? ['START SLAVE IO_THREAD'] : []),
    ...(source.applies ? [] : ['START SLAVE SQL_THREAD']),
  ];
  return stopped.length === 0
    ? []
    : [
        step(
          'replication-resumed',
          'resume replication',
          stopped,
          source.trouble === '' ? 'it had stopped without an error' : source.trouble,
        ),
      ];
}

/** The primary refuses to send its log. If the text names a GTID, the log does not have what is requested. */
const logRefused = 1236;
/** A write was made on this node itself. */
const outOfOrder = 1950;

/**
 * MariaDB's errors for a database, table, column, index, account or row that exists although it should not, or the other
 * way round. The primary carried out the same transaction without an error.
 */
const otherDataErrors = new Set([
  1007, 1008, 1032, 1049, 1050, 1051, 1054, 1060, 1061, 1062, 1091, 1146, 1396, 1451, 1452, 1677,
]);

/** Whether this replica cannot apply a transaction because its data differ, as after a write without the binary log. */
export function hasOtherData({ source }: ServerState): boolean {
  return source?.applies === false && otherDataErrors.has(source.errno);
}

/**
 * Whether another try would fail too: the primary does not have what is requested any more, or this node has other data
 * than the primary.
 */
export function isHopeless(state: ServerState): boolean {
  const { errno, trouble } = state.source ?? { errno: 0, trouble: '' };
  const lacksLog = errno === logRefused && trouble.includes('GTID');
  return hasOwnWrites(state) || hasOtherData(state) || errno === outOfOrder || lacksLog;
}

/**
 * Whether a former primary has more writes than the present one had when it was opened. Then two versions of the data
 * exist, and muster does not choose one.
 */
export function isDiverged({ opened }: DatabaseView, { source, binlog, current }: ServerState): boolean {
  return source === undefined && binlog !== '' && opened !== undefined && !holdsAll(opened, current);
}

/**
 * A new clone continues from the position at which it was taken. A former primary continues from its own position.
 */
function positionOf({ binlog, current }: ServerState, clonedAt: string | undefined): string {
  return binlog === '' ? (clonedAt ?? current) : current;
}
