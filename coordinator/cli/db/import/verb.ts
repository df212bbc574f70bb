import { MusterError } from '../../../../roles/model/errors.ts';
import type { Context, DumpProgress, ImportedDump } from '../../context.ts';
import { exitCodes } from '../../exit-codes.ts';
import { oneLine } from '../../render/text.ts';
import { sizeOf } from '../render.ts';
import { placeOf } from '../verbs.ts';

/** Without a terminal, each line stays, for example in a log. */
const linesEverySeconds = 60;

/** `muster db import NAME [FILE]`: executes a dump on the primary, and says what was changed in it. */
export async function dbImport(context: Context, name: string, path: string | undefined): Promise<number> {
  const place = await placeOf(context, name);
  const imported = await withProgress(context, (onProgress) =>
    context.operator.importDump(place, path, onProgress),
  );
  context.err.write(renderChanges(imported.changes));
  if (imported.error !== undefined) throw failed(name, imported.error);
  context.out.write(`The dump was imported into ${name} (${sizeOf(imported.bytes)}).\n`);
  return exitCodes.ok.code;
}

/** Shows how much of a dump was imported, while it is in progress. */
export async function withProgress(
  { err }: Pick<Context, 'err'>,
  run: (onProgress: (progress: DumpProgress) => void) => Promise<ImportedDump>,
): Promise<ImportedDump> {
  let reports = 0;
  const onProgress = (progress: DumpProgress): void => {
    reports += 1;
    if (err.terminal) err.write(`\r${inWords(progress)}\u001B[K`);
    else if (reports % linesEverySeconds === 0) err.write(`${inWords(progress)}\n`);
  };
  return run(onProgress).finally(() => {
    if (err.terminal && reports > 0) err.write('\r\u001B[K');
  });
}

function inWords({ bytes, totalBytes }: DumpProgress): string {
  if (totalBytes === undefined) return `${sizeOf(bytes)} imported`;
  const percent = totalBytes === 0 ? 100 : Math.floor((bytes / totalBytes) * 100);
  return `${String(percent)} % of ${sizeOf(totalBytes)} imported`;
}

function renderChanges(changes: ImportedDump['changes']): string {
  if (changes.size === 0) return '';
  const lines = [...changes].map(([change, count]) => `  ${oneLine(change)} (${String(count)})\n`);
  return `Changed in the dump:\n${lines.join('')}`;
}

/** MariaDB's message names the line of the dump. */
function failed(name: string, error: string): MusterError {
  return new MusterError('sql-failed', {
    what: `the import into ${name} has ended early`,
    why: oneLine(error),
    // MariaDB's error 1044: the account lacks a right in its database.
    next: `muster docs applications, section "${error.includes('ERROR 1044') ? 'Stored functions and procedures' : 'Import a database'}"`,
  });
}
