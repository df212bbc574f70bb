import type { LostNodes } from '../../coordinator/decide/lost-nodes.ts';
import { type NodeStatus, type StatusReport, schemaVersion } from '../../coordinator/protocol/cluster.ts';
import { hasApplied } from '../../roles/model/applied.ts';
import type { Facts, Health } from '../../roles/model/facts.ts';
import type { RoleName } from '../../roles/model/node.ts';
import { pageFaults } from '../../roles/model/page-faults.ts';
import { agentAnswers, isReachable, type NodeView, type View } from '../../roles/model/view.ts';
import { vipsOf } from '../../roles/model/vip.ts';
import { blockedNodes } from '../../roles/node/called-ports.ts';
import { describeFaults } from '../../roles/node/describe-faults.ts';
import { hasMemberState } from '../../roles/node/member.ts';
import type { AgentHandle } from './agent-handle.ts';
import { risksOf } from './risks/all.ts';
import { errorRisk, stoppedApplications } from './risks/applications.ts';
import { verdictOf } from './verdict.ts';

export interface StatusParts {
  readonly version: string;
  readonly decisions: StatusReport['decisions'];
  readonly now: Date;
  readonly lost: LostNodes;
}

/** Makes the report of `muster status` from one view. */
export function statusReport(view: View, { version, decisions, now, lost }: StatusParts): StatusReport {
  const nodes = view.nodes.map((node) => ({
    ...nodeStatus(node, node.record.id === view.self),
    ...holdsOf(view, node),
    ...(hasMemberState(view, node, 'lost') ? { storeLost: true as const } : {}),
  }));
  return {
    schemaVersion,
    version,
    cluster: { ...view.cluster },
    verdict: verdictOf(nodes, {
      stopped: stoppedApplications(view),
      blocked: blockedNodes(view),
      faults: describeFaults(pageFaults(view)),
      hasErrors: errorRisk(view).length > 0,
      duplicate: view.duplicate,
    }),
    risks: risksOf(view, decisions, now, lost),
    urls: [...sharedUrls(view, nodes), ...urlsOf(nodes)],
    decisions: { ...decisions },
    nodes,
  };
}

/** The report of `muster status` for the agent that this handle belongs to. */
export function statusOf(
  handle: Pick<AgentHandle, 'version' | 'decisions' | 'now' | 'placeInput'>,
  view: View,
): StatusReport {
  return statusReport(view, {
    version: handle.version,
    decisions: handle.decisions(),
    now: handle.now(),
    lost: handle.placeInput(view).lost,
  });
}

/** The shared addresses that the node holds, according to its own kernel. Empty if the node is silent. */
function holdsOf(view: View, node: NodeView): Pick<NodeStatus, 'holds'> {
  const holds = vipsOf(view)
    .map(({ address }) => address)
    .filter((address) => agentAnswers(node) && hasApplied(node, 'balancer', address));
  return holds.length === 0 ? {} : { holds };
}

export function nodeStatus(node: NodeView, self: boolean): NodeStatus {
  const { id, name, address, witness } = node.record;
  const roles = shownRoles(node).map((role) => {
    const { state, reason } = healthOf(node, role);
    return { role, state, reason };
  });
  const drained = node.record.drained === true;
  return {
    id,
    name,
    address,
    self,
    verdict: node.verdict,
    drained,
    ...(witness === true ? { witness } : {}),
    roles,
    ...measures(node.facts),
  };
}

/** Every node has the role `node`, so it is shown only if it has a problem. */
function shownRoles(node: NodeView): readonly RoleName[] {
  const base = node.facts?.health.node;
  return base === undefined || base.state === 'ready' ? node.roles : ['node', ...node.roles];
}

/** The health of a role on a node. A role without a report counts as starting. */
export function healthOf(node: NodeView, role: RoleName): Health {
  return node.facts?.health[role] ?? { state: 'starting', reason: 'the node has not reported its state yet' };
}

function measures(facts: Facts | undefined): Pick<NodeStatus, 'cores' | 'memoryMiB' | 'load'> {
  if (facts === undefined) return {};
  const { cores, memoryMiB } = facts.hardware;
  return { cores, memoryMiB, load: Math.round(facts.load * 100) / 100 };
}

/** The URLs of the shared addresses, while at least one balancer is ready. */
function sharedUrls(view: View, nodes: readonly NodeStatus[]): string[] {
  if (urlsOf(nodes).length === 0) return [];
  return vipsOf(view).map(({ address }) => `http://${address}/`);
}

/** The URLs where users reach the cluster now: one for each ready balancer on a reachable node. */
function urlsOf(nodes: readonly NodeStatus[]): string[] {
  return nodes
    .filter(isReachable)
    .filter(({ roles }) => roles.some(({ role, state }) => role === 'balancer' && state === 'ready'))
    .map(({ address }) => `http://${address}/`);
}
