import type { Health } from '../model/facts.ts';
import type { Observed } from '../model/observed.ts';
import { servicesHealth } from '../model/service-health.ts';
import { selfOf, type View } from '../model/view.ts';
import { vipsOf } from '../model/vip.ts';
import type { RoleInput } from '../role.ts';
import { waitingIn } from './certificates.ts';
import { instancesOf } from './instances.ts';
import { questionOf } from './observed.ts';
import { webRoster } from './rosters.ts';
import { haproxy, keepalived } from './service.ts';
import type { BalancerSettings } from './settings.ts';
import { awaitedBalancers } from './shared-address.ts';
import { addressWatch } from './watch-address.ts';

/** Ready when a request through port 80 gets an answer from PHP. With a shared address, keepalived must run too. */
export function health({ view, observed }: RoleInput<BalancerSettings>): Health {
  const trouble = servicesHealth(observed, [haproxy]);
  if (trouble !== undefined) return trouble;
  const site = observed.answers['site'];
  if (site?.ok === true && site.status === 200) return missingKey(view) ?? addressHealth(view, observed);
  const hasServer = webRoster(view, observed).endpoints.some(({ state }) => state === 'ready');
  if (!hasServer) return { state: 'starting', reason: 'no web server is ready yet' };
  if (site === undefined) return { state: 'starting', reason: 'waiting for the first health check' };
  const reason = site.ok ? `the health page on port 80 has status ${site.status}` : site.error;
  return { state: 'failing', reason };
}

/** Without the key of a certificate, the balancer would fail for https requests. */
function missingKey(view: View): Health | undefined {
  const [name] = waitingIn(view);
  if (name === undefined) return undefined;
  return { state: 'starting', reason: `the key of the certificate ${name} is not on this node yet` };
}

const answers = 'PHP answers on port 80';

/** The kernel says which node holds the address, not keepalived. */
function addressHealth(view: View, observed: Observed): Health {
  const vips = vipsOf(view);
  if (vips.length === 0) return { state: 'ready', reason: answers };
  if (instancesOf(view).length === 0) {
    return { state: 'ready', reason: `${answers}; ${whyNoAddress(view)}` };
  }
  const trouble = servicesHealth(observed, [addressWatch(view), keepalived]);
  const awaited = awaitedBalancers(view, observed).join(' and ');
  if (trouble?.state === 'starting' && awaited !== '') {
    return { state: 'starting', reason: `keepalived waits for the adverts of ${awaited}` };
  }
  if (trouble !== undefined) return trouble;
  const holds = vips.filter(({ address }) => observed.answers[questionOf(address)]?.ok === true);
  const list = (all: typeof vips): string => all.map(({ address }) => address).join(' and ');
  const part = holds.length > 0 ? `holds ${list(holds)}` : `is a standby for ${list(vips)}`;
  return { state: 'ready', reason: `${answers}; ${part}` };
}

/** The reason why this node cannot hold a shared address. */
function whyNoAddress(view: View): string {
  const addresses = vipsOf(view).map(({ address }) => address);
  const cause =
    selfOf(view).facts?.hardware.init === 'systemd'
      ? 'this machine has no interface in that network'
      : 'this machine does not run systemd';
  return `cannot hold ${addresses.join(' or ')}: ${cause}`;
}
