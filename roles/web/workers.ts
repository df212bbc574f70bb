import { type Application, type Release, releaseOf } from '../model/application.ts';
import { releasePath } from '../model/application-paths.ts';
import { type Account, webServer } from '../model/application-user.ts';
import { isStopped } from '../model/closed-hosts.ts';
import { wordsOf } from '../model/command-line.ts';
import { ensureOff, ensureService } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import { secretLines } from '../model/secret.ts';
import type { ServiceSpec } from '../model/service.ts';
import { startedServices } from '../model/started-services.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import { separation } from './application-php.ts';
import { commandEnvironment } from './command-settings.ts';
import { contentOf, withoutRevisions } from './environment.ts';
import {
  commandStart,
  httpLogName,
  httpPorts,
  httpWorkerUnit,
  isHttpWorkerUnit,
  keptWorkerUnits,
  unitPath,
  workerPrefix,
} from './http-workers.ts';
import { applicationsOf, type Site } from './sites.ts';
import { afterDataAccess } from './unit-order.ts';

/** A worker of an application on this node. */
export interface Worker {
  readonly application: Application;
  readonly account: Account;
  readonly release: Release;
  readonly name: string;
  readonly words: readonly [string, ...string[]];
  /** For an HTTP worker: the path whose requests it answers. */
  readonly path?: string;
  /** For an HTTP worker: its port on the loopback of this node. */
  readonly port?: number;
}

type SiteOf = (application: Application) => Pick<Site, 'current' | 'next' | 'account'> | undefined;

/**
 * The workers that run on this node. An HTTP worker runs on every node that serves its release or checks its health. All
 * other workers of an application run only on its `runner` node.
 */
function workersHere(view: View, siteOf: SiteOf): readonly Worker[] {
  const hasSystemd = selfOf(view).facts?.hardware.init === 'systemd';
  return applicationsOf(view).flatMap((application) => {
    const { current, next, account = webServer } = siteOf(application) ?? {};
    const workersOf = (release: Release | undefined, isHttp: boolean): readonly Worker[] =>
      (release?.manifest.workers ?? [])
        .filter(({ path }) => (path !== undefined) === isHttp)
        .flatMap(({ name, command, ...more }) => {
          const words = wordsOf(command);
          return release === undefined || words === undefined
            ? []
            : [{ application, account, release, name, words, ...more }];
        });
    // The former release is served for some seconds by a node that cannot run the current one.
    const isRunner =
      application.runner === view.self &&
      !isStopped(view, application.name) &&
      current?.id === application.current;
    const others = isRunner ? workersOf(current, false) : [];
    return hasSystemd ? others.concat(workersOf(current, true), workersOf(next, true)) : others;
  });
}

/** The workers that run on this node with the releases that it has. An HTTP worker without a free port has to wait. */
export function workersOn(view: View, observed: Observed, sites: readonly Site[]): readonly Worker[] {
  const all = workersHere(view, ({ name }) => sites.find((site) => site.application.name === name));
  return sites.flatMap(({ application }) => {
    const own = all.filter((worker) => worker.application.name === application.name);
    const units = own.filter(({ path }) => path !== undefined).map((worker) => specOf(worker).unit);
    const ports = httpPorts(view, observed, application, units);
    return own.flatMap((worker): Worker[] => {
      if (worker.path === undefined) return [worker];
      const port = ports.get(specOf(worker).unit);
      return port === undefined ? [] : [{ ...worker, port }];
    });
  });
}

function specOf({ application, account, release, name, words, path }: Worker): ServiceSpec {
  const common = {
    foreground: ['/usr/bin/env', '-C', releasePath(application.name, release.id), ...words],
    user: account.user,
    independent: true,
    stopSignal: 'SIGTERM',
  } as const;
  return path !== undefined
    ? {
        ...common,
        unit: httpWorkerUnit(application, name, release),
        label: `the worker ${name} of ${application.name} (${release.id})`,
        // A program that never accepts connections must not delay the steps for other applications.
        readyLater: true,
      }
    : {
        ...common,
        // No name contains a dot. So `a-b` of `c` and `b` of `c-a` do not become the same service.
        unit: `${workerPrefix}${application.name}.${name}.service`,
        label: `the worker ${name} of ${application.name}`,
        // When this machine comes back, another node may already run the worker.
        startedBy: 'agent',
      };
}

/** The services of all workers that the decisions assign to this node. */
export function workerServices(view: View): readonly ServiceSpec[] {
  return workersHere(view, (application) => {
    const { current, next } = application;
    const found = {
      current: releaseOf(application, current),
      next: releaseOf(application, next?.phase === 'prove' ? next.release : undefined),
    };
    return {
      account: webServer,
      ...(found.current === undefined ? {} : { current: found.current }),
      ...(found.next === undefined ? {} : { next: found.next }),
    };
  }).map(specOf);
}

/**
 * Starts the workers of this node. Ends workers that moved to another node or were removed. `isSwitching`: requests may
 * still go to the HTTP workers of a former release, so none of them ends now.
 */
export function ensureWorkers(
  view: View,
  observed: Observed,
  sites: readonly Site[],
  isSwitching: boolean,
): Step[] {
  const here = workersOn(view, observed, sites);
  const stay = [...workerServices(view), ...here.map(specOf)].map(({ unit }) => unit);
  // The port of a release that is no longer kept is given to the next one.
  const kept = applicationsOf(view).flatMap(keptWorkerUnits);
  return [
    ...endWorkers(observed, [...stay, ...(isSwitching ? kept : [])]),
    ...here.flatMap((worker) =>
      ensureService(observed, specOf(worker), workerFiles(view, [worker]), 'restart'),
    ),
  ];
}

/** The HTTP workers that ran here. */
export function httpUnits({ loaded }: Observed): readonly string[] {
  return Object.keys(loaded).filter(isHttpWorkerUnit);
}

/** Ends the workers that ran here, except those in `stay`. Each release has other units, so their files are deleted. */
export function endWorkers(observed: Observed, stay: readonly string[] = []): Step[] {
  const gone = startedServices(observed, workerPrefix).filter(({ unit }) => !stay.includes(unit));
  const why = 'this node no longer runs it';
  const files = gone
    .filter(({ unit }) => isHttpWorkerUnit(unit))
    .flatMap(({ unit }) => [environmentPath(unit), unitPath(unit)]);
  return [
    ...ensureOff(observed, gone, why),
    ...files.map((path): Step => ({ kind: 'remove', id: 'worker-file-removed', path, why })),
  ];
}

/** The unit and the environment file of each worker that runs here. */
export function filesOfWorkers(view: View, observed: Observed, sites: readonly Site[]): readonly FileSpec[] {
  return workerFiles(view, workersOn(view, observed, sites));
}

function workerFiles(view: View, workers: readonly Worker[]): FileSpec[] {
  if (selfOf(view).facts?.hardware.init !== 'systemd') return [];
  return workers.flatMap((worker): FileSpec[] => {
    const { unit } = specOf(worker);
    const variables = secretLines(
      ownedBy('web'),
      ...Object.entries(commandEnvironment(view, worker.application, worker.release)).map(([key, value]) =>
        [`${key}='`, value, "'"].flat(),
      ),
    );
    return [
      {
        path: environmentPath(unit),
        content: variables,
        mode: 0o600,
        owner: 'root:root',
        unit,
        reloadKey: `${contentOf(view, worker.application)} ${withoutRevisions(variables)}`,
      },
      {
        path: unitPath(unit),
        content: unitText(worker),
        mode: 0o644,
        owner: 'root:root',
        unit,
      },
    ];
  });
}

/** The file with a worker's environment. Only root can read it. */
export function environmentPath(unit: string): string {
  return `/etc/muster/environment/${unit.replace(/\.service$/, '')}`;
}

function unitText(worker: Worker): string {
  const { application, account, release, words, port } = worker;
  const { unit, label } = specOf(worker);
  return lines(
    ownedBy('web'),
    '[Unit]',
    `Description=muster: ${label}`,
    afterDataAccess,
    'StartLimitIntervalSec=0',
    '',
    '[Service]',
    `User=${account.user}`,
    `Group=${account.group}`,
    ...separation,
    `WorkingDirectory=${releasePath(application.name, release.id)}`,
    `EnvironmentFile=${environmentPath(unit)}`,
    ...(port === undefined ? [] : httpLines(worker, port)),
    `ExecStart=${port === undefined ? '/usr/bin/env --' : commandStart(port)} ${words.map(unitWord).join(' ')}`,
    'Restart=always',
    '# Limits the CPU time of a worker that fails again and again.',
    `RestartSec=${port === undefined ? 2 : 1}`,
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}

/**
 * The unit is active only while the program itself listens on its port. systemd ends `ExecStartPost` after a minute, and
 * starts the program again.
 */
function httpLines({ name, release }: Worker, port: number): string[] {
  const listens = `/usr/bin/ss -Hltne "sport = :${String(port)}" | grep -q "uid:$$(id -u) "`;
  return [
    // With the default type, systemd starts `ExecStartPost` while the process still belongs to root.
    'Type=exec',
    `SyslogIdentifier=${httpLogName(name, release)}`,
    `ExecStartPost=/bin/sh -c 'until ${listens}; do kill -0 $MAINPID || exit 1; sleep 0.1; done'`,
    'TimeoutStartSec=60s',
    'TimeoutStopSec=10s',
  ];
}

/** Quotes a word for a systemd unit, so that systemd finds no specifier and no variable in it. */
function unitWord(word: string): string {
  return `"${word.replaceAll(/["\\]/g, '\\$&').replaceAll('%', '%%').replaceAll('$', '$$$$')}"`;
}
