import { basename } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventsOf } from '../../harness/cluster.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';

// A machine without power closes no connection. Clients wait for its brick, and the other bricks keep the locks of its client.
// GlusterFS takes locks for every write, also if the program takes none. Each waiting request keeps a PHP worker busy.

const patient = { deadlineMs: 300_000 };
/** With GlusterFS's default options, the kernel ends the connections after 38 to 42 s. */
const beforeDefaults = { deadlineMs: 18_000 };
const shared = '/var/lib/muster/shared';

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;
let b3: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  await clusterOf(lab, 3);
  [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  await waitForCopies(b1, patient.deadlineMs);
});

afterAll(async () => lab.close());

async function heal(): Promise<void> {
  if ((await b3.state()) === 'off') await b3.start();
  await waitForStatus([b1, b2, b3], allHealthy(3), patient.deadlineMs);
  await waitForCopies(b1, patient.deadlineMs);
}

/** Cuts the power of b3, and prints how long b1 then needs to add a line to a file. b2 must see the line. */
async function writeAfterLoss(file: string, figure: string): Promise<void> {
  await b3.kill();
  const killedMs = performance.now();
  const done = `/run/${basename(file)}-written`;
  await b1.exec(['systemd-run', 'sh', '-c', `echo after >> ${file} && sync ${file} && touch ${done}`]);
  await eventually('b1 has written', () => b1.exec(['test', '-e', done]), beforeDefaults);
  printFigure(figure, performance.now() - killedMs);
  await eventually('b2 sees the line', () => b2.exec(['grep', '--quiet', 'after', file]), patient);
}

test('a storage node loses power: the others write without its copy', async () => {
  onTestFinished(heal);
  await writeAfterLoss(`${shared}/new`, 'storage-silence: a new file waited for');
});

test('a node loses power while it writes to a log: the others continue this log', async () => {
  onTestFinished(heal);
  const log = `${shared}/log`;
  await b3.exec(['systemd-run', 'sh', '-c', `while :; do echo before; sleep 0.05; done >> ${log}`]);
  await eventually('b3 writes', () => b1.exec(['grep', '--quiet', 'before', log]), patient);
  await writeAfterLoss(log, 'storage-silence: the log of a lost node waited for');
});

test('a node whose programs get no CPU time keeps its locks', async () => {
  const file = `${shared}/locked`;
  const isFree = async (...how: string[]): Promise<boolean> =>
    (await b1.exec(['flock', ...how, file, 'true'], { reject: false })).exitCode === 0;
  await b3.exec(['systemd-run', '--unit=locker', 'flock', file, 'sleep', 'infinity']);
  await eventually('b3 has locked the file', async () => !(await isFree('--nonblock')), patient);
  await b3.freeze();
  try {
    expect(await isFree('--wait=20')).toBe(false);
  } finally {
    await b3.thaw();
  }
  await b3.exec(['systemctl', 'stop', 'locker']);
  await eventually('the file is free', () => isFree('--nonblock'), patient);
});

test('a client stays without its connection to one brick: only this client starts again', async () => {
  const remounts = async (machine: LabMachine): Promise<string[]> =>
    (await eventsOf(machine))
      .filter(({ id }) => id === 'web.shared-remounted')
      .map(({ sentence }) => sentence);
  // GlusterFS gives up a brick only in a rare race. These rules have the same effect until they are removed.
  const rules = `table inet lost { chain out { type filter hook output priority 0;
    ip daddr ${b3.address} tcp dport 49152-49154 reject with tcp reset; }; }`;
  await b2.exec(['nft', '--file', '-'], { input: rules });
  await eventually('b2 has mounted the files again', async () => (await remounts(b2)).length > 0, patient);
  await b2.exec(['nft', 'delete', 'table', 'inet', 'lost']);
  await heal();
  expect(await Promise.all([b1, b2, b3].map(remounts))).toEqual([
    [],
    [expect.stringContaining('does not connect to the copy on b3')],
    [],
  ]);
});
