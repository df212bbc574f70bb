import type { NodeReport } from '../protocol/cluster.ts';
import type { HistoryReport, SeriesName } from '../protocol/history.ts';

/** A node, and the figures that it has kept. */
export interface Measured {
  readonly report: Pick<NodeReport, 'node' | 'hardware' | 'phpWorkers'>;
  readonly series: HistoryReport['series'];
}

/** One thing that can run out. `used`: the share of it in use at the peak; above 1, work waits. */
interface Limit {
  readonly what: string;
  readonly used: number;
  /** The requests per second of the whole cluster at which it is used up. */
  readonly requestsPerSecond: number;
  readonly helps: string;
}

export interface Advice {
  /** The index of the busiest interval, and its requests per second. */
  readonly peak: { readonly index: number; readonly requestsPerSecond: number };
  /** The lowest first. Empty if there was too little traffic. */
  readonly limits: readonly Limit[];
}

/** With less, the load of the idle services is all that the figures show. */
const leastRequestsPerSecond = 1;

/** No estimate holds for a hundred times the traffic. */
const leastUse = 0.01;

/**
 * Estimates the limits of a cluster from its busiest interval. It assumes that the use of each thing grows in proportion to
 * the requests (the utilisation law), and that the mix of pages stays the same.
 */
export function advise(nodes: readonly Measured[]): Advice {
  const length = Math.max(0, ...nodes.map(({ series }) => series['requestsPerSecond']?.length ?? 0));
  const totals = Array.from({ length }, (_, index) =>
    sum(nodes.map((node) => valueOf(node, 'requestsPerSecond', index))),
  );
  const requestsPerSecond = Math.max(0, ...totals);
  const index = totals.lastIndexOf(requestsPerSecond);
  const peak = { index, requestsPerSecond };
  if (requestsPerSecond < leastRequestsPerSecond) return { peak, limits: [] };
  const uses = [...processors(nodes, index), ...workers(nodes, index), ...networks(nodes, index)];
  // The load also counts work that waits, so it can be above 1. But the cluster did answer these requests.
  const limits = uses
    .filter(({ used }) => used >= leastUse)
    .map(({ what, used, helps }) => ({
      what,
      used,
      helps,
      requestsPerSecond: requestsPerSecond / Math.min(1, used),
    }));
  return { peak, limits: limits.sort((a, b) => a.requestsPerSecond - b.requestsPerSecond) };
}

type Use = Omit<Limit, 'requestsPerSecond'>;

/** Below this share of hits, most pages are not marked as cacheable. */
const lowHitShare = 0.5;

/** Pages spread over all web nodes, but writes go to one primary. Roles on the same machine share its processors. */
function processors(nodes: readonly Measured[], index: number): Use[] {
  const web = nodes.filter((node) => has(node, 'web'));
  const coresOf = ({ report }: Measured): number => report.hardware?.cores ?? 0;
  const busyCores = sum(web.map((node) => valueOf(node, 'loadPerCore', index) * coresOf(node)));
  const cache =
    hitShare(nodes, index) < lowHitShare
      ? 'let pages be cached (Cache-Control: public, max-age=60), or '
      : '';
  const ofWeb = {
    what: 'web: processors',
    used: busyCores / sum(web.map(coresOf)),
    helps: `${cache}join another machine`,
  };
  const primary = nodes.find((node) => valueOf(node, 'writesPerSecond', index) > 0);
  if (primary === undefined) return [ofWeb];
  const { name } = primary.report.node;
  const helps =
    has(primary, 'web') && web.length > 2
      ? `muster role forbid ${name} web`
      : 'muster db report, or a machine with more cores';
  // On a machine with both roles, the balancers can move pages away. So it is a limit of its own only if it is busier.
  const ofPrimary = {
    what: `db: processors of ${name}`,
    used: valueOf(primary, 'loadPerCore', index),
    helps,
  };
  return has(primary, 'web') && ofPrimary.used < 1.5 * ofWeb.used ? [ofWeb] : [ofWeb, ofPrimary];
}

/** The number of pages in progress is their rate times their duration (Little's law). */
function workers(nodes: readonly Measured[], index: number): Use[] {
  const missed = 1 - hitShare(nodes, index);
  const busy = sum(
    nodes.map(
      (node) => valueOf(node, 'requestsPerSecond', index) * missed * valueOf(node, 'responseSeconds', index),
    ),
  );
  const all = sum(nodes.map(({ report }) => report.phpWorkers ?? 0));
  const helps = 'make the slowest pages faster (muster report), or add memory for more workers';
  return all === 0 ? [] : [{ what: `web: ${String(all)} PHP workers`, used: busy / all, helps }];
}

function networks(nodes: readonly Measured[], index: number): Use[] {
  return nodes.flatMap((node) => {
    const mbit = node.report.hardware?.networkMbit;
    if (mbit === null || mbit === undefined) return [];
    const used = (valueOf(node, 'sentBytesPerSecond', index) * 8) / (mbit * 1e6);
    return [
      {
        what: `balancer: network of ${node.report.node.name}`,
        used,
        helps: 'a faster network, or a second address in cluster.vip',
      },
    ];
  });
}

function hitShare(nodes: readonly Measured[], index: number): number {
  const rates = nodes.map((node) => valueOf(node, 'requestsPerSecond', index));
  return sum(nodes.map((node, at) => valueOf(node, 'cacheHitShare', index) * (rates[at] ?? 0))) / sum(rates);
}

function has({ report }: Measured, wanted: string): boolean {
  return report.node.roles.some(({ role }) => role === wanted);
}

function valueOf({ series }: Measured, name: SeriesName, index: number): number {
  return series[name]?.[index] ?? 0;
}

function sum(values: readonly number[]): number {
  return values.reduce((all, one) => all + one, 0);
}
