import type { X509Certificate } from 'node:crypto';
import type { MiddlewareHandler } from 'hono';
import { certificateProofHeader } from '../../coordinator/protocol/cluster.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { NodeId } from '../../roles/model/node.ts';
import type { AgentHandle } from './agent-handle.ts';
import { answerError } from './answer.ts';

/** The parts of a connection that the app reads. The server that accepted the connection provides them. */
export interface Connection {
  readonly incoming?: {
    readonly socket?: {
      readonly authorized?: boolean;
      readonly remoteAddress?: string | undefined;
      readonly remotePort?: number | undefined;
      /** Closes the connection when no data have moved for this time. */
      setTimeout?(silenceMs: number): unknown;
      getPeerCertificate?(): { readonly subject?: { readonly CN?: string | string[] } };
      getPeerX509Certificate?(): X509Certificate | undefined;
    };
  };
}

/**
 * `local`: the socket that only root can open. `certified`: the network port, which is open to all. Nodes of the
 * cluster show a certificate there.
 */
export type Access = 'local' | 'certified';

/**
 * Allows every client to read public pages and to ask for admission. All other requests need a node that is admitted
 * now. A certificate of the cluster is not enough: it stays valid after the node's removal, and its name does not
 * prove that its key belongs to the node.
 */
export function requireMember(
  handle: Pick<AgentHandle, 'whyNotMember' | 'certificateProblem'>,
): MiddlewareHandler<{ Bindings: Connection }> {
  return async (c, next) => {
    if (isOpen(c.req.path)) return next();
    const node = certifiedNode(c.env);
    if (node === undefined) return answerError(c, uncertified(c.req.path), 401);
    const whyNot = handle.whyNotMember(node);
    if (whyNot !== undefined) return answerError(c, notMember(node, whyNot), 403);
    const certificate = c.env.incoming?.socket?.getPeerX509Certificate?.();
    const proof = c.req.header(certificateProofHeader);
    const problem = handle.certificateProblem(node, { certificate, proof });
    if (problem !== undefined) return answerError(c, foreignCertificate(node, problem), 403);
    await next();
    // This answer continues until the client disconnects, so the node may be removed meanwhile.
    if (c.req.query('follow') === '1' && c.res.body !== null)
      c.res = new Response(c.res.body.pipeThrough(whileMember(handle, node)), c.res);
    return undefined;
  };
}

/** Passes the parts of an answer on, and ends it at the first part after the removal of the node. */
function whileMember(
  handle: Pick<AgentHandle, 'whyNotMember'>,
  node: NodeId,
): TransformStream<Uint8Array, Uint8Array> {
  return new TransformStream({
    transform: (part, output) => {
      if (handle.whyNotMember(node) === undefined) output.enqueue(part);
      else output.terminate();
    },
  });
}

/** Returns the node that the client certificate names, if this cluster's authority signed the certificate. */
export function certifiedNode({ incoming }: Connection): NodeId | undefined {
  const socket = incoming?.socket;
  if (socket?.authorized !== true) return undefined;
  const name = socket.getPeerCertificate?.().subject?.CN;
  return NodeId.safeParse(typeof name === 'string' ? name.replace(/\.muster$/, '') : undefined).data;
}

const openPaths = new Set(['/', '/healthz', '/install.sh', '/v1/join', '/v1/renew', '/v1/rotations']);

/**
 * Whether a path is open to clients without a certificate. The payload route checks a token itself. A tombstone is
 * not secret, and the certificate of a removed node is refused.
 */
function isOpen(path: string): boolean {
  return openPaths.has(path) || /^\/(docs|payload|v1\/tombstones)\//.test(path);
}

function uncertified(path: string): MusterError {
  return new MusterError('not-allowed', {
    what: `${path} requires a client certificate of the cluster`,
    why: 'over the network, only joining, /healthz and /docs work without a certificate',
    next: 'use the muster command on a node of the cluster',
  });
}

function foreignCertificate(node: NodeId, why: string): MusterError {
  return new MusterError('not-allowed', {
    what: `the client certificate does not belong to ${node}`,
    why,
    next: 'on that machine: ./install.sh; if this changes nothing, another machine uses the identity of the node',
  });
}

function notMember(node: NodeId, why: string): MusterError {
  return new MusterError('not-allowed', {
    what: `${node} is not a member of this cluster`,
    why,
    next: 'on that machine: muster uninstall; then join it again with a new token: muster token create',
  });
}
