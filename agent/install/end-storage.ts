import { paths } from '../../roles/model/paths.ts';
import { disabledPath } from '../../roles/storage/geo-replication.ts';
import { adoptPath, gsyncdPaths } from '../../roles/storage/observed.ts';
import { glusterd } from '../../roles/storage/service.ts';
import { hiddenMounts } from '../../roles/web/shared-commands.ts';
import { runOrThrow } from '../host/commands.ts';
import { parseMountPoints } from '../host/mounts.ts';
import type { LocalParts } from './parts.ts';

type Parts = Pick<LocalParts, 'files' | 'commands'>;

/** Whether muster uses this mount point. Several mounts can lie on top of each other at one path. */
const isOurs = (point: string): boolean =>
  point === paths.shared || point === adoptPath || point.startsWith(`${hiddenMounts}/`);

/**
 * Ends the parts of the common files that continue after their services stop.
 * - Mounts: nothing below them may be deleted.
 * - The brick processes of GlusterFS, if muster ran it. They continue without its daemon, so that an upgrade of the
 *   daemon does not interrupt access to files.
 */
export async function endStorage({ files, commands }: Parts, stopped: readonly string[]): Promise<void> {
  const mounted = parseMountPoints((await files.read('/proc/self/mountinfo')) ?? '');
  for (const point of mounted.filter(isOurs).toReversed()) {
    await commands.run(['umount', '--lazy', point]);
  }
  if (!stopped.includes(glusterd.unit)) return;
  for (const program of ['glusterfsd', 'glusterfs']) await commands.run(['pkill', '--exact', program]);
}

/** Undoes `disableGeoReplication`, also on a node that no longer has the role storage. Throws `command-failed`. */
export async function enableGeoReplication({ files, commands }: Parts): Promise<void> {
  for (const path of gsyncdPaths) {
    if ((await files.inspect(disabledPath(path))) === undefined) continue;
    await runOrThrow(commands, ['dpkg-divert', '--local', '--rename', '--remove', path]);
  }
}
