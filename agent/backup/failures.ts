import type { Clock } from '../../roles/model/ports.ts';
import type { Journal } from '../runtime/journal.ts';
import { Problems } from '../runtime/problems.ts';

/** The two kinds of copies: of the binary logs, all the time; and of everything, each night. */
export type Part = 'log' | 'data';

/** A copy of the logs takes seconds. It may wait for the nightly prune, which takes longer. */
const overdueMinutes = 5;

/** restic's file names differ in each attempt, and leave no room for the cause in the status. */
const fileName = /[0-9a-f]{64}(-(tmp|restic-temp)-\w+)?/g;

/** Knows why the backups of this node fail now, and records each cause once. */
export class BackupFailures {
  readonly #clock: Clock;
  readonly #problems: Problems;
  /** How often each part has failed in a row. */
  readonly #counts = new Map<Part, number>();
  readonly #causes = new Map<Part, string>();
  /** When the logs were last copied, or were not the task of this node. */
  #copiedMs: number;

  constructor(clock: Clock, journal: Pick<Journal, 'tell'>) {
    this.#clock = clock;
    this.#problems = new Problems(journal);
    this.#copiedMs = clock.monotonicMs();
  }

  /** The oldest cause. Undefined while the backups work. */
  cause(): string | undefined {
    return [...this.#causes.values()][0];
  }

  /** A copy has succeeded, or is the task of another node. */
  clear(part: Part): void {
    if (part === 'log') this.#copiedMs = this.#clock.monotonicMs();
    this.#counts.delete(part);
    this.#causes.delete(part);
    this.#problems.over(part);
  }

  /** A copy has failed. Returns how often in a row. */
  async add(part: Part, cause: string): Promise<number> {
    const count = (this.#counts.get(part) ?? 0) + 1;
    this.#counts.set(part, count);
    // A server that restarts, or a mount that is not ready yet, is no problem. The copy is repeated within a minute.
    if (count > 1) await this.#report(part, cause.replace(fileName, '…'));
    return count;
  }

  /** Reports a copy of the logs that neither ends nor fails. restic waits without a limit for a frozen target. */
  async reportOverdue(): Promise<void> {
    if (this.#causes.has('log')) return;
    if (this.#clock.monotonicMs() - this.#copiedMs < overdueMinutes * 60_000) return;
    const cause = `no changes were copied for more than ${overdueMinutes} minutes; the target is slow or does not answer`;
    await this.#report('log', cause);
  }

  async #report(part: Part, cause: string): Promise<void> {
    this.#causes.set(part, cause);
    const sentence = `the backup failed: ${cause}`;
    await this.#problems.report(
      { kind: 'error', role: 'db', id: 'backup.failed', sentence },
      { subject: part },
    );
  }
}
