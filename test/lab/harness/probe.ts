import { Agent, get } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { scaled } from '../core/pace.ts';

/** When a page arrived, by the clock of this process. */
type PageAtMs = number;

/** How a visitor asks for a page. */
interface Visit {
  /** The interval of requests, and so the precision of the result. */
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Its timeout is longer than a busy page takes, and shorter than the second after which a lost packet is sent again. */
const impatient: Visit = { everyMs: 20, timeoutMs: 500 };

/** The longest time between two pages. The start and the end of the measurement count as pages. */
export const longestOutage = (pages: readonly PageAtMs[], fromMs: number, toMs: number): number => {
  const all = [fromMs, ...pages.filter((at) => at > fromMs && at < toMs), toMs].sort((a, b) => a - b);
  return Math.max(...all.slice(1).map((at, index) => at - (all[index] ?? at)));
};

const fresh = new Agent({ keepAlive: false });

/** Requests a page over a new connection. True if it arrives in time. */
export const pageArrives = (url: string, { timeoutMs, headers = {} } = impatient): Promise<boolean> =>
  new Promise((resolve) => {
    const request = get(url, { agent: fresh, headers, timeout: scaled(timeoutMs) }, (response) => {
      response.once('end', () => resolve(response.statusCode === 200));
      response.once('error', () => resolve(false));
      response.resume();
    });
    request.once('timeout', () => request.destroy());
    request.once('error', () => resolve(false));
  });

/** A visitor who opens one connection after another, without waiting for the former one. */
export interface Probe {
  /** The longest time without a page since the start, in milliseconds. */
  stop(): Promise<number>;
}

/** Starts a probe of a page. */
export const openProbe = (url: string, visit = impatient): Probe => {
  const ended = new AbortController();
  const openedMs = performance.now();
  const pages: PageAtMs[] = [];
  const openRequests = new Set<Promise<void>>();
  const probing = (async () => {
    while (!ended.signal.aborted) {
      const one = pageArrives(url, visit).then((arrived) => {
        openRequests.delete(one);
        if (arrived) pages.push(performance.now());
      });
      openRequests.add(one);
      await pause(visit.everyMs);
    }
  })();
  return {
    stop: async () => {
      const closedMs = performance.now();
      ended.abort();
      await probing;
      await Promise.all(openRequests);
      return longestOutage(pages, openedMs, closedMs);
    },
  };
};
