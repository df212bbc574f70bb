import type { NodeId } from '../../roles/model/node.ts';
import type { Random } from '../../roles/model/ports.ts';

/**
 * The number of connections that a node wants. Measured: with about 6, a broadcast reaches every node in few hops, at
 * a steady cost.
 */
const wantedConnections = 6;
/** Above this number, a node closes connections that it dialled itself, one at a time. */
const mostConnections = wantedConnections + 4;
/** Pause between dials to a node whose heartbeats arrive: the next dial will probably succeed. */
const retryHeardMs = 1_000;
/** First pause between dials to a silent node. It doubles with every failure. */
const retrySilentMs = 1_000;
/** The longest pause, so that a node is found soon after its clock or network is repaired. */
const mostRetryMs = 8_000;
const retryJitter = 0.25;
/**
 * A dial has succeeded when the node is connected this long after its start. The end of the handshake does not show it:
 * the other node checks the caller's key only after the last message, and then resets the connection. Twice the time
 * limit of a dial (libp2p/node.ts).
 */
const succeededAfterMs = 8_000;
/**
 * Pause before an extra dial, although there are enough connections. Extra dials connect groups of nodes that are
 * separate from each other. The pause is short after a start and after the return of a node, when separate groups are
 * likely.
 */
const shortestExtraPauseMs = 2_000;
/** The pause doubles each time, up to this. */
const longestExtraPauseMs = 30_000;
/**
 * In each pair, the node with the smaller id dials. The other one dials too after it has had too few connections for
 * this long.
 */
const isolatedMs = 2_000;

/** One admitted node, as needed to plan the connections. */
export interface OverlayPeer {
  readonly id: NodeId;
  readonly connected: boolean;
  /** A dial is in progress, and may fail. */
  readonly dialling: boolean;
  /** Its heartbeats arrive. */
  readonly heard: boolean;
}

interface DialRecord {
  /** Dials in a row that have not succeeded, the last one included. */
  readonly attempts: number;
  readonly lastMs: number;
  /** Between 1 - jitter and 1 + jitter, so that nodes that fail together are not dialled again together. */
  readonly jitter: number;
}

export interface OverlayState {
  readonly dials: ReadonlyMap<NodeId, DialRecord>;
  /** When the next extra dial is due, and the pause before it. */
  readonly extraDialAtMs: number;
  readonly extraPauseMs: number;
  /** Since when there have been fewer than half of the wanted connections; undefined while there are enough. */
  readonly isolatedSinceMs?: number | undefined;
}

export interface OverlayPlan {
  readonly state: OverlayState;
  readonly dial: readonly NodeId[];
  readonly close: readonly NodeId[];
}

export function startOverlay(nowMs: number): OverlayState {
  return {
    dials: new Map(),
    extraDialAtMs: nowMs + shortestExtraPauseMs,
    extraPauseMs: shortestExtraPauseMs,
  };
}

/**
 * Brings the next extra dial forward when a node returns. It may return with half of the cluster, which has enough
 * connections of its own and would not dial.
 */
export function dialSooner(state: OverlayState, nowMs: number): OverlayState {
  const extraDialAtMs = Math.min(state.extraDialAtMs, nowMs + shortestExtraPauseMs);
  return { ...state, extraDialAtMs, extraPauseMs: shortestExtraPauseMs };
}

/**
 * Selects the nodes to dial and the connections to close. In each pair, the node with the smaller id dials, so that a
 * pair has one connection. A node with too few connections for a while dials all others.
 */
export function planOverlay(
  state: OverlayState,
  self: NodeId,
  peers: readonly OverlayPeer[],
  nowMs: number,
  random: Random,
): OverlayPlan {
  const connected = peers.filter((peer) => peer.connected).length;
  const open = connected + peers.filter(({ dialling }) => dialling).length;
  const isolated = connected < Math.min(wantedConnections, peers.length) / 2;
  const isolatedSinceMs = isolated ? (state.isolatedSinceMs ?? nowMs) : undefined;
  const dialsAll = isolatedSinceMs !== undefined && nowMs - isolatedSinceMs >= isolatedMs;
  const due = peers.filter(
    (peer) =>
      !peer.connected &&
      !peer.dialling &&
      (dialsAll || self < peer.id) &&
      isDue(state.dials.get(peer.id), peer.heard, nowMs),
  );
  const isExtraDue = nowMs >= state.extraDialAtMs;
  const count = Math.max(0, Math.min(wantedConnections, peers.length) - open) + (isExtraDue ? 1 : 0);
  const dial = choosePeers(due, count, random);
  const extraPauseMs = isExtraDue
    ? Math.min(longestExtraPauseMs, 2 * state.extraPauseMs)
    : state.extraPauseMs;
  const extraDialAtMs = isExtraDue
    ? nowMs + extraPauseMs * (1 + retryJitter * random.next())
    : state.extraDialAtMs;
  const mine = peers.filter((peer) => peer.connected && self < peer.id).map(({ id }) => id);
  return {
    state: {
      dials: withDials(openDials(state, peers, nowMs), dial, nowMs, random),
      extraDialAtMs,
      extraPauseMs,
      isolatedSinceMs,
    },
    dial: dial.map(({ id }) => id),
    close: open > mostConnections ? mine.slice(Math.floor(random.next() * mine.length)).slice(0, 1) : [],
  };
}

/** Selects nodes that are heard first, otherwise at random. */
function choosePeers(due: readonly OverlayPeer[], count: number, random: Random): readonly OverlayPeer[] {
  return due
    .map((peer) => ({ peer, rank: random.next() + (peer.heard ? 0 : 1) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, count)
    .map(({ peer }) => peer);
}

function isDue(record: DialRecord | undefined, heard: boolean, nowMs: number): boolean {
  if (record === undefined) return true;
  const { attempts, lastMs, jitter } = record;
  const pauseMs = heard ? retryHeardMs : Math.min(mostRetryMs, retrySilentMs * 2 ** (attempts - 1));
  return nowMs - lastMs >= pauseMs * jitter;
}

/** Removes the records of dials that have succeeded, and of nodes that are no longer peers. */
function openDials(
  { dials }: OverlayState,
  peers: readonly OverlayPeer[],
  nowMs: number,
): ReadonlyMap<NodeId, DialRecord> {
  const open = new Map<NodeId, DialRecord>();
  for (const { id, connected } of peers) {
    const record = dials.get(id);
    if (record !== undefined && !(connected && nowMs - record.lastMs >= succeededAfterMs))
      open.set(id, record);
  }
  return open;
}

/** Records the dials, so that these nodes are not dialled again for a while. */
function withDials(
  before: ReadonlyMap<NodeId, DialRecord>,
  dial: readonly OverlayPeer[],
  nowMs: number,
  random: Random,
): ReadonlyMap<NodeId, DialRecord> {
  const dials = new Map(before);
  for (const { id, heard } of dial) {
    const attempts = 1 + (heard ? 0 : (before.get(id)?.attempts ?? 0));
    const jitter = 1 + retryJitter * (2 * random.next() - 1);
    dials.set(id, { attempts, lastMs: nowMs, jitter });
  }
  return dials;
}
