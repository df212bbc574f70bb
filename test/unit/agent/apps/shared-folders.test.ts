import { expect, it } from 'vitest';
import { makeSharedFolders } from '../../../../agent/apps/shared-folders.ts';
import { mountStatus } from '../../../../roles/model/mount.ts';
import { paths } from '../../../../roles/model/paths.ts';
import type { View } from '../../../../roles/model/view.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeCommands } from '../../../support/fake-commands.ts';
import { FakeQuestions } from '../../../support/fake-questions.ts';

const since = '2026-01-01T12:00:00.000Z';
const storage: View['storage'] = { driver: 'local', bricks: [], since, epoch: 1 };
const words = JSON.stringify({ source: '/dev/vda1', type: 'xfs' });

/** Creates the folders of `shop`, with this answer of the common files. Returns the commands. */
async function made(
  status: number | undefined,
  writable: readonly string[],
  decided: View['storage'],
  existing = false,
  isNew = true,
): Promise<readonly string[]> {
  const questions = new FakeQuestions();
  const text = status === mountStatus.absent ? '' : words;
  if (status !== undefined) questions.answers.set(`mount ${paths.shared}`, { ok: true, status, text });
  const commands = new FakeCommands({
    '/usr/bin/setpriv': {},
    '/usr/sbin/runuser': {},
    '/usr/bin/find': { stdout: existing ? `${paths.shared}/apps/shop\n` : '' },
    '/usr/sbin/runuser -u app-shop -- /usr/bin/test': { exitCode: existing ? 0 : 1 },
  });
  const view = decided === undefined ? {} : { storage: decided };
  try {
    await makeSharedFolders(
      { questions, commands, clock: new FakeClock() },
      view,
      { name: 'shop', stage: 'user', isNew },
      writable,
    );
  } catch (error) {
    expect(commands.calls).toEqual([]);
    throw error;
  }
  return commands.lines.filter((line) => line.includes('/usr/bin/install'));
}

it('are created on the mounted file system, with too few rights to write below the mount point', async () => {
  const lines = await made(mountStatus.answers, ['uploads', 'storage/logs'], storage);

  const install =
    '/usr/bin/setpriv --bounding-set -dac_override --inh-caps -dac_override /usr/bin/install -d';
  expect(lines).toEqual([
    `${install} -m 0711 ${paths.shared}/apps`,
    `${install} -o www-data -g app-shop -m 0570 ${paths.shared}/apps/shop`,
    `/usr/sbin/runuser -u app-shop -- /usr/bin/install -d -m 0775 ${paths.shared}/apps/shop/uploads`,
    `/usr/sbin/runuser -u app-shop -- /usr/bin/install -d -m 0775 ${paths.shared}/apps/shop/storage/logs`,
  ]);
});

it('keep their owner and mode if they exist', async () => {
  expect(await made(mountStatus.answers, ['uploads'], storage, true)).toEqual([]);
});

it.each([
  { what: 'are created after a collision with another node', refusals: 1, result: { status: 'fulfilled' } },
  {
    what: 'end the deploy if they are refused again',
    refusals: 2,
    result: { reason: { code: 'file-refused', message: expect.stringContaining('No space left') } },
  },
])('$what', async ({ refusals, result }) => {
  const [clock, questions] = [new FakeClock(), new FakeQuestions()];
  questions.answers.set(`mount ${paths.shared}`, { ok: true, status: mountStatus.answers, text: words });
  const exitCodes = Array.from({ length: refusals }, () => 1);
  const commands = new FakeCommands({
    '/usr/bin/find': {},
    '/usr/bin/setpriv': () => ({ exitCode: exitCodes.pop() ?? 0, stderr: 'No space left' }),
  });
  const shop = { name: 'shop', stage: 'user', isNew: true } as const;
  const ended = Promise.allSettled([
    makeSharedFolders({ clock, questions, commands }, { storage }, shop, []),
  ]);
  await clock.advance(10_000);

  expect(await ended).toMatchObject([result]);
});

it.each([
  { what: 'nothing is mounted', status: mountStatus.absent, writable: [], decided: storage },
  { what: 'the state of the mount is unknown', status: undefined, writable: [], decided: storage },
  { what: 'the mount hangs', status: mountStatus.hangs, writable: [], decided: storage },
  {
    what: 'the cluster has not decided on the storage',
    status: mountStatus.absent,
    writable: ['uploads'],
    decided: undefined,
  },
])('are not created yet if $what', async ({ status, writable, decided }) => {
  await expect(made(status, writable, decided)).rejects.toMatchObject({ code: 'files-unreachable' });
});

it('are not needed by another release that writes nowhere', async () => {
  expect(await made(mountStatus.hangs, [], storage, true, false)).toEqual([]);
  await expect(made(mountStatus.hangs, ['uploads'], storage, true, false)).rejects.toMatchObject({
    code: 'files-unreachable',
  });
});

it('are not needed by an application without writable folders in a cluster without common files', async () => {
  expect(await made(mountStatus.absent, [], undefined)).toEqual([]);
});
