import { setTimeout as pause } from 'node:timers/promises';

import { recentPace, scaled } from '../core/pace.ts';

/** How long to wait for something, and how often to check it. */
export interface WaitOptions {
  /** On an idle host. A slower host gets more time, see core/pace.ts. */
  readonly deadlineMs: number;
  readonly everyMs?: number;
}

const EVERY_MS = 200;
const MAX_RESULT_CHARACTERS = 2000;

const describeResult = (value: unknown): string => {
  if (value instanceof Error) return `Last error: ${value.message}`;
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `Last result: ${text ?? 'undefined'}`;
};

/**
 * Calls `check` until it succeeds, and returns its result. undefined, false or an error means "not yet". After the
 * deadline, throws with the description, the time and the last result.
 */
export const eventually = async <T>(
  what: string,
  check: () => Promise<T | undefined | false>,
  options: WaitOptions,
): Promise<T> => {
  const begun = performance.now();
  let last: unknown;
  for (;;) {
    try {
      const result = await check();
      if (result !== undefined && result !== false) return result;
      // The last result with a message is more useful than undefined.
      if (last === undefined || result === false) last = result;
    } catch (error) {
      last = error;
    }
    const waitedMs = performance.now() - begun;
    // The host may have become slower since the last measurement.
    if (waitedMs >= scaled(options.deadlineMs)) await recentPace();
    if (waitedMs >= scaled(options.deadlineMs)) {
      throw new Error(
        `Waited ${(waitedMs / 1000).toFixed(1)} s, but this did not happen: ${what}. ${describeResult(last).slice(0, MAX_RESULT_CHARACTERS)}`,
      );
    }
    await pause(options.everyMs ?? EVERY_MS);
  }
};
