import type { NodeId } from '../../roles/model/node.ts';
import type { Clock } from '../../roles/model/ports.ts';

/** A node becomes a voter in about 10 s. A slow machine with a full disk queue may need minutes. */
const lateAfterMs = 5 * 60_000;

/**
 * After this time, the cause may be repaired, and the node is tried again. The first pause is short, because a cluster of
 * three has only one voter meanwhile.
 */
const firstPauseMs = 60_000;
const laterPauseMs = 30 * 60_000;

/**
 * Measures how long each node takes to become a voter. One node at a time can become one, so a node that never gets
 * ready would block all others. A new leader measures from the beginning.
 */
export class Attempts {
  readonly #clock: Clock;
  /** For each node that was late: the end of its pause. */
  readonly #retryAtMs = new Map<NodeId, number>();
  #joining: { readonly node: NodeId; readonly sinceMs: number; readonly pauseMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the nodes that took too long. Call this regularly with the node that becomes a voter now. */
  late(joining: NodeId | undefined): readonly NodeId[] {
    const nowMs = this.#clock.monotonicMs();
    if (joining === undefined) this.#joining = undefined;
    else if (this.#joining?.node !== joining) {
      const pauseMs = this.#retryAtMs.has(joining) ? laterPauseMs : firstPauseMs;
      this.#joining = { node: joining, sinceMs: nowMs, pauseMs };
    }
    if (this.#joining !== undefined && nowMs - this.#joining.sinceMs >= lateAfterMs) {
      this.#retryAtMs.set(this.#joining.node, nowMs + this.#joining.pauseMs);
    }
    return [...this.#retryAtMs].filter(([, atMs]) => nowMs < atMs).map(([node]) => node);
  }
}
