import type { Clock } from '../../roles/model/ports.ts';

const longestWaitMs = 1_000;

/** Waits until a restore to `point` leaves out new writes. Waits a second at most, also if another node's clock is ahead. */
export async function passRestorePoint(clock: Clock, point: Date, signal: AbortSignal): Promise<void> {
  const waitMs = Math.min(longestWaitMs, point.getTime() - clock.now().getTime());
  if (waitMs > 0) await clock.sleep(waitMs, signal);
}
