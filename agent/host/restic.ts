import * as z from 'zod';
import { MusterError } from '../../roles/model/errors.ts';
import { paths } from '../../roles/model/paths.ts';
import { jsonOf } from '../../roles/model/text.ts';
import { feed, runLong, streamOf } from './streams.ts';

/** Where restic stores its encrypted copies, and the password for them. */
export interface Repository {
  readonly target: string;
  readonly password: string;
  /** Credentials for the target, such as `AWS_ACCESS_KEY_ID`. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** A copy as restic lists it. */
const Listed = z.object({
  id: z.string(),
  time: z.string(),
  hostname: z.string(),
  tags: z.array(z.string()).default([]),
});
export type Listed = z.infer<typeof Listed>;

/** The password is in the environment, which only root can read. Arguments are visible to every user. */
function environmentOf({ target, password, environment }: Repository): Readonly<Record<string, string>> {
  return {
    ...environment,
    RESTIC_REPOSITORY: target,
    RESTIC_PASSWORD: password,
    RESTIC_CACHE_DIR: `${paths.state}/restic-cache`,
    // With this feature, restic 0.18 (Debian 13) repeats a failing request for 15 minutes before it names the cause.
    // Without it, restic gives up after about a minute, like 0.14. muster repeats the copy itself.
    RESTIC_FEATURES: 'backend-error-redesign=false',
    // restic reads and prints times in this zone.
    TZ: 'UTC',
  };
}

/** ssh gives up after three such questions without an answer. */
const sshAliveSeconds = 20;

/**
 * The arguments of restic with which ssh notices that an SFTP server has lost power. It would wait for two hours. restic 0.14 takes
 * only a whole command, and splits it into words. So a target with unusual characters gets none.
 */
export function sshOptions(target: string): readonly string[] {
  const [, plain, url] =
    /^sftp:(?:(\w[\w.@-]*):|(\/\/\w[\w.-]*(?:@\w[\w.-]*)?(?::\d+)?)\/)/.exec(target) ?? [];
  const destination = url === undefined ? plain : `ssh:${url}`;
  if (destination === undefined) return [];
  return [`--option=sftp.command=ssh -oServerAliveInterval=${sshAliveSeconds} ${destination} -s sftp`];
}

/** restic has made the copy, without files that were deleted meanwhile, and without paths that Linux cannot open. */
const harmless = {
  exitCode: 3,
  line: /^(?!Fatal).*(no such file or directory|file name too long|does not exist, skipping|at least one source file could not be read)$/,
};

/** The `command-failed` of a restic that did nothing, because another one has locked the repository. */
export class LockedError extends MusterError {
  constructor(what: string) {
    super('command-failed', {
      what,
      why: 'another restic has locked the backups; it still runs, or its machine has failed',
      next: 'muster docs operations, section "The backups are locked"',
    });
  }
}

/** Runs restic. Returns what it prints. With `source`, restic stores these data. Throws `command-failed`. */
export function runRestic(
  repository: Repository,
  words: readonly string[],
  signal: AbortSignal,
  source?: AsyncIterable<Uint8Array>,
): Promise<string> {
  const options = { signal, environment: environmentOf(repository), harmless };
  const argv = ['restic', ...words, ...sshOptions(repository.target)] as const;
  const running = source === undefined ? runLong(argv, options) : feed(argv, source, options);
  return running.catch((error: unknown) => {
    throw withAdvice(error, repository);
  });
}

function withAdvice(error: unknown, { target }: Repository): unknown {
  if (!(error instanceof MusterError)) return error;
  if (/already locked|remove stale locks/.test(error.why)) return new LockedError(error.message);
  const advice = [
    [/"ssh": executable file not found/, 'on each voter: apt-get install openssh-client'],
    [/wrong password/, 'use the password that muster backup key printed'],
    [
      /sftp session|ssh command/,
      `on each voter, this must work without a question: ssh ${target.split(':')[1] ?? ''}`,
    ],
    [/unable to open|create repository/, `check the target ${target}, and its credentials`],
  ] as const;
  const [, next] = advice.find(([cause]) => cause.test(error.why)) ?? [];
  return next === undefined
    ? error
    : new MusterError(error.code, { what: error.message, why: error.why, next });
}

/** Removes the locks of ended programs of this machine, and all that were not renewed for 30 minutes. Throws `command-failed`. */
export async function removeStaleLocks(repository: Repository, signal: AbortSignal): Promise<void> {
  await runRestic(repository, ['unlock', '--quiet'], signal);
}

const Lock = z.object({ hostname: z.string() });

/**
 * Removes the locks that programs on these hosts have taken. The target must be a folder. restic itself can only remove all
 * locks. Throws `command-failed`.
 */
export async function removeLocksOf(
  repository: Repository,
  hosts: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const listed = await runRestic(repository, ['list', 'locks', '--no-lock'], signal);
  for (const id of listed.match(/^[0-9a-f]{64}$/gm) ?? []) {
    // A running restic may have removed its lock meanwhile.
    const text = await runRestic(repository, ['cat', 'lock', id, '--no-lock'], signal).catch(() => '');
    const lock = Lock.safeParse(jsonOf(text));
    if (lock.success && hosts.includes(lock.data.hostname))
      await runLong(['rm', '-f', `${repository.target}/locks/${id}`], { signal });
  }
}

/** Writes files of a copy below the folder `to`. The lock of a lost machine does not prevent it. Throws `command-failed`. */
export async function extractFiles(
  repository: Repository,
  {
    copy,
    patterns,
    to,
  }: { readonly copy: string; readonly patterns: readonly string[]; readonly to: string },
  signal: AbortSignal,
): Promise<void> {
  const include = patterns.flatMap((pattern) => ['--include', pattern]);
  await runRestic(repository, ['restore', '--no-lock', copy, '--target', to, ...include], signal);
}

/** The content of one file in a copy, as a stream. The lock of a lost machine does not prevent it. */
export function dumpFile(
  repository: Repository,
  copy: string,
  path: string,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  return streamOf(['restic', 'dump', '--no-lock', copy, path, ...sshOptions(repository.target)], {
    signal,
    environment: environmentOf(repository),
  });
}

/** Lists all copies. Throws `command-failed`. */
export async function listCopies(repository: Repository, signal: AbortSignal): Promise<readonly Listed[]> {
  const listed = await runRestic(repository, ['snapshots', '--json', '--no-lock'], signal);
  return z.array(Listed).parse(JSON.parse(listed) ?? []);
}

/** Creates the repository if there is none. Throws `command-failed`. */
export async function openRepository(repository: Repository, signal: AbortSignal): Promise<void> {
  await listCopies(repository, signal).catch(async (error: unknown) => {
    await runRestic(repository, ['init'], signal).catch((refusal: unknown) => {
      // If there is a repository, or no connection to it, the first error is the real one.
      throw refusal instanceof MusterError && !/already|sftp session/.test(refusal.why) ? refusal : error;
    });
  });
}
