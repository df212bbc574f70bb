import { statusOf } from './cluster.ts';
import { serversSeenBy } from './db-cluster.ts';
import { eventually } from './eventually.ts';
import type { LabMachine } from './machine.ts';
import { muster } from './operator.ts';

/** The name of the node that is the primary of the database by decision. It may be down. */
export async function primaryOn(machine: LabMachine): Promise<string | undefined> {
  const { decision, servers } = await serversSeenBy(machine);
  return servers.find(({ server }) => server.node === decision?.primary)?.name;
}

/**
 * Waits until the primary of the database is on none of the lost machines. If `muster status` asks for a promotion, runs
 * the command.
 */
export async function replacePrimary(
  operator: LabMachine,
  lost: readonly LabMachine[],
  deadlineMs: number,
): Promise<void> {
  await eventually(
    `the primary is on none of ${lost.map(({ name }) => name).join(', ')}`,
    async () => {
      const primary = await primaryOn(operator);
      if (primary !== undefined && lost.every(({ name }) => name !== primary)) return true;
      const risk = (await statusOf(operator)).risks.find(({ code }) => code === 'primary-lost');
      const [, replica] = /^muster db promote (\S+)/.exec(risk?.next ?? '') ?? [];
      if (replica !== undefined) await muster(operator, 'db', 'promote', replica, '--yes');
      return undefined;
    },
    { deadlineMs },
  );
}

/**
 * Moves the primary as soon as the target keeps up. A replica counts as late until it follows the latest primary, and a new
 * one until its lag was measured several times (roles/db/lag.ts).
 */
export async function switchOver(operator: LabMachine, name: string, deadlineMs: number): Promise<void> {
  const { exitCode, stderr } = await eventually(
    `${name} keeps up with the primary`,
    async () => {
      const result = await operator.exec(['muster', 'db', 'switchover', name], { reject: false });
      return result.stderr.includes('or is late') ? undefined : result;
    },
    { deadlineMs, everyMs: 1_000 },
  );
  if (exitCode !== 0) throw new Error(stderr);
}
