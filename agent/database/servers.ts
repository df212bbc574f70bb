import { reportedError, schemaVersion } from '../../coordinator/protocol/cluster.ts';
import { ServerReport, TurnRequest } from '../../coordinator/protocol/databases.ts';
import type { PeerApi, PeerRequest } from '../../coordinator/protocol/peer-client.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { carriersOf, isReachable, type View } from '../../roles/model/view.ts';
import type { LocalServer } from './local-server.ts';

export interface ServersParts {
  readonly self: NodeId;
  readonly view: () => View | undefined;
  readonly peers: Pick<PeerApi, 'ask'>;
  readonly localServer: Pick<LocalServer, 'look' | 'turn'>;
}

/** `look` asks a few questions. `turn` may wait until the server has applied what it received. */
const lookMs = 5_000;
const turnMs = 20_000;

/** Users wait meanwhile. A web node needs a few milliseconds. */
const holdMs = 500;

/** A machine without power does not answer. It is still asked, because it may have just come back. */
const awayMs = 1_000;

/** The database servers of all nodes. Each one is reached through its own agent. */
export class Servers {
  readonly #parts: ServersParts;

  constructor(parts: ServersParts) {
    this.#parts = parts;
  }

  /** The state of every server, as it reports it. `silent` if it does not answer. */
  all(): Promise<readonly ServerReport[]> {
    return this.#each((node) => this.look(node));
  }

  /** The state of one server. Rejects if it does not answer. */
  look(node: NodeId): Promise<ServerReport> {
    return this.#ask(node, lookMs, { method: 'GET', path: '/v1/database' }, (localServer) =>
      localServer.look(),
    );
  }

  /** Lets one node carry out the decision of an epoch. Rejects if it does not answer. */
  turn(node: NodeId, epoch: number, deadlineMs = turnMs): Promise<ServerReport> {
    const body = JSON.stringify(TurnRequest.parse({ epoch }));
    const asked = { method: 'POST' as const, path: '/v1/database/turn', body };
    return this.#ask(node, deadlineMs, asked, (localServer) => localServer.turn(epoch));
  }

  /**
   * Lets the web nodes hold new connections for writes, before the primary is closed. Applications would get an error from
   * a closed server. A node that does not answer soon is not waited for.
   */
  async holdWrites(epoch: number, primary: NodeId): Promise<void> {
    const view = this.#parts.view();
    const nodes = view === undefined ? [] : carriersOf(view, 'web').filter(isReachable);
    const others = nodes.map(({ record }) => record.id).filter((id) => id !== primary);
    await Promise.all(others.map((node) => this.turn(node, epoch, holdMs).catch(() => undefined)));
  }

  /** The same for every node with a database, except the node `but`. */
  turnAll(epoch: number, but?: NodeId): Promise<readonly ServerReport[]> {
    return this.#each((node) => this.turn(node, epoch), but);
  }

  #each(ask: (node: NodeId) => Promise<ServerReport>, but?: NodeId): Promise<readonly ServerReport[]> {
    const view = this.#parts.view();
    const carriers = view === undefined ? [] : carriersOf(view, 'db').map(({ record }) => record.id);
    const nodes = carriers.filter((id) => id !== but);
    return Promise.all(nodes.map((node) => ask(node).catch((error: unknown) => silent(node, error))));
  }

  async #ask(
    node: NodeId,
    deadlineMs: number,
    asked: PeerRequest,
    own: (localServer: ServersParts['localServer']) => Promise<ServerReport>,
  ): Promise<ServerReport> {
    const { self, localServer, peers, view } = this.#parts;
    if (node === self) return own(localServer);
    const place = view()?.nodes.find(({ record, verdict }) => record.id === node && verdict !== 'left');
    if (place === undefined) throw new Error('it is not a node of this cluster');
    const { name } = place.record;
    const away = place.verdict === 'unreachable' || place.verdict === 'dead';
    const patienceMs = away ? Math.min(deadlineMs, awayMs) : deadlineMs;
    const { status, body } = await peers.ask(place.record, { deadlineMs: patienceMs, ...asked });
    if (status === 200) return ServerReport.parse(JSON.parse(body));
    throw reportedError(body) ?? new Error(`${name} answers ${status}`);
  }
}

function silent(node: NodeId, error: unknown): ServerReport {
  const why = error instanceof MusterError ? error.why : String(error);
  return { schemaVersion, node, serves: 'silent', why };
}
