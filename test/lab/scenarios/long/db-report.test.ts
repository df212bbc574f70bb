import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { DoctorReport, type Finding } from '../../../../coordinator/protocol/cluster.ts';
import { SlowQueriesReport } from '../../../../coordinator/protocol/databases.ts';
import { install, waitUntilHealthy } from '../../harness/cluster.ts';
import { settleMs } from '../../harness/db-cluster.ts';
import { openServer } from '../../harness/db-servers.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { muster } from '../../harness/operator.ts';

const addIndex = 'ALTER TABLE `shop`.`orders` ADD INDEX (`customer`)';
const query = 'SELECT * FROM `orders` WHERE `customer` = ?';

describe('tables that need a change', () => {
  let lab: Lab;
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 1 });
    b1 = lab.machine('b1');
    await install(b1);
    await waitUntilHealthy(b1, settleMs);
    await muster(b1, 'db', 'create', 'shop');
    await run(
      'CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, customer INT NOT NULL)',
      'INSERT INTO orders (customer) SELECT seq FROM seq_1_to_20000',
      'CREATE TABLE visits (page INT)',
      'SELECT * FROM orders WHERE customer = 4711',
    );
  });

  afterAll(async () => lab.close());

  async function run(...statements: string[]): Promise<void> {
    const connection = await openServer(b1);
    for (const statement of ['USE shop', ...statements]) await connection.query(statement);
    connection.destroy();
  }

  /** What the report recommends for the query. */
  async function nextStep(): Promise<string | undefined> {
    const { stdout } = await muster(b1, 'db', 'report', '--json');
    const { queries } = SlowQueriesReport.parse(JSON.parse(stdout));
    return queries.find((one) => one.query === query)?.next;
  }

  test('the report has the statement that adds the index, until the index exists', async () => {
    expect(await nextStep()).toBe(addIndex);
    process.stderr.write((await muster(b1, 'db', 'report')).stdout);
    await run(addIndex);
    expect(await nextStep()).toBe(`EXPLAIN ${query}`);
  });

  async function finding(wanted: string): Promise<Finding | undefined> {
    const { stdout } = await b1.exec(['muster', 'doctor', '--json'], { reject: false });
    return DoctorReport.parse(JSON.parse(stdout)).findings.find(({ id }) => id === wanted);
  }

  test('muster doctor names the table without a primary key', async () => {
    expect(await finding('primary-keys')).toMatchObject({
      level: 'warning',
      evidence: expect.stringContaining('primary key: `shop`.`visits`;'),
    });
  });

  test('muster doctor names a table that uses MyISAM, until its statement has changed it', async () => {
    await run('CREATE TABLE posts (id INT PRIMARY KEY) ENGINE = MyISAM');
    const warning = await finding('table-engines');
    expect(warning?.evidence).toContain('MyISAM: `shop`.`posts`;');
    await run(/ALTER TABLE .*/.exec(warning?.next ?? '')?.[0] ?? '');
    expect((await finding('table-engines'))?.level).toBe('ok');
  });
});
