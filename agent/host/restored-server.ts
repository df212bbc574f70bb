import { chmod, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { applyFrom } from '../../roles/db/relay-log.ts';
import { dataDirectory } from '../../roles/db/service.ts';
import { anySignal } from '../../roles/model/any-signal.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { paths } from '../../roles/model/paths.ts';
import {
  backupInfoIn,
  completeClone,
  positionIn,
  prepareFolder,
  settleClone,
  unpackBackup,
  workFolder,
} from './backup.ts';
import { startLogged } from './commands.ts';
import { requireCopySpace } from './copy-space.ts';
import { programOptions } from './environment.ts';
import { ifThere } from './refusal.ts';
import { removeTree } from './remove-tree.ts';
import { prepareReplay } from './replay-logs.ts';
import { prepareLog } from './services/service-log.ts';
import { background, runLong } from './streams.ts';

/** Beside the live data, because a database often has a disk of its own. */
export const restoreFolder = join(dataDirectory, '.muster-restore');
/** The binary logs are restored here, below their former path. */
export const restoredLogs = join(restoreFolder, 'logs');
export const restoredSocket = join(restoreFolder, 'server.sock');
const relayFolder = join(restoredLogs, dataDirectory);
const data = join(restoreFolder, 'data');
const momentFile = join(restoreFolder, 'moment');
const serverLog = `${paths.log}/restored-database.log`;

/** MariaDB's programs read no configuration, because that of this machine belongs to the live server. */
export const client = ['--no-defaults', `--socket=${restoredSocket}`];

/** mariadb-admin waits some seconds between two tries. A server that cannot start ends earlier. */
const startTries = 60;

/** MariaDB accepts no larger row. */
export const largestPacket = '--max-allowed-packet=1G';

/** A replica skips transactions with its own number. No node has this one: see roles/db/server-id.ts. */
const serverId = 4_096;

/** What a restored copy contains: everything up to a transaction, which was the last one at a moment. */
export interface RestoredCopy {
  readonly position: string;
  /** The binary log of the copied server that continues the data. */
  readonly log: string;
  readonly endedAt: Date;
}

/**
 * Unpacks a copy of all databases beside the live ones and makes it consistent. It replaces an earlier one. Throws
 * `not-allowed` if the disk has no space for it.
 */
export async function unpackRestored(
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<RestoredCopy> {
  await dropRestored(signal);
  await requireCopySpace(dataDirectory, (free, needed) => ({
    what: `the databases were not restored: ${dataDirectory} has ${free} MiB free, and the copy needs ${needed} MiB`,
    why: 'they are first restored beside the live databases',
    next: `df -h ${dataDirectory}; free some space, then run the same command again`,
  }));
  await unpackBackup(source, data, signal);
  await prepareFolder(data, signal);
  return { ...(await positionIn(data)), endedAt: await endOf(data) };
}

async function endOf(folder: string): Promise<Date> {
  const [, day, time] = /^end_time = (\S+) (\S+)$/m.exec(await backupInfoIn(folder)) ?? [];
  return new Date(`${day}T${time}Z`);
}

/** Starts a server for the restored copy. Only root on this machine reaches it. It continues when the agent ends. */
export async function startRestored(signal: AbortSignal): Promise<void> {
  await runLong(['chown', '-R', 'mysql:mysql', restoreFolder], { signal });
  await chmod(restoreFolder, 0o700);
  await prepareLog(serverLog);
  const files = [`--datadir=${data}`, `--socket=${restoredSocket}`, `--pid-file=${restoreFolder}/server.pid`];
  const words = [
    '--no-defaults',
    '--user=mysql',
    '--skip-networking',
    '--event-scheduler=OFF',
    `--server-id=${serverId}`,
    `--relay-log=${relayFolder}/binlog`,
    largestPacket,
  ];
  const server = startLogged([...background, 'mariadbd', ...words, ...files], serverLog, programOptions());
  const gone = new AbortController();
  void server.then(() => gone.abort());
  const wait = ['mariadb-admin', ...client, `--wait=${startTries}`, 'ping'] as const;
  await runLong(wait, { signal: anySignal([signal, gone.signal]) });
}

/**
 * Repeats the transactions after a position, up to a moment: see `prepareReplay`. The server reads the logs itself, as a
 * replica does. With `mariadb-binlog | mariadb`, an application could hide statements for root in a comment of its
 * procedure, because client and server do not agree where a comment ends. Returns the moment that the logs reach.
 * Throws `command-failed`.
 */
export async function applyLogs(
  position: string,
  end: string | undefined,
  to: Date,
  signal: AbortSignal,
): Promise<Date> {
  const replay = await prepareReplay(relayFolder, position, end, to);
  if (replay !== undefined) {
    const run = (...statements: readonly string[]): Promise<string> =>
      runLong(['mariadb', ...client, '--vertical', '-e', statements.join('; ')], { signal });
    await runLong(['chown', '-R', 'mysql:mysql', restoredLogs], { signal });
    await run(...applyFrom(replay, true));
    const look = [`SELECT MASTER_GTID_WAIT('${replay.lastGtid}', 2) AS waits`, 'SHOW SLAVE STATUS'];
    for (let said = await run(...look); !/^waits: 0$/m.test(said); said = await run(...look))
      if (!/Slave_SQL_Running: Yes$/m.test(said)) throw notApplied(said);
    await run('STOP SLAVE', 'RESET SLAVE ALL');
  }
  await rm(restoredLogs, { recursive: true, force: true });
  return replay?.endsAt ?? to;
}

function notApplied(status: string): MusterError {
  return new MusterError('command-failed', {
    what: 'the restored server could not repeat the binary logs',
    why: /Last_SQL_Error: (.*)/.exec(status)?.[1] ?? 'it has stopped',
    next: `less ${serverLog}`,
  });
}

/** Reads every table and index of the restored copy. Throws `command-failed`, which names the damaged tables. */
export async function checkRestored(signal: AbortSignal): Promise<void> {
  const printed = await runLong(['mariadb-check', ...client, '--all-databases', '--silent'], { signal });
  const damaged = [...printed.matchAll(/^(\S+\..*)\n(?:note.*\n)*(?:error|warning)\s*: (.*)/gim)];
  if (!/^\s*(error|warning)/im.test(printed)) return;
  throw new MusterError('command-failed', {
    what: `restored tables are damaged (${damaged.map(([, table]) => table).join(', ')})`,
    why: damaged[0]?.[2] ?? printed.trim(),
    next: 'muster db shell, and CHECK TABLE for each of them; then muster backup now; muster backup verify',
  });
}

/** Notes that the restored copy is complete, and has the data of this moment. */
export async function markRestored(moment: Date): Promise<void> {
  await writeFile(momentFile, moment.toISOString());
}

/** The moment of the restored copy, in ISO 8601. Undefined if there is none, or if its restore has not ended well. */
export function restoredMoment(): Promise<string | undefined> {
  return ifThere(() => readFile(momentFile, 'utf8'));
}

/**
 * Makes the restored copy the data of this machine and deletes the former data. The live server must be stopped. Its
 * transactions are numbered from the beginning again, because the binary logs of the former server are gone.
 */
export async function adoptRestored(clusterId: string, signal: AbortSignal): Promise<void> {
  await runLong(['mariadb', ...client, '-e', "SET GLOBAL gtid_slave_pos = ''"], { signal });
  await runLong(['mariadb-admin', ...client, 'shutdown'], { signal });
  await removeTree(workFolder);
  await rename(data, workFolder);
  const origin = `${clusterId}\n`;
  await completeClone(origin);
  await settleClone(origin);
}

/** Ends the server of the restored copy and deletes the copy. */
export async function dropRestored(signal: AbortSignal): Promise<void> {
  if ((await stat(restoredSocket).catch(() => undefined)) !== undefined) {
    // The server may be gone since the machine started again.
    await runLong(['mariadb-admin', ...client, 'shutdown'], { signal }).catch(() => undefined);
  }
  await removeTree(restoreFolder);
}

/** How long ago the restored copy was begun, in milliseconds. Undefined if there is none. */
export async function restoredAgeMs(now: Date): Promise<number | undefined> {
  const found = await stat(restoreFolder).catch(() => undefined);
  return found === undefined ? undefined : now.getTime() - found.birthtimeMs;
}

/** When the oldest binary log of this machine was begun. Undefined without logs. */
export async function oldestLog(): Promise<Date | undefined> {
  const names = (await readdir(dataDirectory)).filter((name) => /^binlog\.\d+$/.test(name)).sort();
  return names[0] === undefined ? undefined : (await stat(join(dataDirectory, names[0]))).birthtime;
}
