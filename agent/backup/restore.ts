import { logsBetween, restoreSources } from '../../coordinator/decide/backups.ts';
import type { Copy } from '../../coordinator/protocol/backups.ts';
import { dataDirectory } from '../../roles/db/service.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { dumpFile, extractFiles, type Repository } from '../host/restic.ts';
import { applyLogs, restoredLogs, startRestored, unpackRestored } from '../host/restored-server.ts';
import { databasesFile } from './copy.ts';

/**
 * Restores all databases of a moment in a server of their own, beside the live one. Returns the moment that was reached:
 * an earlier one if no log goes further. Throws `not-found` if there is no copy from before that moment.
 */
export async function restoreDatabases(
  repository: Repository,
  copies: readonly Copy[],
  to: Date,
  signal: AbortSignal,
): Promise<Date> {
  for (const { databases, log } of restoreSources(copies, to)) {
    const data = dumpFile(repository, databases.id, databasesFile, signal);
    const { position, endedAt, log: first } = await unpackRestored(data, signal);
    if (endedAt > to) continue;
    await startRestored(signal);
    if (log === undefined) return endedAt;
    // The names of the logs differ between nodes.
    const names = log.node === databases.node ? logsBetween(first, log.end) : ['binlog.*'];
    const patterns = names.map((name) => `${dataDirectory}/${name}`);
    await extractFiles(repository, { copy: log.id, patterns, to: restoredLogs }, signal);
    const applied = await applyLogs(position, log.end, to, signal);
    const reachedMs = Math.min(applied.getTime(), new Date(log.at).getTime());
    return new Date(Math.max(reachedMs, endedAt.getTime()));
  }
  const [first] = copies.flatMap(({ kind, at }) => (kind === 'databases' ? [at] : [])).sort();
  throw new MusterError('not-found', {
    what: `there is no backup of ${to.toISOString()}`,
    why:
      first === undefined
        ? `${repository.target} has none`
        : `the first one in ${repository.target} began at ${first}`,
    next: 'choose a later time; or, for a backup at a former target, set backup.target to it first',
  });
}
