import type { Decided } from '../../roles/model/decisions.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import { deadAfterMs, type Silence } from './deaths.ts';
import type { RoleToPlace } from './keep-role.ts';

/** The nodes that are not expected back soon. */
export interface LostNodes {
  /** Other nodes take over their roles balancer and cache. */
  readonly light: readonly NodeId[];
  /** Other nodes also get their copies of the databases and common files. */
  readonly data: readonly NodeId[];
  /** So many nodes that failed at about the same time that their roles stay with them. */
  readonly together: readonly NodeId[];
}

/** The time from the last sign of life of a node until other nodes take over its roles balancer and cache. */
export const takeoverSeconds = 10;
/** The other nodes need 1.2 to 2 s to agree that a node is silent. Its silence is measured from then on. */
const noticeMs = 1_500;
const takeoverAfterMs = takeoverSeconds * 1_000 - noticeMs;

/** The same for databases and common files. Copying them costs much more than a reboot or a short repair. */
export const copyMinutes = 15;

/** Nodes whose silence began within this time may have one cause, for example a switch or a power supply. */
const togetherMs = 60_000;

/** The roles without data. */
export const lightRoles = ['balancer', 'cache'] as const;

/** Whether other nodes take over a role after seconds: it has no data, and only some nodes have it. */
export function isLight(role: RoleToPlace): boolean {
  return lightRoles.some((light) => light === role);
}

/**
 * Finds the nodes whose roles go to others. Drained nodes are not among them: the operator works on them. If more than
 * a third of the nodes failed at about the same time, their roles stay with them. The remaining nodes could not carry
 * everything, and the cause may be the network. But a role that no other node has is taken over even then.
 */
export function lostNodes(view: View, deaths: Decided['deaths'], silence: Silence, now: Date): LostNodes {
  const members = view.nodes.filter(({ verdict, record }) => verdict !== 'left' && record.witness !== true);
  const silent = members.flatMap((node) => {
    const silentMs = node.record.drained === true ? undefined : silentFor(view, node, deaths, silence, now);
    return silentMs === undefined ? [] : [{ node, id: node.record.id, silentMs }];
  });
  const groups = silent.map((first) =>
    silent.filter(({ silentMs }) => silentMs <= first.silentMs && first.silentMs - silentMs <= togetherMs),
  );
  const tooMany = new Set(groups.filter(({ length }) => length > 1 && length > members.length / 3).flat());
  const together = silent.filter((one) => tooMany.has(one)).map(({ id }) => id);
  const over = silent.filter(({ silentMs }) => silentMs >= takeoverAfterMs).map(({ id }) => id);
  const light = lacksRole(members, over) ? over : over.filter((id) => !together.includes(id));
  const data = silent
    .filter(({ id, silentMs }) => silentMs >= copyMinutes * 60_000 && !together.includes(id))
    .map(({ id }) => id);
  return { light, data, together };
}

/** Milliseconds since a node was last heard. The decision `deaths` outlasts a change of the leader. */
function silentFor(
  { self }: View,
  { record: { id } }: NodeView,
  deaths: Decided['deaths'],
  { silentMs, heard }: Silence,
  now: Date,
): number | undefined {
  // A leader that hears no node may itself be cut off.
  if (id === self || heard.includes(id) || heard.length === 0) return undefined;
  const death = deaths[id];
  return death === undefined ? silentMs[id] : now.getTime() - Date.parse(death.at) + deadAfterMs;
}

/** Whether all nodes of one role are lost. */
function lacksRole(nodes: readonly NodeView[], lost: readonly NodeId[]): boolean {
  return lightRoles.some((role) => {
    const carriers = nodes.filter(({ roles }) => roles.includes(role));
    return carriers.length > 0 && carriers.every(({ record }) => lost.includes(record.id));
  });
}

/** The time until the next node is lost, in milliseconds. Undefined if no node became silent recently. */
export function nextTakeoverMs({ silentMs }: Silence): number | undefined {
  const waits = Object.values(silentMs).flatMap((ms) => (ms < takeoverAfterMs ? [takeoverAfterMs - ms] : []));
  return waits.length === 0 ? undefined : Math.min(...waits);
}

/** What a view says about silence, for nodes that do not lead. It does not say when a silence began. */
export function silenceIn({ nodes }: View): Silence {
  const having = (verdict: NodeView['verdict']): NodeId[] =>
    nodes.filter((node) => node.verdict === verdict).map(({ record }) => record.id);
  return {
    silentMs: Object.fromEntries(having('unreachable').map((id) => [id, 0])),
    heard: having('alive'),
  };
}

/** The view in which exactly these nodes are dead. All other silent nodes are expected back. */
export function withLost(view: View, lost: readonly NodeId[]): View {
  const nodes = view.nodes.map((node): NodeView => {
    if (lost.includes(node.record.id)) return { ...node, verdict: 'dead' };
    return node.verdict === 'dead' ? { ...node, verdict: 'unreachable' } : node;
  });
  return { ...view, nodes };
}
