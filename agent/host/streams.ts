import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { MusterError } from '../../roles/model/errors.ts';
import { lowPriority } from './backup.ts';
import { howEnded } from './commands.ts';
import { type ProgramOptions, programOptions } from './environment.ts';
import { atNormalPriority } from './priority.ts';

type Argv = readonly [string, ...string[]];
type Source = AsyncIterable<Uint8Array>;

interface StreamOptions {
  readonly signal: AbortSignal;
  readonly environment?: Readonly<Record<string, string>>;
  /** For `runLong`: this exit code is a success if all error messages are such lines. */
  readonly harmless?: { readonly exitCode: number; readonly line: RegExp };
}

/**
 * These programs copy data for minutes or hours. Serving requests has priority. Without choom, they would inherit the
 * protection of the agent when memory runs out.
 */
export const background = ['choom', '-n', '500', '--', ...lowPriority] as const;

function optionsOf({
  signal,
  environment,
}: StreamOptions): ProgramOptions & { readonly cancelSignal: AbortSignal } {
  return { ...programOptions(undefined, environment), cancelSignal: signal };
}

/** The program and the arguments that run a command in the background. */
export function inBackground(argv: Argv): [string, string[]] {
  const [program, ...args] = atNormalPriority([...background, ...argv]);
  return [program, args];
}

/**
 * Runs a program that reads a stream. Returns what it prints. If the stream fails, the program is killed, so that it does
 * not take the part for the whole. Throws `command-failed`.
 */
export async function feed(argv: Argv, source: Source, options: StreamOptions): Promise<string> {
  const program = execa(...inBackground(argv), { ...optionsOf(options), stdin: 'pipe' });
  let fault: unknown;
  async function* whole(): AsyncGenerator<Uint8Array> {
    try {
      yield* source;
    } catch (error) {
      fault = error;
      program.kill('SIGKILL');
      await program;
      throw error;
    }
  }
  // If the program ends early, its own message says why.
  await pipeline(Readable.from(whole()), program.stdin).catch(() => undefined);
  const result = await program;
  // Otherwise the program has ended first, and the fault is only the broken pipe.
  if (fault !== undefined && result.isTerminated) throw fault;
  if (result.failed) throw failed(argv, result.stderr, howEnded(result));
  return result.stdout;
}

/** Runs a program without a time limit. Returns what it prints. Throws `command-failed`. */
export async function runLong(argv: Argv, options: StreamOptions): Promise<string> {
  const result = await execa(...inBackground(argv), { ...optionsOf(options), stdin: 'ignore' });
  const { exitCode = 0, line } = options.harmless ?? {};
  const errors = result.stderr.split('\n').filter((one) => one !== '' && line?.test(one) !== true);
  const isHarmless = result.exitCode === exitCode && errors.length === 0;
  if (result.failed && !isHarmless) throw failed(argv, errors.join('\n'), howEnded(result));
  return result.stdout;
}

/** The output of a program as a stream. The stream fails with `command-failed` if the program does. */
export async function* streamOf(argv: Argv, options: StreamOptions): AsyncGenerator<Uint8Array> {
  const buffer = { stdout: false, stderr: true } as const;
  const program = execa(...inBackground(argv), { ...optionsOf(options), stdin: 'ignore', buffer });
  try {
    yield* program.stdout as AsyncIterable<Uint8Array>;
    const result = await program;
    if (result.failed) throw failed(argv, result.stderr, howEnded(result));
  } finally {
    program.kill();
  }
}

function failed([program, verb = '']: Argv, errors: string, ending: string): MusterError {
  const lines = errors.split('\n').map((line) => line.trim());
  const why =
    lines.find((line) => /^(Fatal|ERROR|error:)/.test(line)) ?? lines.findLast((line) => line !== '');
  // restic 0.14 may name the cause only while it repeats a request.
  const cause = lines
    .findLast((line) => line.includes('returned error, retrying'))
    ?.split(': ')
    .at(-1);
  const before = cause === undefined || why?.includes(cause) === true ? '' : `; before that: ${cause}`;
  return new MusterError('command-failed', {
    what: `${program} ${verb} failed`,
    why: `${why ?? ending}${before}`,
    next: 'df -h, then run the same command again',
  });
}
