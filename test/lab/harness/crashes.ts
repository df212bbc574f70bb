import { placesOf } from '../core/paths.ts';
import { run } from '../core/run.ts';
import { hasOwnKernel } from '../machine/ssh.ts';
import type { LabMachine } from './machine.ts';

/**
 * The last line that Node.js prints for an uncaught error, its line for a full heap, and systemd's line for a fatal signal.
 * SIGKILL is no crash: scenarios send it on purpose.
 */
const crashLine =
  /^(Node\.js v\d|FATAL ERROR: .*out of memory)|Main process exited, .*\/(ABRT|BUS|FPE|ILL|SEGV|TRAP)$/;

/** Enough for the message of the error and its stack. */
const linesBefore = 30;

const readJournal = ['journalctl', '--unit=muster', '--output=cat', '--no-pager'] as const;

async function journalOf(machine: LabMachine): Promise<string> {
  if (!hasOwnKernel(machine.name)) return run(...readJournal, `--root=${placesOf(machine.name).root}`);
  return (await machine.state()) === 'running' ? (await machine.exec(readJournal)).stdout : '';
}

async function crashesOn(machine: LabMachine): Promise<readonly string[]> {
  const lines = (await journalOf(machine)).split('\n');
  return lines.flatMap((line, at) =>
    crashLine.test(line)
      ? [`${machine.name}: ${lines.slice(Math.max(0, at - linesBefore), at + 1).join('\n')}`]
      : [],
  );
}

/**
 * The output of each crash of an agent. systemd restarts the agent within a second, so no other check notices one.
 * Machines without systemd are left out, and emulated ones that do not run. Throws if a journal cannot be read.
 */
export async function crashesOf(machines: readonly LabMachine[]): Promise<readonly string[]> {
  return (await Promise.all(machines.map(crashesOn))).flat();
}
