import type { Connection } from 'mysql2/promise';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { paths } from '../../../../roles/model/paths.ts';
import { clientOf, eventsOf } from '../../harness/cluster.ts';
import { createLedger } from '../../harness/db-cluster.ts';
import { openServer, queryServer } from '../../harness/db-servers.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { switchOver } from '../../harness/primary.ts';

// What one application can do with its database must not harm replicas, backups, and the other applications.

const settleMs = 180_000;
const mebibyte = 1024 * 1024;

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;
let account: Awaited<ReturnType<typeof createLedger>>;

beforeAll(async () => {
  lab = await openLab({ machines: 2 });
  await clusterOf(lab, 2);
  [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
  account = await createLedger(b1);
  await until(b2, "SELECT 1 FROM information_schema.TABLES WHERE TABLE_NAME = 'ledger'");
});

afterAll(async () => lab.close());

async function sessionOn(machine: LabMachine, ...statements: readonly string[]): Promise<Connection> {
  const session = await openServer(machine, account);
  session.on('error', () => undefined);
  onTestFinished(() => session.destroy());
  for (const statement of statements) await session.query(statement);
  return session;
}

const until = (machine: LabMachine, query: string): Promise<unknown> =>
  eventually(`${machine.name} has a row for ${query}`, async () => (await queryServer(machine, query))[0], {
    deadlineMs: settleMs,
  });

/** Restores the database of the next full second, and replaces the live one. Returns what the command prints. */
async function restoreAndReplace(): Promise<string> {
  const [now] = await queryServer<{ at: string }>(
    b1,
    "SELECT SLEEP(1), DATE_FORMAT(SYSDATE(), '%Y-%m-%dT%TZ') AS at",
  );
  await muster(b1, 'db', 'restore', 'shop', '--to', now?.at ?? '');
  return (await muster(b1, 'db', 'restore', 'shop', '--replace', '--yes')).stdout;
}

test('it cannot create a function, which would run with all rights', async () => {
  await expect(
    sessionOn(b1, 'CREATE FUNCTION f() RETURNS INT SQL SECURITY INVOKER RETURN 1'),
  ).rejects.toMatchObject({ code: 'ER_DBACCESS_DENIED_ERROR' });
});

test('it cannot take all connections', async () => {
  const leak = async (): Promise<never> => {
    for (;;) await sessionOn(b1);
  };
  await expect(leak()).rejects.toMatchObject({ code: 'ER_USER_LIMIT_REACHED' });
});

test.each([
  ['a transaction', 'SELECT * FROM locked', 'ALTER TABLE locked ADD extra INT'],
  ['a row lock', 'SELECT * FROM locked LOCK IN SHARE MODE', 'DELETE FROM locked'],
])('%s on a replica does not stop replication', async (name, read, write) => {
  const writer = await sessionOn(b1, 'CREATE OR REPLACE TABLE locked (name VARCHAR(20) PRIMARY KEY)');
  await writer.query('INSERT INTO locked VALUES (?)', [name]);
  await until(b2, `SELECT 1 FROM shop.locked WHERE name = '${name}'`);
  const before = (await eventsOf(b2)).at(-1)?.sequence ?? 0;
  await sessionOn(b2, 'BEGIN', read);
  await writer.query(write);
  await writer.query("INSERT INTO locked (name) VALUES ('later')");
  await until(b2, "SELECT 1 FROM shop.locked WHERE name = 'later'");
  const isTold = async (): Promise<boolean> =>
    (await eventsOf(b2)).some(({ id, sequence }) => id === 'db.blockers-ended' && sequence > before);
  await eventually('the replica says why it has ended the session', isTold, { deadlineMs: settleMs });
});

test('a copy of a replica that has prepared transactions ahead of their turn can be restored', async () => {
  await switchOver(b1, 'b2', settleMs);
  onTestFinished(() => switchOver(b1, 'b1', settleMs));
  expect((await (await clientOf(b1)).backups()).node).toBe('b1');
  const writer = await sessionOn(
    b2,
    'CREATE TABLE turns (id INT PRIMARY KEY)',
    'INSERT INTO turns VALUES (1)',
  );
  await until(b1, 'SELECT 1 FROM shop.turns');
  const holder = await openServer(b1);
  await holder.query('BEGIN');
  await holder.query('SELECT * FROM shop.turns LOCK IN SHARE MODE');
  await writer.query('UPDATE turns SET id = 2');
  await writer.query('INSERT INTO ledger (run, n) VALUES (9, 9)');
  await muster(b1, 'backup', 'now').finally(() => holder.destroy());
  await muster(b1, 'backup', 'verify');
});

test('a MEMORY table gets an engine that replicas and backups have', async () => {
  await sessionOn(b1, 'CREATE TABLE `on``line` (id INT PRIMARY KEY) ENGINE = MEMORY');
  await until(
    b2,
    "SELECT 1 FROM information_schema.TABLES WHERE TABLE_NAME = 'on`line' AND ENGINE = 'InnoDB'",
  );
});

test('a path that is too long does not stop the backups', async () => {
  const name = 'x'.repeat(200);
  const deep = `cd ${paths.shared}; mkdir -p "a/$0" "b/$1"; mv a "b/$1"`;
  await b1.exec(['sh', '-ec', deep, `${name}/`.repeat(18), `${name}/`.repeat(4)]);
  await muster(b1, 'backup', 'now');
});

test('a forged time, a sequence, a history, a broken view and a large row survive a restore', async () => {
  await sessionOn(b1, 'SET timestamp = 2000000000', 'INSERT INTO ledger (run, n) VALUES (1, 1)');
  await sessionOn(
    b1,
    'ALTER DATABASE COLLATE utf8mb4_bin',
    'CREATE SEQUENCE numbers',
    'CREATE TABLE orders (id INT PRIMARY KEY DEFAULT NEXTVAL(numbers), old INT, scan LONGBLOB)',
    `INSERT INTO orders (scan) VALUES (REPEAT(UNHEX('FF27005CE2410A424344'), ${String(2 * mebibyte)}))`,
    'CREATE VIEW broken AS SELECT old FROM orders',
    'CREATE VIEW whole AS SELECT id FROM orders',
    'ALTER TABLE orders DROP old',
    'CREATE TABLE prices (id INT PRIMARY KEY, cents INT) WITH SYSTEM VERSIONING',
    'INSERT INTO prices VALUES (1, 100)',
    'UPDATE prices SET cents = 200',
  );
  const all = `SELECT (SELECT MD5(scan) FROM shop.orders) AS scan, (SELECT COUNT(*) FROM shop.whole) AS orders,
    (SELECT COUNT(*) FROM shop.prices FOR SYSTEM_TIME ALL) AS prices, DEFAULT_COLLATION_NAME
    FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'shop'`;
  const before = await queryServer(b1, all);
  expect(await restoreAndReplace()).toContain('without views that did not work (broken)');
  expect(await queryServer(b1, all)).toEqual(before);
});

test('after a restore that has failed, nothing is replaced', async () => {
  await muster(b1, 'db', 'restore', 'shop', '--to', '1 second ago');
  await expect(muster(b1, 'db', 'restore', 'shop', '--to', '9 days ago')).rejects.toThrow('the first one in');
  await expect(muster(b1, 'db', 'restore', 'shop', '--replace', '--yes')).rejects.toThrow(
    'no database is restored',
  );
});

test('the check of a backup names each damaged table', async () => {
  const merged = (name: string): string => `CREATE TABLE ${name} (a INT) ENGINE = MERGE UNION = (gone)`;
  await sessionOn(
    b1,
    'CREATE TABLE gone (a INT) ENGINE = MyISAM',
    merged('m1'),
    merged('m2'),
    'DROP TABLE gone',
    // A restore ends at a full second.
    'DO SLEEP(1)',
  );
  await expect(muster(b1, 'backup', 'verify')).rejects.toThrow('damaged (shop.m1, shop.m2)');
});
