import { expect, it } from 'vitest';
import { DiskProbe } from '../../../../agent/host/disk-probe.ts';
import { FakeCommands } from '../../../support/fake-commands.ts';

const space = [
  'File               Avail 1M-blocks Mounted on',
  '/var/lib/muster     5000     20480 /',
  '/var/log            5000     20480 /',
  '/var/lib/mysql         3      4096 /var/lib/mysql',
  '',
].join('\n');
const folders = ['/var/lib/muster', '/var/log', '/var/lib/mysql', '/srv/muster'];

it('writes once to each disk, and leaves out folders that do not exist', async () => {
  const commands = new FakeCommands({ df: { exitCode: 1, stdout: space }, dd: {}, rm: {} });
  const disks = await new DiskProbe(commands).look(folders);
  const root = { on: '/', state: 'ok', freeMiB: 5_000, sizeMiB: 20_480 };
  expect(Object.fromEntries(disks)).toEqual({
    '/var/lib/muster': root,
    '/var/log': root,
    '/var/lib/mysql': { on: '/var/lib/mysql', state: 'full', freeMiB: 3, sizeMiB: 4_096 },
  });
  expect(commands.lines.filter((line) => line.startsWith('dd'))).toHaveLength(2);
});

it('measures how long the disk takes to store a write', async () => {
  const stderr = '1+0 records out\n4096 bytes (4.1 kB, 4.0 KiB) copied, 0.0005 s, 6.8 MB/s\n';
  const commands = new FakeCommands({ df: { stdout: space }, dd: { stderr }, rm: {} });
  const disks = await new DiskProbe(commands).look(['/var/log']);
  expect(disks.get('/var/log')).toMatchObject({ state: 'ok', syncMs: 0.5 });
});

it.each([
  ['Read-only file system', 'read-only'],
  ['No space left on device', 'full'],
  ['Input/output error', 'failing'],
])('reports "%s" as %s', async (why, state) => {
  const stderr = `dd: failed to open '/var/log/.muster-probe': ${why}\n`;
  const commands = new FakeCommands({ df: { stdout: space }, dd: { exitCode: 1, stderr }, rm: {} });
  const disks = await new DiskProbe(commands).look(['/var/log']);
  expect(disks.get('/var/log')?.state).toBe(state);
});

it('reports a disk as silent if the programs have to be ended, with the last known space', async () => {
  const commands = new FakeCommands({ df: { stdout: space }, dd: {}, rm: {} });
  const probe = new DiskProbe(commands);
  await probe.look(['/var/log']);
  const hang = (): never => {
    throw new Error('it did not end within 5 s');
  };
  commands.script('df', hang);
  commands.script('dd', hang);
  const root = { on: '/', state: 'silent', freeMiB: 5_000, sizeMiB: 20_480 };
  expect((await probe.look(['/var/log'])).get('/var/log')).toEqual(root);
});

it('reports a file system that was shut down, although df no longer lists it', async () => {
  const before = new FakeCommands({ df: { stdout: space }, dd: {} });
  const broken = { exitCode: 1, stderr: 'df: /var/log: Input/output error\n' };
  let commands = before;
  const probe = new DiskProbe({ run: (argv, options) => commands.run(argv, options) });
  await probe.look(['/var/log']);
  commands = new FakeCommands({ df: broken, dd: broken });

  expect((await probe.look(['/var/log'])).get('/var/log')?.state).toBe('failing');
});
