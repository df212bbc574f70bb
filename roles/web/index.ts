import { applicationDetails } from '../model/application-facts.ts';
import { joinRevisions } from '../model/applied.ts';
import { debianReleases, ownDebian } from '../model/debian-releases.ts';
import { fingerprint } from '../model/fingerprint.ts';
import { listen } from '../model/listen.ts';
import { redisInstances } from '../model/redis.ts';
import { settingsRolloutOf } from '../model/settings-rollout.ts';
import { usesVolume } from '../model/storage.ts';
import { selfOf } from '../model/view.ts';
import type { Role } from '../role.ts';
import { phpFilePaths, phpServices, stagesInForce } from './application-php.ts';
import { databasesInUse, endpointDetails } from './endpoints-plan.ts';
import { endpoints, endpointsPaths } from './endpoints-service.ts';
import { filesOf, workersOf } from './files.ts';
import { health } from './health.ts';
import { leave } from './leave.ts';
import { wants } from './observed.ts';
import { allFilesOf, plan } from './plan.ts';
import { redisEndpointPaths, redisEndpoints } from './redis-endpoints.ts';
import { redisFilePaths, redisServices } from './redis-server.ts';
import { apache, fpmOf, packagesOf } from './service.ts';
import { sessionPaths } from './sessions.ts';
import { WebSettings } from './settings.ts';
import { sharedDetail, sharedFilesOf, sharedQuestion, volumePackages } from './shared.ts';
import { brickQuestions } from './shared-bricks.ts';
import { sharedClient } from './shared-client.ts';
import { triedDetail } from './shared-external.ts';
import { clientDetail, clientQuestion } from './shared-remount.ts';
import { siteFilePaths } from './site-files.ts';
import { applicationsOf, wordsOf } from './sites.ts';
import { needsProxy, proxyPaths, workerProxy } from './worker-proxy.ts';
import { workerServices } from './workers.ts';

/** Apache and PHP-FPM, and their connection to the databases. */
export const web: Role<WebSettings> = {
  name: 'web',
  summary: 'serves PHP pages with Apache',
  packages: (debian) => [...packagesOf(debian), ...volumePackages],
  settings: WebSettings,
  needs: { cores: { points: 50, enough: 32 }, memoryMiB: { points: 50, enough: 65_536 } },
  units: [
    endpoints.unit,
    ...Object.values(debianReleases).map((debian) => fpmOf(debian).unit),
    apache.unit,
    workerProxy.unit,
    sharedClient.unit,
    redisEndpoints.unit,
  ],
  // Apache and PHP write their logs there for each page.
  folder: '/var/log',
  // The endpoint for writes uses the same port as a database on this machine, but another address.
  ports: [listen.web, listen.preview, listen.workers, listen.databaseReads],
  services: ({ view }) => [
    ...(usesVolume(view) ? [sharedClient] : []),
    endpoints,
    ...phpServices(view),
    apache,
    fpmOf(ownDebian(view)),
    ...workerServices(view),
    ...(redisInstances(view).length > 0 ? [redisEndpoints] : []),
    ...redisServices(view),
    ...(needsProxy(view) ? [workerProxy] : []),
  ],
  wants: ({ view, settings }) =>
    wants(
      view,
      settings,
      [
        ...sessionPaths,
        ...[...filesOf(view, settings), ...sharedFilesOf(view)].map(({ path }) => path),
        ...siteFilePaths(view),
        ...phpFilePaths(view),
        ...redisFilePaths(view),
        ...redisEndpointPaths,
        ...proxyPaths(view),
        ...endpointsPaths(selfOf(view).facts?.hardware.init === 'systemd'),
      ],
      usesVolume(view)
        ? {
            questions: { shared: sharedQuestion(view), client: clientQuestion, ...brickQuestions },
            services: [sharedClient],
          }
        : { questions: { shared: sharedQuestion(view) }, services: [] },
    ),
  plan,
  leave,
  health,
  details: (input) => {
    const { view, settings, observed } = input;
    const stages = stagesInForce(input);
    return Object.assign(
      // From the number of workers, the databases know how many connections to expect.
      {
        workers: String(workersOf(view, settings)),
        ...endpointDetails(observed),
        ...sharedDetail(view, observed),
        ...triedDetail(observed),
        ...clientDetail(view, observed),
      },
      ...applicationsOf(view).map((one) => {
        const stage = stages.get(one.name);
        const words = {
          ...wordsOf(observed, ownDebian(view), one),
          ...(stage === undefined ? {} : { stage }),
        };
        return applicationDetails(one.name, words);
      }),
    );
  },
  applied: (input) => {
    const { view, settings, observed } = input;
    const hasLoaded = settingsRolloutOf(view)?.node === view.self && plan(input).length === 0;
    const files = fingerprint(allFilesOf(view, settings, observed));
    return joinRevisions(files, hasLoaded ? fingerprint(settings) : '', ...databasesInUse(view, observed));
  },
};
