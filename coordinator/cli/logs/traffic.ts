import type { LogLine } from '../../protocol/logs.ts';

/** How often something happened, and the time of its requests together. */
export interface Tally {
  count: number;
  totalMs: number;
  /** When it happened first and last, in ISO 8601. The lines come oldest first. */
  first: string;
  last: string;
}

/** Apache's format `combined`, and the milliseconds of the request. rsyslog cuts off the end of a very long line. */
const request =
  /^\S+ \S+ .*?\] "(?<method>\S+) (?<path>[^\s?"]*)(?=[\s?"])(?:[^"\\]|\\.)*" (?<status>\d{3}) (?:\S+ "(?:[^"\\]|\\.)*" "(?<agent>(?:[^"\\]|\\.)*)"(?: (?<ms>\d+))?$)?/;

/** The first word of a user agent that names a crawler. Any client can claim any name. CUBOT makes phones. */
const crawler = /[\w-]{0,40}((?<!cu)bot|spider|crawler|slurp|externalhit|externalagent)\b/i;

/** A crawler can ask for any number of different paths. Further ones are counted together. */
const mostKeys = 20_000;
const longestKey = 160;

/** Counts the lines of the access logs and the error logs of applications. */
export class Traffic {
  requests = 0;
  /** By application and path. */
  readonly pages = new Map<string, Tally>();
  /** Answers with status 5xx by page, and messages of PHP and Apache. */
  readonly errors = new Map<string, Tally>();
  readonly crawlers = new Map<string, Tally>();

  add({ at, source, message }: LogLine): void {
    const [, app, kind] = /^site-(.+)-(access|error)$/.exec(source) ?? [];
    if (kind === 'error') count(this.errors, at, `${app}: ${causeOf(message)}`);
    const found = kind === 'access' ? request.exec(message)?.groups : undefined;
    if (found === undefined) return;
    const { method, path = '', status, agent = '', ms = '0' } = found;
    // /orders/17 and /orders/18 are the same page.
    const page = `${app}: ${method} ${path.replaceAll(/(?<=\/)(\d+|[\da-f-]{16,})(?=\/|$)/g, 'N')}`;
    this.requests += 1;
    count(this.pages, at, page, Number(ms));
    if (Number(status) >= 500) count(this.errors, at, `${page} answers ${status}`);
    const name = crawler.exec(agent.slice(0, 400))?.[0];
    if (name !== undefined) count(this.crawlers, at, name, Number(ms));
  }
}

/** A message without what differs between two requests: time, process, client, referrer, and the file that a function was given. */
function causeOf(message: string): string {
  return message
    .replace(/^(\[[^\]]*\] )+/, '')
    .replace(/^AH01071: Got error '(PHP message: )?/, '')
    .replace(/ PID=\d+/, '')
    .replace(/, referer:? .*$/, '')
    .replace(/(\\n|; PHP message: |'$).*/, '')
    .replaceAll(/\/var\/lib\/muster\/apps\/[^/]+\/releases\/[^/]+\//g, '')
    .replace(/(?<=\w\()[^()]+(?=\): Failed to open)/, '…')
    .replace(/(?<=Unable to move ).*(?= in )/, '…');
}

function count(tallies: Map<string, Tally>, at: string, text: string, ms = 0): void {
  const wanted = text.slice(0, longestKey);
  const key = tallies.has(wanted) || tallies.size < mostKeys ? wanted : '(all others)';
  const tally = tallies.get(key) ?? { count: 0, totalMs: 0, first: at };
  tallies.set(key, { count: tally.count + 1, totalMs: tally.totalMs + ms, first: tally.first, last: at });
}
