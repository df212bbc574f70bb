import * as z from 'zod';
import { blockingSessions } from '../../roles/db/statements.ts';
import { databaseTaskOf } from '../../roles/db/task.ts';
import { messageOf } from '../../roles/model/errors.ts';
import type { Clock, Random, Sql } from '../../roles/model/ports.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';

export interface ReplicatingParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly sql: Sql;
  readonly journal: Pick<Journal, 'tell'>;
  readonly view: () => View | undefined;
}

const sessionsEveryMs = 2_000;

/** The server reads the definition of each table for this question. */
const tablesEveryMs = 120_000;

const sqlMs = 30_000;

const Sessions = z.array(z.object({ id: z.coerce.number().int() }));
const Tables = z.array(z.object({ db: z.string(), name: z.string() }));

/** Removes what applications do that stops replication for all databases. Resolves when the signal aborts. */
export async function keepReplicating(parts: ReplicatingParts): Promise<void> {
  const loop = (periodMs: number, isDue: (view: View) => boolean, work: () => Promise<void>): Promise<void> =>
    startLoop({
      ...parts,
      periodMs,
      run: async () => {
        const view = parts.view();
        if (view !== undefined && selfOf(view).roles.includes('db') && isDue(view)) await work();
        return false;
      },
      // The role reports a server that does not answer.
      onError: async () => undefined,
    }).ended;
  const problems = new Problems(parts.journal);
  await Promise.all([
    loop(
      sessionsEveryMs,
      (view) => selfOf(view).facts?.details?.db?.['lag'] === 'behind',
      () => endBlockers(parts),
    ),
    loop(
      tablesEveryMs,
      (view) => databaseTaskOf(view).kind === 'primary',
      () => storeMemoryTables(parts, problems),
    ),
  ]);
}

/**
 * A transaction that reads a table keeps a replica from changing it, and so from applying any later write. Such a replica cannot
 * take over. It is behind, so it gets no new reads anyway.
 */
async function endBlockers({ sql, journal }: ReplicatingParts): Promise<void> {
  const [rows] = await sql.run([blockingSessions], sqlMs);
  const sessions = Sessions.parse(rows);
  if (sessions.length === 0) return;
  // A session may have ended meanwhile.
  for (const { id } of sessions) await sql.run([`KILL ${String(id)}`], sqlMs).catch(() => undefined);
  const sentence = `sessions of applications were ended (${String(sessions.length)}), because a lock kept this replica from applying writes`;
  await journal.tell({ kind: 'healed', role: 'db', id: 'db.blockers-ended', sentence });
}

/** A MEMORY table is empty after a restart and in each copy. Replicas and restores then stop at the next change of a row. */
async function storeMemoryTables({ sql, journal }: ReplicatingParts, problems: Problems): Promise<void> {
  const found = [
    'SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES',
    "WHERE ENGINE = 'MEMORY' AND TABLE_TYPE = 'BASE TABLE' AND @@global.read_only = 0",
  ];
  const [rows] = await sql.run([found.join(' ')], sqlMs);
  for (const { db, name } of Tables.parse(rows)) {
    const table = [db, name].map((part) => `\`${part.replaceAll('`', '``')}\``).join('.');
    // root can also write to a server that was closed meanwhile.
    const change = `IF @@global.read_only = 0 THEN ALTER TABLE ${table} ENGINE = InnoDB; END IF`;
    try {
      await sql.run(['SET SESSION lock_wait_timeout = 1, server_id = @@global.server_id', change], sqlMs);
    } catch (error) {
      // A table that is in use is changed at the next turn.
      const sentence = `replicas and backups lack the rows of the MEMORY table ${table}, and it could not be changed to InnoDB: ${messageOf(error)}`;
      await problems.report(
        { kind: 'error', role: 'db', id: 'db.memory-table-kept', sentence },
        { subject: table },
      );
      continue;
    }
    problems.over(table);
    const sentence = `the table ${table} now uses InnoDB, because replicas and backups do not have the rows of a MEMORY table`;
    await journal.tell({ kind: 'healed', role: 'db', id: 'db.memory-table-stored', sentence });
  }
}
