import { spawnSync } from 'node:child_process';
import { mkdtempDisposable, readdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { adopt } from '../../../../roles/storage/commands.ts';
import { adoptPath } from '../../../../roles/storage/observed.ts';
import { b1 } from '../../../support/storage-sketches.ts';

it('the search for former files succeeds if an application deletes files meanwhile', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'adoption-'));
  const files = ['one.part', 'two.part'].map((name) => join(folder.path, name));
  for (const file of files) await writeFile(file, '');
  const [program = '', ...words] = adopt(b1, true).flatMap(({ argv }) => argv);
  // At the first file, both are deleted. So the second one is listed, but is gone when find looks it up.
  const deleteBoth = ['-o', '-type', 'f', '-exec', 'rm', '--force', '--', ...files, ';'];
  const search = [...words.map((word) => (word === adoptPath ? folder.path : word)), ...deleteBoth];

  expect(spawnSync(program, search, { encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
  expect(await readdir(folder.path)).toEqual([]);
});
