import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventsOf, statusOf, waitForRisk } from '../../harness/cluster.ts';
import { DbCluster, moveMs, serversSeenBy, settleMs, summaryOf } from '../../harness/db-cluster.ts';
import { queryServer } from '../../harness/db-servers.ts';
import { printFigure } from '../../harness/figure.ts';
import { startWriting } from '../../harness/file-ledger.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { fillDisk, useOwnDisk } from '../../harness/own-disk.ts';
import { primaryOn } from '../../harness/primary.ts';
import { pageArrives } from '../../harness/probe.ts';
import { vip } from '../../harness/visitors.ts';

const eventOn = (machine: LabMachine, id: string): Promise<true> =>
  eventually(
    `${machine.name} records ${id}`,
    async () => (await eventsOf(machine)).some((event) => event.id === id) || undefined,
    { deadlineMs: settleMs },
  );

const verdictsOn = async (machine: LabMachine): Promise<readonly string[]> =>
  (await statusOf(machine)).nodes.map(({ verdict }) => verdict);

describe('disks and restored machines', () => {
  let stage: DbCluster;
  let b1: LabMachine;

  beforeAll(async () => {
    stage = await DbCluster.open({ prepare: useOwnDisk });
    b1 = stage.b1;
  });

  afterAll(async () => stage.lab.close());

  beforeEach(async () => {
    await stage.waitUntilReady();
  });

  test('a replica that was away longer than the binary logs reach gets a new copy of the data', async () => {
    const primary = await stage.waitUntilReady();
    const away = stage.otherThan(primary);
    await away.kill();
    const writing = await stage.startWrites(primary);
    for (let count = 0; count < 2; count += 1) {
      await queryServer(primary, 'FLUSH BINARY LOGS');
      await queryServer(primary, 'PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 MINUTE');
    }
    await away.start();
    await eventOn(away, 'db.data-cloned');
    const report = await writing.stop();
    await stage.waitUntilReady();
    await stage.expectNothingLost(report);
  });

  test('a frozen disk of the primary: no node is declared dead, and a replica takes over', async () => {
    const primary = await stage.movePrimaryOffB1();
    const writing = await stage.startWrites(primary);
    await primary.exec(['sh', '-c', '(fsfreeze -f /srv; sleep 25; fsfreeze -u /srv) >/dev/null 2>&1 &']);
    await untilMoved(primary);
    expect(await verdictsOn(b1)).toEqual(['alive', 'alive', 'alive']);
    const report = await writing.stop();
    expect(await stage.waitUntilReady()).not.toBe(primary);
    printFigure('disks: longest time without a write, with a frozen disk of the primary', report.pauseMs);
    await stage.expectNothingLost(report);
  });

  test('a full disk of the primary: a replica takes over', async () => {
    const primary = await stage.movePrimaryOffB1();
    const writing = await stage.startWrites(stage.otherThan(primary));
    await fillDisk(primary);
    await untilMoved(primary);
    await primary.exec(['rm', '/srv/full']);
    const report = await writing.stop();
    expect(await stage.waitUntilReady()).not.toBe(primary);
    process.stderr.write(`disks: a full disk of the primary; ${summaryOf(report)}\n`);
    await stage.expectNothingLost(report);
  });

  const untilMoved = (former: LabMachine): Promise<true> =>
    eventually(
      `${former.name} is not the primary any more`,
      async () => ((await primaryOn(b1)) === former.name ? undefined : true),
      { deadlineMs: settleMs },
    );

  test('the primary is restored from a backup: it stays closed, and a replica with the latest data takes over', async () => {
    const primary = await stage.movePrimaryOffB1();
    const folders = ['var/lib/muster', 'etc/muster'];
    // All agents are stopped meanwhile. On a slow host, they would replace the primary before it is back.
    const whileStopped = async (command: string[]): Promise<void> => {
      await Promise.all(stage.all.map((machine) => machine.exec(['systemctl', 'stop', 'muster'])));
      await primary.exec(['systemctl', 'stop', 'mariadb', 'muster-etcd']);
      await primary.exec(command);
      await primary.exec(['systemctl', 'start', 'mariadb']);
      await Promise.all(stage.all.map((machine) => machine.exec(['systemctl', 'start', 'muster'])));
    };
    await whileStopped(['tar', '-C', '/', '-cf', '/srv/night.tar', 'srv/mysql', ...folders]);
    expect(await stage.waitUntilReady()).toBe(primary);
    const writing = await stage.startWrites(primary);
    const report = await writing.stop();
    const restore = `cd / && find srv/mysql -mindepth 1 -delete; rm -rf ${folders.join(' ')}; tar -xpf /srv/night.tar`;
    await whileStopped(['sh', '-c', restore]);
    await waitForRisk(b1, 'primary-outdated', { deadlineMs: moveMs });
    const { servers } = await serversSeenBy(b1);
    expect(servers.find((one) => one.name === primary.name)?.server.serves).toBe('outdated');
    await untilMoved(primary);
    expect((await stage.waitUntilReady()).name).not.toBe(primary.name);
    await stage.expectNothingLost(report);
  });
});

describe('a frozen disk below one of three copies of the common files', () => {
  const uploads = '/var/lib/muster/shared/uploads';
  let lab: Lab;
  let three: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    three = await clusterOf(lab, 3, { vip });
  });

  afterAll(async () => lab.close());

  test('pages and uploads continue, no node is declared dead, and the copy is complete afterwards', async () => {
    const [b1, b3] = [lab.machine('b1'), lab.machine('b3')];
    await waitForCopies(b1, settleMs);
    await b1.exec(['install', '-d', '-o', 'www-data', uploads]);
    const writing = await startWriting(b1, uploads);
    await b3.exec(['fsfreeze', '-f', '/srv']);
    const frozenMs = performance.now();
    try {
      const { next } = await waitForRisk(b1, 'disk-silent', { deadlineMs: moveMs });
      expect(next).toContain('b3');
      const before = await writing.count();
      await eventually('files are written again', async () => (await writing.count()) > before + 20, {
        deadlineMs: moveMs,
      });
      printFigure('disks: uploads continue after a copy froze', performance.now() - frozenMs);
      expect(await verdictsOn(b1)).toEqual(['alive', 'alive', 'alive']);
      expect(await pageArrives(`http://${vip}/`)).toBe(true);
    } finally {
      await b3.exec(['fsfreeze', '-u', '/srv']);
    }
    await writing.stop();
    await waitForStatus(three, allHealthy(3), settleMs);
    expect(await writing.missing(b3, '/srv/muster/files')).toEqual([]);
  });
});
