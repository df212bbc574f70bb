import { mountSeen, safeMountOptions } from '../model/mount.ts';
import type { Observed } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { CommandStep } from '../model/step.ts';

/** The common files are mounted below this folder first. Only root can open it. */
export const hiddenMounts = `${paths.run}/mounts`;

/** A mount by the kernel is ready at once, unless its server is away. */
const mountTimeoutMs = 20_000;

const why = 'all web nodes share the files that applications write';

const commands = {
  make: { id: 'shared-folder-created', does: 'create a folder for the common files', why },
  mount: { id: 'shared-files-mounted', does: 'mount the common files', why },
  try: {
    id: 'shared-mount-tried',
    does: 'try to mount the new place of the common files',
    why: 'they are being moved',
  },
  secure: {
    id: 'shared-mount-secured',
    does: `mount the common files with ${safeMountOptions}`,
    why: 'no program there may run with the rights of its owner, and no link there may be followed',
  },
  leave: {
    id: 'shared-files-unmounted',
    does: 'unmount the common files',
    why: 'their server has changed, or this node no longer uses them',
  },
  tidy: {
    id: 'shared-mount-tidied',
    does: 'remove a temporary mount of the common files',
    why: 'it was needed only to mount them',
  },
} as const;

/** One of the commands that mount the common files where the applications look for them. */
export function sharedCommand(
  what: keyof typeof commands,
  ...argv: readonly [string, ...string[]]
): CommandStep {
  return { kind: 'command', argv, ...commands[what], timeoutMs: mountTimeoutMs };
}

/**
 * Mounts a folder where the applications look for the common files, with the safe options from the start: mount(8) adds
 * options with a second call, so it first does this at a hidden point. Options that are not repeated are lost.
 *
 * The hidden mount is private. Otherwise the kernel would also show later mounts, such as the volume, in the folder
 * itself, and the volume would wait for itself for ever. The copies of the mount in the services' own namespaces still
 * follow.
 */
export function showFolder(folder: string, options: string): CommandStep[] {
  const safe = `${options},${safeMountOptions}`;
  const point = `${hiddenMounts}/safe`;
  return [
    makeHidden(point),
    sharedCommand('secure', 'mount', '--bind', '--make-private', '-o', safe, folder, point),
    sharedCommand('mount', 'mount', '--bind', point, paths.shared),
    sharedCommand('tidy', 'umount', '--lazy', point),
  ];
}

interface RemoteFiles {
  readonly type: string;
  readonly source: string;
  readonly options: string;
}

/** Mounts a file system of another machine. Programs such as mount.nfs refuse the option `nosymfollow`. */
export function mountRemote({ type, source, options }: RemoteFiles): CommandStep[] {
  const point = `${hiddenMounts}/remote`;
  return [
    makeHidden(point),
    sharedCommand('mount', 'mount', '-t', type, '-o', options, source, point),
    ...showFolder(point, options),
    sharedCommand('tidy', 'umount', '--lazy', point),
  ];
}

/** Mounts a file system of another machine where no application sees it, and unmounts it. */
export function tryRemote({ type, source, options }: RemoteFiles): CommandStep[] {
  const point = `${hiddenMounts}/trial`;
  return [
    makeHidden(point),
    sharedCommand('try', 'mount', '-t', type, '-o', options, source, point),
    sharedCommand('tidy', 'umount', '--lazy', point),
  ];
}

/** Unlike install(1), mkdir(1) leaves the mode of an existing folder. After an interruption, the files are mounted there. */
function makeHidden(point: string): CommandStep {
  return sharedCommand('make', 'mkdir', '-p', '-m', '0700', hiddenMounts, point);
}

/**
 * Covers a mount that lacks safe options, without an interruption. New options of the mount itself would not reach its
 * copies in the services' own namespaces, and Apache has one. There a copy also stays at the hidden point until the
 * service restarts. An old kernel never shows the option `nosymfollow`, so it is not expected there.
 */
export function secureMount(observed: Observed): CommandStep[] {
  const seen = mountSeen(observed.answers['shared']);
  if (seen.state !== 'answers' || seen.options === undefined) return [];
  const options = new Set([...seen.options.split(','), ...(seen.followsLinks ? ['nosymfollow'] : [])]);
  if (safeMountOptions.split(',').every((option) => options.has(option))) return [];
  return showFolder(paths.shared, seen.options);
}

/**
 * Makes the mount point. While nothing is mounted there, only root can write, so no file is left behind under a
 * mount.
 */
export function makePoint(): CommandStep {
  return sharedCommand('make', 'install', '-d', '-m', '0555', paths.shared);
}
