import { cachedSettingsOf } from '../model/cacheable.ts';
import { ownDebian } from '../model/debian-releases.ts';
import { restartDropIn } from '../model/drop-in.ts';
import { ensureFiles, ensurePackages, ensureService, serviceFingerprint } from '../model/ensure.ts';
import { serverTimeoutSeconds } from '../model/request-timeout.ts';
import { type SecretText, sourceOf } from '../model/secret.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { selfOf, type View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { canaryFiles, canarySteps } from './canaries.ts';
import { certificateFiles, servedIn, staleFiles } from './certificates.ts';
import { closureFiles, closureSteps } from './closures.ts';
import { instancesOf } from './instances.ts';
import { hasIpv6 } from './observed.ts';
import { previewFiles, previewSteps } from './previews.ts';
import { purgeFiles, purgeSteps } from './purges.ts';
import { type AllSlots, allSlots, rosterSteps } from './rosters.ts';
import { configPath, haproxy } from './service.ts';
import { sessionFiles, sessionSteps } from './sessions.ts';
import type { BalancerSettings } from './settings.ts';
import { addressUnitFiles, sharedAddressSteps } from './shared-address.ts';
import { connections, threadsOf } from './sizing.ts';
import { haproxyConfig } from './templates.ts';
import { haproxyTrack } from './vrrp.ts';
import { workerPaths } from './worker-requests.ts';

/**
 * At a stop, HAProxy accepts no new connections and finishes the requests in progress. It ends with the last request,
 * or at once if there is none. Long requests are cut after 15 s: a machine that shuts down must not wait for them.
 */
const softStop = ['KillSignal=SIGUSR1', 'TimeoutStopSec=15s'];

/**
 * keepalived learns at once that HAProxy ends, and gives up the address. This works without the agent: systemd writes
 * keepalived's track file. At a stop it does so before HAProxy refuses any client. `-` ignores errors: a disk that
 * accepts no writes must not keep HAProxy from starting.
 */
const notifyKeepalived = [
  `ExecStartPost=-/bin/sh -c 'echo 0 >${haproxyTrack}'`,
  `ExecStop=-/bin/sh -c 'echo 1 >${haproxyTrack}'`,
  `ExecStopPost=-/bin/sh -c 'echo 1 >${haproxyTrack}'`,
];

/**
 * HAProxy passes on the requests of the whole cluster, so it gets three times the CPU share of a PHP worker. Beside 50 busy
 * processes, the median request took 4.7 s without this, and 44 ms with it. A higher `tune.maxaccept` did not help.
 */
const priority = 'Nice=-5';

type Input = RoleInput<BalancerSettings>;

export function plan(input: Input): Step[] {
  const { view, observed } = input;
  const files = filesOf(input);
  const unused = 'HAProxy no longer uses it';
  return [
    ...ensurePackages(observed, packagesOf(view), 'the balancer'),
    ...ensureFiles(observed, [...files, ...addressUnitFiles(view)]),
    ...ensureService(observed, haproxy, files),
    ...staleFiles(observed, files, unused),
    ...rosterSteps(view, observed),
    ...purgeSteps(view, observed),
    ...sessionSteps(view, observed),
    ...closureSteps(view, observed),
    ...previewSteps(view, observed),
    ...canarySteps(view, observed),
    ...sharedAddressSteps(view, observed),
  ];
}

function packagesOf(view: View): readonly string[] {
  return instancesOf(view).length > 0 ? ['haproxy', 'keepalived'] : ['haproxy'];
}

/** Assumed for a node whose hardware is not known yet: low values. */
const unknownHardware = { cores: 1, openFiles: 1_024, limited: false, init: 'none' as const };

/** Whether HAProxy runs with the planned version of its files. */
export function isInForce(input: Input): boolean {
  return input.observed.loaded[haproxy.unit] === serviceFingerprint(haproxy, filesOf(input));
}

/** The certificates come first: HAProxy's checker reads them together with its configuration. */
function filesOf(input: Input): FileSpec[] {
  return [...certificateFiles(input.view, input.settings), ...configFiles(input)];
}

/**
 * HAProxy's own files. Their text depends only on the settings, the hardware, the roster and the names of the
 * certificates.
 */
function configFiles({ view, settings, observed }: Input): FileSpec[] {
  const hardware = selfOf(view).facts?.hardware ?? unknownHardware;
  const threads = threadsOf(hardware);
  const maxConnections = connections(settings, hardware.openFiles);
  const shares = instancesOf(view).length > 0;
  const tls = servedIn(view, settings);
  const frontends = {
    http3: ownDebian(view).http3,
    ipv6: hasIpv6(observed),
    ...(tls === undefined ? {} : { tls }),
    ...(view.acme === undefined ? {} : { thumbprint: view.acme.thumbprint }),
  };
  const cached = cachedSettingsOf(view);
  const slots = allSlots(view, observed);
  const workers = workerPaths(view, slots.groups);
  const limits = { maxConnections, threads, timeoutSeconds: serverTimeoutSeconds(view) };
  const config = (all: AllSlots): string | SecretText =>
    haproxyConfig({ settings, ...limits, shares, cached, workers, ...all, ...frontends });
  const content = config(slots);
  const empty = config({
    web: [],
    cache: [],
    groups: slots.groups.map(({ suffix, domains }) => ({ suffix, domains, slots: [] })),
  });
  const file: FileSpec = {
    path: configPath,
    content,
    reloadKey: sourceOf(empty, { revisions: false }),
    mode: typeof content === 'string' ? 0o644 : 0o600,
    owner: 'root:root',
    check: ['/usr/sbin/haproxy', '-c', '-q', '-f', '{}'],
    unit: haproxy.unit,
  };
  const maps = [purgeFiles, sessionFiles, previewFiles, canaryFiles, closureFiles].flatMap((files) =>
    files(view),
  );
  const all = [...maps, file];
  if (hardware.init !== 'systemd') return all;
  const service = [priority, ...softStop, ...(shares ? notifyKeepalived : [])];
  return [...all, restartDropIn('balancer', haproxy, { service })];
}
