import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandResult } from '../../core/run.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { clientOf, eventsOf, install, statusOf, waitUntilHealthy } from '../../harness/cluster.ts';
import { queryServer } from '../../harness/db-servers.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster, trustHost } from '../../harness/operator.ts';
import { receiveWithoutSync } from '../../harness/own-disk.ts';
import { primaryOn } from '../../harness/primary.ts';
import { withReboots } from '../../harness/reboots.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { whileInUse } from '../../harness/site-in-use.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 300_000;
/** Each machine replaces about 400 packages. */
const upgradeMs = 90 * 60_000;

const upgradeOn = (machine: LabMachine, ...options: string[]): Promise<CommandResult> =>
  machine.exec(['muster', 'upgrade', '--release', '13', ...options], { reject: false, timeoutMs: upgradeMs });

async function expectDebian13(machines: readonly LabMachine[]): Promise<void> {
  for (const machine of machines) {
    expect(await machine.readFile('/etc/os-release')).toContain('VERSION_ID="13"');
    const [server] = await queryServer<{ version: string }>(machine, 'SELECT VERSION() AS version');
    expect(server?.version).toMatch(/^11\./);
  }
}

describe('a single machine with Debian 12', () => {
  let lab: Lab;
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 1, each: { release: 12 } });
    b1 = lab.machine('b1');
    await install(b1);
    await waitUntilHealthy(b1, settleMs);
    await deploySample(b1);
  });

  afterAll(async () => lab.close());

  test('the dry run names what will not work, and changes nothing', async () => {
    const sources = await b1.readFile('/etc/apt/sources.list');
    await b1.writeFile(
      '/root/sample/Mail.php',
      '<?php function inbox() { return imap_open("a", "b", "c"); }',
    );
    await muster(b1, 'app', 'deploy', 'shop', '/root/sample');
    await b1.writeFile('/etc/mysql/conf.d/own.cnf', '[mysqld]\nmax_tmp_tables = 64\n');
    await b1.exec(['apt-mark', 'hold', 'less']);
    const { exitCode, stdout, stderr } = await upgradeOn(b1, '--dry-run');
    process.stderr.write(stdout);
    expect(exitCode, stderr).toBe(1);
    expect(stdout).toContain('Stops the upgrade, on b1: packages are on hold: less');
    expect(stdout).toContain('does not start with the setting max_tmp_tables');
    expect(stdout).toContain('shop calls functions that PHP 8.4 does not have: Mail.php:imap_open');
    expect(await b1.readFile('/etc/apt/sources.list')).toBe(sources);
    await b1.exec(['rm', '/etc/mysql/conf.d/own.cnf']);
    await b1.exec(['apt-mark', 'unhold', 'less']);
  });

  test('the upgrade continues by itself after a power loss, and the rows stay', {
    timeout: upgradeMs,
  }, async () => {
    await queryServer(b1, 'CREATE TABLE shop.kept (n INT PRIMARY KEY) SELECT 7 AS n');
    const command = upgradeOn(b1, '--yes');
    await eventually(
      'dpkg has replaced a part of the packages',
      async () => (await b1.readFile('/var/log/dpkg.log')).includes(' upgrade mariadb-server-core:'),
      { deadlineMs: upgradeMs, everyMs: 1_000 },
    );
    expect((await statusOf(b1)).risks[0]?.code).toBe('debian-upgrade');
    await b1.kill();
    process.stderr.write((await command).stderr);
    await withReboots([b1], () =>
      eventually(
        'b1 has Debian 13',
        async () => {
          const { release, last } = await (await clientOf(b1)).upgradeOf('b1');
          return release === '13' || last?.state === 'failed';
        },
        { deadlineMs: upgradeMs, everyMs: 2_000 },
      ),
    );
    expect((await (await clientOf(b1)).upgradeOf('b1')).last).toBeUndefined();
    await waitUntilHealthy(b1, settleMs);
    await expectDebian13([b1]);
    expect(await queryServer(b1, 'SELECT n FROM shop.kept')).toEqual([{ n: 7 }]);
    expect((await hostedPage(b1.address, sampleHost, '/')).status).toBe(200);
  });
});

describe('three machines with Debian 12 and a site in use', () => {
  /** Opens a lab with this cluster on its first three machines. The others have Debian 13. */
  async function open(machines: number): Promise<Lab> {
    const shape = Object.fromEntries(['b1', 'b2', 'b3'].map((name) => [name, { release: 12 } as const]));
    const lab = await openLab({ machines, each: { release: 13 }, shape });
    // All machines share one disk. The waits of dpkg and of the replicas would stall the other machines.
    for (const machine of lab.machines) {
      await machine.writeFile('/etc/dpkg/dpkg.cfg.d/lab', 'force-unsafe-io\n');
      await receiveWithoutSync(machine);
    }
    await clusterOf(lab, 3, { vip });
    await trustHost(lab.machine('b1'));
    await deploySample(lab.machine('b1'));
    await waitForCopies(lab.machine('b1'), settleMs);
    return lab;
  }

  test('are upgraded in place', { timeout: upgradeMs }, async () => {
    await using lab = await open(3);
    await whileInUse(async () => {
      for (const name of ['b1', 'b2']) {
        const { result } = await withReboots(lab.machines, () => upgradeOn(lab.machine(name), '--yes'));
        process.stderr.write(result.stdout + result.stderr);
        expect(result.exitCode).toBe(0);
      }
      await waitForStatus(lab.machines, allHealthy(3), settleMs);
    });
    await expectDebian13(lab.machines);
    await waitForCopies(lab.machine('b1'), settleMs);
  });

  test('one does not come back: the command names it; later it gets a new copy', {
    timeout: upgradeMs,
  }, async () => {
    await using lab = await open(3);
    const [b1, b3] = [lab.machine('b1'), lab.machine('b3')];
    await queryServer(b1, 'CREATE TABLE shop.kept (n INT PRIMARY KEY) SELECT 7 AS n');
    const failingStop = '/run/systemd/system/mariadb.service.d/failing.conf';
    await b3.writeFile(failingStop, '[Service]\nExecStopPost=/bin/false\n');
    await b3.exec(['systemctl', 'daemon-reload']);

    const { exitCode, stderr } = await upgradeOn(b1, '--yes', '--node', 'b3');
    process.stderr.write(stderr);
    expect([exitCode, await b3.state()]).toEqual([1, 'off']);
    expect(stderr).toMatch(/b3 has made no progress.*--replaces\s+b3/s);
    await queryServer(b1, 'INSERT INTO shop.kept VALUES (8)');
    expect((await hostedPage(vip, sampleHost, '/')).status).toBe(200);
    await muster(b1, 'node', 'undrain', 'b3');

    await b3.start();
    await waitForStatus(lab.machines, allHealthy(3), settleMs);
    await expectDebian13([b3]);
    expect((await eventsOf(b3)).filter(({ id }) => id === 'db.clone-finished')).toHaveLength(2);
    expect(await queryServer(b3, 'SELECT n FROM shop.kept')).toEqual([{ n: 7 }, { n: 8 }]);
  });

  test('are replaced by machines with Debian 13', { timeout: upgradeMs }, async () => {
    await using lab = await open(6);
    let nodes = lab.machines.slice(0, 3);
    await whileInUse(async () => {
      for (const [former, next] of [
        ['b3', 'b4'],
        ['b2', 'b5'],
        ['b1', 'b6'],
      ] as const) {
        const operator = lab.machine(next);
        await joinAll(lab.machine('b1'), [operator]);
        await waitForStatus([...nodes, operator], allHealthy(4), settleMs);
        if ((await primaryOn(operator)) === former) await muster(operator, 'db', 'switchover');
        await operator.exec(['muster', 'node', 'rm', former, '--yes'], { timeoutMs: upgradeMs });
        nodes = [...nodes.filter(({ name }) => name !== former), operator];
        await waitForStatus(nodes, allHealthy(3), settleMs);
        await waitForCopies(operator, settleMs);
        await lab.machine(former).kill();
        process.stderr.write(`      ${next} has replaced ${former}\n`);
      }
    });
    await expectDebian13(nodes);
  });
});
