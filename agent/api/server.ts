import { constants } from 'node:crypto';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer, type Server } from 'node:https';
import type { Socket } from 'node:net';
import { dirname } from 'node:path';
import { getRequestListener } from '@hono/node-server';
import type { Certificates } from '../../coordinator/protocol/peer-client.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Files } from '../../roles/model/ports.ts';
import { isOpen } from '../host/await-agent.ts';
import { endOf, limitConnections } from './connection-limit.ts';
import { type Listener, limits, start } from './listener.ts';
import { oneRequestAtATime } from './pipelining.ts';
import type { App } from './router-parts.ts';

export interface LocalPlace {
  readonly path: string;
  readonly files: Pick<Files, 'makeDirectory' | 'remove'>;
  /** Called for errors while the server listens. The server continues. */
  readonly onError: (error: unknown) => void;
}

export interface NetworkPlace extends Pick<LocalPlace, 'onError'> {
  readonly address: string;
  /** 0 selects any free port. */
  readonly port: number;
  readonly certificates: Certificates;
}

export interface SecureListener extends Listener {
  readonly port: number;
  /** Uses renewed certificates for new connections. Older ones end after their next answer. */
  reload(certificates: Certificates): void;
}

/** A TLS handshake takes milliseconds. If it takes this long, the client only holds the connection open. */
const handshakeTimeoutMs = 5_000;

/** Serves the API to root on this machine. Throws `agent-running` if another agent answers on the socket. */
export async function serveLocal(app: App, where: LocalPlace): Promise<Listener> {
  const { path, files, onError } = where;
  await files.makeDirectory(dirname(path), { mode: 0o755 });
  await removeStale(path, files);
  // Only root can connect, so a request has no time limit. A slow disk needs minutes for an archive, and an overloaded
  // machine needs seconds for the headers.
  const server = createHttpServer({ ...limits, headersTimeout: 0, requestTimeout: 0 }, listenerOf(app));
  const listen = (): void => {
    // The socket is created within this call. With this umask only its owner can open it, from the first moment on.
    const before = process.umask(0o177);
    server.listen(path);
    process.umask(before);
  };
  return start(server, path, listen, onError);
}

/** Serves the API to the network over HTTPS. The server asks for client certificates, and the app checks them. */
export async function serveSecure(app: App, where: NetworkPlace): Promise<SecureListener> {
  const { address, port, certificates, onError } = where;
  const options = { ...limits, ...secure, ...contextOf(certificates), handshakeTimeout: handshakeTimeoutMs };
  const server = createHttpsServer(options, listenerOf(app));
  limitConnections(server);
  const retireConnections = trackConnections(server);
  const listen = (): void => void server.listen(port, address);
  const listener = await start(server, `${address}:${String(port)}`, listen, onError);
  const bound = server.address();
  return {
    ...listener,
    port: typeof bound === 'object' && bound !== null ? bound.port : port,
    reload: (renewed) => {
      server.setSecureContext(contextOf(renewed));
      retireConnections();
    },
  };
}

/**
 * Returns a function after which all open connections end with their next answer. TLS checks a client only once, with the
 * authority that it had when it accepted the TCP connection. A connection in constant use would keep that result.
 */
function trackConnections(server: Server): () => void {
  const current = new Set<string>();
  server.on('connection', (socket: Socket) => {
    const { id } = endOf(socket);
    current.add(id);
    socket.once('close', () => current.delete(id));
  });
  server.prependListener('request', ({ socket }, response) => {
    if (!current.has(endOf(socket).id)) response.setHeader('connection', 'close');
  });
  return () => current.clear();
}

/**
 * The app answers 401 with an explanation. If TLS itself refused the client, the client would see only a TLS alert.
 */
const secure = { requestCert: true, rejectUnauthorized: false } as const;

function contextOf({ certificate, key, authority }: Certificates): {
  cert: string;
  key: string;
  ca: string;
  minVersion: 'TLSv1.2';
  secureOptions: number;
} {
  // Session tickets are off, because a resumed session would keep the result of an earlier certificate check.
  const secureOptions = constants.SSL_OP_NO_TICKET;
  return { cert: certificate, key, ca: authority, minVersion: 'TLSv1.2', secureOptions };
}

function listenerOf(app: App): RequestListener {
  const listener = getRequestListener((request, env) => app.fetch(request, env), {
    overrideGlobalObjects: false,
  });
  return oneRequestAtATime((request, response) => void listener(request, response));
}

/** Removes the socket file that a crashed agent left behind. If an agent answers on it, the socket is in use. */
async function removeStale(path: string, files: LocalPlace['files']): Promise<void> {
  if (await isOpen(path)) {
    throw new MusterError('agent-running', {
      what: `another agent already listens on ${path}`,
      why: 'each machine runs only one agent',
      next: 'muster status',
    });
  }
  await files.remove(path);
}
