import { servesCurrent } from './application-facts.ts';
import { avoidedServers } from './avoided-servers.ts';
import { diskOf } from './disk-report.ts';
import { fingerprint } from './fingerprint.ts';
import type { NodeId, RoleName } from './node.ts';
import { serverToRemount } from './remount.ts';
import { carriersOf, type NodeView, type View } from './view.ts';

/**
 * `ready`: gets traffic. `drain`: finishes its current work and gets nothing new. `out`: gets no traffic (not
 * checked yet, unreachable, dead, left, or avoided).
 */
export type EndpointState = 'ready' | 'drain' | 'out';

export interface Endpoint {
  readonly node: NodeId;
  readonly ordinal: number;
  readonly address: string;
  /** 1-256, relative to the strongest node of the tier. */
  readonly weight: number;
  readonly state: EndpointState;
}

/** The endpoints of one tier, derived from a view. */
export interface Roster {
  readonly role: RoleName;
  /**
   * The hash of the endpoints. Two nodes with the same revision send traffic to the same places. The verdict
   * `suspect` does not change the revision, because it is the view of one observer and lasts a second.
   */
  readonly revision: string;
  readonly endpoints: readonly Endpoint[];
}

/** HAProxy's weights end at 256. 100 leaves room for higher weights that are set by hand. */
const fullWeight = 100;

/** The state and weight of an endpoint in the roster that is in force now. */
export interface InForce {
  readonly state: EndpointState;
  readonly weight: number;
}

/**
 * Derives the roster of a tier. A node enters when it has proved its health (`ready`). A node that fails
 * later stays in the roster, because an empty roster would stop all pages. A server whose pages do not arrive at other nodes
 * leaves it (avoided-servers.ts). A failing web server, a node with a broken disk, and one whose common files are mounted
 * again get no new requests while there are others. `before` returns the state in force now. It is kept where nothing newer is known.
 */
export function rosterOf(
  view: View,
  role: RoleName,
  before: (node: NodeView) => InForce | undefined = () => undefined,
): Roster {
  const carriers = carriersOf(view, role);
  const strongest = Math.max(1, ...carriers.map(strength));
  const avoided = avoidedServers(view, role);
  const states = carriers.map((node) =>
    avoided.has(node.record.id) ? 'out' : stateOf(view, node, role, before(node)?.state),
  );
  const remounted = role === 'web' ? serverToRemount(view) : undefined;
  const rests = (node: NodeView): boolean =>
    node.record.id === remounted || hasBrokenDisk(node, role) || (role === 'web' && isFailingWeb(node));
  const hasOther = carriers.some((node, index) => states[index] === 'ready' && !rests(node));
  // Weights are relative. While one of them is a guess, all weights stay unchanged.
  const guessed = carriers.some(({ facts }) => facts === undefined);
  const nominal = carriers.map((node, index): Endpoint => {
    const state = states[index] ?? 'out';
    return {
      node: node.record.id,
      ordinal: node.record.ordinal,
      address: node.record.address,
      weight: (guessed ? weightOf(before(node)) : undefined) ?? relative(strength(node), strongest),
      state: state === 'ready' && hasOther && rests(node) ? 'drain' : state,
    };
  });
  const endpoints = nominal.map((endpoint, index) =>
    carriers[index]?.verdict === 'suspect' ? { ...endpoint, weight: halved(endpoint.weight) } : endpoint,
  );
  return { role, endpoints, revision: fingerprint(nominal) };
}

function stateOf(
  view: View,
  node: NodeView,
  role: RoleName,
  before: EndpointState | undefined,
): EndpointState {
  if (!takesPart(view, node, role, before)) return 'out';
  return node.record.drained === true ? 'drain' : 'ready';
}

/**
 * Whether a node is in the roster. An unmanaged node keeps its state, because the last report of its agent is
 * old and the node gets no changes. A web server enters only with the current releases. An unmanaged web
 * server stays only with them, so that no visitor gets another release. If a node has reported nothing yet,
 * its state in force is used: with another release it was already out.
 */
function takesPart(view: View, node: NodeView, role: RoleName, before: EndpointState | undefined): boolean {
  const { verdict, facts } = node;
  if (verdict === 'unreachable' || verdict === 'dead' || verdict === 'left') return false;
  const wasIn = before === undefined ? undefined : before !== 'out';
  const current = role !== 'web' || servesCurrent(view, node);
  const outdated = !current && facts?.details?.web !== undefined;
  const proved = facts?.health[role]?.state === 'ready' && current;
  return verdict === 'unmanaged' ? (wasIn ?? proved) && !outdated : proved || wasIn === true;
}

/** Whether a node should get no new requests, if others can take them. From a full disk, pages are still served. */
function hasBrokenDisk(node: NodeView, role: RoleName): boolean {
  const state = diskOf(node, role)?.state;
  return state !== undefined && state !== 'ok' && state !== 'full';
}

/**
 * Whether a web server has failed, or reaches no database. The balancer's check asks only PHP, so it notices neither. Writes alone
 * do not count: they fail everywhere during a failover. The report of a silent agent is old. `hasBrokenDisk` judges the disk.
 */
function isFailingWeb(node: NodeView): boolean {
  const { verdict, facts } = node;
  const { writes, reads } = facts?.details?.web ?? {};
  const hasFailed = facts?.health.web?.state === 'failing' && diskOf(node, 'web')?.state !== 'full';
  return verdict !== 'unmanaged' && (hasFailed || (writes === 'down' && reads === 'down'));
}

/** The weight in force. Undefined for 0, because a file uses weight 0 for a drained server. */
function weightOf(inForce: InForce | undefined): number | undefined {
  return inForce === undefined || inForce.weight === 0 ? undefined : inForce.weight;
}

function relative(own: number, strongest: number): number {
  return Math.max(1, Math.round((fullWeight * own) / strongest));
}

function halved(weight: number): number {
  return Math.max(1, Math.round(weight / 2));
}

/**
 * The number of cores, which shows how much work a web or cache node can take. Unknown hardware counts as one
 * core.
 */
function strength(node: NodeView): number {
  return node.facts?.hardware.cores ?? 1;
}
