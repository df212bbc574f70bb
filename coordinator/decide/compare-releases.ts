import type { Visits } from '../../roles/model/visits.ts';

/** What one web node has counted. */
export interface NodeVisits extends Visits {
  /** The name of the node. */
  readonly node: string;
}

/**
 * The new release is worse if it fails in more requests than chance explains. Few errors are chance: crawlers request
 * pages that never worked. If the former release fails in a part of its requests, the same part is expected of the new
 * one, with three standard deviations.
 */
const fewErrors = 3;
const deviations = 3;
/** In a long comparison, a smaller difference between the two shares is also chance. */
const leastDifference = 0.01;

/**
 * The new release is slow if its median is this many times that of the former release, and longer by this time. The
 * machines of a cluster may differ by less.
 */
const slowFactor = 3;
const slowMs = 25;
/** The median of fewer requests says nothing. */
const enoughRequests = 20;

interface Comparison {
  /** False in the first seconds, while PHP still compiles the pages. Then only errors count. */
  readonly isWarm: boolean;
  /** The share of the visitors, in percent, who get the new release. By default, each node has the same share. */
  readonly visitors?: number | undefined;
  /** What differs between the nodes. */
  readonly changed?: 'release' | 'settings';
}

/** Compares the new release with the former one on the other nodes during the same time. Returns the evidence if it is worse. */
export function whyWorse(
  fresh: readonly NodeVisits[],
  former: readonly NodeVisits[],
  { isWarm, visitors, changed = 'release' }: Comparison,
): string | undefined {
  const [now, before] = [sumOf(fresh), sumOf(former)];
  const share = before.requests === 0 ? 0 : before.failed / before.requests;
  const expected = share * now.requests;
  const chance = fewErrors + expected + deviations * Math.sqrt(expected);
  const names = fresh.map(({ node }) => node).join(', ');
  if (now.failed > chance && now.failed - expected >= leastDifference * now.requests) {
    const example = fresh.find((one) => one.example !== '')?.example ?? '';
    return `${errorsOf(now)} on ${names} failed, and ${errorsOf(before)} of the former ${changed} on the other nodes${example === '' ? '' : `: ${example}`}`;
  }
  if (!isWarm || fresh.length === 0) return undefined;
  // A visitor stays on one node. So the number of visitors says what the new release should have got, not their requests.
  const least = Math.min(...former.map((one) => one.visitors));
  const due = visitors === undefined ? least : (least * former.length * visitors) / (100 - visitors);
  if (now.requests === 0 && former.length > 0 && due >= enoughRequests)
    return `${names} answered no request, and the other nodes answered ${String(before.requests)}`;
  const [fastest, slowest] = [medians(fresh).at(0), medians(former).at(-1)];
  if (fastest === undefined || slowest === undefined) return undefined;
  if (fastest < slowest * slowFactor || fastest < slowest + slowMs) return undefined;
  return `half of the requests on ${names} took longer than ${String(fastest)} ms, and ${String(slowest)} ms with the former ${changed} on the other nodes`;
}

function sumOf(all: readonly NodeVisits[]): Pick<Visits, 'requests' | 'failed'> {
  return {
    requests: all.reduce((sum, { requests }) => sum + requests, 0),
    failed: all.reduce((sum, { failed }) => sum + failed, 0),
  };
}

function errorsOf({ requests, failed }: Pick<Visits, 'requests' | 'failed'>): string {
  return `${String(failed)} of ${String(requests)} requests`;
}

/** The medians of the nodes with enough requests, the fastest first. */
function medians(all: readonly NodeVisits[]): readonly number[] {
  return all
    .filter(({ requests }) => requests >= enoughRequests)
    .map(({ medianMs }) => medianMs)
    .sort((a, b) => a - b);
}
