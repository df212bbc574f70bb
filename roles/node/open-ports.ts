import { withHttpWorkers } from '../model/http-workers.ts';
import { listen } from '../model/listen.ts';
import { logNodesOf } from '../model/logs.ts';
import type { RoleName } from '../model/node.ts';
import { redisInstances } from '../model/redis.ts';
import { sessionStoresOf } from '../model/session-stores.ts';
import { carriesOrEnds, selfOf, type View } from '../model/view.ts';
import { etcdNodesOf } from './standing.ts';

/** A port of muster's own services on this machine, and the addresses it is open to. */
export interface OpenPort {
  readonly port: number;
  readonly from: readonly string[];
}

/** Which roles call a port of a role. `node` means every node. */
export interface Called {
  readonly role: RoleName;
  readonly port: number;
  readonly from: readonly RoleName[];
}

/** The ports that only these nodes may call. */
export const callers: readonly Called[] = [
  // Balancers and caches call this port. Any other node calls it to check whether the web server still works after
  // its agent has fallen silent.
  { role: 'web', port: listen.web, from: ['node'] },
  { role: 'balancer', port: listen.origin, from: ['cache'] },
  { role: 'cache', port: listen.cache, from: ['balancer'] },
  { role: 'cache', port: listen.pool, from: ['web'] },
  { role: 'storage', port: listen.files, from: ['web'] },
  { role: 'db', port: listen.database, from: ['web', 'db'] },
  ...[listen.volumes, ...listen.bricks].map((port) => ({
    role: 'storage' as const,
    port,
    from: ['web', 'storage'] as const,
  })),
];

/** Only while an application has HTTP workers. */
const workersPort: Called = { role: 'web', port: listen.workers, from: ['balancer'] };

/**
 * The open ports of this node: the ports of its roles and, on a voter, the port of its store. They depend on the
 * decisions, not on the verdicts. So an unreachable node finds them open when it is back. A node that has lost a role
 * finds them open until its work in progress has ended. Ports of services that are not muster's are not listed here.
 */
export function openPortsOf(view: View): readonly OpenPort[] {
  const self = selfOf(view);
  const all = withHttpWorkers(view).length > 0 ? [...callers, workersPort] : callers;
  const own = all.filter(({ role }) => carriesOrEnds(self, role));
  const open = own.map(({ port, from }) => ({
    port,
    from: addresses(
      view,
      from.flatMap((role) => view.nodes.filter((node) => carriesOrEnds(node, role))),
    ),
  }));
  const webNodes = addresses(
    view,
    view.nodes.filter((node) => carriesOrEnds(node, 'web')),
  );
  const ofApplications = [
    ...redisInstances(view).filter(({ node }) => node === view.self),
    ...(carriesOrEnds(self, 'cache') ? sessionStoresOf(view) : []),
  ].map(({ port }) => ({ port, from: webNodes }));
  const members = etcdNodesOf(view);
  const peers = members.length > 1 && members.includes(self);
  const store = peers ? [{ port: listen.etcdPeer, from: addresses(view, members) }] : [];
  const keepsLogs = view.nodes.length > 1 && logNodesOf(view).includes(self);
  const logs = keepsLogs ? [{ port: listen.logs, from: addresses(view, view.nodes) }] : [];
  return [...store, ...logs, ...open, ...ofApplications].sort((a, b) => a.port - b.port);
}

/** The addresses of the nodes, including this node's own, without duplicates and sorted. */
function addresses(view: View, nodes: View['nodes']): readonly string[] {
  const present = nodes.filter(({ verdict }) => verdict !== 'left');
  return [...new Set([selfOf(view), ...present].map(({ record }) => record.address))].sort();
}
