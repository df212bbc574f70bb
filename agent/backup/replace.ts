import { DumpTranslator, translated } from '../../coordinator/cli/db/import/dump-translator.ts';
import { restorePoint } from '../../coordinator/decide/restore-point.ts';
import { BackupTask } from '../../coordinator/protocol/backups.ts';
import { reportedError } from '../../coordinator/protocol/cluster.ts';
import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { mayHaveRoutines } from '../../roles/db/settings.ts';
import { emptyDatabase, setPasswords } from '../../roles/db/statements-databases.ts';
import { hashesOf } from '../../roles/model/app-database.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Clock, Sql } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import { brokenViews, dumpRestored, findRestored, loadStatements } from '../host/restored-database.ts';
import { dropRestored, restoredMoment } from '../host/restored-server.ts';
import { hashOf, newPassword } from '../identity/database-password.ts';
import { passRestorePoint } from '../runtime/pass-restore-point.ts';
import { reasonOf, type TaskSlot } from './task-slot.ts';

export interface ReplaceParts {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly sql: Sql;
  readonly source: { readonly peers: Pick<PeerApi, 'ask'> };
  /** The replacements in the server of this node. */
  readonly loads: TaskSlot;
}

const pollMs = 1_000;

const sqlMs = 60_000;

/** The cycle of the role may remove the password before the client has signed in. Nothing is changed then. */
const signInTries = 3;

/**
 * Loads a restored database into the live server here, which is the primary. Throws `not-allowed` if one is loaded, and
 * `not-found` if the cluster has no such database.
 *
 * A dump contains procedures as the application wrote them, and these can hide further statements. So it is loaded with the
 * account of the application. The primary does not know its password. It adds another one, which the next cycle of the
 * role removes.
 */
export function beginLoad(
  { loads, signal, sql }: Pick<ReplaceParts, 'loads' | 'signal' | 'sql'>,
  { databases = [] }: Pick<View, 'databases'>,
  database: string,
  source: () => Promise<AsyncIterable<Uint8Array>>,
): void {
  const decided = databases.find(({ name, dropped }) => name === database && dropped !== true);
  if (decided === undefined) throw notCreated(database);
  const load = async (triesLeft: number): Promise<string> => {
    const [dump, password] = [await begun(await source()), newPassword()];
    await sql.run(setPasswords(database, [...hashesOf(decided), hashOf(password)]), sqlMs);
    try {
      await loadStatements({ database, password }, replacing(database, dump), signal);
      return `the database ${database} was replaced`;
    } catch (error) {
      if (triesLeft > 1 && reasonOf(error).includes('ERROR 1045')) return load(triesLeft - 1);
      throw error;
    }
  };
  void loads.run(`the replacement of ${database}`, () => load(signInTries));
}

async function* replacing(database: string, dump: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  // On one line, so that errors name the lines of the dump.
  yield Buffer.from([...emptyDatabase(database), `USE \`${database}\``, ''].join('; '));
  yield* translated(dump, new DumpTranslator());
}

/**
 * Waits until a dump has begun, so that a source that fails at its start costs no live data. The first piece may be only
 * the comment at its top. Rejects with the error of the source.
 */
export async function begun(dump: AsyncIterable<Uint8Array>): Promise<AsyncIterable<Uint8Array>> {
  const pieces = dump[Symbol.asyncIterator]();
  const first = [await pieces.next(), await pieces.next()];
  return (async function* whole() {
    for (const { done, value } of first) if (done !== true) yield value;
    yield* { [Symbol.asyncIterator]: () => pieces };
  })();
}

function notCreated(database: string): MusterError {
  return new MusterError('not-found', {
    what: `the database ${database} was not replaced`,
    why: 'it was dropped, and so was its account',
    next: `muster db create ${database}; then run the same command again`,
  });
}

/**
 * Replaces a live database by the restored one of this node, and deletes the restored copy. The primary fetches it and
 * loads it into its server. Throws `not-found` if there is no restored database of this name.
 */
export async function replaceDatabase(parts: ReplaceParts, view: View, database: string): Promise<string> {
  const { signal, clock, source, loads } = parts;
  const [moment, restored] = [await restoredMoment(), await findRestored(database, signal)];
  if (moment === undefined || restored === undefined)
    throw notRestored(database, 'it was not restored before');
  if (restored.hasRoutines && !mayHaveRoutines(view, database)) throw withRoutines(database);
  // A dump that fails in its middle must do so before the live database is deleted.
  for await (const _piece of dumpRestored(database, signal)) signal.throwIfAborted();
  const views = await brokenViews(database, signal);
  const before = restorePoint(clock.now());
  await passRestorePoint(clock, before, signal);
  const primary = view.nodes.find(({ record }) => record.id === view.database?.primary)?.record;
  if (primary === undefined) throw notRestored(database, 'there is no database primary that could take it');
  const ask = async (body?: string): Promise<BackupTask | undefined> => {
    if (primary.id === view.self) {
      if (body !== undefined) beginLoad(parts, view, database, async () => dumpRestored(database, signal));
      return loads.last();
    }
    const request = body === undefined ? { method: 'GET' as const } : { method: 'POST' as const, body };
    const answer = await source.peers.ask(primary, { ...request, path: '/v1/backups/load' });
    if (answer.status === 200) return BackupTask.nullable().parse(JSON.parse(answer.body)) ?? undefined;
    throw reportedError(answer.body) ?? new Error(`${primary.name} answers ${String(answer.status)}`);
  };
  let task = await ask(JSON.stringify({ database }));
  while (task?.state === 'running') {
    await clock.sleep(pollMs, signal);
    signal.throwIfAborted();
    task = await ask();
  }
  if (task?.state !== 'done') throw new Error(task?.sentence ?? `${primary.name} has restarted`);
  await dropRestored(signal);
  const without = views.length === 0 ? '' : `, without views that did not work (${views.join(', ')})`;
  return `${database} now has the data of ${moment}${without}; to undo this: muster db restore ${database} --to ${before.toISOString()}`;
}

function withRoutines(database: string): MusterError {
  return new MusterError('not-allowed', {
    what: `the database ${database} was not replaced`,
    why: 'the restored one has stored functions or procedures, but db.routines does not name it',
    next: 'muster docs applications, section "Stored functions and procedures"',
  });
}

export function notRestored(database: string, why: string): MusterError {
  return new MusterError('not-found', {
    what: `there is no restored database ${database}`,
    why,
    next: `muster db restore ${database} --to TIME`,
  });
}
