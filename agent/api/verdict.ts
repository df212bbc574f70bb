import type { NodeStatus, StatusReport } from '../../coordinator/protocol/cluster.ts';
import type { RoleName } from '../../roles/model/node.ts';
import { isReachable } from '../../roles/model/view.ts';
import { type BlockedNode, portsInWords } from '../../roles/node/called-ports.ts';
import type { DescribedFault } from '../../roles/node/describe-faults.ts';

/** Users get pages only if at least one node is ready for each of these roles. */
const vital = [
  { role: 'balancer', missing: 'no balancer is ready' },
  { role: 'web', missing: 'no web server is ready' },
] as const satisfies readonly { role: RoleName; missing: string }[];

/** How many problems the sentence of the verdict names. The table shows the others. */
const namedProblems = 2;

/** What the verdict depends on besides the state of the nodes. */
interface Found {
  /** What is missing for applications that no web server can run. */
  readonly stopped: readonly string[];
  readonly blocked: readonly BlockedNode[];
  /** What other nodes found when they requested the test page. */
  readonly faults: readonly DescribedFault[];
  /** Whether many visitors get errors. */
  readonly hasErrors: boolean;
  /** See `View`. */
  readonly duplicate: string | undefined;
}

/**
 * Returns the verdict on the cluster.
 * - `critical`: no balancer or no web server is ready on any node, so users get no pages. Or no ready web server can
 *   run one of the applications. An agent that has just started does not know this yet.
 * - `degraded`: a role is not ready, a node is not alive, or other nodes cannot connect to it or do not get its pages.
 *   Or many visitors get errors.
 * - `ok`: everything else.
 */
export function verdictOf(
  nodes: readonly NodeStatus[],
  { stopped, blocked, faults, hasErrors, duplicate }: Found,
): StatusReport['verdict'] {
  if (duplicate !== undefined) return duplicateIdentity(duplicate);
  if (nodes.some(({ self, verdict }) => self && verdict === 'left')) return removed;
  const members = nodes
    .filter((node) => node.verdict !== 'left')
    .toSorted((one, other) => placeOf(one) - placeOf(other));
  const roles = vital.filter(({ role }) => readyNodes(members, role) === 0).map(({ missing }) => missing);
  const missing = [...roles, ...stopped];
  const problems = [
    ...nodeProblems(members),
    ...faults.map(({ problem }) => problem),
    ...blocked.map(closedPorts),
    ...(hasErrors ? ['many requests get an error'] : []),
  ];
  if (missing.length > 0 && !members.some(isUnknown)) {
    const cause = problems.length === 0 ? '' : `: ${listed(problems)}`;
    return { level: 'critical', sentence: `Critical: ${missing.join(' and ')}${cause}.` };
  }
  if (problems.length > 0) return { level: 'degraded', sentence: `Degraded: ${listed(problems)}.` };
  return { level: 'ok', sentence: `OK: ${serving(readyNodes(members, 'web'))}.` };
}

/**
 * The order in which the verdict names nodes. The asked node comes first: if it has lost its address, all others only look
 * unreachable. A role that is starting comes last, because it often only waits for one that has failed elsewhere.
 */
function placeOf({ self, verdict, roles }: NodeStatus): number {
  if (self) return 0;
  return verdict !== 'alive' || roles.some(({ state }) => state === 'failing') ? 1 : 2;
}

/** The verdict on a removed node. It reports nothing about the other nodes, because its data are old. */
const removed: StatusReport['verdict'] = {
  level: 'critical',
  sentence: 'Critical: this machine was removed from the cluster and runs no roles; next: muster uninstall.',
};

/** The verdict on a machine whose identity another machine also uses. The machine that started later reports it. */
function duplicateIdentity(address: string): StatusReport['verdict'] {
  const sentence = `Critical: another machine, at ${address}, uses the identity of this node (a cloned disk?), so this machine stays passive; next: muster uninstall, then join it again; or switch the other machine off for good, then systemctl restart muster.`;
  return { level: 'critical', sentence };
}

/** A node that sends heartbeats, but whose facts have not arrived here yet. They come with every report. */
function isUnknown({ verdict, cores, roles }: NodeStatus): boolean {
  return verdict === 'alive' && cores === undefined && roles.length > 0;
}

function readyNodes(nodes: readonly NodeStatus[], role: RoleName): number {
  return nodes
    .filter(isReachable)
    .filter((node) => node.roles.some((r) => r.role === role && r.state === 'ready')).length;
}

/** What is wrong with a node, one sentence part for each problem. */
export function problemsOf(node: NodeStatus): string[] {
  if (node.verdict !== 'alive') return [`${node.name} is ${node.verdict}`];
  if (isUnknown(node)) return [`${node.name} has not reported its state to this node yet`];
  return node.roles
    .filter(({ state }) => state !== 'ready')
    .map(({ role, state, reason }) => `${role} on ${node.name} is ${state} (${reason.replace(/\.$/, '')})`);
}

/** If the sentence cannot name each lost node by itself, it begins with their number. */
function nodeProblems(members: readonly NodeStatus[]): string[] {
  const lost = members.filter((node) => !isReachable(node));
  if (lost.length <= namedProblems) return members.flatMap(problemsOf);
  const names = lost.map(({ name }) => name).join(', ');
  const together = `${String(lost.length)} of ${String(members.length)} nodes do not answer (${names})`;
  return [together, ...members.filter(isReachable).flatMap(problemsOf)];
}

function closedPorts({ node, ports }: BlockedNode): string {
  return `${node.record.name} accepts no connections on ${portsInWords(ports)}`;
}

function listed(problems: readonly string[]): string {
  const rest = problems.length - namedProblems;
  const named = problems.slice(0, namedProblems).join('; ');
  return rest > 0 ? `${named}; and ${String(rest)} more` : named;
}

function serving(count: number): string {
  return count === 1 ? 'one node serves web pages' : `${String(count)} nodes serve web pages`;
}
