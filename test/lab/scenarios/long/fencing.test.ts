import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { waitForRisk } from '../../harness/cluster.ts';
import { DbCluster, settleMs } from '../../harness/db-cluster.ts';
import { databaseDecisionOn, openServer, queryServer, stateOf } from '../../harness/db-servers.ts';
import { eventually, type LabMachine } from '../../harness/index.ts';
import { muster, powerOn, signalService } from '../../harness/operator.ts';

const rowsPerSecond = 20;

describe('a primary whose replicas do not answer', () => {
  let stage: DbCluster;

  beforeAll(async () => {
    stage = await DbCluster.open();
  });

  afterAll(async () => stage.lab.close());

  afterEach(async () => stage.endLoads());

  const othersThan = (machine: LabMachine): readonly LabMachine[] =>
    stage.all.filter((one) => one !== machine);

  /** Writes a row as an application does. Returns `confirmed`, or the code of the error. */
  async function write(machine: LabMachine, row: number): Promise<string> {
    const connection = await openServer(machine, stage.account);
    return connection
      .query('INSERT INTO ledger (run, n) VALUES (0, ?)', [row])
      .then(
        () => 'confirmed',
        (error: unknown) => (error as { readonly code: string }).code,
      )
      .finally(() => connection.destroy());
  }

  /** A write that waits gets no confirmation. Later the server answers again, but accepts no writes. */
  async function expectFence(primary: LabMachine, row: number): Promise<void> {
    expect(await write(primary, row)).toBe('PROTOCOL_CONNECTION_LOST');
    await waitForRisk(primary, 'primary-fenced', { deadlineMs: settleMs });
    await eventually('the server answers reads', () => stateOf(primary), { deadlineMs: settleMs });
    expect(await write(primary, -row)).toBe('ER_OPTION_PREVENTS_STATEMENT');
  }

  test('is cut off: it is killed, answers reads, and later follows its successor', async () => {
    const primary = await stage.movePrimaryOffB1();
    const writing = await stage.startWrites(primary, rowsPerSecond);
    for (const other of othersThan(primary)) await primary.cut(other);
    await expectFence(primary, 1);
    for (const other of othersThan(primary)) await primary.mend(other);
    expect(await stage.waitUntilReady()).not.toBe(primary);
    await stage.expectNothingLost(await writing.stop());
  });

  test('is the only machine left: it is killed, answers reads, and accepts writes when the others are back', async () => {
    const primary = await stage.movePrimary((machine) => machine === stage.b1);
    const writing = await stage.startWrites(primary, rowsPerSecond);
    await Promise.all(othersThan(primary).map((machine) => machine.kill()));
    await expectFence(primary, 2);
    await powerOn(stage.all);
    await stage.waitUntilReady();
    await stage.expectNothingLost(await writing.stop());
  });

  test('continues alone, also if the statement that waits has locked all accounts', async () => {
    const primary = await stage.waitUntilReady();
    for (const other of othersThan(primary)) await signalService(other, 'mariadb', 'STOP');
    await queryServer(primary, 'CREATE USER visitor');
    expect(await write(primary, 4)).toBe('confirmed');
    for (const other of othersThan(primary)) await signalService(other, 'mariadb', 'CONT');
    expect(await stage.waitUntilReady()).toBe(primary);
    await stage.waitUntilEqual();
  });

  test('lets writes wait with db.durability strict, until the operator chooses available', async () => {
    const primary = await stage.waitUntilReady();
    await muster(primary, 'settings', 'set', '--yes', 'db.durability=strict');
    for (const other of othersThan(primary)) await signalService(other, 'mariadb', 'STOP');
    const written = write(primary, 3);
    await waitForRisk(primary, 'writes-wait', { deadlineMs: settleMs });
    expect((await databaseDecisionOn(primary))?.ackers).toHaveLength(2);
    expect(await Promise.race([written, Promise.resolve('waits')])).toBe('waits');
    await muster(primary, 'settings', 'set', '--yes', 'db.durability=available');
    expect(await written).toBe('confirmed');
    await waitForRisk(primary, 'no-acker', { deadlineMs: settleMs });
    for (const other of othersThan(primary)) await signalService(other, 'mariadb', 'CONT');
    await stage.waitUntilReady();
    await stage.waitUntilEqual();
  });
});
