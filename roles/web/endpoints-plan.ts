import { readers, serversOf, type UsedNow, writers } from '../model/database-roster.ts';
import { ensureFiles, ensureService } from '../model/ensure.ts';
import type { Details } from '../model/facts.ts';
import { listen } from '../model/listen.ts';
import type { NodeId } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import type { Roster } from '../model/roster.ts';
import { slotCommands, slotsOf } from '../model/slots.ts';
import { answeringSlots, inSlots, runningSlots, writtenSlots } from '../model/slots-observed.ts';
import type { FileSpec, RuntimeStep, Step } from '../model/step.ts';
import { carriersOf, selfOf, type View } from '../model/view.ts';
import { endpoints, endpointsConfig, endpointsSocket, endpointsUnitFile } from './endpoints-service.ts';
import {
  type Backend,
  type BackendSlots,
  backends,
  endpointsText,
  endpointsUnit,
} from './endpoints-texts.ts';
import type { WebSettings } from './settings.ts';
import { endpointConnections, endpointThreads } from './sizing.ts';

/** Assumed while the hardware of a node is not known: a small machine. */
const unknownHardware = { cores: 1, memoryMiB: 512, openFiles: 1_024, init: 'none' as const };

interface Input {
  readonly view: View;
  readonly settings: WebSettings;
  readonly observed: Observed;
}

/**
 * Keeps the endpoints running and their slots up to date with the databases. A change of the slots needs no reload.
 */
export function ensureEndpoints(input: Input): Step[] {
  const files = endpointsFiles(input);
  return [
    ...ensureFiles(input.observed, files),
    ...ensureService(input.observed, endpoints, files),
    ...slotSteps(input.view, input.observed),
  ];
}

/**
 * The new primary, which gets no connections yet. It must accept writes before `slotSteps` adds it. Undefined if writes
 * go to the primary already, and during a move.
 */
export function nextPrimary(view: View, observed: Observed): NodeId | undefined {
  const { primary, move } = view.database ?? {};
  const isUsed = carriersOf(view, 'db').some(
    (node) => node.record.id === primary && usedIn(observed, 'writes')(node) === 'ready',
  );
  return move !== undefined || isUsed ? undefined : primary;
}

/**
 * The commands that set HAProxy's slots to the databases in use now. They are based on the state that HAProxy
 * reports. There are none while HAProxy does not answer. `isOpen`: whether the primary accepts writes.
 */
export function slotSteps(view: View, observed: Observed, isOpen = true): RuntimeStep[] {
  const answer = observed.answers['endpoints'];
  const running = (backend: Backend): ReturnType<typeof runningSlots> => runningSlots(answer, backend);
  if (!backends.every((backend) => (running(backend)?.length ?? 0) > 0)) return [];
  const wanted = slotsFor(view, observed, isOpen);
  const changes = (backend: Backend): readonly (readonly string[])[] =>
    wanted[backend].map((slot) =>
      slotCommands(
        backend,
        running(backend)?.find(({ number }) => number === slot.number),
        slot,
      ),
    );
  // Writes: the old server leaves before the new one enters, so two servers never take writes at the same time. When
  // a server leaves, HAProxy closes its client connections (on-marked-down), so no client continues to write there.
  const writes = changes('writes');
  const entered = writes.filter(enters);
  const left = writes.filter((commands) => !entered.includes(commands));
  // Reads: the new server enters before the old one leaves, so there is always a server for reads.
  const reads = changes('reads').toSorted((one, other) => Number(enters(other)) - Number(enters(one)));
  const commands = [...left, ...changes('servers'), ...reads, ...entered].flat();
  if (commands.length === 0) return [];
  const epoch = view.database === undefined ? {} : { epoch: view.database.epoch };
  return [
    {
      kind: 'runtime',
      id: 'database-endpoints-updated',
      socket: endpointsSocket,
      commands,
      ...epoch,
      why: reasonFor(view, wanted),
    },
  ];
}

function enters(commands: readonly string[]): boolean {
  return commands.at(-1)?.endsWith('state ready') === true;
}

function reasonFor(view: View, { writes, reads }: BackendSlots): string {
  const names = (slots: BackendSlots[Backend]): string => {
    const ready = new Set(slots.filter(({ state }) => state === 'ready').map(({ number }) => number));
    const nodes = view.nodes.filter(({ record }) => ready.has(record.ordinal));
    return nodes.map(({ record }) => record.name).join(', ') || 'no server';
  };
  return `writes go to ${names(writes)}, reads to ${names(reads)}`;
}

/** Where this node sends writes and reads now: as HAProxy reports it or, before HAProxy runs, as its file says. */
function usedIn(observed: Observed, backend: Backend): UsedNow {
  const slots =
    runningSlots(observed.answers['endpoints'], backend) ??
    writtenSlots(observed.texts[endpointsConfig], backend);
  return ({ record }) => inSlots(slots, record.ordinal, record.address)?.state;
}

/** The wanted rosters of writes and reads. */
function endpointRosters(
  view: View,
  observed: Observed,
  isOpen: boolean,
): Record<'writes' | 'reads', Roster> {
  return {
    writes: writers(view, usedIn(observed, 'writes'), isOpen),
    reads: readers(view, usedIn(observed, 'reads')),
  };
}

function slotsFor(view: View, observed: Observed, isOpen = true): BackendSlots {
  const { writes, reads } = endpointRosters(view, observed, isOpen);
  const watched: Roster = {
    ...writes,
    endpoints: writes.endpoints.map((endpoint) => ({ ...endpoint, state: 'ready' })),
  };
  return {
    servers: slotsOf(watched, listen.database),
    writes: slotsOf(writes, listen.database),
    reads: slotsOf(reads, listen.database),
  };
}

/** The most client connections to the databases, and as many to Redis. */
export function connectionsOf(view: View, settings: WebSettings): number {
  return endpointConnections(settings, selfOf(view).facts?.hardware ?? unknownHardware);
}

/** The texts depend only on settings, hardware and rosters. */
function endpointsFiles({ view, settings, observed }: Input): FileSpec[] {
  const hardware = selfOf(view).facts?.hardware ?? unknownHardware;
  const sizes = { maxConnections: connectionsOf(view, settings), threads: endpointThreads(hardware.cores) };
  const none = { servers: [], writes: [], reads: [] };
  const common = { mode: 0o644, owner: 'root:root', unit: endpoints.unit };
  const config: FileSpec = {
    ...common,
    path: endpointsConfig,
    content: endpointsText({ ...sizes, slots: slotsFor(view, observed) }),
    reloadKey: endpointsText({ ...sizes, slots: none }),
    check: ['/usr/sbin/haproxy', '-c', '-q', '-f', '{}'],
  };
  if (hardware.init !== 'systemd') return [config];
  return [config, { ...common, path: endpointsUnitFile, content: endpointsUnit() }];
}

/** The databases to which this node sends writes or new reads, for `facts.applied`. */
export function databasesInUse(view: View, observed: Observed): readonly string[] {
  const uses = [usedIn(observed, 'writes'), usedIn(observed, 'reads')];
  return serversOf(view)
    .filter((node) => uses.some((used) => used(node) === 'ready'))
    .map(({ record }) => record.id);
}

/** Whether a database answers this node for writes and for reads: `up`, `down`, or `none` if no server is in use. */
export function endpointDetails(observed: Observed): Details {
  const answer = observed.answers['endpoints'];
  const answering = answeringSlots(answer, 'servers');
  return Object.fromEntries(
    (['writes', 'reads'] as const).flatMap((backend) => {
      const slots = runningSlots(answer, backend);
      if (slots === undefined) return [];
      // After a start of HAProxy, a drained server is ready with weight 0, as its file says.
      const ready = slots.filter(({ state, weight }) => state === 'ready' && weight > 0);
      const up = ready.some(({ number }) => answering.includes(number));
      return [[backend, ready.length === 0 ? 'none' : up ? 'up' : 'down']];
    }),
  );
}
