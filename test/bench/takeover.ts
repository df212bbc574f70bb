import { FIRST_VIP as vip } from '../lab/core/address.ts';
import { allHealthy, namesWithRole, type StatusCheck, waitForStatus } from '../lab/harness/agreement.ts';
import { statusOf } from '../lab/harness/cluster.ts';
import { eventually, type LabMachine, openLab } from '../lab/harness/index.ts';
import { clusterOf } from '../lab/harness/join.ts';
import { waitForCopies } from '../lab/harness/missing.ts';
import { figure, row, say, tableHead } from './figures.ts';

/** The host has two cores, and after a failure two machines are left. So each has one, as the smallest real ones do. */
const machines = 3;
const settleMs = 240_000;

/** The roles that other nodes take over within seconds. Two nodes have each of them. */
const lightRoles = ['balancer', 'cache'] as const;
const carriers = 2;

type LightRole = (typeof lightRoles)[number];

/** Two of these machines have the role, and it is ready there. */
const isReady = (nodes: Parameters<StatusCheck>[0], role: LightRole): boolean =>
  nodes.filter(({ roles }) => roles.some((one) => one.role === role && one.state === 'ready')).length ===
  carriers;

const allBack: StatusCheck = (nodes) =>
  allHealthy(machines)(nodes) && lightRoles.every((role) => isReady(nodes, role));

/**
 * Measures how long it takes until other nodes have the roles balancer and cache of a machine that lost power, and
 * report them as ready. The machine is in turn one with a balancer and one with a cache.
 */
export async function benchTakeover(runs = 20): Promise<void> {
  await using lab = await openLab({ machines });
  const all = await clusterOf(lab, machines, { vip });
  const took: number[] = [];
  for (let run = 0; run < runs; run += 1) {
    took.push(await loseCarrier(all, run % 2 === 0 ? 'balancer' : 'cache'));
  }
  say(tableHead);
  say(row('machine with a balancer or cache killed: ready on another machine after', figure(took), 's'));
}

/**
 * A balancer that loses its role first lets its clients finish, which takes 11 s. HAProxy ends after keepalived. While it
 * still runs, a takeover saves its start.
 */
async function hasOnlyItsRoles(machine: LabMachine): Promise<boolean> {
  const { nodes } = await statusOf(machine);
  const roles = nodes.find(({ name }) => name === machine.name)?.roles.map(({ role }) => role) ?? [];
  const { stdout } = await machine.exec(['systemctl', 'is-active', 'haproxy', 'memcached'], {
    reject: false,
  });
  const runs = stdout.trim().split('\n');
  return lightRoles.every((role, index) => (runs[index] === 'active') === roles.includes(role));
}

async function loseCarrier(all: readonly LabMachine[], role: LightRole): Promise<number> {
  const nodes = await waitForStatus(all, allBack, settleMs);
  for (const machine of all) {
    await waitForCopies(machine, settleMs);
    await eventually(`${machine.name} has ended its former roles`, () => hasOnlyItsRoles(machine), {
      deadlineMs: settleMs,
    });
  }
  const [name] = namesWithRole(nodes, role);
  const victim = all.find((machine) => machine.name === name);
  const observer = all.find((machine) => machine !== victim);
  if (victim === undefined || observer === undefined) throw new Error(`no machine has the role ${role}`);
  const killedMs = performance.now();
  await victim.kill();
  await eventually(
    `other machines have the roles of ${victim.name}`,
    async () => {
      const others = (await statusOf(observer)).nodes.filter((node) => node.name !== victim.name);
      return lightRoles.every((one) => isReady(others, one));
    },
    { deadlineMs: settleMs, everyMs: 50 },
  );
  const tookMs = performance.now() - killedMs;
  await victim.start();
  return tookMs / 1_000;
}
