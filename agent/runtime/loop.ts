import { anySignal } from '../../roles/model/any-signal.ts';
import type { Clock, Random } from '../../roles/model/ports.ts';

export interface LoopParts {
  readonly clock: Clock;
  readonly random: Random;
  /**
   * The pause between the end of one run and the start of the next. It varies by ±10 %, so that loops do not
   * run at the same moment. A function is called after each run.
   */
  readonly periodMs: number | (() => number);
  readonly signal: AbortSignal;
  /** One run. If it returns true, the next one starts at once. */
  readonly run: () => Promise<boolean>;
  /** Called when a run throws. The loop continues. */
  readonly onError: (error: unknown) => Promise<void>;
}

/** A task that runs again and again, never twice at the same time. */
export interface Loop {
  /** Ends the pause now. During a run, it requests another run directly after it. */
  wake(): void;
  /** Resolves when the signal has aborted and the current run has ended. */
  readonly ended: Promise<void>;
}

const jitter = 0.1;

export function startLoop(parts: LoopParts): Loop {
  let woken = new AbortController();
  async function go(): Promise<void> {
    while (!parts.signal.aborted) {
      woken = new AbortController();
      const again = await parts.run().catch(async (error: unknown) => {
        await parts.onError(error);
        return false;
      });
      if (again) continue;
      const periodMs = typeof parts.periodMs === 'number' ? parts.periodMs : parts.periodMs();
      const pause = periodMs * (1 - jitter + 2 * jitter * parts.random.next());
      await parts.clock.sleep(pause, anySignal([parts.signal, woken.signal]));
    }
  }
  // The first run starts after the caller has received the loop.
  return { wake: () => woken.abort(), ended: Promise.resolve().then(go) };
}
