import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type Connection, createConnection } from 'mysql2/promise';

import { decode } from '../../../coordinator/store/codec.ts';
import type { DatabaseView } from '../../../roles/model/database.ts';
import { paths } from '../../../roles/model/paths.ts';
import type { Snapshot } from '../../../roles/model/ports.ts';
import { scaled } from '../core/pace.ts';
import { needLeader } from '../machine/leader.ts';
import { socketIn } from '../machine/socket.ts';
import type { LabMachine } from './machine.ts';
import type { SqlReport } from './sql-load.ts';

/** Direct access to the database servers of machines, from the host and without the agents. */

/** A running server answers within milliseconds. One that is frozen must not delay the checks of the others. */
const timeoutMs = 1_000;

/** Connects through the server's socket, as the host sees it. */
export async function openServer({ name }: LabMachine, account = { user: 'root' }): Promise<Connection> {
  const socketPath = await socketIn(name, '/run/mysqld/mysqld.sock');
  const connection = await createConnection({ socketPath, ...account, connectTimeout: scaled(timeoutMs) });
  connection.on('error', () => undefined);
  return connection;
}

/** Runs one statement on the server of a machine. Returns the rows. */
export async function queryServer<Row>(machine: LabMachine, statement: string): Promise<readonly Row[]> {
  const connection = await openServer(machine);
  try {
    const [rows] = await connection.query(statement);
    return rows as unknown as readonly Row[];
  } finally {
    connection.destroy();
  }
}

/** Something that blocks a server until it is released. */
export interface Hold {
  release(): Promise<void>;
}

/** Locks a table of a server. A replica then stops applying what it receives. */
export async function holdTable(machine: LabMachine, table: string): Promise<Hold> {
  const connection = await openServer(machine);
  await connection.query(`LOCK TABLES ${table} READ`);
  return { release: () => connection.end() };
}

/**
 * Locks all rows of a table, and the gaps between them. A replica then stops applying what it receives. Its agent ends no
 * session of a reader for this, as it does for `holdTable`. Call it before the writes begin, to avoid a deadlock.
 */
export async function holdRows(machine: LabMachine, table: string): Promise<Hold> {
  const connection = await openServer(machine);
  await connection.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ');
  await connection.beginTransaction();
  await connection.query(`SELECT COUNT(*) FROM ${table} LOCK IN SHARE MODE`);
  return { release: () => connection.end() };
}

/** Starts a write that does not end. The server cannot be made read-only until it is released. */
export async function holdWrites(machine: LabMachine): Promise<Hold> {
  const connection = await openServer(machine);
  // The write ends by KILL, which is expected.
  connection.query('INSERT INTO shop.ledger SELECT 0, SLEEP(600)').catch(() => undefined);
  return {
    release: async () => {
      await queryServer(machine, `KILL ${connection.threadId}`);
    },
  };
}

/** The numbers of the rows that a server has of one run. */
export async function rowsOf(machine: LabMachine, run: number): Promise<ReadonlySet<number>> {
  const rows = await queryServer<{ n: number }>(machine, `SELECT n FROM shop.ledger WHERE run = ${run}`);
  return new Set(rows.map(({ n }) => n));
}

/** The rows of a run that were acknowledged, but are not on this server. */
export async function missingOn(
  machine: LabMachine,
  run: number,
  { acknowledged }: Pick<SqlReport, 'acknowledged'>,
): Promise<readonly number[]> {
  const there = await rowsOf(machine, run);
  return acknowledged.filter((n) => !there.has(n));
}

/** Whether a server accepts writes, and its position in the binary log. */
export interface ServerState {
  readonly name: string;
  readonly writes: boolean;
  readonly position: string;
}

/** Throws if the server does not answer. */
export async function stateOf(machine: LabMachine): Promise<ServerState> {
  const statement = 'SELECT @@global.read_only AS closed, @@global.gtid_binlog_pos AS position';
  const [row] = await queryServer<{ closed: number; position: string }>(machine, statement);
  if (row === undefined) throw new Error(`${machine.name} returned no row`);
  return { name: machine.name, writes: row.closed === 0, position: row.position };
}

/** The decision on the primary, as a machine has it. */
export async function databaseDecisionOn(machine: LabMachine): Promise<DatabaseView | undefined> {
  return (await decisionsOn(machine)).database;
}

/** The copy of all decisions on a machine's disk. */
async function decisionsOn({ name }: LabMachine): Promise<ReturnType<typeof decode>> {
  const path = `/proc/${await needLeader(name)}/root${paths.decisions}`;
  return decode(JSON.parse(await readFile(path, 'utf8')) as Snapshot);
}

/** Records the moments at which several servers accepted writes. */
export interface WriterWatch {
  stop(): Promise<readonly string[]>;
}

const pollMs = 20;

/** Checks all servers repeatedly, for two that accept writes at the same time. */
export function watchWriters(machines: readonly LabMachine[]): WriterWatch {
  const ended = new AbortController();
  const seen: string[] = [];
  const probes = machines.map((machine) => new WriteProbe(machine));
  const watching = (async () => {
    while (!ended.signal.aborted) {
      const names = await writersAmong(probes);
      // The servers are asked one after another. A server that accepts writes before and after another one did so
      // accepted them at the same time.
      const again = names.length > 1 ? await writersAmong(probes) : [];
      const both = names.filter((name) => again.includes(name));
      if (both.length > 1) seen.push(both.join(' and '));
      await pause(pollMs);
    }
    for (const probe of probes) probe.close();
  })();
  return {
    stop: async () => {
      ended.abort();
      await watching;
      return seen;
    },
  };
}

async function writersAmong(probes: readonly WriteProbe[]): Promise<string[]> {
  const names: string[] = [];
  for (const probe of probes) if (await probe.writes()) names.push(probe.name);
  return names;
}

/** A connection to one server. It is opened again after an error. */
class WriteProbe {
  readonly name: string;
  readonly #machine: LabMachine;
  #connection: Connection | undefined;

  constructor(machine: LabMachine) {
    this.name = machine.name;
    this.#machine = machine;
  }

  async writes(): Promise<boolean> {
    try {
      this.#connection ??= await openServer(this.#machine);
      const [rows] = await this.#connection.query({
        sql: 'SELECT @@global.read_only AS closed',
        timeout: scaled(timeoutMs),
      });
      return (rows as { closed: number }[])[0]?.closed === 0;
    } catch {
      // The server is off, frozen or starting. It acknowledges no writes.
      this.close();
      return false;
    }
  }

  close(): void {
    this.#connection?.destroy();
    this.#connection = undefined;
  }
}
