import { dirname } from 'node:path';

import type { PlaceableRole } from '../../../coordinator/protocol/cluster.ts';
import { paths } from '../../../roles/model/paths.ts';
import type { Snapshot } from '../../../roles/model/ports.ts';
import type { CommandResult } from '../core/run.ts';
import { clientOf, copyInstaller, installFolder, statusOf } from './cluster.ts';
import { eventually } from './eventually.ts';
import { lineFor, tokenOn } from './join.ts';
import type { LabMachine } from './machine.ts';
import { withoutRoles } from './without-roles.ts';

/** An installation takes twenty seconds elsewhere, but ten minutes on an emulated machine beside another one. */
const runDeadlineMs = 900_000;

/** Each run waits two or three minutes for the services, and continues the work of the one before. */
const maxRuns = 3;

/** Five roles that start at once are too much for an emulated machine. It gets neither of these. */
const excludedRoles = ['db', 'cache'] as const;

const installer = `${installFolder}/install.sh`;

/** A condition that keeps the agent from starting until the first decisions are edited. */
const startCondition = '/etc/systemd/system/muster.service.d/lab.conf';

/** Installs an emulated machine as a cluster of one node with the roles storage, web and balancer. */
export async function installEmulated(machine: LabMachine): Promise<void> {
  await copyInstaller(machine);
  await machine.writeFile(startCondition, '[Unit]\nConditionPathExists=/nothing\n');
  await createProgramFolder(machine);
  await machine.exec(['systemd-run', '--quiet', '--unit=begin', installer]);
  await eventually(
    'the first decisions exist',
    async () => (await machine.exec(['test', '-s', paths.decisions], { reject: false })).exitCode === 0,
    { deadlineMs: runDeadlineMs },
  );
  await machine.exec(['systemctl', 'stop', 'begin']);
  await excludeRoles(machine);
  await machine.exec(['rm', '-r', dirname(startCondition)]);
  await machine.exec(['systemctl', 'daemon-reload']);
  await repeat(machine, [installer]);
}

/**
 * Joins an emulated machine to the cluster of a node, and forbids these roles. The leader assigns roles at the admission,
 * so the machine keeps one that no other node provides, such as `db` after `installEmulated`.
 */
export async function joinEmulated(
  machine: LabMachine,
  node: LabMachine,
  without: readonly PlaceableRole[] = excludedRoles,
): Promise<void> {
  const { lines } = await tokenOn(node);
  await createProgramFolder(machine);
  const joined = repeat(machine, ['sh', '-c', await lineFor(machine, lines)]);
  await eventually(
    `${node.name} has admitted ${machine.name}`,
    async () => (await statusOf(node)).nodes.some(({ name }) => name === machine.name),
    { deadlineMs: runDeadlineMs },
  );
  await Promise.all([joined, forbid(machine, node, without)]);
}

/**
 * Uses the API, because a `muster` command takes longer to start than muster to assign the roles. A request without
 * an answer is sent again, which changes nothing.
 */
async function forbid(machine: LabMachine, node: LabMachine, roles: readonly PlaceableRole[]): Promise<void> {
  for (const role of roles) {
    await eventually(
      `${node.name} forbids the role ${role} on ${machine.name}`,
      async () => (await clientOf(node)).wishRole(machine.name, role, 'forbid'),
      { deadlineMs: runDeadlineMs },
    );
  }
}

/** If the folder of the program exists, an installer that gives up does not undo its changes. */
async function createProgramFolder(machine: LabMachine): Promise<void> {
  await machine.exec(['mkdir', '-p', '/opt/muster']);
}

/** Runs the same command again after a failure, as the installer tells the operator to do. */
async function repeat(machine: LabMachine, argv: readonly string[]): Promise<void> {
  let result: CommandResult | undefined;
  for (let runs = 0; runs < maxRuns && result?.exitCode !== 0; runs += 1) {
    result = await machine.exec(argv, { reject: false, timeoutMs: runDeadlineMs });
  }
  if (result?.exitCode === 0) return;
  throw new Error(
    `${machine.name} is not installed after ${maxRuns} runs:\n${result?.stdout}${result?.stderr}`,
  );
}

/** Removes these roles from the first decisions of a machine, before its agent reads them. */
async function excludeRoles(machine: LabMachine): Promise<void> {
  const first = JSON.parse(await machine.readFile(paths.decisions)) as Snapshot;
  await machine.writeFile(paths.decisions, JSON.stringify(withoutRoles(first, excludedRoles)));
}
