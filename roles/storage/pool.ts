import { nodeHostname } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import type { CommandStep } from '../model/step.ts';
import { carriersOf, type NodeView, type View } from '../model/view.ts';
import * as commands from './commands.ts';
import { ownVolume } from './observed.ts';
import { poolSeen } from './volume.ts';

/**
 * The members of the pool. A node that carries storage joins once its glusterd runs. A node that no longer carries
 * storage, and holds no brick, is removed.
 */
export function poolSteps(view: View, observed: Observed): CommandStep[] {
  const volume = ownVolume(observed);
  if (observed.answers['pool'] === undefined || volume === 'unknown') return [];
  const { known } = poolSeen(observed.answers['pool']);
  const nodes = carriersOf(view, 'storage').filter(({ record }) => record.id !== view.self);
  const missing = nodes.filter(
    (node) => canJoin(view, node) && !known.includes(nodeHostname(node.record.id)),
  );
  const holders = volume === 'absent' ? [] : volume.bricks;
  const needed = [...nodes.map(({ record }) => record.id), ...holders, ...(view.storage?.bricks ?? [])];
  const unneeded = known.filter((peer) => !needed.some((id) => nodeHostname(id) === peer));
  return [
    ...missing.map(({ record }) => commands.addPeer(record.id, record.name)),
    ...unneeded.map(commands.removePeer),
  ];
}

/**
 * Whether a node can be added to the pool. One that does not answer would only delay the command. One that follows an older
 * decision may still know a volume that was given up. The servers would then reject each other permanently.
 */
export function canJoin({ storage }: View, { verdict, facts }: NodeView): boolean {
  const said = facts?.details?.storage;
  return verdict === 'alive' && said?.['glusterd'] === 'runs' && said['epoch'] === String(storage?.epoch);
}
