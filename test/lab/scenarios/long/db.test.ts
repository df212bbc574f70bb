import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { NodeId } from '../../../../roles/model/node.ts';
import { waitForRisk } from '../../harness/cluster.ts';
import { DbCluster, moveMs, settleMs, summaryOf } from '../../harness/db-cluster.ts';
import {
  databaseDecisionOn,
  type Hold,
  holdRows,
  holdTable,
  holdWrites,
  queryServer,
  type WriterWatch,
  watchWriters,
} from '../../harness/db-servers.ts';
import { printFigure } from '../../harness/figure.ts';
import { databasesOn } from '../../harness/haproxy.ts';
import { eventually, type LabMachine } from '../../harness/index.ts';
import { muster, signalService } from '../../harness/operator.ts';

/** The default limit. */
const lagLimitSeconds = 5;

const figure = (text: string): void => void process.stderr.write(`db: ${text}\n`);
const since = (startedMs: number): number => Math.round(performance.now() - startedMs);

describe('the databases of three machines', () => {
  let stage: DbCluster;
  let b1: LabMachine;
  let watch: WriterWatch;

  beforeAll(async () => {
    stage = await DbCluster.open();
    b1 = stage.b1;
  });

  afterAll(async () => stage.lab.close());

  beforeEach(async () => {
    await stage.waitUntilReady();
    watch = watchWriters(stage.all);
  });

  afterEach(async () => {
    await stage.endLoads();
    expect(await watch.stop(), 'moments with two writers').toEqual([]);
  });

  test('status lists the primary and the delay of each replica', async () => {
    const { stdout } = await muster(b1, 'db', 'status');
    expect(stdout).toMatch(/^b1 is the primary/);
    expect(stdout.match(/^b\d .* replica .* yes .* \d+\.\d s/gm)).toHaveLength(2);
  });

  test.each([1, 2, 3])('switchover (%i): writes pause, and none is lost', async () => {
    const from = await stage.waitUntilReady();
    const to = stage.otherThan(from);
    const pages = await stage.startPages();
    const [reading, writing] = [await stage.startReads(), await stage.startWrites(to)];
    const begun = performance.now();
    const { stdout } = await muster(b1, 'db', 'switchover', to.name);
    const tookMs = since(begun);
    expect(stdout).toContain(`${to.name} is the database primary`);
    expect(await stage.waitUntilReady()).toBe(to);
    const [report, reads, paged] = [await writing.stop(), await reading.stop(), await pages.stop()];
    printFigure('the slowest write with a new connection took', paged.slowestMs);
    expect(paged, 'writes with a new connection').toMatchObject({ kinds: {}, open: 0 });
    figure(
      `switchover ${from.name} → ${to.name}: ${tookMs} ms; writes ${summaryOf(report)}; reads ${summaryOf(reads)}`,
    );
    await stage.expectNothingLost(report);
    expect(reads.failedFirst, 'reads that failed').toBe(0);
  });

  /** What keeps a move in each of its states. */
  const holds = {
    begun: (from: LabMachine): Promise<Hold> => holdWrites(from),
    closed: (_from: LabMachine, to: LabMachine): Promise<Hold> => holdTable(to, 'shop.ledger'),
    done: async (): Promise<Hold> => ({ release: async () => undefined }),
  } as const;

  const reached = async (state: keyof typeof holds, former: NodeId | undefined): Promise<boolean> => {
    const database = await databaseDecisionOn(b1);
    if (state === 'begun') return database?.move !== undefined;
    if (state === 'closed') return database?.move?.at !== undefined;
    return database?.move === undefined && database?.primary !== former;
  };

  const victims = ['the former primary', 'the next primary', 'the leader'] as const;
  const states = Object.keys(holds) as (keyof typeof holds)[];
  const interruptions = states.flatMap((state) => victims.map((victim) => ({ state, victim })));

  test.each(interruptions)(
    'the agent of $victim is killed during a switchover: $state',
    async ({ state, victim }) => {
      const from = await stage.movePrimaryOffB1();
      const to = stage.otherThan(from);
      const killed = { 'the former primary': from, 'the next primary': to, 'the leader': b1 }[victim];
      const writing = await stage.startWrites(to);
      const former = (await databaseDecisionOn(b1))?.primary;
      const hold = await holds[state](from, to);
      const moving = b1.exec(['muster', 'db', 'switchover', to.name], { reject: false });
      await eventually(`the move is ${state}`, () => reached(state, former), {
        deadlineMs: moveMs,
        everyMs: 10,
      });
      await signalService(killed, 'muster', 'KILL');
      await hold.release();
      await moving;
      await eventually('the move is over', async () => (await databaseDecisionOn(b1))?.move === undefined, {
        deadlineMs: moveMs,
      });
      const now = await stage.waitUntilReady();
      const report = await writing.stop();
      figure(
        `${victim} killed while ${state}: the primary is ${now.name}, before it was ${from.name}; ${summaryOf(report)}`,
      );
      await stage.expectNothingLost(report);
    },
  );

  test('a late replica gets no reads until it has caught up', async () => {
    const primary = await stage.movePrimaryOffB1();
    const late = stage.otherThan(primary);
    const hold = await holdRows(late, 'shop.ledger');
    const [reading, writing] = [await stage.startReads(), await stage.startWrites(b1)];
    const often = { deadlineMs: settleMs, everyMs: 20 };
    await eventually(
      'the replica is over the limit',
      async () => (await lagOn(late)) > lagLimitSeconds,
      often,
    );
    const overMs = performance.now();
    await eventually(
      'the replica gets no reads',
      async () => !(await databasesOn(b1, 'reads')).includes(late.address),
      often,
    );
    const tookMs = since(overMs);
    await hold.release();
    const freedMs = performance.now();
    await stage.waitUntilUsed('reads', late);
    const backMs = since(freedMs);
    const [report, reads] = [await writing.stop(), await reading.stop()];
    figure(
      `a late replica gets no reads ${tookMs} ms after the limit, and gets them again ${backMs} ms after its lock is released`,
    );
    expect([reads.failedFirst, report.failedFirst]).toEqual([0, 0]);
    await stage.expectNothingLost(report);
  });

  test.each([1, 2, 3])(
    'the primary loses power (%i): a replica takes over by itself, and no acknowledged write is lost',
    async () => {
      const lost = await stage.movePrimaryOffB1();
      const former = (await databaseDecisionOn(b1))?.primary;
      const pages = await stage.startPages();
      const [reading, writing] = [await stage.startReads(), await stage.startWrites(stage.otherThan(lost))];
      const killedMs = performance.now();
      await lost.kill();
      const lostAtMs = Date.now();
      await eventually(
        'another node is the primary',
        async () => {
          const decision = await databaseDecisionOn(b1);
          return decision?.primary !== former && decision?.move === undefined;
        },
        { deadlineMs: moveMs, everyMs: 20 },
      );
      const tookMs = since(killedMs);
      await lost.start();
      expect(await stage.waitUntilReady()).not.toBe(lost);
      const [report, reads, paged] = [await writing.stop(), await reading.stop(), await pages.stop()];
      printFigure('the slowest write with a new connection took', paged.slowestMs);
      const refused = paged.failedAtMs.filter((ms) => ms > lostAtMs);
      expect(refused, 'new connections that failed after the power loss').toEqual([]);
      figure(`replaced in ${tookMs} ms; writes ${summaryOf(report)}; reads ${summaryOf(reads)}`);
      await stage.expectNothingLost(report);
      expect(reads.failedFirst, 'reads that failed').toBe(0);
    },
  );

  test('the replicas apply a long DELETE without a primary key: the promotion waits, and status says so', async () => {
    const lost = await stage.movePrimaryOffB1();
    const former = (await databaseDecisionOn(b1))?.primary;
    await queryServer(
      lost,
      'CREATE TABLE shop.log SELECT seq % 30 AS day, MD5(seq) FROM shop.seq_1_to_30000',
    );
    // A replica reads the whole table for each of these rows.
    await queryServer(lost, 'DELETE FROM shop.log WHERE day < 8');
    await lost.kill();
    const within = { deadlineMs: settleMs };
    const says = async (): Promise<boolean> =>
      (await b1.exec(['muster', 'db', 'status'], { reject: false })).stdout.includes('still has to apply');
    await eventually('status says what the replicas do', says, within);
    await eventually(
      'another node is the primary',
      async () => {
        const decision = await databaseDecisionOn(b1);
        return decision?.primary !== former && decision?.move === undefined;
      },
      within,
    );
    await lost.start();
    const primary = await stage.waitUntilReady();
    expect(await queryServer(primary, 'SELECT COUNT(*) AS n FROM shop.log')).toEqual([{ n: 22_000 }]);
  });

  test('the primary and a replica lose power: only a command promotes the last one', async () => {
    const lost = await stage.movePrimaryOffB1();
    const acker = stage.otherThan(lost);
    await acker.kill();
    await lost.kill();
    const risk = await waitForRisk(b1, 'primary-lost', { deadlineMs: moveMs });
    expect(risk.sentence).toContain('without your command');
    await Promise.all([acker.start(), lost.start()]);
    await stage.waitUntilReady();
  });
});

/** The delay of a replica in seconds, by its own rows. All machines of a lab have the same clock. */
const lagOn = async (machine: LabMachine): Promise<number> => {
  const statement =
    'SELECT TIMESTAMPDIFF(MICROSECOND, MAX(at), UTC_TIMESTAMP(6)) / 1000000 AS lag FROM muster.heartbeat';
  const [row] = await queryServer<{ lag: string }>(machine, statement);
  return Number(row?.lag);
};
