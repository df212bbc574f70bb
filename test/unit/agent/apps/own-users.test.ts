import { beforeEach, describe, expect, it } from 'vitest';
import { OwnUsers } from '../../../../agent/apps/own-users.ts';
import { userIds } from '../../../../roles/model/application-user.ts';
import { mountStatus } from '../../../../roles/model/mount.ts';
import { paths } from '../../../../roles/model/paths.ts';
import type { View } from '../../../../roles/model/view.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeCommands } from '../../../support/fake-commands.ts';
import { FakeFiles } from '../../../support/fake-files.ts';
import { FakeQuestions } from '../../../support/fake-questions.ts';
import { saying } from '../../../support/sample-application.ts';
import { nodeOf, viewOf } from '../../../support/sketches.ts';

const id = userIds.first;
const account = '/var/lib/muster/apps/shop/account';
const since = '2026-01-01T12:00:00.000Z';
const web = nodeOf({ ordinal: 1, roles: ['web'] });
const view: View = {
  ...viewOf({ ordinal: 1 }),
  nodes: [saying(web, { has: [], stage: 'group' })],
  storage: { driver: 'local', bricks: [], since, epoch: 1 },
  applicationUsers: { shop: id },
};

let clock: FakeClock;
let files: FakeFiles;
let commands: FakeCommands;
let users: OwnUsers;

beforeEach(() => {
  clock = new FakeClock();
  files = new FakeFiles({ '/etc/passwd': 'root:x:0:0:root:/root:/bin/bash\n', '/etc/group': 'root:x:0:\n' });
  commands = new FakeCommands({
    '/usr/sbin/groupadd': {},
    '/usr/sbin/useradd': {},
    '/usr/bin/stat': { exitCode: 1, stderr: 'stat: cannot statx: No such file or directory' },
    '/usr/bin/setpriv': {},
    '/usr/bin/chmod': {},
    '/usr/bin/chgrp': {},
  });
  const questions = new FakeQuestions();
  const text = JSON.stringify({ source: '/dev/vda1', type: 'xfs' });
  questions.answers.set(`mount ${paths.shared}`, { ok: true, status: mountStatus.answers, text });
  const journal = { tell: async () => undefined };
  const { signal } = new AbortController();
  users = new OwnUsers({ clock, files, commands, questions, journal, signal });
});

describe('the user of an application', () => {
  it('is made once, with the decided id', async () => {
    expect(await users.keep(view, 'shop')).toBe(true);
    expect(files.text(account)).toBe('user\n');
    expect(commands.lines[0]).toBe(`/usr/sbin/groupadd --system --gid ${String(id)} app-shop`);
    expect(commands.lines[1]).toMatch(`/usr/sbin/useradd --system --gid ${String(id)} --uid ${String(id)} `);
    expect(files.directories.get('/var/lib/muster/apps/shop')).toEqual({
      mode: 0o550,
      owner: 'www-data:app-shop',
    });

    expect(await users.keep(view, 'shop')).toBe(false);
    const before = commands.calls.length;
    expect(await users.keep(view, 'shop')).toBe(false);
    expect(commands.calls).toHaveLength(before);
  });

  it('is not made before its id is decided', async () => {
    const { applicationUsers: _undecided, ...older } = view;
    expect(await users.keep(older, 'shop')).toBe(false);
    expect(commands.calls).toEqual([]);
  });

  it('is refused if another user has its id', async () => {
    files.put('/etc/passwd', `ann:x:${String(id)}:${String(id)}::/home/ann:/bin/sh\n`);
    await expect(users.keep(view, 'shop')).rejects.toMatchObject({ code: 'not-allowed' });
  });

  it('does not run the application while its files are not known', async () => {
    commands.script('/usr/bin/stat', { exitCode: 1, stderr: 'stat: Transport endpoint is not connected' });
    expect(await users.keep(view, 'shop')).toBe(false);
    expect(files.text(account)).toBeUndefined();
  });

  it('runs the application if another node is still making its folder', async () => {
    commands.script('/usr/bin/stat', { stdout: '0 500\n' });
    await users.keep(view, 'shop');
    expect(files.text(account)).toBe('user\n');
  });

  it('can use files of www-data before it owns them', async () => {
    files.put(account, 'group\n');
    commands.script('/usr/bin/stat', { stdout: '33 750\n' });
    expect(await users.keep(view, 'shop')).toBe(false);
    await users.ended();

    const changes = commands.lines.slice(commands.lines.findIndex((line) => line.includes('/usr/bin/find')));
    expect(changes.map((line) => /(chmod|chgrp) \S+( \/\S+)?|-quit/.exec(line)?.[0])).toEqual([
      'chmod g+rwX,o+rX',
      'chgrp app-shop',
      '-quit',
      `chmod 0711 ${paths.shared}/apps`,
      `chmod 0770 ${paths.shared}/apps/shop`,
      `chgrp app-shop ${paths.shared}/apps/shop`,
    ]);
  });

  it('owns the files of www-data at the end', async () => {
    files.put(account, 'user\n');
    commands.script('/usr/bin/stat', { stdout: `${String(id)} 770\n` });
    commands.script('/usr/bin/find', {});
    const moved = { ...view, nodes: [saying(web, { has: [], stage: 'user' })] };
    await users.keep(moved, 'shop');
    await users.ended();

    const [give = '', , close] = commands.lines.slice(-3);
    expect(give).toContain(`find ${paths.shared}/apps/shop -mindepth 1 -user www-data `);
    expect(give).toContain('chown --no-dereference app-shop:app-shop {} +');
    expect(close).toBe(`/usr/bin/chmod 0570 ${paths.shared}/apps/shop`);
  });

  it.each([
    { what: 'files that disappear meanwhile do no harm', left: '', last: 'chmod' },
    { what: 'the folder stays open while a file has the former owner', left: '/a/file\n', last: 'find' },
  ])('$what', async ({ left, last }) => {
    files.put(account, 'user\n');
    commands.script('/usr/bin/stat', { stdout: `${String(id)} 770\n` });
    commands.script('/usr/bin/find', (argv) => ({
      exitCode: 1,
      stdout: argv.includes('-quit') ? left : '',
      stderr: 'find: /a: No such file or directory\n',
    }));
    await users.keep({ ...view, nodes: [saying(web, { has: [], stage: 'user' })] }, 'shop');
    await clock.advance(3_600_000);
    await users.ended();

    expect(commands.calls.at(-1)?.[0]).toBe(`/usr/bin/${last}`);
  });
});
