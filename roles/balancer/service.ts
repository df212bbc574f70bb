import type { ServiceSpec } from '../model/service.ts';

export const configPath = '/etc/haproxy/haproxy.cfg';
export const runtimeSocket = '/run/haproxy/admin.sock';

/**
 * HAProxy in master-worker mode, as in Debian's unit. A reload passes the listeners on, and no connection is lost.
 */
export const haproxy: ServiceSpec = {
  unit: 'haproxy.service',
  label: 'HAProxy',
  foreground: [
    '/usr/sbin/haproxy',
    '-W',
    // Keeps HAProxy in the foreground, whatever the configuration says. A process that goes to the background cannot
    // be supervised.
    '-db',
    '-f',
    configPath,
    '-p',
    '/run/haproxy.pid',
    '-S',
    '/run/haproxy-master.sock',
  ],
  runtimeDirectories: [{ path: '/run/haproxy', owner: 'haproxy:haproxy', mode: 0o755 }],
  reloadSignal: 'SIGUSR2',
  // A soft stop: HAProxy closes the listeners and finishes the requests in progress.
  stopSignal: 'SIGUSR1',
};

export const keepalivedPath = '/etc/keepalived/keepalived.conf';

/** keepalived sets the shared address on the one machine that must hold it. */
export const keepalived: ServiceSpec = {
  unit: 'keepalived.service',
  label: 'keepalived',
  // systemd must not start keepalived. A machine may have been removed while it was off. Then no balancer sends
  // adverts to it, so it would hear no holder and become a second one.
  startedBy: 'agent',
  foreground: ['/usr/sbin/keepalived', '--dont-fork', '--log-console', '--use-file', keepalivedPath],
  reloadSignal: 'SIGHUP',
  stopSignal: 'SIGTERM',
};
