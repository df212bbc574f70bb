import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { MusterError, messageOf } from '../../../../roles/model/errors.ts';
import type { DumpProgress, ImportedDump, SqlPlace } from '../../context.ts';
import { longStatements, requireStarted, sqlProgram, withOptions } from '../sql-client.ts';
import { DumpTranslator, translated } from './dump-translator.ts';
import { type Bytes, unpacked } from './unpacked.ts';

const progressEveryMs = 1_000;

/**
 * A dump may come from anywhere, and this program runs as root. In binary mode, the client executes no commands of its own,
 * such as `system`. It also changes no line breaks in texts.
 */
const clientWords = [
  longStatements,
  '--binary-mode',
  '--local-infile=0',
  '--default-character-set=utf8mb4',
  // An error message would contain the whole statement, with all its rows.
  '--loose-skip-print-query-on-error',
];

/**
 * Sends a dump to the primary while it is read, so its size does not matter. Reads standard input without a path. The
 * result has the error if a statement failed.
 */
export async function importDump(
  place: SqlPlace,
  path: string | undefined,
  onProgress: (progress: DumpProgress) => void,
  signal: AbortSignal,
): Promise<ImportedDump> {
  const size = path === undefined ? {} : { totalBytes: await sizeOf(path) };
  const input = path === undefined ? process.stdin : createReadStream(path);
  return importFrom(place, input, size, onProgress, signal);
}

/** The same for a stream. `size`: empty if it is not known. */
export async function importFrom(
  place: SqlPlace,
  input: Readable,
  size: Pick<DumpProgress, 'totalBytes'>,
  onProgress: (progress: DumpProgress) => void,
  signal: AbortSignal,
): Promise<ImportedDump> {
  const translator = new DumpTranslator();
  let bytes = 0;
  async function* counted(): Bytes {
    for await (const chunk of input as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      yield chunk;
    }
  }
  const timer = setInterval(() => onProgress({ bytes, ...size }), progressEveryMs);
  try {
    const error = await withOptions(place, (option) =>
      execute(
        [option, ...clientWords, place.database],
        input,
        translated(unpacked(counted()), translator),
        signal,
      ),
    );
    return { bytes, changes: translator.changes, ...(error === undefined ? {} : { error }) };
  } finally {
    clearInterval(timer);
  }
}

/** Returns the error of the client if a statement failed. `input`: what `statements` reads. */
async function execute(
  words: readonly string[],
  input: Readable,
  statements: Bytes,
  signal: AbortSignal,
): Promise<string | undefined> {
  const client = execa(sqlProgram, words, {
    stdin: 'pipe',
    stdout: 'ignore',
    reject: false,
    cancelSignal: signal,
    killSignal: 'SIGKILL',
  });
  // Otherwise, an idle standard input would keep this program waiting.
  void client.then(() => input.destroy());
  let fault: unknown;
  async function* whole(): Bytes {
    try {
      yield* statements;
    } catch (error) {
      fault = error;
      // At the end of its input, the client would also execute a statement that was cut off.
      client.kill('SIGKILL');
      await client;
      throw error;
    }
  }
  // If the client ends early, its own message says why.
  await pipeline(whole(), client.stdin).catch(() => undefined);
  const ending = await client;
  requireStarted(ending);
  signal.throwIfAborted();
  if (fault !== undefined && ending.isTerminated) throw fault;
  return ending.failed ? ending.stderr.trim() || ending.shortMessage : undefined;
}

async function sizeOf(path: string): Promise<number> {
  try {
    const found = await stat(path);
    if (!found.isFile()) throw new Error('it is not a file');
    return found.size;
  } catch (cause) {
    throw new MusterError('request-invalid', {
      what: `${path} cannot be read`,
      why: messageOf(cause),
      next: `ls -l ${path}`,
      cause,
    });
  }
}
