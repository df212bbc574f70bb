import { diskOf, diskTrouble } from '../model/disk-report.ts';
import {
  ensureFiles,
  ensureOff,
  ensurePackages,
  ensureService,
  inTask,
  serviceFingerprint,
} from '../model/ensure.ts';
import { mountSeen } from '../model/mount.ts';
import type { Observed } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { CommandStep, Step } from '../model/step.ts';
import { copies, type StorageView } from '../model/storage.ts';
import { selfOf, type View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import * as commands from './commands.ts';
import { configOf, markFile } from './files.ts';
import { disableGeoReplication } from './geo-replication.ts';
import { hasMissedChange, lowerVersion } from './missed-change.ts';
import { endNfs, nfsServer, planNfs, usedByNfs } from './nfs.ts';
import {
  brickSeen,
  changeMarkPath,
  contentSeen,
  hasFiles,
  hasJoiningPeer,
  hasUnfinishedChange,
  isChangeOverdue,
  isOpen,
  knowsLostVolume,
  managesVolume,
  onGluster,
  ownVolume,
  packages,
  savedBricks,
  searchedPath,
  webServersUseVolume,
} from './observed.ts';
import { peerAdditions, peerRemovals } from './pool.ts';
import { glusterd } from './service.ts';
import type { StorageSettings } from './settings.ts';
import { dropNfsOption, dropSentVolume, sendVolume, takeVolume } from './two-versions.ts';
import { awaitsOthers, overrule } from './unfinished-change.ts';
import { otherCopies, rowOf } from './volume.ts';
import { areComplete, volumeSteps } from './volume-steps.ts';

/**
 * The folder or glusterd comes first. Then the one node that keeps the volume plans the steps for the whole volume.
 */
export function plan({ view, observed }: RoleInput<StorageSettings>): readonly Step[] {
  const decision = view.storage;
  if (decision === undefined) return [];
  if (decision.driver === 'external') return endServers(observed);
  if (!onGluster(view))
    return [...folder(observed), ...planNfs(view, observed), ...installAhead(view, observed)];
  if (knowsLostVolume(view, observed))
    return [commands.forgetVolume(), reloadVolume(view, 'it must forget the former volume')];
  // The next cycle sees the gsyncd that the packages bring, before it starts glusterd.
  const install = ensurePackages(observed, packages, 'GlusterFS');
  if (install.length > 0) return install;
  const files = configOf(view);
  const daemon = [
    ...ensureFiles(observed, files),
    ...(awaitsFirstStart(observed) ? disableGeoReplication(observed) : []),
    ...ensureService(observed, glusterd, files, 'restart'),
    // Before all commands that would wait for the disk.
    ...endSilentBrick(view, decision, observed),
  ];
  if (hasUnfinishedChange(observed)) return [...daemon, ...unfinishedChange(view, observed)];
  const raise = overrule(view, decision, observed);
  if (raise.length > 0)
    return [
      ...daemon,
      ...raise,
      restartGlusterd(view, 'the other nodes must take its description of the volume'),
    ];
  const steps = [
    ...daemon,
    ...abandonedCopy(view, decision, observed),
    ...sentVolume(view, observed),
    ...ownFolder(view, decision, observed),
    ...restrictAccess(view, observed),
    ...(managesVolume(view) ? wholeVolume(view, decision, observed) : []),
    ...keepBrick(view, observed),
    ...catchUp(view, decision, observed),
    ...adoption(view, decision, observed),
    ...endNfs(view, observed),
  ];
  if (steps.length > 0) return steps;
  // A glusterd that is still starting would fail if gsyncd disappeared.
  const hasStarted = ownVolume(observed) !== 'unknown';
  return [...healByName(view, observed), ...(hasStarted ? disableGeoReplication(observed) : [])];
}

/** Whether glusterd is stopped, and muster has not started it yet. */
function awaitsFirstStart({ services, loaded }: Observed): boolean {
  const isStopped = (services[glusterd.unit]?.active ?? 'inactive') === 'inactive';
  return isStopped && loaded[glusterd.unit] === undefined;
}

/** After a move to an external file system. The files stay on the disk. */
function endServers(observed: Observed): Step[] {
  const why = 'the common files are stored outside the cluster';
  const hadVolume = observed.loaded[glusterd.unit] !== undefined;
  return [...(hadVolume ? commands.endVolume(why) : []), ...ensureOff(observed, [nfsServer, glusterd], why)];
}

/**
 * A volume that was created with three copies records the names that a copy lacks. One that began with a single copy does
 * not. It can begin to do so while all copies are complete.
 */
function healByName(view: View, observed: Observed): Step[] {
  const volume = ownVolume(observed);
  if (!managesVolume(view) || volume === 'unknown' || volume === 'absent') return [];
  const { bricks, options } = volume;
  const isOn = options['cluster.granular-entry-heal'] !== undefined;
  const isPossible = bricks.length >= copies && areComplete(view, bricks) && mayChange(view, observed);
  return isOn || !isPossible ? [] : [commands.healByName()];
}

/** Installs GlusterFS before it is needed, once every role of this node is ready. It is a quarter of all packages. */
function installAhead(view: View, observed: Observed): Step[] {
  const { roles, facts } = selfOf(view);
  const isServing = roles.every((role) => facts?.health[role]?.state === 'ready');
  if (view.storage?.driver !== 'local' || !isServing) return [];
  return ensurePackages(observed, packages, 'a cluster of several nodes');
}

function folder(observed: Observed): Step[] {
  return contentSeen(observed) === 'absent' ? [commands.createFolder()] : [];
}

/** GlusterFS reads and writes as root. NFS, which is used before it, needs the folder above the files to be open. */
function restrictAccess(view: View, observed: Observed): Step[] {
  return isOpen(observed) && !usedByNfs(view) ? [commands.restrictFolder()] : [];
}

/**
 * Creates the folder of a node that holds a brick. Any other node must be free for a copy, so it keeps its old files
 * under another name.
 */
function ownFolder(view: View, decision: StorageView, observed: Observed): Step[] {
  const content = contentSeen(observed);
  if (content === 'absent') return [commands.createFolder()];
  if (decision.bricks.includes(view.self) || content !== 'some') return [];
  const volume = ownVolume(observed);
  if (volume === 'unknown') return [];
  if (volume !== 'absent' && volume.bricks.includes(view.self)) return [];
  return emptyFolder(decision);
}

function emptyFolder({ epoch }: StorageView): Step[] {
  return [commands.keepFormerFiles(`${paths.storage}/former-${String(epoch)}`), commands.createFolder()];
}

/**
 * Ends the brick if its disk does not answer. Otherwise every client waits for it: GlusterFS gives up a server only if its
 * process is silent. The clients then continue with the other two copies, so both must be available.
 */
function endSilentBrick(view: View, { bricks }: StorageView, observed: Observed): Step[] {
  if (!isDiskSilent(view) || brickSeen(observed) !== 'runs') return [];
  const available = otherCopies(view, bricks).filter(
    (node) => node.verdict === 'alive' && diskTrouble(node, 'storage') === undefined,
  );
  return available.length === copies - 1 ? [commands.endBrick()] : [];
}

function isDiskSilent(view: View): boolean {
  return diskOf(selfOf(view), 'storage')?.state === 'silent';
}

/**
 * Restarts a brick whose process has died while glusterd still runs. It could not start on a silent disk. After each
 * start, also of the machine, it is searched for files that block it, if there are other copies.
 */
function keepBrick(view: View, observed: Observed): Step[] {
  if (isDiskSilent(view) || brickSeen(observed) === 'unknown') return [];
  const volume = ownVolume(observed);
  if (volume === 'unknown' || volume === 'absent' || !volume.started) return [];
  if (!volume.bricks.includes(view.self)) return [];
  const runs = brickSeen(observed) === 'runs';
  const isSearched = runs && observed.files[searchedPath] !== undefined;
  return [
    ...(isSearched || volume.bricks.length === 1 ? [] : commands.removeUnfinished()),
    ...(runs || awaitsOthers(view) ? [] : [commands.start('the brick on this node does not run')]),
  ];
}

/**
 * Restarts glusterd if it has missed a change that all other nodes have. At its start, it learns the change from
 * them.
 */
function catchUp(view: View, decision: StorageView, observed: Observed): Step[] {
  if (!hasMissedChange(view, decision, observed)) return [];
  const why = 'it missed a change that the other nodes have';
  return [...lowerVersion(view, decision, observed), restartGlusterd(view, why)];
}

function restartGlusterd(view: View, why: string): Step {
  return { ...reloadVolume(view, why), tells: 'healed' };
}

/** glusterd reads its files only at its start. */
function reloadVolume(view: View, why: string): Step {
  const fingerprint = serviceFingerprint(glusterd, configOf(view));
  return {
    kind: 'service',
    id: 'glusterd-restarted',
    action: 'restart',
    service: glusterd,
    fingerprint,
    why,
  };
}

/**
 * The steps for the whole volume, and for every node of it. They fail while a node cannot be reached, or while the brick on
 * this node does not run. So they are tasks of their own: the repairs that follow them still run after a failure.
 */
function wholeVolume(view: View, decision: StorageView, observed: Observed): Step[] {
  const edit = isUp(view, observed) ? dropNfsOption(observed) : [];
  if (edit.length > 0) return [...edit, reloadVolume(view, 'the description of the volume has changed')];
  const changes = [...sendVolume(view, observed), ...volumeSteps(view, decision, observed)];
  const ownTask = (step: CommandStep): readonly Step[] => inTask(step.does, [step]);
  return [
    ...peerRemovals(view, observed).flatMap(ownTask),
    ...(mayChange(view, observed) ? inTask('change the volume', changes) : []),
    // Last, so that no server is joining during the changes.
    ...peerAdditions(view, observed).flatMap(ownTask),
  ];
}

/** Whether a command that changes the volume may run now. */
function mayChange(view: View, observed: Observed): boolean {
  return !awaitsOthers(view) && !hasJoiningPeer(observed);
}

/** Whether the volume is started, and all its nodes are up. */
function isUp(view: View, observed: Observed): boolean {
  const volume = ownVolume(observed);
  if (volume === 'unknown' || volume === 'absent') return false;
  const holders = view.nodes.filter(({ record }) => volume.bricks.includes(record.id));
  return volume.started && holders.every(({ verdict }) => verdict === 'alive');
}

function sentVolume(view: View, observed: Observed): Step[] {
  const taken = takeVolume(observed);
  const reload = taken.length === 0 ? [] : [reloadVolume(view, 'it has a new description of the volume')];
  return [...taken, ...reload, ...dropSentVolume(observed)];
}

/**
 * A change stays unfinished if a node stops answering during it. Then glusterd refuses to make it again, until its restart.
 * The keeper plans only between its commands, so it need not wait.
 */
function unfinishedChange(view: View, observed: Observed): Step[] {
  const why = 'a change of the volume was interrupted; after the restart it is made again';
  const restart = [restartGlusterd(view, why)];
  return managesVolume(view) ? restart : afterChange(observed, restart);
}

/** These steps, once a change that may be in progress must have ended. */
function afterChange(observed: Observed, steps: readonly Step[]): Step[] {
  if (observed.files[changeMarkPath] === undefined) return [commands.markChange()];
  return isChangeOverdue(observed) ? [...steps, commands.unmarkChange()] : [];
}

/**
 * An interrupted change may have copied files to a new brick. The clients did not know the brick, so they did not record what
 * it misses, and these files would stay out of date.
 */
function abandonedCopy(view: View, decision: StorageView, observed: Observed): Step[] {
  if (hasFiles(observed) && awaitsBrick(view, decision, observed))
    return afterChange(observed, emptyFolder(decision));
  return observed.files[changeMarkPath] === undefined ? [] : [commands.unmarkChange()];
}

/** Whether this node is to get a brick, and all nodes of the volume confirm that it has none yet. A silent one may know better. */
function awaitsBrick({ self, nodes }: View, { bricks }: StorageView, observed: Observed): boolean {
  const saved = savedBricks(observed);
  if (!bricks.includes(self) || saved.includes(self) || !saved.some((id) => bricks.includes(id)))
    return false;
  return nodes
    .filter(({ record }) => bricks.includes(record.id))
    .every(({ verdict, facts }) => verdict === 'alive' && facts?.details?.storage?.['row'] === rowOf(saved));
}

/** For the node whose files were there before the volume, once no web server bypasses the volume. */
function adoption(view: View, { bricks }: StorageView, observed: Observed): Step[] {
  const volume = ownVolume(observed);
  const seen = mountSeen(observed.answers['adopting']).state;
  if (seen === 'unknown') return [];
  const mounted = seen !== 'absent';
  const marked = observed.files[markFile.path] !== undefined;
  if (marked) return mounted ? [commands.endAdoption()] : [];
  if (bricks[0] !== view.self || volume === 'unknown' || volume === 'absent' || !volume.started) return [];
  if (!webServersUseVolume(view)) return [];
  return [
    ...commands.adopt(view.self, mounted),
    ...ensureFiles(observed, [markFile]),
    commands.endAdoption(),
  ];
}
