import { type Application, releaseOf } from '../../roles/model/application.ts';
import { applicationOn, servingNodes } from '../../roles/model/application-facts.ts';
import { hasMark } from '../../roles/model/facts.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { previewMark } from '../../roles/model/preview.ts';
import { type Rollout, rolloutMark, rolloutOf } from '../../roles/model/rollout.ts';
import { carriersOf, isReachable, type NodeView, nameOf, type View } from '../../roles/model/view.ts';
import { visitsOn } from '../../roles/model/visits.ts';
import { type NodeVisits, whyWorse } from './compare-releases.ts';

/** A reload of Apache takes seconds. */
const defaultDeadlineSeconds = 60;
/** The time for a health check of a web node that was not ready when all others made theirs. */
const proveMs = 90_000;
/** A smaller batch would only make the deploy longer. So up to four web nodes need one batch after the first node. */
const smallestBatch = 3;
/** After this time PHP has compiled the pages that visitors use. */
export const warmUpMs = 5_000;

/**
 * What a rollout does next. `waits`: nothing. `goes on`: stores the rollout. `fails`: the release ends, and its nodes
 * serve the former one again. `ends`: all nodes get the release.
 */
export type Stage =
  | { readonly kind: 'waits' }
  | { readonly kind: 'goes on'; readonly id: string; readonly rollout: Rollout; readonly sentence: string }
  | { readonly kind: 'fails'; readonly why: string }
  | { readonly kind: 'ends' };

const waits: Stage = { kind: 'waits' };

/** By default, a deploy is a few seconds longer than without a rollout. */
const defaultCanarySeconds = 5;

/** The wishes of the operator for a rollout. */
export type Canary = Partial<Pick<Rollout, 'canarySeconds' | 'visitors' | 'batch' | 'deadlineSeconds'>>;

/**
 * The rollout of a new release. Undefined if all web nodes get it at once: for a first release, if the operator wants it
 * (0 seconds), and while an older node does not know rollouts. `visitors`: the share who get it from the first node.
 */
export function newRollout(
  view: View,
  { current, next }: Application,
  { canarySeconds = defaultCanarySeconds, ...wishes }: Canary = {},
): Rollout | undefined {
  // The versions that know previews also know shares of visitors.
  const mark = wishes.visitors === undefined ? rolloutMark : previewMark;
  const isKnown = view.nodes.every(({ verdict, facts }) => verdict === 'left' || hasMark(facts, mark));
  if (current === undefined || next === undefined || canarySeconds === 0 || !isKnown) return undefined;
  return { attempt: next.attempt, canarySeconds, ...wishes, nodes: [], since: next.since };
}

/**
 * The next stage of the rollout of an application. Every stage is a decision, so another leader continues from there. The
 * health check has succeeded on all nodes before the first one gets the release.
 */
export function nextStage(view: View, application: Application, rollout: Rollout, now: Date): Stage {
  const { next, name, current } = application;
  if (next === undefined || current === undefined) return { kind: 'ends' };
  // An agent that has just started does not know the reports of all nodes yet.
  if (carriersOf(view, 'web').some((node) => isReachable(node) && node.facts === undefined)) return waits;
  const { release, attempt } = next;
  const serving = servingNodes(view, releaseOf(application, release));
  const rest = serving.filter(({ record }) => !rollout.nodes.includes(record.id));
  const toNodes = (nodes: readonly NodeId[]): Stage => ({
    kind: 'goes on',
    id: 'app.rollout-continued',
    rollout: { ...rollout, nodes: [...rollout.nodes, ...nodes], since: now.toISOString() },
    sentence: `${release} of ${name} goes to ${namesOf(view, nodes)}`,
  });
  if (rollout.nodes.length === 0) {
    if (rollout.paused) return waits;
    const first = firstNode(view, application, serving);
    if (first !== undefined) return toNodes([first.record.id]);
    const why = 'it cannot go to a share of the visitors: this needs two web nodes that run both releases';
    return rollout.visitors === undefined ? { kind: 'ends' } : { kind: 'fails', why };
  }

  const updated = updatedNodes(view, rollout);
  if (updated.length === 0) {
    return { kind: 'fails', why: `${namesOf(view, rollout.nodes)} served it first, and no longer answers` };
  }
  const servedMs = rollout.servedSince === undefined ? 0 : now.getTime() - Date.parse(rollout.servedSince);
  const canaryMs = rollout.canarySeconds * 1_000;
  const worse = whyWorse(visitsOf(updated, name, release), visitsOf(rest, name, current), {
    isWarm: servedMs >= Math.min(warmUpMs, canaryMs),
    visitors: rollout.visitors,
  });
  if (worse !== undefined) return { kind: 'fails', why: worse };

  const waitedMs = now.getTime() - Date.parse(rollout.since);
  // A silent agent reports no switch. Only the first node is waited for nevertheless: without it, nothing is compared.
  const awaited =
    rollout.servedSince === undefined ? updated : serving.filter((one) => updated.includes(one));
  const late = awaited.filter((node) => applicationOn(node, name).serves !== release);
  const deadlineMs = (rollout.deadlineSeconds ?? defaultDeadlineSeconds) * 1_000;
  if (late.length > 0) return waitedMs < deadlineMs ? waits : tooLate('the switch', late);
  if (rollout.servedSince === undefined) {
    const first = namesOf(view, rollout.nodes);
    return {
      kind: 'goes on',
      id: 'app.rollout-compared',
      rollout: { ...rollout, servedSince: now.toISOString() },
      sentence: `${first} serves ${release} of ${name}, and is compared with the other nodes for ${String(rollout.canarySeconds)} s`,
    };
  }
  if (rollout.paused || servedMs < canaryMs) return waits;

  const unproved = rest.filter((node) => {
    const { result } = applicationOn(node, name);
    return result?.kind !== 'proved' || result.attempt !== attempt;
  });
  if (unproved.length > 0) {
    return waitedMs < canaryMs + proveMs ? waits : tooLate('the health check', unproved);
  }
  const size = rollout.batch ?? Math.max(smallestBatch, Math.ceil(serving.length / 2));
  const batch = nextBlock(view, rollout, rest).slice(0, size);
  return batch.length === rest.length ? { kind: 'ends' } : toNodes(batch.map(({ record }) => record.id));
}

/** The remaining nodes of one failure domain, first of the one that has begun. Nodes without a domain are one block. */
function nextBlock(
  { domains = {} }: View,
  { nodes }: Rollout,
  rest: readonly NodeView[],
): readonly NodeView[] {
  const blocks = Map.groupBy(rest, ({ record }) => domains[record.id]);
  return blocks.get(domains[nodes.at(-1) ?? '']) ?? [...blocks.values()][0] ?? [];
}

function tooLate(what: string, nodes: readonly NodeView[]): Stage {
  return {
    kind: 'fails',
    why: `${what} took too long: ${nodes.map(({ record }) => record.name).join(', ')}`,
  };
}

function namesOf(view: View, nodes: readonly NodeId[]): string {
  return nodes.map((id) => nameOf(view, id)).join(', ');
}

/** The nodes that already got the release. A node whose agent is silent still serves its visitors. */
export function updatedNodes({ nodes }: View, rollout: Rollout): readonly NodeView[] {
  return nodes.filter((node) => rollout.nodes.includes(node.record.id) && isReachable(node));
}

/**
 * The node that gets the release first. It must have visitors. It should not run the cron jobs and workers. Undefined if
 * no other node could be compared with it: there is none, or the two releases run on different nodes.
 */
function firstNode(view: View, application: Application, serving: readonly NodeView[]): NodeView | undefined {
  const former = servingNodes(view, releaseOf(application, application.current));
  const isSame = former.length === serving.length && former.every((node) => serving.includes(node));
  if (!isSame || serving.length < 2) return undefined;
  const visited = serving.filter(
    ({ record, facts }) => record.drained !== true && facts?.health.web?.state === 'ready',
  );
  return visited.find(({ record }) => record.id !== application.runner) ?? visited[0];
}

/** What these nodes have counted for one release. */
export function visitsOf(nodes: readonly NodeView[], name: string, release: string): readonly NodeVisits[] {
  return nodes.flatMap((node): NodeVisits[] => {
    const visits = visitsOn(node, name);
    return visits?.release === release ? [{ ...visits, node: node.record.name }] : [];
  });
}

/** The time until a node has served its release alone for long enough. Undefined if no rollout waits for that. */
export function nextRolloutMs(view: View, now: Date): number | undefined {
  const ends = (view.applications ?? []).flatMap((application) => {
    const { servedSince, canarySeconds = 0 } = rolloutOf(view, application) ?? {};
    if (servedSince === undefined) return [];
    const leftMs = Date.parse(servedSince) + canarySeconds * 1_000 - now.getTime();
    return leftMs > 0 ? [leftMs] : [];
  });
  return ends.length === 0 ? undefined : Math.min(...ends);
}
