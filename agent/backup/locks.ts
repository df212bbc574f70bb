import { canBackUp, hostsWithoutBackups } from '../../coordinator/decide/backups.ts';
import type { Clock } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import { LockedError, type Repository, removeLocksOf, removeStaleLocks } from '../host/restic.ts';
import { type RepositoryParts, repositoryOf } from './repository.ts';

/** A machine that returns removes its lock in the first or second of its turns, which are a minute apart. */
const longestWaitMs = 3 * 60_000;
const betweenTriesMs = 10_000;

/**
 * Runs a task, and repeats it while another machine has locked the backups. That is usually the node that made them until
 * now. Throws the error of the task after three minutes. restic has `--retry-lock` only from 0.16 on; Debian 12 has 0.14.
 */
export async function whenUnlocked(
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
  task: () => Promise<void>,
): Promise<void> {
  const endMs = clock.monotonicMs() + longestWaitMs;
  for (;;) {
    try {
      return await task();
    } catch (error) {
      if (!(error instanceof LockedError) || signal.aborted || clock.monotonicMs() >= endMs) throw error;
    }
    await clock.sleep(betweenTriesMs, signal);
  }
}

/**
 * Removes the locks that this machine has left, for example in a power loss, while another node makes the backups. That
 * node would have to wait for 30 minutes. Returns false if it is not possible now. Never throws.
 */
export async function removeOwnLocks(
  parts: RepositoryParts & { readonly signal: AbortSignal },
  view: View | undefined,
): Promise<boolean> {
  if (view === undefined || !canBackUp(view)) return false;
  try {
    await removeStaleLocks(await repositoryOf(parts, view), parts.signal);
    return true;
  } catch {
    // The node that makes the backups reports what is wrong with the target.
    return false;
  }
}

/**
 * Removes unused locks. A killed agent on this machine may have left one. Another node leaves its lock if it unmounts the
 * common files while restic runs. Throws `command-failed`.
 */
export async function removeUnusedLocks(
  repository: Repository,
  view: View,
  signal: AbortSignal,
): Promise<void> {
  await removeStaleLocks(repository, signal);
  const hosts = hostsWithoutBackups(view);
  if (hosts.length > 0) await removeLocksOf(repository, hosts, signal);
}
