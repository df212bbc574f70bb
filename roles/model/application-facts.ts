import { type ApplicationName, type Release, ReleaseId, releaseOf } from './application.ts';
import { type AccountStage, stageIn } from './application-user.ts';
import { type Details, longestDetail } from './facts.ts';
import { canRun } from './requirements.ts';
import { applicationFor } from './rollout.ts';
import { agentAnswers, carriersOf, type NodeView, type View } from './view.ts';

/** The state of one application on a web node, as reported in `facts.details.web`. */
export interface ApplicationOnNode {
  /** The releases that are unpacked on this node. */
  readonly has: readonly ReleaseId[];
  /** The release that Apache serves on this node. */
  readonly serves?: ReleaseId;
  /** Whether the Redis of the application runs on this node. */
  readonly redis?: true;
  /** How far this node has moved the application to its own user. */
  readonly stage?: AccountStage;
  /** The result of the last task for the application on this node. */
  readonly result?: Result;
}

/**
 * The result of a task. `ran`: the release command succeeded. `proved`: the health check succeeded. `fault`:
 * the task failed.
 */
export interface Result {
  readonly kind: 'ran' | 'proved' | 'fault';
  /** The attempt that the result belongs to, see `Application.next`. */
  readonly attempt: number;
  /** The reason of a fault. Otherwise empty. */
  readonly why: string;
}

/** The entry of `facts.details.web` with the applications that have a cron job whose last run has failed. */
export const failedCronDetail = 'cron-failed';

function shortened(text: string): string {
  return text.length > longestDetail ? `${text.slice(0, longestDetail - 1)}…` : text;
}

/** The state of one application as values for `Role.details`. */
export function applicationDetails(
  name: ApplicationName,
  { has, serves, redis, stage, result }: ApplicationOnNode,
): Details {
  return {
    ...(has.length === 0 ? {} : { [`has.${name}`]: has.join(' ') }),
    ...(serves === undefined ? {} : { [`serves.${name}`]: serves }),
    ...(redis === undefined ? {} : { [`redis.${name}`]: 'runs' }),
    ...(stage === undefined ? {} : { [`account.${name}`]: stage }),
    ...(result === undefined
      ? {}
      : {
          [`result.${name}`]: shortened(`${result.kind} ${String(result.attempt)} ${result.why}`.trim()),
        }),
  };
}

/** The last state of an application that a node reported. Empty if it reported nothing. */
export function applicationOn({ facts }: NodeView, name: ApplicationName): ApplicationOnNode {
  const details = facts?.details?.web ?? {};
  const serves = ReleaseId.safeParse(details[`serves.${name}`]).data;
  const stage = stageIn(details[`account.${name}`]);
  const result = resultIn(details[`result.${name}`]);
  return {
    has: (details[`has.${name}`] ?? '').split(' ').filter((id) => id !== ''),
    ...(serves === undefined ? {} : { serves }),
    ...(details[`redis.${name}`] === undefined ? {} : { redis: true }),
    ...(stage === undefined ? {} : { stage }),
    ...(result === undefined ? {} : { result }),
  };
}

function resultIn(word: string | undefined): Result | undefined {
  const [, kind, attempt, why = ''] = /^(ran|proved|fault) (\d+) ?(.*)$/s.exec(word ?? '') ?? [];
  if (kind !== 'ran' && kind !== 'proved' && kind !== 'fault') return undefined;
  return { kind, attempt: Number(attempt), why };
}

/**
 * Whether a node serves the current release of every application that it can run. During a rollout this is also the new
 * release, on the nodes that already got it.
 */
export function servesCurrent(view: View, node: NodeView): boolean {
  return (view.applications ?? []).every((application) => {
    const { name, current } = application;
    if (current === undefined || !canRun(node, releaseOf(application, current))) return true;
    const { serves } = applicationOn(node, name);
    return serves === current || serves === applicationFor(view, node.record.id, application).current;
  });
}

/**
 * The web nodes that a deployment waits for: those that are up, serve, and can run the release. A node that is
 * still being set up is not waited for. It enters a roster only with the releases that are current then. A silent
 * node is not waited for either, because it leaves the rosters.
 */
export function servingNodes(view: View, release: Release | undefined): readonly NodeView[] {
  return carriersOf(view, 'web').filter((node) => {
    const state = node.facts?.health.web?.state;
    return agentAnswers(node) && state !== undefined && state !== 'starting' && canRun(node, release);
  });
}
