import { ensureFiles } from '../model/ensure.ts';
import { mountSeen } from '../model/mount.ts';
import { type NodeId, nodeHostname } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import type { CommandStep, Step } from '../model/step.ts';
import { interimCopies, type StorageView, volumeName } from '../model/storage.ts';
import type { View } from '../model/view.ts';
import { command, searchTimeoutMs, shortTimeoutMs } from './commands.ts';
import { markFile } from './files.ts';
import { adoptPath, comparedPath, ownVolume, webServersUseVolume } from './observed.ts';
import { areComplete } from './volume-steps.ts';

/** Why all files are looked up, and the options of the mount for it. */
interface Purpose {
  readonly why: string;
  readonly options: string;
}

const adopting: Purpose = {
  why: 'the volume must know every file that was in the folder before',
  options: 'nosuid,nodev',
};

/** The names come from the first brick, and each one is looked up on both. */
const comparing: Purpose = {
  why: 'the second copy must have every file before the third is added',
  options: `nosuid,nodev,use-readdirp=no,xlator-option=${volumeName}-replicate-0.read-subvolume-index=0`,
};

/** For the node whose files were there before the volume, once no web server bypasses the volume. */
export function adoption(view: View, { bricks }: StorageView, observed: Observed): Step[] {
  const volume = ownVolume(observed);
  const seen = mountSeen(observed.answers['adopting']).state;
  if (seen === 'unknown') return [];
  const mounted = seen !== 'absent';
  const marked = observed.files[markFile.path] !== undefined;
  if (marked) return mounted ? [endAdoption()] : compareCopies(view, observed);
  if (bricks[0] !== view.self || volume === 'unknown' || volume === 'absent' || !volume.started) return [];
  if (!webServersUseVolume(view)) return [];
  return [...lookUpAll(view.self, mounted, adopting), ...ensureFiles(observed, [markFile]), endAdoption()];
}

/**
 * After an interrupted `add-brick`, GlusterFS can take the empty brick for a complete one. It notices a missing file when
 * a program looks it up.
 */
function compareCopies(view: View, observed: Observed): Step[] {
  const volume = ownVolume(observed);
  if (volume === 'unknown' || volume === 'absent' || observed.files[comparedPath] !== undefined) return [];
  const { bricks } = volume;
  if (bricks.length !== interimCopies || bricks[0] !== view.self || !areComplete(view, bricks)) return [];
  return [
    ...lookUpAll(view.self, false, comparing),
    command(
      'copies-compared',
      `create ${comparedPath}`,
      'one comparison is enough',
      shortTimeoutMs,
      'touch',
      comparedPath,
    ),
    endAdoption(),
  ];
}

/**
 * The volume learns about an older file when a program looks it up by name. These commands look up every file, so
 * that copies of all files are made. With `-links 0`, `find` reads each file and prints none. It follows no link, and
 * GlusterFS does not know the option `nosymfollow`.
 */
function lookUpAll(self: NodeId, mounted: boolean, { why, options }: Purpose): readonly CommandStep[] {
  const source = `${nodeHostname(self)}:/${volumeName}`;
  const mount = [
    command(
      'adoption-folder-created',
      `create ${adoptPath}`,
      why,
      shortTimeoutMs,
      'install',
      '-d',
      '-m',
      '0700',
      adoptPath,
    ),
    command(
      'adoption-mounted',
      `mount the volume at ${adoptPath}`,
      why,
      shortTimeoutMs,
      'mount',
      '-t',
      'glusterfs',
      '-o',
      options,
      source,
      adoptPath,
    ),
  ];
  return [
    ...(mounted ? [] : mount),
    command('files-adopted', 'look up every file', why, searchTimeoutMs, 'find', adoptPath, '-links', '0'),
  ];
}

const endAdoption = (): CommandStep =>
  command(
    'adoption-ended',
    `unmount ${adoptPath}`,
    'the volume knows every file now',
    shortTimeoutMs,
    'umount',
    adoptPath,
  );
