import { afterAll, beforeAll, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { waitForRisk } from '../../harness/cluster.ts';
import { startWriting } from '../../harness/file-ledger.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 180_000;
const uploads = '/var/lib/muster/shared/uploads';

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;
let b4: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 4 });
  [b1, b2, b4] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b4')];
  await clusterOf(lab, 3, { vip });
  await waitForCopies(b1, settleMs);
  await joinAll(b1, [b4]);
  await waitForStatus(lab.machines, allHealthy(4), settleMs);
  await b1.exec(['install', '-d', '-o', 'www-data', uploads]);
});

afterAll(async () => lab.close());

// The first node also manages the volume, and is the database primary.
test('the first node is removed after its data disk has failed, and another node gets its copy of the files', async () => {
  const writing = await startWriting(b2, uploads);
  await b1.exec(['xfs_io', '-x', '-c', 'shutdown', '/srv']);
  await waitForRisk(b2, 'disk-failing', { deadlineMs: settleMs });
  await waitForRisk(b2, 'copies-behind', { deadlineMs: settleMs });
  await writing.stop();
  await muster(b2, 'db', 'switchover', 'b2');

  await b2.exec(['muster', 'node', 'rm', '--yes', 'b1'], { timeoutMs: settleMs });
  await waitForStatus(lab.machines.slice(1), allHealthy(3), settleMs);
  await waitForCopies(b2, settleMs);
  expect(await writing.count()).toBeGreaterThan(0);
  expect(await writing.missing(b4, '/srv/muster/files')).toEqual([]);
});
