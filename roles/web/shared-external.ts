import { ensureOff, ensurePackages } from '../model/ensure.ts';
import { type ExternalMount, externalId, externalOf, nextOf } from '../model/external-storage.ts';
import type { Details } from '../model/facts.ts';
import { mountSeen } from '../model/mount.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/step.ts';
import { volumeName } from '../model/storage.ts';
import type { View } from '../model/view.ts';
import { sharedClient } from './shared-client.ts';
import { hiddenMounts, makePoint, mountRemote, tryRemote } from './shared-commands.ts';
import { nfsClientPackages } from './shared-nfs.ts';

/** The file system outside the cluster that this node should mount. Undefined while the cluster stores the files. */
export function wantedExternal(view: View): ExternalMount | undefined {
  const { driver, covered } = view.storage ?? {};
  return driver === 'external' || covered === true ? externalOf(view) : undefined;
}

/**
 * Names the external file system that was mounted last. The kernel does not show the source as the operator wrote it. The
 * file is gone after a restart of the machine, like the mount.
 */
export const mountedPath = `${hiddenMounts}/external`;

/** The packages that mount this file system, as far as muster knows them. */
export function externalPackages({ type }: ExternalMount): readonly string[] {
  return type.startsWith('nfs') ? nfsClientPackages : [];
}

/** Whether applications on this node use this file system. A client of the former volume covers it if it starts again. */
export function hasMounted(external: ExternalMount, { answers, texts }: Observed): boolean {
  const seen = mountSeen(answers['shared']);
  if (!('source' in seen) || seen.source.endsWith(`.muster:${volumeName}`)) return false;
  return texts[mountedPath] === externalId(external);
}

/**
 * Mounts the external file system. It covers the former mount, so that no access fails. The client of a former volume ends when
 * the move is complete.
 */
export function planExternal(view: View, external: ExternalMount, observed: Observed): Step[] {
  const why = 'the common files are stored outside the cluster';
  const off = view.storage?.covered === true ? [] : ensureOff(observed, [sharedClient], why);
  const { state } = mountSeen(observed.answers['shared']);
  if (state === 'unknown' || hasMounted(external, observed)) return off;
  const file = { path: mountedPath, content: externalId(external), mode: 0o600, owner: 'root:root' };
  return [
    ...off,
    ...ensurePackages(observed, externalPackages(external), 'the mount of the common files'),
    ...(state === 'absent' ? [makePoint()] : []),
    ...mountRemote(external),
    { kind: 'file', id: 'shared-mount-noted', file, why },
  ];
}

/** Names the run of `muster storage move` whose file system this node could mount. */
export const triedPath = `${hiddenMounts}/tried`;

/** Mounts the file system of a move once. Otherwise a node that cannot do it would be found only after the switch. */
export function tryNext(view: View, observed: Observed): Step[] {
  const next = nextOf(view);
  if (next === undefined || observed.texts[triedPath] === next.run) return [];
  const file = { path: triedPath, content: next.run, mode: 0o600, owner: 'root:root' };
  return [
    ...ensurePackages(observed, externalPackages(next), 'the mount of the common files'),
    ...tryRemote(next),
    {
      kind: 'file',
      id: 'shared-mount-noted',
      file,
      why: 'muster storage move waits until all web nodes can mount the new place',
    },
  ];
}

/** Tells the other nodes for which run this node has tried it. */
export function triedDetail({ texts }: Observed): Details {
  const tried = texts[triedPath];
  return tried === undefined ? {} : { tried };
}
