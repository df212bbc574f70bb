import type { Assignment } from './assignment.ts';
import type { Decided } from './decisions.ts';
import { type Facts, hasMark, type Mark } from './facts.ts';
import type { NodeId, NodeRecord, RoleName } from './node.ts';
import type { OwnStoreFault } from './voters.ts';

/** The state of a node as the other nodes judge it; see docs/words.md. */
export type Verdict = 'alive' | 'suspect' | 'unmanaged' | 'unreachable' | 'dead' | 'left';

/**
 * Whether the machine of a node answers, as far as is known. This is also true for a node whose agent is
 * silent.
 */
export function isReachable({ verdict }: { readonly verdict: Verdict }): boolean {
  return verdict === 'alive' || verdict === 'suspect' || verdict === 'unmanaged';
}

/** Whether the agent of a node answers, even if it is late. */
export function agentAnswers({ verdict }: { readonly verdict: Verdict }): boolean {
  return verdict === 'alive' || verdict === 'suspect';
}

/** Whether the balancers send visitors to the web server of this node, and its agent reports on them. */
export function hasVisitors({ record, verdict, facts }: NodeView): boolean {
  return agentAnswers({ verdict }) && record.drained !== true && facts?.health.web?.state === 'ready';
}

/** One node in a view. `facts` is absent until the node has sent them. */
export interface NodeView {
  readonly record: NodeRecord;
  readonly roles: Assignment['roles'];
  readonly verdict: Verdict;
  readonly facts?: Facts;
}

/**
 * The decisions that a view contains as they are. When one of them changes, the roles check the machine at once, so
 * only decisions that plans depend on belong here.
 */
export const viewedKinds = [
  'voters',
  'database',
  'timeline',
  'storage',
  'databases',
  'cache',
  'applications',
  'rollouts',
  'settingsRollout',
  'closures',
  'previews',
  'applicationUsers',
  'redis',
  'sessionStores',
  'certificates',
  'orders',
  'acme',
  'rotations',
  'updateRun',
  'domains',
] as const satisfies readonly (keyof Decided)[];

/** Decisions, facts and verdicts, combined as one node sees them at one moment. */
export interface View extends Partial<Pick<Decided, (typeof viewedKinds)[number]>> {
  readonly self: NodeId;
  readonly cluster: { readonly id: string; readonly name: string; readonly generation: number };
  /** The revision of the decisions from which the view was made. */
  readonly revision: number;
  /** Sorted by ordinal. */
  readonly nodes: readonly NodeView[];
  /**
   * True if the store confirms these decisions now. Absent while the store does not answer, or has not
   * answered since the agent started. Then the decisions come from the disk and may be outdated.
   */
  readonly confirmed?: true;
  /** Why this voter has to join the store of decisions again. */
  readonly storeFault?: OwnStoreFault;
  /**
   * The address of another machine that runs with the identity of this node. While there is one, this node
   * carries no role.
   */
  readonly duplicate?: string;
  /** The names of the secrets that this node can open, each with the revision of its last change. */
  readonly secrets?: Readonly<Record<string, number>>;
  /** The settings by section. Each section was already parsed by the schema of its owner. */
  readonly settings: Readonly<Record<string, unknown>>;
}

/** The node that made the view. Throws if the view does not contain it, which is a bug in the caller. */
export function selfOf(view: View): NodeView {
  const self = view.nodes.find((node) => node.record.id === view.self);
  if (self === undefined) throw new Error(`the view of ${view.self} does not contain ${view.self}`);
  return self;
}

/** The name of a node. Its id if the view does not contain the node. */
export function nameOf({ nodes }: Pick<View, 'nodes'>, id: NodeId): string {
  return nodes.find(({ record }) => record.id === id)?.record.name ?? id;
}

/**
 * Whether a node carries a role, or has lost the role but still finishes its work. Every node carries `node`.
 */
export function carriesOrEnds({ roles, facts }: NodeView, role: RoleName): boolean {
  return role === 'node' || roles.includes(role) || (facts?.applied[role] ?? '') !== '';
}

/** The nodes that carry a role, sorted by ordinal. */
export function carriersOf(view: View, role: RoleName): readonly NodeView[] {
  return view.nodes.filter((node) => role === 'node' || node.roles.includes(role));
}

/** Whether every node of the cluster reports this mark. A node whose facts are not known counts as one without it. */
export function allHaveMark({ nodes }: Pick<View, 'nodes'>, mark: Mark): boolean {
  return nodes.every(({ verdict, facts }) => verdict === 'left' || hasMark(facts, mark));
}
