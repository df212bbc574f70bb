import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

import { needLeader } from '../machine/leader.ts';
import type { LabMachine } from './machine.ts';

/** The load that an application puts on an endpoint of its own machine. */
export interface SqlLoadOptions {
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
  readonly perSecond: number;
  /**
   * `run`: the number of this run, which marks its rows. `connects`: opens a new connection for each row, as PHP does for
   * each page. Readers always do.
   */
  readonly writes?: { readonly run: number; readonly connects?: true };
}

/** The results of a load. */
export interface SqlReport {
  /** The numbers of the acknowledged rows, or of the answered queries of a reader. */
  readonly acknowledged: readonly number[];
  /** How many rows were still not acknowledged when the load ended. */
  readonly open: number;
  /** How many first attempts failed. A writer repeats them, a reader does not. */
  readonly failedFirst: number;
  /** When each failed attempt began, in milliseconds of `Date.now()`. */
  readonly failedAtMs: readonly number[];
  /** The number of failed attempts for each error code: `1290`, `ECONNREFUSED`. */
  readonly kinds: Readonly<Record<string, number>>;
  /**
   * The longest time between two acknowledgements, and the longest time from when a row was due until it was
   * acknowledged, in milliseconds.
   */
  readonly pauseMs: number;
  readonly slowestMs: number;
}

/** A running load. */
export interface SqlLoad {
  /** Starts nothing new, waits for open rows, and returns the results. Further calls return the same. */
  stop(): Promise<SqlReport>;
  /** Ends without a wait for open rows, because the machine has lost power. `stop` then returns the results. */
  abandon(): void;
}

const program = new URL('sql-load-program.ts', import.meta.url).pathname;

/**
 * Writes or reads at a constant rate through an endpoint of a machine. The process runs on the host and uses only the
 * machine's network, not its CPU time or memory.
 */
export async function startSqlLoad(machine: LabMachine, options: SqlLoadOptions): Promise<SqlLoad> {
  const leader = await needLeader(machine.name);
  const args = ['--target', String(leader), '--net', '--', process.execPath, program];
  const child = spawn('nsenter', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const output = text(child.stdout);
  const ended = once(child, 'exit');
  // The password goes through standard input, because every user can read the list of processes.
  child.stdin.write(`${JSON.stringify(options)}\n`);
  let report: Promise<SqlReport> | undefined;
  return {
    abandon: () => void child.stdin.end('abandon\n'),
    stop: () => {
      child.stdin.end();
      report ??= ended.then(async () => JSON.parse(await output) as SqlReport);
      return report;
    },
  };
}
