import * as z from 'zod';
import { keptCopies, spareLogs } from '../../coordinator/decide/backups.ts';
import { dataDirectory } from '../../roles/db/service.ts';
import { type BackupSettings, innerTarget } from '../../roles/model/backup.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Questions, Sql } from '../../roles/model/ports.ts';
import { backupPieces } from '../host/backup.ts';
import { requireCopySpace } from '../host/copy-space.ts';
import { staysMounted } from '../host/mounts.ts';
import { listCopies, type Repository, runRestic } from '../host/restic.ts';
import { oldestLog } from '../host/restored-server.ts';
import { copiesIn, requireCommonFiles } from './repository.ts';

/** What a new machine needs to become the same cluster: its identity, its authority and its decisions. */
export const clusterState = [paths.nodeConfig, paths.identity, paths.pki, paths.decisions];

/** The name of the databases in a copy: one stream of mariadb-backup. */
export const databasesFile = '/databases.xbstream';

export interface CopyParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly sql: Sql;
  readonly questions: Questions;
  readonly signal: AbortSignal;
}

/** restic reads a binary log again from its start when the log has grown. */
const longestLogBytes = 64 * 1024 * 1024;
const sqlMs = 10_000;

const LogPosition = z.object({ File: z.string(), Position: z.coerce.number() });

/** Copies all databases. */
export async function copyDatabases({ self, signal }: CopyParts, repository: Repository): Promise<void> {
  // The common files must not become full because of their own backups.
  if (repository.target === innerTarget) {
    await requireCopySpace(paths.shared, (free, needed) => ({
      what: `the common files have ${free} MiB free, and a backup needs up to ${needed} MiB`,
      why: 'the backups are stored there',
      next: 'muster settings set backup.target=TARGET, to store them elsewhere',
    }));
  }
  const words = ['--tag', 'databases', '--stdin', '--stdin-filename', databasesFile.slice(1)];
  await runRestic(repository, ['backup', '--quiet', '--host', self, ...words], signal, backupPieces(signal));
}

/**
 * Copies the common files and the releases. Throws `files-unreachable` unless the same mount was there all the time: restic
 * takes the files of a lost mount for deleted ones.
 */
export async function copyFiles(
  { self, questions, signal }: CopyParts,
  repository: Repository,
): Promise<void> {
  await requireCommonFiles(questions);
  // Unpacked releases are made again from their archives.
  const rest = ['releases', 'sessions'].map((name) => `${paths.applications}/*/${name}`);
  const left = [innerTarget, ...rest].flatMap((path) => ['--exclude', path]);
  const folders = [paths.shared, paths.applications];
  const words = ['--host', self, '--tag', 'files', ...left, ...folders];
  if (await staysMounted(paths.shared, () => runRestic(repository, ['backup', '--quiet', ...words], signal)))
    return;
  throw new MusterError('files-unreachable', {
    what: 'the backup of the files may be incomplete',
    why: 'the common files were unmounted meanwhile',
    next: 'muster backup now',
  });
}

/** Copies the binary logs, the decisions and the keys. Only new data are transferred. */
export async function copyLog(parts: CopyParts, repository: Repository): Promise<void> {
  const { self, clock, sql, signal } = parts;
  const now = clock.now();
  // The log may grow while restic reads it. Up to this position, its transactions are complete.
  const [[row] = []] = await sql.run(['SHOW MASTER STATUS'], sqlMs);
  const { File, Position } = LogPosition.parse(row);
  const since = (await oldestLog()) ?? now;
  const tags = ['log', `since=${since.toISOString()}`, `end=${File}:${String(Position)}`];
  const time = now.toISOString().slice(0, 19).replace('T', ' ');
  const words = [
    'backup',
    '--quiet',
    '--host',
    self,
    '--time',
    time,
    ...tags.flatMap((tag) => ['--tag', tag]),
  ];
  const only = [`${dataDirectory}/*`, `!${dataDirectory}/binlog.*`].flatMap((path) => ['--exclude', path]);
  await runRestic(repository, [...words, ...only, dataDirectory, ...clusterState], signal);
  if (Position > longestLogBytes) await sql.run(['FLUSH LOCAL BINARY LOGS'], sqlMs);
}

/** Deletes the copies that are no longer kept. `prune`: also frees their space, which takes longer. */
export async function forgetCopies(
  { signal }: CopyParts,
  repository: Repository,
  settings: BackupSettings,
  prune: boolean,
): Promise<void> {
  for (const words of keptCopies(settings))
    await runRestic(repository, ['forget', '--quiet', ...words], signal);
  const spare = spareLogs(copiesIn(await listCopies(repository, signal)), settings);
  if (spare.length > 0) await runRestic(repository, ['forget', '--quiet', ...spare], signal);
  if (prune) await runRestic(repository, ['prune', '--quiet'], signal);
}
