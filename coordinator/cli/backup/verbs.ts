import { MusterError } from '../../../roles/model/errors.ts';
import type { BackupRequest, BackupsReport, BackupTask } from '../../protocol/backups.ts';
import { schemaVersion } from '../../protocol/cluster.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer, renderSentence } from '../render/answer.ts';
import { valuesOf } from '../variables.ts';
import { momentOf } from './moment.ts';
import { renderBackups, renderKey } from './render.ts';

const everyMs = 1_000;
/** A busy node may lose the backups to another one for a moment. Its task continues, and it gets them back. */
const longestAwayMs = 30_000;

/** `muster backup ls` */
export async function backupLs(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.backups(), options, (report, paint) =>
    renderBackups(report, context.now(), paint),
  );
  return exitCodes.ok.code;
}

/** `muster backup key` */
export async function backupKey(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.backupKey(), options, renderKey);
  return exitCodes.ok.code;
}

/** `muster backup credentials VARIABLE…` */
export async function backupCredentials(
  context: Context,
  variables: readonly string[],
  options: AsData,
): Promise<number> {
  const set = await valuesOf(context, variables, 'muster backup credentials');
  return backupTask(context, { does: 'credentials', set }, options);
}

/** `muster backup now` and `muster backup verify`: returns when the task has ended. */
export async function backupTask(context: Context, request: BackupRequest, options: AsData): Promise<number> {
  const { sentence } = await performTask(context, request);
  answer(context, { schemaVersion, sentence }, options, renderSentence);
  return exitCodes.ok.code;
}

export interface RestoreOptions extends AsData, Consent {
  /** The moment, as the operator wrote it. */
  readonly to?: string;
  readonly replace: boolean;
}

/**
 * `muster db restore DATABASE`: restores the database beside the live one. `--replace` replaces the live one by it, and
 * asks for the name first.
 */
export async function dbRestore(
  context: Context,
  database: string,
  options: RestoreOptions,
): Promise<number> {
  if ((options.to === undefined) !== options.replace) throw oneOfBoth();
  if (options.to !== undefined) {
    const to = momentOf(options.to, context.now()).toISOString();
    context.err.write(`Restoring ${database} as of ${to}. The live database stays as it is.\n`);
    const { sentence } = await performTask(context, { does: 'restore', database, to });
    answer(context, { schemaVersion, sentence }, options, renderSentence);
    context.err.write(`To replace the live database by it: muster db restore ${database} --replace\n`);
    return exitCodes.ok.code;
  }
  const { restored } = await (await context.connect()).backups();
  if (restored === undefined) throw nothingRestored(database);
  context.err.write(
    `This replaces the live database ${database} by that of ${restored}. All later changes are lost, and pages that need it fail meanwhile.\n`,
  );
  if (!(await isConfirmed(context, options, { type: database }))) return exitCodes.failure.code;
  return backupTask(context, { does: 'replace', database }, options);
}

/** Starts a task and waits for its end. Throws `command-failed` if it fails. */
async function performTask(context: Context, request: BackupRequest): Promise<BackupTask> {
  const client = await context.connect();
  let report: BackupsReport = await client.beginBackupTask(request);
  const { node } = report;
  let awayMs = 0;
  while (report.node !== node || report.task?.state === 'running') {
    await context.operator.pause(everyMs);
    context.signal.throwIfAborted();
    report = await client.backups();
    awayMs = report.node === node ? 0 : awayMs + everyMs;
    if (awayMs > longestAwayMs) throw takenOver(node, report.node);
  }
  const { task } = report;
  if (task?.state === 'done') return task;
  throw new MusterError('command-failed', {
    what: task === undefined ? 'the task was interrupted' : `${task.what} failed`,
    why: task?.sentence ?? `the agent of ${node} has restarted`,
    next: task?.next ?? `on ${node}: muster events; then run the same command again`,
  });
}

function takenOver(from: string, by: string): MusterError {
  return new MusterError('command-failed', {
    what: 'the result of the task is not known',
    why: `${by} has taken over the backups from ${from}`,
    next: 'muster backup ls; then run the same command again',
  });
}

function oneOfBoth(): MusterError {
  return new MusterError('request-invalid', {
    what: 'the command needs either --to or --replace',
    why: 'a database is first restored beside the live one, and replaces it with a second command',
    next: "muster db restore DATABASE --to '10 minutes ago'",
  });
}

function nothingRestored(database: string): MusterError {
  return new MusterError('not-found', {
    what: `the database ${database} was not replaced`,
    why: 'no database is restored beside the live one',
    next: `muster db restore ${database} --to TIME`,
  });
}
