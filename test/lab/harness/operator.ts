import { isDeepStrictEqual } from 'node:util';

import { GATEWAY } from '../core/address.ts';
import type { CommandResult } from '../core/run.ts';
import { allHealthy, namesWithRole, type StatusCheck, waitForStatus } from './agreement.ts';
import { statusOf } from './cluster.ts';
import { eventually } from './eventually.ts';
import { holdersOf } from './holders.ts';
import type { LabMachine } from './machine.ts';
import { vip } from './visitors.ts';

/** Runs `muster` on a node. Throws with its output if it fails. */
export const muster = (node: LabMachine, ...words: string[]): Promise<CommandResult> =>
  node.exec(['muster', ...words]);

/** Sends a signal to the main process of a service. */
export async function signalService(
  machine: LabMachine,
  unit: 'mariadb' | 'muster' | 'muster-etcd' | 'now',
  signal: 'KILL' | 'STOP' | 'CONT',
): Promise<void> {
  await machine.exec(['systemctl', 'kill', '--kill-whom=main', `--signal=${signal}`, unit]);
}

/** Machines with the role of a balancer, and those without. */
export interface BalancersAndOthers {
  readonly balancers: readonly LabMachine[];
  readonly others: readonly LabMachine[];
}

/** Waits until all nodes are healthy, and returns which of them are balancers. */
export async function balancersAndOthers(
  machines: readonly LabMachine[],
  deadlineMs: number,
): Promise<BalancersAndOthers> {
  const names = namesWithRole(
    await waitForStatus(machines, allHealthy(machines.length), deadlineMs),
    'balancer',
  );
  return {
    balancers: machines.filter(({ name }) => names.includes(name)),
    others: machines.filter(({ name }) => !names.includes(name)),
  };
}

/** Checks that all nodes are alive and exactly these are drained. */
export const onlyDrained =
  (...names: string[]): StatusCheck =>
  (nodes) =>
    nodes.every(({ verdict }) => verdict === 'alive') &&
    isDeepStrictEqual(
      nodes
        .filter((node) => node.drained)
        .map(({ name }) => name)
        .sort(),
      names,
    );

/**
 * The nodes of the cluster with their roles, as one node reports them. Only an operator or muster itself changes
 * them.
 */
export async function nodesSeenBy(node: LabMachine): Promise<readonly string[]> {
  const { nodes } = await statusOf(node);
  return nodes
    .map(({ id, name, address, drained: onlyDrained, roles }) =>
      [
        id,
        name,
        address,
        onlyDrained ? 'drained' : 'not drained',
        ...roles.map(({ role }) => role).sort(),
      ].join(' '),
    )
    .sort();
}

/** Often enough to see when keepalived takes over. */
const HOLDER_EVERY_MS = 20;

/** Waits until exactly one of these machines has the address (by default the VIP). Returns the machine. */
export async function waitForHolder(
  machines: readonly LabMachine[],
  deadlineMs: number,
  address: string = vip,
): Promise<LabMachine> {
  return eventually(
    `one of ${machines.map(({ name }) => name).join(', ')} has ${address}`,
    async () => {
      const names = await holdersOf(machines, address);
      if (names.length !== 1) throw new Error(`it is on ${names.join(', ') || 'no machine'}`);
      return machines.find(({ name }) => name === names[0]);
    },
    { deadlineMs, everyMs: HOLDER_EVERY_MS },
  );
}

/**
 * Starts machines that are off, for example after a failed test. They start at the same time, because the boot of a voter is
 * complete only when its etcd has found another one.
 */
export async function powerOn(machines: readonly LabMachine[]): Promise<void> {
  await Promise.all(
    machines.map(async (machine) => {
      if ((await machine.state()) === 'off') await machine.start();
    }),
  );
}

/**
 * Keeps databases and files on the first machine, and turns off the caches. For tests of balancers and web servers,
 * whose visitors need two cores of the host.
 */
export async function limitToPages(first: LabMachine): Promise<void> {
  const one = ['cache', 'db', 'storage'].map((role) => `${role}.nodes=1`);
  await muster(first, 'settings', 'set', '--yes', ...one, 'storage.driver=local');
  await muster(first, 'role', 'forbid', first.name, 'cache');
}

/**
 * Makes the balancers count each visitor of a load separately. Otherwise all are one client, and so many of its
 * POSTs can wait, during a switchover or on a busy host, that further ones get status 429.
 */
export async function trustHost(machine: LabMachine): Promise<void> {
  await muster(machine, 'settings', 'set', `balancer.trusted=[${GATEWAY}]`, '--yes');
}

/** Cuts or mends the links between two groups of machines. */
export async function betweenAll(
  some: readonly LabMachine[],
  others: readonly LabMachine[],
  change: 'cut' | 'mend',
): Promise<void> {
  for (const one of some) for (const other of others) await one[change](other);
}
