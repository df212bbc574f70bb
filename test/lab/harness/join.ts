import { TokenReport } from '../../../coordinator/protocol/cluster.ts';
import type { CommandResult } from '../core/run.ts';
import { allHealthy, waitForStatus } from './agreement.ts';
import { install, installDeadlineMs } from './cluster.ts';
import type { Lab } from './lab.ts';
import { withLastEvents } from './last-events.ts';
import type { LabMachine } from './machine.ts';
import { limitToPages, muster } from './operator.ts';

/** After the last join, muster assigns roles and copies databases and files. */
const settleMs = 180_000;

/** Creates a token on a node. Missing limits have their default. */
export async function tokenOn(
  node: LabMachine,
  limits: { readonly uses?: number; readonly minutes?: number } = {},
): Promise<TokenReport> {
  const words = Object.entries(limits).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const { stdout } = await node.exec(['muster', 'token', 'create', '--json', ...words]);
  return TokenReport.parse(JSON.parse(stdout));
}

/** The line for curl or wget, whichever the machine has. */
export async function lineFor(machine: LabMachine, lines: TokenReport['lines']): Promise<string> {
  const curl = await machine.exec(['sh', '-c', 'command -v curl'], { reject: false });
  return curl.exitCode === 0 ? lines.curl : lines.wget;
}

/** Runs the line in a shell, as an operator does. Does not throw if it fails. */
export async function runLine(machine: LabMachine, line: string): Promise<CommandResult> {
  return machine.exec(['sh', '-c', line], { reject: false, timeoutMs: installDeadlineMs });
}

/** Joins one machine with the line of a token. Returns the output. Throws with the output if it fails. */
export async function join(machine: LabMachine, { lines }: Pick<TokenReport, 'lines'>): Promise<string> {
  const result = await runLine(machine, await lineFor(machine, lines));
  if (result.exitCode !== 0) {
    throw new Error(
      `${machine.name} did not join (exit ${result.exitCode}):\n${result.stdout}${result.stderr}`,
    );
  }
  return result.stdout;
}

/** Joins machines at the same time, all with one token. */
export async function joinAll(first: LabMachine, others: readonly LabMachine[]): Promise<void> {
  const token = await tokenOn(first);
  await Promise.all(others.map((machine) => join(machine, token)));
}

/**
 * Creates a cluster of the first machines of a lab: installs b1 and joins the others at the same time. Returns when
 * all of them are healthy. With `limitTo: 'pages'`, web servers get most of the memory, and so enough PHP workers for
 * the visitors even while a machine is off. A test that needs all roles sets `phpWorkers` for each node instead.
 */
export async function clusterOf(
  lab: Lab,
  count: number,
  how: { readonly vip?: string; readonly limitTo?: 'pages'; readonly phpWorkers?: number } = {},
): Promise<readonly LabMachine[]> {
  const nodes = lab.machines.slice(0, count);
  const [first, ...others] = nodes;
  if (first === undefined) throw new Error('a cluster needs at least one machine');
  await withLastEvents(async () => {
    await install(first, how.vip === undefined ? [] : ['--vip', how.vip]);
    if (how.limitTo === 'pages') await limitToPages(first);
    if (how.phpWorkers !== undefined)
      await muster(first, 'settings', 'set', '--yes', `web.workers=${how.phpWorkers}`);
    await joinAll(first, others);
    await waitForStatus(nodes, allHealthy(count), settleMs);
  });
  return nodes;
}
