import type { AlertMessage } from '../../../agent/alerts/message.ts';
import type { Finding } from '../../../agent/membership/detector-rules.ts';
import { encode } from '../../../coordinator/store/codec.ts';
import { positionOf } from '../../../coordinator/store/seed.ts';
import { saveSnapshot } from '../../../coordinator/store/snapshot-file.ts';
import type { Facts } from '../../../roles/model/facts.ts';
import type { NodeId, NodeRecord } from '../../../roles/model/node.ts';
import { paths } from '../../../roles/model/paths.ts';
import type { Random, Snapshot } from '../../../roles/model/ports.ts';
import { FakeClock } from '../fake-clock.ts';
import { seededRandom } from '../seeds.ts';
import { recordOf } from '../sketches.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import { EtcdStores } from './etcd-stores.ts';
import { leaderOf, primaryOf, Rules } from './rules.ts';
import { SimAgent } from './sim-agent.ts';
import { SimClients } from './sim-databases.ts';
import type { ServedApi } from './sim-peers.ts';

export const clusterId = 'csimulationaa';
/** Findings and facts reach all nodes within about a second. */
const gossipMs = 1_000;

/** Nodes with the real leader, and a simulated etcd on the first `voters` of them. */
export class AgentCluster {
  readonly clock = new FakeClock();
  readonly stores: EtcdStores;
  readonly agents: SimAgent[];
  readonly rules: Rules;
  readonly clients = new SimClients();
  /** The alerts that arrived outside the cluster. */
  readonly alerts: AlertMessage[] = [];
  /** Whether the alerts of a node do not arrive. */
  alertsFail: (agent: SimAgent) => boolean = () => false;
  readonly #random: Random;
  readonly #cuts = new Set<string>();
  readonly #stop = new AbortController();

  private constructor(count: number, seed: number) {
    this.#random = seededRandom(seed);
    this.stores = new EtcdStores(this.#newStore());
    this.agents = Array.from({ length: count }, (_, index) => this.#agent(recordOf(index + 1)));
    this.rules = new Rules(this);
  }

  /** The store that was created last. */
  get etcd(): EtcdCluster {
    return this.stores.latest;
  }

  #newStore(): EtcdCluster {
    return new EtcdCluster(this.clock, this.#random, (a, b) => this.passes(a, b));
  }

  /** Prepares a new store. The first member that may create one fills it. */
  addStore(): void {
    const store = this.#newStore();
    this.stores.all.push(store);
    this.rules.watch(store);
    void store.run(this.#stop.signal);
  }

  /** Starts a cluster whose nodes have been admitted. It has no roles yet. */
  static async start(count: number, seed = 1, voters = count < 3 ? 1 : 3): Promise<AgentCluster> {
    const cluster = new AgentCluster(count, seed);
    await cluster.#begin(voters);
    return cluster;
  }

  async #begin(voters: number): Promise<void> {
    const members = this.agents.slice(0, voters).map(({ id }) => id);
    const nodes = this.agents.map(({ record }) => record);
    const decided = { cluster: { id: clusterId, generation: 1 }, settings: {}, nodes };
    this.etcd.found(members, encode({ ...decided, ...(voters > 1 ? { voters: { members } } : {}) }));
    const { revision, entries } = this.etcd.latest;
    for (const agent of this.agents) await saveSnapshot(agent.files, paths.decisions, { revision, entries });
    this.agents[0]?.files.put(paths.authorityKey, 'key');
    void this.etcd.run(this.#stop.signal);
    for (const agent of this.agents) await agent.start();
    void this.#gossip();
  }

  #agent(record: NodeRecord): SimAgent {
    return new SimAgent(record, {
      clusterId,
      stores: this.stores,
      apiOf: (asker) => (node) => this.apiOf(asker, node),
      onEvent: (agent) => this.rules.check(agent),
      onDone: (write) => this.clients.take(write),
      onAlert: (agent, message) => {
        if (this.alertsFail(agent)) return false;
        this.alerts.push(message);
        return true;
      },
      databaseOf: (asker, node) => {
        const other = this.agents.find(({ id }) => id === node);
        return other?.serves === true && this.passes(asker, node) ? other.services.database : undefined;
      },
    });
  }

  /** The API of a node, if another one can reach it. `refused`: the machine answers, but its agent does not run. */
  apiOf(asker: NodeId, node: NodeId): ServedApi | 'refused' | undefined {
    const agent = this.agents.find(({ id }) => id === node);
    if (agent === undefined || !agent.powered || agent.paused || !this.passes(asker, node)) return undefined;
    return agent.life?.api ?? 'refused';
  }

  /** Starts a machine that was admitted with these decisions. */
  async join(record: NodeRecord, known: Snapshot): Promise<SimAgent> {
    const agent = this.#agent(record);
    await saveSnapshot(agent.files, paths.decisions, known);
    this.agents.push(agent);
    await agent.start();
    return agent;
  }

  /** The n-th node, from 1: b1, b2 and so on. */
  node(ordinal: number): SimAgent {
    const agent = this.agents[ordinal - 1];
    if (agent === undefined) throw new Error(`there is no node b${ordinal}`);
    return agent;
  }

  stop(): void {
    this.#stop.abort();
    for (const agent of this.agents) agent.stop('power');
  }

  async advance(seconds: number): Promise<void> {
    await this.clock.advance(seconds * 1_000);
  }

  /** Advances the clock until `holds` returns true. Returns the seconds that passed, or undefined after `seconds`. */
  async until(holds: () => boolean, seconds: number): Promise<number | undefined> {
    for (let passed = 0; passed <= seconds; passed += 1) {
      if (holds()) return passed;
      await this.advance(1);
    }
    return undefined;
  }

  /** Lets the cluster settle, and returns what is still wrong after `seconds`. */
  async settle(seconds = 90): Promise<readonly string[]> {
    await this.until(() => this.rules.unsettled().length === 0, seconds);
    return [...this.rules.broken, ...this.rules.unsettled()];
  }

  /** The node that has the lease of the leader. */
  leader(): SimAgent | undefined {
    const id = leaderOf(this.etcd.latest);
    return this.agents.find((agent) => agent.id === id);
  }

  /** The node whose database accepts writes, according to the decision. */
  primary(): SimAgent | undefined {
    const id = primaryOf(this.etcd.latest);
    return this.agents.find((agent) => agent.id === id);
  }

  /** Cuts the connections between these nodes and all others. */
  cutOff(...group: readonly SimAgent[]): void {
    for (const one of group) {
      for (const other of this.agents) if (!group.includes(other)) this.cut(one, other);
    }
  }

  cut(one: SimAgent, other: SimAgent): void {
    this.#cuts.add(`${one.id} ${other.id}`).add(`${other.id} ${one.id}`);
  }

  mend(): void {
    this.#cuts.clear();
  }

  passes(a: NodeId, b: NodeId): boolean {
    return !this.#cuts.has(`${a} ${b}`);
  }

  async #gossip(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      for (const agent of this.agents) if (agent.works) this.#hear(agent);
      this.rules.look();
      this.clients.turn(this.agents, (one, other) => this.passes(one.id, other.id));
      await this.clock.sleep(gossipMs, this.#stop.signal);
    }
  }

  /** The nodes whose agents exchange messages with this one, also through others. */
  reached(from: SimAgent): ReadonlySet<SimAgent> {
    const found = new Set(from.works ? [from] : []);
    for (const one of found) {
      for (const other of this.agents) if (other.works && this.passes(one.id, other.id)) found.add(other);
    }
    return found;
  }

  #hear(agent: SimAgent): void {
    const reached = this.reached(agent);
    const findingOf = (other: SimAgent): Finding => {
      if (reached.has(other)) return 'alive';
      return other.serves && this.passes(agent.id, other.id) ? 'unmanaged' : 'unreachable';
    };
    const others = this.agents.filter((other) => other !== agent);
    // An agent that has restarted gets the last facts of a silent node from the others.
    const lastOf = ({ id }: SimAgent): Facts | undefined =>
      [agent, ...reached].find((one) => id in one.factsOfOthers)?.factsOfOthers[id];
    const facts = others.flatMap((other) => {
      const found = reached.has(other) ? other.life?.facts.current() : lastOf(other);
      return found === undefined ? [] : [[other.id, found] as const];
    });
    agent.hear(
      Object.fromEntries(others.map((other) => [other.id, findingOf(other)])),
      Object.fromEntries(facts),
    );
    for (const other of reached) {
      const known = other === agent ? undefined : other.life?.source.known();
      if (known !== undefined) agent.life?.source.heardOf(other.id, positionOf(known));
    }
  }
}
