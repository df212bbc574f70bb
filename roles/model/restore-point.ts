import type { Clock } from './ports.ts';

const secondMs = 1_000;

/** The first moment that a restore can name and that includes all writes until `at`. The binary logs have whole seconds. */
export function restorePoint(at: Date): Date {
  return new Date(Math.ceil(at.getTime() / secondMs) * secondMs);
}

/** Waits until a restore to `point` leaves out new writes. Waits a second at most, also if another node's clock is ahead. */
export async function passRestorePoint(clock: Clock, point: Date, signal: AbortSignal): Promise<void> {
  const waitMs = Math.min(secondMs, point.getTime() - clock.now().getTime());
  if (waitMs > 0) await clock.sleep(waitMs, signal);
}
