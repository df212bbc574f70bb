import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../roles/model/ports.ts';
import { figure, row, say, tableHead } from '../bench/figures.ts';
import { messageOf } from '../lab/core/problem.ts';
import { statusOf } from '../lab/harness/cluster.ts';
import { twoPrimaries } from '../lab/harness/commit-probe.ts';
import { DbCluster, moveMs, serversSeenBy, summaryOf } from '../lab/harness/db-cluster.ts';
import { databaseDecisionOn } from '../lab/harness/db-servers.ts';
import { eventually, type LabMachine } from '../lab/harness/index.ts';
import { lastEvents } from '../lab/harness/last-events.ts';
import { receiveWithoutSync, useOwnDisk } from '../lab/harness/own-disk.ts';
import { votersOn } from '../lab/harness/voters.ts';
import type { DatabaseFault, Scene } from './database-faults.ts';
import { schedule } from './schedule.ts';

/** What an application noticed of one fault. */
interface Outcome {
  readonly fault: string;
  /** The longest time between two acknowledged writes. Undefined if the fault also ended the writer. */
  readonly pauseMs: number | undefined;
  readonly acknowledged: number;
}

/** A failover takes seconds, so these faults are half as long as those of whole machines. */
const msPerPlannedSecond = 500;

/** With more, five replicas on two busy cores need minutes to catch up after each fault. */
const rowsPerSecond = 50;

/** Opens a cluster in which every machine has a database on a disk that a fault can fill. */
export function openDatabases(machines: number): Promise<DbCluster> {
  const prepare = (machine: LabMachine): Promise<void> =>
    useOwnDisk(machine).then(() => receiveWithoutSync(machine));
  return DbCluster.open({ machines, prepare });
}

/**
 * Breaks the databases again and again. Returns the violations, after which the machines stay for an inspection.
 */
export async function runOnDatabases(options: {
  readonly minutes: number;
  readonly seed: number;
  readonly machines: number;
  readonly faults: readonly [DatabaseFault, ...DatabaseFault[]];
}): Promise<readonly string[]> {
  const stage = await openDatabases(options.machines);
  const outcomes: Outcome[] = [];
  const endMs = performance.now() + options.minutes * 60_000;
  for (const { fault, seconds, random } of schedule(options.seed, options.faults, [stage])) {
    if (performance.now() >= endMs) break;
    const event = `seed ${options.seed}, event ${outcomes.length + 1}: ${fault.id}`;
    say(`${new Date().toISOString()} ${event}`);
    try {
      outcomes.push(await playFault(stage, fault, seconds * msPerPlannedSecond, random));
    } catch (error) {
      say(await lastEvents());
      await stage.endLoads();
      return [`${event}: ${messageOf(error)}`];
    }
  }
  await stage.lab.close();
  sayOutcomes(outcomes);
  return [];
}

/**
 * Plays one fault while an application writes rows, and a probe tries to commit on every server. Throws if the
 * outcome is not the expected one, if the cluster does not heal, if an acknowledged row is missing, or if two servers
 * confirmed writes.
 */
export async function playFault(
  stage: DbCluster,
  fault: DatabaseFault,
  leastMs: number,
  random: Random,
): Promise<Outcome> {
  const scene = await sceneOf(stage, random);
  const before = (await databaseDecisionOn(stage.b1))?.primary;
  const isReplaced = async (): Promise<boolean> => (await databaseDecisionOn(stage.b1))?.primary !== before;
  const probe = stage.startProbe();
  const writing = await stage.startWrites(scene.primary, rowsPerSecond);
  await fault.begin(scene);
  if (fault.endsApplication === true) writing.abandon();
  const lasts = pause(leastMs);
  if (fault.expected === 'replaced')
    await eventually(`another node replaces ${scene.primary.name}`, isReplaced, { deadlineMs: moveMs });
  if (fault.expected === 'refused') await untilRefused(stage);
  await lasts;
  if (fault.expected === 'refused' && (await isReplaced())) throw new Error('another node has taken over');
  await fault.end?.(scene);
  const next = await stage.waitUntilReady();
  const [report, commits] = await Promise.all([writing.stop(), probe.stop()]);
  await stage.expectNothingLost(fault.endsApplication === true ? { ...report, open: 0 } : report, commits);
  const [sign] = twoPrimaries(commits);
  if (sign !== undefined) throw new Error(`there were two primaries: ${sign}`);
  const moved = next === scene.primary ? 'stays' : `is replaced by ${next.name}`;
  if (fault.expected === 'kept' && next !== scene.primary) throw new Error(`the primary ${moved}`);
  say(`  the primary ${scene.primary.name} ${moved}; ${summaryOf(report)}`);
  return {
    fault: fault.id,
    pauseMs: fault.endsApplication === true ? undefined : report.pauseMs,
    acknowledged: report.acknowledged.length + commits.length,
  };
}

/** b1 runs the application, so the primary is on another machine. */
async function sceneOf(stage: DbCluster, random: Random): Promise<Scene> {
  const primary = await stage.movePrimaryOffB1();
  const { servers } = await serversSeenBy(stage.b1);
  const ackers = servers.filter(({ acker }) => acker).map(({ name }) => stage.lab.machine(name));
  const voters = (await votersOn(stage.b1)).map((name) => stage.lab.machine(name));
  const acker = ackers.find((machine) => machine !== stage.b1);
  if (acker === undefined) throw new Error('only b1 acknowledges writes');
  return { all: stage.all, primary, acker, ackers, voters, random };
}

function untilRefused({ b1 }: DbCluster): Promise<true> {
  const saysWhy = async (): Promise<boolean> =>
    (await statusOf(b1)).risks.some(
      ({ code, sentence }) => code === 'primary-lost' && /because/.test(sentence),
    );
  return eventually('muster status says why no replica takes over', saysWhy, { deadlineMs: moveMs });
}

function sayOutcomes(outcomes: readonly Outcome[]): void {
  const rows = outcomes.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  say(`${outcomes.length} faults; none of ${rows} acknowledged rows was lost\n`);
  say(tableHead);
  for (const fault of [...new Set(outcomes.map((outcome) => outcome.fault))].sort()) {
    const pauses = outcomes
      .filter((outcome) => outcome.fault === fault)
      .flatMap(({ pauseMs }) => pauseMs ?? []);
    if (pauses.length > 0) say(row(`longest time without a write: ${fault}`, figure(pauses), 'ms', 0));
  }
}
