import { isLostToAckers } from '../../coordinator/decide/lost-primary.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Clock } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';

/** The agent of the node restarts a server that has ended within a few seconds. */
const failedAfterMs = 10_000;

/**
 * Measures how long the server of the database primary has failed although its machine is alive. Every voter measures, so a
 * new leader knows it too.
 */
export class FailingPrimary {
  readonly #clock: Clock;
  #failing: { readonly node: NodeId; readonly sinceMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether another node should replace it. Call this regularly. */
  look(view: View): boolean {
    const primary = view.nodes.find(({ record }) => record.id === view.database?.primary);
    const reportsFailure = primary?.verdict === 'alive' && primary.facts?.health.db?.state === 'failing';
    if (primary === undefined || !(reportsFailure || isLostToAckers(view))) {
      this.#failing = undefined;
      return false;
    }
    const [node, nowMs] = [primary.record.id, this.#clock.monotonicMs()];
    if (this.#failing?.node !== node) this.#failing = { node, sinceMs: nowMs };
    return nowMs - this.#failing.sinceMs >= failedAfterMs;
  }
}
