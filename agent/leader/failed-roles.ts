import { lightRoles } from '../../coordinator/decide/lost-nodes.ts';
import type { FailedRole } from '../../coordinator/decide/place-input.ts';
import type { Clock } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';

/** The agent of the node repairs most failures within a minute. */
const failedAfterMs = 5 * 60_000;

/** The leader takes the role away at once. Another voter may have begun to measure this much later. */
const laterMs = 30_000;

/** After a role has left a node, it is not tried there for this time. Each further failure doubles the time. */
const firstPauseMs = 30 * 60_000;
const longestPauseMs = 24 * 60 * 60_000;

/** The failures of one role on one node. */
interface Failures extends FailedRole {
  /** Since when the role has been failing without interruption. Absent while it does not fail. */
  readonly sinceMs?: number;
  /** How often the role has left the node because it failed. */
  readonly times: number;
  readonly pausedUntilMs: number;
}

/**
 * Measures how long the roles balancer and cache fail on each node. Every voter measures, so a new leader knows what the
 * former one knew. An agent that restarts measures from the beginning.
 */
export class FailedRoles {
  readonly #clock: Clock;
  #all: readonly Failures[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the roles that should not be on these nodes now. Call this regularly. */
  look(view: View): readonly FailedRole[] {
    const nowMs = this.#clock.monotonicMs();
    this.#all = view.nodes.flatMap(({ record, roles, verdict, facts }) =>
      lightRoles.flatMap((role): Failures[] => {
        const { id: node } = record;
        const before = this.#all.find((one) => one.node === node && one.role === role);
        if (!roles.includes(role)) return before === undefined ? [] : [withoutRole(before, nowMs)];
        const state = verdict === 'alive' ? facts?.health[role]?.state : undefined;
        if (state === 'ready') return [];
        const { sinceMs = nowMs, times, pausedUntilMs } = before ?? { times: 0, pausedUntilMs: nowMs };
        const known = { node, role, times, pausedUntilMs };
        return [state === 'failing' ? { ...known, sinceMs } : known];
      }),
    );
    return this.#all
      .filter((one) => isLong(one, nowMs) || nowMs < one.pausedUntilMs)
      .map(({ node, role }) => ({ node, role }));
  }
}

function isLong({ sinceMs }: Failures, nowMs: number): boolean {
  return sinceMs !== undefined && nowMs - sinceMs >= failedAfterMs;
}

/** If the role has just left the node because it failed there, the pause begins. */
function withoutRole(before: Failures, nowMs: number): Failures {
  const { node, role, times, pausedUntilMs } = before;
  if (!isLong(before, nowMs + laterMs)) return { node, role, times, pausedUntilMs };
  const pauseMs = Math.min(longestPauseMs, firstPauseMs * 2 ** times);
  return { node, role, times: times + 1, pausedUntilMs: nowMs + pauseMs };
}
