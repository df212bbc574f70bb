import { createConnection } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

import { listen } from '../../../roles/model/listen.ts';
import { endpointsSocket } from '../../../roles/web/endpoints-service.ts';
import { needLeader } from '../machine/leader.ts';
import { eventually } from './eventually.ts';
import type { LabMachine } from './machine.ts';

const RUNTIME = '/run/haproxy/admin.sock';
const MASTER = '/run/haproxy-master.sock';
const DEADLINE_MS = 2_000;
/** Short enough for results of a tenth of a second. */
const WATCH_MS = 50;

/** Sends a command to a socket on a machine, from the host. This is fast and needs no program on the machine. */
const query = async (machine: LabMachine, socket: string, command: string): Promise<string> => {
  const path = `/proc/${await needLeader(machine.name)}/root${socket}`;
  const connection = createConnection({ path, timeout: DEADLINE_MS });
  connection.once('timeout', () =>
    connection.destroy(new Error(`${socket} of ${machine.name} does not answer`)),
  );
  connection.end(`${command}\n`);
  return text(connection);
};

/** A bit of the administrative state that does not matter: the server was disabled in the configuration file. */
const OFF_IN_FILE = 4;

/** The values of `srv_op_state` for a server that is up: in its slow start, and after it. */
const UP: ReadonlySet<string | undefined> = new Set(['1', '2']);

/** Whether a server gets new requests: it is up, not in maintenance and not draining. */
const ready = (server: ReadonlyMap<string, string>): boolean =>
  UP.has(server.get('srv_op_state')) &&
  (Number(server.get('srv_admin_state')) & ~OFF_IN_FILE) === 0 &&
  server.get('srv_uweight') !== '0';

/** The backends with the web servers, for two kinds of requests. The backend of the caches does not count. */
const WEB_BACKENDS: ReadonlySet<string> = new Set(['web', 'once']);

/** The servers in the answer to `show servers state` or `conn`, each as a map from column to value. */
const serversIn = (answer: string): ReadonlyMap<string, string>[] => {
  const lines = answer.split('\n').filter((line) => line.includes(' '));
  const names = lines[0]?.replace(/^# /, '').split(' ') ?? [];
  return lines
    .slice(1)
    .map((line) => line.split(' '))
    .map((cells) => new Map(names.map((name, at) => [name, cells[at] ?? ''])));
};

/**
 * The sorted addresses of the ready web servers in the answer to `show servers state`. Two backends have the same
 * servers. An address that is ready in only one of them is marked with its name.
 */
export const readyServers = (answer: string): string[] => {
  const servers = serversIn(answer).filter((server) => WEB_BACKENDS.has(server.get('be_name') ?? ''));
  const backends = new Set(servers.map((server) => server.get('be_name')));
  const holders = Map.groupBy(servers.filter(ready), (server) => server.get('srv_addr') ?? '');
  return [...holders]
    .map(([address, by]) =>
      by.length === backends.size ? address : `${address} (${by[0]?.get('be_name')} only)`,
    )
    .sort();
};

/**
 * The web servers in the answer to `show servers state` that have an address, but get no requests, each with the
 * columns that say why.
 */
export const idleServers = (answer: string): string[] =>
  serversIn(answer)
    .filter((server) => WEB_BACKENDS.has(server.get('be_name') ?? ''))
    .filter((server) => server.get('srv_addr') !== UNUSED_ADDRESS && !ready(server))
    .map(
      (server) =>
        `${server.get('be_name')}/${server.get('srv_addr')}: ${REASON_COLUMNS.map((title) => `${title} ${server.get(title)}`).join(', ')}`,
    );

/** The address of unused slots. */
const UNUSED_ADDRESS = '127.0.0.1';
const REASON_COLUMNS = [
  'srv_op_state',
  'srv_admin_state',
  'srv_uweight',
  'srv_check_status',
  'srv_check_result',
  'srv_check_state',
];

/** The ready servers of a balancer, then the others with the reason. */
const describeRoster = (answer: string): string =>
  [readyServers(answer).join(' '), ...idleServers(answer)].join('; not ready: ');

/** The addresses of the database servers that a web node uses now, for reads or writes. */
export const databasesOn = async (web: LabMachine, backend: 'reads' | 'writes'): Promise<string[]> =>
  serversIn(await query(web, endpointsSocket, 'show servers state'))
    .filter((server) => server.get('be_name') === backend && ready(server))
    .map((server) => server.get('srv_addr') ?? '')
    .filter((address) => address !== UNUSED_ADDRESS)
    .sort();

/** The addresses of the caches to which a balancer sends requests. The other servers of that backend are web servers. */
export const cachesOn = async (balancer: LabMachine): Promise<string[]> =>
  serversIn(await query(balancer, RUNTIME, 'show servers state cache'))
    .filter((server) => server.get('srv_port') === String(listen.cache) && ready(server))
    .map((server) => server.get('srv_addr') ?? '');

/** How many idle connections a balancer keeps to web servers. */
export async function keptConnectionsOf(balancer: LabMachine): Promise<number> {
  const servers = serversIn(await query(balancer, RUNTIME, 'show servers conn web'));
  return servers.reduce((sum, server) => sum + Number(server.get('idle_cur')), 0);
}

/** Waits until every balancer sends requests to exactly these machines. */
export async function waitForRosters(
  balancers: readonly LabMachine[],
  servers: readonly LabMachine[],
  deadlineMs: number,
): Promise<void> {
  const wanted = servers
    .map(({ address }) => address)
    .sort()
    .join(' ');
  await eventually(
    `every balancer sends requests to exactly ${wanted}`,
    async () => {
      const answers = await Promise.all(balancers.map((one) => query(one, RUNTIME, 'show servers state')));
      if (answers.every((answer) => readyServers(answer).join(' ') === wanted)) return true;
      throw new Error(`the balancers have: ${answers.map(describeRoster).join(' | ')}`);
    },
    { deadlineMs, everyMs: WATCH_MS },
  );
}

/** The running HAProxy. If this is the same before and after, HAProxy was neither reloaded nor restarted. */
export interface HaproxyProcess {
  readonly masterPid: number;
  readonly reloads: number;
}

/** Reads the master's line in the answer to `show proc`. */
export const processIn = (answer: string): HaproxyProcess => {
  const found = /^(\d+)\s+master\s+(\d+)/m.exec(answer);
  if (!found) throw new Error(`HAProxy returned no master process: ${answer}`);
  return { masterPid: Number(found[1]), reloads: Number(found[2]) };
};

/** The process of HAProxy and how often it was reloaded. */
export const processOf = async (balancer: LabMachine): Promise<HaproxyProcess> =>
  processIn(await query(balancer, MASTER, 'show proc'));

/** All rosters that the balancers had, each once, and for each the servers that were not ready. */
export interface RecordedRosters {
  readonly rosters: readonly string[];
  readonly idle: readonly string[];
}

/** Records every roster that one of the balancers has. */
export const recordRosters = (balancers: readonly LabMachine[]): { stop(): Promise<RecordedRosters> } => {
  const ended = new AbortController();
  const seen = new Map<string, readonly string[]>();
  const look = async (balancer: LabMachine): Promise<void> => {
    const answer = await query(balancer, RUNTIME, 'show servers state').catch((error: Error) => error);
    const roster = typeof answer === 'string' ? readyServers(answer).join(' ') : answer.message;
    const key = `${balancer.name}: ${roster}`;
    if (!seen.has(key)) seen.set(key, typeof answer === 'string' ? idleServers(answer) : []);
  };
  const watching = (async () => {
    while (!ended.signal.aborted) {
      for (const balancer of balancers) await look(balancer);
      await pause(WATCH_MS);
    }
  })();
  return {
    stop: async () => {
      ended.abort();
      await watching;
      const rosters = [...seen.keys()].sort();
      return {
        rosters,
        idle: rosters.map((roster) => `${roster}; not ready: ${seen.get(roster)?.join('; ')}`),
      };
    },
  };
};

/** How many connections a balancer accepts. */
export async function mostConnectionsOf(balancer: LabMachine): Promise<number> {
  const answer = await query(balancer, RUNTIME, 'show info');
  return Number(/^Maxconn: (\d+)$/m.exec(answer)?.[1]);
}
