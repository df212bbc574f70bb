import type { NodeId, RoleName } from './node.ts';
import type { AwaitStep } from './step.ts';
import { agentAnswers, carriesOrEnds, type NodeView, type View } from './view.ts';

/**
 * Joins revisions into the text that a role reports in `facts.applied`. These are the revisions of its
 * roster, of its firewall and of the group it shares an address with, and the ids of the nodes it sends
 * traffic to. A node that waits for one of them does not need to know the others.
 */
export function joinRevisions(...revisions: readonly string[]): string {
  return revisions.filter((revision) => revision !== '').join(' ');
}

/** Reported for a role that was already running when the agent started, until the agent has observed it. */
export const unknownRevision = 'unknown';

/** Whether it is certain that a node does not have this revision of a role in force. */
export function hasWithdrawn(node: NodeView, role: RoleName, revision: string): boolean {
  const applied = node.facts?.applied[role];
  // The first facts after a start of the agent do not contain every role yet.
  if (node.facts === undefined || (applied === undefined && node.roles.some((own) => own === role)))
    return false;
  return applied !== unknownRevision && !hasApplied(node, role, revision);
}

/** Whether a node has this revision of a role in force, according to its facts. */
export function hasApplied(node: NodeView | undefined, role: RoleName, revision: string): boolean {
  return (node?.facts?.applied[role] ?? '').split(' ').includes(revision);
}

/** The nodes that a step still waits for. Empty when the wait is over. */
export function awaitedNodes({ role, revision, nodes, until }: AwaitStep, view: View): readonly NodeView[] {
  const fits = (node: NodeView): boolean =>
    until === 'gone' ? hasWithdrawn(node, role, revision) : hasApplied(node, role, revision);
  return view.nodes.filter((node) => nodes.includes(node.record.id) && !fits(node));
}

/** Reported by a balancer while it sends requests to the cache of a node. */
export function cacheMark(node: NodeId): string {
  return `cache:${node}`;
}

/**
 * Waits until no balancer sends requests to this node. A balancer has `revision` in force while it sends
 * requests here. Silent balancers are not waited for: their HAProxy gets no answer from this node and uses
 * another one. With the role `web`, it waits for web servers in the same way.
 */
export function awaitTrafficEnd(
  view: View,
  revision: string,
  what: string,
  role: 'balancer' | 'web' = 'balancer',
): AwaitStep[] {
  const nodes = view.nodes
    .filter(agentAnswers)
    .filter((node) => carriesOrEnds(node, role))
    .map(({ record }) => record.id);
  if (nodes.length === 0) return [];
  const why = `the ${what} ends after all ${role === 'web' ? 'web servers' : 'balancers'} have removed this node`;
  return [{ kind: 'await', id: 'traffic-end-awaited', role, revision, nodes, until: 'gone', why }];
}
