import type { Server } from 'node:https';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

/**
 * Enough for the downloads of a joining machine and the six connections of a browser, with as many again in reserve.
 */
const maxConnectionsPerAddress = 16;

/**
 * Limits the connections from one address that have shown no certificate of the cluster. A client with many open
 * connections must not prevent the nodes from talking to each other.
 */
export function limitConnections(server: Server): void {
  const open = new Map<string, Set<string>>();
  const forget = (address: string, id: string): void => {
    const ids = open.get(address);
    ids?.delete(id);
    if (ids?.size === 0) open.delete(address);
  };
  server.on('connection', (socket: Socket) => {
    const { address, id } = endOf(socket);
    const ids = open.get(address) ?? new Set();
    if (ids.size >= maxConnectionsPerAddress) {
      socket.destroy();
      return;
    }
    open.set(address, ids.add(id));
    socket.once('close', () => forget(address, id));
  });
  server.on('secureConnection', (socket: TLSSocket) => {
    const { address, id } = endOf(socket);
    if (socket.authorized) forget(address, id);
  });
}

/** The client's address, and an id that the TCP socket and the TLS socket of a connection have in common. */
export function endOf({ localAddress, remoteAddress = '', remotePort = 0 }: Socket): {
  address: string;
  id: string;
} {
  return { address: remoteAddress, id: [localAddress, remoteAddress, remotePort].join(' ') };
}
