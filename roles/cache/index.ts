import { fingerprint } from '../model/fingerprint.ts';
import { listen } from '../model/listen.ts';
import type { ServiceSpec } from '../model/service.ts';
import { selfOf, type View } from '../model/view.ts';
import type { Role } from '../role.ts';
import { filesOf, poolOf } from './files.ts';
import { health } from './health.ts';
import { leave } from './leave.ts';
import { packages, wants } from './observed.ts';
import { plan } from './plan.ts';
import { nginx, poolUnit, stateDirectory } from './service.ts';
import { storeDetails, storeFiles, storeServices } from './session-stores.ts';
import { CacheSettings } from './settings.ts';

/** nginx as a cache between balancers and web servers, and memcached for sessions. */
export const cache: Role<CacheSettings> = {
  name: 'cache',
  summary: 'stores pages, static files and the sessions of visitors',
  packages: () => packages,
  settings: CacheSettings,
  // Pages that are requested often are in the memory. The role does not move, because it would lose sessions.
  needs: {
    memoryMiB: { points: 55, enough: 32_768 },
    networkMbit: { points: 20, enough: 10_000 },
    diskMiB: { points: 15, enough: 655_360 },
    cores: { points: 10, enough: 4 },
  },
  units: [nginx.unit, poolUnit],
  ports: [listen.cache, listen.pool],
  folder: stateDirectory,
  services: ({ view, settings }) => servicesOf(view, settings),
  wants: ({ view, settings }) =>
    wants(
      selfOf(view).record.address,
      [...filesOf(view, settings), ...storeFiles(view, settings)].map((file) => file.path),
      servicesOf(view, settings),
    ),
  plan,
  leave,
  health,
  details: ({ view, observed }) => storeDetails(view, observed),
  applied: ({ view, settings }) => fingerprint(filesOf(view, settings)),
};

function servicesOf(view: View, settings: CacheSettings): readonly ServiceSpec[] {
  return [nginx, poolOf(view, settings), ...storeServices(view, settings)];
}
