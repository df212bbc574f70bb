import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandResult } from '../../core/run.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';

const settleMs = 60_000;
const importMs = 300_000;
const mebibyte = 1024 * 1024;

/** What applications expect of a database, and what their dumps contain. */
describe('databases of applications from other servers', () => {
  let lab: Lab;
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 1 });
    b1 = lab.machine('b1');
    // The machine is in another time zone than the cluster.
    await b1.exec(['ln', '-sf', '/usr/share/zoneinfo/America/New_York', '/etc/localtime']);
    await clusterOf(lab, 1);
    await muster(b1, 'settings', 'set', '--yes', 'db.routines=[crm,blog]');
  });

  afterAll(async () => lab.close());

  /** Runs statements as an application, or as root without a database. Returns the rows, without their titles. */
  const sql = async (statements: string, ...database: readonly string[]): Promise<string> => {
    await b1.writeFile('/root/statements.sql', statements);
    const line = `muster db shell ${database.join(' ')} < /root/statements.sql | sed 1d`;
    return (await b1.exec(['bash', '-o', 'pipefail', '-c', line])).stdout;
  };
  const load = async (database: string, path: string): Promise<CommandResult> =>
    b1.exec(['muster', 'db', 'import', database, path], { reject: false, timeoutMs: importMs });
  const rowsOf = async (table: string, database: string): Promise<number> =>
    Number((await sql(`SELECT COUNT(*) FROM ${table}`, database)).trim());

  test('an application creates functions, triggers and events, and the events run', async () => {
    await muster(b1, 'db', 'create', 'crm');
    await sql(
      `CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, total INT, changed DATETIME);
       CREATE TABLE ticks (id INT AUTO_INCREMENT PRIMARY KEY, at DATETIME);
       CREATE EVENT tidy ON SCHEDULE EVERY 1 SECOND DO INSERT INTO ticks (at) VALUES (NOW());
       CREATE FUNCTION vat(net INT) RETURNS INT RETURN net * 19 / 100;
       CREATE TRIGGER stamp BEFORE UPDATE ON orders FOR EACH ROW SET NEW.changed = NOW();`,
      'crm',
    );
    await eventually('the event runs', async () => (await rowsOf('ticks', 'crm')) > 1, {
      deadlineMs: settleMs,
    });
  });

  test('the events of a former primary continue with their definers, except those that were disabled', async () => {
    const states = async (): Promise<string> =>
      sql(`SELECT CONCAT_WS(' ', EVENT_NAME, DEFINER, STATUS) FROM information_schema.EVENTS
           WHERE EVENT_SCHEMA = 'crm' ORDER BY EVENT_NAME`);
    await sql('CREATE EVENT `it``s "off"` ON SCHEDULE EVERY 1 SECOND DISABLE DO DO 1', 'crm');
    const recorded = 'SELECT COUNT(*) FROM muster.disabled_events';
    await eventually('the disabled event is recorded', async () => (await sql(recorded)).trim() === '1', {
      deadlineMs: settleMs,
    });
    // As on a replica.
    await sql('ALTER EVENT `it``s "off"` DISABLE ON SLAVE', 'crm');
    // This character set has no backtick and no @.
    await sql('SET character_set_client = swe7; ALTER EVENT tidy DISABLE ON SLAVE', 'crm');
    const before = ['it`s "off" crm@% DISABLED', 'tidy crm@% ENABLED', ''].join('\n');
    await eventually('the events have their state again', async () => (await states()) === before, {
      deadlineMs: settleMs,
    });
  });

  test('a dump of MySQL 8 is imported, and its rows do not change', async () => {
    const text = 'DEFINER=`root`@`localhost` utf8mb4_0900_ai_ci; 😀';
    await b1.writeFile(
      '/root/old.sql',
      `/*!50503 SET NAMES utf8mb4 */;
SET @@SESSION.SQL_LOG_BIN= 0;
SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5';
CREATE DATABASE /*!32312 IF NOT EXISTS*/ \`old\` /*!40100 DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_ai_ci */;
USE \`old\`;
CREATE TABLE posts (id INT PRIMARY KEY, title VARCHAR(80), UNIQUE (title)) DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
INSERT INTO posts VALUES (1,'${text}'),(2,'😀'),(3,'😃');
DELIMITER ;;
CREATE DEFINER=\`root\`@\`localhost\` FUNCTION found(wanted VARCHAR(80)) RETURNS INT
BEGIN DECLARE n INT; SELECT COUNT(*) INTO n FROM posts WHERE title = wanted; RETURN n; END ;;
DELIMITER ;
/*!50001 CREATE ALGORITHM=UNDEFINED */
/*!50013 DEFINER=\`root\`@\`localhost\` SQL SECURITY DEFINER */
/*!50001 VIEW newest AS SELECT title FROM posts WHERE id = 1 */;
`,
    );
    await muster(b1, 'db', 'create', 'blog');
    const { exitCode, stderr } = await load('blog', '/root/old.sql');
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toContain('definer root@localhost -> the account of the database (2)');
    const asked = "SELECT CONCAT_WS('|', title, found('😀')) FROM newest";
    expect((await sql(`SET NAMES utf8mb4; ${asked}`, 'blog')).trim()).toBe(`${text}|1`);
  });

  test('a packed dump with a row of 100 MiB is imported', async () => {
    const size = 100 * mebibyte;
    const parts = [
      `printf "CREATE TABLE files (id INT PRIMARY KEY, content LONGBLOB); INSERT INTO files VALUES (1, '"`,
      `head -c ${size} /dev/zero | tr '\\0' x`,
      `echo "');"`,
    ];
    await b1.exec(['sh', '-c', `{ ${parts.join('; ')}; } | gzip -1 > /root/files.sql.gz`]);
    await muster(b1, 'db', 'create', 'files');
    const startedMs = performance.now();
    const { exitCode, stderr } = await load('files', '/root/files.sql.gz');
    printFigure('the import of a row of 100 MiB took', performance.now() - startedMs);
    expect(exitCode, stderr).toBe(0);
    expect((await sql('SELECT LENGTH(content) FROM files', 'files')).trim()).toBe(String(size));
  });

  test('a dump runs no programs, and an error names its line', async () => {
    await b1.writeFile('/root/evil.sql', 'CREATE TABLE a (id INT);\nsystem touch /root/reached\n;\n');
    const { exitCode, stderr } = await load('crm', '/root/evil.sql');
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/at line [23]/)]);
    expect((await b1.exec(['test', '-e', '/root/reached'], { reject: false })).exitCode).toBe(1);
  });

  test('the clock is in UTC, whatever the time zone of the machine', async () => {
    const offset = 'SELECT TIMESTAMPDIFF(MINUTE, UTC_TIMESTAMP(), NOW())';
    expect((await sql(offset, 'crm')).trim()).toBe('0');
  });
});
