import { ownDebian } from '../model/debian-releases.ts';
import { ensureFiles, ensurePackages, ensureService, inTask } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import type { FileSpec, Step } from '../model/step.ts';
import type { View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { endFormerPhp, ensurePhp, phpFiles } from './application-php.ts';
import { ensureEndpoints } from './endpoints-plan.ts';
import { filesOf } from './files.ts';
import { ensureRedisEndpoints, redisEndpointFiles } from './redis-endpoints.ts';
import { ensureRedis, redisFiles } from './redis-server.ts';
import { mailPackages } from './sendmail.ts';
import { apache, fpmOf, packagesOf } from './service.ts';
import { sessionFiles } from './sessions.ts';
import type { WebSettings } from './settings.ts';
import { planShared, reconnectShared } from './shared.ts';
import { markLostBricks } from './shared-bricks.ts';
import { tryNext } from './shared-external.ts';
import { remountShared } from './shared-remount.ts';
import { formerPoolsPath, siteFiles } from './site-files.ts';
import { allExtensionPackages, sitesOf } from './sites.ts';
import { ensureProxy, isSwitching, proxyFiles } from './worker-proxy.ts';
import { ensureWorkers, filesOfWorkers } from './workers.ts';

/**
 * The databases come before the PHP of the applications, and PHP before Apache. So the first page that Apache forwards
 * finds everything it needs. If a service of an application fails, the steps after it are carried out nevertheless
 * (`independent` in `ServiceSpec`). The packages of applications come last: one that cannot be installed must not stop the
 * server.
 */
export function plan(input: RoleInput<WebSettings>): Step[] {
  const { view, settings, observed } = input;
  const files = allFilesOf(view, settings, observed);
  const debian = ownDebian(view);
  const known = sitesOf(view, observed);
  const sites = known ?? [];
  const routes = known === undefined ? [] : ensureProxy(view, observed, files);
  return [
    ...ensurePackages(observed, packagesOf(debian), 'the web server'),
    ...ensureEndpoints(input),
    // PHP's own settings name one of these files.
    ...ensureFiles(observed, [...sessionFiles(view, observed), ...files]),
    ...ensureRedis(view, observed, files),
    ...ensureRedisEndpoints(view, observed, files),
    ...ensurePhp(view, observed, sites, files),
    ...routes,
    ...ensureService(observed, apache, files),
    ...(known === undefined ? [] : removeFormerPools(view, observed)),
    ...ensureService(observed, fpmOf(debian), files),
    ...endFormerPhp(view, observed),
    // A file server may be away for hours. Like pages, workers do not wait for it.
    ...inTask('mount the common files', planShared(view, observed)),
    ...ensureWorkers(view, observed, sites, isSwitching(observed, routes)),
    ...ensurePackages(observed, mailPackages(view), 'the mail relay'),
    ...markLostBricks(view, observed),
    // These end the cycle while they have to wait.
    ...reconnectShared(view, observed),
    ...remountShared(view, observed),
    ...ensurePackages(observed, allExtensionPackages(view), 'an application'),
    ...inTask('try the new place of the common files', tryNext(view, observed)),
  ];
}

/**
 * The files of the role itself. The files of the applications are added when it is known which releases this node
 * has.
 */
export function allFilesOf(view: View, settings: WebSettings, observed: Observed): readonly FileSpec[] {
  const sites = sitesOf(view, observed);
  if (sites === undefined) return filesOf(view, settings);
  return [
    ...filesOf(view, settings),
    ...siteFiles(view, sites),
    ...phpFiles({ view, settings, observed }, sites),
    ...filesOfWorkers(view, observed, sites),
    ...proxyFiles({ view, settings, observed }, sites),
    ...redisFiles(view, observed),
    ...redisEndpointFiles(view, settings),
  ];
}

/**
 * Former versions of muster ran all applications in the PHP-FPM of the default site. It is reloaded without their pools
 * after Apache has stopped using them.
 */
function removeFormerPools(view: View, observed: Observed): Step[] {
  const path = formerPoolsPath(view);
  if (observed.files[path] === undefined) return [];
  return [{ kind: 'remove', id: 'former-pools-removed', path, why: 'each application has its own PHP-FPM' }];
}
