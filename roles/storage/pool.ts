import { nodeHostname } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import type { CommandStep } from '../model/step.ts';
import { carriersOf, type NodeView, type View } from '../model/view.ts';
import * as commands from './commands.ts';
import { ownVolume } from './observed.ts';
import { poolSeen } from './volume.ts';

/** A node that carries storage joins the pool once its glusterd runs. */
export function peerAdditions(view: View, observed: Observed): CommandStep[] {
  if (observed.answers['pool'] === undefined || ownVolume(observed) === 'unknown') return [];
  const { known } = poolSeen(observed.answers['pool']);
  return otherCarriers(view)
    .filter((node) => canJoin(view, node) && !known.includes(nodeHostname(node.record.id)))
    .map(({ record }) => commands.addPeer(record.id, record.name));
}

/** A node that no longer carries storage, and holds no brick, is removed from the pool. */
export function peerRemovals(view: View, observed: Observed): CommandStep[] {
  const volume = ownVolume(observed);
  if (volume === 'unknown') return [];
  const holders = volume === 'absent' ? [] : volume.bricks;
  const carriers = otherCarriers(view).map(({ record }) => record.id);
  const needed = new Set([...carriers, ...holders, ...(view.storage?.bricks ?? [])].map(nodeHostname));
  const { known } = poolSeen(observed.answers['pool']);
  return known.filter((peer) => !needed.has(peer)).map(commands.removePeer);
}

function otherCarriers(view: View): readonly NodeView[] {
  return carriersOf(view, 'storage').filter(({ record }) => record.id !== view.self);
}

/**
 * Whether a node can be added to the pool. One that does not answer would only delay the command. One that follows an older
 * decision may still know a volume that was given up. The servers would then reject each other permanently.
 */
export function canJoin({ storage }: View, { verdict, facts }: NodeView): boolean {
  const said = facts?.details?.storage;
  return verdict === 'alive' && said?.['glusterd'] === 'runs' && said['epoch'] === String(storage?.epoch);
}
