import type { BackupRequest, BackupTask } from '../../coordinator/protocol/backups.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { Clock } from '../../roles/model/ports.ts';

/** What messages call each task. */
export const taskNames: Readonly<Record<BackupRequest['does'], string>> = {
  copy: 'the backup',
  verify: 'the check of the last backup',
  restore: 'the restore',
  replace: 'the replacement of a database',
  credentials: 'the change of the credentials',
};

/** Runs one task at a time, and keeps the state of the last one. */
export class TaskSlot {
  readonly #clock: Clock;
  #last: BackupTask | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  last(): BackupTask | undefined {
    return this.#last;
  }

  /** Sets the state of a task that an earlier agent has run. */
  recall(last: BackupTask): void {
    this.#last = last;
  }

  /**
   * Starts a task. It returns a sentence about its result. The promise resolves when the task has ended, also with an
   * error. Throws `not-allowed` at once while another task runs.
   */
  run(what: string, work: () => Promise<string>): Promise<void> {
    if (this.#last?.state === 'running') throw busy(this.#last.what);
    const task = { what, startedAt: this.#clock.now().toISOString() };
    this.#last = { ...task, state: 'running', sentence: `${what} is in progress` };
    return work().then(
      (sentence) => {
        this.#last = { ...task, state: 'done', sentence };
      },
      (error: unknown) => {
        const advice = error instanceof MusterError ? { next: error.next } : {};
        this.#last = { ...task, state: 'failed', sentence: reasonOf(error), ...advice };
      },
    );
  }
}

/** The message and the reason of an error in one sentence. */
export function reasonOf(error: unknown): string {
  return error instanceof MusterError ? `${error.message}: ${error.why}` : messageOf(error);
}

function busy(what: string): MusterError {
  return new MusterError('not-allowed', {
    what: 'nothing was started',
    why: `${what} is still in progress`,
    next: 'muster backup ls; then run the same command again',
  });
}
