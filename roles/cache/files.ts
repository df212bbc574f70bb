import { makesLogFolder, restartDropIn } from '../model/drop-in.ts';
import { memoryOf } from '../model/memory.ts';
import { serverTimeoutSeconds } from '../model/request-timeout.ts';
import type { ServiceSpec } from '../model/service.ts';
import type { FileSpec } from '../model/step.ts';
import { carriersOf, selfOf, type View } from '../model/view.ts';
import { logFolder, memcached, nginx, nginxConfigPath, poolConfigPath } from './service.ts';
import type { CacheSettings } from './settings.ts';
import { freeMiB, keysMiB, pagesMiB, poolMiB, workerConnections } from './sizing.ts';
import { nginxConfig, poolConfig } from './templates.ts';

/** Assumed for a node whose hardware is not known yet: low values. */
const unknownHardware = {
  cores: 1,
  memoryMiB: 512,
  openFiles: 1_024,
  disk: { sizeMiB: 1_024 },
  init: 'none' as const,
};

/** The memory that each memcached on this node may take. */
export function poolSizeMiB(view: View, settings: CacheSettings): number {
  return poolMiB(settings, (selfOf(view).facts?.hardware ?? unknownHardware).memoryMiB);
}

/** The common memcached with the values for this node. */
export function poolOf(view: View, settings: CacheSettings): ServiceSpec {
  return memcached(selfOf(view).record.address, poolSizeMiB(view, settings));
}

/** The files of this role. Their text depends only on the settings, the hardware and the decided balancers. */
export function filesOf(view: View, settings: CacheSettings): FileSpec[] {
  const { record, facts } = selfOf(view);
  const hardware = facts?.hardware ?? unknownHardware;
  const pool = poolOf(view, settings);
  const dropIns =
    hardware.init === 'systemd'
      ? [
          // The workers of nginx open the log themselves after a rotation, so other users may enter the folder.
          restartDropIn('cache', nginx, { service: makesLogFolder(logFolder, '0755') }),
          restartDropIn('cache', pool),
        ]
      : [];
  return [
    {
      path: nginxConfigPath,
      content: nginxConfig({
        address: record.address,
        workers: Math.max(1, Math.ceil(hardware.cores)),
        connections: workerConnections(hardware.openFiles),
        keysMiB: keysMiB(memoryOf(selfOf(view), 'cache')),
        pagesMiB: pagesMiB(settings, hardware.disk.sizeMiB),
        freeMiB: freeMiB(hardware.disk.sizeMiB),
        staticHost: settings.staticHost !== null,
        serverTimeoutSeconds: serverTimeoutSeconds(view),
        balancers: carriersOf(view, 'balancer').map((node) => node.record.address),
      }),
      mode: 0o644,
      owner: 'root:root',
      unit: nginx.unit,
      check: ['/usr/sbin/nginx', '-t', '-q', '-c', '{}'],
    },
    {
      path: poolConfigPath,
      content: poolConfig(record.address, poolSizeMiB(view, settings)),
      mode: 0o644,
      owner: 'root:root',
      unit: pool.unit,
    },
    ...dropIns,
  ];
}
