import { copyingRisk } from '../../../roles/model/session-key.ts';
import { healingRisk } from '../../../roles/model/storage.ts';
import type { NodeStatus, StatusReport } from '../../protocol/cluster.ts';
import type { UpgradeReport, UpgradeTask } from '../../protocol/upgrade.ts';

/** What the operator wants. Without `packages`, `reboot` and `release`, the nodes get the build of the asked node. */
export interface UpgradeWish {
  readonly packages: boolean;
  readonly reboot: boolean;
  /** The release of Debian to install: `13`. */
  readonly release?: string | undefined;
  /** The name or the id of the only node to upgrade. */
  readonly node?: string | undefined;
}

/** A node, the build that it runs, and its release of Debian. */
export interface NodeBuild extends Pick<UpgradeReport, 'version' | 'release' | 'unfinished'> {
  readonly node: NodeStatus;
  /** Its failure domain. */
  readonly domain?: string | undefined;
}

/** Whether a node has an earlier release of Debian than this one. */
export function isBehind({ release: own }: NodeBuild, release: string): boolean {
  return Number(own) < Number(release);
}

/** The tasks of one node, in order. */
export interface NodePlan extends NodeBuild {
  readonly tasks: readonly UpgradeTask[];
  /** Whether no other node could serve pages meanwhile. */
  readonly alone: boolean;
}

/**
 * The nodes that have something to do, in order. The database primary comes after the other nodes: so it moves once, and
 * never to a server with an older MariaDB. Before it, one failure domain follows the other. The node that runs the command
 * comes last. A node in the middle of an upgrade of Debian is finished alone, because the others were not checked.
 */
export function planUpgrade(
  nodes: readonly NodeBuild[],
  wish: UpgradeWish,
  primary: string | undefined,
): readonly NodePlan[] {
  const build = nodes.find(({ node }) => node.self)?.version;
  const rank = ({ node }: NodeBuild): number => (node.self ? 2 : Number(node.id === primary));
  const unfinished = nodes.filter((one) => wish.release !== undefined && one.unfinished === true);
  const planOf = (one: NodeBuild): NodePlan => ({
    ...one,
    tasks:
      wish.release === undefined ? tasksOf(one, wish, build) : releaseTasks(one, wish.release, nodes.length),
    alone: isAlone(nodes, one.node),
  });
  return (unfinished.length > 0 ? unfinished : nodes)
    .filter(({ node }) => wish.node === undefined || [node.id, node.name].includes(wish.node))
    .toSorted((one, other) => rank(one) - rank(other) || domainOf(one).localeCompare(domainOf(other)))
    .map(planOf)
    .filter(({ tasks }) => tasks.length > 0);
}

const domainOf = ({ domain = '' }: NodeBuild): string => domain;

/** Whether this is the only node that is not a witness. */
function isAlone(nodes: readonly NodeBuild[], { id }: NodeStatus): boolean {
  return nodes.every(({ node }) => (node.witness === true) !== (node.id === id));
}

function tasksOf({ node, version }: NodeBuild, wish: UpgradeWish, build: string | undefined): UpgradeTask[] {
  if (!wish.packages && !wish.reboot) return version === build ? [] : ['build'];
  // A reboot would end the command on its own node.
  return [
    ...(wish.packages ? (['updates', 'packages'] as const) : []),
    ...(wish.reboot && !node.self ? (['reboot'] as const) : []),
  ];
}

/** Debian's procedure begins with the updates of the present release. Only a single node reboots under its own command. */
function releaseTasks(one: NodeBuild, release: string, nodes: number): UpgradeTask[] {
  if (!isBehind(one, release)) return [];
  if (one.unfinished === true) return ['release'];
  return one.node.self && nodes > 1 ? [] : ['updates', 'packages', 'release'];
}

/** How far the upgrade of one node has come. */
export interface NodeProgress extends Pick<NodePlan, 'tasks' | 'alone'> {
  /** Whether it has the database primary, and another node has a database too. */
  readonly isPrimary: boolean;
  readonly drained: boolean;
  /** Whether this run drained the node. */
  readonly drainedHere: boolean;
  /** Whether a task has changed the node, and the cluster was not seen healthy since. */
  readonly changed: boolean;
}

export type UpgradeStep = UpgradeTask | 'switchover' | 'drain' | 'wait' | 'undrain' | 'end';

/**
 * The next step for a node. A new build restarts only the agent, so the node keeps its work. A node that is alone cannot
 * be drained.
 */
export function nextStep({
  tasks,
  alone,
  isPrimary,
  drained,
  drainedHere,
  changed,
}: NodeProgress): UpgradeStep {
  const [task] = tasks;
  if (task === 'build' || task === 'updates' || (alone && (task === 'packages' || task === 'release')))
    return task;
  if (task !== undefined) {
    if (isPrimary) return 'switchover';
    return drained ? task : 'drain';
  }
  if (changed) return 'wait';
  return drainedHere ? 'undrain' : 'end';
}

/** Why no node may be taken out of service now. */
export interface Obstacle {
  readonly why: string;
  readonly next: string;
}

/**
 * Returns what is wrong in the cluster, or undefined if it can lose a node now. A voter that does not work and a replica
 * that does not follow are roles that are not ready. `ignored`: roles that were not ready before the upgrade of their
 * node, from `rolesNotReady`.
 */
export function obstacleIn(
  { decisions, nodes, risks }: Pick<StatusReport, 'decisions' | 'nodes' | 'risks'>,
  ignored: readonly string[] = [],
): Obstacle | undefined {
  const members = nodes.filter(({ verdict }) => verdict !== 'left');
  const silent = members.find(({ verdict }) => verdict !== 'alive');
  if (silent !== undefined) {
    const { name, verdict } = silent;
    const next =
      verdict === 'dead'
        ? `start ${name}, or remove it: muster node rm ${name}`
        : `muster doctor, on ${name}`;
    return { why: `${name} is ${verdict}`, next };
  }
  if (!decisions.writable) return { why: decisions.sentence, next: 'muster doctor' };
  for (const { id, name, roles } of members) {
    const found = roles.find(({ role, state }) => state !== 'ready' && !ignored.includes(roleOn(id, role)));
    if (found === undefined) continue;
    const { role, state, reason } = found;
    return { why: `${role} on ${name} is ${state}: ${reason}`, next: `muster doctor, on ${name}` };
  }
  const copying = risks.find(({ code }) => code === copyingRisk || code === healingRisk);
  return copying === undefined ? undefined : { why: copying.sentence, next: copying.next };
}

/** The roles of a node that are not ready, for `obstacleIn`. */
export function rolesNotReady({ id, roles }: NodeStatus): readonly string[] {
  return roles.filter(({ state }) => state !== 'ready').map(({ role }) => roleOn(id, role));
}

function roleOn(node: string, role: string): string {
  return `${node} ${role}`;
}
