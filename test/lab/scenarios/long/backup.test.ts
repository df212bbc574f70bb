import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join as pathOf } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { BackupsReport } from '../../../../coordinator/protocol/backups.ts';
import { install, statusOf, waitUntilHealthy } from '../../harness/cluster.ts';
import { createLedger, settleMs } from '../../harness/db-cluster.ts';
import { openServer, queryServer, rowsOf } from '../../harness/db-servers.ts';
import { writesPort } from '../../harness/endpoints.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { join, tokenOn } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { type SqlLoadOptions, startSqlLoad } from '../../harness/sql-load.ts';

/** A restore starts a database server and repeats the binary logs. */
const restoreMs = 300_000;
const rowsPerSecond = 20;
const writeMs = 10_000;

const socket = '/var/lib/mysql/.muster-restore/server.sock';

async function backupsOn(machine: LabMachine): Promise<BackupsReport> {
  return JSON.parse((await muster(machine, 'backup', 'ls', '--json')).stdout) as BackupsReport;
}

/** The rows from before a moment, as text. */
const rowsBefore = (moment: string): string =>
  `SELECT GROUP_CONCAT(run, ' ', n, ' ', at ORDER BY run, n) AS found FROM shop.ledger WHERE at < '${moment}'`;

/** b1 and b2 have databases. Only b1 is a voter, so it makes the backups. An application on b1 writes all the time. */
describe('backups', () => {
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;
  let account: Pick<SqlLoadOptions, 'user' | 'password' | 'database'>;

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
    await install(b1);
    await join(b2, await tokenOn(b1));
    await waitUntilHealthy(b1, settleMs);
    await muster(b1, 'settings', 'set', '--yes', 'db.routines=[shop]');
    account = await createLedger(b1);
    await queryServer(
      b1,
      'ALTER TABLE shop.ledger ADD at DATETIME(6) INVISIBLE NOT NULL DEFAULT CURRENT_TIMESTAMP(6)',
    );
  });

  afterAll(async () => lab.close());

  test('are made without any setting, and status says that they are inside the cluster', async () => {
    await eventually(
      'there is a backup of the databases',
      async () => (await backupsOn(b1)).copies.some(({ kind }) => kind === 'files'),
      { deadlineMs: restoreMs, everyMs: 2_000 },
    );
    const codes = (await statusOf(b1)).risks.map(({ code }) => code);
    expect(codes).toContain('backup-inside');
    expect(codes).not.toContain('backup-failed');
  });

  test('restore a database to a point in time, row by row, after another node has become the primary', async () => {
    await muster(b1, 'db', 'switchover', 'b2');
    await queryServer(
      b2,
      'CREATE TRIGGER shop.kept BEFORE UPDATE ON shop.ledger FOR EACH ROW SET NEW.n = NEW.n',
    );
    const write = async (run: number): Promise<void> => {
      const load = { ...account, port: writesPort, perSecond: rowsPerSecond, writes: { run } };
      const writing = await startSqlLoad(b1, load);
      await pause(writeMs);
      await writing.stop();
    };
    // No write is open at the moment: a row has the time of its start, but a restore follows the order of the commits.
    await write(1);
    await pause(1_001 - (Date.now() % 1_000));
    const moment = `${new Date().toISOString().slice(0, 19)}Z`;
    const inSql = moment.replace('T', ' ').replace('Z', '');
    await queryServer(b2, 'INSERT INTO shop.ledger (run, n) VALUES (2, 0)');
    await write(3);
    await queryServer(b2, 'SET GLOBAL group_concat_max_len = 10000000');
    const [expected] = await queryServer<{ found: string }>(b2, rowsBefore(inSql));
    expect(expected?.found.split(',').length).toBeGreaterThan(rowsPerSecond);
    await queryServer(b2, 'DELETE FROM shop.ledger');

    await muster(b1, 'db', 'restore', 'shop', '--to', moment);
    const { node } = await backupsOn(b1);
    const all = `SET group_concat_max_len = 10000000; ${rowsBefore('2100-01-01')}`;
    const beside = await lab.machine(node).exec(['mariadb', `--socket=${socket}`, '-N', '-e', all]);
    expect(beside.stdout.trim()).toBe(expected?.found);

    await muster(b1, 'db', 'restore', 'shop', '--replace', '--yes');
    const [live] = await queryServer<{ found: string }>(b2, rowsBefore('2100-01-01'));
    expect(live?.found).toBe(expected?.found);
    expect(await queryServer(b2, 'SHOW TRIGGERS FROM shop')).toMatchObject([{ Definer: 'shop@%' }]);
  });

  test('execute no statement that an application has hidden in a procedure', async () => {
    const hidden = (delimiter: string): string =>
      `SELECT 1 --\x01${delimiter} CREATE DATABASE taken ${delimiter} SELECT 1\n + 1`;
    const connection = await openServer(b2, account);
    await connection.query(`CREATE PROCEDURE for_the_logs() ${hidden('/*!*/;')}`);
    await connection.query(`CREATE PROCEDURE for_the_dump() ${hidden(';;')}`);
    const [[{ moment }]] = (await connection.query(
      'SELECT SLEEP(1), UNIX_TIMESTAMP(SYSDATE()) AS moment',
    )) as unknown as [[{ moment: number }]];
    connection.destroy();
    await muster(
      b1,
      'db',
      'restore',
      'shop',
      '--to',
      new Date(moment * 1_000).toISOString().replace('.000', ''),
    );
    const asked = "SELECT schema_name FROM information_schema.SCHEMATA WHERE schema_name = 'taken'";
    const both = `${asked} UNION SELECT name FROM mysql.proc WHERE db = 'shop' ORDER BY 1`;
    const beside = await b1.exec(['mariadb', `--socket=${socket}`, '-N', '-e', both]);
    expect(beside.stdout).toBe('for_the_dump\nfor_the_logs\n');
    const replaced = await b1.exec(['muster', 'db', 'restore', 'shop', '--replace', '--yes'], {
      reject: false,
    });
    expect(replaced.stderr).toContain('Access denied');
    expect(await queryServer(b2, asked)).toEqual([]);
  });

  test('are restored and checked by muster backup verify', async () => {
    const { stdout } = await muster(b1, 'backup', 'verify');
    expect(stdout).toContain('restored and checked');
  });

  test('continue on a new replica, whose logs do not reach back to the last backup', async () => {
    const b3 = lab.machine('b3');
    await join(b3, await tokenOn(b1));
    const hasBegun = async (): Promise<boolean> => {
      const { node, copies } = await backupsOn(b1);
      const id = (await statusOf(b1)).nodes.find(({ name }) => name === 'b3')?.id;
      return node === 'b3' && copies.some((copy) => copy.kind === 'files' && copy.node === id);
    };
    await eventually('b3 has made a backup', hasBegun, { deadlineMs: restoreMs, everyMs: 2_000 });
    await queryServer(b2, 'CREATE TABLE shop.late (id INT PRIMARY KEY)');
    await eventually('b3 has the table', () => queryServer(b3, 'SELECT * FROM shop.late'), {
      deadlineMs: settleMs,
    });

    // A restore ends before the second that it is given.
    await queryServer(b3, 'SELECT SLEEP(1)');
    await muster(b1, 'db', 'restore', 'shop', '--to', new Date().toISOString());
    const beside = await b3.exec(['mariadb', `--socket=${socket}`, '-N', '-e', 'SHOW TABLES FROM shop']);
    expect(beside.stdout).toContain('late');
    const makers = (await backupsOn(b1)).copies
      .filter(({ kind }) => kind === 'databases')
      .map(({ node }) => node);
    expect(new Set(makers).size).toBeGreaterThan(1);
  });
});

/** The data disk of the machine stands for another file system. */
const target = '/srv/outside';
const page = '<h1>the shop</h1>';

/** b1 is a cluster, and b2 is a new machine, which gets the backups of b1. Then b1 is a new machine too. */
describe('the loss of all machines', () => {
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 2 });
    [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
    await install(b1);
    await createLedger(b1);
    await b1.exec(['sh', '-c', `mkdir /root/site && echo '${page}' > /root/site/index.html`]);
    await muster(b1, 'app', 'create', 'site', '--domain', 'site.example');
    await muster(b1, 'app', 'deploy', 'site', '/root/site');
  });

  afterAll(async () => lab.close());

  test('no backup counts as complete while the common files are not mounted', async () => {
    await muster(b1, 'settings', 'set', '--yes', `backup.target=${target}`);
    await muster(b1, 'backup', 'now');
    // The agent mounts the files again at once. So they go away in the moment when restic begins.
    const script =
      '#!/bin/sh\ncase "$*" in backup*"--tag files"*) umount -l /var/lib/muster/shared;; esac\n/usr/bin/restic.real "$@"';
    await b1.exec(['mv', '/usr/bin/restic', '/usr/bin/restic.real']);
    await b1.writeFile('/usr/bin/restic', script);
    await b1.exec(['chmod', '755', '/usr/bin/restic']);
    const { stderr } = await b1.exec(['muster', 'backup', 'now'], { reject: false });
    await b1.exec(['mv', '/usr/bin/restic.real', '/usr/bin/restic']);

    expect(stderr).toContain('the common files were unmounted meanwhile');
    await eventually('the next backup works', () => muster(b1, 'backup', 'now'), { deadlineMs: restoreMs });
  });

  test('muster restore brings back databases, applications, files and settings on a new machine', async () => {
    await muster(b1, 'settings', 'set', '--yes', 'web.workers=7');
    await b1.exec(['sh', '-c', 'echo photo > /var/lib/muster/shared/photo']);
    await muster(b1, 'backup', 'now');
    await queryServer(b1, 'INSERT INTO shop.ledger (run, n) VALUES (1, 1), (1, 2)');
    const written = new Date().toISOString();
    await eventually(
      'the last rows are in the backup',
      async () => (await backupsOn(b1)).copies.some(({ kind, at }) => kind === 'log' && at > written),
      { deadlineMs: restoreMs, everyMs: 2_000 },
    );
    const { stdout } = await muster(b1, 'backup', 'key', '--json');
    const { password } = JSON.parse(stdout) as { password: string };
    const copy = await mkdtemp(pathOf(tmpdir(), 'muster-backup-'));
    await b1.get(target, copy);
    await muster(b1, 'uninstall', '--yes', '--purge-data');
    // MariaDB was installed before muster, so its data stay.
    await b1.exec(['sh', '-c', 'rm -r /var/lib/mysql/shop /var/lib/mysql/site /var/lib/mysql/muster']);

    await b2.put(copy, target);
    await rm(copy, { recursive: true });
    await install(b2);
    const command = ['env', `RESTIC_PASSWORD=${password}`, 'muster', 'restore', target, '--yes'] as const;
    const begun = performance.now();
    await b2.exec([...command], { timeoutMs: restoreMs });
    printFigure('the cluster was restored on a new machine in', performance.now() - begun);

    expect(await queryServer(b2, 'SELECT run, n FROM shop.ledger')).toEqual([
      { run: 1, n: 1 },
      { run: 1, n: 2 },
    ]);
    const site = ['curl', '-s', '-H', 'host: site.example', `http://${b2.address}/`] as const;
    expect((await b2.exec([...site])).stdout.trim()).toBe(page);
    expect((await b2.exec(['cat', '/var/lib/muster/shared/photo'])).stdout.trim()).toBe('photo');
    expect((await muster(b2, 'settings', 'show')).stdout).toContain('workers: 7');

    await join(b1, await tokenOn(b2));
    await waitUntilHealthy(b2, settleMs);
    await queryServer(b2, 'INSERT INTO shop.ledger (run, n) VALUES (1, 3)');
    await eventually('the second machine has all rows', async () => (await rowsOf(b1, 1)).size === 3, {
      deadlineMs: settleMs,
    });
  });
});
