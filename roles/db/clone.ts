import type { GtidPosition } from '../model/database.ts';
import { whyNotFollow } from '../model/debian-releases.ts';
import type { Observed } from '../model/observed.ts';
import type { CloneStep } from '../model/step.ts';
import { carriersOf, type NodeView, selfOf, type View } from '../model/view.ts';
import { ownOrigin } from './files.ts';
import { hasOtherData, isHopeless } from './follow.ts';
import { follows } from './lag.ts';
import { primaryOn, stoppedAt } from './missing-writes.ts';
import { ownWritesOf } from './own-writes.ts';
import { mariadb } from './service.ts';
import { type ServerState, stateOf } from './state.ts';
import { databaseTaskOf } from './task.ts';

/** Virtual machines do not report the speed of their network. */
const usualMbit = 1_000;
/** A copy leaves the other half of the network to visitors and replication. */
const networkShare = 0.5;
const bytesPerMbit = 125_000;

/**
 * Copies the data of another server, if the primary serves and this node has no data of this cluster. Also if its data are
 * too old for the binary logs of the primary, and the primary has all of them, or all that were ever confirmed.
 */
export function ensureClone(view: View, observed: Observed): CloneStep[] {
  const task = databaseTaskOf(view);
  const saves = ownWritesOf(view, observed) === 'unconfirmed';
  const replaces = saves ? stateOf(observed)?.current : replaceableData(view, observed);
  if (task.kind !== 'replica' || view.confirmed !== true) return [];
  if (ownOrigin(view, observed) !== undefined && replaces === undefined) return [];
  const primary = view.nodes.find(({ record }) => record.id === task.database.primary);
  if (primary?.facts?.details?.db?.['serves'] !== 'primary') return [];
  const self = selfOf(view);
  if (whyNotFollow(self, primary) !== undefined) return [];
  // Only the primary can say which writes of this node it lacks.
  const donor = (saves ? undefined : leastBusyReplica(view)) ?? primary;
  const mbit = Math.min(...[self, donor].map(({ facts }) => facts?.hardware.networkMbit ?? usualMbit));
  return [
    {
      kind: 'clone',
      id: 'data-cloned',
      service: mariadb,
      donor: donor.record.id,
      older: whyNotFollow(donor, self) !== undefined,
      bytesPerSecond: mbit * bytesPerMbit * networkShare,
      ...(replaces === undefined ? {} : { replaces }),
      ...(saves ? { saves } : {}),
      why: saves
        ? `this node had writes that ${primary.record.name} never received`
        : whyClone(primary.record.name, replaces, stateOf(observed)),
    },
  ];
}

/**
 * The replica with the lowest load among those that keep up and have the MariaDB of this node. A replica is the better
 * source, because the end of a copy blocks the commits of its source for a moment.
 */
function leastBusyReplica(view: View): NodeView | undefined {
  const self = selfOf(view);
  const able = carriersOf(view, 'db').filter((node) => {
    const isSameRelease = whyNotFollow(self, node) === undefined && whyNotFollow(node, self) === undefined;
    return node !== self && follows(node) && isSameRelease;
  });
  return able.toSorted((one, other) => (one.facts?.load ?? 0) - (other.facts?.load ?? 0))[0];
}

function whyClone(
  primary: string,
  replaces: GtidPosition | undefined,
  state: ServerState | undefined,
): string {
  if (state !== undefined && hasOtherData(state))
    return `the data of this node differ from those of ${primary}`;
  return replaces === undefined
    ? `this node becomes a replica of ${primary} and has no copy of its data yet`
    : `${primary} has all data of this node up to ${replaces}, but no longer the binary logs that follow`;
}

/** The position of the data here, if they are of no use: the primary has all of them, and no way to continue them. */
function replaceableData(view: View, observed: Observed): GtidPosition | undefined {
  const state = stateOf(observed);
  if (state === undefined || !isHopeless(state)) return undefined;
  const stopped = stoppedAt(state);
  return primaryOn(view, stopped) === 'holds' ? stopped : undefined;
}
