import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventsOf } from '../../harness/cluster.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, join, lineFor, runLine, tokenOn } from '../../harness/join.ts';
import { startLedger } from '../../harness/ledger.ts';
import { missingFiles, waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { SampleVisitors } from '../../harness/sample-visitors.ts';
import { vip } from '../../harness/visitors.ts';

/** Five machines copy databases and files from each other on two cores. */
const settleMs = 300_000;

/** A program that writes to the common files sees them here, on every web node. */
const mounted = '/var/lib/muster/shared';

/** A client loses about 4 MiB with each change of the volume. It starts again at 512 MiB. */
const tooMuchKib = 550 * 1_024;

describe('visitors upload files to all web nodes', () => {
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;
  let b3: LabMachine;
  let b4: LabMachine;
  let b5: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 5 });
    [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
    [b4, b5] = [lab.machine('b4'), lab.machine('b5')];
    await clusterOf(lab, 3, { vip });
    await deploySample(b1);
    await waitForCopies(b1, settleMs);
  });

  afterAll(async () => lab.close());

  test('a client that uses too much memory starts again: no upload and no page fails', async () => {
    const visitors = new SampleVisitors();
    const ledger = startLedger({ address: vip, host: sampleHost, entriesPerSecond: 0, uploadsPerSecond: 5 });
    const change = ['gluster', '--mode=script', 'volume', 'set', 'muster', 'performance.open-behind'];
    const sizes = ['ps', '--no-headers', '-C', 'glusterfs', '-o', 'rss='];
    await eventually(
      'the clients use too much memory',
      async () => {
        for (const value of ['off', 'on']) await b1.exec([...change, value]);
        const { stdout } = await b1.exec(sizes);
        return Math.max(...stdout.split('\n').map(Number)) > tooMuchKib || undefined;
      },
      { deadlineMs: settleMs },
    );
    for (const machine of [b1, b2, b3]) {
      await eventually(
        `the client of ${machine.name} starts again`,
        async () => (await eventsOf(machine)).some(({ id }) => id === 'web.shared-remounted') || undefined,
        { deadlineMs: settleMs },
      );
    }
    await waitForStatus([b1, b2, b3], allHealthy(3), settleMs);
    expect(await visitors.stop()).toEqual([]);
    expect((await ledger.stop()).kinds).toEqual({});
    expect(await missingFiles(b1, ledger, mounted)).toEqual([]);
  });

  test('a storage node is killed, returns, is replaced, and another is added: no upload is lost, and pages continue', async () => {
    const visitors = new SampleVisitors();
    const ledger = startLedger({ address: vip, host: sampleHost, entriesPerSecond: 0, uploadsPerSecond: 5 });
    const loseB3 = async (): Promise<void> => {
      visitors.beginLoss();
      await b3.kill();
      await visitors.endLoss([b1, b2], settleMs);
    };

    await loseB3();
    await b3.start();
    await waitForStatus([b1, b2, b3], allHealthy(3), settleMs);
    await waitForCopies(b1, settleMs);
    await hasAll(b3);

    const { lines } = await tokenOn(b1);
    await loseB3();
    const joined = await runLine(b4, `${await lineFor(b4, lines)} --replaces b3`);
    expect(joined.exitCode, joined.stdout + joined.stderr).toBe(0);
    await waitForStatus([b1, b2, b4], allHealthy(3), settleMs);

    await join(b5, { lines });
    await waitForStatus([b1, b2, b4, b5], allHealthy(4), settleMs);

    const failed = await visitors.stop();
    const errors = await muster(b1, 'logs', 'shop', '--since', '1h', '--grep', 'PHP message');
    expect.soft(failed, errors.stdout.slice(-5_000)).toEqual([]);
    const { acknowledged, kinds, slowestUploadMs } = await ledger.stop();
    process.stderr.write(`      ${acknowledged} uploads acknowledged, failed: ${JSON.stringify(kinds)}\n`);
    printFigure('uploads: the slowest upload took', slowestUploadMs);
    expect(acknowledged).toBeGreaterThan(0);
    for (const machine of [b1, b2, b4, b5]) expect(await missingFiles(machine, ledger, mounted)).toEqual([]);
    for (const machine of [b1, b2, b4]) await hasAll(machine);

    /** Waits until a storage node's own copy has every upload that was acknowledged so far. */
    async function hasAll(machine: LabMachine): Promise<void> {
      const before = ledger.acknowledged('upload');
      await eventually(
        `the copy on ${machine.name} is complete`,
        async () => {
          const missing = new Set(await missingFiles(machine, ledger));
          const lacking = before.find((upload) => missing.has(upload));
          if (lacking !== undefined) throw new Error(`${missing.size} are missing, for example ${lacking}`);
          return true;
        },
        { deadlineMs: settleMs },
      );
    }
  });
});
