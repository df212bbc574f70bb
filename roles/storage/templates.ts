import { listen } from '../model/listen.ts';
import { lines, ownedBy } from '../model/text.ts';

/**
 * glusterd gives up a peer that acknowledges no data for this time. Keepalive needs as long (10 s, and nine probes), but it
 * stops when a command is on its way. Linux alone would then wait for 15 minutes, and so would every change of the volume.
 */
const silenceSeconds = 28;

/**
 * The configuration of glusterd (based on glusterd.vol in Debian's 10.3). glusterd listens on the node's own address.
 * The bricks use the few ports that the firewall knows.
 */
export function glusterdConfig(address: string): string {
  return lines(
    ownedBy('storage'),
    'volume management',
    '    type mgmt/glusterd',
    '    option working-directory /var/lib/glusterd',
    '    option transport-type socket',
    `    option transport.socket.bind-address ${address}`,
    `    option transport.socket.listen-port ${String(listen.volumes)}`,
    '    option transport.socket.keepalive-time 10',
    '    option transport.socket.keepalive-interval 2',
    `    option transport.tcp-user-timeout ${String(silenceSeconds)}`,
    '    option transport.socket.read-fail-log off',
    '    option ping-timeout 0',
    '    option event-threads 1',
    `    option base-port ${String(Math.min(...listen.bricks))}`,
    `    option max-port ${String(Math.max(...listen.bricks))}`,
    'end-volume',
  );
}

/** The file with this text exists once the volume knows every file that was in the folder before it. */
export const adoptedMark =
  'Written by muster (role storage): the volume knows every file that was in the folder before.\n';
