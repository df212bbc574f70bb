import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { placesOf } from '../core/paths.ts';
import { failed, tryRun } from '../core/run.ts';
import type { Machine } from '../core/state.ts';
import { networkFile } from './prepare.ts';

/** rsync(1): "Partial transfer due to vanished source files". A source that runs deletes files at any time. */
const VANISHED_FILES_EXIT_CODE = 24;

/**
 * Copies the disks of one machine to another, like the copy of a virtual machine. Only the address differs. The
 * target must be off. What the source writes meanwhile may be missing, as after a power loss.
 */
export const clone = async (source: Machine, target: Machine): Promise<void> => {
  const [from, to] = [placesOf(source.name), placesOf(target.name)];
  for (const [one, other] of [
    [from.root, to.root],
    [from.disk, to.disk],
  ] as const) {
    const argv = [
      'rsync',
      '--archive',
      '--hard-links',
      '--acls',
      '--xattrs',
      '--delete',
      '--one-file-system',
      `${one}/`,
      `${other}/`,
    ] as const;
    const result = await tryRun(argv);
    if (result.exitCode !== 0 && result.exitCode !== VANISHED_FILES_EXIT_CODE) throw failed(argv, result);
  }
  const { path, text } = networkFile(target.address);
  await writeFile(join(to.root, path), text);
};
