import { anySignal } from '../../roles/model/any-signal.ts';
import type { DatabaseView } from '../../roles/model/database.ts';
import type { Clock } from '../../roles/model/ports.ts';

/** A move of the primary takes less than this. If it takes longer, it may need the cycles. */
const duringMoveMs = 2_500;

/** In this time the new primary opens, and the replicas and the endpoints follow it. */
export const afterMoveMs = 700;

/**
 * Delays the cycles of the roles while the database primary moves. Users wait then, and the cycles of all roles would
 * start dozens of programs at that moment. The move itself does not need them (agent/database/local-server.ts).
 */
export class MovePause {
  readonly #clock: Clock;
  #state: string | undefined;
  #untilMs = 0;
  #changed = new AbortController();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it with each new view, and before each cycle. */
  follow(database: Pick<DatabaseView, 'primary' | 'move'> | undefined): void {
    if (database === undefined) return;
    const isMoving = database.move !== undefined;
    const before = this.#state;
    this.#state = isMoving ? 'moving' : database.primary;
    if (before === undefined || before === this.#state) return;
    this.#untilMs = this.#clock.monotonicMs() + (isMoving ? duringMoveMs : afterMoveMs);
    this.#changed.abort();
    this.#changed = new AbortController();
  }

  /** Resolves when the cycles may run. */
  async over(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && this.#clock.monotonicMs() < this.#untilMs) {
      const either = anySignal([signal, this.#changed.signal]);
      await this.#clock.sleep(this.#untilMs - this.#clock.monotonicMs(), either);
    }
  }
}
