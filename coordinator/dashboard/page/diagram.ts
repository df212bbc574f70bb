import type { RoleName } from '../../../roles/model/node.ts';
import { isReachable } from '../../../roles/model/view.ts';
import { hitRate } from '../../cli/cache/render.ts';
import type { NodeStatus } from '../../protocol/cluster.ts';
import type { Reports } from '../reports.ts';
import { percent } from './numbers.ts';

/** What the page knows so far. */
export type Known = Partial<Reports>;

/** The time on the node. */
export function timeIn({ now }: Known): Date {
  return now === undefined ? new Date() : new Date(now);
}

/** One role on one node. `idle`: a balancer without visitors. `gone`: the node does not answer. */
interface Mark {
  /** The index of the node. */
  readonly column: number;
  readonly state: 'ready' | 'idle' | 'starting' | 'failing' | 'drained' | 'gone';
  /** One or two words, or empty. */
  readonly note: string;
}

/** All nodes with one role. */
interface Tier {
  readonly role: RoleName;
  readonly title: string;
  readonly software: string;
  readonly marks: readonly Mark[];
}

/** The addresses that visitors use, on the node that has them now. `column` is absent while none has them. */
interface Entrance {
  readonly addresses: readonly string[];
  readonly column: number | undefined;
}

/** A connection from a node in one row to a node in the next one. The entrances are row 0. */
interface Connection {
  readonly row: number;
  readonly from: number;
  readonly to: number;
}

/** One node. `strained`: little is left of its disk or its processors, or its agent does not run. */
interface Column {
  readonly name: string;
  readonly state: 'well' | 'strained' | 'gone';
  readonly note: string;
}

/** The way of a request from visitors down to databases and files. Each node is a column. */
export interface Diagram {
  /** The requests of visitors. Null if their number is not known. */
  readonly requestsPerSecond: number | null;
  readonly columns: readonly Column[];
  readonly entrances: readonly Entrance[];
  readonly tiers: readonly Tier[];
  readonly connections: readonly Connection[];
}

const tierTitles = [
  { role: 'balancer', title: 'Balancers', software: 'HAProxy' },
  { role: 'cache', title: 'Caches', software: 'nginx, hit rate' },
  { role: 'web', title: 'Web servers', software: 'Apache, PHP' },
  { role: 'db', title: 'Databases', software: 'MariaDB' },
  { role: 'storage', title: 'Files', software: 'GlusterFS' },
] as const satisfies readonly { role: RoleName; title: string; software: string }[];

/** Makes the diagram. Undefined until the state of the cluster is known. */
export function diagramOf(known: Known): Diagram | undefined {
  if (known.status === undefined) return undefined;
  const nodes = known.status.nodes.filter(({ verdict }) => verdict !== 'left');
  const entrances = entrancesOf(nodes, known.status.urls);
  const tiers = tierTitles
    .map(({ role, title, software }) => {
      const marks = nodes.flatMap((node, column) => markOf(node, column, role, known));
      return { role, title, software, marks };
    })
    .filter(({ marks }) => marks.length > 0);
  const columns = nodes.map((node) => columnOf(node, known));
  const { requestsPerSecond = null } = known;
  return { requestsPerSecond, columns, entrances, tiers, connections: connectionsOf(entrances, tiers) };
}

/** From this share on, little is left. */
export const highShare = 0.85;

/** The fullest disk that muster uses on a node. Undefined if the node has not reported any. */
export function fullestDisk({ nodes }: Known, id: string): { share: number; freeMiB: number } | undefined {
  const report = nodes?.find(({ node }) => node.id === id);
  return [report?.hardware?.disk, report?.dataDisk]
    .flatMap((disk) =>
      disk === undefined ? [] : [{ share: 1 - disk.freeMiB / disk.sizeMiB, freeMiB: disk.freeMiB }],
    )
    .toSorted((a, b) => b.share - a.share)[0];
}

function columnOf(node: NodeStatus, known: Known): Column {
  const { name, verdict, drained, witness, load } = node;
  if (!isReachable(node)) return { name, state: 'gone', note: verdict };
  if (verdict === 'unmanaged') return { name, state: 'strained', note: verdict };
  const disk = fullestDisk(known, node.id)?.share ?? 0;
  if (disk >= highShare) return { name, state: 'strained', note: `disk ${percent(disk)}` };
  const used = load === undefined ? '' : `load ${load.toFixed(2)}`;
  const note = drained ? 'drained' : witness === true ? 'witness' : used;
  return { name, state: (load ?? 0) >= highShare ? 'strained' : 'well', note };
}

/** The shared addresses. Without any, visitors use the addresses of the balancers. Empty if no balancer is ready. */
function entrancesOf(nodes: readonly NodeStatus[], urls: readonly string[]): Entrance[] {
  const offered = urls.map((url) => new URL(url).hostname);
  const held = nodes.flatMap(({ holds }, column) =>
    holds === undefined ? [] : [{ addresses: holds, column }],
  );
  const placed = new Set([
    ...nodes.map(({ address }) => address),
    ...held.flatMap(({ addresses }) => addresses),
  ]);
  const homeless = offered.filter((address) => !placed.has(address));
  const shared = homeless.length === 0 ? held : [...held, { addresses: homeless, column: undefined }];
  if (shared.length > 0) return shared;
  return nodes.flatMap(({ address }, column) =>
    offered.includes(address) ? [{ addresses: [address], column }] : [],
  );
}

function markOf(node: NodeStatus, column: number, role: RoleName, known: Known): Mark[] {
  const health = node.roles.find((one) => one.role === role);
  if (health === undefined) return [];
  if (!isReachable(node)) return [{ column, state: 'gone', note: '' }];
  if (health.state !== 'ready') return [{ column, state: health.state, note: health.state }];
  if (node.drained) return [{ column, state: 'drained', note: 'drained' }];
  const isIdle = role === 'balancer' && node.holds === undefined && isShared(known);
  return [{ column, state: isIdle ? 'idle' : 'ready', note: isIdle ? 'standby' : noteOf(node, role, known) }];
}

/** Whether the balancers share an address. */
function isShared({ status }: Known): boolean {
  return status?.nodes.some(({ holds }) => holds !== undefined) === true;
}

/** What distinguishes a ready node from the others with this role. */
function noteOf(node: NodeStatus, role: RoleName, { servers, caches }: Known): string {
  if (role === 'balancer') return node.holds === undefined ? '' : 'active';
  if (role === 'cache') return hitRate(caches?.caches.find(({ name }) => name === node.name)?.answers ?? {});
  if (role !== 'db') return '';
  const serves = servers?.servers.find(({ server }) => server.node === node.id)?.server.serves;
  return serves === undefined || serves === 'replica' ? '' : serves;
}

/**
 * Requests go from each entrance to its balancer, and from there through all caches to all web servers, which use all
 * database servers. The files are not connected, because the lines would cross the databases.
 */
function connectionsOf(entrances: readonly Entrance[], tiers: readonly Tier[]): Connection[] {
  const first = entrances.flatMap(({ column }) =>
    column === undefined ? [] : [{ row: 0, from: column, to: column }],
  );
  const rest = tiers.flatMap((tier, index) => {
    const below = tiers[index + 1];
    if (below === undefined || below.role === 'storage') return [];
    return tier.marks
      .filter(isReady)
      .flatMap((from) =>
        below.marks.filter(isReady).map((to) => ({ row: index + 1, from: from.column, to: to.column })),
      );
  });
  return [...first, ...rest];
}

function isReady({ state }: Mark): boolean {
  return state === 'ready';
}

/** The diagram in words, for people who do not see it. */
export function inWords({ requestsPerSecond, columns, entrances, tiers }: Diagram): string {
  const nameOf = (column: number | undefined): string => columns[column ?? -1]?.name ?? 'no node';
  return [
    ...(requestsPerSecond === null ? [] : [`Requests per second: ${String(requestsPerSecond)}.`]),
    ...entrances.map(({ addresses, column }) => `${addresses.join(' and ')}: ${nameOf(column)}.`),
    ...tiers.map(({ title, marks }) => {
      const all = marks.map(({ column, state, note }) =>
        [nameOf(column), state === 'ready' ? note : state].filter(Boolean).join(' '),
      );
      return `${title}: ${all.join(', ')}.`;
    }),
  ].join(' ');
}
