import { isDeepStrictEqual } from 'node:util';
import { hasMark } from '../../roles/model/facts.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { isReachable, type NodeView, nameOf, selfOf, type View } from '../../roles/model/view.ts';
import { type VotersDecision, voterMark } from '../../roles/model/voters.ts';
import { hasMemberState } from '../../roles/node/member.ts';
import { votersOf } from '../../roles/node/standing.ts';
import type { StoreMember } from '../store/members.ts';

export interface VotersInput {
  /** The view of the leader. */
  readonly view: View;
  /** The members of etcd. They are the truth; the decision `voters` follows them. */
  readonly members: readonly StoreMember[];
  /** The nodes that the operator is removing. */
  readonly leaving: readonly NodeId[];
  /** The nodes that took too long to become a voter. For some time, only other nodes are tried. */
  readonly late: readonly NodeId[];
  /** The nodes on which root is no longer an operator. A voter has the keys of the cluster, so others come first. */
  readonly formerOperators: readonly NodeId[];
}

/** The next single change of the voters, and its event. */
export type VoterStep = { readonly id: string; readonly sentence: string } & (
  | { readonly does: 'decide'; readonly voters: VotersDecision }
  | { readonly does: 'add'; readonly node: NodeId }
  | { readonly does: 'promote' | 'remove'; readonly member: string }
);

/** With three voters, any one may fail. With two, each failure would stop the decisions. */
const wantedVoters = 3;

/**
 * The next step towards one voter in a cluster of one or two nodes, and three voters in a larger one. A witness counts
 * as a node. Undefined if nothing has to change now. Every state follows from etcd's members and the decision, so another
 * leader can continue.
 *
 * A dead voter leaves only when its replacement is prepared. It leaves before the replacement is added, because etcd
 * refuses new members while a voter is silent. This does not weaken the cluster: two of three needs the same two nodes
 * as two of two.
 */
export function nextVoterStep(input: VotersInput): VoterStep | undefined {
  return badLearner(input) ?? decisionAsInEtcd(input) ?? surplus(input) ?? growth(input);
}

/** The node of a member. Undefined if it is not in the cluster any more, or if it is being removed. */
function nodeOf(input: VotersInput, member: StoreMember | undefined): NodeView | undefined {
  return staying(input).find(({ record }) => record.id === member?.node);
}

function staying({ view, leaving }: VotersInput): readonly NodeView[] {
  return view.nodes.filter(({ record, verdict }) => verdict !== 'left' && !leaving.includes(record.id));
}

function nameOfMember({ view }: VotersInput, { node, id }: StoreMember): string {
  return node === undefined ? `the member ${id}` : nameOf(view, node);
}

function votingMembers({ members }: VotersInput): readonly StoreMember[] {
  return members.filter(({ learner }) => !learner);
}

/**
 * The voters that should lead in place of this one, best first: it is being removed, is a witness, has no operator, or has
 * the database primary. One failure should not stop both the databases and the decision that another one takes over.
 * This node goes on if no better one can lead: without a leader, no removal would ever end. The leader keeps its vote when
 * two of three nodes are left, and a witness must not become the only voter.
 */
export function betterLeaders(view: View, formerOperators: readonly NodeId[]): readonly NodeId[] {
  const { database, voters } = view;
  // While the primary moves, the leader must not change.
  const primary = database?.move === undefined ? database?.primary : undefined;
  const rank = ({ record }: NodeView): number => {
    if (voters?.leaving?.includes(record.id) === true) return 3;
    if (record.witness === true || formerOperators.includes(record.id)) return 2;
    return record.id === primary ? 1 : 0;
  };
  const own = rank(selfOf(view));
  return votersOf(view)
    .filter((other) => other.verdict === 'alive' && hasMemberState(view, other, 'running'))
    .filter((other) => rank(other) < own)
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ record }) => record.id);
}

/**
 * Removes a learner whose node is gone or does not get ready. etcd accepts only one learner at a time, so it would block
 * all other nodes. It has no vote, so this is always safe.
 */
function badLearner(input: VotersInput): VoterStep | undefined {
  const learner = input.members.find((member) => member.learner);
  const node = nodeOf(input, learner);
  if (learner === undefined) return undefined;
  const answers = node !== undefined && isReachable(node);
  if (answers && !input.late.includes(node.record.id)) return undefined;
  const why = answers ? 'its etcd is not ready after several minutes' : 'it does not answer';
  const sentence = `${nameOfMember(input, learner)} does not become a voter: ${why}`;
  return { id: 'voters.learner-removed', sentence, does: 'remove', member: learner.id };
}

/** Brings the decision in line with etcd. Also ends a preparation that is no longer needed. */
function decisionAsInEtcd(input: VotersInput): VoterStep | undefined {
  const { view, members, leaving } = input;
  const before = decisionOf(view);
  const voting = new Set(votingMembers(input).map(({ node }) => node));
  const ids = view.nodes.map(({ record }) => record.id).filter((id) => voting.has(id));
  const learner = members.find((member) => member.learner)?.node;
  const { joining } = before;
  const goesOn = joining?.added === false && !voting.has(joining.node) && isNeeded(input, joining.node);
  const next = learner === undefined ? (goesOn ? joining : undefined) : { node: learner, added: true };
  const { joining: _joining, leaving: _leaving, ...kept } = before;
  const after: VotersDecision = {
    ...kept,
    members: ids,
    ...(next === undefined ? {} : { joining: next }),
    ...(leaving.length === 0 ? {} : { leaving: [...leaving] }),
  };
  if (ids.length === 0 || isDeepStrictEqual(before, after)) return undefined;
  const names = ids.map((id) => nameOf(view, id)).join(', ');
  const sentence =
    next === undefined
      ? `the decisions are stored on ${names}`
      : `the decisions are stored on ${names}; ${nameOf(view, next.node)} becomes a voter`;
  return { id: 'voters.changed', sentence, does: 'decide', voters: after };
}

function decisionOf(view: View): VotersDecision {
  return view.voters ?? { members: votersOf(view).map(({ record }) => record.id) };
}

/**
 * Whether a node that prepares itself is still wanted as a voter. If no other node can take its place, it may be silent until it
 * is dead: a single voter restarts its etcd at the beginning and at the end of each preparation.
 */
function isNeeded(input: VotersInput, id: NodeId): boolean {
  const node = staying(input).find(({ record }) => record.id === id);
  if (node === undefined || node.verdict === 'dead' || !lacksVoters(input) || !isFit(input, node))
    return false;
  return isReachable(node) || preparation(input, decisionOf(input.view)) === undefined;
}

function wanted(input: VotersInput): number {
  return staying(input).length < wantedVoters ? 1 : wantedVoters;
}

/** Whether a member can vote, now or after a restart of its machine, and no node with an operator can replace it. */
function isGood(input: VotersInput, member: StoreMember): boolean {
  const node = nodeOf(input, member);
  if (node === undefined || node.verdict === 'dead' || hasMemberState(input.view, node, 'lost')) return false;
  return hasOperator(input, node) || !able(input).some((other) => hasOperator(input, other));
}

function hasOperator({ formerOperators }: VotersInput, { record }: NodeView): boolean {
  return !formerOperators.includes(record.id);
}

function lacksVoters(input: VotersInput): boolean {
  return votingMembers(input).filter((member) => isGood(input, member)).length < wanted(input);
}

/** Removes voters that cannot vote any more, and those that a small cluster does not need. */
function surplus(input: VotersInput): VoterStep | undefined {
  const voting = votingMembers(input);
  const removable = voting.filter(
    (member) => member.node !== input.view.self && isSafeWithout(input, member),
  );
  for (const member of removable) {
    const why = whyUseless(input, member);
    if (why !== undefined) return removal(input, member, why);
  }
  const last = removable.at(-1);
  if (last === undefined || (voting.length <= wanted(input) && !staysTwo(input))) return undefined;
  return removal(
    input,
    last,
    'there is no third node for the decisions, and one voter fails less often than two',
  );
}

/** Whether a cluster with two voters has no other node that could become the third one soon. */
function staysTwo(input: VotersInput): boolean {
  const voting = votingMembers(input).map(({ node }) => node);
  const others = staying(input).filter(({ record }) => !voting.includes(record.id));
  const isHopeless = (node: NodeView): boolean =>
    node.verdict === 'dead' || (node.facts !== undefined && !isFit(input, node));
  return voting.length === 2 && others.every(isHopeless);
}

function whyUseless(input: VotersInput, member: StoreMember): string | undefined {
  const node = input.view.nodes.find(({ record }) => record.id === member.node);
  if (node === undefined || node.verdict === 'left') return 'it is not in the cluster';
  if (hasMemberState(input.view, node, 'lost')) return 'its copy of the decisions is lost';
  // Otherwise it keeps its vote until another node is prepared.
  const leaves = nodeOf(input, member) === undefined && candidates(input).length === 0;
  return leaves ? 'it is being removed' : undefined;
}

function removal(input: VotersInput, member: StoreMember, why: string): VoterStep {
  const sentence = `${nameOfMember(input, member)} is no longer a voter: ${why}`;
  return { id: 'voters.removed', sentence, does: 'remove', member: member.id };
}

/** Whether the other voters can decide without this one. */
function isSafeWithout(input: VotersInput, member: StoreMember): boolean {
  const others = votingMembers(input).filter((other) => other !== member);
  const up = others.filter(({ node }) =>
    input.view.nodes.some((one) => one.record.id === node && isReachable(one)),
  );
  return up.length > others.length / 2;
}

/** Adds a voter in three steps: its node prepares itself, joins as a learner, and gets a vote. */
function growth(input: VotersInput): VoterStep | undefined {
  if (!lacksVoters(input)) return undefined;
  const { view, members } = input;
  const decision = decisionOf(view);
  if (decision.joining === undefined) return preparation(input, decision);
  const { node: id, added } = decision.joining;
  const node = view.nodes.find(({ record }) => record.id === id);
  const name = nameOf(view, id);
  if (node === undefined || !isReachable(node)) return undefined;
  if (added) {
    const learner = members.find((member) => member.learner);
    if (learner?.started !== true || !hasMemberState(view, node, 'running')) return undefined;
    const sentence = `${name} is a voter now`;
    return { id: 'voters.promoted', sentence, does: 'promote', member: learner.id };
  }
  const others = votersOf(view).filter(({ verdict }) => verdict === 'alive');
  const ready = others.every((voter) => hasMemberState(view, voter, 'running'));
  if (!ready || !hasMemberState(view, node, 'prepared')) return undefined;
  const voting = votingMembers(input);
  if (voting.length >= wanted(input)) {
    const replaced = voting.find(
      (member) => member.node !== view.self && !isGood(input, member) && isSafeWithout(input, member),
    );
    return replaced === undefined ? undefined : removal(input, replaced, `${name} takes its place`);
  }
  const sentence = `${name} copies the decisions, to become a voter`;
  return { id: 'voters.learner-added', sentence, does: 'add', node: id };
}

function preparation(input: VotersInput, decision: VotersDecision): VoterStep | undefined {
  const [best, ...more] = candidates(input);
  // The way to three voters leads over two, and a cluster should not stay there.
  if (best === undefined || decision.members.length + 1 + more.length < wantedVoters) return undefined;
  const sentence = `${best.record.name} prepares to become a voter`;
  const voters = { ...decision, joining: { node: best.record.id, added: false } };
  return { id: 'voters.preparing', sentence, does: 'decide', voters };
}

/** The nodes that can become voters now. */
function able(input: VotersInput): readonly NodeView[] {
  const voting = new Set(votingMembers(input).map(({ node }) => node));
  return staying(input).filter(
    (node) => !voting.has(node.record.id) && isReachable(node) && isFit(input, node),
  );
}

/**
 * Whether a node can be a voter while it is up. etcd 3.5 of Debian 13 can join members with 3.4, but 3.4 cannot join
 * once all members have 3.5. Without systemd, the port of etcd has no firewall.
 */
function isFit({ view, late }: VotersInput, { record, facts }: NodeView): boolean {
  const { init, release } = facts?.hardware ?? {};
  const knows = hasMark(facts, voterMark);
  const free = record.drained !== true && !late.includes(record.id);
  const isRecent = Number(release?.version) >= Number(selfOf(view).facts?.hardware.release.version);
  return free && knows && init === 'systemd' && isRecent;
}

/**
 * The best candidate comes first: a node with an operator, and then one without the primary of the database, because one
 * failure should not stop both the decisions and the database.
 */
function candidates(input: VotersInput): readonly NodeView[] {
  const rank = (node: NodeView): number =>
    (hasOperator(input, node) ? 0 : 2) + (node.record.id === input.view.database?.primary ? 1 : 0);
  const alive = able(input).filter(({ verdict }) => verdict === 'alive');
  return alive.toSorted((a, b) => rank(a) - rank(b));
}
