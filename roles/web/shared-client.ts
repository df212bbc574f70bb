import { safeMountOptions } from '../model/mount.ts';
import { nodeHostname } from '../model/node.ts';
import { paths } from '../model/paths.ts';
import type { ServiceSpec } from '../model/service.ts';
import type { FileSpec } from '../model/step.ts';
import { volumeName } from '../model/storage.ts';
import { lines, ownedBy } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';
import { hiddenMounts } from './shared-commands.ts';

const script = '/etc/muster/shared.sh';

/** The client of the volume. The mount is made by a process, which is kept running like any other service. */
export const sharedClient: ServiceSpec = {
  unit: 'muster-shared.service',
  label: 'the mount of the common files',
  foreground: ['/bin/sh', script],
  stopSignal: 'SIGTERM',
};

/**
 * The files of the client. A running client learns about a change of the servers by itself, so a new list is only for
 * its next start.
 */
export function sharedFiles(view: View): FileSpec[] {
  const common = { owner: 'root:root', unit: sharedClient.unit };
  const program = { ...common, path: script, content: mountScript(view), mode: 0o755, reloadKey: volumeName };
  if (selfOf(view).facts?.hardware.init !== 'systemd') return [program];
  const path = `/etc/systemd/system/${sharedClient.unit}`;
  return [program, { ...common, path, content: unitText(), mode: 0o644 }];
}

/**
 * The script that mounts the volume. A client that died leaves a broken mount, which is removed first, together with
 * every mount below it. Until the volume is mounted again, no program may write to the folder below the mount, because
 * no other node would see those files. A local folder that is mounted there stays: the volume was made from it, and
 * covers it without a gap.
 *
 * GlusterFS does not know the option `nosymfollow`. So it mounts the volume at a hidden point, and `show` mounts it where
 * the applications look for it, as `showFolder` does. This also works while the servers are silent. `$$` is the process
 * that becomes GlusterFS. The folder `.meta` would show the password of the volume to all users, so it gets a name that no
 * path can contain.
 *
 * A client that finds no volume unmounts the hidden point again. `show` must not mount the empty folder then: it is in memory.
 *
 * With `--auto-invalidation`, the kernel drops the cached content of a file when its time changes, and not only its size.
 * The help text of 10.3 calls this the default, but it is off.
 */
function mountScript(view: View): string {
  return lines(
    '#!/bin/sh',
    ownedBy('web'),
    `point=${paths.shared}`,
    `hidden=${hiddenMounts}/volume`,
    `safe=${hiddenMounts}/volume-safe`,
    'mounted() { grep " $1 " /proc/self/mountinfo | tail -n 1; }',
    'leave() { while [ -n "$(mounted "$1")" ]; do umount --lazy "$1" || break; done; }',
    'show() {',
    '  until [ -n "$(mounted "$hidden")" ]; do kill -0 $$ || exit; sleep 0.1; done',
    `  mount --bind -o ${safeMountOptions} "$hidden" "$safe"`,
    '  case "$(mounted "$safe")" in *" fuse.glusterfs "*) mount --bind "$safe" "$point" ;; esac',
    '  umount --lazy "$safe" "$hidden"',
    '}',
    'leave "$safe"; leave "$hidden"',
    'case "$(mounted "$point")" in *" fuse.glusterfs "* | *"/mounts/volume $point "*) leave "$point" ;; esac',
    'if [ -z "$(mounted "$point")" ]; then mkdir -p "$point" && chmod 0555 "$point"; fi',
    `mkdir -p -m 0700 ${hiddenMounts} "$hidden" "$safe"`,
    'show &',
    'exec /usr/sbin/glusterfs --no-daemon --process-name fuse --log-level WARNING \\',
    `  --log-file /var/log/glusterfs/shared.log --volfile-id ${volumeName} \\`,
    '  --auto-invalidation=yes --xlator-option meta-autoload.meta-dir-name=not/shown \\',
    serversOf(view).map((name) => `  --volfile-server ${name} \\`),
    '  "$hidden"',
  );
}

/** The nodes that hold the volume. This node's own glusterd comes first, because it answers fastest. */
function serversOf({ storage, self }: View): readonly string[] {
  const bricks = storage?.bricks ?? [];
  return [...bricks].sort((a, b) => Number(b === self) - Number(a === self)).map(nodeHostname);
}

/**
 * The unit tries again without a limit: when a whole rack starts, the servers of the volume may be the last to start.
 */
function unitText(): string {
  return lines(
    ownedBy('web'),
    '[Unit]',
    'Description=the common files of the cluster',
    'Documentation=man:glusterfs(8)',
    'Wants=network-online.target',
    'After=network-online.target glusterd.service',
    'StartLimitIntervalSec=0',
    '',
    '[Service]',
    `ExecStart=${sharedClient.foreground.join(' ')}`,
    'Restart=always',
    'RestartSec=1s',
    'OOMScoreAdjust=-500',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}
