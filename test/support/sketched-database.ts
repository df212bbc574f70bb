import { nothingObserved, type Observed } from '../../roles/model/observed.ts';
import type { SqlStep } from '../../roles/model/step.ts';

/** A database server in memory, with the state that the plan of `db` reads and changes. */
export interface SketchedServer {
  readonly readOnly: boolean;
  readonly serverId: number;
  readonly binlog: string;
  readonly applied: string;
  /** The last transaction from each server. Undefined: only the one in `binlog`. */
  readonly history?: string;
  readonly acknowledged: boolean;
  readonly acknowledges: boolean;
  /** Whether the present connection to the primary acknowledges writes. This is decided when it is opened. */
  readonly connectedAsAcker: boolean;
  readonly listeners: number;
  readonly flushesCommits: boolean;
  readonly bufferPool: number;
  readonly tables: number;
  /** Whether it runs the events of applications. */
  readonly events: boolean;
  readonly accounts: readonly string[];
  /** The nodes that follow it. */
  readonly followers: readonly string[];
  /** The primary that it follows. Undefined if it follows none. */
  readonly host?: string;
  readonly receives: string;
  readonly applies: boolean;
  readonly received: string;
  readonly errno: number;
  /** The text of the error. Undefined: one that names a GTID. */
  readonly error?: string;
}

export const inertServer: SketchedServer = {
  readOnly: true,
  serverId: 1,
  binlog: '',
  applied: '',
  acknowledged: false,
  acknowledges: false,
  connectedAsAcker: false,
  listeners: 0,
  flushesCommits: false,
  bufferPool: 0,
  tables: 0,
  events: false,
  accounts: [],
  followers: [],
  receives: 'No',
  applies: false,
  received: '',
  errno: 0,
};

const mebibyte = 1024 * 1024;

/** What the agent observes on a machine with this server. */
export function observedOf(server: SketchedServer, before: Observed = nothingObserved): Observed {
  const state = {
    readOnly: server.readOnly ? 1 : 0,
    binlog: server.binlog,
    applied: server.applied,
    history: server.history ?? server.binlog,
    serverId: String(server.serverId),
    acknowledged: server.acknowledged ? 1 : 0,
    acknowledges: server.acknowledges ? 1 : 0,
    listeners: String(server.listeners),
    flushes: server.flushesCommits ? 1 : 0,
    bufferPool: String(server.bufferPool === 0 ? 448 * mebibyte : server.bufferPool),
    connections: '300',
    expires: '604800',
    packet: String(256 * mebibyte),
    functions: '1',
    events: server.events ? '1' : '0',
    timeZone: 'SYSTEM',
    machineZone: 'UTC',
    certificateEnds: '',
    tables: server.tables,
    accounts: server.accounts.length === 0 ? null : server.accounts.join(','),
    followers: server.followers.length === 0 ? null : server.followers.join(','),
  };
  const source = {
    Master_Host: server.host,
    Slave_IO_Running: server.receives,
    Slave_SQL_Running: server.applies ? 'Yes' : 'No',
    Last_IO_Errno: String(server.errno),
    Last_IO_Error: server.errno === 0 ? '' : (server.error ?? `error ${server.errno}: GTID`),
    Last_SQL_Errno: '0',
    Last_SQL_Error: '',
    Gtid_IO_Pos: server.received,
  };
  const answer = (rows: readonly unknown[]): Observed['answers'][string] => {
    return { ok: true, status: 200, text: JSON.stringify(rows) };
  };
  const answers = { state: answer([state]), source: answer(server.host === undefined ? [] : [source]) };
  return { ...before, answers: { ...before.answers, ...answers } };
}

/** The server after the statements of a step. */
export function serverAfter(server: SketchedServer, { statements }: SqlStep): SketchedServer {
  return statements.reduce(execute, server);
}

function execute(server: SketchedServer, statement: string): SketchedServer {
  const { host: _host, ...unbound } = server;
  const known: readonly [RegExp, (found: RegExpExecArray) => SketchedServer][] = [
    [/^SET GLOBAL server_id = (\d+)/, ([, id]) => ({ ...server, serverId: Number(id) })],
    [/^SET GLOBAL read_only = (\d)/, ([, on]) => ({ ...server, readOnly: on === '1' })],
    [/^BEGIN .* SET GLOBAL event_scheduler = OFF/, () => ({ ...server, events: false })],
    [/^SET GLOBAL event_scheduler = ON/, () => ({ ...server, events: true })],
    [
      /^SET GLOBAL rpl_semi_sync_master_enabled = (\d)/,
      ([, on]) => ({ ...server, acknowledged: on === '1' }),
    ],
    [/^SET GLOBAL rpl_semi_sync_slave_enabled = (\d)/, ([, on]) => ({ ...server, acknowledges: on === '1' })],
    [
      /^SET GLOBAL innodb_buffer_pool_size = (\d+)/,
      ([, bytes]) => ({ ...server, bufferPool: Number(bytes) }),
    ],
    [
      /^SET GLOBAL innodb_flush_log_at_trx_commit = (\d)/,
      ([, value]) => ({ ...server, flushesCommits: value === '3' }),
    ],
    [/^CREATE TABLE/, () => ({ ...server, tables: server.tables + 1 })],
    [
      /^CREATE USER IF NOT EXISTS '(\w+)'/,
      ([, id = '']) => ({ ...server, accounts: [...server.accounts, id].sort() }),
    ],
    [
      /^DROP USER IF EXISTS '(\w+)'/,
      ([, id]) => ({ ...server, accounts: server.accounts.filter((one) => one !== id) }),
    ],
    [
      /PROCESSLIST WHERE user = '(\w+)'/,
      ([, id]) => ({ ...server, followers: server.followers.filter((one) => one !== id) }),
    ],
    [/^RESET SLAVE ALL/, () => ({ ...unbound, receives: 'No', applies: false })],
    [/^CHANGE MASTER TO MASTER_HOST = '([^']+)'/, ([, host = '']) => ({ ...server, host })],
    [/^START SLAVE$/, () => ({ ...connected(server), applies: true })],
    [/^START SLAVE IO_THREAD/, () => connected(server)],
    [/^START SLAVE SQL_THREAD/, () => ({ ...server, applies: true })],
    [/^STOP SLAVE IO_THREAD/, () => ({ ...server, receives: 'No' })],
    [/^STOP SLAVE$/, () => ({ ...server, receives: 'No', applies: false })],
    [/^SELECT MASTER_GTID_WAIT\('([^']*)'/, ([, at = '']) => ({ ...server, applied: at })],
    [/^SET GLOBAL gtid_slave_pos = '([^']*)'/, ([, at = '']) => ({ ...server, applied: at })],
  ];
  for (const [pattern, change] of known) {
    const found = pattern.exec(statement);
    if (found !== null) return change(found);
  }
  return server;
}

/** Does nothing if the server is connected already. */
function connected(server: SketchedServer): SketchedServer {
  if (server.receives === 'Yes') return server;
  const received = server.received === '' ? server.applied : server.received;
  return { ...server, received, receives: 'Yes', connectedAsAcker: server.acknowledges };
}
