import { createInterface } from 'node:readline/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type Connection, createConnection } from 'mysql2/promise';

import type { SqlLoadOptions, SqlReport } from './sql-load.ts';

/** An application that repeats each write until it is acknowledged. */

/** The number of PHP workers on a small machine. They reach the rate if a row takes up to 80 ms. */
const workers = 16;
/** The pause before a write is repeated. */
const retryMs = 50;
/** How long to wait for open rows at the end. The rest is reported as `open`. */
const maxWaitMs = 60_000;
/** Longer than an endpoint lets a client wait for a primary. */
const connectTimeoutMs = 30_000;
const duplicateKey = 1062;

const input = createInterface({ input: process.stdin });
const lines = input[Symbol.asyncIterator]();
const options = JSON.parse((await lines.next()).value as string) as SqlLoadOptions;
const { writes, perSecond } = options;

const acknowledged: number[] = [];
const failedAtMs: number[] = [];
const kinds: Record<string, number> = {};
let [pauseMs, slowestMs, failedFirst, open, nextRow] = [0, 0, 0, 0, 0];
const begunMs = performance.now();
let lastAckMs = begunMs;
const ending = new AbortController();

const dueMs = (row: number): number => begunMs + (row * 1_000) / perSecond;

async function connect(): Promise<Connection> {
  const { port, user, password, database } = options;
  const place = { host: '127.0.0.1', port, user, password, database };
  const connection = await createConnection({ ...place, connectTimeout: connectTimeoutMs });
  // The next query reports this error. Without a listener it would end the process.
  connection.on('error', () => undefined);
  return connection;
}

async function query(connection: Connection, row: number): Promise<void> {
  if (writes === undefined) await connection.query('SELECT COUNT(*) FROM ledger WHERE n < 10');
  else await connection.query('INSERT INTO ledger (run, n) VALUES (?, ?)', [writes.run, row]);
}

function codeOf(error: unknown): string {
  const { errno, code, message } = error as { errno?: number; code?: string; message: string };
  return errno !== undefined && errno > 0 ? String(errno) : (code ?? message);
}

function recordRow(row: number): void {
  const nowMs = performance.now();
  acknowledged.push(row);
  pauseMs = Math.max(pauseMs, nowMs - lastAckMs);
  slowestMs = Math.max(slowestMs, nowMs - dueMs(row));
  lastAckMs = nowMs;
}

/** Repeats one row until it is acknowledged. Returns the connection for the next one. */
async function processRow(row: number, kept: Connection | undefined): Promise<Connection | undefined> {
  let connection = kept;
  for (let attempt = 1; ; attempt += 1) {
    const attemptMs = Date.now();
    try {
      connection ??= await connect();
      await query(connection, row);
      recordRow(row);
      return connection;
    } catch (error) {
      connection?.destroy();
      connection = undefined;
      const code = codeOf(error);
      // An earlier attempt succeeded; only its answer was lost.
      if (code === String(duplicateKey) && attempt > 1) {
        recordRow(row);
        return undefined;
      }
      kinds[code] = (kinds[code] ?? 0) + 1;
      failedAtMs.push(attemptMs);
      if (attempt === 1) failedFirst += 1;
      if (writes === undefined) return undefined;
      await pause(retryMs);
    }
  }
}

/** Sends the next row when it is due. */
async function work(): Promise<void> {
  let connection: Connection | undefined;
  while (!ending.signal.aborted) {
    const row = nextRow;
    nextRow += 1;
    await pause(Math.max(0, dueMs(row) - performance.now()));
    if (ending.signal.aborted) break;
    open += 1;
    connection = await processRow(row, connection);
    open -= 1;
    if (writes !== undefined && writes.connects !== true) continue;
    await connection?.end().catch(() => undefined);
    connection = undefined;
  }
  await connection?.end().catch(() => undefined);
}

const working = Promise.all(Array.from({ length: workers }, work));
const isAbandoned = (await lines.next()).value === 'abandon';
ending.abort();
if (!isAbandoned) await Promise.race([working, pause(maxWaitMs)]);
const report: SqlReport = {
  acknowledged,
  open,
  failedFirst,
  failedAtMs,
  kinds,
  pauseMs: Math.round(pauseMs),
  slowestMs: Math.round(slowestMs),
};
process.stdout.write(JSON.stringify(report), () => process.exit(0));
