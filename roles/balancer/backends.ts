import { redirectHeader } from '../model/apache-snippet.ts';
import { againHeader, hit, passed, versionHeader } from '../model/cacheable.ts';
import { compressedTypes } from '../model/compressed-types.ts';
import { type Slot, slotCount, slotLine, slotName } from '../model/slots.ts';
import { testPagePath } from '../model/test-page.ts';
import { healthHost, healthPath } from '../model/well-known.ts';
import { countingRules } from './cache-counts.ts';
import { canaryServer } from './canaries.ts';
import { bodyRules } from './clients.ts';
import { prefixesPath, urlsPath } from './purges.ts';
import { sessionRules } from './sessions.ts';

/**
 * A server that loses power is also detected by data that it does not acknowledge for this time. Three
 * retransmissions of a lost packet fit into the time. The limit does not apply to requests with a body: a server that
 * reads slowly does not acknowledge data either, and its clients' uploads would be cut.
 */
const silenceMs = 2_000;

/**
 * Text is compressed once, here: the answers that a cache stores pass through here too. Brotli would compress again
 * for every answer.
 */
export const compression = ['  compression algo gzip', `  compression type ${compressedTypes.join(' ')}`];

/**
 * After the status 101, HAProxy passes on all bytes of the client unchecked. A page could then let its client talk to Apache as
 * a balancer, which Apache trusts. Only HTTP workers have WebSockets.
 */
const noTunnel = '  http-response deny if { status 101 }';

/** Apache cannot redirect to https itself: see `ownRedirects` in roles/web/templates.ts. */
const redirects = [
  `  acl to_https res.fhdr(${redirectHeader}) -m found`,
  '  http-response replace-header Location ^http:(.*) https:\\1 if to_https',
  `  http-response del-header ${redirectHeader} if to_https`,
];

/**
 * A web server that returns gets its share of the requests step by step. It has no connections yet, so `leastconn` alone
 * would send it every new request, while PHP still has to compile each page. This does not apply when HAProxy starts.
 */
const gradualReturn = '  default-server slowstart 10s';

/**
 * The agents' own requests leave no kept connection. A standby gets no others, so it keeps none to the machine that holds the
 * shared address. After a power loss there, a request on such a connection would wait for `silenceMs`, and in the cache all
 * requests for the same page would wait behind it.
 */
const closeAfterChecks = `  http-request set-header Connection close if { path ${healthPath} ${testPagePath} }`;

/**
 * For requests that may be repeated. They use kept connections, and are sent again when no answer comes. `suffix`: see
 * `WebGroup`. A group does not check its servers again.
 */
export function webBackend(slots: readonly Slot[], suffix = ''): string[] {
  return [
    `backend web${suffix}`,
    '  balance leastconn',
    ...sessionRules,
    // 502: Apache could not connect to PHP. A 503 is not repeated: a page sent it, or PHP died on the page. The
    // result would be the same again.
    '  retry-on conn-failure empty-response 502',
    ...(suffix === '' ? [closeAfterChecks, ...webChecks] : []),
    canaryServer,
    gradualReturn,
    noTunnel,
    ...compression,
    ...redirects,
    // On each server line: HAProxy 2.6 does not take this option from default-server.
    ...slots.map(
      (slot) => `${slotLine(slot)} ${suffix === '' ? '' : `${tracking(slot)} `}tcp-ut ${silenceMs}ms`,
    ),
  ];
}

const webChecks = [
  '  option httpchk',
  `  http-check send meth GET uri ${healthPath} hdr Host ${healthHost}`,
  '  http-check expect status 200',
  // A server is down after three refusals, which takes 2 s at most. The retries cover a restart of half a second.
  '  default-server check inter 1s fastinter 500ms downinter 500ms fall 3 rise 1',
];

/** The server has the state of the same server in `web`, which is checked there. */
function tracking({ number }: Slot): string {
  return `track web/${slotName(number)}`;
}

/**
 * For requests that must not be repeated. Each request gets a connection of its own. A kept connection may be dead,
 * or the server may close it at the moment of use. Then nobody can tell whether the server took the request. If the
 * connection fails, the server did not take the request.
 */
export function onceBackend(slots: readonly Slot[], suffix = ''): string[] {
  return [
    `backend once${suffix}`,
    '  balance leastconn',
    ...sessionRules,
    ...bodyRules,
    canaryServer,
    '  retry-on conn-failure',
    '  http-reuse never',
    '  option http-server-close',
    gradualReturn,
    noTunnel,
    ...compression,
    ...redirects,
    ...slots.map((slot) => `${slotLine(slot)} ${tracking(slot)}`),
  ];
}

/**
 * The number of requests that each web server gets at a time while no web server passes its check. The smallest web
 * server works on this many at once (roles/web/sizing.ts). With more, a server would never finish its requests, and
 * would never answer a check again.
 */
const mostAnyway = 4;

/**
 * Every web server of the roster, whatever the checks say. Requests go here while no web server passes its check.
 * Overloaded servers fail their checks too, one after the other, because each gets the load of the one before. A few
 * pages are better than none. A request that waits too long is refused. A request is dropped when its client has
 * disconnected. A server that is really down accepts no connection, and costs one retry.
 */
export function anywayBackend(slots: readonly Slot[], suffix = ''): string[] {
  return [
    `backend anyway${suffix}`,
    '  balance leastconn',
    '  retry-on conn-failure',
    '  http-reuse never',
    '  option http-server-close',
    '  option abortonclose',
    noTunnel,
    ...compression,
    ...redirects,
    ...slots.map((slot) => `${slotLine(slot)} maxconn ${mostAnyway}`),
  ];
}

/** How long a URL is remembered after the cache last said that its answer must not be stored. */
const passedMinutes = 10;
/** An entry takes about 80 bytes. When the table is full, the oldest entries are removed. */
const mostPassed = '100k';
/** The length of a SHA-1. */
const urlHashBytes = 20;

export function pagesTable(): string[] {
  return [
    'backend pages',
    `  stick-table type binary len ${urlHashBytes} size ${mostPassed} expire ${passedMinutes}m store gpt0`,
  ];
}

/**
 * The caches. Each URL goes to one cache, so that each cache keeps a part of all pages, not all of them. The web
 * servers are backups. They take the requests while no cache is up, and a request that was sent to the last cache
 * when it failed. Their slot numbers are those of `web` plus `slotCount`.
 */
export function cacheBackend(slots: readonly Slot[], requestTimeoutSeconds: number): string[] {
  const caches = slots.filter(({ number }) => number <= slotCount);
  const webs = slots.filter(({ number }) => number > slotCount);
  return [
    'backend cache',
    // Without the host, which HTTP/2 writes into the URL. So both protocols find the same cache.
    '  balance uri whole path-only',
    '  hash-type consistent',
    '  hash-balance-factor 150',
    '  option allbackups',
    '  retry-on conn-failure empty-response',
    // The balancer itself is the origin behind the cache. It must time out first.
    `  timeout server ${requestTimeoutSeconds + 5}s`,
    ...versionRules,
    noTunnel,
    ...answerRules,
    ...countingRules,
    // For the web servers that are backups.
    ...redirects,
    '  option httpchk',
    `  http-check send meth GET uri ${healthPath} hdr Host ${healthHost}`,
    '  http-check expect status 200',
    ...webs.map((slot) => `${slotLine(slot)} track web/${slotName(slot.number - slotCount)} backup`),
    // The web servers can replace a cache. So a cache is down after three failed connections, until its next
    // successful check.
    '  default-server check inter 1s fastinter 500ms downinter 500ms fall 3 rise 1 observe layer4 error-limit 3 on-error mark-down',
    ...caches.map((slot) => `${slotLine(slot)} tcp-ut ${silenceMs}ms`),
  ];
}

/**
 * Stored copies are valid from a version on (roles/model/cache.ts). A page has two copies: compressed and
 * uncompressed. nginx cannot manage the two: with `Vary` it tells copies apart by the exact text of the client's
 * header.
 */
const versionRules = [
  // One variable: each variable costs an allocation and a release of memory for each request.
  `  http-request set-var-fmt(txn.at) /%[req.hdr(host)]%[pathq]`,
  `  http-request add-header ${versionHeader} %[var(txn.at),map_beg(${prefixesPath},0)].%[var(txn.at),map_str(${urlsPath},0)]`,
  '  acl accepts_gzip req.fhdr(accept-encoding) -m sub gzip',
  // Also true for a low quality like 0.5. Then the client gets the uncompressed copy, which it accepts too.
  '  acl refuses_gzip req.fhdr(accept-encoding) -m sub gzip;q=0 gzip;\\ q=0',
  '  http-request del-header Accept-Encoding if !accepts_gzip or refuses_gzip',
  '  http-request set-header Accept-Encoding gzip if accepts_gzip',
  `  http-request add-header ${againHeader} 1 if { var(txn.passed) -m found }`,
];

/**
 * Sets the age of an answer. Remembers a URL whose answer must not be stored, and forgets it when its answer may be
 * stored after all. Nearly all answers are hits, and hits skip the other rules.
 */
const answerRules = [
  // By the slot number: the web servers that are backups may send an age of their own.
  `  acl from_cache srv_id le ${slotCount}`,
  // As a number, which needs no memory of its own.
  '  http-response set-var(txn.stored) res.fhdr(Age),add(0) if from_cache',
  '  http-response set-header Age %[date,sub(txn.stored)] if { var(txn.stored) -m found }',
  '  acl was_passed var(txn.passed) -m found',
  `  http-response allow if { res.fhdr(X-Cache) -m str ${hit} } !was_passed`,
  `  acl pass res.fhdr(X-Cache) -m str ${passed}`,
  '  http-response track-sc0 var(txn.url) table pages if pass',
  '  http-response sc-set-gpt0(0) 1 if pass',
  '  http-response track-sc0 var(txn.url) table pages if was_passed !pass',
  '  http-response sc-set-gpt0(0) 0 if was_passed !pass',
];
