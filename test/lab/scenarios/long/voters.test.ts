import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventsOf } from '../../harness/cluster.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, join, tokenOn } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster, powerOn } from '../../harness/operator.ts';
import { replacePrimary } from '../../harness/primary.ts';
import { deploySample } from '../../harness/sample.ts';
import { votersOn, waitForVoters } from '../../harness/voters.ts';

const settleMs = 180_000;
/** An election of etcd takes 2-4 s. A command that was sent before it can fail after 5 s, and is then repeated. */
const decideMs = 30_000;

describe('the only voter of two machines', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    await clusterOf(lab, 2);
  });

  afterAll(async () => lab.close());

  test('no command fails while a third machine joins, although etcd restarts to accept other voters', async () => {
    const [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
    // As on a slow disk. Otherwise the restart may fit between two commands.
    const slowStart = '[Service]\nExecStartPre=/bin/sleep 5\n';
    await b1.writeFile('/etc/systemd/system/muster-etcd.service.d/slow.conf', slowStart);
    await b1.exec(['systemctl', 'daemon-reload']);
    const grown = new AbortController();
    const failuresOn = async (node: LabMachine): Promise<readonly string[]> => {
      const failures: string[] = [];
      while (!grown.signal.aborted) {
        const { exitCode, stderr } = await node.exec(['muster', 'token', 'create'], { reject: false });
        if (exitCode !== 0) failures.push(`${node.name}: ${stderr}`);
      }
      return failures;
    };
    const failures = Promise.all([b1, b2].map(failuresOn));
    try {
      await join(lab.machine('b3'), await tokenOn(b1));
      await waitForVoters(lab.machines, settleMs);
    } finally {
      grown.abort();
    }
    expect((await failures).flat()).toEqual([]);
  });
});

describe('the voters of three machines', () => {
  let lab: Lab;
  let three: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    three = await clusterOf(lab, 3);
  });

  afterAll(async () => lab.close());

  beforeEach(async () => {
    await powerOn(three);
    await waitForStatus(three, allHealthy(3), settleMs);
    await waitForVoters(three, settleMs);
  });

  /** Repeats a command until it succeeds, and returns how long this took. */
  async function decided(node: LabMachine, ...words: string[]): Promise<number> {
    const startedMs = performance.now();
    await eventually(`muster ${words.join(' ')}`, async () => (await muster(node, ...words)).exitCode === 0, {
      deadlineMs: decideMs,
    });
    return performance.now() - startedMs;
  }

  test('the first machine loses power: another database is promoted, and an application is deployed', async () => {
    const [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
    // A first deploy needs the common files, and at first only b1 has them.
    await waitForCopies(b1, settleMs);
    await b1.kill();
    printFigure(
      'voters: a setting is changed',
      await decided(b2, 'settings', 'set', '--yes', 'web.workers=4'),
    );
    await replacePrimary(b2, [b1], settleMs);
    await deploySample(b2);
    await b1.start();
    await waitForStatus(three, allHealthy(3), settleMs);
    expect(await votersOn(b1)).toEqual(['b1', 'b2', 'b3']);
  });

  test('a voter loses the folder of etcd: it becomes a voter again', async () => {
    const b3 = lab.machine('b3');
    // The agent would start etcd again at once.
    await b3.exec(['systemctl', 'stop', 'muster']);
    await b3.exec(['systemctl', 'stop', 'muster-etcd']);
    await b3.exec(['rm', '-r', '/var/lib/muster/etcd']);
    await b3.exec(['systemctl', 'start', 'muster']);
    // The leader reports both changes.
    const returned = async (): Promise<boolean> =>
      (await Promise.all(three.map(eventsOf))).some((events) => {
        const ids = events.map(({ id }) => id);
        const left = ids.lastIndexOf('voters.removed');
        return left !== -1 && ids.lastIndexOf('voters.promoted') > left;
      });
    await eventually('b3 has left and returned', returned, { deadlineMs: settleMs });
    await eventually('b3 is a voter', async () => (await votersOn(b3)).includes('b3'), {
      deadlineMs: settleMs,
    });
    const ids = (await eventsOf(b3)).map(({ id }) => id);
    expect(ids).not.toContain('decisions.store-filled');
  });
});
