import type { LabMachine } from './machine.ts';

/** The last line that Node.js prints for an uncaught error, and its line for a full heap. */
const crashLine = /^(Node\.js v\d|FATAL ERROR: .*out of memory)/;

/** Enough for the message of the error and its stack. */
const linesBefore = 16;

async function crashesOn(machine: LabMachine): Promise<readonly string[]> {
  const { stdout } = await machine.exec(['journalctl', '--unit=muster', '--output=cat', '--no-pager']);
  const lines = stdout.split('\n');
  return lines.flatMap((line, at) =>
    crashLine.test(line)
      ? [`${machine.name}: ${lines.slice(Math.max(0, at - linesBefore), at + 1).join('\n')}`]
      : [],
  );
}

/**
 * The output of each crash of an agent. systemd restarts the agent within a second, so no other check notices one.
 * Machines that are off, frozen or without systemd are left out.
 */
export async function crashesOf(machines: readonly LabMachine[]): Promise<readonly string[]> {
  const results = await Promise.allSettled(machines.map(crashesOn));
  return results.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
}
