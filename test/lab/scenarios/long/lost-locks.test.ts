import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { idleSessions } from '../../../../roles/db/statements.ts';
import { statusOf, waitUntilHealthy } from '../../harness/cluster.ts';
import { type Account, createLedger } from '../../harness/db-cluster.ts';
import { queryServer } from '../../harness/db-servers.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';

// A machine without power closes no connection. Its locks on other machines must end anyway. Linux alone would end them after
// 15 minutes if an answer was on its way, and after two hours if not.

const patient = { deadlineMs: 120_000, everyMs: 500 };
const lockRow = 'SELECT * FROM shop.ledger WHERE run = 1 AND n = 1 FOR UPDATE';

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;
let account: Account;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  await clusterOf(lab, 2);
  [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
  account = await createLedger(b1);
  await queryServer(b1, 'INSERT INTO shop.ledger VALUES (1, 1)');
});

afterAll(async () => lab.close());

/** Starts pages on b2 that lock the same row and never commit. One gets the lock, and the others wait for it. */
async function lockOnB2(pages: number): Promise<void> {
  const page = `$db = new mysqli('127.0.0.1', '${account.user}', '${account.password}');
    $db->query('SET innodb_lock_wait_timeout = 3600'); $db->query('BEGIN'); $db->query('${lockRow}'); sleep(3600);`;
  await b2.writeFile('/root/lock.php', `<?php ${page}`);
  for (let count = 0; count < pages; count += 1) await b2.exec(['systemd-run', 'php', '/root/lock.php']);
  const open = 'SELECT 1 FROM information_schema.INNODB_TRX WHERE trx_rows_locked > 0';
  await eventually(
    'all pages have begun',
    async () => (await queryServer(b1, open)).length >= pages,
    patient,
  );
  await expect(lockOnB1()).rejects.toMatchObject({ code: 'ER_LOCK_WAIT_TIMEOUT' });
}

const lockOnB1 = (): Promise<unknown> => queryServer(b1, `${lockRow} NOWAIT`);

/** Cuts the power of a machine, and waits until each of the checks succeeds. */
async function lose(machine: LabMachine, checks: Record<string, () => Promise<unknown>>): Promise<void> {
  await machine.kill();
  const killedMs = performance.now();
  for (const [what, check] of Object.entries(checks)) {
    await eventually(what, check, patient);
    process.stderr.write(`      ${what} after ${Math.round((performance.now() - killedMs) / 1_000)} s\n`);
  }
}

async function heal(): Promise<void> {
  await b1.exec(['systemctl', 'start', 'muster']);
  if ((await b2.state()) === 'off') await b2.start();
  for (const node of [b2, b1]) await waitUntilHealthy(node, patient.deadlineMs);
}

test('a web node loses power while ten of its pages want one row, and one has locked a file', async () => {
  onTestFinished(heal);
  const file = '/var/lib/muster/shared/locked';
  await b2.exec(['systemd-run', 'flock', file, 'sleep', 'infinity']);
  const isFree = async (): Promise<boolean> =>
    (await b1.exec(['flock', '--nonblock', file, 'true'], { reject: false })).exitCode === 0;
  await eventually('b2 has locked the file', async () => !(await isFree()), patient);
  await lockOnB2(10);
  expect(await queryServer(b1, idleSessions), 'sessions that may be ended').toHaveLength(1);
  await lose(b2, { 'the row is free': lockOnB1, 'the file is free': isFree });
});

test('a transaction stays while its machine runs, and ends after a power loss even without any agent', async () => {
  onTestFinished(heal);
  await lockOnB2(1);
  for (const unit of ['muster', 'haproxy', 'apache2']) await b2.exec(['systemctl', 'stop', unit]);
  const isUnreachable = async (): Promise<boolean> =>
    (await statusOf(b1)).nodes.some(({ verdict }) => verdict === 'unreachable');
  await eventually('b2 counts as unreachable', isUnreachable, patient);
  await expect(queryServer(b1, `${lockRow} WAIT 15`)).rejects.toMatchObject({ code: 'ER_LOCK_WAIT_TIMEOUT' });
  await b1.exec(['systemctl', 'stop', 'muster']);
  await lose(b2, { 'the row is free': lockOnB1 });
});

test('a storage node loses power just before a command for the volume', async () => {
  onTestFinished(heal);
  const isConnected = async (): Promise<boolean> =>
    (await b1.exec(['gluster', 'peer', 'status'])).stdout.includes('Peer in Cluster (Connected)');
  await eventually('b2 is in the pool', isConnected, patient);
  // The agent starts a dead brick with this command. The first try locks the volume and waits for b2.
  const startBricks = ['gluster', '--timeout=10', 'volume', 'start', 'muster', 'force'];
  await lose(b2, { 'the volume accepts commands': () => b1.exec(startBricks) });
});

test('a new node loses power while it copies the databases', async () => {
  // More than the buffers of a connection take. So the sender waits for b3, which reads nothing.
  await queryServer(b1, "CREATE TABLE shop.large SELECT REPEAT('x', 1000000) AS text FROM shop.seq_1_to_40");
  const b3 = lab.machine('b3');
  await b3.exec(['sh', '-c', "printf '#!/bin/sh\\nexec sleep infinity' > /usr/bin/mbstream"]);
  joinAll(b1, [b3]).catch(() => undefined);
  await eventually('b3 receives a copy', () => b3.exec(['pgrep', '--full', '^sleep infinity']), patient);
  const isFree = async (): Promise<boolean> => {
    const searches = [b1, b2].map((node) => node.exec(['pgrep', 'mariadb-backup'], { reject: false }));
    return (await Promise.all(searches)).every(({ exitCode }) => exitCode === 1);
  };
  await eventually('a node sends the copy', async () => !(await isFree()), patient);
  await lose(b3, { 'the sender can make other copies': isFree });
});
