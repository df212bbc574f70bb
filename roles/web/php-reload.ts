import type { FileSpec } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';

/** The script that reloads the PHP-FPM of an application. */
export const reloadScriptPath = '/etc/muster/php-reload.sh';

/** The environment variable with the name of the folder in which one PHP-FPM has its sockets. */
export const instanceVariable = 'MUSTER_PHP';

/** Leads to the folder of the PHP-FPM that gets new requests. */
export const currentInstance = 'now';

/** The folder of the PHP-FPM that starts with its unit. */
const firstInstance = 'first';

/**
 * Starts a second PHP-FPM with the new configuration, gives it all new requests, and ends the first one when its requests
 * have ended. PHP-FPM's own reload accepts no request until the slowest one has ended (php-src 3758).
 *
 * The first one stays for some seconds, because Apache may still have to load the new paths. It also finishes the requests
 * that wait in its queue: those would be lost with its sockets.
 */
export function reloadScript(): FileSpec {
  const content = lines(
    '#!/bin/sh',
    ownedBy('web'),
    '# Arguments: the folder for the sockets, and the command that starts PHP-FPM.',
    'set -eu',
    'folder=$1',
    'shift',
    'rmdir "$folder"/* 2>/dev/null || :',
    'mkdir -m 0755 "$folder/$$"',
    `env -u NOTIFY_SOCKET ${instanceVariable}=$$ "$@" &`,
    'until [ -s "$folder/$$/fpm.pid" ]; do kill -0 $! || exit 1; sleep 0.05; done',
    'systemd-notify "MAINPID=$!"',
    'ln -sfn $$ "$folder/next"',
    `mv -T "$folder/next" "$folder/${currentInstance}"`,
    'waiting() {',
    '  ss -xlnH src "unix:$folder/*" | awk -v own="/$$/" \'$3 > 0 && !index($5, own) { n = 1 } END { exit !n }\'',
    '}',
    '(sleep 5; while waiting; do sleep 0.1; done; kill -QUIT "$MAINPID") &',
  );
  return { path: reloadScriptPath, content, mode: 0o755, owner: 'root:root' };
}

/** The lines of a unit that make systemd use this script. `start`: the command that starts PHP-FPM. */
export function instanceLines(folder: string, start: readonly string[]): readonly string[] {
  const name = folder.replace('/run/', '');
  return [
    '# The script of the reload names the new main process.',
    'NotifyAccess=exec',
    `RuntimeDirectory=${name} ${name}/${firstInstance}`,
    `Environment=${instanceVariable}=${firstInstance}`,
    `ExecStartPre=/usr/bin/ln -sfn ${firstInstance} ${folder}/${currentInstance}`,
    `ExecStart=${start.join(' ')}`,
    `ExecReload=${reloadScriptPath} ${folder} ${start.join(' ')}`,
  ];
}
