import type { Observed } from '../model/observed.ts';
import type { CommandStep } from '../model/step.ts';
import { copies, type StorageView } from '../model/storage.ts';
import { agentAnswers, carriersOf, type View } from '../model/view.ts';
import { command, shortTimeoutMs } from './commands.ts';
import { savedBricks, writtenPath } from './observed.ts';
import { raiseVersion, rowOf, versionIn } from './volume.ts';

/**
 * After an interrupted change, the other servers keep the new bricks in memory. Any later command for the volume writes them to
 * their files, but not to the file of the server that was interrupted. All files then have the same version, so GlusterFS
 * never makes them equal again (seen with 11.1). These functions prevent this, and repair it.
 */

/** Whether another node has an unfinished change, or has not reported yet. Commands for the volume must wait. */
export function awaitsOthers(view: View): boolean {
  return carriersOf(view, 'storage').some(
    (node) =>
      node.record.id !== view.self &&
      agentAnswers(node) &&
      (node.facts === undefined || node.facts.details?.storage?.['change'] === 'unfinished'),
  );
}

/**
 * For the node with the first copy: takes back a new copy that only other servers have saved. With a higher version, they take
 * the description of this node when its glusterd restarts. No write is lost, because the new copy alone is no majority.
 */
export function overrule(view: View, { bricks }: StorageView, observed: Observed): CommandStep[] {
  const saved = savedBricks(observed);
  if (saved[0] !== view.self || saved.length >= Math.min(copies, bricks.length)) return [];
  const version = versionIn(observed.texts[writtenPath]);
  const longer = rowOf(bricks.slice(0, saved.length + 1));
  const other = carriersOf(view, 'storage').find(({ verdict, facts }) => {
    const said = facts?.details?.storage;
    return verdict === 'alive' && said?.['version'] === String(version) && said['row'] === longer;
  });
  if (other === undefined) return [];
  const edit = ['--in-place', raiseVersion(version), writtenPath];
  const why = `${other.record.name} has saved an interrupted change`;
  return [command('version-raised', 'raise the version of the volume', why, shortTimeoutMs, 'sed', ...edit)];
}
