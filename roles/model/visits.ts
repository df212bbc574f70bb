import { type ApplicationName, ReleaseId } from './application.ts';
import { type Details, longestDetail } from './facts.ts';
import type { NodeView } from './view.ts';

/**
 * What a web node has counted since the begin of a rollout. It reports this in `facts.details.web` every second, and only
 * during the rollout.
 */
export interface Visits {
  /** The release that answered. */
  readonly release: ReleaseId;
  readonly requests: number;
  /** Requests without a cookie that binds a visitor to a node or a release, and one for each such cookie. */
  readonly visitors: number;
  /** Answers with a status from 500 on, or fatal errors of PHP if there are more of them. */
  readonly failed: number;
  /** Half of the latest requests took longer than this. */
  readonly medianMs: number;
  /** The last error, for people. Empty if there was none. */
  readonly example: string;
}

/** The prefixes of the two entries that each application has in the details. */
const countsPrefix = 'visits.';
const examplePrefix = 'error.';

/** The cookies by which the balancers keep a visitor on one node (PHP's session), or on one release. */
export const visitorCookies = { session: 'PHPSESSID', share: 'muster-visitor' } as const;

/**
 * Apache's directives for the log of a rollout. A line has the release, the status, the time in microseconds, the visitor or
 * `-`, and the request. The visitor is the begin of a cookie, which is too short to take over a session.
 */
export function visitsLog(path: string, release: ReleaseId): string[] {
  return [
    `SetEnvIf Cookie "(?:${Object.values(visitorCookies).join('|')})=(\\w{1,3})" muster_visitor=$1`,
    `CustomLog ${path} "${release} %>s %D %{muster_visitor}e %m %U" env=!muster`,
  ];
}

/** The counts of one application as values for `facts.details.web`. */
export function visitDetails(name: ApplicationName, visits: Visits): Details {
  const { release, requests, failed, medianMs, visitors, example } = visits;
  return {
    [`${countsPrefix}${name}`]: [release, requests, failed, medianMs, visitors].join(' '),
    ...(example === '' ? {} : { [`${examplePrefix}${name}`]: example.slice(0, longestDetail) }),
  };
}

/** The counts of an application that a node reported. Undefined outside a rollout. */
export function visitsOn({ facts }: NodeView, name: ApplicationName): Visits | undefined {
  const details = facts?.details?.web ?? {};
  const [id, ...counts] = (details[`${countsPrefix}${name}`] ?? '').split(' ');
  const release = ReleaseId.safeParse(id).data;
  const [requests = 0, failed = 0, medianMs = 0, visitors = 0] = counts.map(Number);
  if (release === undefined) return undefined;
  return { release, requests, failed, medianMs, visitors, example: details[`${examplePrefix}${name}`] ?? '' };
}

/** The details without these counts. No plan depends on them. */
export function withoutVisits(details: Details): Details {
  return Object.fromEntries(
    Object.entries(details).filter(
      ([name]) => !name.startsWith(countsPrefix) && !name.startsWith(examplePrefix),
    ),
  );
}
