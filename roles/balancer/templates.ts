import { type SecretText, secretLines } from '../model/secret.ts';
import { slowClientSeconds } from '../model/slow-clients.ts';
import { ownedBy } from '../model/text.ts';
import { anywayBackend, cacheBackend, onceBackend, pagesTable, webBackend } from './backends.ts';
import { answersTable } from './cache-counts.ts';
import { clientTables } from './clients.ts';
import { loadHold } from './closures.ts';
import { type FrontendInput, frontends, tlsDefaults } from './frontends.ts';
import { http3Globals } from './http3.ts';
import type { AllSlots } from './rosters.ts';
import { originFrontend } from './routing.ts';
import { sessionsTable } from './sessions.ts';
import type { BalancerSettings } from './settings.ts';
import { workersBackend } from './worker-requests.ts';

export interface HaproxyInput extends Omit<FrontendInput, 'settings' | 'groups'>, AllSlots {
  readonly settings: BalancerSettings;
  /** One thread per core. HAProxy itself would count the cores of the host, not those that a cgroup allows. */
  readonly threads: number;
  /** How long a web server may send nothing. */
  readonly timeoutSeconds: number;
}

/** How long a client may keep an idle connection: long enough for a page, its pictures and the next click. */
export const keepAliveSeconds = 15;

/**
 * After a reload, the worker with the former configuration ends with its last request. A download over a slow line may
 * take this long.
 */
const longestRequestHours = 24;

/** The complete text of haproxy.cfg. */
export function haproxyConfig(input: HaproxyInput): string | SecretText {
  return secretLines(
    ownedBy('balancer'),
    '',
    ...global(input),
    '',
    ...defaults(input.timeoutSeconds),
    '',
    ...frontends(input),
    '',
    ...originFrontend(input.groups),
    '',
    ...webBackend(input.web),
    '',
    ...onceBackend(input.web),
    '',
    ...anywayBackend(input.web),
    '',
    ...input.groups.flatMap(({ slots, suffix }) => [
      ...webBackend(slots, suffix),
      '',
      ...onceBackend(slots, suffix),
      '',
      ...anywayBackend(slots, suffix),
      '',
    ]),
    ...[...new Set(input.workers.map(({ suffix }) => suffix))].flatMap((suffix) =>
      workersBackend(input.groups.find((group) => group.suffix === suffix)?.slots ?? input.web, suffix),
    ),
    ...cacheBackend(input.cache, input.timeoutSeconds),
    '',
    ...pagesTable(),
    '',
    ...answersTable(),
    ...clientTables(input.settings),
    ...sessionsTable(),
  );
}

function global(input: HaproxyInput): (string | SecretText)[] {
  const { maxConnections, threads, shares, tls, http3 } = input;
  return [
    'global',
    // The journal gets the standard output, also from within the chroot.
    '  log stdout format raw daemon notice',
    '  chroot /var/lib/haproxy',
    '  user haproxy',
    '  group haproxy',
    '  stats socket /run/haproxy/admin.sock mode 600 level admin',
    `  nbthread ${threads}`,
    `  maxconn ${maxConnections}`,
    `  hard-stop-after ${longestRequestHours}h`,
    '  mworker-max-reloads 10',
    loadHold,
    ...(shares ? ['  set-var proc.shed int(0)'] : []),
    ...(tls === undefined ? [] : tlsDefaults),
    ...(tls !== undefined && http3 ? http3Globals(tls.firstKey) : []),
  ];
}

function defaults(timeoutSeconds: number): string[] {
  return [
    'defaults',
    '  mode http',
    '  log global',
    '  option httplog',
    '  option dontlog-normal',
    // Other nodes test the ports with connections that send nothing.
    '  option dontlognull',
    // Otherwise failed requests have the level of all others, which `log` leaves out.
    '  option log-separate-errors',
    '  timeout http-request 10s',
    `  timeout http-keep-alive ${keepAliveSeconds}s`,
    // A reload does not cut an idle kept connection, because a request may just arrive on it. The former worker
    // answers that request, and then closes the connection.
    '  option idle-close-on-response',
    // After this time without a connection, another server is tried. It is also the pause before a server that
    // refused is tried again.
    '  timeout connect 500ms',
    // Apache ends requests whose body comes too slowly.
    `  timeout client ${slowClientSeconds}s`,
    `  timeout server ${timeoutSeconds}s`,
    '  timeout queue 10s',
    '  timeout tunnel 1h',
    '  timeout check 2s',
    // A failed connection does not fail the request: another server is tried. If there is only one, it is tried
    // for 3 s, which is the length of a restart.
    '  retries 6',
    '  option redispatch 1',
    ...deadConnections,
  ];
}

/**
 * A server that loses power sends nothing more. After 2 to 3 s of silence, HAProxy knows that the requests in
 * progress there are lost. The probes test the server's kernel, which answers one each second. They do not test PHP,
 * which may work on a page for a minute.
 */
const deadConnections = [
  '  option srvtcpka',
  '  srvtcpka-idle 1s',
  '  srvtcpka-intvl 1s',
  '  srvtcpka-cnt 2',
];
