import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { NodeStatus } from '../../../../coordinator/protocol/cluster.ts';
import { GATEWAY, PREFIX_BITS } from '../../core/address.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { copyInstaller, eventsOf, install, installDeadlineMs, installFolder } from '../../harness/cluster.ts';
import { printFigure } from '../../harness/figure.ts';
import { holdersOf } from '../../harness/holders.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';
import { balancersAndOthers, muster, waitForHolder } from '../../harness/operator.ts';
import { vip } from '../../harness/visitors.ts';

/** A client of GlusterFS may give up a brick. muster mounts again within four minutes, and the repair needs one more. */
const settleMs = 360_000;
/** Longer than the agent waits for its address when it starts. */
const awayMs = 9_000;
/** keepalived takes an address after 0.6 s without a master, and holds it at least as long. */
const lookMs = 50;

/** The address of a machine in a second network: 10.77.0.13 has 10.78.0.13. */
const privateOf = ({ address }: LabMachine): string => `10.78.0.${address.split('.')[3] ?? ''}`;

const shell = (machine: LabMachine, script: string): Promise<unknown> => machine.exec(['sh', '-c', script]);

/** Adds or removes an address on the card of a machine. */
const change = (machine: LabMachine, verb: 'add' | 'delete', address: string): Promise<unknown> =>
  machine.exec(['ip', 'address', verb, `${address}/${String(PREFIX_BITS)}`, 'dev', 'host0']);

/**
 * Keeps systemd-networkd from restoring the addresses of a machine. To stop it is not enough: each start of a service
 * that wants `network-online.target`, such as etcd, starts it again.
 */
const stopNetworkService = (machine: LabMachine): Promise<unknown> =>
  machine.exec(['systemctl', 'mask', '--runtime', '--now', 'systemd-networkd.socket', 'systemd-networkd']);

/** The commands that give a machine its address and its default route back. */
const restored = ({ address }: LabMachine): string =>
  `ip address add ${address}/${String(PREFIX_BITS)} dev host0; ip route add default via ${GATEWAY}`;

async function hasEvent(machine: LabMachine, id: string): Promise<boolean> {
  return (await eventsOf(machine)).some((event) => event.id === id);
}

describe('a cluster in one of two networks', () => {
  let lab: Lab;
  let three: readonly LabMachine[];
  const uses =
    (addressOf: (machine: LabMachine) => string) =>
    (nodes: readonly NodeStatus[]): boolean =>
      allHealthy(3)(nodes) &&
      three.every((machine) =>
        nodes.some(({ name, address }) => name === machine.name && address === addressOf(machine)),
      );

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    three = lab.machines;
    for (const machine of three) await change(machine, 'add', privateOf(machine));
  });

  afterAll(async () => lab.close());

  test('the installer does not guess the network, and names the flags', async () => {
    const b1 = lab.machine('b1');
    await copyInstaller(b1);
    const asked = await b1.exec([`${installFolder}/install.sh`], {
      reject: false,
      timeoutMs: installDeadlineMs,
    });
    expect(asked.exitCode).toBe(1);
    for (const address of [b1.address, privateOf(b1)]) {
      expect(asked.stderr).toContain(`--address ${address} (host0)`);
    }
  });

  test('the other machines join in the network of the first', async () => {
    const [b1, ...others] = three;
    if (b1 === undefined) throw new Error('the lab has no machine');
    await install(b1, ['--address', privateOf(b1)]);
    await joinAll(b1, others);
    await waitForStatus(three, uses(privateOf), settleMs);
  });

  test('the network is away for 9 s: all nodes wait for it and return', async () => {
    await Promise.all(three.map((machine) => change(machine, 'delete', privateOf(machine))));
    await pause(awayMs);
    await Promise.all(three.map((machine) => change(machine, 'add', privateOf(machine))));
    const sinceMs = performance.now();
    await waitForStatus(three, uses(privateOf), settleMs);
    printFigure('networks: all nodes agree after the network is back', performance.now() - sinceMs);
    for (const machine of three) {
      expect(await hasEvent(machine, 'node.address-missing')).toBe(true);
      expect(await hasEvent(machine, 'node.address-returned')).toBe(true);
    }
  });

  test('the agent starts while the network is away: the node is back after the network', async () => {
    const b3 = lab.machine('b3');
    await change(b3, 'delete', privateOf(b3));
    await b3.exec(['systemctl', 'restart', 'muster']);
    await eventually('b3 says that it waits', () => hasEvent(b3, 'node.address-missing'), {
      deadlineMs: settleMs,
    });
    await change(b3, 'add', privateOf(b3));
    await waitForStatus(three, uses(privateOf), settleMs);
  });

  test('the operator moves all nodes to the other network', async () => {
    for (const machine of three) {
      await muster(lab.machine('b1'), 'node', 'set', machine.name, '--address', machine.address);
    }
    await waitForStatus(
      three,
      uses(({ address }) => address),
      settleMs,
    );
  });
});

describe('a cluster with a shared address', () => {
  let lab: Lab;
  let three: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    // As with a VPN: the default route has another source address.
    await shell(
      lab.machine('b1'),
      `ip address add 10.2.0.2/32 dev host0; ip route add 198.51.100.0/24 via ${GATEWAY} src 10.2.0.2`,
    );
    three = await clusterOf(lab, 3, { vip });
    for (const machine of three) await stopNetworkService(machine);
  });

  afterAll(async () => lab.close());

  test('the first machine uses its address in the network of the shared one', async () => {
    const nodes = await waitForStatus(three, allHealthy(3), settleMs);
    expect(nodes.map(({ address }) => address).sort()).toEqual(three.map(({ address }) => address).sort());
  });

  test('a machine with Docker has no address for 9 s: its node is back with the same one', async () => {
    const b3 = lab.machine('b3');
    const docker = [
      'ip link add docker0 type bridge',
      'ip address add 172.17.0.1/16 dev docker0',
      'ip link set docker0 up',
      'ip link add c0 type veth peer name c1',
      'ip link set c0 master docker0 up',
      'ip link set c1 up',
    ];
    await shell(b3, docker.join(' && '));
    await shell(b3, `ip address flush dev host0; sleep ${String(awayMs / 1_000)}; ${restored(b3)}`);
    const back = (nodes: readonly NodeStatus[]): boolean =>
      allHealthy(3)(nodes) && nodes.some(({ address }) => address === b3.address);
    await waitForStatus(three, back, settleMs);
  });

  test.each([
    { agent: 'runs', before: ['true'], after: ['true'] },
    {
      agent: 'is stopped',
      before: ['systemctl', 'stop', 'muster'],
      after: ['systemctl', 'start', 'muster'],
    },
  ])(
    'a standby balancer without its own address does not take the shared one; its agent $agent',
    async ({ before, after }) => {
      const { balancers } = await balancersAndOthers(three, settleMs);
      const holder = await waitForHolder(balancers, settleMs);
      const standby = balancers.find((machine) => machine !== holder);
      if (standby === undefined) throw new Error('there is no standby balancer');
      await standby.exec(before);
      const seen = new Set<string>();
      const ended = new AbortController();
      const watching = (async () => {
        while (!ended.signal.aborted) {
          seen.add((await holdersOf(balancers, vip)).join(' '));
          await pause(lookMs);
        }
      })();
      await shell(
        standby,
        `ip link set host0 down; ip address flush dev host0; ip link set host0 up; sleep 6; ${restored(standby)}`,
      );
      await pause(awayMs);
      ended.abort();
      await watching;
      await standby.exec(after);
      expect([...seen]).toEqual([holder.name]);
      await waitForStatus(three, allHealthy(3), settleMs);
    },
  );
});
