import type { Answer } from './observed.ts';
import type { EndpointState } from './roster.ts';
import { type Slot, waitingServer } from './slots.ts';

/**
 * Bits of srv_admin_state in HAProxy 2.6's `show servers state` (include/haproxy/server-t.h). 0x04 only
 * records that the server was disabled in the file at the start. It stays set when the server becomes ready.
 */
const maintenanceBits = 0x01 | 0x02 | 0x20;
const drainBits = 0x08 | 0x10;

/**
 * The value of srv_op_state for a running server. It has another value while the server is down, starting or
 * stopping.
 */
const running = '2';

/**
 * Two values of srv_check_status (`healthcheck_status` in include/haproxy/check-t.h). `late`: the server accepted the
 * connection, and did not answer in time (L7TOUT). `passed`: L7OKD.
 */
const checkStatus = { late: '12', passed: '15' } as const;

/** In a peak, a server is up again within about 20 s (`long/peak`). One that stays down for longer hangs. */
const longestBusySeconds = 60;

interface ReportedSlot {
  readonly slot: Slot;
  /** Whether the server passes HAProxy's health checks. */
  readonly isUp: boolean;
  /** The result of the last check, see `checkStatus`. */
  readonly check: string;
  /** The time since the state of the server last changed. */
  readonly unchangedSeconds: number;
}

type Report = ReadonlyMap<string, readonly ReportedSlot[]>;

/**
 * The reports by answer. HAProxy lists a hundred servers with 25 values each, and plans look at the last answer again after
 * each change in the cluster.
 */
const reports = new WeakMap<Answer, Report | undefined>();

/** The slots of a backend as HAProxy uses them now. Undefined if HAProxy did not answer. */
export function runningSlots(answer: Answer | undefined, backend: string): readonly Slot[] | undefined {
  const report = reportIn(answer);
  return report === undefined ? undefined : (report.get(backend) ?? []).map(({ slot }) => slot);
}

/** The numbers of the slots of a backend whose servers pass HAProxy's health checks. */
export function answeringSlots(answer: Answer | undefined, backend: string): readonly number[] {
  const slots = reportIn(answer)?.get(backend) ?? [];
  return slots.filter(({ isUp }) => isUp).map(({ slot }) => slot.number);
}

/**
 * Whether a backend has a server that takes requests, or one that is only busy. A busy server may be drained, because its own
 * check fails too. False if HAProxy did not answer.
 */
export function reachesServer(answer: Answer | undefined, backend: string): boolean {
  const slots = reportIn(answer)?.get(backend) ?? [];
  return slots.some(({ slot: { state }, check, unchangedSeconds }) =>
    check === checkStatus.late
      ? state !== 'out' && unchangedSeconds < longestBusySeconds
      : check === checkStatus.passed && state === 'ready',
  );
}

function reportIn(answer: Answer | undefined): Report | undefined {
  if (answer === undefined) return undefined;
  if (!reports.has(answer)) reports.set(answer, parseReport(answer));
  return reports.get(answer);
}

function parseReport(answer: Answer): Report | undefined {
  if (!answer.ok) return undefined;
  const [, header, ...lines] = answer.text.split('\n').filter((line) => line !== '');
  if (header === undefined || !header.startsWith('# ')) return undefined;
  const names = header.slice(2).split(' ');
  const servers = lines.map((line) => {
    const values = line.split(' ');
    return (column: string): string => values[names.indexOf(column)] ?? '';
  });
  const slots = servers.filter((valueOf) => valueOf('srv_name') !== waitingServer);
  const byBackend = Map.groupBy(slots, (valueOf) => valueOf('be_name'));
  return new Map([...byBackend].map(([backend, own]) => [backend, own.map(slotFrom)]));
}

function slotFrom(valueOf: (column: string) => string): ReportedSlot {
  return {
    slot: {
      number: Number(valueOf('srv_id')),
      address: valueOf('srv_addr'),
      port: Number(valueOf('srv_port')),
      weight: Number(valueOf('srv_uweight')),
      state: stateFrom(Number(valueOf('srv_admin_state'))),
    },
    isUp: valueOf('srv_op_state') === running,
    check: valueOf('srv_check_status'),
    unchangedSeconds: Number(valueOf('srv_time_since_last_change')),
  };
}

function stateFrom(bits: number): EndpointState {
  if ((bits & maintenanceBits) !== 0) return 'out';
  return (bits & drainBits) === 0 ? 'ready' : 'drain';
}

/**
 * The slots of a backend in the configuration file, which HAProxy uses at its next start. Empty if the file
 * is not from muster.
 */
export function writtenSlots(text: string | undefined, backend: string): readonly Slot[] {
  const section = new RegExp(`^(?:backend|listen) ${backend}\n((?: .*\n)*)`, 'm').exec(text ?? '')?.[1] ?? '';
  const pattern = /^ {2}server slot(\d+) (\S+):(\d+) id \d+ weight (\d+)( disabled)?/gm;
  return [...section.matchAll(pattern)].map(([, number, address, port, weight, disabled]) => ({
    number: Number(number),
    address: address ?? '',
    port: Number(port),
    weight: Number(weight),
    state: disabled !== undefined ? 'out' : weight === '0' ? 'drain' : 'ready',
  }));
}

/** The slot of a node. Undefined while the slot has another address. */
export function inSlots(slots: readonly Slot[], ordinal: number, address: string): Slot | undefined {
  return slots.find((slot) => slot.number === ordinal && slot.address === address);
}
