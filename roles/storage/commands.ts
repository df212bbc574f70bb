import { type NodeId, nodeHostname } from '../model/node.ts';
import { paths } from '../model/paths.ts';
import type { CommandStep } from '../model/step.ts';
import { brickOf, copies, filesPath, volumeName } from '../model/storage.ts';
import { nameOf, type View } from '../model/view.ts';
import { adoptPath, changeMarkPath, glusterdFolder, ownBrick, searchedPath } from './observed.ts';

/** A command for the whole volume waits for every node of the pool. gluster itself gives up after two minutes. */
const volumeTimeoutMs = 130_000;
export const shortTimeoutMs = 20_000;
/** A search through a million files takes a quarter of an hour on a slow disk. */
const searchTimeoutMs = 3_600_000;

/** A step that runs a program. `does` and `why` are for people. */
export const command = (
  id: string,
  does: string,
  why: string,
  timeoutMs: number,
  ...argv: readonly [string, ...string[]]
): CommandStep => ({ kind: 'command', id, argv, does, why, timeoutMs });

/** A step that runs `gluster` without questions. */
export const gluster = (id: string, does: string, why: string, ...words: readonly string[]): CommandStep =>
  command(id, does, why, volumeTimeoutMs, 'gluster', '--mode=script', ...words);

const volume = (
  id: string,
  does: string,
  why: string,
  verb: string,
  ...words: readonly string[]
): CommandStep => gluster(id, does, why, 'volume', verb, volumeName, ...words);

/**
 * Creates the folder of the files. Users other than root can enter it. They can write where an application's own
 * folder allows it.
 */
export const createFolder = (path: string = filesPath): CommandStep =>
  command(
    'folder-created',
    `create ${path}`,
    'the common files are stored there',
    shortTimeoutMs,
    'install',
    '-d',
    '-m',
    '0755',
    path,
  );

/**
 * Users other than root can reach the files only through the mount. There, no program runs with the rights of its
 * owner.
 */
export const restrictFolder = (): CommandStep =>
  command(
    'folder-closed',
    `make ${paths.storage} accessible only to root`,
    'applications use the mount of the common files',
    shortTimeoutMs,
    'chmod',
    'go-rwx',
    paths.storage,
  );

/** The folder is renamed, so that nothing in it is lost. */
export const keepFormerFiles = (to: string): CommandStep =>
  command(
    'former-files-kept',
    `move the former files from ${filesPath} to ${to}`,
    'the folder must be empty before this node can get a copy of the common files',
    shortTimeoutMs,
    'mv',
    '--no-target-directory',
    '--backup=numbered',
    filesPath,
    to,
  );

export const addPeer = (id: NodeId, name: string): CommandStep =>
  gluster(
    'peer-added',
    `add ${name} to the GlusterFS pool`,
    'it has the role storage',
    'peer',
    'probe',
    nodeHostname(id),
  );

export const removePeer = (peer: string): CommandStep =>
  gluster(
    'peer-removed',
    `remove ${peer} from the GlusterFS pool`,
    'it no longer has the role storage',
    'peer',
    'detach',
    peer,
    'force',
  );

/** `force` is needed for the root file system, when /srv has no disk of its own. */
export const create = (bricks: readonly NodeId[]): CommandStep =>
  volume(
    'volume-created',
    'create the volume for the common files',
    'several nodes use the files',
    'create',
    ...(bricks.length >= copies ? ['replica', String(copies)] : []),
    ...bricks.map(brickOf),
    'force',
  );

/** Sets several options at once: each `set` takes a second. */
export const setOptions = (options: Readonly<Record<string, string>>): CommandStep =>
  volume(
    'volume-tuned',
    'set the options of the volume',
    'some of them have other values',
    'set',
    ...Object.entries(options).flat(),
  );

/** `force` also starts a brick whose process has died. */
export const start = (why: string): CommandStep =>
  volume('volume-started', 'start the volume', why, 'start', 'force');

/** A process that waits for a disk ends only when the disk answers, but it no longer answers its clients. */
export const endBrick = (): CommandStep => ({
  ...command(
    'brick-ended',
    'end the brick on this node',
    'its disk does not answer, and every client waits for it',
    shortTimeoutMs,
    'pkill',
    '--signal',
    'KILL',
    ...ownBrick,
  ),
  tells: 'healed',
});

/** Ends the brick and the program that heals it. Both continue when glusterd ends. Neither has to run. */
export const endVolume = (why: string): CommandStep[] =>
  [
    ['--name', 'glusterfsd'],
    ['--name', 'glusterfs', '--pidfile', `/run/gluster/shd/${volumeName}/${volumeName}-shd.pid`],
  ].map((which) =>
    command(
      'volume-ended',
      'end the volume on this node',
      why,
      shortTimeoutMs,
      'start-stop-daemon',
      '--stop',
      '--oknodo',
      ...which,
    ),
  );

/** `gluster volume delete` needs all servers of the pool. This deletes only descriptions, and no file of the volume. */
export const forgetVolume = (): CommandStep =>
  command(
    'volume-forgotten',
    'delete the description of the former volume and of its pool',
    'the node with its only copy was removed',
    shortTimeoutMs,
    'rm',
    '--recursive',
    '--force',
    `${glusterdFolder}/peers`,
    `${glusterdFolder}/vols/${volumeName}`,
  );

/** Constant arguments of a command. */
const words = (text: string): readonly string[] => text.split(' ');

/** The test of `find` for a file that has no id from GlusterFS. */
const hasNoId = words('-not -exec getfattr --no-dereference --absolute-names --name=trusted.gfid {} ;');

/**
 * Deletes files that this brick was creating when it ended, from a copy that others complete. They have no id yet.
 * GlusterFS 10.3 can neither use nor delete such a file, and never completes the copy of its folder. A complete file has
 * a second link below `.glusterfs`. A file without an id is looked at again a second later, because it may be new.
 */
export const removeUnfinished = (): readonly CommandStep[] => {
  const why = 'the brick ended, maybe while it created files';
  return [
    command(
      'unfinished-files-deleted',
      `delete unfinished files from ${filesPath}`,
      why,
      searchTimeoutMs,
      'find',
      ...words(`${filesPath} -ignore_readdir_race -path ${filesPath}/.glusterfs -prune -o`),
      ...words('( -not -type d -links 1 -o -type d -empty )'),
      ...hasNoId,
      ...words('-exec sleep 1 ;'),
      ...hasNoId,
      ...words('-exec rm --dir --force -- {} ;'),
    ),
    command(
      'search-recorded',
      `create ${searchedPath}`,
      'one search after each start is enough',
      shortTimeoutMs,
      'touch',
      searchedPath,
    ),
  ];
};

/** Records the time at which this node first saw an unfinished change. */
export const markChange = (): CommandStep =>
  command(
    'change-marked',
    `create ${changeMarkPath}`,
    'a change of the volume is not finished yet',
    shortTimeoutMs,
    'touch',
    changeMarkPath,
  );

/** Deletes that record, so that the next change gets its full time. */
export const unmarkChange = (): CommandStep =>
  command(
    'change-unmarked',
    `delete ${changeMarkPath}`,
    'the change of the volume has ended',
    shortTimeoutMs,
    'rm',
    '--force',
    changeMarkPath,
  );

/** `count`: the number of copies with the new one. */
export const addCopy = (added: NodeId, count: number): CommandStep =>
  volume(
    'copy-added',
    `add copy ${String(count)} of ${String(copies)} of every file`,
    'three storage nodes are available',
    'add-brick',
    'replica',
    String(count),
    brickOf(added),
    'force',
  );

/** Refused while a copy lacks changes, also for a moment while a program writes. */
export const healByName = (): CommandStep => ({
  ...volume(
    'heal-by-name-enabled',
    'copy only the changed files of a folder after a pause of a node',
    'otherwise GlusterFS compares all files of the folder, and uploads wait meanwhile',
    'heal',
    'granular-entry-heal',
    'enable',
  ),
  canWait: true,
});

export const addSpace = (added: readonly NodeId[]): CommandStep =>
  volume(
    'space-added',
    'add space to the volume',
    'three more storage nodes are available',
    'add-brick',
    ...added.map(brickOf),
    'force',
  );

/** New files use the new space at once. This command moves old files too. */
export const rebalance = (): CommandStep =>
  volume('rebalance-started', 'spread the files over all nodes', 'space was added', 'rebalance', 'start');

export const replace = (view: View, gone: NodeId, successor: NodeId): CommandStep =>
  volume(
    'brick-replaced',
    `move a copy of the files from ${nameOf(view, gone)} to ${nameOf(view, successor)}`,
    `${nameOf(view, gone)} no longer stores files`,
    'replace-brick',
    brickOf(gone),
    brickOf(successor),
    'commit',
    'force',
  );

/**
 * The volume learns about an older file when a program looks it up by name. These commands look up every file, so
 * that copies of all files are made. With `-links 0`, `find` reads each file and prints none. It follows no link, and
 * GlusterFS does not know the option `nosymfollow`. Applications rename and delete files meanwhile, which is no failure.
 */
export function adopt(self: NodeId, mounted: boolean): readonly CommandStep[] {
  const why = 'the volume must know every file that was in the folder before';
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
      'nosuid,nodev',
      source,
      adoptPath,
    ),
  ];
  const search = words(`${adoptPath} -ignore_readdir_race -links 0`);
  return [
    ...(mounted ? [] : mount),
    command('files-adopted', 'look up every file', why, searchTimeoutMs, 'find', ...search),
  ];
}

export const endAdoption = (): CommandStep =>
  command(
    'adoption-ended',
    `unmount ${adoptPath}`,
    'the volume knows every file now',
    shortTimeoutMs,
    'umount',
    adoptPath,
  );
