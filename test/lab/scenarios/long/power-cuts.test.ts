import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { DbCluster, moveMs, settleMs, summaryOf } from '../../harness/db-cluster.ts';
import { eventually, type LabMachine } from '../../harness/index.ts';
import { primaryOn } from '../../harness/primary.ts';

/** A power loss of such a machine also loses what its kernel has not written to disk. */
const emulated = { init: 'kernel', memBytes: 3 * 2 ** 30, cpus: 2 } as const;

/** With more, the emulated machine needs minutes to catch up. */
const rowsPerSecond = 20;

const cuts = Array.from({ length: 20 }, (_, index) => index + 1);

/**
 * Expected after each power cut:
 * - Another server replaces the primary without a command, and the application continues to write.
 * - The former primary follows the new one by itself.
 * - All three servers have every acknowledged row, also the one that lost its page cache.
 */
describe('the primary has its own kernel, and loses power with its page cache during writes', () => {
  let stage: DbCluster;
  let b2: LabMachine;

  beforeAll(async () => {
    stage = await DbCluster.open({ shape: { b2: emulated } });
    b2 = stage.lab.machine('b2');
  });

  afterAll(async () => stage.lab.close());

  afterEach(async () => stage.endLoads());

  test.each(cuts)('power cut %i: no acknowledged row is lost', async () => {
    // The move is refused whenever the emulated replica is late.
    const moved = (): Promise<LabMachine> => stage.movePrimary((machine) => machine === b2);
    await eventually('b2 is the primary', moved, { deadlineMs: settleMs, everyMs: 1_000 });
    const writing = await stage.startWrites(stage.b1, rowsPerSecond);
    expect(await primaryOn(stage.b1)).toBe(b2.name);
    await b2.kill();
    await eventually('another node is the primary', async () => (await primaryOn(stage.b1)) !== b2.name, {
      deadlineMs: moveMs,
    });
    const report = await writing.stop();
    await b2.start();
    expect(await stage.waitUntilReady()).not.toBe(b2);
    process.stderr.write(`power cut: ${summaryOf(report)}\n`);
    await stage.expectNothingLost(report);
  });
});
