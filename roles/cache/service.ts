import { listen } from '../model/listen.ts';
import type { ServiceSpec } from '../model/service.ts';

export const nginxConfigPath = '/etc/nginx/nginx.conf';
export const poolConfigPath = '/etc/memcached.conf';
export const nginxPidFile = '/run/nginx.pid';
export const logFolder = '/var/log/nginx';
export const errorLog = `${logFolder}/error.log`;

/** The Debian package creates this folder, and deletes it when the package is purged. Only root can write to it. */
export const stateDirectory = '/var/lib/nginx';
/**
 * The user of nginx. Debian's package of memcached creates it. Apache and the applications have other users, so they cannot
 * read the stored pages.
 */
export const cacheUser = 'memcache';
/** The stored pages. nginx gives this folder to its user. */
export const pagesDirectory = `${stateDirectory}/muster-cache`;
/** Where former versions of muster stored the pages. These files belong to Apache's user. */
export const formerPages = { folder: stateDirectory, name: 'muster-pages' } as const;

export const nginx: ServiceSpec = {
  unit: 'nginx.service',
  label: 'nginx',
  foreground: ['/usr/sbin/nginx', '-c', nginxConfigPath, '-g', 'daemon off;'],
  pidFile: nginxPidFile,
  logFiles: [errorLog],
  // The old workers finish the requests in progress.
  reloadSignal: 'SIGHUP',
  stopSignal: 'SIGQUIT',
};

export const poolUnit = 'memcached.service';

/**
 * memcached on the node's own address. `mib` is the memory that it may take. It cannot be reloaded, and a restart
 * would lose all that it holds.
 */
export function memcached(address: string, mib: number): ServiceSpec {
  return {
    unit: poolUnit,
    label: 'memcached',
    foreground: ['/usr/bin/memcached', ...poolArguments(address, mib)],
    listensAt: { address, port: listen.pool },
    stopSignal: 'SIGTERM',
  };
}

/** Every PHP worker of twenty web servers may hold a connection. */
const mostConnections = 8_192;

/**
 * Sessions and query results are small and many. The default of four threads is more than memcached ever needs here.
 */
const threads = 2;

/**
 * The maximum size of a session, and of any other value that applications keep. With memcached's default of 1 MiB, a
 * larger session is lost completely, and the visitor is logged out.
 */
const largestItem = '8m';

/** The arguments of the program. Debian's configuration file contains the same arguments, one per line. */
export function poolArguments(address: string, mib: number, port: number = listen.pool): readonly string[] {
  return [
    '-u',
    cacheUser,
    '-l',
    address,
    '-p',
    String(port),
    // No UDP: it has no use here, and strangers could use it for amplification attacks.
    '-U',
    '0',
    '-m',
    String(mib),
    '-I',
    largestItem,
    '-c',
    String(mostConnections),
    '-t',
    String(threads),
  ];
}
