import type { StatusReport } from '../../coordinator/protocol/cluster.ts';
import { diskOf } from '../../roles/model/disk-report.ts';
import { isReachable, selfOf, type View } from '../../roles/model/view.ts';
import type { Measured } from './measure.ts';

type Labels = Readonly<Record<string, string>>;
/** Without a value, the sample is left out. */
type Sample = readonly [labels: Labels, value: number | undefined];

interface Metric {
  readonly name: string;
  readonly help: string;
  readonly samples: readonly Sample[];
}

/** What the agent itself uses. */
export interface OwnUse {
  readonly memoryBytes: number;
  readonly cpuSeconds: number;
}

/** The metrics of one node in the text format of Prometheus 0.0.4. */
export function exposition(view: View, status: StatusReport, measured: Measured, own: OwnUse): string {
  return [...clusterMetrics(status), ...machineMetrics(measured, own), ...serviceMetrics(view, measured)]
    .flatMap(linesOf)
    .join('');
}

function one(name: string, help: string, value: number | undefined): Metric {
  return { name, help, samples: [[{}, value]] };
}

function clusterMetrics({ version, verdict, risks, decisions, nodes }: StatusReport): readonly Metric[] {
  const codes = Map.groupBy(risks, ({ code }) => code);
  const self = nodes.find((node) => node.self);
  return [
    { name: 'muster_info', help: 'The version of muster on this node.', samples: [[{ version }, 1]] },
    {
      name: 'muster_cluster_state',
      help: 'The state of the cluster, as in muster status: 1 for the present one.',
      samples: ['ok', 'degraded', 'critical'].map((state) => [{ state }, Number(state === verdict.level)]),
    },
    {
      name: 'muster_risks',
      help: 'The number of risks in muster status, by code.',
      samples: [...codes].map(([code, all]) => [{ code }, all.length]),
    },
    one('muster_shared_addresses', 'The shared addresses that this node holds.', self?.holds?.length ?? 0),
    one('muster_decisions_writable', 'Whether decisions can be changed now.', Number(decisions.writable)),
    {
      name: 'muster_node_reachable',
      help: 'Whether a node answers this one.',
      samples: nodes
        .filter((node) => node.verdict !== 'left')
        .map((node) => [{ node: node.name }, Number(isReachable(node))]),
    },
    {
      name: 'muster_role_ready',
      help: 'Whether a role of this node works.',
      samples: (self?.roles ?? []).map(({ role, state }) => [{ role }, Number(state === 'ready')]),
    },
  ];
}

function machineMetrics({ loadPerCore, memory, disk }: Measured, own: OwnUse): readonly Metric[] {
  return [
    one('muster_load_ratio', 'The load average of one minute, per core.', loadPerCore),
    one('muster_memory_size_bytes', 'The memory of this machine.', memory?.sizeBytes),
    one('muster_memory_available_bytes', 'The memory that programs can still use.', memory?.freeBytes),
    one('muster_disk_size_bytes', "The size of the disk with muster's data.", disk.sizeBytes),
    one('muster_disk_free_bytes', 'The free space of the same disk.', disk.freeBytes),
    one('muster_agent_memory_bytes', 'The resident memory of the agent.', own.memoryBytes),
    one('muster_agent_cpu_seconds_total', 'The processor time of the agent.', own.cpuSeconds),
  ];
}

function serviceMetrics(view: View, measured: Measured): readonly Metric[] {
  const { nodes } = view;
  const { web, storage } = selfOf(view).facts?.details ?? {};
  const { traffic, cacheAnswers, pool, database, lagSeconds } = measured;
  return [
    one('muster_balancer_requests_total', 'The requests of clients to this balancer.', traffic?.requests),
    {
      name: 'muster_balancer_answers_total',
      help: 'The answers to clients, by the first digit of their status.',
      samples: Object.entries(traffic?.answers ?? {}).map(([status, count]) => [{ status }, count]),
    },
    one('muster_balancer_received_bytes_total', 'What clients sent.', traffic?.receivedBytes),
    one('muster_balancer_sent_bytes_total', 'What clients got.', traffic?.sentBytes),
    one('muster_balancer_connections', 'The present connections of clients.', traffic?.connections),
    {
      name: 'muster_cache_answers_total',
      help: 'How a cache answered this balancer.',
      samples: [...(cacheAnswers ?? [])].flatMap(([ordinal, answers]) =>
        Object.entries(answers).map(([result, count]): Sample => {
          const cache = nodes.find(({ record }) => record.ordinal === ordinal)?.record.name;
          return [{ cache: cache ?? String(ordinal), result: result.toLowerCase() }, count];
        }),
      ),
    },
    one('muster_sessions_items', 'The items in memcached, which stores the sessions.', pool?.items),
    one('muster_sessions_used_bytes', 'The memory of these items.', pool?.bytes),
    one('muster_sessions_size_bytes', 'The memory that memcached may use.', pool?.limitBytes),
    one('muster_sessions_hits_total', 'The items that were found.', pool?.hits),
    one('muster_sessions_misses_total', 'The items that were not found.', pool?.misses),
    one('muster_sessions_evicted_total', 'The items that were removed for lack of memory.', pool?.evicted),
    one('muster_database_queries_total', 'The statements of clients to MariaDB.', database?.queries),
    one('muster_database_slow_queries_total', 'The slow ones of these statements.', database?.slow),
    one('muster_database_connections', 'The present connections to MariaDB.', database?.connections),
    one('muster_database_lag_seconds', 'How far this replica is behind the primary.', lagSeconds),
    {
      name: 'muster_role_disk_free_bytes',
      help: 'About the free space of the disk on which a role has its data.',
      samples: selfOf(view).roles.map((role) => {
        const disk = diskOf(selfOf(view), role);
        return [{ role }, disk && disk.freeMiB * 1024 * 1024];
      }),
    },
    one('muster_web_workers', 'The most pages that PHP runs at a time.', web && Number(web['workers'] ?? 0)),
    one(
      'muster_storage_behind_files',
      'About how many changed files other copies lack.',
      storage && Number(storage['missing'] ?? 0),
    ),
  ];
}

function linesOf({ name, help, samples }: Metric): string[] {
  const lines = samples.flatMap(([labels, value]) =>
    value === undefined ? [] : [`${name}${textOf(labels)} ${String(value)}\n`],
  );
  if (lines.length === 0) return [];
  const type = name.endsWith('_total') ? 'counter' : 'gauge';
  return [`# HELP ${name} ${help}\n`, `# TYPE ${name} ${type}\n`, ...lines];
}

function textOf(labels: Labels): string {
  const all = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return all.length === 0 ? '' : `{${all.join(',')}}`;
}
