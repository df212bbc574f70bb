import { afterAll, beforeAll, expect, test } from 'vitest';
import { clientOf, install, waitUntilHealthy } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { joinAll } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';

const deadlineMs = 300_000;

/** Stops a prune while it has its lock: it cannot print to a pipe that is full. */
const stuckPrune =
  'export RESTIC_REPOSITORY=/var/lib/muster/shared/backups; ' +
  '{ head -c 65536 /dev/zero; until restic prune 2>/dev/null; do :; done; } | sleep infinity';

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
  const secret = `RESTIC_PASSWORD=${password}`;
  await machine.exec(['systemd-run', `--setenv=${secret}`, 'sh', '-c', stuckPrune]);
  const isLocked = async (): Promise<boolean> => {
    const { stderr } = await b1.exec(['env', secret, 'restic', '-r', target, 'snapshots'], { reject: false });
    const pid = new RegExp(`exclusively by PID (\\d+) on ${machine.name}`).exec(stderr)?.[1];
    if (pid === undefined) return false;
    // Until it prints, restic may still give up its lock.
    return (await machine.exec(['sh', '-c', `cat /proc/${pid}/task/*/wchan`])).stdout.includes('pipe_write');
  };
  await eventually(`${machine.name} has locked the backups`, isLocked, { deadlineMs, everyMs: 2_000 });
}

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
});

test('the machine removes its lock when it is back, and muster backup now waits for that', async () => {
  await other.start();
  const { stdout } = await b1.exec(['muster', 'backup', 'now'], { timeoutMs: deadlineMs });
  expect(stdout).toContain('complete');
});

test('a target that does not answer is named, and not the node that waits for it', async () => {
  await maker.exec(['mv', '/usr/bin/restic', '/usr/bin/restic.real']);
  await maker.writeFile('/usr/bin/restic', '#!/bin/sh\nexec sleep infinity');
  await maker.exec(['chmod', '755', '/usr/bin/restic']);
  const { stdout } = await muster(b1, 'backup', 'ls', '--json');
  expect(stdout).toContain('the target did not answer');
});
