import type { PlaceableRole } from '../../../coordinator/protocol/cluster.ts';
import { namesWithRole, type StatusCheck, waitForStatus } from './agreement.ts';
import { eventually } from './eventually.ts';
import type { LabMachine } from './machine.ts';
import { muster } from './operator.ts';
import { primaryOn, switchOver } from './primary.ts';

/** For each of these roles, the sorted names of its nodes. */
export type Places = Readonly<Partial<Record<PlaceableRole, readonly string[]>>>;

const rolesIn = (places: Places): ReadonlyArray<readonly [PlaceableRole, readonly string[]]> =>
  Object.entries(places) as [PlaceableRole, readonly string[]][];

const readyOn = (nodes: Parameters<StatusCheck>[0], role: PlaceableRole): readonly string[] =>
  namesWithRole(
    nodes.filter(({ roles }) => roles.some((one) => one.role === role && one.state === 'ready')),
    role,
  );

/** Each role is ready on exactly its nodes. */
export const placedAs =
  (places: Places): StatusCheck =>
  (nodes) =>
    rolesIn(places).every(
      ([role, names]) =>
        readyOn(nodes, role).join() === names.join() && namesWithRole(nodes, role).join() === names.join(),
    );

/**
 * Assigns each role to its nodes, then forbids it on the others. The primary of the database moves in between, to the
 * first node with a database. Returns when every role is ready there, and nowhere else.
 */
export async function moveRoles(
  nodes: readonly LabMachine[],
  places: Places,
  deadlineMs: number,
): Promise<void> {
  const [operator] = nodes;
  if (operator === undefined) throw new Error('a cluster has at least one machine');
  for (const [role, names] of rolesIn(places)) {
    for (const name of names) await muster(operator, 'role', 'set', name, role);
  }
  await waitForStatus(
    nodes,
    (all) =>
      rolesIn(places).every(([role, names]) => names.every((name) => readyOn(all, role).includes(name))),
    deadlineMs,
  );
  const [primary] = places.db ?? [];
  if (primary !== undefined && (await primaryOn(operator)) !== primary)
    await switchOver(operator, primary, deadlineMs);
  for (const [role, names] of rolesIn(places)) {
    const others = nodes.filter(({ name }) => !names.includes(name));
    for (const { name } of others) await muster(operator, 'role', 'forbid', name, role);
  }
  await waitForStatus(nodes, placedAs(places), deadlineMs);
}

/** Lets muster decide about these roles again. They stay where they are until there is a reason to move them. */
export async function releaseRoles(nodes: readonly LabMachine[], places: Places): Promise<void> {
  const [operator] = nodes;
  if (operator === undefined) return;
  for (const [role] of rolesIn(places)) {
    for (const { name } of nodes) await muster(operator, 'role', 'auto', name, role);
  }
}

/** Waits until neither keepalived nor HAProxy runs on these machines. The deadline applies to each machine. */
export async function waitForNoBalancer(machines: readonly LabMachine[], deadlineMs: number): Promise<void> {
  const runs = ['systemctl', 'is-active', 'keepalived', 'haproxy'];
  for (const machine of machines) {
    await eventually(
      `${machine.name} runs no balancer`,
      async () => (await machine.exec(runs, { reject: false })).exitCode !== 0,
      { deadlineMs },
    );
  }
}
