import { type CachedSettings, staticHeader } from '../model/cacheable.ts';
import { hostLines } from '../model/host-lines.ts';
import { listen } from '../model/listen.ts';
import { slotCount, slotName } from '../model/slots.ts';
import { testPagePath } from '../model/test-page.ts';
import { healthPath } from '../model/well-known.ts';
import { movedIsPersonal } from './inner-hosts.ts';
import type { WebGroup } from './web-groups.ts';
import { type WorkerPaths, workerRules } from './worker-requests.ts';

/**
 * One request in this many asks the cache again. It tests whether a URL that bypasses the cache may be stored by now.
 */
const askAgain = 128;

/**
 * The first rules of each frontend that users reach. They give each host one form for all later rules, caches and
 * applications: lower case, no port, no dot at the end. So a client cannot have links to another port stored, or
 * mailed to somebody else. A client of HTTP/1.0 may send no host, as simple monitoring does. Then the address becomes
 * the host, because nginx refuses an empty host.
 */
export const normalizeHost = [
  '  acl has_host req.hdr(host),length gt 0',
  '  http-request set-header Host [%[dst]] if !has_host { dst -m sub : }',
  '  http-request set-header Host %[dst] if !has_host',
  '  http-request set-header Host %[req.hdr(host),host_only,rtrim(.)]',
  // Apache would ignore a second port, but the rules for this host would not match.
  '  http-request deny deny_status 400 if { req.hdr(host) -m reg ^[^[].*: }',
];

/**
 * Chooses the backend of a request, for every frontend that users reach. A request that must not be repeated goes to
 * a web server over a connection of its own. A request goes to the caches if its answer may be stored and does not
 * belong to one visitor. All other requests go to the web servers. URLs whose answers must not be stored are
 * remembered, and go straight to the web servers too. While no web server passes its check, all requests go to any of
 * them.
 */
export function routing(
  settings: CachedSettings,
  groups: readonly HostGroup[],
  workers: readonly WorkerPaths[],
): string[] {
  const { sessionCookies, staticHost } = settings;
  return [
    ...(staticHost === null ? [] : staticRules(staticHost, settings.staticSite)),
    // HAProxy tests for each request whether a cache is up. So the first and the last cache need no reload.
    ...Array.from(
      { length: slotCount },
      (_, index) => `  acl cached srv_is_up(cache/${slotName(index + 1)})`,
    ),
    '  acl reads method GET HEAD',
    '  acl personal req.hdr(authorization) -m found',
    // A stored page is no answer of an application that is stopped.
    '  acl personal var(txn.stopped) -m found',
    movedIsPersonal,
    `  acl personal req.hdr(cookie) -i -m sub ${sessionCookies.join(' ')}`,
    // Not url32: clients could find a URL with the same hash, and keep the page of another URL out of the caches.
    '  http-request set-var-fmt(txn.url) %[req.hdr(host)]%[pathq]',
    '  http-request set-var(txn.url) var(txn.url),sha1',
    '  http-request set-var(txn.passed) bool(true) if { var(txn.url),table_gpt0(pages) gt 0 }',
    '  acl passed var(txn.passed) -m found',
    `  use_backend anyway if { path ${healthPath} } { nbsrv(web) eq 0 }`,
    `  use_backend web if { path ${healthPath} }`,
    // Its answer must not be stored. Without this rule, nearly all requests for it would bypass the caches.
    `  use_backend cache if reads cached { path ${testPagePath} }`,
    ...workers.flatMap((worker) => [
      ...hostLines(`workers_${worker.application}`, worker.domains),
      ...workerRules(worker),
    ]),
    ...(staticHost === null
      ? []
      : [`  use_backend cache if reads cached !stopped { req.hdr(${staticHeader}) -m found }`]),
    // The most frequent case comes first.
    '  use_backend cache if reads cached !personal !passed',
    ...groups.flatMap((group) => [
      ...groupHosts(group),
      ...webRules(group.suffix, `on${group.suffix} `),
      `  use_backend web${group.suffix} if on${group.suffix}`,
    ]),
    ...webRules('', ''),
    '  default_backend web',
  ];
}

/** The rules for requests that a cache does not answer at once. `on`: the condition for the host, with a space. */
function webRules(suffix: string, on: string): string[] {
  return [
    noneUpRule(suffix, on),
    `  use_backend once${suffix} if ${on}!METH_GET !{ method HEAD OPTIONS }`,
    // A GET may have a body too. Caches receive the whole body before they ask for the page.
    `  use_backend once${suffix} if ${on}{ req.hdr(content-length) -m found } or ${on}{ req.hdr(transfer-encoding) -m found }`,
    // Without chunks, a page with status 103 could print answers of its own, for the next requests on a shared connection.
    `  use_backend once${suffix} if ${on}{ req.ver 1.0 }`,
    `  use_backend cache if ${on}reads cached !personal { rand(${askAgain}) eq 0 }`,
  ];
}

/** While no web server of a group passes its check, requests go to any of them. */
function noneUpRule(suffix: string, on: string): string {
  return `  use_backend anyway${suffix} if ${on}{ nbsrv(web${suffix}) eq 0 }`;
}

type HostGroup = Pick<WebGroup, 'suffix' | 'domains'>;

function groupHosts({ suffix, domains }: HostGroup): string[] {
  return hostLines(`on${suffix}`, domains);
}

function staticRules(host: string, site: string | null): string[] {
  return [
    `  acl static req.hdr(host) -m str ${host}`,
    `  http-request add-header ${staticHeader} 1 if static`,
    '  http-request del-header Cookie if static',
    '  http-request del-header Authorization if static',
    // This rule comes last: it changes the host, and HAProxy evaluates the condition again for each rule.
    ...(site === null ? [] : [`  http-request set-header Host ${site} if static`]),
  ];
}

/**
 * HAProxy adds a line `Vary: Accept-Encoding` to answers that it compresses, and nginx 1.22 reads only the last such
 * line. nginx would then give a page that varies with a cookie to visitors with another cookie. So nginx must not
 * store such an answer. For caches, web servers compress answers with `Vary` themselves (roles/web/compression.ts).
 * This rule is for the answers that they miss.
 */
const unreadVary =
  '  http-response set-header Vary * if { res.comp } { res.fhdr(Vary) -m found } !{ res.fhdr(Vary) -i -m str Accept-Encoding }';

/**
 * For caches only. A cache fetches what it has not stored from the balancer that asks it. So these requests get the
 * balancer's checks and retries too. In a stored answer, the Age header contains the second at which the answer came
 * from its web server. This saves removing one more header later.
 */
export function originFrontend(groups: readonly HostGroup[]): string[] {
  return [
    'frontend origin',
    `  bind *:${listen.origin}`,
    '  http-response set-header Age %[date]',
    unreadVary,
    ...groups.flatMap((group) => [
      ...groupHosts(group),
      noneUpRule(group.suffix, `on${group.suffix} `),
      `  use_backend web${group.suffix} if on${group.suffix}`,
    ]),
    noneUpRule('', ''),
    '  default_backend web',
  ];
}
