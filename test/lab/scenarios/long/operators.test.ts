import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { paths } from '../../../../roles/model/paths.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { openProbe, pageArrives } from '../../harness/probe.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 180_000;
const page = `http://${vip}/`;

describe('root on one of three machines is no operator', () => {
  let lab: Lab;
  let three: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    three = await clusterOf(lab, 3, { vip });
    await waitForStatus(three, allHealthy(3), settleMs);
  });

  afterAll(async () => lab.close());

  /** Changes a setting on a machine. Returns the exit code and the errors. */
  async function setWorkers(machine: LabMachine, count: number): Promise<readonly [number, string]> {
    const words = ['muster', 'settings', 'set', '--yes', `web.workers=${String(count)}`];
    const { exitCode, stderr } = await machine.exec(words, { reject: false });
    return [exitCode, stderr];
  }

  test('its commands are refused at once, pages continue, and the right can be given back', async () => {
    const [b1, b3] = [lab.machine('b1'), lab.machine('b3')];
    const probe = openProbe(page);
    await muster(b1, 'operator', 'rm', 'b3');
    const [exitCode, stderr] = await setWorkers(b3, 4);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('not-allowed')]);
    expect((await b3.exec(['muster', 'operator', 'add', 'b3'], { reject: false })).exitCode).toBe(1);
    expect((await setWorkers(b1, 5))[0]).toBe(0);
    await waitForStatus(three, allHealthy(3), settleMs);
    expect(await pageArrives(page)).toBe(true);
    printFigure('operators: longest time without a page', await probe.stop());
    await muster(b1, 'operator', 'add', 'b3');
    expect((await setWorkers(b3, 6))[0]).toBe(0);
  });
});

describe('root on the second of two machines is no operator', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await openLab({ machines: 2 });
    await clusterOf(lab, 2, { vip });
  });

  afterAll(async () => lab.close());

  test('the authority is replaced, because that machine had its key', async () => {
    const [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
    const former = await b2.readFile(paths.authority);
    await muster(b1, 'operator', 'rm', 'b2');
    await eventually(
      'both machines refuse the former authority',
      async () => {
        const accepted = await Promise.all([b1, b2].map((machine) => machine.readFile(paths.authority)));
        return accepted.every((certificates) => !certificates.includes(former.trim()));
      },
      { deadlineMs: settleMs },
    );
    await waitForStatus(lab.machines, allHealthy(2), settleMs);
  });
});
