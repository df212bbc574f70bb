import { Readable } from 'node:stream';
import type { DecisionsCopy } from '../../coordinator/protocol/decisions-copy.ts';
import { NotConnected } from '../../coordinator/protocol/http.ts';
import type { PeerAnswer, PeerApi, PeerPlace, PeerRequest } from '../../coordinator/protocol/peer-client.ts';
import { MusterError } from '../../roles/model/errors.ts';

type Reply = PeerAnswer | ((request: PeerRequest) => PeerAnswer | Promise<PeerAnswer>);

/** The APIs of other nodes in memory, by name. A node without an answer is unreachable. */
export class FakePeers implements Pick<PeerApi, 'ask' | 'lines' | 'stream' | 'close'> {
  readonly answers = new Map<string, Reply>();
  /** The requests so far, for example `b1 GET /v1/decisions`. */
  readonly asked: string[] = [];
  /** The open streams, by node name. */
  readonly streams = new Map<string, (line: string) => void>();
  closed = false;

  /** Sets the decisions that the node answers with. */
  gives(name: string, copy: Pick<DecisionsCopy, 'revision' | 'entries'>, answers = true): void {
    const store = { answers, sentence: answers ? 'the store answers' : 'the store does not answer' };
    this.answers.set(name, { status: 200, body: JSON.stringify({ ...copy, store }) });
  }

  async ask({ name }: PeerPlace, request: PeerRequest): Promise<PeerAnswer> {
    this.asked.push(`${name} ${request.method} ${request.path}`);
    const reply = this.answers.get(name);
    if (reply !== undefined) return typeof reply === 'function' ? reply(request) : reply;
    throw new MusterError('peer-unreachable', {
      what: `${name} does not answer`,
      why: 'it has no answer in this test',
      next: 'muster status',
      cause: new NotConnected('there is no machine'),
    });
  }

  async lines(
    { name }: PeerPlace,
    path: string,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    this.asked.push(`${name} GET ${path}`);
    if (signal.aborted) return;
    this.streams.set(name, onLine);
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    this.streams.delete(name);
  }

  /** Archives, by node name and path. */
  readonly bodies = new Map<string, Uint8Array>();

  async stream({ name }: PeerPlace, path: string): ReturnType<PeerApi['stream']> {
    this.asked.push(`${name} GET ${path}`);
    const body = this.bodies.get(`${name} ${path}`);
    if (body === undefined) throw new Error('it answers 404');
    return Readable.from([body]);
  }

  close(): void {
    this.closed = true;
  }
}
