import type { IncomingMessage } from 'node:http';
import { Agent } from 'node:https';
import type * as z from 'zod';
import { MusterError, messageOf } from '../../../roles/model/errors.ts';
import { jsonOf } from '../../../roles/model/text.ts';
import { type HttpRequest, requestText, sendRequest } from '../../protocol/http.ts';
import { storeUnreachable } from '../errors.ts';
import { type GatewayRefusal, grpcCodes, refusalOf } from './refusal.ts';

/** PEM texts. The node uses the same certificate as client and as server. */
interface Credentials {
  readonly authority: string;
  readonly certificate: string;
  readonly privateKey: string;
}

export interface GatewayOptions {
  readonly host: string;
  readonly port: number;
  /** The current certificates. Called for every request, because they are renewed. */
  readonly credentials: () => Credentials;
  /** The time limit of one request. */
  readonly deadlineMs?: number;
}

/** Longer than an election (2-4 s), so that a change of etcd's leader causes a delay and not an error. */
const defaultDeadlineMs = 5_000;

/**
 * At the end of an election, etcd refuses the reads that have waited for it with this message. It may refuse the next read
 * too (etcd pull request 13351).
 */
const leaderChanged = 'etcdserver: leader changed';
const mostReadTries = 3;

/** The limit of an answer. All decisions together are a few 100 KB, so a larger answer is invalid. */
const answerLimitBytes = 16 * 1024 * 1024;

/** etcd's JSON gateway over HTTPS. Both sides use certificates of the cluster. */
export class Gateway {
  readonly #options: GatewayOptions;
  readonly #agent: Agent;

  constructor(options: GatewayOptions) {
    this.#options = options;
    this.#agent = new Agent({ keepAlive: true, maxSockets: 4 });
  }

  /** Sends one request. Rejects with `store-unreachable`, or with the error that `explain` returns for a refusal. */
  async ask<Answer>(
    path: string,
    body: unknown,
    answer: z.ZodType<Answer>,
    explain?: (refusal: GatewayRefusal) => Error | undefined,
  ): Promise<Answer> {
    const timeoutMs = this.#options.deadlineMs ?? defaultDeadlineMs;
    const request = {
      ...this.#request(path, body),
      agent: this.#agent,
      timeoutMs,
      limitBytes: answerLimitBytes,
    };
    const { status, body: text } = await requestText(request).catch((cause: unknown) => {
      throw storeUnreachable(messageOf(cause), cause);
    });
    if (status !== 200) throw this.#refused(status, text, explain);
    const parsed = answer.safeParse(jsonOf(text));
    if (!parsed.success) throw storeUnreachable(`its answer to ${path} is not one of etcd's`, parsed.error);
    return parsed.data;
  }

  /**
   * Reads keys through the quorum, also across an election. Otherwise the node that should replace a lost leader would wait
   * for its next turn, and so would the writes that need its decision. Rejects with `store-unreachable`.
   */
  async range<Answer>(body: unknown, answer: z.ZodType<Answer>): Promise<Answer> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.ask('/v3/kv/range', body, answer);
      } catch (error) {
        const isElected = error instanceof MusterError && error.why === leaderChanged;
        if (!isElected || tries === mostReadTries) throw error;
      }
    }
  }

  /** Opens a stream of JSON lines on its own connection. It ends when the signal aborts. */
  async stream(path: string, body: unknown, signal: AbortSignal): Promise<IncomingMessage> {
    // `false` creates an agent for this request only.
    return sendRequest({ ...this.#request(path, body), agent: false, signal });
  }

  /** Closes the idle connections. */
  close(): void {
    this.#agent.destroy();
  }

  #request(path: string, body: unknown): HttpRequest {
    const { host, port } = this.#options;
    const { authority, certificate, privateKey } = this.#options.credentials();
    const tls = { protocol: 'https:', ca: authority, cert: certificate, key: privateKey };
    return { ...tls, method: 'POST', host, port, path, body: JSON.stringify(body) };
  }

  #refused(
    status: number,
    text: string,
    explain: ((refusal: GatewayRefusal) => Error | undefined) | undefined,
  ): Error {
    const refusal = refusalOf(jsonOf(text));
    if (refusal === undefined) return storeUnreachable(`it answers with status ${status}`);
    // A member that is being removed answers "raft: stopped", with the code `unknown`.
    const passes = refusal.code === grpcCodes.unavailable || refusal.code === grpcCodes.unknown;
    return explain?.(refusal) ?? storeUnreachable(refusal.message, passes ? refusal : undefined);
  }
}
