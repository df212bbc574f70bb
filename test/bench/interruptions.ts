import { setTimeout as pause } from 'node:timers/promises';
import { type MachineFault, machineFaults } from '../campaign/database-faults.ts';
import { type Account, summaryOf } from '../lab/harness/db-cluster.ts';
import { missingOn } from '../lab/harness/db-servers.ts';
import type { LabMachine } from '../lab/harness/index.ts';
import { startSqlLoad } from '../lab/harness/sql-load.ts';
import { figure, say } from './figures.ts';

const writesPerSecond = 500;

/** How long the application writes before and after the interruption. It always waits for its last rows. */
const beforeMs = 1_500;
const afterMs = 2_500;

/** Database servers, and the endpoint of an application that writes to them. */
export interface Databases {
  readonly machines: readonly LabMachine[];
  /** The port on the application's own machine. */
  readonly port: number;
  readonly account: Account;
  /** Returns when all servers are back and have the same rows. */
  readonly settle: () => Promise<unknown>;
  /** Returns when a server replicates again. */
  readonly untilReplica?: (machine: LabMachine) => Promise<unknown>;
}

/** What interrupts the writes. `end` ends a fault that lasts. */
interface Cause {
  readonly id: string;
  readonly begin: (primary: LabMachine, others: readonly LabMachine[]) => Promise<unknown>;
  readonly end?: (primary: LabMachine, others: readonly LabMachine[]) => Promise<unknown>;
}

/** What an application noticed of one interruption. */
export interface Interruption {
  /** The longest time between two acknowledged writes, in milliseconds. */
  readonly gapMs: number;
  /** The longest time from when a write was due until it was acknowledged. There may be several gaps. */
  readonly slowestMs: number;
  /** The writes whose first attempt failed. */
  readonly failed: number;
  /** The acknowledged writes that a server does not have afterwards. */
  readonly missing: number;
  /** The time from the end of the fault until the former primary replicates. Absent if it is not measured. */
  readonly backMs?: number;
}

/** The faults of the server that gets the writes: its process is killed, and its machine is killed or cut off. */
export const faults = machineFaults.filter(({ id }) =>
  ['server-killed', 'power-loss', 'cut-off'].includes(id),
);

/** Whether a fault is played in this run. The two faults of a whole machine take turns. */
export function isDue({ id }: MachineFault, run: number): boolean {
  return id !== (run % 2 === 0 ? 'cut-off' : 'power-loss');
}

let lastRun = 0;

/**
 * Interrupts an application that writes 500 rows a second from the machine `client`. Throws if it could not write any
 * more.
 */
export async function interrupt(
  { machines, port, account, settle, untilReplica }: Databases,
  { client, primary }: { readonly client: LabMachine; readonly primary: LabMachine },
  { id, begin, end }: Cause,
): Promise<Interruption> {
  lastRun += 1;
  const run = lastRun;
  const others = machines.filter((one) => one !== primary);
  const writing = await startSqlLoad(client, {
    ...account,
    port,
    perSecond: writesPerSecond,
    writes: { run },
  });
  await pause(beforeMs);
  await begin(primary, others);
  await pause(afterMs);
  const report = await writing.stop();
  process.stderr.write(`${id} of ${primary.name}: ${summaryOf(report)}\n`);
  const endedMs = performance.now();
  await end?.(primary, others);
  const back = await untilReplica?.(primary).then(() => ({ backMs: performance.now() - endedMs }));
  if (report.open > 0) throw new Error(`${report.open} writes were never acknowledged`);
  await settle();
  const missing = await Promise.all(machines.map((machine) => missingOn(machine, run, report)));
  const { pauseMs: gapMs, slowestMs, failedFirst: failed } = report;
  return { gapMs, slowestMs, failed, missing: new Set(missing.flat()).size, ...back };
}

/** The head of the table of interruptions. */
export const interruptionsHead = [
  '| what | gap, median | worst | slowest write, worst | failed writes, worst | acknowledged and missing | runs |',
  '| --- | --- | --- | --- | --- | --- | --- |',
].join('\n');

/** Prints one line of this table. */
export function sayInterruptions(what: string, seen: readonly Interruption[]): void {
  const { median, worst, count } = figure(seen.map(({ gapMs }) => gapMs));
  const slowest = figure(seen.map(({ slowestMs }) => slowestMs)).worst;
  const failed = figure(seen.map((one) => one.failed)).worst;
  const missing = seen.reduce((sum, one) => sum + one.missing, 0);
  say(`| ${[what, `${median} ms`, `${worst} ms`, `${slowest} ms`, failed, missing, count].join(' | ')} |`);
}
