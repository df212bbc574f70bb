import { releasesInUse } from '../model/application.ts';
import { applicationPaths } from '../model/application-paths.ts';
import { ownDebian } from '../model/debian-releases.ts';
import { listen } from '../model/listen.ts';
import type { Question, Wants } from '../model/observed.ts';
import type { ServiceSpec } from '../model/service.ts';
import { selfOf, type View } from '../model/view.ts';
import { healthHost, healthPath, releaseWordPath } from '../model/well-known.ts';
import { phpServices } from './application-php.ts';
import { endpoints, endpointsConfig, endpointsQuestion } from './endpoints-service.ts';
import { keptWorkerUnits, unitPath } from './http-workers.ts';
import { redisEndpoints } from './redis-endpoints.ts';
import { redisServices } from './redis-server.ts';
import { linkQuestions } from './release-links.ts';
import { mailPackages } from './sendmail.ts';
import { apache, fpmOf, packagesOf } from './service.ts';
import { sessionsPath } from './sessions.ts';
import type { WebSettings } from './settings.ts';
import { sharedPackages } from './shared.ts';
import { mountedPath, triedPath } from './shared-external.ts';
import { allExtensionPackages, applicationsOf } from './sites.ts';
import { needsProxy, routesQuestion, workerProxy } from './worker-proxy.ts';
import { workerServices } from './workers.ts';

/** What the mount of the common files adds to what the role reads. */
interface Shared {
  readonly questions: Readonly<Record<string, Question>>;
  readonly services: readonly ServiceSpec[];
}

/** On a busy machine PHP may have to start a worker first. A longer time than this counts as no answer. */
const answerTimeoutMs = 3_000;

/** What the role reads from its machine. */
export function wants(view: View, settings: WebSettings, files: readonly string[], shared: Shared): Wants {
  const { address } = selfOf(view).record;
  const debian = ownDebian(view);
  const site = `http://${address}:${listen.web}`;
  const asked = applicationsOf(view).flatMap(({ name, domains }): [string, Question][] => [
    [`releases.${name}`, { kind: 'directory', path: applicationPaths(name).releases }],
    [
      `serves.${name}`,
      {
        kind: 'http',
        url: `${site}${releaseWordPath}`,
        headers: { host: domains[0] ?? '' },
        timeoutMs: answerTimeoutMs,
      },
    ],
  ]);
  const links = applicationsOf(view).flatMap((one) => linkQuestions(one, releasesInUse(one)));
  return {
    packages: [
      ...packagesOf(debian),
      ...sharedPackages(view),
      ...allExtensionPackages(view),
      ...mailPackages(view),
    ],
    files,
    texts: [
      endpointsConfig,
      sessionsPath,
      mountedPath,
      triedPath,
      ...applicationsOf(view).flatMap(({ name }) => {
        const { state, account } = applicationPaths(name);
        return [state, account];
      }),
      // They contain the ports of the HTTP workers.
      ...applicationsOf(view).flatMap(keptWorkerUnits).map(unitPath),
    ],
    services: [
      endpoints,
      fpmOf(debian),
      ...phpServices(view),
      apache,
      ...shared.services,
      ...workerServices(view),
      redisEndpoints,
      ...redisServices(view),
      ...(needsProxy(view) ? [workerProxy] : []),
    ],
    questions: {
      ...shared.questions,
      endpoints: endpointsQuestion,
      ...(needsProxy(view) ? { routes: routesQuestion(settings) } : {}),
      page: {
        kind: 'http',
        url: `${site}${healthPath}`,
        headers: { host: healthHost },
        timeoutMs: answerTimeoutMs,
      },
      ...Object.fromEntries([...asked, ...links]),
    },
  };
}
