import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandResult } from '../../core/run.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { installDeadlineMs, installFolder, statusOf } from '../../harness/cluster.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { putSlowPage, startVisitors, vip } from '../../harness/visitors.ts';
import { waitForVoters } from '../../harness/voters.ts';

const settleMs = 120_000;

/** A build that does not start is given up after three minutes. Then its node gets the previous one. */
const upgradeMs = 20 * 60_000;

const payload = `${installFolder}/dist/payload`;

/** Gives the payload a new version, and new checksums. */
const seal = `cd "$0" && echo "$1" >VERSION && find . -type f ! -name SHA256SUMS -printf '%P\\0' |
  sort -z | xargs -0 sha256sum >../sums && mv ../sums SHA256SUMS`;

/** The agent of this build starts only on b1. */
const startsOnlyOnFirst = `import { hostname as labHostname } from 'node:os';
if (process.argv[2] === 'agent' && labHostname() !== 'b1') {
  process.stderr.write('this build starts only on b1\\n');
  process.exit(1);
}
`;

/** Installs a new build on a machine, as an operator does. `begin`: code that its program runs first. */
async function installBuild(machine: LabMachine, version: string, begin = ''): Promise<void> {
  const program = `${payload}/muster.mjs`;
  await machine.writeFile(program, begin + (await machine.readFile(program)));
  await machine.exec(['sh', '-c', seal, payload, version]);
  await machine.exec([`${installFolder}/install.sh`], { timeoutMs: installDeadlineMs });
}

describe('upgrades of four nodes under load', () => {
  let lab: Lab;
  let four: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 4 });
    four = await clusterOf(lab, 4, { vip, limitTo: 'pages' });
    for (const machine of four) await putSlowPage(machine);
    // While voters are added, an upgrade refuses to begin.
    await waitForVoters(four, settleMs);
  });

  afterAll(async () => lab.close());

  /** Runs the command on b1 while visitors request pages. No request may fail. */
  async function upgrade(): Promise<CommandResult> {
    const load = startVisitors();
    const result = await lab
      .machine('b1')
      .exec(['muster', 'upgrade', '--yes'], { reject: false, timeoutMs: upgradeMs });
    await waitForStatus(four, allHealthy(4), settleMs);
    const seen = await load.stop();
    expect([seen.failed, seen.kinds], result.stderr).toEqual([0, {}]);
    return result;
  }

  const versions = (): Promise<string[]> =>
    Promise.all(four.map(async (machine) => (await statusOf(machine)).version));

  test('all nodes get the new build, and no request fails', async () => {
    await installBuild(lab.machine('b1'), 'lab-good');
    const { exitCode, stderr } = await upgrade();
    expect([exitCode, await versions()], stderr).toEqual([0, four.map(() => 'lab-good')]);
  });

  test('a build whose agent does not start is stopped at the first node, which goes back', async () => {
    await installBuild(lab.machine('b1'), 'lab-bad', startsOnlyOnFirst);
    const { exitCode, stderr } = await upgrade();
    expect([exitCode, await versions()], stderr).toEqual([
      1,
      ['lab-bad', 'lab-good', 'lab-good', 'lab-good'],
    ]);
    // The order depends on the roles that the nodes have got.
    const [first, second] = [...stderr.matchAll(/^(b\d) +new build/gm)].map(([, name]) => name);
    expect(stderr).toContain(`upgrade stops at ${first}`);
    expect(stderr).toContain('this build starts only on b1');
    expect(stderr).not.toContain(`${second}: `);
  });
});
