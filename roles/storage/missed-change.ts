import type { Observed } from '../model/observed.ts';
import type { CommandStep } from '../model/step.ts';
import type { StorageView } from '../model/storage.ts';
import type { NodeView, View } from '../model/view.ts';
import { command, shortTimeoutMs } from './commands.ts';
import { savedBricks, writtenPath } from './observed.ts';
import { reportedVersion, rowOf, versionIn } from './volume.ts';

/**
 * A server can miss a change of the volume: glusterd skips a peer that is not connected, and one that restarts forgets a change
 * that it has not saved. Servers compare their descriptions only when they connect. Until then, the client on this node does not
 * know the new brick, and its writes miss that copy.
 */

/**
 * Whether all other nodes that are to hold a brick have saved the same bricks, and this node has not. A report with a lower
 * version does not count, because it may be older than the last change.
 */
export function hasMissedChange(view: View, decision: StorageView, observed: Observed): boolean {
  const saved = savedBricks(observed);
  const others = otherHolders(view, decision);
  const [row, ...more] = new Set(others.map(({ facts }) => facts?.details?.storage?.['row']));
  if (saved.length === 0 || row === undefined || more.length > 0 || row === rowOf(saved)) return false;
  // The repair restarts the brick on this node, so the other copies must be available.
  if (saved.includes(view.self) && others.some(({ verdict }) => verdict !== 'alive')) return false;
  return others.every((node) => reportedVersion(node) >= versionIn(observed.texts[writtenPath]));
}

/**
 * Lets the description of the others win at the next start of glusterd. Servers with the same version and different bricks only
 * reject each other (`glusterd_compare_friend_volume` in glusterd-utils.c, 11.1).
 */
export function lowerVersion(view: View, decision: StorageView, observed: Observed): CommandStep[] {
  const version = versionIn(observed.texts[writtenPath]);
  const equal = otherHolders(view, decision).find((node) => reportedVersion(node) === version);
  if (equal === undefined || version === 0) return [];
  const edit = ['--in-place', `s/^version=${String(version)}$/version=${String(version - 1)}/`, writtenPath];
  const why = `${equal.record.name} has other bricks under the same version`;
  return [command('version-lowered', 'lower the version of the volume', why, shortTimeoutMs, 'sed', ...edit)];
}

function otherHolders({ self, nodes }: View, { bricks }: StorageView): readonly NodeView[] {
  return nodes.filter(({ record }) => record.id !== self && bricks.includes(record.id));
}
