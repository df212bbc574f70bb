import type { ApplicationName, ReleaseId } from '../../roles/model/application.ts';
import type { Visits } from '../../roles/model/visits.ts';
import { siteLog } from '../../roles/web/service.ts';
import { followLogs } from '../host/log-lines.ts';

/** The median is that of the latest requests, because the first pages of a release still have to be compiled. */
const latestRequests = 200;

/**
 * An error that ended a page: the message, the release, and the place in it. The path to the release is left out, because
 * the example has to be short. Apache writes a line break as `\n`.
 */
const fatalError = /^(PHP (?:Fatal|Parse) error: .*?)\/\S*\/releases\/(r\d+)\/(.*?)(?:\\n|$)/;

/** How Apache begins a line with messages of PHP. */
const fromPhp = /^error: (?:\[[^\]]*\] )+AH01071: /;

/** The time for `fatalError` grows with the square of the length. */
const longestMessage = 1_000;

/** Each visitor can get these from Apache, with an unknown method or version of HTTP. */
const visitorsFaults = new Set(['501', '505']);

/** The part of a line that begins with a fatal error, or nothing. A visitor chooses the referer at its end. */
function fatalPart(line: string): string {
  const [said = ''] = fromPhp.test(line) ? line.split(', referer: ', 1) : [];
  const at = said.search(/PHP (?:Fatal|Parse) error: /);
  return at < 0 ? '' : said.slice(at, at + longestMessage);
}

/** What is counted for one release. */
interface Count {
  requests: number;
  /** The requests without a visitor's cookie. */
  strangers: number;
  /** The begins of the cookies. */
  readonly known: Set<string>;
  failed: number;
  fatal: number;
  /** The latest times in milliseconds, oldest first. */
  readonly times: number[];
  example: string;
}

/** Counts the requests and the errors of one application on this node, by release. */
export class VisitCounter {
  readonly #counts = new Map<ReleaseId, Count>();

  /** Reads one line of `visitLines`. */
  add(line: string): void {
    const [, answered, status, microseconds, visitor = '-', request = ''] =
      /^request: (r\d+) (\d{3}) (\d+) (\S+) (.*)$/.exec(line) ?? [];
    if (answered !== undefined) {
      const count = this.#of(answered);
      count.requests += 1;
      if (visitor === '-') count.strangers += 1;
      else count.known.add(visitor);
      count.times.push(Number(microseconds) / 1_000);
      if (count.times.length > latestRequests) count.times.shift();
      if (Number(status) < 500 || visitorsFaults.has(String(status))) return;
      count.failed += 1;
      if (count.fatal === 0) count.example = `${request} answers ${String(status)}`;
      return;
    }
    const [, message = '', release, place = ''] = fatalError.exec(fatalPart(line)) ?? [];
    if (release === undefined) return;
    const count = this.#of(release);
    count.fatal += 1;
    count.example = `${message}${place}`.replaceAll(/\s+/g, ' ');
  }

  /** The counts of a release. */
  visits(release: ReleaseId): Visits {
    const { requests, strangers, known, failed, fatal, times, example } = this.#of(release);
    const median = times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)] ?? 0;
    // Most fatal errors are also an answer with the status 500, so the two are not added.
    return {
      release,
      // The two logs are not read in the same moment.
      requests: Math.max(requests, fatal),
      visitors: strangers + known.size,
      failed: Math.max(failed, fatal),
      medianMs: Math.round(median),
      example,
    };
  }

  #of(release: ReleaseId): Count {
    const count = this.#counts.get(release) ?? {
      requests: 0,
      strangers: 0,
      known: new Set(),
      failed: 0,
      fatal: 0,
      times: [],
      example: '',
    };
    this.#counts.set(release, count);
    return count;
  }
}

/** The new lines of an application's logs that a counter reads, until the signal aborts. */
export function visitLines(name: ApplicationName, signal: AbortSignal): AsyncIterable<string> {
  return followLogs({ request: siteLog(name, 'rollout'), error: siteLog(name, 'error') }, 0, signal);
}
