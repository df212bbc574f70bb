import { expect, test } from 'vitest';
import { filesPath } from '../../../../roles/model/storage.ts';
import { glusterdFolder, writtenPath } from '../../../../roles/storage/observed.ts';
import { writtenBricks } from '../../../../roles/storage/volume.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventually, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';

const uploads = '/var/lib/muster/shared/uploads';

/** Includes up to seven minutes in which a node waits for the end of the change. */
const settleMs = 600_000;

/** glusterd runs this hook before it starts a new brick. The hook holds the change until the test deletes it. */
const hookPath = `${glusterdFolder}/hooks/1/add-brick/pre/S00hold.sh`;
const heldPath = '/run/change-held';
const hook = `#!/bin/sh\ntouch ${heldPath}\nwhile [ -e ${hookPath} ]; do sleep 0.1; done\n`;

test('the first machine loses power while one copy of the files becomes three, and the cluster heals', async () => {
  await using lab = await openLab({ machines: 3 });
  const [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  await clusterOf(lab, 1);
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=1');
  await joinAll(b1, [b2, b3]);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  await b1.exec(['install', '-d', '-o', 'www-data', uploads]);
  await b1.exec(['cp', '/etc/hostname', uploads]);

  for (const machine of [b2, b3]) {
    await machine.writeFile(hookPath, hook);
    await machine.exec(['chmod', '0755', hookPath]);
  }
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=3');
  for (const machine of [b2, b3]) {
    await eventually(`${machine.name} has begun the change`, () => machine.exec(['test', '-e', heldPath]), {
      deadlineMs: settleMs,
    });
  }
  await b1.kill();
  for (const machine of [b2, b3]) {
    await machine.exec(['rm', hookPath]);
    expect(writtenBricks(await machine.readFile(writtenPath))).toHaveLength(1);
  }

  // As if GlusterFS had copied a file that was changed afterwards.
  await b3.writeFile(`${filesPath}/uploads/hostname`, 'out of date');
  await b1.start();
  await waitForCopies(b1, settleMs);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  for (const machine of lab.machines) {
    expect(await machine.readFile(`${filesPath}/uploads/hostname`)).toContain(b1.name);
  }
  expect((await b3.exec(['grep', '-rl', 'out of date', '/srv/muster'])).stdout).toContain('/former-');
});
