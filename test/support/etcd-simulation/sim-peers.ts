import type { ServerReport } from '../../../coordinator/protocol/databases.ts';
import { NotConnected } from '../../../coordinator/protocol/http.ts';
import type {
  PeerAnswer,
  PeerApi,
  PeerPlace,
  PeerRequest,
} from '../../../coordinator/protocol/peer-client.ts';
import { signatureKey } from '../../../coordinator/store/keys.ts';
import type { DecisionSource } from '../../../coordinator/store/source.ts';
import { MusterError } from '../../../roles/model/errors.ts';
import type { NodeId } from '../../../roles/model/node.ts';
import type { Clock, Snapshot } from '../../../roles/model/ports.ts';

/** The time limit of `PeerApi`. */
const defaultDeadlineMs = 5_000;
/** How long a broken stream goes unnoticed. */
const streamSilenceMs = 15_000;
const delayMs = 2;

/** The API of one running agent. */
export interface ServedApi {
  readonly source: DecisionSource;
  /** The nodes whose agents it hears. */
  readonly hears: () => readonly NodeId[];
  readonly look: () => Promise<ServerReport>;
  readonly turn: (epoch: number) => Promise<ServerReport>;
}

export interface SimPeersParts {
  readonly self: NodeId;
  readonly clock: Clock;
  /** The API of a node, if this one can reach it. `refused`: the machine answers, but its agent does not run. */
  readonly apiOf: (node: NodeId) => ServedApi | 'refused' | undefined;
}

/** The APIs of the other nodes, over a simulated network. */
export class SimPeers implements Pick<PeerApi, 'ask' | 'stream' | 'lines' | 'close'> {
  readonly #parts: SimPeersParts;

  constructor(parts: SimPeersParts) {
    this.#parts = parts;
  }

  async ask(
    { id, name }: PeerPlace,
    { method, path, body, connectMs, deadlineMs = defaultDeadlineMs }: PeerRequest,
  ): Promise<PeerAnswer> {
    const { clock, apiOf, self } = this.#parts;
    await clock.sleep(delayMs);
    const api = apiOf(id);
    if (api === undefined) await clock.sleep(connectMs ?? deadlineMs);
    if (api === undefined || api === 'refused') throw silent(name, new NotConnected('there is no answer'));
    const answer = await answerOf(api, `${method} ${path}`, body, self);
    await clock.sleep(delayMs);
    if (typeof apiOf(id) === 'object') return answer;
    await clock.sleep(deadlineMs);
    throw silent(name, new Error('the connection was closed'));
  }

  async lines(
    { id }: PeerPlace,
    _path: string,
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, apiOf } = this.#parts;
    const api = apiOf(id);
    if (typeof api !== 'object') return;
    const stop = api.source.onChange(() => {
      if (apiOf(id) === api) void clock.sleep(delayMs).then(() => onLine('{}'));
    });
    onLine('{}');
    while (!signal.aborted && apiOf(id) === api) await clock.sleep(streamSilenceMs, signal);
    stop();
  }

  async stream(): ReturnType<PeerApi['stream']> {
    throw new Error('it answers 404');
  }

  close(): void {
    // There are no connections.
  }
}

async function answerOf(
  { source, hears, look, turn }: ServedApi,
  request: string,
  body: string | undefined,
  from: NodeId,
): Promise<PeerAnswer> {
  const known = source.known();
  if (known !== undefined && !known.nodes.some(({ id }) => id === from)) return { status: 403, body: '' };
  const json = (value: unknown): PeerAnswer => ({ status: 200, body: JSON.stringify(value) });
  switch (request) {
    case 'GET /v1/decisions': {
      const isVoter = source.store() !== undefined;
      const copy = isVoter ? signedCopy(source.snapshot()) : source.snapshot();
      const answers = isVoter && source.answers();
      return json({ ...copy, store: { answers, sentence: source.reach().sentence } });
    }
    case 'GET /v1/status':
      return json({ nodes: hears().map((id) => ({ id, self: false, verdict: 'alive' })) });
    case 'GET /v1/database':
      return json(await look());
    case 'POST /v1/database/turn':
      return json(await turn((JSON.parse(body ?? '') as { readonly epoch: number }).epoch));
    default:
      return { status: 404, body: '' };
  }
}

/** A signature that is valid for one revision. A real one takes too much time. */
function signedCopy({ revision, entries }: Snapshot): Snapshot {
  const signature = { value: `revision ${revision}`, modRevision: revision };
  return { revision, entries: { ...entries, [signatureKey]: signature } };
}

export function isSignedCopy({ revision, entries }: Snapshot): boolean {
  return entries[signatureKey]?.value === `revision ${revision}`;
}

function silent(name: string, cause: Error): MusterError {
  const next = 'muster status';
  return new MusterError('peer-unreachable', {
    what: `${name} does not answer`,
    why: cause.message,
    next,
    cause,
  });
}
