import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { paths } from '../../../../roles/model/paths.ts';
import { eventsOf, install, statusOf, waitForRisk, waitUntilHealthy } from '../../harness/cluster.ts';
import { createLedger, moveMs, serversSeenBy, settleMs } from '../../harness/db-cluster.ts';
import { openServer, queryServer, rowsOf } from '../../harness/db-servers.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { join, tokenOn } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';

/** The sessions whose commits wait for a replica, or for another commit that does. */
const waiting =
  "SELECT id FROM information_schema.PROCESSLIST WHERE state IN ('Commit', 'Waiting for semi-sync ACK from slave')";

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;

async function isPrimary(machine: LabMachine): Promise<boolean> {
  const { servers } = await serversSeenBy(b1);
  return servers.some(({ name, server }) => name === machine.name && server.serves === 'primary');
}

/** Waits until one machine has the primary, and the other one follows it and acknowledges. */
async function waitUntilFollowed(primary: LabMachine): Promise<void> {
  await eventually(
    `${primary.name} is the primary, and the other machine acknowledges`,
    async () => {
      const { servers } = await serversSeenBy(b1);
      const hasAcker = servers.some(({ acker, server }) => acker && server.serves === 'replica');
      if (hasAcker && (await isPrimary(primary))) return true;
      throw new Error(JSON.stringify(servers));
    },
    { deadlineMs: settleMs, everyMs: 1_000 },
  );
}

/** The file that `muster status` names for b2, and its text. */
async function savedOnB2(): Promise<{ readonly path: string; readonly text: string }> {
  const risk = await waitForRisk(b1, 'own-writes-saved', { deadlineMs: settleMs });
  expect(risk.sentence).toContain('b2');
  const path = new RegExp(`less (${paths.savedWrites}/\\S+\\.sql)`).exec(risk.next)?.[1] ?? '';
  const { stdout: mode } = await b2.exec(['stat', '--format=%a %U', path, paths.savedWrites]);
  expect(mode.trim().split('\n')).toEqual(['600 root', '700 root']);
  return { path, text: await b2.readFile(path) };
}

/** Moves the primary until it is on b2, and the decision says that b1 may replace it without a command. */
async function moveToB2(): Promise<void> {
  await eventually(
    'b1 can replace b2',
    async () => {
      const { decision } = await serversSeenBy(b1);
      const isOnB2 = await isPrimary(b2);
      if (isOnB2 && decision?.safe === true) return true;
      await muster(b1, 'db', 'switchover', isOnB2 ? 'b1' : 'b2');
      return false;
    },
    { deadlineMs: settleMs, everyMs: 1_000 },
  );
}

beforeAll(async () => {
  lab = await openLab({ machines: 2 });
  [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
  await install(b1);
  const one = ['cache', 'storage'].map((role) => `${role}.nodes=1`);
  await muster(b1, 'settings', 'set', '--yes', ...one, 'db.nodes=2', 'storage.driver=local');
  await join(b2, await tokenOn(b1));
  await waitUntilHealthy(b1, settleMs);
  await createLedger(b1);
});

afterAll(async () => lab.close());

beforeEach(async () => waitUntilFollowed(b1));

test('a replica on which somebody wrote saves these writes, and is copied again', async () => {
  await queryServer(b2, 'INSERT INTO shop.ledger VALUES (1, 11), (1, 12)');
  const { path, text } = await savedOnB2();
  expect(text).toMatch(/### INSERT INTO `shop`\.`ledger`\n### SET\n###\s+@1=1\n###\s+@2=11/);
  await waitUntilFollowed(b1);
  for (const machine of lab.machines) expect(await rowsOf(machine, 1), machine.name).toEqual(new Set());

  await b2.exec(['rm', path]);
  await eventually(
    'the report ends with the file',
    async () => !(await statusOf(b1)).risks.some(({ code }) => code === 'own-writes-saved'),
    { deadlineMs: settleMs },
  );
});

test('a former primary with writes that no replica received saves them, and becomes a replica', async () => {
  await moveToB2();
  await waitUntilFollowed(b2);
  await b2.cut(b1);
  const client = await openServer(b2);
  const writing = client.query('INSERT INTO shop.ledger VALUES (2, 21)').catch(() => undefined);
  await eventually(
    'the write waits for an acknowledgement',
    async () => (await queryServer(b2, `${waiting} AND id = ${client.threadId}`)).length > 0,
    { deadlineMs: moveMs },
  );
  // The server ends this wait, and keeps the write.
  await b2.exec(['systemctl', 'stop', 'mariadb']);
  await writing;
  client.destroy();
  await eventually('b1 is the primary', async () => isPrimary(b1), { deadlineMs: moveMs });
  await queryServer(b1, 'INSERT INTO shop.ledger VALUES (2, 22)');

  await b2.mend(b1);
  expect((await savedOnB2()).text).toMatch(/###\s+@1=2\n###\s+@2=21/);
  await waitUntilFollowed(b1);
  for (const machine of lab.machines) expect(await rowsOf(machine, 2), machine.name).toEqual(new Set([22]));
});

test('a replica with other data is copied again, at the right position although an old session writes', async () => {
  const [replica, old] = await Promise.all([openServer(b2), openServer(b1)]);
  await replica.query('SET SESSION sql_log_bin = 0');
  await replica.query('INSERT INTO shop.ledger VALUES (3, 1), (3, 0)');
  // A session that began before its server became the primary has such a number. mariadb-backup overlooks its writes.
  await old.query('SET SESSION server_id = 77');
  const since = new Date().toISOString();
  const ended = new AbortController();
  const writing = (async (): Promise<void> => {
    for (let n = 1; !ended.signal.aborted; n += 1)
      await old.query(`INSERT INTO shop.ledger VALUES (3, ${n})`);
  })();
  const isNew = async (): Promise<boolean> => !(await rowsOf(b2, 3)).has(0);
  await eventually('b2 has a new copy', isNew, { deadlineMs: settleMs });
  // On a busy host, the replica would not catch up with these writes.
  ended.abort();
  await writing;
  await waitUntilFollowed(b1);
  for (const connection of [replica, old]) connection.destroy();

  const isEqual = async (): Promise<boolean> => (await rowsOf(b2, 3)).size === (await rowsOf(b1, 3)).size;
  await eventually('b2 has all rows', isEqual, { deadlineMs: settleMs });
  const copies = (await eventsOf(b2)).filter(({ id, at }) => id === 'db.clone-finished' && at > since);
  expect(copies).toHaveLength(1);
});

test('a primary that loses power directly after a write without an acker keeps it, although another node is promoted', async () => {
  await moveToB2();
  await b1.exec(['systemctl', 'mask', '--now', 'mariadb']);
  await waitForRisk(b2, 'no-acker', { deadlineMs: settleMs });
  // InnoDB also flushes its log once a second. Without that, the result does not depend on the moment of the power loss.
  await queryServer(b2, 'SET GLOBAL innodb_flush_log_at_timeout = 2700');
  await queryServer(b2, 'INSERT INTO shop.ledger VALUES (4, 41)');
  await b2.kill();
  await b1.exec(['systemctl', 'unmask', 'mariadb']);
  const promote = (): Promise<unknown> => muster(b1, 'db', 'promote', 'b1', '--yes');
  await eventually('b1 is promoted', promote, { deadlineMs: settleMs, everyMs: 2_000 });

  await b2.start();
  const rows = await eventually('the server of b2 answers', async () => rowsOf(b2, 4), {
    deadlineMs: settleMs,
  });
  expect(rows).toEqual(new Set([41]));
  expect((await waitForRisk(b1, 'databases-diverged', { deadlineMs: settleMs })).next).toContain(
    'promote b2',
  );
});
