import * as z from 'zod';
import type { GtidPosition } from '../model/database.ts';
import { MusterError } from '../model/errors.ts';
import { nodeHostname } from '../model/node.ts';
import type { Answer, Observed, Question } from '../model/observed.ts';
import type { RelayLogStep } from '../model/step.ts';
import { nameOf, type View } from '../model/view.ts';
import { hasOwnWrites, type ServerState, stateOf } from './state.ts';
import { databaseTaskOf } from './task.ts';

/**
 * A replica stores what it receives in its relay log before it applies it. If it is killed in between and the primary is
 * lost too, the relay log is the only copy of writes that the replica has acknowledged. With GTIDs, MariaDB deletes the
 * relay log when replication starts. So a restarted replica applies it first, without GTIDs.
 */

/**
 * Whether the server has restarted and may have more data than its position says. MariaDB reports no received position
 * until replication with GTIDs starts.
 */
export function hasUnreadRelayLog({ source }: Pick<ServerState, 'source'>): boolean {
  return source?.received === '';
}

/**
 * Applies the relay log of a restarted replica, unless another primary was chosen meanwhile. What that one does not
 * have was declared lost.
 */
export function ensureRelayLog(view: View, observed: Observed): RelayLogStep[] {
  const state = stateOf(observed);
  const task = databaseTaskOf(view);
  if (state === undefined || !hasUnreadRelayLog(state) || view.confirmed !== true) return [];
  if (hasOwnWrites(state)) return [];
  if (task.kind === 'wait' || task.kind === 'primary' || task.kind === 'close') return [];
  const { primary, epoch } = task.database;
  if (state.source?.host !== nodeHostname(primary)) return [];
  const why = `the server has restarted, and may have acknowledged writes that ${nameOf(view, primary)} has lost`;
  return [{ kind: 'relay-log', id: 'relay-log-applied', epoch, why }];
}

/** The place of a transaction in the relay log. */
export interface RelayPlace {
  /** The name of the file, without its folder. */
  readonly file: string;
  /** In bytes, from the beginning of the file. */
  readonly offset: number;
}

/**
 * Applies the relay log from this place on. One thread does it: if the last event is incomplete, parallel threads drop
 * complete transactions before it. MariaDB crashes here without the name of a binary log, but does not read that log.
 * `isFirst`: the server has never followed another one. It needs the name of a source then, and does not connect to it.
 */
export function applyFrom({ file, offset }: RelayPlace, isFirst = false): readonly string[] {
  const source = isFirst ? ", MASTER_HOST = 'none'" : '';
  return [
    "SET GLOBAL slave_parallel_mode = 'none'",
    "CHANGE MASTER TO MASTER_USE_GTID = no, MASTER_LOG_FILE = 'binlog.000001', MASTER_LOG_POS = 4, " +
      `RELAY_LOG_FILE = '${file}', RELAY_LOG_POS = ${offset}${source}`,
    'START SLAVE SQL_THREAD',
  ];
}

/** Stops to apply the relay log. */
export const leaveRelayLog = ['STOP SLAVE', "SET GLOBAL slave_parallel_mode = 'optimistic'"];

/** Returns to replication with GTIDs. This deletes the relay log. Nothing is received yet. */
export const finishRelayLog = [
  ...leaveRelayLog,
  'CHANGE MASTER TO MASTER_USE_GTID = slave_pos',
  'START SLAVE SQL_THREAD',
];

/** The questions about the progress, for `appliedIn` and `hasReadAll`. */
export const relayLogQuestions = {
  applied: { kind: 'sql', statement: 'SELECT @@global.gtid_slave_pos AS applied' },
  progress: { kind: 'sql', statement: 'SHOW ALL SLAVES STATUS' },
} as const satisfies Record<string, Question>;

const Applied = z.tuple([z.object({ applied: z.string() })]);

const Progress = z.tuple([
  z.object({
    Slave_SQL_Running: z.string(),
    Slave_SQL_Running_State: z.string(),
    Last_SQL_Errno: z.coerce.number(),
    Last_SQL_Error: z.string(),
  }),
]);

/** The last event is incomplete, because the server was killed while it wrote it. It was not acknowledged. */
const incompleteEvent = 1594;

/** The position up to which the server has applied what it received. Throws if the server does not answer. */
export function appliedIn(answer: Answer): GtidPosition {
  return Applied.parse(rowsOf(answer))[0].applied.replaceAll(/\s/g, '');
}

/** Whether the server has applied its relay log. Throws with MariaDB's error if it cannot. */
export function hasReadAll(answer: Answer): boolean {
  const [found] = Progress.parse(rowsOf(answer));
  if (found.Slave_SQL_Running === 'Yes')
    return found.Slave_SQL_Running_State.includes('has read all relay log');
  if (found.Last_SQL_Errno === incompleteEvent) return true;
  throw refused(found.Last_SQL_Error === '' ? 'MariaDB was told to stop' : found.Last_SQL_Error);
}

function rowsOf(answer: Answer): unknown {
  if (answer.ok) return JSON.parse(answer.text);
  throw refused(answer.error);
}

function refused(why: string): MusterError {
  return new MusterError('sql-failed', {
    what: 'the writes that this replica had received before its restart were not applied; muster tries again',
    why,
    next: 'muster events',
  });
}
