import { ensureFiles, ensurePackages, ensureService, serviceFingerprint } from '../model/ensure.ts';
import { externalId, nextOf } from '../model/external-storage.ts';
import type { Details } from '../model/facts.ts';
import { mountSeen } from '../model/mount.ts';
import type { Observed, Question } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { filesPath, usesVolume } from '../model/storage.ts';
import { selfOf, type View } from '../model/view.ts';
import { sharedClient, sharedFiles } from './shared-client.ts';
import { makePoint, secureMount, sharedCommand, showFolder } from './shared-commands.ts';
import { externalPackages, hasMounted, planExternal, wantedExternal } from './shared-external.ts';
import { mountNfs, mountsNfs, nfsClientPackages } from './shared-nfs.ts';

/** The packages that mount the volume. */
export const volumePackages = ['glusterfs-client'];

/** The packages that the mount needs, by storage driver. */
export function sharedPackages(view: View): readonly string[] {
  const externals = [wantedExternal(view), nextOf(view)].filter((one) => one !== undefined);
  return [...(mountsNfs(view) ? nfsClientPackages : volumePackages), ...externals.flatMap(externalPackages)];
}

/** The files of the mount. */
export function sharedFilesOf(view: View): readonly FileSpec[] {
  return usesVolume(view) ? sharedFiles(view) : [];
}

/** Whether the common files answer and can be written. Each node writes its own file, because all nodes ask. */
export function sharedQuestion({ self }: View): Question {
  return { kind: 'mount', path: paths.shared, touch: `.muster-${self}` };
}

/** Mounts the common files where the applications look for them. */
export function planShared(view: View, observed: Observed): Step[] {
  return [...secureMount(observed), ...mountShared(view, observed)];
}

function mountShared(view: View, observed: Observed): Step[] {
  const external = wantedExternal(view);
  if (external !== undefined) return planExternal(view, external, observed);
  if (usesVolume(view)) return volume(view, observed);
  if (mountsNfs(view)) {
    const missing = ensurePackages(observed, nfsClientPackages, 'the mount of the common files');
    return [...missing, ...mountNfs(view, observed)];
  }
  const driver = view.storage?.driver;
  if (driver === undefined || mountSeen(observed.answers['shared']).state !== 'absent') return [];
  return driver === 'external' ? [] : folder();
}

/**
 * Starts the client of the volume when a node reports that the volume is started. After that the client keeps
 * running, whatever happens to the volume.
 */
function volume(view: View, observed: Observed): Step[] {
  const started = view.nodes.some(({ facts }) => facts?.details?.storage?.['volume'] === 'started');
  if (!started && observed.loaded[sharedClient.unit] === undefined) return [];
  const files = sharedFiles(view);
  return [
    ...ensurePackages(observed, volumePackages, 'the mount of the common files'),
    ...ensureFiles(observed, files),
    ...ensureService(observed, sharedClient, files, 'restart'),
  ];
}

/** Removes the mount of the volume after the end of its client. It would only give errors. */
export function leaveVolume(observed: Observed): Step[] {
  const seen = mountSeen(observed.answers['shared']);
  const isVolume = 'type' in seen && seen.type === 'fuse.glusterfs';
  return isVolume ? [sharedCommand('leave', 'umount', '--lazy', paths.shared)] : [];
}

/** The kernel's message for ENOTCONN: the client has a connection to no server, or to too few. */
const notConnected = 'Transport endpoint is not connected';

/**
 * Starts the client again if it stays without servers although they work. A client that lost all connections at the same
 * time may never open new ones (github.com/gluster/glusterfs/issues/1463). A healthy one needs a few seconds, so the
 * files must also have been silent in the last report of this node. The pause between two restarts grows
 * (agent/reconcile/back-off.ts).
 */
export function reconnectShared(view: View, observed: Observed): Step[] {
  const seen = mountSeen(observed.answers['shared']);
  const isCutOff =
    seen.state === 'refuses' && seen.type === 'fuse.glusterfs' && seen.trouble === notConnected;
  const wasSilent = selfOf(view).facts?.details?.web?.['shared'] === 'silent';
  if (!usesVolume(view) || !isCutOff || !wasSilent || !mostBricksWork(view)) return [];
  const why = 'its client has lost the servers, which work, and does not connect to them again';
  const fingerprint = serviceFingerprint(sharedClient, sharedFiles(view));
  const restart = { kind: 'service', id: 'shared-reconnected', action: 'restart', tells: 'healed' } as const;
  return [{ ...restart, service: sharedClient, fingerprint, why }];
}

/** A node that is chosen for a brick and reports that it has none yet does not count. */
function mostBricksWork({ nodes, storage }: View): boolean {
  const waiting = nodes.filter(({ facts }) => (facts?.details?.storage?.['part'] ?? 'held') !== 'held');
  const bricks = (storage?.bricks ?? []).filter((id) => !waiting.some(({ record }) => record.id === id));
  const working = nodes.filter(({ record, verdict, facts }) => {
    const state = facts?.health.storage?.state;
    return bricks.includes(record.id) && verdict === 'alive' && state !== undefined && state !== 'failing';
  });
  return 2 * working.length > bricks.length;
}

/** Mounts the folder on this node's own disk. */
function folder(): Step[] {
  return [
    sharedCommand('make', 'install', '-d', '-m', '0755', filesPath),
    makePoint(),
    ...showFolder(filesPath, 'rw'),
  ];
}

/** Completes a sentence that begins with "the common files". */
export const mountWords = {
  unknown: 'were not checked yet',
  absent: 'are not mounted yet',
  refuses: 'cannot be written',
  hangs: 'do not answer',
} as const;

/** A note about the common files for a node that serves pages. Empty if they work. */
export function sharedNote(view: View, observed: Observed): string {
  const seen = mountSeen(observed.answers['shared']);
  if (view.storage === undefined || seen.state === 'answers') return '';
  return `; the common files ${mountWords[seen.state]}: uploads fail`;
}

/** How this node gets the common files, for `facts.details`. `silent` while they do not answer. */
export function sharedDetail(view: View, observed: Observed): Details {
  const seen = mountSeen(observed.answers['shared']);
  if (view.storage === undefined || seen.state === 'unknown') return {};
  if (seen.state !== 'answers') return { shared: 'silent' };
  const external = wantedExternal(view);
  if (external !== undefined && hasMounted(external, observed))
    return { shared: 'external', external: externalId(external) };
  if (seen.type === 'fuse.glusterfs') return { shared: 'gluster' };
  return { shared: seen.type === 'nfs4' ? 'nfs' : 'local' };
}
