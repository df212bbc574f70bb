import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { errorReport } from './answer.ts';
import { oneRequestAtATime } from './pipelining.ts';

/** A listening server of the API. */
export interface Listener {
  /** Stops accepting connections, gives open requests one second to finish, then closes them. */
  close(): Promise<void>;
}

/**
 * Limits for slow clients and clients that send garbage. Clients of muster send one small request at once, so a few
 * seconds are enough. Answers have no time limit.
 */
export const limits = {
  /** Ten times the size of the headers that clients of muster send. */
  maxHeaderSize: 8 * 1024,
  headersTimeout: 5_000,
  requestTimeout: 15_000,
  keepAliveTimeout: 5_000,
  /** How often Node.js checks the two timeouts above. */
  connectionsCheckingInterval: 1_000,
  /** Node.js would answer such requests itself, without the limit of pipelining.ts. */
  requireHostHeader: false,
} as const;

/** Far more than the nodes and dashboards of one cluster need, and far below the limit of open files. */
const maxConnections = 256;

/** Long enough to finish an answer, and short enough for a restart. */
const graceMs = 1_000;

/**
 * Answers invalid HTTP with an error message and closes the connection. Other errors while the server listens go to
 * `onError`.
 */
function guard(server: Server, onError: (error: unknown) => void): void {
  server.maxConnections = maxConnections;
  server.on('error', onError);
  // Node.js gives the same answer, but to any number of requests at once.
  server.on(
    'checkExpectation',
    oneRequestAtATime((_, response) => void response.writeHead(417).end()),
  );
  server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
    if (!socket.writable || error.code === 'ECONNRESET') {
      socket.destroy();
      return;
    }
    socket.end(refusal(error.code), () => socket.destroy());
  });
}

function refusal(code: string | undefined): string {
  const [status, what] = reasons[code ?? ''] ?? ['400 Bad Request', 'the request is not valid HTTP'];
  const why = 'this is the HTTP API of a muster agent';
  const body = JSON.stringify(
    errorReport(new MusterError('request-invalid', { what, why, next: 'muster --help' })),
  );
  const length = String(Buffer.byteLength(body));
  return `HTTP/1.1 ${status}\r\ncontent-type: application/json\r\ncontent-length: ${length}\r\nconnection: close\r\n\r\n${body}`;
}

/** Error codes of Node's HTTP parser that get their own message. */
const reasons: Readonly<Record<string, readonly [status: string, what: string]>> = {
  HPE_HEADER_OVERFLOW: ['431 Request Header Fields Too Large', 'the headers are larger than 8 KiB'],
  ERR_HTTP_REQUEST_TIMEOUT: ['408 Request Timeout', 'the request did not arrive in time'],
};

/**
 * Starts a server with `listen` and protects it against bad clients. Throws `service-failed` if it cannot listen.
 * Later errors, for example too many open files, go to `onError`, and the server continues.
 */
export async function start(
  server: Server,
  where: string,
  listen: () => void,
  onError: (error: unknown) => void,
): Promise<Listener> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  server.once('error', reject);
  server.once('listening', resolve);
  try {
    listen();
    await promise;
  } catch (error) {
    throw new MusterError('service-failed', {
      what: `the API cannot listen on ${where}: ${messageOf(error)}`,
      why: 'another program uses the port, or this machine does not have the address',
      next: 'ss -lntxp',
      cause: error,
    });
  }
  server.off('error', reject);
  guard(server, onError);
  const sockets = openSockets(server);
  return { close: () => end(server, sockets) };
}

/** Also those that have not agreed on TLS yet: Node.js does not count them as connections of its HTTP server. */
function openSockets(server: Server): ReadonlySet<Socket> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  return sockets;
}

async function end(server: Server, sockets: ReadonlySet<Socket>): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  server.close(() => resolve());
  server.closeIdleConnections();
  const timer = setTimeout(() => {
    for (const socket of sockets) socket.destroy();
  }, graceMs);
  await promise;
  clearTimeout(timer);
}
