import type { StoreMembers } from '../../coordinator/store/members.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Clock } from '../../roles/model/ports.ts';

/**
 * While a member takes over, etcd accepts no writes. One that does not answer costs 2 s. A slow one soon loses the lead again.
 * So the pause after an attempt doubles each time, until the database primary moves.
 */
const firstPauseMs = 10_000;
const longestPauseMs = 600_000;

/**
 * Keeps the lead of etcd away from machines that should not have it. After the loss of its leader, etcd accepts no write for
 * 2 to 4 s, so this must not be the machine of the database primary.
 */
export class StoreLead {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #attempts = 0;
  #notBeforeMs = 0;
  #term = 0;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /**
   * Lets another member lead etcd, if the one on this machine does and one of these nodes suits better. `term`: how often the
   * database primary has moved.
   */
  async passOn(members: StoreMembers, better: readonly NodeId[], term = 0): Promise<void> {
    if (term !== this.#term) [this.#term, this.#attempts, this.#notBeforeMs] = [term, 0, 0];
    const nowMs = this.#clock.monotonicMs();
    if (better.length === 0 || nowMs < this.#notBeforeMs || !(await members.leads())) return;
    const voting = (await members.list()).filter(({ learner, started }) => started && !learner);
    const able = better.flatMap((node) => voting.filter((member) => member.node === node));
    const next = able[this.#attempts % Math.max(1, able.length)];
    if (next === undefined) return;
    this.#notBeforeMs = nowMs + Math.min(firstPauseMs * 2 ** this.#attempts, longestPauseMs);
    this.#attempts += 1;
    await members.passLead(next.id);
  }
}
