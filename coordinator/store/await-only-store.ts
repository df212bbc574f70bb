import type { Clock } from '../../roles/model/ports.ts';
import type { DecisionSource } from './source.ts';

/** systemd gives etcd 5 s to stop, and an election takes up to 4 s. A node that forwards a command waits for 20 s. */
const restartMs = 15_000;

/** A refused connection on the same machine costs almost nothing. */
const pauseMs = 250;

/**
 * Waits for the etcd of the only voter. It restarts when the second voter is added, and no other node can carry out a
 * command meanwhile. Returns whether it answers again. Returns false at once if there are other voters.
 */
export async function awaitOnlyStore(
  source: Pick<DecisionSource, 'voters' | 'refresh' | 'answers'>,
  clock: Clock,
): Promise<boolean> {
  if (source.voters().length > 0) return false;
  const endMs = clock.monotonicMs() + restartMs;
  while (clock.monotonicMs() < endMs) {
    await source.refresh();
    if (source.answers()) return true;
    await clock.sleep(pauseMs);
  }
  return false;
}
