import { connect, type TLSSocket } from 'node:tls';
import { requestText } from '../../coordinator/protocol/http.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { listen } from '../../roles/model/listen.ts';
import type { Token } from '../../roles/model/token.ts';
import { requirePinned } from '../identity/pin.ts';

/** The answer of a node of the cluster, and the node's address and certificate. */
export interface ClusterAnswer {
  readonly status: number;
  readonly body: string;
  readonly address: string;
  /** The certificate of the server. Its key is the pinned one. */
  readonly serverPem: string;
}

/** Asks the node that made a token. Uses the first of its addresses that answers. */
export type AskCluster = (token: Token, path: string, body: unknown) => Promise<ClusterAnswer>;

/**
 * A connection within one network takes milliseconds. But the agent of a small machine is busy while others join, and has
 * taken more than 5 s.
 */
const connectTimeoutMs = 15_000;
/**
 * An admission needs a signature and one or two writes. In the worst case, an election of the leader happens in
 * between. An overloaded node has taken more than 20 s. It admits the machine even if that has stopped waiting.
 */
const answerTimeoutMs = 60_000;

/**
 * Asks over TLS. The server must have the key that the token names; nothing is sent before this is checked. Throws
 * `pin-mismatch`, or `peer-unreachable` with the error of each address.
 */
export const askCluster: AskCluster = async (token, path, body) => {
  const reasons: string[] = [];
  for (const address of token.addresses) {
    try {
      return await askAt(token, address, { path, body: JSON.stringify(body) });
    } catch (error) {
      if (error instanceof MusterError) throw error;
      reasons.push(`${address}: ${messageOf(error)}`);
    }
  }
  throw new MusterError('peer-unreachable', {
    what: `the node that made the token does not answer at port ${listen.api}`,
    why: reasons.join('; '),
    next: `on that node: muster status; between the two: a firewall that lets ${listen.api} and 7700 (tcp and udp) pass`,
  });
};

async function askAt(
  token: Token,
  address: string,
  { path, body }: { readonly path: string; readonly body: string },
): Promise<ClusterAnswer> {
  const socket = await secured(address);
  try {
    const serverPem = socket.getPeerX509Certificate()?.toString() ?? '';
    requirePinned(token, address, serverPem);
    const headers = { host: address };
    const createConnection = (): TLSSocket => socket;
    const sent = { method: 'POST', path, headers, body, createConnection, timeoutMs: answerTimeoutMs };
    const answer = await requestText(sent);
    return { status: answer.status, body: answer.body, address, serverPem };
  } finally {
    socket.destroy();
  }
}

/** Opens a TLS connection without checking the certificate. The caller checks the server's key against the pin. */
async function secured(address: string): Promise<TLSSocket> {
  const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>();
  const socket = connect({ host: address, port: listen.api, rejectUnauthorized: false });
  socket.setTimeout(connectTimeoutMs, () =>
    socket.destroy(new Error(`no answer in ${connectTimeoutMs / 1000} s`)),
  );
  socket.once('error', reject);
  socket.once('secureConnect', () => {
    socket.setTimeout(0);
    resolve(socket);
  });
  return promise;
}
