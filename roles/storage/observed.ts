import type { NodeId } from '../model/node.ts';
import { type Kept, type Observed, outputOf, type Question, type Wants } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { ServiceSpec } from '../model/service.ts';
import { filesPath, volumeName } from '../model/storage.ts';
import { carriersOf, selfOf, type View } from '../model/view.ts';
import { filesOf } from './files.ts';
import { nfsFiles, nfsPackages, nfsServer, servesNfs, usedByNfs } from './nfs.ts';
import { glusterd } from './service.ts';
import { rowOf, type VolumeSeen, volumeSeen, writtenBricks } from './volume.ts';

/**
 * The package that keeps the files of several nodes. A single node installs it too, after its pages are served. Then a
 * second node can join without waiting for packages.
 */
export const packages = ['glusterfs-server'];

/** glusterd answers its own command line within a second, unless it waits for another node. */
const glusterTimeoutMs = 10_000;
const shortTimeoutMs = 5_000;

export const glusterdFolder = '/var/lib/glusterd';

/** The file in which glusterd describes the volume. */
export const writtenPath = `${glusterdFolder}/vols/${volumeName}/info`;

/** glusterd has a file here for each other server, and writes it when the state of that server changes. */
export const peersFolder = `${glusterdFolder}/peers`;

/**
 * Arguments of `find` for the servers that began to join the pool in the last minute, and are no members yet. The numbers are
 * REQ_SENT, REQ_ACCEPTED and REQ_SENT_RCVD (glusterd-sm.h, 10.3 and 11.1). Joining has taken 10 s on a busy machine.
 */
const joiningPeers = ['-type', 'f', '-mmin', '-1', '-exec', 'grep', '-x', 'state=[145]', '{}', ';'];

/** The time of this file says since when a change of the volume is unfinished. */
const changeMark = { folder: '/run/gluster', name: 'muster-change' };
export const changeMarkPath = `${changeMark.folder}/${changeMark.name}`;

/** gluster gives up a command after this time. */
const longestChangeMinutes = 2;
const oldChangeMark = ['-maxdepth', '1', '-name', changeMark.name, '-mmin', `+${longestChangeMinutes}`];

/** An archive with the description of another storage node, see two-versions.ts. */
export const sentName = 'muster-volume.tar';
export const sentPath = `${glusterdFolder}/${sentName}`;

/** The program for geo-replication, on each architecture. */
export const gsyncdPaths = ['x86_64', 'aarch64'].map((one) => `/usr/lib/${one}-linux-gnu/glusterfs/gsyncd`);

/**
 * The answer of `gluster` about a settled volume changes only with glusterd's own file. So the answer is reused until the file
 * changes, but for one minute at most.
 */
const keptVolume: Kept = { file: writtenPath, forMs: 60_000 };

/** The kernel's list of mounts. A change of it may concern the disk of the files. */
const keptMounts: Kept = { file: '/proc/self/mountinfo', forMs: 600_000 };
const typeAndOptions = ['--noheadings', '--output', 'FSTYPE,OPTIONS'] as const;

/**
 * The brick of this node, for pgrep and pkill. An application can give its own processes the same name, and the containers
 * on this machine may have bricks too.
 */
export const ownBrick = ['--ns', '1', '--nslist', 'pid', '--euid', '0', '--exact', 'glusterfsd'] as const;

/** The volume is mounted here while it learns about the files that were in the folder before it. */
export const adoptPath = `${paths.run}/adopt`;

/** Exists when this brick was searched for unfinished files since the machine started. */
export const searchedPath = `${paths.run}/files-searched`;

/** The changes that other copies still miss of a brick. Each is a file, beside one file that is always there. */
const backlogPath = `${filesPath}/.glusterfs/indices/xattrop`;

/** `find` prints `g` for each of GlusterFS's own folders, and `x` for the first other name. */
const contentLetters = ['-name', '.glusterfs*', '-printf', 'g', '-o', '-printf', 'x', '-quit'];

type Program = Extract<Question, { kind: 'program' }>;

const program = (timeoutMs: number, ...argv: readonly [string, ...string[]]): Program => ({
  kind: 'program',
  argv,
  timeoutMs,
});

/** Whether GlusterFS keeps the files. */
export function onGluster({ storage }: View): boolean {
  return storage?.driver === 'gluster';
}

/** The services that run on this node, depending on how the files are kept. */
export function servicesOf(view: View): readonly ServiceSpec[] {
  if (onGluster(view)) return [glusterd];
  return servesNfs(view) ? [nfsServer] : [];
}

/** Whether this node runs the commands for the whole volume. */
export function managesVolume({ storage, self }: View): boolean {
  return storage?.keeper === self;
}

/** What the agent observes on this machine for this role. `sentMark`: see `sentMarkOf`. */
export function wants(view: View, sentMark: string): Wants {
  const gluster = onGluster(view);
  const common = {
    content: program(
      shortTimeoutMs,
      'find',
      filesPath,
      '-mindepth',
      '1',
      '-maxdepth',
      '1',
      ...contentLetters,
    ),
    disk: {
      ...program(shortTimeoutMs, 'findmnt', ...typeAndOptions, '--target', paths.storage),
      kept: keptMounts,
    },
  };
  // An unfinished change is in no file, so answers are reused only while no change is due.
  const kept = settled(view) ? { kept: keptVolume } : {};
  const volume = {
    access: program(shortTimeoutMs, 'stat', '--format=%a', paths.storage),
    volume: { ...program(glusterTimeoutMs, 'gluster', 'volume', 'info', volumeName), ...kept },
    overdue: {
      ...program(shortTimeoutMs, 'find', changeMark.folder, ...oldChangeMark),
      kept: { ...keptVolume, file: changeMarkPath },
    },
    // Without the state Z: a process that was killed stays until its disk answers.
    brick: program(shortTimeoutMs, 'pgrep', '--runstates', 'D,R,S', ...ownBrick),
    backlog: program(
      shortTimeoutMs,
      'find',
      backlogPath,
      '-mindepth',
      '1',
      '-not',
      '-name',
      'xattrop-*',
      '-printf',
      'x',
    ),
    adopting: { kind: 'mount', path: adoptPath } as const,
  };
  const pool = {
    pool: { ...program(glusterTimeoutMs, 'gluster', 'pool', 'list'), ...kept },
    joining: { ...program(shortTimeoutMs, 'find', peersFolder, ...joiningPeers), ...kept },
  };
  return {
    packages: [...packages, ...(servesNfs(view) ? nfsPackages : [])],
    files: [...(gluster ? filesOf(view) : []), ...nfsFiles(view)]
      .map(({ path }) => path)
      .concat(gluster ? [searchedPath, changeMarkPath, sentMark, ...gsyncdPaths] : []),
    texts: gluster ? [writtenPath, sentPath] : [],
    services: servicesOf(view),
    questions: { ...common, ...(gluster ? volume : {}), ...(gluster && managesVolume(view) ? pool : {}) },
  };
}

/**
 * Whether all storage nodes that are alive know the volume as it was decided. Then no node has to join, and the
 * volume does not have to grow.
 */
function settled(view: View): boolean {
  const wanted = rowOf(view.storage?.bricks ?? []);
  const present = carriersOf(view, 'storage').filter(({ verdict }) => verdict === 'alive');
  return present.every(({ facts }) => facts?.details?.storage?.['row'] === wanted);
}

/**
 * Whether a server is joining the pool. `gluster peer probe` returns before it is a member. If it becomes one during a
 * command for the volume, it gets only the last phase and never answers (glusterd-syncop.c, 11.1). The volume is then
 * locked for three minutes. A server that never finishes counts only for a minute, so that it cannot stop a repair.
 * A reused answer can add another minute.
 */
export function hasJoiningPeer(observed: Observed): boolean {
  return (outputOf(observed, 'joining') ?? '') !== '';
}

/** `absent`: the folder of the files does not exist. */
export function contentSeen({ answers }: Observed): 'absent' | 'empty' | 'some' | 'unknown' {
  const answer = answers['content'];
  if (answer?.ok !== true) return 'unknown';
  if (answer.status !== 0) return 'absent';
  return answer.text === '' ? 'empty' : 'some';
}

/** Whether the folder contains more than GlusterFS's own folders. Even a refused `add-brick` creates those. */
export function hasFiles(observed: Observed): boolean {
  return outputOf(observed, 'content')?.includes('x') === true;
}

/** Whether users other than root may enter the folder above the files. False while this is not known. */
export function isOpen(observed: Observed): boolean {
  return outputOf(observed, 'access')?.trim().endsWith('00') === false;
}

/** What glusterd on this node knows about the volume. */
export function ownVolume({ answers }: Observed): VolumeSeen {
  const answer = answers['volume'];
  return volumeSeen(answer);
}

/** The nodes of the volume's bricks, without an unfinished change. Empty if glusterd reports no volume. */
export function savedBricks(observed: Observed): readonly NodeId[] {
  const volume = ownVolume(observed);
  if (volume === 'unknown' || volume === 'absent') return [];
  return writtenBricks(observed.texts[writtenPath]) ?? volume.bricks;
}

/** Whether glusterd still describes a volume whose only copy was on another node, and was given up. */
export function knowsLostVolume({ self, storage }: View, observed: Observed): boolean {
  if (storage === undefined) return false;
  const volume = ownVolume(observed);
  if (volume === 'unknown' || volume === 'absent' || volume.bricks.length !== 1) return false;
  const { bricks } = storage;
  // One of several holders has only missed changes of the present volume.
  if (bricks.length > 1 && bricks.includes(self)) return false;
  return volume.bricks.every((id) => id !== self && !bricks.includes(id));
}

/** Whether glusterd reports other bricks than its file. The change is in progress, or was interrupted. */
export function hasUnfinishedChange(observed: Observed): boolean {
  const volume = ownVolume(observed);
  return volume !== 'unknown' && volume !== 'absent' && rowOf(volume.bricks) !== rowOf(savedBricks(observed));
}

/** Whether an unfinished change began so long ago that its command has ended. */
export function isChangeOverdue(observed: Observed): boolean {
  return (outputOf(observed, 'overdue') ?? '') !== '';
}

/** How many changed files of this node's brick the other copies still miss. 0 if there is no brick. */
function missingChanges(observed: Observed): number {
  return outputOf(observed, 'backlog')?.length ?? 0;
}

/** The same with one digit that is not zero, because the health and the facts should change rarely. */
export function aboutMissing(observed: Observed): string {
  return String(Number(missingChanges(observed).toPrecision(1)));
}

/** Whether other copies miss changes. `unknown`: the count did not end in time, as on a busy disk with many changes. */
export function backlogSeen(observed: Observed): 'none' | 'some' | 'unknown' {
  if (observed.answers['backlog']?.ok !== true) return 'unknown';
  return missingChanges(observed) > 0 ? 'some' : 'none';
}

/** Whether a brick of the volume is served on this node. `unknown`: the search did not end in time. */
export function brickSeen({ answers }: Observed): 'runs' | 'absent' | 'unknown' {
  const answer = answers['brick'];
  if (answer?.ok !== true) return 'unknown';
  return answer.status === 0 ? 'runs' : 'absent';
}

/** The type of the file system below /srv/muster. */
export function diskSeen(observed: Observed): string | undefined {
  return outputOf(observed, 'disk')?.trim().split(/\s+/)[0];
}

/**
 * Whether no web server bypasses the volume any more. This node's own web server must use the volume, and no web
 * server that is present may use NFS.
 */
export function webServersUseVolume(view: View): boolean {
  const { roles, facts } = selfOf(view);
  const own = !roles.includes('web') || facts?.details?.web?.['shared'] === 'gluster';
  return own && !usedByNfs(view);
}
