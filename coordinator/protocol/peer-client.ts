import { Agent } from 'node:https';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { CommandId } from '../../roles/model/command.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { listen } from '../../roles/model/listen.ts';
import { type NodeId, nodeHostname } from '../../roles/model/node.ts';
import { eachLine } from '../../roles/model/stream-lines.ts';
import { askedByNode, certificateProofHeader, commandHeader, reportedError } from './cluster.ts';
import { deployKeyHeader } from './deploy-keys.ts';
import { type HttpRequest, requestText, sendRequest } from './http.ts';

/** A node whose API is called. */
export interface PeerPlace {
  readonly id: NodeId;
  readonly name: string;
  readonly address: string;
}

export interface PeerRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  /** JSON. */
  readonly body?: string;
  /** The command that the request belongs to. */
  readonly command?: CommandId;
  /** The deploy key for which the node sends the request. */
  readonly deployKey?: string;
  /** The time limit of the answer. */
  readonly deadlineMs?: number;
  /** Uses a new connection, with this time limit. A kept one does not show that the machine has lost its power. */
  readonly connectMs?: number;
  /** The time limit until the program of the node has accepted the new connection. */
  readonly secureMs?: number;
  /** Accepts any certificate of the node. The answer must prove itself. */
  readonly anyCertificate?: true;
  /** A node that is not a voter passes the request on to one. Only for a node that does not know the voters. */
  readonly passOn?: true;
}

export interface PeerAnswer {
  readonly status: number;
  readonly body: string;
}

/** An answer comes from memory or from one write of etcd. The limit is longer than an election (2-4 s). */
const defaultDeadlineMs = 5_000;

/** The limit of an answer that any machine may have sent. */
const mostUnprovenBytes = 1024 * 1024;

/** A live stream sends something every few seconds. A stream that is silent for this time is broken. */
const streamSilenceMs = 15_000;

/** The APIs of the other nodes: HTTPS on port 7701. Both sides prove their identity with certificates. */
export class PeerApi {
  readonly #certificates: () => Certificates;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 4, timeout: streamSilenceMs });

  readonly #silenceMs: number;
  readonly #addressOf: (node: NodeId) => string | undefined;

  /**
   * `certificates`: called for every request, because certificates are renewed. `addressOf`: the address where a node
   * was last heard. It may differ from the address of its admission.
   */
  constructor(
    certificates: () => Certificates,
    addressOf: (node: NodeId) => string | undefined = () => undefined,
    silenceMs = streamSilenceMs,
  ) {
    this.#certificates = certificates;
    this.#addressOf = addressOf;
    this.#silenceMs = silenceMs;
  }

  /** Sends one request. Rejects with `peer-unreachable`. An answer with an error status does not reject. */
  async ask(node: PeerPlace, { deadlineMs = defaultDeadlineMs, ...asked }: PeerRequest): Promise<PeerAnswer> {
    const { connectMs, secureMs } = asked;
    const agent = connectMs === undefined ? this.#agent : false;
    const limitBytes = asked.anyCertificate === true ? mostUnprovenBytes : Number.POSITIVE_INFINITY;
    const limits = { timeoutMs: deadlineMs, connectMs, secureMs, limitBytes };
    const request = { ...this.#request(node, asked), agent, ...limits };
    return requestText(request).catch((cause: unknown) => {
      throw silent(node, messageOf(cause), cause);
    });
  }

  /** Opens an answer that comes in pieces, until the signal aborts. Rejects with the node's error, or `peer-unreachable`. */
  async stream(
    node: PeerPlace,
    path: string,
    signal: AbortSignal,
    method: PeerRequest['method'] = 'GET',
  ): Promise<Readable> {
    try {
      const asked = this.#request(node, { method, path });
      const stream = await sendRequest({ ...asked, agent: false, signal });
      // The error is necessary. Without it, a reader waits forever for the next part of a closed stream.
      stream.setTimeout(this.#silenceMs, () => stream.destroy(new Error('it is silent')));
      if (stream.statusCode === 200) return stream;
      const said = await text(stream);
      throw reportedError(said) ?? new Error(`it answers ${String(stream.statusCode)}: ${said}`);
    } catch (cause) {
      throw cause instanceof MusterError ? cause : silent(node, messageOf(cause), cause);
    }
  }

  /** Calls `onLine` for each line of a continuous answer. Resolves when the signal aborts or the stream breaks. */
  async lines(
    node: PeerPlace,
    path: string,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      for await (const line of eachLine(await this.stream(node, path, signal))) onLine(line);
    } catch {
      // The stream was refused, unreachable or aborted. The next request shows the reason.
    }
  }

  /** Closes the idle connections. */
  close(): void {
    this.#agent.destroy();
  }

  #request({ id, address }: PeerPlace, asked: PeerRequest): HttpRequest {
    const { method, path, body, command, deployKey, anyCertificate, passOn } = asked;
    const { authority, certificate, key, proof } = this.#certificates();
    const tls = { protocol: 'https:', ca: authority, cert: certificate, key, servername: nodeHostname(id) };
    const headers = {
      ...(passOn === true ? {} : { [askedByNode]: '1' }),
      ...(proof === undefined ? {} : { [certificateProofHeader]: proof }),
      ...(command === undefined ? {} : { [commandHeader]: command }),
      ...(deployKey === undefined ? {} : { [deployKeyHeader]: deployKey }),
    };
    const host = this.#addressOf(id) ?? address;
    const rejectUnauthorized = anyCertificate !== true;
    return { ...tls, rejectUnauthorized, host, port: listen.api, method, path, headers, body };
  }
}

function silent({ name, address }: PeerPlace, why: string, cause: unknown): MusterError {
  return new MusterError('peer-unreachable', {
    what: `${name} (${address}) does not answer`,
    why,
    next: `muster status; on ${name}: systemctl status muster`,
    cause,
  });
}

/** The certificates that the HTTPS API uses and trusts, as PEM. */
export interface Certificates {
  readonly certificate: string;
  readonly key: string;
  /** The cluster's CA. A node with a certificate of this CA is a member. */
  readonly authority: string;
  /** Proves to other nodes that the key belongs to this node. Absent while the machine has no identity. */
  readonly proof?: string;
}
