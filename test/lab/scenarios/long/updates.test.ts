import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandResult } from '../../core/run.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { publishUpdates } from '../../harness/package-updates.ts';
import { withReboots } from '../../harness/reboots.ts';
import { putSlowPage, startVisitors, vip, workersForVisitors } from '../../harness/visitors.ts';
import { waitForVoters } from '../../harness/voters.ts';

const settleMs = 120_000;
const upgradeMs = 20 * 60_000;

/** The upgrade of the next node begins when the cluster has been healthy for 20 s. */
const leastApartS = 20;

/** By default, unattended-upgrades installs only packages of Debian. */
const anySource = 'Unattended-Upgrade::Origins-Pattern:: "site=";\n';

/** The least number of moments at which all these requests were open. */
function momentsIn(requests: readonly { readonly atMs: number; readonly tookMs: number }[]): number {
  let [moments, lastMs] = [0, -1];
  const ends = requests.map(({ atMs, tookMs }) => ({ atMs, endMs: atMs + tookMs }));
  for (const { atMs, endMs } of ends.toSorted((one, other) => one.endMs - other.endMs)) {
    if (atMs > lastMs) [moments, lastMs] = [moments + 1, endMs];
  }
  return moments;
}

const versionOf = async (machine: LabMachine, name: string): Promise<string> =>
  (await machine.exec(['dpkg-query', '--show', '--showformat=${Version}', name])).stdout;

/** When HAProxy was last updated, in seconds. */
async function updatedAt(machine: LabMachine): Promise<number> {
  const log = await machine.readFile('/var/log/dpkg.log');
  const [time = ''] = log.match(/^\S+ \S+(?= status installed haproxy:)/gm)?.slice(-1) ?? [];
  return Date.parse(time) / 1_000;
}

describe("Debian's updates on three nodes under load", () => {
  let lab: Lab;
  let three: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    three = await clusterOf(lab, 3, { vip, limitTo: 'pages', phpWorkers: workersForVisitors });
    for (const machine of three) await putSlowPage(machine);
    await waitForVoters(three, settleMs);
  });

  afterAll(async () => lab.close());

  const publishOnAll = async (suffix: string, ...names: string[]): Promise<void> => {
    for (const machine of three) await publishUpdates(machine, suffix, names);
  };

  const expectUpdated = async (suffix: string): Promise<void> => {
    for (const machine of three) {
      expect(await versionOf(machine, 'haproxy')).toMatch(suffix);
      await eventually(
        `no service of ${machine.name} runs the former HAProxy`,
        async () => {
          const { stdout } = await machine.exec(['sh', '-c', 'ls -l /proc/[0-9]*/exe'], { reject: false });
          return !stdout.includes('haproxy (deleted)');
        },
        { deadlineMs: settleMs },
      );
    }
    const times = (await Promise.all(three.map(updatedAt))).sort((one, other) => one - other);
    for (const [index, time] of times.slice(1).entries())
      expect(time - (times[index] ?? 0)).toBeGreaterThanOrEqual(leastApartS);
  };

  /**
   * Does something while visitors request pages. Only requests may fail that are open while the shared address moves. Each
   * of the two balancers gives it up at most once.
   */
  async function underLoad<Result>(work: () => Promise<Result>): Promise<Result> {
    const load = startVisitors();
    const result = await work();
    await waitForStatus(three, allHealthy(3), settleMs);
    const { failures, sent } = await load.stop();
    process.stderr.write(`      ${String(failures.length)} of ${String(sent)} requests failed\n`);
    expect(momentsIn(failures), JSON.stringify(failures)).toBeLessThanOrEqual(2);
    return result;
  }

  const upgrade = (option: string): Promise<CommandResult> =>
    lab.machine('b1').exec(['muster', 'upgrade', option, '--yes'], { reject: false, timeoutMs: upgradeMs });

  test('muster upgrade --packages installs a new HAProxy, and pages are served', async () => {
    await publishOnAll('+lab1', 'haproxy');
    const { exitCode, stderr } = await underLoad(() => upgrade('--packages'));
    expect(exitCode, stderr).toBe(0);
    await expectUpdated('+lab1');
  });

  test('muster upgrade --reboot reboots the other nodes, and pages are served', async () => {
    const { result, started } = await underLoad(() => withReboots(three, () => upgrade('--reboot')));
    expect([result.exitCode, started.toSorted()], result.stderr).toEqual([0, ['b2', 'b3']]);
  });

  test('unattended-upgrades leaves out the packages of muster', async () => {
    const b2 = lab.machine('b2');
    await publishOnAll('+lab2', 'haproxy', 'media-types');
    await b2.exec(['apt-get', 'install', '-qq', '--no-install-recommends', 'unattended-upgrades'], {
      timeoutMs: upgradeMs,
    });
    await b2.writeFile('/etc/apt/apt.conf.d/99-any-source', anySource);
    await eventually(
      'muster has written its file',
      async () =>
        (await b2.exec(['test', '-e', '/etc/apt/apt.conf.d/60muster'], { reject: false })).exitCode === 0,
      { deadlineMs: settleMs },
    );
    const { stdout, stderr } = await b2.exec(['unattended-upgrade', '--dry-run', '--verbose'], {
      timeoutMs: upgradeMs,
    });
    const upgraded = /^Packages that will be upgraded: (.*)$/m.exec(stdout + stderr)?.[1]?.split(' ');
    expect(upgraded, stdout + stderr).toContain('media-types');
    expect(upgraded).not.toContain('haproxy');
  });

  test('when the window opens, all nodes get the update by themselves, and pages are served', async () => {
    await underLoad(async () => {
      await muster(lab.machine('b1'), 'settings', 'set', '--yes', 'updates.window=00:00-00:00');
      await eventually(
        'all nodes have the update',
        async () =>
          (await Promise.all(three.map((machine) => versionOf(machine, 'haproxy')))).every((version) =>
            version.endsWith('+lab2'),
          ),
        { deadlineMs: upgradeMs },
      );
    });
    await expectUpdated('+lab2');
  });
});
