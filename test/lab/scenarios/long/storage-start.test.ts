import { afterAll, beforeAll, expect, test } from 'vitest';
import { install, waitUntilHealthy } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { muster } from '../../harness/operator.ts';

const settleMs = 180_000;

let lab: Lab;
let b1: LabMachine;
let gsyncd: string;

beforeAll(async () => {
  lab = await openLab({ machines: 1 });
  b1 = lab.machine('b1');
  gsyncd = (await b1.exec(['find', '/usr/lib', '-path', '*/glusterfs/gsyncd'])).stdout.trim();
  await install(b1);
  await waitUntilHealthy(b1, settleMs);
  await muster(b1, 'settings', 'set', '--yes', 'storage.driver=gluster');
});

afterAll(async () => lab.close());

const hasGsyncd = async (): Promise<boolean> =>
  (await b1.exec(['test', '-e', gsyncd], { reject: false })).exitCode === 0;

const untilRenamed = (): Promise<unknown> =>
  eventually('gsyncd is renamed', async () => !(await hasGsyncd()), { deadlineMs: settleMs });

test('glusterd starts without its program for geo-replication, from the first time on', async () => {
  await eventually(
    'glusterd has started',
    async () => (await b1.exec(['systemctl', 'is-active', 'glusterd'], { reject: false })).exitCode === 0,
    { deadlineMs: settleMs },
  );
  const [, firstStart] = (await b1.readFile('/var/log/glusterfs/glusterd.log')).split('Started running');
  expect(firstStart).toContain('geo-replication module not installed');
  await waitUntilHealthy(b1, settleMs);
});

test('the program is renamed again if a power loss has undone the rename', async () => {
  await b1.exec(['mv', `${gsyncd}.muster-disabled`, gsyncd]);
  await untilRenamed();
});

test('an update of the package does not bring the program back', async () => {
  await b1.exec(['systemctl', 'stop', 'muster']);
  await b1.exec(['apt-get', 'update'], { timeoutMs: settleMs });
  await b1.exec(['apt-get', 'install', '--yes', '--reinstall', 'glusterfs-common'], { timeoutMs: settleMs });
  expect(await hasGsyncd()).toBe(false);
  await b1.exec(['systemctl', 'start', 'muster']);
  await waitUntilHealthy(b1, settleMs);
});

test('the uninstall gives the program its name back', async () => {
  await b1.exec(['muster', 'uninstall', '--yes', '--purge-data'], { timeoutMs: settleMs });
  expect(await hasGsyncd()).toBe(true);
  expect((await b1.exec(['dpkg-divert', '--list', gsyncd])).stdout).toBe('');
});
