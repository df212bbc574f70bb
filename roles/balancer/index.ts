import { cacheMark, joinRevisions } from '../model/applied.ts';
import { certificateRevision, challengeRevision } from '../model/certificate.ts';
import { listen } from '../model/listen.ts';
import type { NodeId } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import type { Slot } from '../model/slots.ts';
import { inSlots, runningSlots } from '../model/slots-observed.ts';
import { selfOf, type View } from '../model/view.ts';
import { vipsOf } from '../model/vip.ts';
import type { Role, RoleInput } from '../role.ts';
import { canariesPath } from './canaries.ts';
import { certificatePaths, waitingIn } from './certificates.ts';
import { closurePaths, closuresInForce } from './closures.ts';
import { health } from './health.ts';
import { instancesOf } from './instances.ts';
import { leave } from './leave.ts';
import { questionOf, wants } from './observed.ts';
import { isInForce, plan } from './plan.ts';
import { previewsPath } from './previews.ts';
import { prefixesPath, purgesInForce, urlsPath } from './purges.ts';
import { webRoster } from './rosters.ts';
import { configPath, haproxy, keepalived, keepalivedPath } from './service.ts';
import { rolloutsPath } from './sessions.ts';
import { BalancerSettings } from './settings.ts';
import { groupInForce } from './shared-address.ts';
import { drainTrack } from './vrrp.ts';
import { addressWatch, watchPath, watchUnit } from './watch-address.ts';

/** HAProxy in front of the web servers. */
export const balancer: Role<BalancerSettings> = {
  name: 'balancer',
  summary: 'accepts requests on ports 80 and 443 and distributes them to the web servers',
  packages: () => ['haproxy'],
  settings: BalancerSettings,
  // A request passes through the network twice, and HAProxy needs little else.
  needs: {
    networkMbit: { points: 60, enough: 10_000 },
    cores: { points: 25, enough: 4 },
    memoryMiB: { points: 15, enough: 4_096 },
  },
  moves: true,
  units: [haproxy.unit, watchUnit, keepalived.unit],
  ports: [listen.http, listen.https, listen.origin],
  // keepalived is last, so that it ends first.
  services: ({ view }) => (mayShare(view) ? [haproxy, addressWatch(view), keepalived] : [haproxy]),
  wants: ({ view, settings }) => wants([...certificatePaths(view, settings), ...pathsOf(view)], view),
  plan,
  health,
  leave,
  applied: (input) => {
    const { view, observed } = input;
    return joinRevisions(
      ...rosterInForce(view, observed),
      ...purgesInForce(view, observed),
      ...closuresInForce(view, observed),
      ...groupInForce(view, observed),
      ...held(view, observed),
      ...tlsInForce(input),
    );
  },
};

/**
 * The ACME account whose challenges HAProxy answers, and the certificates that it serves. These are the loaded ones,
 * not the written ones.
 */
function tlsInForce(input: RoleInput<BalancerSettings>): readonly string[] {
  if (!isInForce(input)) return [];
  const { acme, certificates = {} } = input.view;
  const served = input.settings.https === 'off' ? [] : Object.keys(certificates);
  const waiting = waitingIn(input.view);
  return [
    ...(acme === undefined ? [] : [challengeRevision(acme)]),
    ...served
      .filter((name) => !waiting.includes(name))
      .flatMap((name) => {
        const certificate = certificates[name];
        return certificate === undefined ? [] : [certificateRevision(name, certificate)];
      }),
  ];
}

/** The shared addresses that this machine holds now. */
function held(view: View, observed: Observed): readonly string[] {
  const addresses = vipsOf(view).map(({ address }) => address);
  return addresses.filter((address) => observed.answers[questionOf(address)]?.ok === true);
}

/**
 * The revision of the roster, and the nodes that get traffic from it. A server that leaves waits until it is no
 * longer listed here.
 */
function rosterInForce(view: View, observed: Observed): readonly string[] {
  const running = runningSlots(observed.answers['slots'], 'web');
  // Nothing is in force while HAProxy does not run.
  if (running === undefined) return [];
  const caches = runningSlots(observed.answers['slots'], 'cache') ?? [];
  const servedBy = (slots: readonly Slot[]): readonly NodeId[] =>
    view.nodes
      .filter(({ record }) => inSlots(slots, record.ordinal, record.address)?.state === 'ready')
      .map(({ record }) => record.id);
  return [webRoster(view, observed).revision, ...servedBy(running), ...servedBy(caches).map(cacheMark)];
}

/**
 * Whether this node may run keepalived. A node that no longer carries the role must end all its services, whatever
 * the settings are now.
 */
function mayShare(view: View): boolean {
  return instancesOf(view).length > 0 || !selfOf(view).roles.includes('balancer');
}

function pathsOf(view: View): readonly string[] {
  const dropIn = (unit: string): string => `/etc/systemd/system/${unit}.d/50-muster.conf`;
  const maps = [prefixesPath, urlsPath, rolloutsPath, previewsPath, canariesPath];
  const always = [configPath, ...maps, ...closurePaths];
  if (selfOf(view).facts?.hardware.init !== 'systemd') return always;
  if (vipsOf(view).length === 0) return [...always, dropIn(haproxy.unit)];
  return [...always, dropIn(haproxy.unit), watchPath, keepalivedPath, dropIn(keepalived.unit), drainTrack];
}
