import type { Answer, Question } from '../model/observed.ts';
import { poolPorts } from '../model/session-stores.ts';
import { selfOf, type View } from '../model/view.ts';
import { pagesDirectory } from './service.ts';
import { CacheSettings } from './settings.ts';
import { pagesMiB } from './sizing.ts';

/** Every stored page is a file. Reading the sizes of a hundred thousand files takes one or two seconds. */
const sizeTimeoutMs = 8_000;

/**
 * Questions for the statistics of this node's cache. No plan depends on them. They are asked only when somebody
 * requests the statistics.
 */
export function counterQuestions(view: View): {
  readonly pages: Question;
  readonly pools: readonly Question[];
} {
  const { address } = selfOf(view).record;
  return {
    pages: {
      kind: 'program',
      argv: ['/usr/bin/du', '--summarize', '--block-size=1', pagesDirectory],
      timeoutMs: sizeTimeoutMs,
    },
    pools: poolPorts(view).map((port) => ({ kind: 'pool', address, port, statistics: true })),
  };
}

/** The number of bytes on disk in the output of `du`. Undefined if the output has another form. */
export function pageBytesIn(text: string): number | undefined {
  const found = /^(\d+)\t/.exec(text)?.[1];
  return found === undefined ? undefined : Number(found);
}

/**
 * The number of bytes on disk that stored pages may take on this node. Undefined while the size of its disk is not
 * known.
 */
export function pageLimitOf(view: View): number | undefined {
  const { facts } = selfOf(view);
  if (facts === undefined) return undefined;
  return (
    pagesMiB(CacheSettings.parse(view.settings['cache'] ?? {}), facts.hardware.disk.sizeMiB) * 1024 * 1024
  );
}

/** The counters of memcached, since its start. */
export interface PoolCounters {
  readonly items: number;
  readonly bytes: number;
  readonly limitBytes: number;
  readonly hits: number;
  readonly misses: number;
  /** Items that were removed before they expired, because there was no room. */
  readonly evicted: number;
  readonly seconds: number;
}

/**
 * Adds up the counters in the answers of all memcached servers of a node. `seconds` is that of the oldest one. Undefined if none
 * has answered.
 */
export function poolCountersOf(answers: readonly Answer[]): PoolCounters | undefined {
  const all = answers.flatMap((answer) => (answer.ok ? (poolCountersIn(answer.text) ?? []) : []));
  if (all.length === 0) return undefined;
  const sum = (name: keyof PoolCounters): number => all.reduce((total, one) => total + one[name], 0);
  return {
    items: sum('items'),
    bytes: sum('bytes'),
    limitBytes: sum('limitBytes'),
    hits: sum('hits'),
    misses: sum('misses'),
    evicted: sum('evicted'),
    seconds: Math.max(...all.map(({ seconds }) => seconds)),
  };
}

/** Reads the counters by their names in `stats`. Undefined if one of them is missing. */
function poolCountersIn(text: string): PoolCounters | undefined {
  const stat = new Map(
    [...text.matchAll(/^STAT (\S+) (\d+)\r?$/gm)].map(([, name, value]) => [name, Number(value)]),
  );
  const [items, bytes, limitBytes] = [stat.get('curr_items'), stat.get('bytes'), stat.get('limit_maxbytes')];
  const [hits, misses] = [stat.get('get_hits'), stat.get('get_misses')];
  const [evicted, seconds] = [stat.get('evictions'), stat.get('uptime')];
  if (items === undefined || bytes === undefined || limitBytes === undefined) return undefined;
  if (hits === undefined || misses === undefined) return undefined;
  if (evicted === undefined || seconds === undefined) return undefined;
  return { items, bytes, limitBytes, hits, misses, evicted, seconds };
}
