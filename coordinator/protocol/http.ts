import { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { anySignal } from '../../roles/model/any-signal.ts';

/** The options of node:https. The request uses TLS only with the `protocol` `https:`. */
export interface HttpRequest extends Omit<RequestOptions, 'headers' | 'timeout'> {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** A text is sent as JSON, unless `headers` has another type. */
  readonly body?: string | Readable | undefined;
  /**
   * The time limit of the connection. The kernel of a machine accepts it within milliseconds, however busy its programs
   * are.
   */
  readonly connectMs?: number | undefined;
  /** The time limit until both sides have agreed on TLS. The program of the server has to answer for this. */
  readonly secureMs?: number | undefined;
}

/** There was no connection, so the server did not receive the request. */
export class NotConnected extends Error {}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** After this silence, the kernel asks whether the machine of the server still runs. One without power closes no connection. */
const keepAliveAfterMs = 30_000;

/**
 * Sends a request. Resolves when the answer begins, whatever its status is. The caller reads the body. Rejects with
 * `NotConnected` if the request was certainly not received.
 */
export function sendRequest({
  body,
  connectMs,
  secureMs,
  ...options
}: HttpRequest): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const send = options.protocol === 'https:' ? secureRequest : request;
  const start = (headers: Readonly<Record<string, string>>): ClientRequest => {
    const sent = send({ ...options, headers: { ...headers, ...options.headers } }, resolve);
    sent.setSocketKeepAlive(true, keepAliveAfterMs);
    const isConnected = watchConnection(sent, { connect: connectMs, secureConnect: secureMs });
    return sent.on('error', (error) =>
      reject(isConnected() ? error : new NotConnected(error.message, { cause: error })),
    );
  };
  if (body === undefined) start({}).end();
  else if (typeof body === 'string') start({ 'content-type': 'application/json' }).end(body);
  else {
    // A server that refuses an upload answers before it is complete. With `close` it would then close the connection
    // at once, and the next write would fail before the answer is read.
    const sent = start({ connection: 'keep-alive' });
    sent.once('response', (answer) => answer.once('end', () => body.destroy()));
    pipeline(body, sent).catch(() => undefined);
  }
  return promise;
}

/** Returns whether the request has a connection. A connection over TLS counts when both sides have agreed on it. */
function watchConnection(
  sent: ClientRequest,
  limitsMs: Readonly<Record<'connect' | 'secureConnect', number | undefined>>,
): () => boolean {
  let connected = false;
  sent.once('socket', (socket) => {
    connected = !socket.connecting;
    if (connected) return;
    socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => {
      connected = true;
    });
    for (const [event, limitMs] of Object.entries(limitsMs)) {
      if (limitMs === undefined) continue;
      const error = new Error(`no connection within ${String(limitMs / 1000)} s`);
      const late = setTimeout(() => sent.destroy(error), limitMs);
      for (const end of [event, 'close']) socket.once(end, () => clearTimeout(late));
    }
  });
  return () => connected;
}

/**
 * Sends a request and reads the whole answer, whatever its status is. Rejects if the answer is not complete within
 * `timeoutMs`, or if its body is larger than `limitBytes`.
 */
export async function requestText({
  timeoutMs,
  limitBytes = Number.POSITIVE_INFINITY,
  signal,
  ...options
}: HttpRequest & { readonly timeoutMs: number; readonly limitBytes?: number }): Promise<HttpAnswer> {
  const late = AbortSignal.timeout(timeoutMs);
  try {
    const stop = signal === undefined ? late : anySignal([signal, late]);
    const answer = await sendRequest({ ...options, signal: stop });
    const parts: Buffer[] = [];
    let bytes = 0;
    for await (const part of answer as AsyncIterable<Buffer>) {
      bytes += part.length;
      if (bytes > limitBytes) throw new Error(`its answer is larger than ${String(limitBytes)} bytes`);
      parts.push(part);
    }
    const body = Buffer.concat(parts).toString('utf8');
    return { status: answer.statusCode ?? 0, headers: answer.headers, body };
  } catch (cause) {
    if (!late.aborted) throw cause;
    throw new Error(`no answer within ${String(timeoutMs / 1000)} s`, { cause });
  }
}
