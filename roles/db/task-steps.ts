import { holdsAll } from '../model/gtid.ts';
import type { SqlStep } from '../model/step.ts';
import { agentAnswers, carriersOf, nameOf, type View } from '../model/view.ts';
import { accountSteps } from './accounts.ts';
import { stopEvents } from './events.ts';
import { followSteps } from './follow.ts';
import { isOutdated } from './missing-writes.ts';
import { hasUnreadRelayLog } from './relay-log.ts';
import { writerId } from './server-id.ts';
import { sqlStep } from './sql-step.ts';
import type { ServerState } from './state.ts';
import * as sql from './statements.ts';
import { type DatabaseTask, databaseTaskOf } from './task.ts';

/** A move waits at most this long at a time. Then it checks again whether it may continue. */
const catchUpSeconds = 5;

/**
 * The steps that bring the running server to its task. Servers are opened and closed for writes only here. Decisions
 * that the store has not confirmed open no server and make no server follow. They may close one.
 */
export function taskSteps(view: View, state: ServerState, clonedAt: string | undefined): readonly SqlStep[] {
  const task = databaseTaskOf(view);
  switch (task.kind) {
    case 'wait':
      return [];
    case 'primary':
      return view.confirmed === true ? primarySteps(view, task, state, clonedAt) : [];
    case 'close':
      return closeSteps(view, task, state);
    case 'catch-up':
      return catchUpSteps(task, state);
    case 'stop-receiving':
      return stopReceivingSteps(task, state);
    case 'replica':
      return view.confirmed === true ? followSteps(view, task.database, state, clonedAt) : [];
  }
}

function primarySteps(
  view: View,
  { database }: DatabaseTask & { kind: 'primary' },
  state: ServerState,
  clonedAt: string | undefined,
): SqlStep[] {
  const { epoch, ackers = [] } = database;
  const acknowledged = ackers.length > 0;
  const step = sqlStep(epoch);
  if (isOutdated(view, database, state, clonedAt)) {
    const why = 'a replica has later writes that this server has lost';
    return state.readOnly ? [] : [step('writes-closed', 'make the database read-only', sql.close, why)];
  }
  if (state.readOnly && !hasHeardReplicas(view, state)) return [];
  const steps: SqlStep[] = [];
  if (state.readOnly) {
    const what = 'make the database writable';
    steps.push(
      step(
        'writes-opened',
        what,
        sql.open(writerId(view), state.source !== undefined, acknowledged),
        `this node is the primary (epoch ${epoch})`,
      ),
    );
  } else if (!acknowledged && (state.acknowledged || !state.flushesCommits)) {
    steps.push(withoutAckers(epoch));
  } else if (acknowledged && !state.acknowledged && state.listeners > 0) {
    // The primary does not wait earlier. A replica never acknowledges what it received before acknowledgements were
    // requested, so all commits would wait for it.
    const why = 'replicas that acknowledge writes are connected';
    steps.push(step('acknowledgement-enabled', 'wait for acknowledgements', sql.confirmWithAcker, why));
  }
  if (!state.hasTables)
    steps.push(
      step(
        'own-tables-created',
        "create muster's own tables",
        sql.ownTables,
        'replicas measure their lag with them',
      ),
    );
  return [...steps, ...accountSteps(view, database, state)];
}

/** The step with which a primary continues alone, after the decision of this epoch has recorded that it has no acker. */
export function withoutAckers(epoch: number): SqlStep {
  const why = 'no replica can acknowledge writes';
  return sqlStep(epoch)(
    'acknowledgement-disabled',
    'stop waiting for acknowledgements',
    sql.confirmAlone,
    why,
  );
}

/**
 * Whether the replicas could say that they have later writes. A server that was a replica until now was compared with
 * them by the move. After a restart, the facts of the other nodes arrive within a second.
 */
function hasHeardReplicas(view: View, { source }: ServerState): boolean {
  const silent = carriersOf(view, 'db').filter(
    ({ verdict, facts }) => facts === undefined && agentAnswers({ verdict }),
  );
  return source !== undefined || silent.length === 0;
}

function closeSteps(
  view: View,
  { database }: DatabaseTask & { kind: 'close' },
  state: ServerState,
): SqlStep[] {
  const step = sqlStep(database.epoch);
  const { to = '', lost } = database.move ?? {};
  const close = step(
    'writes-closed',
    'make the database read-only',
    lost === true ? sql.close : [stopEvents, sql.awaitSessions, ...sql.close],
    `${nameOf(view, to)} becomes the primary`,
  );
  const off = step(
    'acknowledgement-disabled',
    'stop waiting for acknowledgements',
    [sql.acknowledgeOff],
    'the database is read-only',
  );
  return [...(state.readOnly ? [] : [close]), ...(state.acknowledged ? [off] : [])];
}

function catchUpSteps({ database, at }: DatabaseTask & { kind: 'catch-up' }, state: ServerState): SqlStep[] {
  const step = sqlStep(database.epoch);
  const steps =
    database.move?.lost === true ? stopReceivingSteps({ kind: 'stop-receiving', database }, state) : [];
  // The server applies nothing before its relay log is read, see `ensureRelayLog`.
  if (hasUnreadRelayLog(state) || holdsAll(state.current, at)) return steps;
  const wait = [sql.awaitPosition(at, catchUpSeconds)];
  return [
    ...steps,
    step('received-writes-applied', 'apply the received writes', wait, `the former primary stopped at ${at}`),
  ];
}

/**
 * Stops only the thread that receives. What was received is still applied. Stopping the other thread would discard
 * it.
 */
function stopReceivingSteps(
  { database }: DatabaseTask & { kind: 'stop-receiving' },
  { source }: ServerState,
): SqlStep[] {
  if (source === undefined || source.receives === 'No') return [];
  const why = 'the primary is lost';
  return [
    sqlStep(database.epoch)(
      'receiving-stopped',
      'stop receiving from the primary',
      ['STOP SLAVE IO_THREAD'],
      why,
    ),
  ];
}
