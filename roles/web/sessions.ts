import type { ApplicationName } from '../model/application.ts';
import { type DebianRelease, ownDebian } from '../model/debian-releases.ts';
import { listen } from '../model/listen.ts';
import { nodeHostname } from '../model/node.ts';
import type { Observed } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import { keyPurpose } from '../model/preview.ts';
import type { SecretReference } from '../model/secret.ts';
import { sessionSecret } from '../model/session-key.ts';
import { sessionStoresOf } from '../model/session-stores.ts';
import type { FileSpec } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { carriersOf, isReachable, type NodeView, selfOf, type View } from '../model/view.ts';
import { opcacheCode } from './opcache.ts';
import { handlerCode } from './session-handler.ts';
import { poolCode } from './session-pool.ts';
import type { WebSettings } from './settings.ts';

/** PHP runs this file before each page. It changes only with muster's version, and needs no reload. */
export const prependPath = `${paths.www}/sessions.php`;

/**
 * The file that `prependPath` reads. A change applies from the next page on. Its lines are PHP's session handler, and for
 * memcached the servers, the failure domain of each, and the web servers whose locks are valid.
 */
export const sessionsPath = `${paths.www}/sessions`;

export const sessionPaths = [prependPath, sessionsPath] as const;

/** A memcached that does not answer within this time is skipped. Within one network it answers in less than 1 ms. */
const connectTimeoutMs = 200;

/** While another page of the same visitor holds the lock, PHP tries again every 20 to 200 ms, for 30 s in total. */
const lockWaitMs = { least: 20, most: 200 };
const lockRetries = 150;

/**
 * The list of servers is not part of PHP-FPM's configuration, because a reload of PHP-FPM accepts no request until
 * the slowest one has ended (php-src 3758). Instead each page reads the file, which takes some microseconds.
 */
export function sessionFiles(view: View, observed: Observed): readonly FileSpec[] {
  const common = { mode: 0o644, owner: 'root:root' } as const;
  return [
    { ...common, path: sessionsPath, content: sessionsText(view, poolOf(view, observed)) },
    {
      ...common,
      path: prependPath,
      content: prependText,
      check: [`/usr/bin/php${ownDebian(view).php}`, '-l', '{}'],
    },
  ];
}

function sessionsText(view: View, pool: readonly NodeView[]): string {
  if (pool.length === 0) return lines('files');
  const domains = pool.map(({ record }) => view.domains?.[record.id] ?? '');
  const webs = carriersOf(view, 'web').filter((node) => node !== selfOf(view) && isReachable(node));
  return lines(
    'memcached',
    pool.map(serverOf).join(','),
    domains.join(','),
    [selfOf(view), ...webs].map(({ record }) => record.id).join(','),
  );
}

/**
 * The memcached servers of the pool. A server enters when it is ready. It leaves when it cannot be reached, unless
 * the pool would then be empty. Servers are listed by name, because the names decide where a session is stored, and
 * an address may change.
 */
function poolOf(view: View, observed: Observed): readonly NodeView[] {
  const [, servers, , webs] = (observed.texts[sessionsPath] ?? '').split('\n');
  const before = servers?.split(',') ?? [];
  // When the network is back, this node hears the others one after the other. The first one may not be a cache.
  const wasAlone = webs === view.self && carriersOf(view, 'web').length > 1;
  const carriers = carriersOf(view, 'cache').filter(
    ({ verdict }) => verdict !== 'dead' && verdict !== 'left',
  );
  const wasIn = (node: NodeView): boolean => before.includes(serverOf(node));
  const isAway = (node: NodeView): boolean =>
    node.verdict === 'unreachable' && !hearsMinority(view) && !(wasAlone && wasIn(node));
  const usable = carriers.filter(
    (node) => !isAway(node) && (node.facts?.health.cache?.state === 'ready' || wasIn(node)),
  );
  return usable.length > 0 ? usable : carriers.filter(wasIn);
}

/**
 * Whether this node may be the one that is cut off. Its own memcached has old sessions when the network is back. With only that
 * one in its pool, its first pages would show them.
 */
function hearsMinority({ nodes }: View): boolean {
  const members = nodes.filter(({ verdict }) => verdict !== 'left' && verdict !== 'dead');
  return 2 * members.filter(isReachable).length < members.length;
}

function serverOf({ record }: NodeView): string {
  return `${nodeHostname(record.id)}:${listen.pool}`;
}

/** The prefix of the default site's sessions. Those of applications begin with `app.`. */
const defaultPrefix = 'site.';

/**
 * The prefix of an application's sessions in memcached. Without it, a session in the common memcached would be valid in all
 * applications. The visitor chooses the rest of the key. No application name contains a dot, so the dot at the end keeps the
 * key inside the application.
 */
export function sessionPrefix(application: ApplicationName): string {
  return `app.${application}.`;
}

/**
 * The variables that tell PHP the application's key and the port of its memcached, and from when the application uses each of
 * them.
 */
const variables = {
  key: 'MUSTER_SESSIONS_KEY',
  from: 'MUSTER_SESSIONS_FROM',
  port: 'MUSTER_SESSIONS_PORT',
  moved: 'MUSTER_SESSIONS_MOVED',
} as const;

/** These variables. Without them, sessions are stored as former versions did. */
export function sessionEnvironment(
  view: View,
  application: ApplicationName,
): Readonly<Record<string, string | SecretReference>> {
  return { ...keyVariables(view, application), ...storeVariables(view, application) };
}

/** Empty until the application has its own memcached. */
function storeVariables(view: View, application: ApplicationName): Readonly<Record<string, string>> {
  const store = sessionStoresOf(view).find(({ name }) => name === application);
  if (store === undefined || view.sessionStores === undefined) return {};
  const { from, moving } = view.sessionStores;
  const moved = moving.includes(application) ? { [variables.moved]: String(from) } : {};
  return { [variables.port]: String(store.port), ...moved };
}

/** Empty until this node can open the secret. */
function keyVariables(view: View, application: ApplicationName): Readonly<Record<string, SecretReference>> {
  const revision = view.secrets?.[sessionSecret];
  if (revision === undefined) return {};
  const secret = { name: sessionSecret, revision };
  return {
    [variables.key]: { ...secret, field: 'key', derivedFor: keyPurpose(view, application) },
    [variables.from]: { ...secret, field: 'from' },
  };
}

/**
 * The code runs inside a function, so that applications see no variable of muster. While there is no cache, PHP's own
 * settings apply, and sessions are files. `session.auto_start` starts a session as a file before this code runs. The code
 * starts that session again in the cache.
 * Everything is in one file, because PHP notices changes of several files at different times.
 */
export const prependText = String.raw`<?php
${ownedBy('web', '//')}
declare(strict_types=1);

namespace Muster;

${poolCode}
${handlerCode}
${opcacheCode}
(static function (): void {
    [$key, $from] = [$_SERVER['${variables.key}'] ?? '', (int) ($_SERVER['${variables.from}'] ?? 0)];
    [$port, $moved] = [(int) ($_SERVER['${variables.port}'] ?? 0), (int) ($_SERVER['${variables.moved}'] ?? 0)];
    foreach (['${Object.values(variables).join("', '")}'] as $name) {
        unset($_SERVER[$name], $_ENV[$name]);
        // An application can disable functions.
        if (function_exists('putenv')) putenv($name);
    }
    $read = static fn (): array => explode("\n", (string) @file_get_contents('${sessionsPath}'));
    $lines = $read();
    if ($lines[0] !== 'memcached') return;
    $started = session_status() === PHP_SESSION_ACTIVE;
    if ($started) {
        session_abort();
        // In strict mode, PHP has found no file for this id, and has made another one.
        if (is_string($_COOKIE[session_name()] ?? null)) session_id($_COOKIE[session_name()]);
    }
    ini_set('session.save_handler', 'memcached');
    $isOwn = $port !== 0 && time() >= $moved;
    $own = $isOwn ? CachePool::withPort($lines, $port) : $lines;
    ini_set('session.save_path', $own[1]);
    if (isset($lines[3]) && $key !== '' && time() >= $from && function_exists('stream_socket_client')) {
        $common = $isOwn && $moved !== 0 ? CachePool::in($lines) : null;
        // A machine may be found dead while this page waits for its lock. So the page reads the list again.
        $webs = static fn (): array => explode(',', $read()[3] ?? $lines[3]);
        $handler = new SessionHandler(CachePool::in($own), hex2bin($key), explode(',', $lines[3])[0], $webs, $from, $common);
        // false: the session is written after the destructors of the page, as with files.
        session_set_save_handler($handler, false);
        register_shutdown_function(static function (): void {
            // A page that has used up its memory needs some more to store and unlock its session.
            if (str_starts_with(error_get_last()['message'] ?? '', 'Allowed memory size'))
                ini_set('memory_limit', (string) (memory_get_usage(true) + 64 * 1024 * 1024));
        });
    }
    if ($started) session_start();
})();
`;

/** The command that gives each session in the servers with this port two copies again. It fails if a server does not answer. */
export function restoreCopies({ php }: DebianRelease, port: number): readonly [string, ...string[]] {
  const pool = `CachePool::in(CachePool::withPort(file('${sessionsPath}'), ${String(port)}))`;
  const code = `use Muster\\CachePool; require '${prependPath}'; exit(${pool}->restoreCopies() ? 0 : 1);`;
  return [`/usr/bin/php${php}`, '-d', 'memory_limit=-1', '-r', code];
}

/**
 * How sessions are stored in memcached. Connections are not persistent. A worker with a persistent connection that
 * skipped a server once would continue to skip it, and would look for sessions on other servers than the other
 * workers.
 */
export function sessionIni(settings: WebSettings): readonly string[] {
  return [
    `auto_prepend_file = ${prependPath}`,
    `memcached.sess_prefix = ${defaultPrefix}`,
    'memcached.sess_persistent = Off',
    'memcached.sess_binary_protocol = On',
    'memcached.sess_consistent_hash = On',
    'memcached.sess_consistent_hash_type = ketama',
    `memcached.sess_connect_timeout = ${connectTimeoutMs}`,
    'memcached.sess_server_failure_limit = 1',
    'memcached.sess_remove_failed_servers = On',
    'memcached.sess_locking = On',
    `memcached.sess_lock_wait_min = ${lockWaitMs.least}`,
    `memcached.sess_lock_wait_max = ${lockWaitMs.most}`,
    `memcached.sess_lock_retries = ${lockRetries}`,
    `memcached.sess_lock_expire = ${settings.requestTimeoutSeconds}`,
  ];
}
