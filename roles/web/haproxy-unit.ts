import { startLimit } from '../model/drop-in.ts';
import { lines, ownedBy } from '../model/text.ts';

export interface HaproxyPaths {
  /** Its folder in /run. */
  readonly runtimeDirectory: string;
  readonly config: string;
}

export interface HaproxyUnit extends HaproxyPaths {
  /** The description after `muster: `. */
  readonly does: string;
  /** More lines of the section `[Service]`. */
  readonly more?: readonly string[];
}

/** Two open files for each connection of a thousand PHP workers to both endpoints, with a large reserve. */
const openFiles = 65_536;

/**
 * The program and its arguments, for a machine without systemd. It runs in the foreground, whatever the configuration says: a
 * process that goes to the background cannot be supervised.
 */
export function haproxyForeground(paths: HaproxyPaths): readonly [string, ...string[]] {
  return ['/usr/sbin/haproxy', '-W', '-db', ...filesOf(paths)];
}

function filesOf({ runtimeDirectory, config }: HaproxyPaths): readonly string[] {
  return ['-f', config, '-p', `${runtimeDirectory}/haproxy.pid`];
}

/** The systemd unit of a separate HAProxy. It starts with the machine and restarts by itself. */
export function haproxyUnit({ does, more = [], ...paths }: HaproxyUnit): string {
  return lines(
    ownedBy('web'),
    '[Unit]',
    `Description=muster: ${does}`,
    'Documentation=man:haproxy(1)',
    'Wants=network-online.target',
    'After=network-online.target',
    startLimit,
    '',
    '[Service]',
    'Type=notify',
    `RuntimeDirectory=${paths.runtimeDirectory.replace('/run/', '')}`,
    // With -Ws, HAProxy tells systemd when it is ready and when a reload is finished.
    `ExecStart=/usr/sbin/haproxy -Ws ${filesOf(paths).join(' ')}`,
    `ExecReload=/usr/sbin/haproxy -c -q -f ${paths.config}`,
    'ExecReload=/bin/kill -USR2 $MAINPID',
    'KillMode=mixed',
    ...more,
    'SuccessExitStatus=143',
    'Restart=always',
    'RestartSec=100ms',
    `LimitNOFILE=${openFiles}`,
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}
