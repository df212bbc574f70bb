import type { NodeView } from '../../roles/model/view.ts';
import { besides, type Comparison } from './compare-nodes.ts';
import { measuredNeeds, scoreOf } from './score.ts';

/** A role that moves from one node to a better one. */
export interface Move {
  readonly from: NodeView;
  readonly to: NodeView;
  /** What makes the other node better. */
  readonly why: string;
}

/** The nodes of a role that can move. */
export interface MovableRole {
  /** All nodes with the role. */
  readonly kept: readonly NodeView[];
  /** Those of them that the operator did not choose. */
  readonly movable: readonly NodeView[];
  /** The nodes that could get the role. */
  readonly free: readonly NodeView[];
}

/** The least difference for which a role moves. Moving a balancer ends the connections of its visitors. */
const realGainPoints = 20;

/**
 * Finds the next half of a move. First the better node gets the role in addition (`start`). Then the node that is needed
 * least gives it up (`end`), if there are more than `count`. Each complete move improves the whole set of nodes: the role
 * is in more failure domains, or has better machines in as many. So moves come to an end and never undo each other.
 */
export function nextMove(
  comparison: Comparison,
  { kept, movable, free }: MovableRole,
  count: number,
): { readonly start?: Move; readonly end?: Move } {
  // What one of the nodes does not report counts for none. After a restart, facts may be missing for a moment.
  const needs = measuredNeeds([...kept, ...free], comparison.needs);
  const fair = { ...comparison, needs };
  const worstFirst = (nodes: readonly NodeView[]): readonly NodeView[] => rank(fair, kept, nodes);
  const from = worstFirst(movable);
  const [worst] = from;
  if (kept.length > count && worst !== undefined) {
    const end = findGain(fair, kept, [worst], worstFirst(kept).toReversed()) ?? spareIn(fair, kept, worst);
    if (end !== undefined) return { end };
  }
  // While the operator names failure domains one after another, a node without one may belong to any of them.
  const usesDomains = Object.keys(comparison.domains).length > 0;
  const to = free.filter(({ record }) => !usesDomains || comparison.domains[record.id] !== undefined);
  const start = findGain(fair, kept, from, worstFirst(to).toReversed());
  return start === undefined ? {} : { start };
}

/**
 * A node is spare if the role is on another node of its failure domain, and also outside of that domain. Without this rule,
 * two pairs of equal nodes would stay until any score changes, and then the node that got better might lose the role.
 */
function spareIn(comparison: Comparison, kept: readonly NodeView[], from: NodeView): Move | undefined {
  const to = kept.find((node) => besides(comparison, from, [node]) > 0);
  if (to === undefined || besides(comparison, from, kept) === kept.length - 1) return undefined;
  return { from, to, why: `${to.record.name} has this role in the same failure domain` };
}

/** Sorts nodes: first those that share their failure domain with the most nodes of the role, then the lowest score. */
function rank(
  comparison: Comparison,
  kept: readonly NodeView[],
  nodes: readonly NodeView[],
): readonly NodeView[] {
  return nodes
    .map((node) => ({
      node,
      beside: besides(comparison, node, kept),
      points: scoreOf(node, comparison.needs).points,
    }))
    .sort(
      (a, b) => b.beside - a.beside || a.points - b.points || b.node.record.ordinal - a.node.record.ordinal,
    )
    .map(({ node }) => node);
}

function findGain(
  comparison: Comparison,
  kept: readonly NodeView[],
  from: readonly NodeView[],
  to: readonly NodeView[],
): Move | undefined {
  for (const worse of from) {
    for (const better of to) {
      const why = better === worse ? undefined : gainOf(comparison, kept, worse, better);
      if (why !== undefined) return { from: worse, to: better, why };
    }
  }
  return undefined;
}

/** Why one node is much better for a role than another. Undefined if it is not. */
function gainOf(
  comparison: Comparison,
  kept: readonly NodeView[],
  from: NodeView,
  to: NodeView,
): string | undefined {
  const { role, needs } = comparison;
  const others = kept.filter((node) => node !== from && node !== to);
  const [here, there] = [besides(comparison, from, others), besides(comparison, to, others)];
  if (there > here) return undefined;
  if (there < here) return `the failure domain of ${to.record.name} has fewer ${role} nodes`;
  const [before, after] = [scoreOf(from, needs).points, scoreOf(to, needs).points];
  if (after - before < realGainPoints) return undefined;
  return `${to.record.name} suits it better than ${from.record.name} by ${after - before} points`;
}
