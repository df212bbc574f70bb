import { closeSync, openSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { execa, type ResultPromise } from 'execa';
import { copyPosition, loggedFile, loggedQuestion } from '../../roles/db/copy-position.ts';
import { dataDirectory, originPath, sqlSocket } from '../../roles/db/service.ts';
import { anySignal } from '../../roles/model/any-signal.ts';
import { type DebianRelease, debianReleases } from '../../roles/model/debian-releases.ts';
import { paths } from '../../roles/model/paths.ts';
import { writeAtomically } from './atomic-write.ts';
import { type Ending, howEnded } from './commands.ts';
import { programOptions } from './environment.ts';
import { readDebian } from './hardware/release.ts';
import { atNormalPriority } from './priority.ts';
import { removeTree } from './remove-tree.ts';

/** Serving requests has priority over copying data. */
export const lowPriority = ['nice', '-n', '10', 'ionice', '-c', '2', '-n', '7'] as const;

const log = `${paths.log}/backup.log`;
const upgradeLog = `${paths.log}/database-upgrade.log`;

/** mariadb-admin waits some seconds between two tries. A server that cannot start ends earlier. */
const upgradeStartTries = 60;

/**
 * Returns all data of this machine's database server as one stream. The server keeps running. The stream ends
 * with an error when it is incomplete.
 */
export function backupStream(signal: AbortSignal): ReadableStream {
  return Readable.toWeb(Readable.from(backupPieces(signal), { objectMode: false })) as ReadableStream;
}

/** The same as an iterator. */
export async function* backupPieces(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const notes = await mkdtemp(join(tmpdir(), 'muster-backup-'));
  const account = ['--user=root', `--socket=${sqlSocket}`];
  const words = ['--backup', '--stream=xbstream', '--target-dir=/tmp', `--extra-lsndir=${notes}`];
  try {
    // The program notes when it ended, in this time zone.
    yield* outputOf([...lowPriority, 'env', 'TZ=UTC', 'mariadb-backup', ...words, ...account], signal);
    const question = ['-N', '-e', loggedQuestion(await backupInfoIn(notes))];
    const logged = outputOf(['mariadb', '--no-defaults', ...account, ...question], signal);
    await writeFile(join(notes, loggedFile), logged);
    yield* outputOf(['mbstream', '-c', '-C', notes, loggedFile], signal);
  } finally {
    await removeTree(notes);
  }
}

/** The notes of mariadb-backup about its run. Their file has another name in each Debian release. */
export async function backupInfoIn(folder: string): Promise<string> {
  const name = (await readdir(folder)).find((one) => /^(xtrabackup|mariadb_backup)_info$/.test(one));
  return readFile(join(folder, name ?? 'mariadb_backup_info'), 'utf8');
}

/** The output of a program. Throws if the program fails. */
export async function* outputOf(
  argv: readonly [string, ...string[]],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const program = start(argv, signal);
  try {
    yield* program.stdout as AsyncIterable<Uint8Array>;
    await endWell(argv.join(' '), program);
  } finally {
    program.kill();
  }
}

/**
 * Starts a program that writes its messages to the log. The messages of the program before it are overwritten. The
 * caller writes its input and reads its output.
 */
function start(
  argv: readonly [string, ...string[]],
  signal?: AbortSignal,
): Promise<Ending> & Pick<ResultPromise, 'stdin' | 'stdout' | 'kill'> {
  const [program, ...args] = atNormalPriority(argv);
  const cancel = signal === undefined ? {} : { cancelSignal: signal };
  // execa takes any file descriptor, but its types name only the first few.
  const stderr = openSync(log, 'w', 0o640) as 2;
  try {
    return execa(program, args, { ...programOptions(), ...cancel, stderr, buffer: false });
  } finally {
    closeSync(stderr);
  }
}

async function endWell(name: string, ending: Promise<Ending>): Promise<void> {
  const result = await ending;
  if (result.failed) throw new Error(`${name} failed (${howEnded(result)}); see ${log}`);
}

/**
 * Folders that every server creates itself. They hold no user data. Hidden folders are not databases, and neither are those
 * that begin with #, such as `#binlog_cache_files` of MariaDB 11: in the folder of a database, this character is encoded.
 */
const ownFolders = new Set(['mysql', 'performance_schema', 'sys', 'lost+found']);

export const workFolder = join(dataDirectory, '.muster-clone');
/** The clone is complete, and the former data are being deleted. */
const replacingMark = '.replacing';
/** The former data are gone. */
const completeMark = '.complete';

/** The names of MariaDB's files differ between Debian releases. */
const debian = (): Promise<DebianRelease> => readDebian({ read: (path) => readFile(path, 'utf8') });

/** The folders in the data directory that hold user databases. */
export async function databasesOnDisk(): Promise<readonly string[]> {
  const found = await readdir(dataDirectory, { withFileTypes: true }).catch(() => []);
  return found
    .filter((one) => one.isDirectory() && !/^[.#]/.test(one.name) && !ownFolders.has(one.name))
    .map(({ name }) => name);
}

/**
 * Returns the origin of a clone that an earlier run completed but did not move into place. Undefined when
 * there is none.
 */
export async function completedClone(): Promise<string | undefined> {
  const read = (path: string): Promise<string | undefined> => readFile(path, 'utf8').catch(() => undefined);
  const complete = await read(join(workFolder, completeMark));
  // While the former data have their origin, none of them was deleted, and they may have been used since.
  if (complete !== undefined || (await read(originPath)) !== undefined) return complete;
  return read(join(workFolder, replacingMark));
}

/**
 * Unpacks a stream into an empty work folder beside the data. `onBytes` receives the size of each piece. `prepared`:
 * see prepared-backup.ts.
 */
export async function unpackClone(
  source: AsyncIterable<Uint8Array>,
  prepared: boolean,
  onBytes: (bytes: number) => void,
  signal: AbortSignal,
): Promise<void> {
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const piece of source) {
      onBytes(piece.length);
      yield piece;
    }
  }
  const unpack = prepared ? unpackPrepared : unpackBackup;
  await unpack(counted(), workFolder, signal);
}

/** Unpacks the stream of mariadb-backup into an empty folder. */
export function unpackBackup(
  source: AsyncIterable<Uint8Array>,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  return unpackWith(['mbstream', '-x', '-C', folder], source, folder, signal);
}

/** Unpacks a tar stream that may begin with empty blocks. It is read to its end, as the sender expects. */
function unpackPrepared(
  source: AsyncIterable<Uint8Array>,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  const argv = ['tar', '-x', '--ignore-zeros', '--no-same-owner', '-C', folder] as const;
  return unpackWith(argv, source, folder, signal);
}

async function unpackWith(
  argv: readonly [string, ...string[]],
  source: AsyncIterable<Uint8Array>,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  await removeTree(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const unpacking = start(argv, signal);
  await Promise.all([pipeline(source, unpacking.stdin, { signal }), endWell(argv[0], unpacking)]);
}

/** Makes the unpacked data consistent. */
export async function prepareClone(signal: AbortSignal): Promise<void> {
  await prepareFolder(workFolder, signal);
}

/** Makes a backup in a folder consistent. Only the release that made the backup can do this. */
export async function prepareFolder(folder: string, signal: AbortSignal): Promise<void> {
  const preparing = [...lowPriority, 'mariadb-backup', '--prepare', `--target-dir=${folder}`] as const;
  await endWell('mariadb-backup --prepare', start(preparing, signal));
  if (!(await startOnce(folder, [], signal)).failed) return;
  // A replica prepares transactions ahead of their turn. They are not part of the copy's position, and no server starts with
  // them (MDEV-36025). XA transactions of applications stay. MariaDB 11 ends with an error even if this has worked.
  await startOnce(folder, ['--tc-heuristic-recover=ROLLBACK'], signal);
  await endWell('mariadbd --bootstrap', startOnce(folder, [], signal));
}

/** Starts a server with the data of a folder, which ends at once. */
function startOnce(folder: string, words: readonly string[], signal: AbortSignal): Promise<Ending> {
  const common = ['--no-defaults', '--user=root', `--datadir=${folder}`, '--bootstrap'];
  const server = start(['mariadbd', ...common, ...words], signal);
  server.stdin?.end();
  return server;
}

/**
 * Upgrades the system tables of an unpacked copy from an older MariaDB. A server of its own does this before the copy
 * is used, because nothing may replicate meanwhile. It writes no binary log and accepts only local connections.
 */
export async function upgradeClone(signal: AbortSignal): Promise<void> {
  const socket = `--socket=${workFolder}/upgrade.sock`;
  const files = [
    `--datadir=${workFolder}`,
    `--pid-file=${workFolder}/upgrade.pid`,
    `--log-error=${upgradeLog}`,
  ];
  const words = ['--no-defaults', '--user=root', socket, '--skip-networking', ...files];
  const server = start(['mariadbd', ...words], signal);
  const gone = new AbortController();
  const ended = endWell('mariadbd', server).finally(() => gone.abort());
  const upgrade = async (): Promise<void> => {
    const client = anySignal([signal, gone.signal]);
    const wait = ['mariadb-admin', '--no-defaults', socket, `--wait=${upgradeStartTries}`, 'ping'] as const;
    await endWell('mariadb-admin ping', start(wait, client));
    const change = ['mariadb-upgrade', '--no-defaults', socket, '--upgrade-system-tables'] as const;
    await endWell('mariadb-upgrade', start(change, client));
  };
  const results = await Promise.allSettled([ended, upgrade().finally(() => server.kill())]);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** The replication position at which the unpacked copy was taken. */
export async function positionOfClone(): Promise<string> {
  return (await positionIn(workFolder)).position;
}

/** The replication position at which the backup in a folder was taken, and the binary log that follows it. */
export async function positionIn(
  folder: string,
): Promise<{ readonly position: string; readonly log: string }> {
  const known = new Set(Object.values(debianReleases).map(({ backupPositionFile }) => backupPositionFile));
  const names = await readdir(folder);
  const found = names.find((name) => known.has(name));
  const info = await readFile(join(folder, found ?? [...known].join(' or ')), 'utf8');
  const [log = '', , ...positions] = info.split('\t');
  // Copies of former versions do not have this file.
  const logged = names.includes(loggedFile) ? await readFile(join(folder, loggedFile), 'utf8') : '';
  return { log, position: copyPosition(positions.join(''), logged) };
}

/**
 * Replaces the former data of this machine by the clone, from here on also after an interruption: the former data lose
 * their origin, so no server starts with them. `origin` identifies the clone.
 */
export async function completeClone(origin: string): Promise<void> {
  await endWell('chown', start(['chown', '-R', 'mysql:mysql', workFolder]));
  const { upgradeMark } = await debian();
  // Without this file, Debian's scripts treat the data as data of an older release, and change them while
  // they are replicated.
  await copyFile(join(dataDirectory, upgradeMark), join(workFolder, upgradeMark)).catch(() => undefined);
  await writeFile(join(workFolder, replacingMark), origin, { mode: 0o644 });
  // Otherwise a power loss could take both the clone and the former data.
  await endWell('sync', start(['sync', '--file-system', workFolder]));
  await rm(originPath, { force: true });
}

/** Moves a completed clone into place. After an interruption at any point it can be called again. */
export async function settleClone(origin: string): Promise<void> {
  const names = await readdir(workFolder);
  if (names.includes(replacingMark)) {
    for (const name of await readdir(dataDirectory)) {
      const path = join(dataDirectory, name);
      if (path !== workFolder) await removeTree(path);
    }
    await rename(join(workFolder, replacingMark), join(workFolder, completeMark));
  }
  for (const name of names) {
    if (name !== completeMark && name !== replacingMark)
      await rename(join(workFolder, name), join(dataDirectory, name));
  }
  // With an empty file after a power loss, the clone would count as the data of a stranger.
  await writeAtomically(originPath, origin, 0o644, undefined);
  await removeTree(workFolder);
}
