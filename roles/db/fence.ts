import type { Details } from '../model/facts.ts';
import { type NodeView, selfOf, type View } from '../model/view.ts';

/**
 * A primary that hears neither the store nor an acker may have been replaced. Its clients wait for acknowledgements, and
 * MariaDB would tell them "done" after a `KILL QUERY` or a shutdown (see replaced.ts). So the node kills its own server.
 *
 * `killed`: the server stays off. If the store answers now, the server starts with the right role: a replaced primary rolls
 * back the unacknowledged writes, and needs no new copy.
 *
 * `reads`: the store is still silent. The server starts read-only, and keeps these writes, because it may still be the
 * primary. If it was replaced, they are saved to a file (own-writes.ts).
 */
export type Fence = 'killed' | 'reads';

/** What the agent has seen. It counts rounds and not time, so that a suspended machine does not count its pause. */
export interface FenceJudgement {
  readonly fence?: Fence;
  /** The rounds in which commits waited and neither an acker nor the store answered, or the rounds since the kill. */
  readonly rounds: number;
  /** The rounds in which commits waited and no acker answered. */
  readonly stalled?: number;
  /** The number of acknowledged commits in the last round. */
  readonly acknowledged?: number;
}

export const notFenced: FenceJudgement = { rounds: 0 };

/** The time between two rounds. */
export const fenceRoundMs = 1_000;

/** Longer than an election of etcd (4 s), after which the leader can still decide that the primary continues alone. */
const killAfterRounds = 5;

/** Most interruptions of a network are shorter. A longer wait would keep readers out for longer. */
const readsAfterRounds = 30;

/** The commits of a primary: how many wait for an acknowledgement now, and how many got one since its start. */
export interface Commits {
  readonly waiting: number;
  readonly acknowledged: number;
}

/**
 * Judges one round. `commits`: undefined if this node is not the primary, or if its server does not answer. `storeAnswered`:
 * since the last round. `hasLink`: false while the network cable is pulled. No reader can come then, so the server stays off.
 */
export function judgeFence(
  before: FenceJudgement,
  commits: Commits | undefined,
  storeAnswered: boolean,
  hasLink = true,
): FenceJudgement {
  if (before.fence !== undefined) {
    const rounds = hasLink ? before.rounds + 1 : 0;
    return storeAnswered ? notFenced : { fence: rounds < readsAfterRounds ? 'killed' : 'reads', rounds };
  }
  if (commits === undefined) return notFenced;
  const { waiting, acknowledged } = commits;
  const stalled = waiting > 0 && acknowledged === before.acknowledged ? (before.stalled ?? 0) + 1 : 0;
  const rounds = stalled > 0 && !storeAnswered ? before.rounds + 1 : 0;
  return rounds < killAfterRounds ? { rounds, stalled, acknowledged } : { fence: 'killed', rounds: 0 };
}

/** What the other nodes must know, for `facts.details.db`. */
export function fenceDetails({ fence, stalled = 0 }: FenceJudgement): Details {
  if (fence !== undefined) return { fence };
  return stalled < killAfterRounds ? {} : { stalled: 'yes' };
}

/** Whether a primary reports that its commits get no acknowledgement. A frozen replica stays connected, but sends none. */
export function hearsNoAcker({ facts }: NodeView): boolean {
  const { listeners, stalled } = facts?.details?.db ?? {};
  return listeners === '0' || stalled === 'yes';
}

/** The fence that this node has published in `facts.details.db`. It ends as soon as the store answers. */
export function fenceOf(view: View): Fence | undefined {
  const word = selfOf(view).facts?.details?.db?.['fence'];
  return word === 'killed' || word === 'reads' ? word : undefined;
}
