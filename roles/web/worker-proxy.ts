import { ensureOff, ensureService } from '../model/ensure.ts';
import { hostLines } from '../model/host-lines.ts';
import { pathCondition, withHttpWorkers } from '../model/http-workers.ts';
import { listen } from '../model/listen.ts';
import type { Observed, Question } from '../model/observed.ts';
import type { ServiceSpec } from '../model/service.ts';
import { slowBalancerSeconds } from '../model/slow-clients.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { haproxyForeground, haproxyUnit } from './haproxy-unit.ts';
import { httpWorkerUnit } from './http-workers.ts';
import type { WebSettings } from './settings.ts';
import type { Site } from './sites.ts';
import { endpointThreads } from './sizing.ts';
import { type Worker, workersOn } from './workers.ts';

/**
 * The way from the balancers to the HTTP workers of this node. It is a separate HAProxy. Apache needs a thread for each
 * WebSocket, and its reloads leave a process behind until the last WebSocket of that process ends. A change of the
 * endpoints' HAProxy would end connections to the databases.
 */
const runtimeDirectory = '/run/muster-worker-proxy';
const configPath = '/etc/muster/worker-proxy.cfg';
const unitFile = '/etc/systemd/system/muster-worker-proxy.service';

export const workerProxy: ServiceSpec = {
  unit: 'muster-worker-proxy.service',
  label: 'HAProxy in front of the workers',
  foreground: haproxyForeground({ runtimeDirectory, config: configPath }),
  independent: true,
  reloadSignal: 'SIGUSR2',
  stopSignal: 'SIGUSR1',
};

/** Whether this node needs the proxy: an application has HTTP workers. Without systemd there are none. */
export function needsProxy(view: View): boolean {
  return selfOf(view).facts?.hardware.init === 'systemd' && withHttpWorkers(view).length > 0;
}

/** The paths of its files. */
export function proxyPaths(view: View): readonly string[] {
  return needsProxy(view) ? [configPath, unitFile] : [];
}

/**
 * Finds out whether the routes have changed lately. After a change, the former workers finish their requests for
 * `web.requestTimeoutSeconds`. The answer contains the path if the time is over. A file keeps the time when the agent
 * restarts.
 */
export function routesQuestion({ requestTimeoutSeconds }: WebSettings): Question {
  const since = `-${String(requestTimeoutSeconds)} seconds`;
  return {
    kind: 'program',
    argv: ['/usr/bin/find', configPath, '-not', '-newermt', since],
    timeoutMs: 3_000,
  };
}

/**
 * Keeps the proxy running. Its routes change before Apache serves another release. So when Apache reports a release, its
 * workers answer too.
 */
export function ensureProxy(view: View, observed: Observed, wanted: readonly FileSpec[]): Step[] {
  return needsProxy(view)
    ? ensureService(observed, workerProxy, wanted)
    : ensureOff(observed, [workerProxy], 'no application has workers with a path');
}

/** Whether requests may still go to the workers of a former release. `steps`: those of `ensureProxy`. */
export function isSwitching({ answers }: Observed, steps: readonly Step[]): boolean {
  const answer = answers['routes'];
  return steps.length > 0 || (answer?.ok === true && answer.status === 0 && answer.text === '');
}

/** The files of the proxy. */
export function proxyFiles(
  { view, observed, settings }: RoleInput<WebSettings>,
  sites: readonly Site[],
): readonly FileSpec[] {
  if (!needsProxy(view)) return [];
  const current = workersOn(view, observed, sites).filter(
    ({ application, release, port }) =>
      port !== undefined &&
      sites.find((site) => site.application.name === application.name)?.current?.id === release.id,
  );
  const { address } = selfOf(view).record;
  const threads = endpointThreads(selfOf(view).facts?.hardware.cores ?? 1);
  const common = { mode: 0o644, owner: 'root:root', unit: workerProxy.unit } as const;
  return [
    {
      ...common,
      path: configPath,
      // The host name of a preview contains its token.
      mode: 0o600,
      content: proxyText({ address, threads, settings, workers: current }),
      check: ['/usr/sbin/haproxy', '-c', '-q', '-f', '{}'],
    },
    { ...common, path: unitFile, content: proxyUnit() },
  ];
}

interface ProxyInput {
  readonly address: string;
  readonly threads: number;
  readonly settings: WebSettings;
  readonly workers: readonly Worker[];
}

/** After a reload, the process with the former routes keeps its WebSockets. */
const longestConnectionHours = 24;

function proxyText({ address, threads, settings, workers }: ProxyInput): string {
  const routes = [...workers].sort((a, b) => (b.path ?? '').length - (a.path ?? '').length);
  const hosts = [...new Set(workers.map(({ application }) => application))];
  return lines(
    ownedBy('web'),
    '',
    'global',
    '  log stdout format raw daemon notice',
    // The firewall lets only this user and root connect to the workers.
    '  user www-data',
    '  group www-data',
    `  nbthread ${threads}`,
    // Without `maxconn`, HAProxy accepts as many connections as the limit of open files allows.
    `  hard-stop-after ${longestConnectionHours}h`,
    '  mworker-max-reloads 20',
    '',
    'defaults',
    '  mode http',
    '  log global',
    '  option httplog',
    '  option dontlog-normal',
    '  option log-separate-errors',
    // Programs close kept connections after some seconds. A request that arrives in this moment would be lost.
    '  option http-server-close',
    '  timeout http-request 20s',
    // A program that has ended is back after a second or two. Until then, HAProxy tries again every half second.
    '  timeout connect 500ms',
    '  retries 6',
    `  timeout client ${slowBalancerSeconds}s`,
    `  timeout server ${settings.requestTimeoutSeconds}s`,
    '  timeout tunnel 1h',
    '',
    'frontend requests',
    `  bind *:${listen.workers}`,
    // A balancer repeats a request after a 502, but not after a 503, which may come from the program.
    '  http-response set-var(txn.answered) bool(true)',
    '  http-after-response set-status 502 if { status 503 } !{ var(txn.answered) -m found }',
    ...hosts.flatMap(({ name, domains }) => hostLines(`host_${name}`, domains)),
    ...routes.map(
      (worker) =>
        `  use_backend ${backendOf(worker)} if ${pathCondition(`host_${worker.application.name}`, worker.path ?? '/')}`,
    ),
    '  default_backend apache',
    '',
    ...routes.flatMap((worker) => [
      `backend ${backendOf(worker)}`,
      `  server worker 127.0.0.1:${String(worker.port)}`,
      '',
    ]),
    // For a balancer that knows the path of a release which this node does not serve yet, or no longer.
    'backend apache',
    // See `noTunnel` in roles/balancer/backends.ts.
    '  http-response deny if { status 101 }',
    `  server apache ${address}:${listen.web}`,
  );
}

function backendOf({ application, name, release }: Worker): string {
  return httpWorkerUnit(application, name, release).replace(/\.service$/, '');
}

function proxyUnit(): string {
  return haproxyUnit({
    does: 'proxy from the balancers to the workers of applications',
    runtimeDirectory,
    config: configPath,
    // At a stop, requests in progress get some seconds.
    more: ['KillSignal=SIGUSR1', 'TimeoutStopSec=15s'],
  });
}
