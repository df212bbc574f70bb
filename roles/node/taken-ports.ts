import { firewallTable, firstPacket } from '../model/adverts.ts';
import { userIdOf, userIds } from '../model/application-user.ts';
import { type PortRange, workerPorts } from '../model/http-workers.ts';
import { listen } from '../model/listen.ts';
import type { Observed } from '../model/observed.ts';
import { redisPort } from '../model/redis.ts';
import { sessionPort } from '../model/session-stores.ts';
import { lines } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import { vipsOf } from '../model/vip.ts';

/**
 * An application can listen on a port of muster, or on one of another application, while the service of this port does not
 * run. It would then get passwords and requests, and the service could not start.
 */

/** Only root can listen on the ports below this one. */
export const firstFreePort = 1_024;

const redisPorts: PortRange = { first: redisPort(userIds.first), last: redisPort(userIds.last) };
const sessionPorts: PortRange = { first: sessionPort(userIds.first), last: sessionPort(userIds.last) };

/**
 * All these ports, except those of the bricks: Linux gives them to outgoing connections too, and GlusterFS tells its clients
 * on which port a brick listens.
 */
const { bricks: _bricks, redis: _redis, sessions: _sessions, ...single } = listen;
const ownPorts: readonly PortRange[] = [
  ...Object.values(single)
    .filter((port) => port >= firstFreePort)
    .map((port) => ({ first: port, last: port })),
  redisPorts,
  sessionPorts,
  { first: workerPorts(userIds.first).first, last: workerPorts(userIds.last).last },
].sort((a, b) => a.first - b.first);

/** The same ports, as the elements of a set of nft. */
export const ownPortsText = ownPorts.map(rangeText).join(', ');

/**
 * The ports at which the kernel may not know the user of an answer. The kernel's own NFS server has none. An answer to a flood
 * of first packets (a SYN cookie) has none either, and strangers can reach the ports of the agent. Its clients check its
 * certificate.
 */
const withoutUser = [listen.files, `${String(listen.gossip)}-${String(listen.deploys)}`].join(', ');

/**
 * The servers behind the balancers. They believe the headers with the visitor's address, and they serve releases that are not
 * public. Other machines on the internet have the same ports.
 */
const innerPorts = [
  listen.metrics,
  listen.cache,
  listen.web,
  listen.origin,
  listen.preview,
  listen.workers,
].join(', ');

/** The first and the last port that Linux gives to outgoing connections. An operator may have changed them. */
export const outgoingPortsPath = '/proc/sys/net/ipv4/ip_local_port_range';

/**
 * Drops the answer of an application to the first packet of a connection to these ports. An application can fill its queue, so
 * that the kernel sends SYN cookies. So answers without a known user are dropped too. Empty without applications.
 *
 * A connection can also begin with two first packets that cross. These are only dropped if no outgoing connection gets one of
 * these ports.
 *
 * Applications cannot connect to etcd either: it gives all rights to anyone with the certificate of a node. They reach
 * other applications only through a balancer, as visitors do, and only their own Redis and memcached.
 */
export function takenPortRules(view: View, { texts }: Pick<Observed, 'texts'>): string {
  const nodes = view.nodes.filter(({ verdict }) => verdict !== 'left').map(({ record }) => record.address);
  const cluster = [...new Set([...nodes, ...vipsOf(view).map(({ address }) => address)])].sort().join(', ');
  const users = usersOf(view);
  if (users.length === 0) return '';
  const all = rangeText(userIds);
  const firstOutgoing = Number.parseInt(texts[outgoingPortsPath] ?? '', 10);
  const isApart = ownPorts.every(({ last }) => last < firstOutgoing);
  const packets = isApart ? 'syn == syn' : '(syn | ack) == syn | ack';
  return lines(
    `table inet ${firewallTable.table} {`,
    '  chain answers {',
    `    meta skuid != ${all} return`,
    ...users.map((id) => {
      const own = `${String(redisPort(id))}, ${rangeText(workerPorts(id))}`;
      return `    meta skuid ${String(id)} tcp sport { ${own} } return`;
    }),
    `    meta skuid ${all} drop`,
    `    tcp sport != { ${withoutUser} } drop`,
    '  }',
    '  chain to_cluster {',
    ...users.map(
      (id) => `    meta skuid ${String(id)} tcp dport { ${serversOf(view, id).join(', ')} } return`,
    ),
    `    tcp dport { ${innerPorts}, ${String(listen.pool)}, ${rangeText(redisPorts)}, ${rangeText(sessionPorts)} } reject with tcp reset`,
    '  }',
    '  chain from_own_ports {',
    '    type filter hook output priority filter; policy accept;',
    `    tcp flags & ${packets} tcp sport { ${ownPortsText} } jump answers`,
    `    meta skuid ${all} tcp dport { ${String(listen.etcdClient)}, ${String(listen.etcdPeer)} } reject with tcp reset`,
    ...['oifname "lo"', `ip daddr { ${cluster} }`].map(
      (to) => `    meta skuid ${all} ${firstPacket} ${to} jump to_cluster`,
    ),
    '  }',
    '}',
  );
}

/** The user ids of all applications, the lowest first. */
export function usersOf({ applications = [], applicationUsers }: View): readonly number[] {
  return applications.flatMap(({ name }) => userIdOf(applicationUsers, name) ?? []).sort((a, b) => a - b);
}

/** The ports of Redis and memcached to which the application with this user id may connect. */
function serversOf({ sessionStores, applicationUsers }: View, id: number): readonly number[] {
  const usesCommon = sessionStores?.moving.some((name) => userIdOf(applicationUsers, name) === id) ?? true;
  return [...(usesCommon ? [listen.pool] : []), redisPort(id), sessionPort(id)];
}

/** Ports or user ids in the syntax of nft. */
export function rangeText({ first, last }: PortRange): string {
  return first === last ? String(first) : `${String(first)}-${String(last)}`;
}

/** A port that an application has taken. */
export interface TakenPort {
  readonly port: number;
  /** The id of the application's user. */
  readonly user: number;
  /** The processes that listen on it. An application chooses their names, and can make `ss` show wrong numbers here. */
  readonly processes: readonly string[];
}

/** Lists all sockets that listen, with the user and the processes of each. */
export const listListeners = [
  'ss',
  '--no-header',
  '--listening',
  '--tcp',
  '--udp',
  '--numeric',
  '--processes',
  '--extended',
] as const;

/** The local address and port, and the user. The name of a process may look like a user, so the last one counts. */
const listener = /^\S+ +\S+ +\d+ +\d+ +(?<address>\S+):(?<port>\d+) .* uid:(?<user>\d+) ino:/;

/** The ports that applications have taken, according to the output of `listListeners`. */
export function takenPorts(view: View, listing: string): readonly TakenPort[] {
  return listing.split('\n').flatMap((line): TakenPort[] => {
    const { address = '', port, user } = listener.exec(line)?.groups ?? {};
    const found = { port: Number(port), user: Number(user) };
    if (!isWithin(userIds, found.user) || !ownPorts.some((range) => isWithin(range, found.port))) return [];
    // Clients of UDP get any port.
    if (line.startsWith('udp') && found.port !== listen.gossip) return [];
    // On every other address, a proxy of muster uses the port of this Redis.
    const isRedis = found.port === redisPort(found.user) && address === selfOf(view).record.address;
    if (isRedis || isWithin(workerPorts(found.user), found.port)) return [];
    return [{ ...found, processes: [...line.matchAll(/pid=(\d+)/g)].map(([, pid = '']) => pid) }];
  });
}

function isWithin({ first, last }: PortRange, value: number): boolean {
  return value >= first && value <= last;
}
