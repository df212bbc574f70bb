import { asMusterError, MusterError } from '../../../roles/model/errors.ts';
import type { NodeStatus } from '../../protocol/cluster.ts';
import type { TaskState, UpgradeReport, UpgradeTask } from '../../protocol/upgrade.ts';
import type { Client } from '../client.ts';
import type { Context } from '../context.ts';
import { type Obstacle, obstacleIn } from './steps.ts';

/** What the functions below need: the API, the terminal, and a function that shows progress. */
export interface Run {
  readonly context: Context;
  readonly client: Client;
  readonly tell: (sentence: string) => void;
}

/** The pause between two checks. */
const everyMs = 1_000;

/** The script of a package can run for minutes without output, and a server needs minutes to boot. */
const silentTaskMs = 15 * 60_000;

/** Each progress of a role has a new reason. */
const quietMs = 10 * 60_000;

/** An upper limit for a role that keeps failing with a new reason each time. */
const longestMs = 2 * 3_600_000;

/** A node that is late for a moment is no obstacle. */
const blipMs = 10_000;

/**
 * Each role checks its services every 15 s and then tells the other nodes. For this time, the others may still have the
 * health from before the change.
 */
const steadyMs = 20_000;

/** Running requests of a drained node end in this time. */
const finishMs = 10_000;

/** A balancer keeps the shared address for up to a minute while slow requests are open. */
const handoverMs = 120_000;

/** Throws `upgrade-failed` if the cluster cannot lose a node now. `ignored`: see `obstacleIn`. */
export function requireHealthy(run: Run, ignored: readonly string[]): Promise<void> {
  return watchHealth(run, ignored, { steadyMs: 0, quietMs: blipMs, longestMs: blipMs });
}

/** Waits until the cluster is healthy after a change. Throws `upgrade-failed` after ten minutes without progress. */
export function awaitHealthy(run: Run, ignored: readonly string[]): Promise<void> {
  return watchHealth(run, ignored, { steadyMs, quietMs, longestMs });
}

/** Watches the cluster for this time after the first node. Throws `upgrade-failed` if it is not healthy, or if many pages fail. */
export async function watchCanary(run: Run, seconds: number): Promise<void> {
  run.tell(`the other nodes follow in ${String(seconds)} s, if the cluster stays healthy`);
  for (const untilMs = nowMs(run) + seconds * 1_000; nowMs(run) < untilMs; ) {
    await requireHealthy(run, []);
    const errors = (await run.client.status()).risks.find(({ code }) => code === 'many-errors');
    if (errors !== undefined) throw notHealthy({ why: errors.sentence, next: errors.next });
    await run.context.operator.pause(everyMs);
  }
}

/** Returns when the cluster has been healthy for `steadyMs`. */
async function watchHealth(
  run: Run,
  ignored: readonly string[],
  limits: Readonly<Record<'steadyMs' | 'quietMs' | 'longestMs', number>>,
): Promise<void> {
  const startedMs = nowMs(run);
  let [changedMs, last] = [startedMs, ''];
  for (;;) {
    const obstacle = await lookFor(run, ignored);
    const why = obstacle?.why ?? '';
    if (why !== last) {
      [changedMs, last] = [nowMs(run), why];
      if (why !== '') run.tell(`waiting: ${why}`);
    }
    const unchangedMs = nowMs(run) - changedMs;
    if (obstacle === undefined) {
      if (unchangedMs >= limits.steadyMs) return;
    } else if (unchangedMs >= limits.quietMs || nowMs(run) - startedMs >= limits.longestMs) {
      throw notHealthy(obstacle);
    }
    await run.context.operator.pause(everyMs);
  }
}

function nowMs({ context }: Run): number {
  return context.now().getTime();
}

async function lookFor({ client }: Run, ignored: readonly string[]): Promise<Obstacle | undefined> {
  const status = await orRetryable(client.status());
  return status instanceof MusterError
    ? { why: status.message, next: status.next }
    : obstacleIn(status, ignored);
}

/** Runs a task on a node and waits for its end. Throws `upgrade-failed`. */
export async function runTask(
  run: Run,
  node: NodeStatus,
  task: UpgradeTask,
): Promise<Pick<TaskState, 'updates' | 'findings'>> {
  const { client, context } = run;
  const before = await client.upgradeOf(node.id);
  // After a power loss, the node itself continues an upgrade of Debian.
  if (before.unfinished !== true || before.last?.state !== 'running') await client.beginTask(node.id, task);
  let [changedMs, last] = [nowMs(run), ''];
  while (nowMs(run) - changedMs < silentTaskMs) {
    await context.operator.pause(everyMs);
    const report = await orRetryable(client.upgradeOf(node.id));
    const state = report instanceof MusterError ? undefined : report.last;
    if (state?.state === 'failed') throw taskFailed(node, state);
    if (hasEnded(task, report, before)) return { updates: state?.updates, findings: state?.findings };
    if (task !== 'reboot' && wasCutOff(report, before)) throw taskFailed(node, cutOff);
    const sentence = state?.sentence ?? silent;
    if (sentence === last) continue;
    const reboots = sentence === silent && (task === 'release' || task === 'reboot');
    run.tell(reboots ? `${silent}; this is normal during the reboot` : sentence);
    [changedMs, last] = [nowMs(run), sentence];
  }
  throw new MusterError('upgrade-failed', {
    what: `${node.name} has made no progress for ${String(silentTaskMs / 60_000)} minutes`,
    why: `its last message: ${last}`,
    next:
      last === silent
        ? `look at the console of ${node.name}; if it does not start again, join a new machine with --replaces ${node.name}; then the same command again`
        : `on ${node.name}: tail -n 50 /var/log/muster/upgrade.log; muster doctor`,
  });
}

const silent = 'its agent does not answer';

const cutOff: TaskState = {
  state: 'failed',
  sentence: 'the task was interrupted',
  why: 'the machine has restarted',
};

/** Whether the node has restarted, and does not continue the task. */
function wasCutOff(report: UpgradeReport | MusterError, before: UpgradeReport): boolean {
  if (report instanceof MusterError) return false;
  return report.boot !== before.boot && report.last === undefined && report.unfinished !== true;
}

/** A reboot is complete when the agent answers after it. */
function hasEnded(task: UpgradeTask, report: UpgradeReport | MusterError, before: UpgradeReport): boolean {
  if (report instanceof MusterError) return false;
  if (task === 'release') return report.release !== before.release;
  return task === 'reboot' ? report.boot !== before.boot : report.last?.state === 'done';
}

/** Waits until a drained node has finished its requests and has given up the shared addresses. */
export async function awaitFinished(run: Run, { id, name }: NodeStatus): Promise<void> {
  const startedMs = nowMs(run);
  while (nowMs(run) - startedMs < handoverMs) {
    await run.context.operator.pause(everyMs);
    const { nodes } = await run.client.status();
    const isHolder = nodes.some((node) => node.id === id && (node.holds ?? []).length > 0);
    if (!isHolder && nowMs(run) - startedMs >= finishMs) return;
  }
  throw new MusterError('upgrade-failed', {
    what: `${name} still holds a shared address`,
    why: 'no other balancer has taken it; without it, users would get no pages',
    next: 'muster status',
  });
}

/** The answer, or an error that may end by itself. */
async function orRetryable<Answer>(asked: Promise<Answer>): Promise<Answer | MusterError> {
  try {
    return await asked;
  } catch (thrown) {
    const error = asMusterError(thrown);
    if (error.retryable) return error;
    throw error;
  }
}

function notHealthy({ why, next }: Obstacle): MusterError {
  return new MusterError('upgrade-failed', {
    what: 'the upgrade stops here, because the cluster cannot lose another node now',
    why,
    next: `${next}; then the same command again`,
  });
}

function taskFailed(
  { name }: NodeStatus,
  { sentence, why = '', next = 'muster doctor' }: TaskState,
): MusterError {
  return new MusterError('upgrade-failed', {
    what: `the upgrade stops at ${name}: ${sentence}`,
    why,
    next: `on ${name}: ${next}; then the same command again`,
  });
}
