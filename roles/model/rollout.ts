import * as z from 'zod';
import type { Application } from './application.ts';
import { NodeId } from './identifiers.ts';
import { chosenHosts } from './inner-hosts.ts';

/**
 * Reported in `facts.details.node` by a node that knows rollouts. A release goes to all web nodes at once until all nodes
 * report it.
 */
export const rolloutMark = { name: 'rollout', value: 'known' } as const;

/** The longest time that the first node can serve a release alone. */
export const longestCanarySeconds = 86_400;

/**
 * A decision under `rollouts/<application>`: which web nodes already serve the release in progress. It changes only in
 * the phase `prove` of this attempt. It is not in the record of the application, because former versions of muster refuse a
 * record with a field that they do not know.
 */
export const Rollout = z.object({
  /** The attempt of `Application.next`. */
  attempt: z.int().positive(),
  /** How long the first node must serve the release before others do. */
  canarySeconds: z.int().min(1).max(longestCanarySeconds),
  /** The share of the visitors, in percent, who get the release while only the first node serves it. Absent: no limit. */
  visitors: z.int().min(1).max(99).exactOptional(),
  /** The most nodes that get the release at a time, after the first one. Absent: half of them, and at least three. */
  batch: z.int().min(1).exactOptional(),
  /** How long a node may take to switch. Absent: a minute. */
  deadlineSeconds: z.int().min(1).max(longestCanarySeconds).exactOptional(),
  /** The nodes that serve the release, in the order in which they got it. Empty until all nodes have checked its health. */
  nodes: z.array(NodeId),
  /** When the last of these nodes were added. */
  since: z.iso.datetime(),
  /** Since when the first node serves the release. */
  servedSince: z.iso.datetime().exactOptional(),
  /** True if the operator has paused the rollout. No more nodes get the release. */
  paused: z.literal(true).exactOptional(),
});
export type Rollout = z.infer<typeof Rollout>;

/** The part of a view that has the rollouts, by application. */
interface Rollouts {
  readonly rollouts?: Readonly<Record<string, Rollout>>;
}

/** The rollout of the release in progress. Undefined if all nodes get this release at once, or have got it. */
export function rolloutOf({ rollouts }: Rollouts, application: Application): Rollout | undefined {
  const { name, next } = application;
  const rollout = rollouts?.[name];
  return next?.phase === 'prove' && rollout?.attempt === next.attempt ? rollout : undefined;
}

/**
 * Whether a web node logs the requests of an application for its rollout. A node that already got the release continues
 * until all nodes have it. The end of the log needs a reload of Apache, which closes kept connections. A balancer repeats a
 * request from such a connection on another node, and that node could still serve the former release.
 */
export function logsVisits(view: Rollouts, node: NodeId, application: Application): boolean {
  const { name, next } = application;
  if (next?.phase !== 'switch') return rolloutOf(view, application) !== undefined;
  const rollout = view.rollouts?.[name];
  return rollout?.attempt === next.attempt && rollout.nodes.includes(node);
}

/** The host names by which web servers know the chosen visitors of an application. */
export function chosenDomains({ domains }: Pick<Application, 'domains'>): string[] {
  return domains.map((domain) => `${domain}.${chosenHosts}`);
}

/** Whether balancers may send chosen visitors now. Some of them learn later than others that the rollout has ended. */
export function hasChosen({ rollouts }: Rollouts, { name, next }: Application): boolean {
  const rollout = rollouts?.[name];
  return next !== undefined && rollout?.attempt === next.attempt && rollout.visitors !== undefined;
}

/**
 * The application as a node has to serve it. For a node that already got the release of a rollout, this is the phase
 * `switch`. The domains are those of the chosen visitors if the node has to serve the former release to all others.
 */
export function applicationFor(view: Rollouts, node: NodeId, application: Application): Application {
  const { next, current } = application;
  if (next === undefined || current === undefined) return application;
  const rollout = rolloutOf(view, application);
  if (rollout?.nodes.includes(node) !== true) return application;
  const isLimited = rollout.visitors !== undefined && rollout.nodes.length === 1;
  const domains = isLimited ? chosenDomains(application) : application.domains;
  return {
    ...application,
    domains,
    current: next.release,
    former: current,
    next: { ...next, phase: 'switch' },
  };
}
