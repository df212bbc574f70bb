import { type Application, type ApplicationName, releasesInUse } from '../model/application.ts';
import { applicationPaths } from '../model/application-paths.ts';
import { type Account, type AccountStage, stageIn, webServer } from '../model/application-user.ts';
import { type DebianRelease, ownDebian } from '../model/debian-releases.ts';
import { startLimit, withoutMemory } from '../model/drop-in.ts';
import { ensureOff, ensureService, serviceFingerprint } from '../model/ensure.ts';
import { fingerprint } from '../model/fingerprint.ts';
import type { Observed } from '../model/observed.ts';
import type { ServiceSpec } from '../model/service.ts';
import { startedServices } from '../model/started-services.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { contentOf, environmentOf, withoutRevisions } from './environment.ts';
import { phpSettings, workersOf } from './files.ts';
import {
  currentInstance,
  instanceLines,
  instanceVariable,
  reloadScript,
  reloadScriptPath,
} from './php-reload.ts';
import { poolFolder, poolsOf, poolsText } from './pools.ts';
import { fpmCheck, packagesOf } from './service.ts';
import { sessionEnvironment } from './sessions.ts';
import type { WebSettings } from './settings.ts';
import { applicationsOf, extensionPackagesFor, type Site, sitesOf } from './sites.ts';

/**
 * Each application has a PHP-FPM of its own. The workers of one PHP-FPM share the memory of OPcache, and with it the code
 * of all their pages.
 */
const prefix = 'muster-php-';

/**
 * The options of systemd that separate the processes of an application from those of others: other processes are not
 * visible, folders for all users and shared memory are not shared, and the configurations that name other applications
 * cannot be read. An application cannot have a crontab, which would run outside these limits.
 * `NoNewPrivileges` is not used, because PHP's mail() needs the rights of Postfix's programs. The group can write to new
 * files, while the application moves from `www-data` to its own user. Applications lose a process first when a machine has
 * no memory left.
 */
export const separation = [
  ...withoutMemory.application,
  'ProtectProc=invisible',
  'PrivateTmp=true',
  'PrivateIPC=true',
  'InaccessiblePaths=-/etc/apache2 -/etc/haproxy -/etc/muster/environment -/etc/systemd -/run/dbus -/run/systemd/units -/var/spool/cron',
  'TemporaryFileSystem=/dev/shm:mode=1777 /run/lock:mode=1777 /var/lib/php/sessions:mode=1777',
  'UMask=0002',
] as const;

function configPath(name: ApplicationName): string {
  return `/etc/muster/php/${name}.conf`;
}

function specOf({ php }: DebianRelease, name: ApplicationName, account: Account): ServiceSpec {
  const folder = poolFolder(name);
  return {
    unit: `${prefix}${name}.service`,
    label: `PHP-FPM of ${name}`,
    foreground: [
      `/usr/sbin/php-fpm${php}`,
      '--nodaemonize',
      '--force-stderr',
      '--fpm-config',
      configPath(name),
    ],
    runtimeDirectories: [
      { path: folder, owner: 'root:root', mode: 0o755 },
      { path: `${folder}/${currentInstance}`, owner: 'root:root', mode: 0o755 },
      { path: applicationPaths(name).sessions, owner: `${account.user}:${account.group}`, mode: 0o700 },
    ],
    pidFile: `${folder}/${currentInstance}/fpm.pid`,
    independent: true,
    reloadSignal: 'SIGUSR2',
    stopSignal: 'SIGQUIT',
  };
}

/** The services of all applications with PHP that this node can run. */
export function phpServices(view: View): readonly ServiceSpec[] {
  return applicationsOf(view)
    .filter((application) => releasesInUse(application).some(({ kind }) => kind === 'php'))
    .map(({ name }) => specOf(ownDebian(view), name, webServer));
}

/** The paths of the files of these services. */
export function phpFilePaths(view: View): readonly string[] {
  return [
    reloadScriptPath,
    ...applicationsOf(view).flatMap(({ name }) => [configPath(name), unitPath(name)]),
  ];
}

function unitPath(name: ApplicationName): string {
  return `/etc/systemd/system/${prefix}${name}.service`;
}

/** The files of the services. None for an application without a release that runs PHP here. */
export function phpFiles(input: RoleInput<WebSettings>, sites: readonly Site[]): readonly FileSpec[] {
  const own = sites.filter((site) => poolsOf(site).size > 0).flatMap((site) => filesOf(input, site));
  return own.length > 0 && hasSystemd(input.view) ? [reloadScript(), ...own] : own;
}

function hasSystemd(view: View): boolean {
  return selfOf(view).facts?.hardware.init === 'systemd';
}

function filesOf({ view, settings, observed }: RoleInput<WebSettings>, site: Site): FileSpec[] {
  const { application, account } = site;
  const debian = ownDebian(view);
  const service = specOf(debian, application.name, account);
  const { unit } = service;
  const content = poolsText({
    site,
    workers: workersOf(view, settings),
    instance: hasSystemd(view) ? `\${${instanceVariable}}` : currentInstance,
    settings,
    environmentOf: (release) => ({
      ...environmentOf(view, application, release),
      ...sessionEnvironment(view, application.name),
    }),
    content: contentOf(view, application),
    php: `${fingerprint(phpSettings(view, settings)).slice(0, 8)} ${installed(debian, application, observed)}`,
  });
  const common = { owner: 'root:root', unit } as const;
  return [
    {
      ...common,
      path: configPath(application.name),
      content,
      mode: 0o600,
      reloadKey: withoutRevisions(content),
      check: fpmCheck(debian),
    },
    ...(hasSystemd(view)
      ? [{ ...common, path: unitPath(application.name), content: unitText(service, site), mode: 0o644 }]
      : []),
  ];
}

/** The installed packages of PHP with their versions. After an update, PHP-FPM has to start the new program. */
function installed(debian: DebianRelease, application: Application, { packages }: Observed): string {
  return [...packagesOf(debian), ...extensionPackagesFor(debian, [application])]
    .filter((name) => name.startsWith('php') && packages[name] !== undefined)
    .map((name) => `${name} ${packages[name] ?? ''}`)
    .join(', ');
}

function unitText({ label, foreground }: ServiceSpec, { application: { name }, account }: Site): string {
  const owner = `${account.user}:${account.group}`;
  const { sessions } = applicationPaths(name);
  return lines(
    ownedBy('web'),
    '[Unit]',
    `Description=muster: ${label}`,
    '# At boot, Apache finds the sockets.',
    'After=network.target',
    'Before=apache2.service',
    startLimit,
    '',
    '[Service]',
    'Type=notify',
    '# While there is no cache, the sessions are files. A reload may change the user.',
    `ExecStartPre=/usr/bin/install -d -m 0700 ${sessions}`,
    `ExecStartPre=/usr/bin/chown -R ${owner} ${sessions}`,
    `ExecReload=-/usr/bin/install -d -m 0700 ${sessions}`,
    `ExecReload=-/usr/bin/chown -R ${owner} ${sessions}`,
    ...instanceLines(poolFolder(name), foreground),
    ...separation,
    '# A process that a page has started could ignore the signal, and the agent would wait for it.',
    'KillMode=mixed',
    'TimeoutStopSec=10s',
    'Restart=always',
    'RestartSec=100ms',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}

/** Keeps the PHP-FPM of each application running. Ends those of removed applications. */
export function ensurePhp(
  view: View,
  observed: Observed,
  sites: readonly Site[],
  files: readonly FileSpec[],
): Step[] {
  return sites
    .filter((site) => poolsOf(site).size > 0)
    .flatMap(({ application: { name }, account }) =>
      ensureService(observed, specOf(ownDebian(view), name, account), files),
    );
}

/** The services that were started on this node, also those of removed applications. */
export function startedPhp(observed: Observed): readonly ServiceSpec[] {
  return startedServices(observed, prefix, 'SIGQUIT');
}

/** Ends the PHP-FPM of applications that this node no longer runs. */
export function endFormerPhp(view: View, observed: Observed): Step[] {
  const wanted = new Set(phpServices(view).map(({ unit }) => unit));
  const gone = startedPhp(observed).filter(({ unit }) => !wanted.has(unit));
  const why = 'this node no longer runs the application';
  const secrets = gone.map(({ unit }): Step => {
    const path = configPath(unit.slice(prefix.length, -'.service'.length));
    return { kind: 'remove', id: 'php-configuration-removed', path, why };
  });
  return [...secrets, ...ensureOff(observed, gone, why)];
}

/**
 * How far this node has moved each application to its own user, by name. A stage is reported only when PHP has loaded it:
 * the other nodes depend on it.
 */
export function stagesInForce(input: RoleInput<WebSettings>): ReadonlyMap<ApplicationName, AccountStage> {
  const { view, observed } = input;
  const sites = sitesOf(view, observed) ?? [];
  const files = phpFiles(input, sites);
  const stages = sites.flatMap(({ application: { name }, account }) => {
    const stage = stageIn(observed.texts[applicationPaths(name).account]);
    const service = specOf(ownDebian(view), name, account);
    const loaded = observed.loaded[service.unit];
    const isLoaded = loaded === undefined || loaded === serviceFingerprint(service, files);
    return stage !== undefined && isLoaded ? [[name, stage] as const] : [];
  });
  return new Map(stages);
}
