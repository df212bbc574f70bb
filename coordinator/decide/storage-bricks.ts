import { diskTrouble } from '../../roles/model/disk-report.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { copies, groupOf, type StorageDecision } from '../../roles/model/storage.ts';
import { carriersOf, type NodeView, nameOf, type View } from '../../roles/model/view.ts';
import { canJoin } from '../../roles/storage/pool.ts';
import { bricksSoFar, rowOf } from '../../roles/storage/volume.ts';

/** The nodes that hold the volume from now on. `sentence` is set if this is a change. */
export interface Bricks {
  readonly nodes: readonly NodeId[];
  readonly sentence?: string;
}

/**
 * Changes the nodes of the volume, one change at a time, and only when the previous change is complete. A copy whose
 * node is gone moves to a free node. A single copy becomes three. Three more free nodes add space.
 */
export function bricksAfter(view: View, now: StorageDecision, forbidden: (id: NodeId) => boolean): Bricks {
  const { bricks } = now;
  const broken = brokenHolder(view, now, forbidden);
  if (!isWhole(view, now, broken) && !lostHolderDuringGrowth(view, now)) return { nodes: bricks };
  const free = carriersOf(view, 'storage').filter(
    (node) => isFree(view, node, now) && !forbidden(node.record.id),
  );
  const leaving = bricks.find((id) => !isHere(view, id)) ?? broken ?? bricks.find(forbidden);
  return replaced(view, now, free, leaving) ?? grown(view, now, free) ?? { nodes: bricks };
}

/**
 * A node that the operator wants without its copy, and whose disk accepts no writes. This copy never becomes complete, so
 * muster must not wait for that. The two other copies must work, because they are the only source.
 */
export function brokenHolder(
  { nodes }: View,
  { bricks }: StorageDecision,
  forbidden: (id: NodeId) => boolean,
): NodeId | undefined {
  const holders = nodes.filter(({ record, verdict }) => bricks.includes(record.id) && verdict === 'alive');
  const working = holders.filter(
    (node) =>
      diskTrouble(node, 'storage') === undefined && node.facts?.details?.storage?.['row'] === rowOf(bricks),
  );
  return holders.find((node) => {
    const { id } = node.record;
    const sources = working.filter(({ record }) => groupOf(bricks, id).includes(record.id));
    return forbidden(id) && diskTrouble(node, 'storage') !== undefined && sources.length === copies - 1;
  })?.record.id;
}

/**
 * Whether the volume is complete: its keeper reports it as decided, and no available copy lacks data. Missing data is
 * not checked while a holder of the volume is dead, has left, or is `broken`.
 */
function isWhole(view: View, { bricks, keeper }: StorageDecision, broken: NodeId | undefined): boolean {
  const row = rowOf(bricks);
  const said = (id: NodeId | undefined): Readonly<Record<string, string>> =>
    view.nodes.find(({ record }) => record.id === id)?.facts?.details?.storage ?? {};
  if (said(keeper)['row'] !== row || said(keeper)['volume'] !== 'started') return false;
  const [first] = bricks;
  if (bricks.length === 1) return said(first)['adopted'] === 'yes';
  const gone = broken !== undefined || bricks.some((id) => !isHere(view, id));
  return gone || bricks.every((id) => said(id)['row'] === row && said(id)['backlog'] === 'none');
}

/**
 * Whether one copy becomes three, and a node that is gone must be replaced to continue. The first node may
 * have the only complete copy, so it is replaced only after the operator has removed it.
 */
function lostHolderDuringGrowth(view: View, now: StorageDecision): boolean {
  const first = view.nodes.find(({ record }) => record.id === now.bricks[0]);
  const count = bricksSoFar(view, now);
  if (count === undefined || first?.verdict === 'dead') return false;
  const hasSource = now.bricks.slice(0, count).some((id) => isHere(view, id));
  return hasSource && now.bricks.some((id) => !isHere(view, id));
}

function isHere(view: View, id: NodeId): boolean {
  const node = view.nodes.find(({ record }) => record.id === id);
  return node !== undefined && node.verdict !== 'dead' && node.verdict !== 'left';
}

/** Whether a node can take a copy: it has no files of the volume, can join the pool, and is not drained. */
function isFree(view: View, node: NodeView, { bricks }: StorageDecision): boolean {
  const { record, facts } = node;
  const able = canJoin(view, node) && facts?.details?.storage?.['part'] === 'free';
  return able && record.drained !== true && !bricks.includes(record.id);
}

/**
 * Replaces one copy of three at a time, while the two other copies are available as its source. The only copy stays
 * where it is.
 */
function replaced(
  view: View,
  { bricks }: StorageDecision,
  [successor]: readonly NodeView[],
  leaving: NodeId | undefined,
): Bricks | undefined {
  if (bricks.length < copies || successor === undefined || leaving === undefined) return undefined;
  const group = groupOf(bricks, leaving).filter((id) => id !== leaving);
  if (!group.every((id) => isHere(view, id))) return undefined;
  const { id, name } = successor.record;
  const nodes = bricks.map((brick) => (brick === leaving ? id : brick));
  return {
    nodes,
    sentence: `${name} stores a copy of the common files in place of ${nameOf(view, leaving)}`,
  };
}

function grown(view: View, { bricks }: StorageDecision, free: readonly NodeView[]): Bricks | undefined {
  const needed = bricks.length < copies ? copies - bricks.length : copies;
  if (free.length < needed || bricks.some((id) => !isHere(view, id))) return undefined;
  const added = free.slice(0, needed);
  const nodes = [...bricks, ...added.map(({ record }) => record.id)];
  const names = added.map(({ record }) => record.name).join(' and ');
  const effect = bricks.length < copies ? 'every file gets three copies' : 'the volume gets more space';
  return { nodes, sentence: `${names} store common files too: ${effect}` };
}
