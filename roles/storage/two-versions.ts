import { hasLaterGluster } from '../model/debian-releases.ts';
import { fingerprint } from '../model/fingerprint.ts';
import { type NodeId, nodeHostname } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { CommandStep } from '../model/step.ts';
import { volumeName } from '../model/storage.ts';
import { carriersOf, type NodeView, selfOf, type View } from '../model/view.ts';
import { command, gluster, shortTimeoutMs } from './commands.ts';
import { glusterdFolder, ownVolume, sentName, sentPath, writtenPath } from './observed.ts';
import { poolSeen, raiseVersion, reportedVersion, versionIn } from './volume.ts';

/**
 * Lets GlusterFS 10 (Debian 12) and 11 (Debian 13) share a volume. Two faults of 11.1 prevent this otherwise:
 * - It drops the option `nfs.disable` from its description of the volume. The checksums then differ, and the servers reject
 *   each other (GlusterFS issue 4016).
 * - It cannot take a description from version 10, because it requires a field that 10 does not send (`snap_type`).
 *
 * Each function returns commands. After those of `dropNfsOption` and `takeVolume`, glusterd must restart.
 */

/** No server of muster uses this option. */
const nfsOption = 'nfs.disable';

/** Remembers what this node has sent since it started. */
export function sentMarkOf(view: View): string {
  const waiting = laterNodes(view).map(({ record }) => record.id);
  return `${paths.run}/volume-sent-${fingerprint([reportedVersion(selfOf(view)), waiting])}`;
}

/** Whether the description on this node still has the option. */
export function hasNfsOption({ texts }: Observed): boolean {
  return texts[writtenPath]?.includes(`\n${nfsOption}=`) === true;
}

/**
 * Removes the option from the description on this node. No command can do this. With a higher version number, the other
 * servers take the description from this one.
 */
export function dropNfsOption(observed: Observed): CommandStep[] {
  if (!hasNfsOption(observed)) return [];
  const next = raiseVersion(versionIn(observed.texts[writtenPath]));
  const edit = ['--in-place', '--expression', `/^${nfsOption}=/d`, '--expression', next, writtenPath];
  const why = 'GlusterFS 11 of Debian 13 would reject a volume with it';
  return [
    command('nfs-option-removed', `remove the option ${nfsOption}`, why, shortTimeoutMs, 'sed', ...edit),
  ];
}

/** Sends the description of the volume to servers with a later GlusterFS that do not have this version of it. */
export function sendVolume(view: View, observed: Observed): CommandStep[] {
  const { connected } = poolSeen(observed.answers['pool']);
  const waiting = laterNodes(view);
  const mark = sentMarkOf(view);
  const isReported = reportedVersion(selfOf(view)) === versionIn(observed.texts[writtenPath]);
  const areConnected = waiting.every(({ record }) => connected.includes(nodeHostname(record.id)));
  if (waiting.length === 0 || !isReported || !areConnected || observed.files[mark] !== undefined) return [];
  const why = `GlusterFS on ${waiting.map(({ record }) => record.name).join(' and ')} cannot fetch it from an earlier version`;
  const parts = ['info', 'bricks', 'node_state.info'].map((name) => `${volumeName}/${name}`);
  return [
    tar('volume-packed', 'pack the description of the volume', why, '--create', ...parts),
    gluster(
      'volume-sent',
      'send the description of the volume',
      why,
      'system::',
      'copy',
      'file',
      `/${sentName}`,
    ),
    command('sending-recorded', `create ${mark}`, 'each version is sent once', shortTimeoutMs, 'touch', mark),
  ];
}

/** Takes a description that was sent, if it is newer than the one that glusterd has. */
export function takeVolume(observed: Observed): CommandStep[] {
  const [sent, own] = [versionIn(observed.texts[sentPath]), versionIn(observed.texts[writtenPath])];
  if (sent <= (ownVolume(observed) === 'absent' ? 0 : own)) return [];
  const why = 'another storage node has sent a newer one';
  const mark = `${glusterdFolder}/glusterd.upgrade`;
  return [
    tar('volume-unpacked', 'unpack the description of the volume', why, '--extract'),
    remove(mark, 'glusterd then writes the other files of the volume again'),
  ];
}

/** Every server of the pool receives the description. */
export function dropSentVolume({ texts }: Observed): CommandStep[] {
  return texts[sentPath] === undefined
    ? []
    : [remove(sentPath, 'glusterd has this description of the volume')];
}

/**
 * Whether one of these nodes still has to take the description. Its glusterd then restarts. If it gets a brick at that moment,
 * it never starts this brick.
 */
export function awaitsVolume(view: View, nodes: readonly NodeId[]): boolean {
  return laterNodes(view).some(({ record }) => nodes.includes(record.id));
}

function laterNodes(view: View): readonly NodeView[] {
  const self = selfOf(view);
  return carriersOf(view, 'storage').filter(
    (node) =>
      node.verdict === 'alive' &&
      node.facts?.details?.storage?.['glusterd'] === 'runs' &&
      hasLaterGluster(node, self) &&
      reportedVersion(node) < reportedVersion(self),
  );
}

function tar(id: string, does: string, why: string, ...words: readonly string[]): CommandStep {
  const place = [`--directory=${glusterdFolder}/vols`, `--file=${sentPath}`];
  return command(id, does, why, shortTimeoutMs, 'tar', ...place, ...words);
}

function remove(path: string, why: string): CommandStep {
  return command('volume-file-deleted', `delete ${path}`, why, shortTimeoutMs, 'rm', '--force', path);
}
