import { type NodeId, nodeHostname } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import type { CommandStep } from '../model/step.ts';
import { copies, interimCopies, type StorageView } from '../model/storage.ts';
import type { View } from '../model/view.ts';
import * as commands from './commands.ts';
import { backlogSeen, contentSeen, ownVolume } from './observed.ts';
import { awaitsVolume } from './two-versions.ts';
import { poolSeen, rowOf, type Volume, volumeOptions } from './volume.ts';

/**
 * The steps from the present volume to the decided one. Each step may be interrupted. The next plan then starts from
 * the state that it finds.
 */
export function volumeSteps(view: View, { bricks, epoch }: StorageView, observed: Observed): CommandStep[] {
  const volume = ownVolume(observed);
  if (volume === 'unknown' || bricks.length === 0) return [];
  const why = 'nodes can mount it only then';
  if (volume === 'absent') {
    // The volume is created over the folder that contains the files. If the folder does not exist, an earlier step of
    // the plan creates it.
    if (contentSeen(observed) === 'unknown' || !areConnected(view, observed, bricks)) return [];
    return [commands.create(bricks), commands.setOptions(volumeOptions), commands.start(why)];
  }
  const { options } = volume;
  const other = Object.entries(volumeOptions).filter(([key, value]) => options[key] !== value);
  return [
    ...(other.length === 0 ? [] : [commands.setOptions(Object.fromEntries(other))]),
    ...(volume.started ? [] : [commands.start(why)]),
    ...(volume.started && followDecision(view, bricks, epoch) ? change(view, observed, volume, bricks) : []),
  ];
}

/** The steps that change the present bricks to the decided ones. Empty if the change is not safe. */
function change(
  view: View,
  observed: Observed,
  { bricks: now }: Volume,
  wanted: readonly NodeId[],
): CommandStep[] {
  const added = wanted.filter((id) => !now.includes(id));
  if (now.includes('') || added.length === 0 || !areConnected(view, observed, added)) return [];
  if (awaitsVolume(view, added) || areOccupied(view, added)) return [];
  const keepsOrder = now.every((id, index) => wanted[index] === id);
  if (keepsOrder) return wanted.length % copies === 0 ? grow(view, observed, now, added) : [];
  if (now.length !== interimCopies && (now.length !== wanted.length || now.length % copies !== 0)) return [];
  return now.flatMap((id, index) => {
    const successor = wanted[index];
    return successor === undefined || successor === id ? [] : [commands.replace(view, id, successor)];
  });
}

/** Adds the next copy (see `interimCopies`), or space to a volume that has all its copies. */
function grow(
  view: View,
  observed: Observed,
  now: readonly NodeId[],
  added: readonly NodeId[],
): CommandStep[] {
  if (now.length % copies === 0) return [commands.addSpace(added), commands.rebalance()];
  const isComplete =
    now.length === interimCopies && backlogSeen(observed) === 'none' && areComplete(view, now);
  // glusterd needs half a minute to notice that a machine has lost power.
  const hasSource = view.nodes.some(({ record, verdict }) => record.id === now[0] && verdict === 'alive');
  return (now.length === 1 && hasSource) || isComplete
    ? added.slice(0, 1).map((id) => commands.addCopy(id, now.length + 1))
    : [];
}

/** Whether the nodes of these bricks are up, know this volume, and report that no copy lacks a change. */
export function areComplete({ nodes }: View, bricks: readonly NodeId[]): boolean {
  return bricks.every((id) => {
    const node = nodes.find(({ record }) => record.id === id);
    const said = node?.facts?.details?.storage;
    return node?.verdict === 'alive' && said?.['row'] === rowOf(bricks) && said['backlog'] === 'none';
  });
}

/** Whether one of these nodes still has files from an interrupted change. It moves them aside by itself. */
function areOccupied({ nodes }: View, added: readonly NodeId[]): boolean {
  return nodes.some(
    ({ record, facts }) => added.includes(record.id) && facts?.details?.storage?.['part'] === 'occupied',
  );
}

/** Whether every node that is to hold a brick, and is alive, follows this decision. */
function followDecision(view: View, bricks: readonly NodeId[], epoch: number): boolean {
  const holders = view.nodes.filter(
    ({ record, verdict }) => bricks.includes(record.id) && verdict === 'alive',
  );
  return holders.every(({ record, facts }) => {
    return record.id === view.self || facts?.details?.storage?.['epoch'] === String(epoch);
  });
}

/** Whether every node that is to get a brick is in the pool and connected. */
function areConnected(view: View, observed: Observed, nodes: readonly NodeId[]): boolean {
  const { connected } = poolSeen(observed.answers['pool']);
  return nodes.every((id) => id === view.self || connected.includes(nodeHostname(id)));
}
