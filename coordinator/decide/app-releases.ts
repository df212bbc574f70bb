import {
  type Application,
  keptReleases,
  type Phase,
  type Release,
  releaseOf,
} from '../../roles/model/application.ts';
import { applicationOn, servingNodes } from '../../roles/model/application-facts.ts';
import type { Snapshot, Transaction } from '../../roles/model/ports.ts';
import { notPurgedYet } from '../../roles/model/purging.ts';
import { redisMemory } from '../../roles/model/redis.ts';
import { type Rollout, rolloutOf } from '../../roles/model/rollout.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import { decode, encode } from '../store/codec.ts';
import { combined, ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import { runnerChange } from './app-runner.ts';
import type { Change } from './change.ts';
import { sitePurges } from './purge.ts';
import { restorePoint } from './restore-point.ts';
import { nextStage, updatedNodes } from './rollout.ts';

/**
 * How long a phase may last, in milliseconds. A large archive over a slow network takes minutes. A release command
 * may be a migration and has its own limit. A health path and a reload of Apache take seconds.
 * In `purge` the limit is for the web nodes after a switch that was rolled back. The purge itself has no limit and
 * does not block the next release.
 */
const patienceMs: Readonly<Record<Phase, number>> = {
  spread: 600_000,
  command: 1_200_000,
  prove: 90_000,
  switch: 60_000,
  purge: 60_000,
};

type Next = NonNullable<Application['next']>;

/** The new state of an application, and the sentence that explains it. */
export interface Step {
  readonly id: string;
  readonly application: Application;
  readonly sentence: string;
  /** The step also purges the cache. */
  readonly purges?: true;
  /** The new state of its rollout. */
  readonly rollout?: Rollout;
}

/**
 * Moves each release in progress to its next phase or ends it. Chooses the node for commands that run once per
 * cluster.
 */
export function applications(view: View, snapshot: Snapshot, now: Date): readonly Change[] {
  const decided = decode(snapshot);
  const current = { ...view, rollouts: decided.rollouts };
  return decided.applications.flatMap((application): Change[] => {
    const step = advance(current, application, now) ?? runnerChange(view, application);
    return step === undefined ? [] : [written(snapshot, step, now)];
  });
}

/** The change that stores a step. */
export function written(
  snapshot: Snapshot,
  { id, application, sentence, purges, rollout }: Step,
  now: Date,
): Change {
  const { name } = application;
  const key = keyOf('rollouts', name);
  // The record of a rollout must not belong to a later release. Web servers need it until all have switched (`logsVisits`),
  // and if it chose visitors, until no balancer sends them any more.
  const phase = application.next?.phase;
  const choseVisitors = decode(snapshot).rollouts[name]?.visitors !== undefined;
  const isOver = phase === undefined || (phase === 'purge' && !choseVisitors);
  const remove = isOver && snapshot.entries[key] !== undefined ? [key] : [];
  const rollouts = rollout === undefined ? {} : { rollouts: { [name]: rollout } };
  const storing = (after: Application): Transaction =>
    ifUnchanged(snapshot, { put: encode({ applications: [after], ...rollouts }), remove });
  const sentences = [sentence];
  if (purges === undefined) return { id, transaction: storing(application), sentences };
  const { transaction, version } = sitePurges(snapshot, application.domains, now.getTime());
  const { next } = application;
  const after = next === undefined ? application : { ...application, next: { ...next, purged: version } };
  return { id, transaction: combined([storing(after), transaction]), sentences };
}

/**
 * The next step of the release in progress. Undefined while nodes still work on the phase, or if there is no release.
 */
export function advance(view: View, application: Application, now: Date): Step | undefined {
  const { next } = application;
  if (next === undefined) return undefined;
  const nodes = servingNodes(view, releaseOf(application, next.release));
  const rollout = rolloutOf(view, application);
  // A release command can make a machine so busy that its agent is silent. It reports the result afterwards.
  const isSilent = view.nodes.some(
    ({ record, verdict }) => record.id === next.node && verdict === 'unmanaged',
  );
  if (next.phase === 'command' && isSilent && now.getTime() - Date.parse(next.since) < patienceMs.command)
    return undefined;
  const fault = faultOf(nodes, application, next);
  if (fault !== undefined) return ended(application, next, { why: fault, now, rollout });
  const missing = waitedFor(view, application);
  const isProved = missing.length === 0 && nodes.length > 0;
  if (rollout !== undefined && (isProved || rollout.nodes.length > 0)) {
    const stage = nextStage(view, application, rollout, now);
    if (stage.kind === 'waits') return undefined;
    if (stage.kind === 'goes on') return { ...stage, application };
    if (stage.kind === 'fails') return ended(application, next, { why: stage.why, now, rollout });
    return further(nodes, application, next, now);
  }
  if (isProved) return further(nodes, application, next, now);
  if (rollout?.paused || now.getTime() - Date.parse(next.since) < patienceMs[next.phase]) return undefined;
  const names =
    missing.map(({ record }) => record.name).join(', ') || 'no web server that can run it is ready';
  if (next.phase === 'purge')
    return next.purged === undefined ? purging(application, next, { now, names }) : undefined;
  return ended(application, next, { why: `${phaseWords[next.phase]} took too long: ${names}`, now, rollout });
}

const phaseWords: Readonly<Record<Phase, string>> = {
  spread: 'unpacking',
  command: 'the release command',
  prove: 'the health check',
  switch: 'the switch',
  purge: 'the purge of the cache',
};

/** The nodes that have not finished the current phase. During a rollout, the nodes that already got the release. */
export function waitedFor(view: View, application: Application): readonly NodeView[] {
  const { next, name } = application;
  if (next === undefined) return [];
  const { release, phase, node, attempt, purged } = next;
  if (purged !== undefined) return notPurgedYet(view, purged);
  const rollout = rolloutOf(view, application);
  if (rollout !== undefined && rollout.nodes.length > 0) return updatedNodes(view, rollout);
  const coming = releaseOf(application, release);
  const serving = servingNodes(view, coming);
  if (phase === 'spread') {
    const missing = serving.filter((one) => !applicationOn(one, name).has.includes(release));
    const redisNode = coming === undefined ? undefined : awaitedRedis(view, application, coming);
    return redisNode === undefined || missing.includes(redisNode) ? missing : [...missing, redisNode];
  }
  return serving.filter((one) => {
    const { serves, result } = applicationOn(one, name);
    if (phase === 'switch' || phase === 'purge') return serves !== release;
    if (phase === 'command' && one.record.id !== node) return false;
    const wanted = phase === 'command' ? 'ran' : 'proved';
    return !(result?.kind === wanted && result.attempt === attempt);
  });
}

/**
 * The node that still has to start the Redis of a release. The release command and the health check may already need it.
 */
function awaitedRedis(view: View, { name }: Application, release: Release): NodeView | undefined {
  const node = view.nodes.find(({ record }) => record.id === view.redis?.[name]?.node);
  const isMissing = node !== undefined && applicationOn(node, name).redis === undefined;
  return isMissing && redisMemory(release) !== undefined ? node : undefined;
}

/** Why the release fails: a node reports a fault, or the node that runs the release command is gone. */
function faultOf(nodes: readonly NodeView[], { name }: Application, next: Next): string | undefined {
  if (next.phase === 'switch' || next.phase === 'purge') return undefined;
  for (const node of nodes) {
    const { result } = applicationOn(node, name);
    if (result?.kind === 'fault' && result.attempt === next.attempt) {
      return `${node.record.name}: ${result.why}`;
    }
  }
  if (next.phase !== 'command' || nodes.some(({ record }) => record.id === next.node)) return undefined;
  return 'the node that ran the release command is gone, and the result is unknown';
}

function further(nodes: readonly NodeView[], application: Application, next: Next, now: Date): Step {
  const { name } = application;
  const { release, phase, back, attempt } = next;
  const to = (later: Phase, more: Partial<Next> = {}): Application => ({
    ...application,
    next: { release, back, attempt, phase: later, since: now.toISOString(), ...more },
  });
  const runs = releaseOf(application, release)?.manifest.release !== undefined && !back;
  switch (phase) {
    case 'spread': {
      const [first] = nodes.toSorted((a, b) => a.record.ordinal - b.record.ordinal);
      if (!runs || first === undefined) {
        const sentence = `all web nodes have unpacked ${release} of ${name}`;
        return { id: 'app.release-unpacked', application: to('prove'), sentence };
      }
      const sentence = `all web nodes have unpacked ${release} of ${name}; ${first.record.name} runs its release command`;
      return { id: 'app.release-unpacked', application: to('command', { node: first.record.id }), sentence };
    }
    case 'command':
      return {
        id: 'app.release-command-finished',
        application: to('prove'),
        sentence: `the release command of ${release} of ${name} has succeeded`,
      };
    case 'prove': {
      const { current, failed: _failed, ...rest } = to('switch');
      const former = current === undefined || current === release ? {} : { former: current };
      const sentence = `${name} switches to ${release}: its health check succeeded on all web nodes`;
      return { id: 'app.release-switched', application: { ...rest, ...former, current: release }, sentence };
    }
    case 'switch':
      return purging(application, next, { now });
    case 'purge':
      if (next.purged === undefined) return purging(application, next, { now });
      return {
        id: 'app.release-finished',
        application: settled(application),
        sentence: `no cache has pages of another release of ${name}`,
      };
  }
}

/**
 * Purges the cache after the switch, so that pages stored from now on come from this release. `names`: the nodes that
 * did not switch in time.
 */
function purging(
  application: Application,
  { release, back, attempt }: Next,
  { now, names }: { readonly now: Date; readonly names?: string },
): Step {
  const next: Next = { release, back, attempt, phase: 'purge', since: now.toISOString() };
  const { name } = application;
  const fact =
    names === undefined
      ? `all web nodes serve ${release} of ${name}`
      : `not all web nodes serve ${release} of ${name} (${names})`;
  return {
    id: 'app.pages-purged',
    application: { ...application, next },
    sentence: `${fact}; its cached pages are purged`,
    purges: true,
  };
}

/** Ends the release in progress. Deletes the oldest releases above the limit, but never one in use. */
function settled({ next: _next, ...application }: Application): Application {
  const { releases, current, former } = application;
  const spare = releases.filter(({ id }) => id !== current && id !== former).map(({ id }) => id);
  const dropped = new Set(spare.slice(0, Math.max(0, releases.length - keptReleases)));
  return { ...application, releases: releases.filter(({ id }) => !dropped.has(id)) };
}

interface End {
  /** The reason, for people. */
  readonly why: string;
  readonly now: Date;
  readonly rollout: Rollout | undefined;
}

/**
 * Ends a failed release and restores the state before it. The web nodes that serve it switch back: all of them in the
 * phase `switch`, and those that already got it in a rollout. Pages stored from the failed release are purged when no
 * node serves it any more.
 */
export function ended(application: Application, next: Next, { why, now, rollout }: End): Step {
  const { name } = application;
  const { release, phase, back, attempt } = next;
  // A failed release must not take the place of an earlier one.
  const releases = application.releases.filter(({ id }) => back || id !== release);
  const { current: _current, former, ...rest } = settled({ ...application, releases });
  const switched = phase === 'switch';
  const before = switched ? former : application.current;
  const isServed = switched || (rollout?.nodes.length ?? 0) > 0;
  const at = now.toISOString();
  const kept = isServed ? `switches back to ${before}` : `still serves ${before}`;
  const outcome = before === undefined ? 'has no earlier release to serve' : kept;
  return {
    id: 'app.release-failed',
    application: {
      ...rest,
      ...(before === undefined ? {} : { current: before }),
      ...(former === undefined || switched ? {} : { former }),
      ...(isServed && before !== undefined
        ? { next: { release: before, phase: 'purge', since: at, back: true, attempt } }
        : {}),
      failed: { release, why: `${why}${commandNote(application, next)}`, at },
    },
    sentence: `release ${release} of ${name} failed, and ${name} ${outcome}: ${why}`,
    ...(switched && before === undefined ? { purges: true } : {}),
  };
}

/** A revert does not undo what a release command has done to the database. */
function commandNote(application: Application, { release, phase, back }: Next): string {
  const failed = releaseOf(application, release);
  if (back || phase === 'spread' || failed?.manifest.release === undefined) return '';
  return `. Its release command may have changed the database, so check the site; root can look at the data from before it: muster db restore ${application.name} --to ${restorePoint(new Date(failed.at)).toISOString()}`;
}
