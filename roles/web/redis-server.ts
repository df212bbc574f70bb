import type { ApplicationName } from '../model/application.ts';
import type { Account } from '../model/application-user.ts';
import { type DebianRelease, ownDebian } from '../model/debian-releases.ts';
import { startLimit } from '../model/drop-in.ts';
import { ensureOff, ensureService } from '../model/ensure.ts';
import { nothingObserved, type Observed } from '../model/observed.ts';
import { type RedisInstance, redisInstances, redisPrefix, redisUnit } from '../model/redis.ts';
import { type SecretReference, type SecretText, secretLines } from '../model/secret.ts';
import type { ServiceSpec } from '../model/service.ts';
import { startedServices } from '../model/started-services.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import { separation } from './application-php.ts';
import { withoutRevisions } from './environment.ts';
import { redisPassword } from './redis-environment.ts';
import { accountOf } from './sites.ts';

function configPath(name: ApplicationName): string {
  return `/etc/muster/redis/${name}.conf`;
}

function unitPath(name: ApplicationName): string {
  return `/etc/systemd/system/${redisUnit(name)}`;
}

/** The drop-in for the service that the package brings. */
function packagedPath({ redis }: DebianRelease): string {
  return `/etc/systemd/system/${redis}.service.d/50-muster.conf`;
}

function specOf({ redis }: DebianRelease, name: ApplicationName, account: Account): ServiceSpec {
  return {
    unit: redisUnit(name),
    label: `Redis of ${name}`,
    foreground: [`/usr/bin/${redis}`, configPath(name)],
    user: account.user,
    // When this machine comes back, another node may already run it.
    startedBy: 'agent',
    independent: true,
    stopSignal: 'SIGTERM',
  };
}

function instancesHere(view: View): readonly RedisInstance[] {
  return redisInstances(view).filter(({ node }) => node === view.self);
}

/** The services of all applications whose Redis runs on this node. */
export function redisServices(
  view: View,
  observed: Pick<Observed, 'texts'> = nothingObserved,
): readonly ServiceSpec[] {
  return instancesHere(view).map(({ name }) => specOf(ownDebian(view), name, accountOf(observed, name)));
}

/** The paths of the files of these services. */
export function redisFilePaths(view: View): readonly string[] {
  const paths = redisInstances(view).flatMap(({ name }) => [configPath(name), unitPath(name)]);
  return paths.length === 0 ? [] : [...paths, packagedPath(ownDebian(view))];
}

/** The files of these services. None until the package is installed and this node can open the password. */
export function redisFiles(view: View, observed: Observed): readonly FileSpec[] {
  const isSystemd = selfOf(view).facts?.hardware.init === 'systemd';
  const version = observed.packages[ownDebian(view).redis];
  const own = instancesHere(view).flatMap((instance) => {
    const { name } = instance;
    const password = redisPassword(view, name);
    if (version === undefined || password === undefined) return [];
    const content = configText(view, instance, { version, password });
    const account = accountOf(observed, name);
    const { unit } = specOf(ownDebian(view), name, account);
    const config: FileSpec = {
      path: configPath(name),
      content,
      // The agent reads this file, so the application must not be able to change it.
      mode: 0o440,
      owner: `root:${account.group}`,
      unit,
      reloadKey: withoutRevisions(content),
    };
    const text = { path: unitPath(name), content: unitText(view, name, account), mode: 0o644 };
    return isSystemd ? [config, { ...text, owner: 'root:root', unit }] : [config];
  });
  return [...(isSystemd ? packagedOff(view, observed) : []), ...own];
}

/**
 * The package brings a service that starts with the machine, and accepts connections without a password. This file
 * prevents its start. It is written before the package is installed. If the package was there before, its service belongs
 * to the operator.
 */
function packagedOff(view: View, { packages, written }: Observed): readonly FileSpec[] {
  const debian = ownDebian(view);
  const path = packagedPath(debian);
  const isOurs = packages[debian.redis] === undefined || written[path] !== undefined;
  if (redisInstances(view).length === 0 || !isOurs) return [];
  const content = lines(ownedBy('web'), '[Unit]', 'ConditionPathExists=!/etc/muster');
  return [{ path, content, mode: 0o644, owner: 'root:root' }];
}

/** The data is only in memory. When the memory is full, Redis deletes what was not used for the longest time. */
function configText(
  view: View,
  { port, memory }: RedisInstance,
  { version, password }: { readonly version: string; readonly password: SecretReference },
): string | SecretText {
  return secretLines(
    ownedBy('web'),
    // After an update, the new program has to start.
    `# ${ownDebian(view).redis} ${version}`,
    `bind ${selfOf(view).record.address}`,
    `port ${String(port)}`,
    ["requirepass '", password, "'"],
    'supervised auto',
    `maxmemory ${memory.replace('M', 'mb')}`,
    'maxmemory-policy allkeys-lru',
    'save ""',
    'appendonly no',
    'dir /tmp',
  );
}

function unitText(view: View, name: ApplicationName, account: Account): string {
  const { label, foreground } = specOf(ownDebian(view), name, account);
  return lines(
    ownedBy('web'),
    '[Unit]',
    `Description=muster: ${label}`,
    startLimit,
    '',
    '[Service]',
    'Type=notify',
    `User=${account.user}`,
    `Group=${account.group}`,
    ...separation,
    'NoNewPrivileges=true',
    'PrivateDevices=true',
    'ProtectHome=true',
    'ProtectSystem=strict',
    `ExecStart=${foreground.join(' ')}`,
    'Restart=always',
    'RestartSec=100ms',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}

/** Keeps the Redis of each application running that this node has to run. Ends the others. */
export function ensureRedis(view: View, observed: Observed, files: readonly FileSpec[]): Step[] {
  const here = redisServices(view, observed).filter(({ unit }) => files.some((file) => file.unit === unit));
  return [
    ...endRedis(
      observed,
      redisServices(view).map(({ unit }) => unit),
    ),
    ...here.flatMap((service) => ensureService(observed, service, files, 'restart')),
  ];
}

/** Ends each Redis on this node, except those in `stay`, and deletes their passwords. */
export function endRedis(observed: Observed, stay: readonly string[] = []): Step[] {
  const why = 'this node no longer runs it';
  const gone = startedServices(observed, redisPrefix).filter(({ unit }) => !stay.includes(unit));
  const secrets = gone.map(({ unit }): Step => {
    const path = configPath(unit.slice(redisPrefix.length, -'.service'.length));
    return { kind: 'remove', id: 'redis-configuration-removed', path, why };
  });
  return [...secrets, ...ensureOff(observed, gone, why)];
}
