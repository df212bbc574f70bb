import { inTask } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/step.ts';
import { command, shortTimeoutMs } from './commands.ts';
import { gsyncdPaths } from './observed.ts';

/** The name of the program gsyncd while muster is installed. */
export const disabledPath = (path: string): string => `${path}.muster-disabled`;

/**
 * Renames gsyncd, the program for geo-replication, which muster does not use. glusterd runs this Python program many times at each
 * start. A start then takes 2.7 s instead of 0.1 s, and has taken 96 s on an overloaded host (Debian 13). GlusterFS supports
 * machines without it. The diversion keeps the new name when the package is updated. glusterd also starts if these steps fail.
 */
export function disableGeoReplication({ files }: Observed): Step[] {
  const why = 'muster does not use geo-replication, and GlusterFS starts much faster without it';
  return gsyncdPaths
    .filter((path) => files[path] !== undefined)
    .flatMap((path) => {
      const to = disabledPath(path);
      // Not `--rename`: after an interruption, dpkg-divert finds its entry and renames nothing.
      const divert = ['--local', '--no-rename', '--divert', to, '--add', path];
      return inTask('rename gsyncd', [
        command('gsyncd-diverted', `divert ${path}`, why, shortTimeoutMs, 'dpkg-divert', ...divert),
        command('gsyncd-renamed', `rename ${path} to ${to}`, why, shortTimeoutMs, 'mv', '--force', path, to),
      ]);
    });
}
