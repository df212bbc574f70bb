import type { NodeId } from '../../roles/model/node.ts';
import type { Random } from '../../roles/model/ports.ts';
import type { Finding } from './detector-rules.ts';
import { dialSooner, type OverlayState, planOverlay, startOverlay } from './overlay.ts';
import type { Transport } from './transport.ts';

export interface OverlayParts {
  readonly self: NodeId;
  readonly transport: Transport;
  readonly random: Random;
  /** Whether the node's heartbeats arrive. */
  readonly isHeard: (node: NodeId) => boolean;
}

/** Keeps the connections to the other nodes. */
export class Overlay {
  readonly #parts: OverlayParts;
  #nodes: readonly NodeId[] = [];
  #state: OverlayState;
  readonly #dialling = new Set<NodeId>();
  readonly #unreachable = new Set<NodeId>();

  constructor(parts: OverlayParts, nowMs: number) {
    this.#parts = parts;
    this.#state = startOverlay(nowMs);
  }

  setPeers(nodes: ReadonlySet<NodeId>): void {
    this.#nodes = [...nodes];
    for (const node of this.#unreachable) if (!nodes.has(node)) this.#unreachable.delete(node);
  }

  /**
   * Records a finding about a node. A node that returns may bring others with it, so the next extra dial comes
   * sooner.
   */
  found(node: NodeId, finding: Finding, nowMs: number): void {
    if (finding === 'unreachable') this.#unreachable.add(node);
    else if (finding === 'alive' && this.#unreachable.delete(node))
      this.#state = dialSooner(this.#state, nowMs);
  }

  tick(nowMs: number): void {
    const { self, transport, random, isHeard } = this.#parts;
    const connected = new Set(transport.connected());
    const peers = this.#nodes.map((id) => ({
      id,
      connected: connected.has(id),
      dialling: this.#dialling.has(id) && !connected.has(id),
      heard: isHeard(id),
    }));
    const plan = planOverlay(this.#state, self, peers, nowMs, random);
    this.#state = plan.state;
    for (const node of plan.dial) void this.#dial(node);
    for (const node of plan.close) transport.disconnect(node);
  }

  /** Never rejects: a node that cannot be reached is dialled again later. */
  async #dial(node: NodeId): Promise<void> {
    this.#dialling.add(node);
    await this.#parts.transport.connect(node).catch(() => undefined);
    this.#dialling.delete(node);
  }
}
