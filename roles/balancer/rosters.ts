import { letsCacheIn } from '../model/firewall-callers.ts';
import { listen } from '../model/listen.ts';
import type { Observed } from '../model/observed.ts';
import { type Roster, rosterOf } from '../model/roster.ts';
import { type Slot, slotCommands, slotCount, slotsOf } from '../model/slots.ts';
import { inSlots, runningSlots, writtenSlots } from '../model/slots-observed.ts';
import type { Step } from '../model/step.ts';
import type { NodeView, View } from '../model/view.ts';
import { configPath, runtimeSocket } from './service.ts';
import { type ServedGroup, slotsIn, webGroups } from './web-groups.ts';
import { workerSlots } from './worker-requests.ts';

/** The slots of all backends. */
export interface AllSlots {
  readonly web: readonly Slot[];
  /** The caches and, as their backups, the web servers. */
  readonly cache: readonly Slot[];
  readonly groups: readonly ServedGroup[];
}

/** All slots, as the rosters define them. */
export function allSlots(view: View, observed: Observed): AllSlots {
  const web = slotsOf(webRoster(view, observed), listen.web);
  const groups = webGroups(view).map((group): ServedGroup => {
    const { suffix, domains } = group;
    const before = slotsInForce(observed, `web${suffix}`);
    const isIn = ({ record }: NodeView): boolean =>
      (inSlots(before, record.ordinal, record.address)?.state ?? 'out') !== 'out';
    return { suffix, domains, slots: slotsIn(group, view, web, isIn) };
  });
  // A request for any application may come to a backup. So a backup must be in every group.
  const backups = web.map((slot, index): Slot => {
    const number = slot.number + slotCount;
    const lacks = groups.some(({ slots }) => slots[index]?.state === 'out');
    return lacks ? { ...slot, number, state: 'out' } : { ...slot, number };
  });
  const caches = slotsOf(rosterInForce(view, observed, 'cache'), listen.cache).map((slot) =>
    onceLetIn(view, slot),
  );
  return { web, cache: [...caches, ...backups], groups };
}

/** A cache that this node does not let in yet gets no request: it could not ask for a missing page. */
function onceLetIn(view: View, slot: Slot): Slot {
  const isLetIn = slot.state !== 'ready' || letsCacheIn(view, slot.number);
  return isLetIn ? slot : { ...slot, state: 'out' };
}

/**
 * The slots by the name of their backend. The web servers in all other backends follow the states of those in `web`. So
 * they must get their addresses first.
 */
function byBackend({ web, cache, groups }: AllSlots): readonly (readonly [string, readonly Slot[]])[] {
  return [
    ...groups.flatMap(({ suffix, slots }) => [
      ...['once', 'anyway', 'web'].map((backend) => [`${backend}${suffix}`, slots] as const),
      [`workers${suffix}`, workerSlots(slots)] as const,
    ]),
    ['workers', workerSlots(web)],
    ['once', web],
    ['anyway', web],
    ['cache', cache],
    ['web', web],
  ];
}

/**
 * Changes the slots of the running HAProxy to those of the rosters, without a reload. Does nothing while HAProxy does
 * not answer.
 */
export function rosterSteps(view: View, observed: Observed): Step[] {
  const answer = observed.answers['slots'];
  if (runningSlots(answer, 'web') === undefined) return [];
  const commands = byBackend(allSlots(view, observed)).flatMap(([backend, wanted]) => {
    const running = runningSlots(answer, backend) ?? [];
    // A HAProxy that runs with an older configuration may not have every backend.
    if (running.length === 0) return [];
    return wanted.flatMap((slot) =>
      slotCommands(
        backend,
        running.find(({ number }) => number === slot.number),
        slot,
      ),
    );
  });
  if (commands.length === 0) return [];
  const [web, cache] = [webRoster(view, observed), rosterInForce(view, observed, 'cache')].map(countsOf);
  const why = `${web} web servers and ${cache} caches are ready`;
  return [{ kind: 'runtime', id: 'roster-updated', socket: runtimeSocket, commands, why }];
}

function countsOf({ endpoints }: Roster): string {
  const ready = endpoints.filter(({ state }) => state === 'ready').length;
  return `${ready} of ${endpoints.length}`;
}

export function webRoster(view: View, observed: Observed): Roster {
  return rosterInForce(view, observed, 'web');
}

/**
 * The roster of a role. A node that has not reported yet keeps the state that it has in the running roster. So
 * missing reports never make the roster empty.
 */
function rosterInForce(view: View, observed: Observed, role: 'web' | 'cache'): Roster {
  const slots = slotsInForce(observed, role);
  return rosterOf(view, role, (node) => inSlots(slots, node.record.ordinal, node.record.address));
}

function slotsInForce(observed: Observed, backend: string): readonly Slot[] {
  return (
    runningSlots(observed.answers['slots'], backend) ?? writtenSlots(observed.texts[configPath], backend)
  );
}
