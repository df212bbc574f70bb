import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { type AlertHook, openAlertHook } from '../../harness/alert-hook.ts';
import { waitForRisk } from '../../harness/cluster.ts';
import { waitForSafeAckers } from '../../harness/db-cluster.ts';
import { queryServer } from '../../harness/db-servers.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster, powerOn, signalService } from '../../harness/operator.ts';
import { fillDisk, useOwnDisk } from '../../harness/own-disk.ts';
import { publishUpdates } from '../../harness/package-updates.ts';
import { primaryOn } from '../../harness/primary.ts';
import { seriesOf, startPrometheus, untilFired } from '../../harness/prometheus.ts';
import { deploySample } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';
import { waitForVoters } from '../../harness/voters.ts';

// Real faults for the alerts that end with the fault. `lasting-alerts` has those that muster sends late.

const minuteMs = 60_000;
const settleMs = 3 * minuteMs;

let lab: Lab;
let hook: AlertHook;
let nodes: readonly LabMachine[];
let b1: LabMachine;
let b2: LabMachine;

/** Waits for alerts that muster sends after this many minutes. */
async function expectAlerts(minutes: number, ...sentences: RegExp[]): Promise<void> {
  for (const sentence of sentences)
    expect((await hook.until(sentence, minutes * minuteMs + settleMs)).next).not.toBe('');
}

/** Runs a script now, and another one at the end of the test. */
async function during(machine: LabMachine, begin: string, end: string): Promise<void> {
  await machine.exec(['sh', '-euc', begin]);
  onTestFinished(async () => void (await machine.exec(['sh', '-euc', end])));
}

const filter = (machine: LabMachine, table: string, chain: string): Promise<void> =>
  during(machine, `nft 'table ${table} { chain faults { type ${chain}; }; }'`, `nft delete table ${table}`);

const makePrimary = (name: string): Promise<unknown> =>
  eventually(
    `${name} is the primary`,
    async () => (await primaryOn(b1)) === name || muster(b1, 'db', 'switchover', name),
    { deadlineMs: settleMs },
  );

async function open(count: number, others: number): Promise<void> {
  lab = await openLab({ machines: count + others });
  [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
  for (const machine of lab.machines.slice(0, count)) await useOwnDisk(machine);
  nodes = await clusterOf(lab, count, { vip });
  await deploySample(b1);
  hook = await openAlertHook(b1);
}

async function close(): Promise<void> {
  await hook?.[Symbol.asyncDispose]();
  await lab.close();
}

beforeEach(async () => void (await waitForStatus(nodes, allHealthy(nodes.length), 2 * settleMs)));
afterEach(() => powerOn(nodes));

describe('three nodes and Prometheus', () => {
  let b3: LabMachine;
  let watcher: LabMachine;

  beforeAll(async () => {
    await open(3, 1);
    [b3, watcher] = [lab.machine('b3'), lab.machine('b4')];
    await waitForVoters(nodes, settleMs);
    await startPrometheus(watcher, nodes);
  });
  afterAll(close);

  test('Prometheus scrapes every node, promtool accepts the metrics, and a healthy cluster sends no alert', async () => {
    const areAllUp = async (): Promise<boolean> => (await seriesOf(watcher, 'up == 1')) === nodes.length;
    await eventually('all nodes are scraped', areAllUp, { deadlineMs: settleMs });
    for (const { address } of nodes) {
      const { stdout } = await watcher.exec(['curl', '--fail', `http://${address}:7704/metrics`]);
      await watcher.exec(['promtool', 'check', 'metrics'], { input: stdout });
    }
    expect(hook.alerts).toEqual([]);
  });

  test('an agent is stopped, and a service cannot start', async () => {
    await during(b3, 'systemctl stop muster', 'systemctl start muster');
    await during(b2, 'systemctl mask --now apache2', 'systemctl unmask apache2');
    await expectAlerts(5, /b3 is unmanaged/, /web on b2 is failing/);
    for (const rule of ['MusterAgentSilent', 'MusterRoleBroken']) await untilFired(watcher, rule, settleMs);
  });

  test('the network loses long packets, a port is closed, and the shared address gets no answers', async () => {
    const long = `ip saddr ${b2.address} tcp sport 8081 meta length > 1000 drop`;
    await filter(b1, 'ip long', `filter hook input priority 10; ${long}`);
    await filter(b3, 'ip closed', 'filter hook input priority 10; iifname host0 tcp dport 8081 drop');
    for (const node of nodes)
      await filter(node, 'arp shared', `filter hook output priority 0; arp saddr ip ${vip} drop`);
    await expectAlerts(5, /holds the shared address/, /long ones do not arrive/, /b3 accepts no connections/);
  });

  test('another program answers on the port of a cache, and a web node reaches no database and no files', async () => {
    await filter(b1, 'ip other', 'nat hook prerouting priority -100; tcp dport 8080 redirect to :8081');
    const databases = 'filter hook output priority 10; meta skuid haproxy tcp dport 3306 drop';
    await filter(b2, 'ip databases', databases);
    await filter(b2, 'ip files', 'filter hook output priority 10; tcp dport 49152-49251 drop');
    await expectAlerts(2, /a page that is not from b1/, /writes fail on b2: the primary/, /reads fail on b2/);
    await expectAlerts(2, /The common files do not answer on b2/);
  });

  test('a replica has writes of its own', async () => {
    const replica = (await primaryOn(b1)) === 'b3' ? b2 : b3;
    await queryServer(replica, "INSERT INTO shop.entries (name, text) VALUES ('own', 'own')");
    await expectAlerts(1, /had some writes to the databases/);
  });

  test('a disk is full', async () => {
    await fillDisk(b3);
    onTestFinished(async () => void (await b3.exec(['rm', '/srv/full'])));
    await expectAlerts(0, /On b3, the disk at \S+ is full/);
  });

  test('a disk is frozen', async () => {
    await during(b3, 'fsfreeze -f /srv', 'fsfreeze -u /srv');
    await expectAlerts(1, /On b3, the disk at \S+ does not answer/);
  });

  test('a disk is read-only', async () => {
    await b2.exec(['sh', '-c', 'mount --bind -o ro /srv/mysql /var/lib/mysql']);
    await expectAlerts(0, /On b2, the disk at \S+ is read-only/);
    await b2.kill();
  });

  test('the primary has older data than its replicas, and one of them is off', async () => {
    const onB1 = (script: string): Promise<unknown> => b1.exec(['sh', '-euc', `cd /srv; ${script}`]);
    await onB1('systemctl stop muster mariadb; tar -cf night.tar mysql; systemctl start muster');
    await waitForStatus(nodes, allHealthy(3), settleMs);
    await makePrimary('b1');
    await waitForStatus(nodes, allHealthy(3), settleMs);
    // The restart of b1 can remove its ackers for a moment. Without this record, no replica would take over when b3 is back.
    await waitForSafeAckers(b1, 2, settleMs);
    await queryServer(b1, "INSERT INTO shop.entries (name, text) VALUES ('late', 'late')");
    // While both ackers answer, one of them takes over before the alert is due.
    await Promise.all([onB1('systemctl stop muster mariadb'), b3.kill()]);
    await onB1('find mysql -mindepth 1 -delete; tar -xpf night.tar; systemctl start muster');
    await expectAlerts(1, /b1 has older data than b2.*No replica takes over/);
  });

  test('two nodes lose power, and the web server of the third fails', async () => {
    await makePrimary('b1');
    await Promise.all([b2.kill(), b3.kill()]);
    await during(b1, 'systemctl mask --now apache2', 'systemctl unmask apache2');
    await expectAlerts(
      0,
      /b2 is unreachable/,
      /cannot be changed now/,
      /hears neither a replica/,
      /^Critical/,
    );
    for (const rule of ['MusterNodeDown', 'MusterNoDecisions', 'MusterSiteDown'])
      await untilFired(watcher, rule, settleMs);
  });

  test('a disk fails', async () => {
    await b3.exec(['xfs_io', '-x', '-c', 'shutdown', '/srv']);
    await expectAlerts(0, /On b3, the disk at \S+ refuses writes/);
  });
});

describe('two nodes', () => {
  beforeAll(() => open(2, 0));
  afterAll(close);

  test('the node with the primary and the files loses power', async () => {
    await b1.kill();
    await expectAlerts(1, /the primary b1 does not answer/, /The only copy of the common files/);
  });

  test('the replica hangs, and db.durability is strict', async () => {
    await muster(b1, 'settings', 'set', '--yes', 'db.durability=strict');
    await signalService(b2, 'mariadb', 'STOP');
    onTestFinished(async () => {
      await signalService(b2, 'mariadb', 'CONT');
      await muster(b1, 'settings', 'set', '--yes', 'db.durability=available');
    });
    await expectAlerts(0, /no replica acknowledges them/);
  });

  test('an update fails', async () => {
    const broken = '/etc/apt/apt.conf.d/99broken';
    for (const node of nodes) {
      await publishUpdates(node, '+lab1', ['haproxy']);
      await during(node, `echo 'DPkg::Pre-Invoke { "false"; };' >${broken}`, `rm ${broken}`);
    }
    await muster(b1, 'settings', 'set', '--yes', 'updates.window=00:00-00:00');
    await expectAlerts(5, /updates are not installed on all nodes/);
    for (const { name } of nodes) await muster(b1, 'node', 'undrain', name);
  });

  test('the replica is off, and the disk of the primary fills up', async () => {
    await b2.kill();
    await expectAlerts(15, /No replica acknowledges writes/);
    await fillDisk(b1);
    onTestFinished(async () => void (await b1.exec(['rm', '/srv/full'])));
    await expectAlerts(0, /Database writes wait: on the primary b1/);
  });

  test('a replica without the last writes is promoted by force', async () => {
    await makePrimary('b2');
    await b1.exec(['systemctl', 'mask', '--now', 'mariadb']);
    await waitForRisk(b2, 'no-acker', { deadlineMs: settleMs, everyMs: 1_000 });
    await queryServer(b2, "INSERT INTO shop.entries (name, text) VALUES ('alone', 'alone')");
    await b2.kill();
    await b1.exec(['systemctl', 'unmask', 'mariadb']);
    const promote = (): Promise<unknown> => muster(b1, 'db', 'promote', 'b1', '--yes');
    await eventually('b1 is promoted', promote, { deadlineMs: settleMs, everyMs: 2_000 });
    await b2.start();
    await expectAlerts(1, /two versions of the databases/);
  });
});
