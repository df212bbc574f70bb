import * as z from 'zod';
import { holdsAll } from '../model/gtid.ts';
import type { Answer, Observed, Question } from '../model/observed.ts';

/** What the server reports about itself. Numbers arrive as numbers or as digits. */
const Variables = z.object({
  readOnly: z.coerce.number(),
  serverId: z.coerce.number(),
  binlog: z.string(),
  applied: z.string(),
  history: z.string(),
  acknowledged: z.coerce.number(),
  acknowledges: z.coerce.number(),
  listeners: z.coerce.number(),
  flushes: z.coerce.number(),
  bufferPool: z.coerce.number(),
  connections: z.coerce.number(),
  expires: z.coerce.number(),
  packet: z.coerce.number(),
  functions: z.coerce.number(),
  events: z.coerce.number(),
  timeZone: z.string(),
  machineZone: z.string(),
  certificateEnds: z.string(),
  tables: z.coerce.number(),
  accounts: z.string().nullable(),
  followers: z.string().nullable(),
});

const Source = z.object({
  Master_Host: z.string(),
  Slave_IO_Running: z.string(),
  Slave_SQL_Running: z.string(),
  Last_IO_Errno: z.coerce.number(),
  Last_IO_Error: z.string(),
  Last_SQL_Errno: z.coerce.number(),
  Last_SQL_Error: z.string(),
  Gtid_IO_Pos: z.string(),
});

/** The server that this one follows, and the state of the replication. */
export interface Source {
  readonly host: string;
  /** `Yes`, `No`, `Connecting` or similar. */
  readonly receives: string;
  readonly applies: boolean;
  /** The error that stops receiving or applying. Empty if there is none. */
  readonly trouble: string;
  readonly errno: number;
  /** The position up to which it has received. */
  readonly received: string;
}

/** The state of the server on this machine. */
export interface ServerState {
  readonly readOnly: boolean;
  readonly serverId: number;
  /** Positions: what the server wrote to its own log, what it applied as a replica, and the later one of the two. */
  readonly binlog: string;
  readonly applied: string;
  readonly current: string;
  /** The last transaction that it has from each server, also from those that its binary logs no longer contain. */
  readonly history: string;
  /** Whether a commit waits until a replica has it, and how many replicas acknowledge. */
  readonly acknowledged: boolean;
  readonly listeners: number;
  /** Whether this server, as a replica, acknowledges to its primary what it received. */
  readonly acknowledges: boolean;
  /** Whether the end of a commit is on disk before the commit is confirmed, see `confirmAlone`. */
  readonly flushesCommits: boolean;
  readonly bufferPoolBytes: number;
  readonly connections: number;
  readonly expiresSeconds: number;
  /** The longest statement, and so the largest row, that the server accepts. */
  readonly packetBytes: number;
  /** Whether applications may create functions and triggers. */
  readonly allowsFunctions: boolean;
  readonly runsEvents: boolean;
  /** `SYSTEM` for that of the machine, or an offset from UTC, as in `+00:00`. */
  readonly timeZone: string;
  /** The time zone of the machine when the server was started, as in `UTC` or `CET`. */
  readonly machineZone: string;
  /** When the certificate ends, in OpenSSL's date format. Empty without TLS. */
  readonly certificateEnds: string;
  /** Whether muster's own tables exist. */
  readonly hasTables: boolean;
  /** Whether the table for the name of the timeline exists, see timeline.ts. */
  readonly hasTimeline: boolean;
  /** The ids of the nodes that have an account to follow this one. */
  readonly accounts: readonly string[];
  /** The ids of the nodes that are connected to follow this one. */
  readonly followers: readonly string[];
  readonly source?: Source;
}

/** See `ownTables`. */
const ownTableCount = 2;

const statusOf = (name: string): string =>
  `(SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = '${name}')`;

const stateStatement = [
  'SELECT @@global.read_only AS readOnly, @@global.gtid_binlog_pos AS binlog,',
  '@@global.gtid_slave_pos AS applied, @@global.gtid_binlog_state AS history, @@global.server_id AS serverId,',
  '@@global.rpl_semi_sync_master_enabled AS acknowledged,',
  '@@global.rpl_semi_sync_slave_enabled AS acknowledges,',
  '@@global.innodb_flush_log_at_trx_commit = 3 AS flushes,',
  `${statusOf('RPL_SEMI_SYNC_MASTER_CLIENTS')} AS listeners,`,
  '@@global.innodb_buffer_pool_size AS bufferPool, @@global.max_connections AS connections,',
  '@@global.binlog_expire_logs_seconds AS expires, @@global.max_allowed_packet AS packet,',
  "@@global.log_bin_trust_function_creators AS functions, @@global.event_scheduler = 'ON' AS events,",
  '@@global.time_zone AS timeZone, @@global.system_time_zone AS machineZone,',
  `${statusOf('SSL_SERVER_NOT_AFTER')} AS certificateEnds,`,
  "(SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'muster') AS tables,",
  "(SELECT GROUP_CONCAT(User) FROM mysql.global_priv WHERE User REGEXP '^n[a-z2-7]{12}$') AS accounts,",
  "(SELECT GROUP_CONCAT(user) FROM information_schema.PROCESSLIST WHERE command LIKE 'Binlog Dump%'",
  "AND user REGEXP '^n[a-z2-7]{12}$') AS followers",
].join(' ');

/** The questions to the server that a plan needs. */
export const stateQuestions = {
  state: { kind: 'sql', statement: stateStatement },
  source: { kind: 'sql', statement: 'SHOW ALL SLAVES STATUS' },
} as const satisfies Record<string, Question>;

/** Undefined while the server does not answer. */
export function stateOf({ answers }: Pick<Observed, 'answers'>): ServerState | undefined {
  const [state, source] = [rowsOf(answers['state']), rowsOf(answers['source'])];
  if (state === undefined || source === undefined) return undefined;
  const found = Variables.parse(state[0]);
  const [binlog, applied] = [oneLine(found.binlog), oneLine(found.applied)];
  return {
    readOnly: found.readOnly !== 0,
    serverId: found.serverId,
    binlog,
    applied,
    // MariaDB's `gtid_current_pos` is not used: it leaves out what this server wrote under a former `server_id`.
    current: holdsAll(binlog, applied) ? binlog : applied,
    // The log of a new copy begins after its first position.
    history: [oneLine(found.history), applied].filter((part) => part !== '').join(','),
    acknowledged: found.acknowledged !== 0,
    listeners: found.listeners,
    acknowledges: found.acknowledges !== 0,
    flushesCommits: found.flushes !== 0,
    bufferPoolBytes: found.bufferPool,
    connections: found.connections,
    expiresSeconds: found.expires,
    certificateEnds: found.certificateEnds,
    packetBytes: found.packet,
    allowsFunctions: found.functions !== 0,
    runsEvents: found.events !== 0,
    timeZone: found.timeZone,
    machineZone: found.machineZone,
    hasTables: found.tables >= ownTableCount,
    hasTimeline: found.tables > ownTableCount,
    accounts: namesIn(found.accounts),
    followers: namesIn(found.followers),
    ...(source.length === 0 ? {} : { source: sourceOf(Source.parse(source[0])) }),
  };
}

/**
 * Whether somebody has written on this replica itself. Its next transaction then has the number of another one, so it can
 * apply nothing more.
 */
export function hasOwnWrites({ source, applied, binlog }: ServerState): boolean {
  return source?.applies === false && !holdsAll(applied, binlog);
}

function sourceOf(row: z.infer<typeof Source>): Source {
  return {
    host: row.Master_Host,
    receives: row.Slave_IO_Running,
    applies: row.Slave_SQL_Running === 'Yes',
    trouble: [row.Last_SQL_Error, row.Last_IO_Error].find((text) => text !== '') ?? '',
    errno: row.Last_SQL_Errno === 0 ? row.Last_IO_Errno : row.Last_SQL_Errno,
    received: oneLine(row.Gtid_IO_Pos),
  };
}

function namesIn(list: string | null): readonly string[] {
  return [...new Set(list?.split(',') ?? [])].sort();
}

/** MariaDB splits long positions into several lines. */
function oneLine(position: string): string {
  return position.replaceAll(/\s/g, '');
}

function rowsOf(answer: Answer | undefined): readonly unknown[] | undefined {
  if (answer?.ok !== true) return undefined;
  return z.array(z.unknown()).parse(JSON.parse(answer.text));
}

/** How far this server is behind the primary's last heartbeat, by the clocks of both machines. */
export const lagQuestion: Question = {
  kind: 'sql',
  statement:
    'SELECT TIMESTAMPDIFF(MICROSECOND, MAX(at), UTC_TIMESTAMP(6)) / 1000000 AS lag FROM muster.heartbeat',
};

const Lag = z.tuple([z.object({ lag: z.coerce.number() })]);

/** The lag in seconds. Undefined if it is not known. It is never negative, even if a clock is slow. */
export function lagOf(answer: Answer | undefined): number | undefined {
  const rows = rowsOf(answer);
  if (rows === undefined) return undefined;
  const found = Lag.safeParse(rows);
  return found.success ? Math.max(0, found.data[0].lag) : undefined;
}
