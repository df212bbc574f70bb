import { ownDebian } from '../model/debian-releases.ts';
import { makesLogFolder, restartDropIn } from '../model/drop-in.ts';
import { memoryOf } from '../model/memory.ts';
import { nodeHostname } from '../model/node.ts';
import { paths } from '../model/paths.ts';
import type { FileSpec } from '../model/step.ts';
import { testPage } from '../model/test-page.ts';
import { carriersOf, selfOf, type View } from '../model/view.ts';
import { defaultPage, healthPage } from './page.ts';
import { unavailable, unavailablePath } from './php-unavailable.ts';
import { bodyLimit, bodyLimitPath } from './request-bodies.ts';
import { mailFile } from './sendmail.ts';
import * as services from './service.ts';
import type { WebSettings } from './settings.ts';
import { apacheThreads, opcacheMiB, phpWorkers } from './sizing.ts';
import { apacheConfig, defaultSite, fpmPool, phpIni } from './templates.ts';
import { afterDataAccess } from './unit-order.ts';

/** Assumed while the hardware of a node is not known: a small machine. */
const unknownHardware = { cores: 1, memoryMiB: 512, init: 'none' as const };

const { apache } = services;

/** The files of this role. Their texts depend only on settings, hardware and rosters. */
export function filesOf(view: View, settings: WebSettings): FileSpec[] {
  const self = selfOf(view);
  const hardware = self.facts?.hardware ?? unknownHardware;
  const workers = workersOf(view, settings);
  const debian = ownDebian(view);
  const fpm = services.fpmOf(debian);
  const fpmDirectory = services.fpmDirectory(debian);
  const dropIns =
    hardware.init === 'systemd'
      ? [
          // Applications must not read the logs of others.
          restartDropIn('web', apache, {
            unit: [afterDataAccess],
            service: makesLogFolder(services.logFolder, '0750'),
          }),
          restartDropIn('web', fpm, {
            service: [`RuntimeDirectory=${services.fpmRuntimeDirectory}`],
            withoutMemory: 'application',
          }),
        ]
      : [];
  return [
    ...pages(view),
    mailFile(view),
    configFile(
      `${fpmDirectory}/pool.d/www.conf`,
      fpmPool(workers, settings),
      fpm.unit,
      services.fpmCheck(debian),
    ),
    configFile(`${fpmDirectory}/conf.d/90-muster.ini`, phpSettings(view, settings), fpm.unit),
    configFile(bodyLimitPath, bodyLimit(settings), apache.unit),
    configFile(unavailablePath, unavailable, apache.unit),
    configFile(
      services.apacheConfig,
      apacheConfig({
        hostname: nodeHostname(self.record.id),
        address: self.record.address,
        threads: apacheThreads(workers),
        settings,
        balancers: ['127.0.0.1', ...carriersOf(view, 'balancer').map((node) => node.record.address)],
      }),
      apache.unit,
      ['/usr/sbin/apache2', '-t', '-f', '{}'],
    ),
    configFile('/etc/apache2/sites-enabled/muster-default.conf', defaultSite(), apache.unit, [
      '/usr/sbin/apache2',
      '-t',
      '-f',
      services.apacheConfig,
      '-c',
      'Include {}',
    ]),
    ...dropIns,
  ];
}

/** PHP's settings for all sites. */
export function phpSettings(view: View, settings: WebSettings): string {
  const { memoryMiB } = selfOf(view).facts?.hardware ?? unknownHardware;
  return phpIni(opcacheMiB(memoryMiB), settings);
}

/** How many PHP requests this node handles at a time. */
export function workersOf(view: View, settings: WebSettings): number {
  const self = selfOf(view);
  const { cores } = self.facts?.hardware ?? unknownHardware;
  return phpWorkers(settings, { cores, memoryMiB: memoryOf(self, 'web') });
}

function configFile(
  path: string,
  content: string,
  unit: string,
  check?: readonly [string, ...string[]],
): FileSpec {
  return { path, content, mode: 0o644, owner: 'root:root', unit, ...(check === undefined ? {} : { check }) };
}

function pages(view: View): FileSpec[] {
  const { record, roles } = selfOf(view);
  return [
    page('health.php', healthPage),
    page('test-page.txt', testPage),
    page('default/index.php', defaultPage({ cluster: view.cluster.name, node: record, roles })),
  ];
}

function page(path: string, content: string): FileSpec {
  return { path: `${paths.www}/${path}`, content, mode: 0o644, owner: 'root:root' };
}
