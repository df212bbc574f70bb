import { waitedFor } from '../../coordinator/decide/app-releases.ts';
import { nextTakeoverMs } from '../../coordinator/decide/lost-nodes.ts';
import { placeableRoles } from '../../coordinator/decide/place-input.ts';
import { nextRolloutMs } from '../../coordinator/decide/rollout.ts';
import { betterLeaders } from '../../coordinator/decide/voters.ts';
import { isLastingRefusal } from '../../coordinator/store/errors.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Clock, Decisions, Random } from '../../roles/model/ports.ts';
import { isReachable, type View } from '../../roles/model/view.ts';
import { etcdFact } from '../../roles/model/voters.ts';
import type { Membership } from '../membership/membership-parts.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';
import { Attempts } from './attempts.ts';
import { Deferral } from './deferral.ts';
import { FailedRoles } from './failed-roles.ts';
import { FailingPrimary } from './failing-primary.ts';
import { takeTurn } from './leader-turn.ts';
import { Candidate } from './leadership.ts';
import { Reconnection } from './reconnection.ts';
import { Silences } from './silences.ts';
import { StoreLead } from './store-lead.ts';

export interface LeaderLoopParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly journal: Journal;
  readonly source: DecisionSource;
  readonly view: () => View | undefined;
  readonly self: NodeId;
  /** Calls the listener whenever there is news of other nodes. */
  readonly onFacts: (listener: () => void) => void;
  /** Undefined until this node receives gossip. */
  readonly membership: () => Pick<Membership, 'findings'> | undefined;
  /** Continues an interrupted move of the database's primary. */
  readonly resumeMove: () => Promise<string>;
  /**
   * Keeps the authority's key available after the failure of a node, and every other secret sealed to the nodes that
   * need it.
   */
  readonly keepSecrets: (decisions: Decisions) => Promise<void>;
}

/** About a third of the lease. Two renewals may fail before the lease ends. */
const periodMs = 3_000;
/** The pause after a turn that had to wait for the store or for news of the others. Writes may wait for the next decision. */
const hurriedMs = 250;

/**
 * Lets this node become the leader and make decisions whenever the store answers. Gives the lease back at the end.
 */
export async function startLeader(parts: LeaderLoopParts): Promise<void> {
  const { clock, random, signal, source, journal } = parts;
  const silences = new Silences(clock);
  const attempts = new Attempts(clock);
  const failures = new FailedRoles(clock);
  const failingPrimary = new FailingPrimary(clock);
  const reconnection = new Reconnection(clock);
  const deferral = new Deferral(clock);
  const storeLead = new StoreLead(clock);
  let candidate: Candidate | undefined;
  let isHurried = false;
  const problems = new Problems(journal);
  const onRefused = (sentence: string): Promise<void> =>
    problems.report({ kind: 'info', role: 'node', id: 'voters.waiting', sentence }, { subject: 'voters' });
  const loop = startLoop({
    clock,
    random,
    periodMs: () => (isHurried ? hurriedMs : periodMs),
    signal,
    run: async () => {
      isHurried = false;
      const view = parts.view();
      const [decisions, members] = [source.store(), source.members()];
      const silence = silences.look(parts.membership()?.findings() ?? {});
      const failed = view === undefined ? [] : failures.look(view);
      const primaryFails = view !== undefined && failingPrimary.look(view);
      const rolloutMs = view === undefined ? undefined : nextRolloutMs(view, clock.now());
      for (const dueMs of [nextTakeoverMs(silence), rolloutMs]) {
        if (dueMs !== undefined && dueMs < periodMs) void clock.sleep(dueMs, signal).then(() => loop.wake());
      }
      if (view === undefined || decisions === undefined || members === undefined) return false;
      isHurried = !source.answers() || reconnection.isRecent();
      if (isHurried) return false;
      candidate ??= new Candidate(decisions, clock, parts.self);
      const known = source.known();
      const better = betterLeaders(view, Object.keys(known?.formerOperators ?? {}));
      if (better.length > 0 && deferral.defers(known?.leader !== undefined)) {
        await candidate.resign();
        await storeLead.passOn(members, better, view.database?.term);
        reconnection.noteAnswer();
        return false;
      }
      const turn = {
        clock,
        decisions,
        members,
        attempts,
        candidate,
        placeable: placeableRoles,
        silence,
        failed,
        primaryFails,
        now: () => clock.now(),
        onRefused,
      };
      const events = await takeTurn(turn, view, source.snapshot());
      await parts.keepSecrets(decisions);
      if (candidate.leads() && view.database?.move !== undefined) await parts.resumeMove();
      for (const event of events) await journal.tell(event);
      if (events.length > 0) await source.refresh();
      reconnection.noteAnswer();
      problems.over();
      return false;
    },
    onError: async (error) => {
      // A store that does not answer is reported elsewhere. Every other error is reported once.
      if (error instanceof MusterError && error.code === 'store-unreachable') {
        isHurried = !isLastingRefusal(error);
        return source.refresh();
      }
      const sentence = `the leader could not decide: ${messageOf(error)}`;
      await problems.report({ kind: 'error', id: 'leader.failed', sentence });
    },
  });
  // A new node gets its roles at once.
  source.onChange(() => loop.wake());
  // A release and a change of the voters continue as soon as the last node is ready, without waiting for the next turn.
  let waiting = '';
  parts.onFacts(() => {
    // The silence of a node is measured from its beginning, not from the next turn.
    silences.look(parts.membership()?.findings() ?? {});
    const now = waitingFor(parts.view());
    if (now === waiting) return;
    waiting = now;
    loop.wake();
  });
  await loop.ended;
  if (source.answers()) await candidate?.resign().catch(() => undefined);
}

/**
 * Returns the state of the nodes that the next decision may wait for, as a text to compare: releases and voters wait for
 * facts, and a silent node may be the leader or the database primary.
 */
function waitingFor(view: View | undefined): string {
  const waits = (view?.applications ?? []).map((application) =>
    view === undefined
      ? []
      : waitedFor(view, application).map(({ record, facts }) => [record.id, facts?.details?.web]),
  );
  const members = view?.nodes.map((node) => [isReachable(node), node.facts?.details?.node?.[etcdFact]]);
  return JSON.stringify([waits, members]);
}
