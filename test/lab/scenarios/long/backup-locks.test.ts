import { afterAll, beforeAll, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { clientOf, install, statusOf, waitForRisk, waitUntilHealthy } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { joinAll } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster, signalService } from '../../harness/operator.ts';

const deadlineMs = 300_000;

/** restic takes the same lock as for a prune. Then it opens the pipe, and waits for a password that never comes. */
const holdLock = `mkfifo /run/never
{ touch /run/locked; sleep infinity; } > /run/never &
until restic key passwd --new-password-file /run/never; do :; done`;

let lab: Lab;
let b1: LabMachine;
/** The node that makes the backups, and the other replica. */
let maker: LabMachine;
let other: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  b1 = lab.machine('b1');
  await install(b1);
  await joinAll(b1, lab.machines.slice(1));
  await waitUntilHealthy(b1, deadlineMs);
  await waitForCopies(b1, deadlineMs);
  await muster(b1, 'db', 'create', 'shop');
  await b1.exec(['muster', 'backup', 'now'], { timeoutMs: deadlineMs });
  maker = lab.machine((await (await clientOf(b1)).backups()).node);
  other = lab.machine(maker.name === 'b2' ? 'b3' : 'b2');
});

afterAll(async () => lab.close());

async function lockOn(machine: LabMachine): Promise<void> {
  const { password, target } = await (await clientOf(b1)).backupKey();
  const variables = [`--setenv=RESTIC_REPOSITORY=${target}`, `--setenv=RESTIC_PASSWORD=${password}`];
  await machine.exec(['rm', '-f', '/run/never', '/run/locked']);
  await machine.exec([
    'systemd-run',
    '--unit=lock',
    '--collect',
    '-p',
    'KillSignal=SIGINT',
    ...variables,
    'sh',
    '-c',
    holdLock,
  ]);
  await eventually('restic has its lock', () => machine.exec(['test', '-e', '/run/locked']), { deadlineMs });
}

test('the backups go on when a node loses the common files while it has locked them', async () => {
  await lockOn(other);
  await muster(b1, 'role', 'forbid', other.name, 'web');
  try {
    const { stdout } = await b1.exec(['muster', 'backup', 'now'], { timeoutMs: deadlineMs });
    expect(stdout).toContain('complete');
  } finally {
    await other.exec(['sh', '-c', 'systemctl kill --signal=KILL lock; systemctl stop lock; true']);
    await muster(b1, 'role', 'auto', other.name, 'web');
    await waitForStatus(lab.machines, allHealthy(3), deadlineMs);
  }
});

test('a database is restored while a machine without power has locked the backups', async () => {
  await lockOn(other);
  await other.kill();
  await maker.writeFile('/var/lib/muster/shared/after-the-pause', '');
  const isListed = async (): Promise<boolean> => (await (await clientOf(b1)).backups()).trouble === undefined;
  await eventually('the common files answer again', isListed, { deadlineMs });
  const { stdout } = await b1.exec(['muster', 'db', 'restore', 'shop', '--to', new Date().toISOString()], {
    timeoutMs: deadlineMs,
  });
  expect(stdout).toContain('beside the live database');
  const { password, target } = await (await clientOf(b1)).backupKey();
  const listing = b1.exec(['env', `RESTIC_PASSWORD=${password}`, 'restic', '-r', target, 'snapshots']);
  await expect(listing).rejects.toThrow('locked exclusively');
});

test('the machine removes its lock when it is back, and muster backup now waits for that', async () => {
  await other.start();
  const { stdout } = await b1.exec(['muster', 'backup', 'now'], { timeoutMs: deadlineMs });
  expect(stdout).toContain('complete');
});

test('muster backup now gets its result although the agent that does the work is silent for a moment', async () => {
  await waitUntilHealthy(b1, deadlineMs);
  const client = await clientOf(b1);
  await lockOn(other);
  await b1.exec([
    'systemd-run',
    '--unit=now',
    '-p',
    'StandardOutput=file:/run/said',
    'muster',
    'backup',
    'now',
  ]);
  await eventually(
    'the backup waits for the lock',
    async () => (await client.backups()).task?.state === 'running',
    { deadlineMs },
  );
  // The command pauses too. A question that it sent before the agent counts as silent would just wait.
  await signalService(b1, 'now', 'STOP');
  await client.backups();
  await signalService(maker, 'muster', 'STOP');
  await eventually(
    'b1 notices it',
    async () => (await statusOf(b1)).nodes.some(({ verdict }) => verdict === 'unmanaged'),
    { deadlineMs },
  );
  await signalService(b1, 'now', 'CONT');
  expect((await client.backups()).node).toBe(other.name);
  await signalService(maker, 'muster', 'CONT');
  await other.exec(['systemctl', 'stop', '--no-block', 'lock']);
  await eventually('the command ends', async () => /complete|next/.test(await b1.readFile('/run/said')), {
    deadlineMs,
  });
  expect(await b1.readFile('/run/said')).toContain('the backup is complete');
});

test('muster backup now says that the target has become read-only', async () => {
  const onAll = (script: string): Promise<unknown> =>
    Promise.all(lab.machines.map((machine) => machine.exec(['sh', '-c', script])));
  const backUp = (): Promise<unknown> => b1.exec(['muster', 'backup', 'now'], { timeoutMs: deadlineMs });
  await onAll('mkdir /mnt/backups; mount -t tmpfs none /mnt/backups');
  await muster(b1, 'settings', 'set', '--yes', 'backup.target=/mnt/backups');
  await eventually('the target is in use', () => maker.exec(['test', '-d', '/mnt/backups/locks']), {
    deadlineMs,
  });
  await backUp();
  await onAll('mount --bind -o ro /mnt/backups /mnt/backups');
  await expect(backUp()).rejects.toThrow('read-only file system');
  await onAll('umount --lazy /mnt/backups');
  await backUp();
  await eventually(
    'the backups work again',
    async () => !(await statusOf(b1)).risks.some(({ code }) => code === 'backup-failed'),
    { deadlineMs },
  );
});

test('a target that does not answer is named, and not the node that waits for it', async () => {
  await maker.exec(['mv', '/usr/bin/restic', '/usr/bin/restic.real']);
  await maker.writeFile('/usr/bin/restic', '#!/bin/sh\nexec sleep infinity');
  await maker.exec(['chmod', '755', '/usr/bin/restic']);
  const { stdout } = await muster(b1, 'backup', 'ls', '--json');
  expect(stdout).toContain('the target did not answer');
});

test('muster status shows a copy that never ends', async () => {
  const risk = await waitForRisk(b1, 'backup-failed', { deadlineMs: 2 * deadlineMs, everyMs: 5_000 });
  expect(risk.sentence).toContain('the target is slow or does not answer');
});
