import { startLimit, withoutMemory } from '../model/drop-in.ts';
import { ensureOff, ensureService } from '../model/ensure.ts';
import type { Details } from '../model/facts.ts';
import type { Observed } from '../model/observed.ts';
import type { ServiceSpec } from '../model/service.ts';
import { failedStore, sessionStoresOf, storePrefix, storeUnit } from '../model/session-stores.ts';
import { startedServices } from '../model/started-services.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import { poolSizeMiB } from './files.ts';
import { poolArguments } from './service.ts';
import type { CacheSettings } from './settings.ts';

/** memcached's limit counts only the items. Its connections and its index need memory too. */
const overheadMiB = 64;
const overheadShare = 1 / 4;

/** The memcached of each application, as services of this node. */
export function storeServices(view: View, settings: CacheSettings): readonly ServiceSpec[] {
  const { address } = selfOf(view).record;
  return sessionStoresOf(view).map(({ name, port }) => ({
    unit: storeUnit(name),
    label: `memcached of ${name}`,
    foreground: ['/usr/bin/memcached', ...poolArguments(address, poolSizeMiB(view, settings), port)],
    // At boot, the address may not be there yet, or the machine may have another one.
    startedBy: 'agent',
    independent: true,
    stopSignal: 'SIGTERM',
  }));
}

/** The unit files of these services. */
export function storeFiles(view: View, settings: CacheSettings): readonly FileSpec[] {
  if (selfOf(view).facts?.hardware.init !== 'systemd') return [];
  return storeServices(view, settings).map((service) => ({
    path: `/etc/systemd/system/${service.unit}`,
    content: unitText(service, poolSizeMiB(view, settings)),
    mode: 0o644,
    owner: 'root:root',
    unit: service.unit,
  }));
}

/**
 * An application can send any command to its memcached. So the server has a user of its own, and systemd limits its memory:
 * the command `cache_memlimit` raises memcached's own limit.
 */
function unitText({ label, foreground }: ServiceSpec, mib: number): string {
  return lines(
    ownedBy('cache'),
    '[Unit]',
    `Description=muster: ${label}`,
    startLimit,
    '',
    '[Service]',
    'DynamicUser=true',
    'PrivateDevices=true',
    'ProtectProc=invisible',
    `MemoryMax=${String(Math.ceil(mib * (1 + overheadShare)) + overheadMiB)}M`,
    ...withoutMemory.service,
    `ExecStart=${foreground.join(' ')}`,
    'Restart=always',
    'RestartSec=100ms',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}

/** Keeps the memcached of each application running. Ends those of removed applications. */
export function ensureStores(view: View, settings: CacheSettings, observed: Observed): Step[] {
  const [services, files] = [storeServices(view, settings), storeFiles(view, settings)];
  const gone = startedStores(observed).filter(({ unit }) => !services.some((one) => one.unit === unit));
  return [
    ...ensureOff(observed, gone, 'the application has no sessions any more'),
    ...services.flatMap((service) => ensureService(observed, service, files, 'restart')),
  ];
}

/** The memcached servers of applications that were started on this node, also those of removed applications. */
export function startedStores(observed: Observed): readonly ServiceSpec[] {
  return startedServices(observed, storePrefix);
}

/** Names a memcached that has failed. It is not part of the role's health: the cache works for all other applications. */
export function storeDetails(view: View, { services }: Observed): Details {
  const failed = sessionStoresOf(view).find(({ name }) => services[storeUnit(name)]?.active === 'failed');
  return failed === undefined ? {} : { [failedStore]: failed.name };
}
