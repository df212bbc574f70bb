import { readsAddress, writesAddress } from '../model/database.ts';
import { listen } from '../model/listen.ts';
import { nowhere, type Slot, slotCount, slotLine, slotName, waitingServer } from '../model/slots.ts';
import { lines, ownedBy } from '../model/text.ts';
import { endpointsConfig, endpointsRuntime, endpointsSocket, writesSocket } from './endpoints-service.ts';
import { haproxyUnit } from './haproxy-unit.ts';

/** The backends of HAProxy. `servers` has all databases and checks them. `writes` and `reads` have those in use. */
export const backends = ['servers', 'writes', 'reads'] as const;
export type Backend = (typeof backends)[number];
export type BackendSlots = Readonly<Record<Backend, readonly Slot[]>>;

export interface EndpointsInput {
  readonly maxConnections: number;
  readonly threads: number;
  readonly slots: BackendSlots;
}

/** Longer than MariaDB keeps an idle connection (wait_timeout, 8 h), so that MariaDB decides when to close it. */
const idleHours = 9;

/**
 * After a reload, the old process may finish its connections for this time. It no longer follows a change of the
 * primary.
 */
const hardStopSeconds = 30;

/**
 * While no server accepts writes, a client waits. HAProxy tries again after each pause, for 15 s in total. Then the client
 * gets an error. This limit does not depend on the agent.
 */
const retryMs = 100;
const retries = 150;

/** The whole endpoints.cfg. */
export function endpointsText({ maxConnections, threads, slots }: EndpointsInput): string {
  return lines(
    ownedBy('web'),
    '',
    'global',
    '  log stdout format raw daemon notice',
    '  user haproxy',
    '  group haproxy',
    `  stats socket ${endpointsSocket} mode 600 level admin`,
    `  nbthread ${threads}`,
    `  maxconn ${maxConnections}`,
    `  hard-stop-after ${hardStopSeconds}s`,
    '  mworker-max-reloads 5',
    '',
    'defaults',
    '  mode tcp',
    '  log global',
    '  option dontlog-normal',
    '  balance leastconn',
    // While MariaDB restarts (half a second), it refuses connections. HAProxy tries again each second, and the client
    // gets no error.
    '  timeout connect 1s',
    '  retries 3',
    // Without this, HAProxy 3.0 forgets clients that wait for such a try while the server is marked as down. They would
    // wait for hours.
    '  option redispatch 1',
    `  timeout client ${idleHours}h`,
    `  timeout server ${idleHours}h`,
    '  timeout check 1s',
    '',
    ...servers(slots.servers),
    '',
    ...writes(slots.writes),
    '',
    ...reads(slots.reads),
  );
}

/**
 * Each database is checked once, even if it serves both writes and reads. It is down after three failed checks, which
 * take 4 s at most.
 */
function servers(slots: readonly Slot[]): string[] {
  return [
    'backend servers',
    '  default-server check inter 1s fastinter 500ms downinter 500ms fall 3 rise 1',
    ...slots.map(slotLine),
  ];
}

/** At most one server is ready for writes. Clients of a former server are disconnected at once, and connect again. */
function writes(slots: readonly Slot[]): string[] {
  return [
    'listen writes',
    `  bind ${writesAddress}:${listen.database}`,
    `  bind ${writesSocket} mode 666`,
    `  timeout connect ${retryMs}ms`,
    `  retries ${retries}`,
    // The servers are not checked here: when a server is marked as down, HAProxy ends the clients that are connecting to
    // it (2.6), or forgets them (3.0). Instead, the kernel closes the connections to a machine that does not answer.
    '  option srvtcpka',
    '  srvtcpka-idle 2s',
    '  srvtcpka-intvl 1s',
    '  default-server on-marked-down shutdown-sessions tcp-ut 3s',
    ...slots.map(slotLine),
    // Refuses every connection. HAProxy uses it while no other server is ready, so the client waits for the next try.
    `  server ${waitingServer} ${nowhere.address}:${nowhere.port} id ${slotCount + 1} backup`,
  ];
}

function reads(slots: readonly Slot[]): string[] {
  return [
    'listen reads',
    `  bind ${writesAddress}:${listen.databaseReads}`,
    `  bind ${readsAddress}:${listen.database}`,
    '  default-server on-marked-down shutdown-sessions',
    ...slots.map((slot) => `${slotLine(slot)} track servers/${slotName(slot.number)}`),
  ];
}

/** The systemd unit. */
export function endpointsUnit(): string {
  return haproxyUnit({
    does: 'proxy from this node to the databases',
    runtimeDirectory: endpointsRuntime,
    config: endpointsConfig,
  });
}
