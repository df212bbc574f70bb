import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { DbCluster, serversSeenBy, settleMs } from '../harness/db-cluster.ts';
import { queryServer } from '../harness/db-servers.ts';
import { eventually, type LabMachine } from '../harness/index.ts';
import { muster } from '../harness/operator.ts';

/** b1 and b2 have Debian 12, b3 has Debian 13. MariaDB replicates only to the same or a later release. */
describe('databases on two releases of Debian', () => {
  let stage: DbCluster;
  let [b1, b2, b3]: LabMachine[] = [];

  beforeAll(async () => {
    stage = await DbCluster.open({
      shape: { b1: { release: 12 }, b2: { release: 12 }, b3: { release: 13 } },
    });
    [b1, b2, b3] = stage.all;
  });

  afterAll(async () => stage.lab.close());

  /** Waits until this node is the primary, these nodes follow it, and these acknowledge. */
  const waitFor = (primary: string, replicas: readonly string[], ackers: readonly string[]): Promise<true> =>
    eventually(
      `${primary} is the primary, ${replicas.join(' and ')} follow it`,
      async () => {
        const { servers } = await serversSeenBy(stage.b1);
        const serving = (word: string): string =>
          servers
            .filter(({ server }) => server.serves === word)
            .map(({ name }) => name)
            .join();
        const acking = servers.filter(({ acker }) => acker).map(({ name }) => name);
        const found = [serving('primary'), serving('replica'), acking.join()];
        if (found.join(' ') === [primary, replicas.join(), ackers.join()].join(' ')) return true;
        throw new Error(JSON.stringify(servers));
      },
      { deadlineMs: settleMs },
    );

  const write = (machine: LabMachine | undefined, n: number): Promise<unknown> =>
    queryServer(machine as LabMachine, `INSERT INTO shop.ledger VALUES (1, ${n})`);

  const expectRows = (count: number): Promise<true> =>
    eventually(
      `b3 has ${count} rows`,
      async () => {
        const rows = await queryServer(b3 as LabMachine, 'SELECT n FROM shop.ledger');
        return rows.length === count ? true : undefined;
      },
      { deadlineMs: settleMs },
    );

  test('the later release follows, and only the older one acknowledges', async () => {
    await waitFor('b1', ['b2', 'b3'], ['b2']);
    await write(b1, 1);
    await expectRows(1);
  });

  test('a switchover goes to the older release', async () => {
    await muster(stage.b1, 'db', 'switchover');
    await waitFor('b2', ['b1', 'b3'], ['b1']);
    await write(b2, 2);
    await expectRows(2);
  });

  test('a replica of the older release replaces a lost primary', async () => {
    await b2?.kill();
    await waitFor('b1', ['b3'], ['b3']);
    await write(b1, 3);
    await expectRows(3);
    expect(await queryServer(b3 as LabMachine, 'SELECT VERSION() AS version')).toEqual([
      { version: expect.stringMatching(/^11\./) },
    ]);
  });
});
