import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { install } from '../../harness/cluster.ts';
import { printFigure } from '../../harness/figure.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';
import { startLedger } from '../../harness/ledger.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 300_000;
const entriesPerSecond = 10;

/** The changes are copied every 40 s. So two copies are made, and the machines fail just before the third. */
const writeMs = 115_000;

/** Installs an SSH server on `store`, to which root on all other machines has access. Returns the target for backups. */
async function offerSftp(store: LabMachine, clients: readonly LabMachine[]): Promise<string> {
  const add = (machine: LabMachine, name: string): Promise<unknown> =>
    machine.exec(['sh', '-c', `apt-get update && apt-get install -y --no-install-recommends ${name}`], {
      timeoutMs: settleMs,
    });
  await Promise.all([add(store, 'openssh-server'), ...clients.map((one) => add(one, 'openssh-client'))]);
  const hostKey = await store.readFile('/etc/ssh/ssh_host_ed25519_key.pub');
  const keys: string[] = [];
  for (const client of clients) {
    await client.writeFile('/root/.ssh/known_hosts', `${store.address} ${hostKey}`);
    await client.exec(['ssh-keygen', '-t', 'ed25519', '-N', '', '-f', '/root/.ssh/id_ed25519']);
    keys.push(await client.readFile('/root/.ssh/id_ed25519.pub'));
  }
  await store.writeFile('/root/.ssh/authorized_keys', keys.join(''));
  await store.exec(['systemctl', 'start', 'ssh']);
  return `sftp:root@${store.address}:/srv/backups`;
}

test('three machines are lost at once: three new ones serve the same site from a backup over SFTP', {
  timeout: 6 * settleMs,
}, async () => {
  await using lab = await openLab({ machines: 7 });
  const [b1, b4, fresh] = [lab.machine('b1'), lab.machine('b4'), lab.machines.slice(3, 6)];
  const target = await offerSftp(lab.machine('b7'), lab.machines.slice(0, 6));
  const lost = await clusterOf(lab, 3, { vip });
  await deploySample(b1);
  await waitForCopies(b1, settleMs);
  const site = { address: vip, host: sampleHost };
  const uploads = startLedger({ ...site, entriesPerSecond: 0, uploadsPerSecond: 1 });
  await muster(b1, 'settings', 'set', '--yes', `backup.target=${target}`);
  await uploads.stop();
  await muster(b1, 'backup', 'now');
  const { password } = JSON.parse((await muster(b1, 'backup', 'key', '--json')).stdout) as {
    password: string;
  };
  const rows = startLedger({ ...site, entriesPerSecond, uploadsPerSecond: 0 });
  await pause(writeMs);
  await Promise.all(lost.map((machine) => machine.kill()));
  await rows.stop();

  const begunMs = performance.now();
  await install(b4);
  await b4.exec(['env', `RESTIC_PASSWORD=${password}`, 'muster', 'restore', target, '--yes'], {
    timeoutMs: settleMs,
  });
  await joinAll(b4, fresh.slice(1));
  await waitForStatus(fresh, allHealthy(3), settleMs);
  await waitForCopies(b4, settleMs);
  printFigure('three new machines had the site after', performance.now() - begunMs);

  expect((await hostedPage(vip, sampleHost, '/')).status).toBe(200);
  expect([uploads.acknowledged('upload').length > 0, await uploads.lost()]).toEqual([true, []]);
  const numberOf = (name: string): number => Number(name.split('-').at(-1));
  const written = rows.acknowledged('entry').map(numberOf);
  const missing = (await rows.lost()).map(numberOf);
  printFigure(
    'the rows that were lost were written in the last',
    (missing.length / entriesPerSecond) * 1_000,
  );
  expect(missing.length).toBeLessThan(written.length);
  // Rows that are written at the same time may commit in another order.
  expect(Math.min(...missing)).toBeGreaterThan(Math.max(...written) - missing.length - 5 * entriesPerSecond);
});

test('the SFTP server loses power while restic waits for it: the backup ends with an error', async () => {
  await using lab = await openLab({ machines: 2 });
  const [b1, store] = [lab.machine('b1'), lab.machine('b2')];
  const target = await offerSftp(store, [b1]);
  await install(b1);
  await muster(b1, 'db', 'create', 'shop');
  const key = await store.readFile('/root/.ssh/authorized_keys');
  await store.writeFile('/root/.ssh/authorized_keys', `command="sleep infinity" ${key}`);
  await muster(b1, 'settings', 'set', '--yes', `backup.target=${target}`);
  const backup = b1.exec(['muster', 'backup', 'now'], { reject: false, timeoutMs: settleMs });
  const waits = (): Promise<unknown> => store.exec(['pgrep', '--full', '^sleep infinity']);
  await eventually('restic waits for the server', waits, { deadlineMs: settleMs });
  await store.kill();
  expect((await backup).stderr).toContain(`ssh root@${store.address}`);
});
