import { afterAll, beforeAll, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { openBrowser } from '../../harness/browser.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { startLedger } from '../../harness/ledger.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster, signalService } from '../../harness/operator.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';
import { blogHost, certifyBlog, deployBlog, setUp } from '../../harness/wordpress.ts';

const settleMs = 300_000;

let lab: Lab;
let nodes: readonly LabMachine[];
let b1: LabMachine;
let b3: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  nodes = await clusterOf(lab, 3, { vip });
  [b1, b3] = [lab.machine('b1'), lab.machine('b3')];
  await deploySample(b1);
  const authority = await certifyBlog(b1);
  await deployBlog(b1);
  await using browser = await openBrowser({ hosts: { [blogHost]: vip }, authorities: [authority] });
  await setUp(await browser.page(), 'A drilled blog');
});

afterAll(async () => lab.close());

async function untilWhole(): Promise<void> {
  await waitForStatus(nodes, allHealthy(3), settleMs);
  await waitForCopies(b1, settleMs);
}

const drill = (on: LabMachine, ...words: string[]): ReturnType<LabMachine['exec']> =>
  on.exec(['muster', 'drill', '--yes', ...words], { reject: false, timeoutMs: settleMs });

/** Whether a machine reaches the agent of another one. */
async function reaches(from: LabMachine, { address }: LabMachine): Promise<boolean> {
  // A drill also drops the packets of open connections, so the limit is for the whole request.
  const asked = ['curl', '--insecure', '--max-time', '2', `https://${address}:7701/healthz`];
  return (await from.exec(asked, { reject: false })).exitCode === 0;
}

const hasDrillRules = async (machine: LabMachine): Promise<boolean> =>
  (await machine.exec(['nft', 'list', 'tables'])).stdout.includes('drill');

/** Waits for the rules, because a request on a busy host can fail without them. */
async function untilB3IsCutOff(drilling: ReturnType<typeof drill>): Promise<void> {
  let earlyEnd: string | undefined;
  void drilling.then(({ stdout, stderr }) => {
    earlyEnd = stdout + stderr;
  });
  const hasBegun = async (): Promise<boolean> => earlyEnd !== undefined || hasDrillRules(b3);
  await eventually('b3 has the rules of a drill', hasBegun, { deadlineMs: settleMs });
  expect(earlyEnd, 'the output of a drill that has ended too early').toBeUndefined();
  expect(await reaches(b1, b3)).toBe(false);
}

// b1 has the shared address and the primary at first. All nodes together have every role.
test.each([
  ['b1', 'b3'],
  ['b2', 'b3'],
  ['b3', 'b1'],
])('%s is drilled from %s: the sentence agrees with the ledger of a visitor', async (name, from) => {
  await untilWhole();
  const ledger = startLedger({ address: vip, host: sampleHost, entriesPerSecond: 5, uploadsPerSecond: 0 });
  const { stdout, stderr, exitCode } = await drill(
    lab.machine(from),
    name,
    '--seconds',
    '20',
    '--max-wait',
    '120',
  );
  const { longestPauseMs } = await ledger.stop();
  process.stderr.write(
    `      ${stdout}      the ledger's longest time without a write: ${Math.round(longestPauseMs)} ms\n`,
  );
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout).toMatch(
    new RegExp(`^${name} was off for \\d+ s: none of [1-9]\\d* writes lost, no session lost`),
  );
  expect(await ledger.lost()).toEqual([]);
  const blog = await b1.exec([
    'curl',
    '--insecure',
    '--resolve',
    `${blogHost}:443:${vip}`,
    `https://${blogHost}/`,
  ]);
  expect(blog.stdout).toContain('A drilled blog');
  expect((await muster(b1, 'app', 'ls')).stdout).not.toContain('drill');
});

test('the kernel ends a drill when the agents are frozen, and no second drill starts meanwhile', async () => {
  await untilWhole();
  const drilling = drill(b1, 'b3', '--seconds', '30', '--max-wait', '120');
  await untilB3IsCutOff(drilling);
  await signalService(b3, 'muster', 'STOP');
  expect(await drill(b1, 'b2')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/not drilled|not started/),
  });
  await eventually('b3 is back', () => reaches(b3, b1), { deadlineMs: settleMs });
  expect(await hasDrillRules(b3), 'the agent has not ended the drill').toBe(true);
  await signalService(b3, 'muster', 'CONT');
  await drilling;
});

test('an interrupt ends a drill, and removes its application', async () => {
  await untilWhole();
  const drilling = drill(b1, 'b3', '--seconds', '120', '--max-wait', '120');
  await untilB3IsCutOff(drilling);
  await b1.exec(['pkill', '--signal', 'INT', '--newest', '--full', 'drill --yes']);
  expect(await drilling).toMatchObject({ exitCode: 130 });
  expect((await muster(b1, 'app', 'ls')).stdout).not.toContain('drill');
  await eventually('the rules are gone', async () => !(await hasDrillRules(b3)), { deadlineMs: 30_000 });
});

// The last test: its drill is so short that the failover may begin only after its end.
test('a drill ends early when visitors wait longer than the limit', async () => {
  await untilWhole();
  await muster(b1, 'db', 'switchover', 'b3').catch(() => undefined);
  await untilWhole();
  const { stdout, exitCode } = await drill(b1, 'b3', '--seconds', '120', '--max-wait', '1');
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/b3 was off for \d\d? s: .*above the limit of 1 s/);
});
