import { decode } from '../../../coordinator/store/codec.ts';
import { keyOf, signatureKey } from '../../../coordinator/store/keys.ts';
import { isLaterPosition, positionOf, type StorePosition } from '../../../coordinator/store/seed.ts';
import { DatabaseDecision } from '../../../roles/model/database.ts';
import type { NodeId, RoleName } from '../../../roles/model/node.ts';
import type { Clock, Snapshot } from '../../../roles/model/ports.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import type { SimAgent } from './sim-agent.ts';
import type { SimClients } from './sim-databases.ts';
import type { StoreState } from './store-state.ts';

/** A leader needs two gossip messages and one turn to notice that a node has come back. */
const noticedMs = 6_000;
/** The requests to etcd between a leader's look at the nodes and its write: up to three for the lease, and one more. */
const requestsPerTurn = 4;
/** The maximum number of reported failures. A broken rule usually fails again at each event. */
const mostReported = 5;
/** How many nodes carry each role by default, if there are enough. Every node is a web server. */
const counts = { balancer: 2, cache: 2, db: 3, storage: 3 } as const;

/** The part of a simulated cluster that the rules are about. */
interface CheckedCluster {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly etcd: EtcdCluster;
  readonly agents: readonly SimAgent[];
  readonly clients: SimClients;
  /** The nodes whose agents exchange messages with this one, also through others. */
  readonly reached: (from: SimAgent) => ReadonlySet<SimAgent>;
}

/** Checks after each event of a simulated cluster the rules that no fault may break. */
export class Rules {
  readonly #cluster: CheckedCluster;
  /** The broken rules, each with its time. */
  readonly broken: string[] = [];
  /** By two nodes: since when they have reached each other. */
  readonly #reachedSinceMs = new Map<string, number>();
  readonly #positions = new Map<NodeId, StorePosition>();
  readonly #checked = new Map<NodeId, Snapshot>();
  readonly #roles = new Map<NodeId, readonly RoleName[]>();
  readonly #epochs = new Map<NodeId, number>();
  /** By epoch: the node whose database accepted writes. */
  readonly #primaries = new Map<number, NodeId>();
  /** The nodes whose database accepts writes. */
  readonly #open = new Set<NodeId>();
  /** The epoch of the decision on the primary, and when it was made. */
  #database: { epoch: number; sinceMs: number; primary?: NodeId } = { epoch: 0, sinceMs: 0 };
  /** By generation and revision: the decisions that were committed. */
  readonly #committed = new Map<string, Snapshot['entries'][]>();

  constructor(cluster: CheckedCluster) {
    this.#cluster = cluster;
    this.watch(cluster.etcd);
  }

  /** Checks each entry of a store. */
  watch(etcd: EtcdCluster): void {
    etcd.onCommit = (after, before, author) => this.#checkCommit(etcd, after, before, author);
  }

  /** Notes which nodes reach each other. */
  look(): void {
    const nowMs = this.#cluster.clock.monotonicMs();
    for (const agent of this.#cluster.agents) {
      const reached = this.#cluster.reached(agent);
      for (const other of this.#cluster.agents) {
        const pair = `${agent.id} ${other.id}`;
        if (!reached.has(other)) this.#reachedSinceMs.delete(pair);
        else if (!this.#reachedSinceMs.has(pair)) this.#reachedSinceMs.set(pair, nowMs);
      }
    }
  }

  /** Forgets what a node has known, because its disk was replaced. */
  forget({ id }: SimAgent): void {
    this.#positions.delete(id);
    this.#epochs.delete(id);
  }

  /** Checks one node after an event. */
  check(agent: SimAgent): void {
    this.#checkDecisions(agent);
    this.#checkServices(agent);
    this.#checkDatabase(agent);
  }

  #checkCommit(etcd: EtcdCluster, after: StoreState, before: StoreState, author: NodeId | undefined): void {
    const { generation } = positionOfEntries(after);
    const name = `${generation}.${after.revision}`;
    if (after.touched.includes(keyOf('database')))
      this.#database = {
        epoch: decode(after).database?.epoch ?? 0,
        sinceMs: this.#cluster.clock.monotonicMs(),
        primary: decode(after).database?.primary ?? '',
      };
    // A restored store gives the same revisions again.
    this.#committed.set(name, [...(this.#committed.get(name) ?? []), after.entries]);
    // An empty store gets all decisions at once.
    if (!(keyOf('cluster') in before.entries)) return;
    this.#checkVoters(etcd, after, before);
    const leader = leaderOf(before);
    for (const { id, works, record } of this.#cluster.agents) {
      const [assignment, death] = [keyOf('assignments', id), keyOf('deaths', id)];
      const isWritten = (key: string): boolean => after.touched.includes(key) && key in after.entries;
      if ((isWritten(assignment) || isWritten(death)) && author !== leader)
        this.#fail(`${author} decides about ${record.name}, but ${leader} is the leader`);
      if (!works || author === undefined) continue;
      if (isWritten(death) && this.#hasHeard(author, id))
        this.#fail(`${record.name} is declared dead, but ${author} hears it`);
      const wished = after.entries[keyOf('wishes', id)] !== undefined;
      const lost = rolesIn(before.entries, id).filter((role) => !rolesIn(after.entries, id).includes(role));
      if (lost.length > 0 && !wished && this.#hasHeard(author, id) && keyOf('nodes', id) in after.entries)
        this.#fail(`${record.name} loses ${lost.join(' and ')}, although it works`);
    }
  }

  /** A voter that works keeps its vote, unless its node is dead, leaves or has no operator, or there is no third node. */
  #checkVoters(etcd: EtcdCluster, after: StoreState, before: StoreState): void {
    const { agents } = this.#cluster;
    if (agents.filter(({ id, works }) => works && !(keyOf('deaths', id) in before.entries)).length < 3)
      return;
    for (const { id, node = '', learner } of before.members) {
      const isKept = learner || after.members.some((member) => member.id === id);
      const mayLoseIt = (['wishes', 'formerOperators', 'deaths'] as const).some(
        (kind) => keyOf(kind, node) in before.entries,
      );
      const isHealthy = etcd.reachesLeader(node) && !mayLoseIt;
      if (!isKept && isHealthy) this.#fail(`${node} loses its vote, although it works`);
    }
  }

  /** Whether two nodes have reached each other for long enough to notice it. */
  #hasHeard(one: NodeId, other: NodeId): boolean {
    const sinceMs = this.#reachedSinceMs.get(`${one} ${other}`);
    const slownessMs = this.#cluster.agents.find(({ id }) => id === one)?.etcdFaults.slownessMs ?? 0;
    return (
      sinceMs !== undefined &&
      this.#cluster.clock.monotonicMs() - sinceMs >= noticedMs + requestsPerTurn * slownessMs
    );
  }

  /** A node has only decisions that were committed, and never goes back to earlier ones. */
  #checkDecisions(agent: SimAgent): void {
    const { source } = agent.life ?? {};
    const [snapshot, known] = [source?.snapshot(), source?.known()];
    if (snapshot === undefined || known === undefined || this.#checked.get(agent.id) === snapshot) return;
    this.#checked.set(agent.id, snapshot);
    const [position, before] = [positionOf(known), this.#positions.get(agent.id)];
    const name = `${position.generation}.${position.revision}`;
    if (before !== undefined && isLaterPosition(before, position))
      this.#fail(`${agent.record.name} goes back from ${before.generation}.${before.revision} to ${name}`);
    this.#positions.set(agent.id, position);
    const committed = this.#committed.get(name);
    const { [signatureKey]: _, ...decisions } = snapshot.entries;
    if (committed !== undefined && !committed.some((entries) => isSame(entries, decisions)))
      this.#fail(`${agent.record.name} has other decisions than the store at ${name}`);
  }

  /** A node ends the services of a role only if its role was taken from it. */
  #checkServices(agent: SimAgent): void {
    const [before, now] = [this.#roles.get(agent.id) ?? [], agent.services.roles];
    this.#roles.set(agent.id, now);
    const ended = before.filter((role) => !now.includes(role));
    const { latest, states } = this.#cluster.etcd;
    // The node may follow a decision that the leader has just taken back.
    const followed =
      states.find(({ revision }) => revision === agent.life?.source.known()?.revision) ?? latest;
    const wrong = ended.filter((role) =>
      [latest, followed].every(({ entries }) => rolesIn(entries, agent.id).includes(role)),
    );
    if (wrong.length > 0)
      this.#fail(`${agent.record.name} ends ${wrong.join(' and ')}, although it has the role`);
  }

  /** Each epoch has one database that accepts writes. No node obeys an earlier epoch than before. */
  #checkDatabase({ id, services, record, resumedMs }: SimAgent): void {
    const { epoch, readOnly } = services.database;
    const before = this.#epochs.get(id) ?? 0;
    if (epoch < before) this.#fail(`the database of ${record.name} obeys epoch ${epoch} after ${before}`);
    this.#epochs.set(id, epoch);
    if (readOnly) {
      this.#open.delete(id);
      return;
    }
    const holder = this.#primaries.get(epoch) ?? id;
    if (holder !== id) this.#fail(`${holder} and ${id} accept writes in epoch ${epoch}`);
    this.#primaries.set(epoch, holder);
    const { epoch: latest, sinceMs, primary } = this.#database;
    const nowMs = this.#cluster.clock.monotonicMs();
    // An agent can be paused between its last question to the store and its step. No check prevents this. Its server then
    // waits for ackers that have left it, so it confirms no write: `SimClients` checks this.
    const wasInterrupted = nowMs === resumedMs;
    const isOld = epoch < latest && primary !== id && nowMs - sinceMs >= noticedMs && !wasInterrupted;
    if (!this.#open.has(id) && isOld)
      this.#fail(`the database of ${record.name} is opened in epoch ${epoch}, but the latest is ${latest}`);
    this.#open.add(id);
  }

  #fail(sentence: string): void {
    if (this.broken.length < mostReported) {
      this.broken.push(`${this.#cluster.clock.monotonicMs()} ms: ${sentence}`);
    }
  }

  /** What is not as it should be a minute after the last fault. */
  unsettled(): readonly string[] {
    const { agents, etcd, clients } = this.#cluster;
    const present = agents.filter(({ works }) => works);
    const { entries, revision, members } = etcd.latest;
    const carriers = (role: RoleName): number =>
      present.filter(({ services }) => services.roles.includes(role)).length;
    // A silent node keeps its copy of the databases and files for some minutes.
    const copies = (role: RoleName): number =>
      agents.filter(({ id, works }) => !works && rolesIn(entries, id).includes(role)).length + carriers(role);
    const voters = members.filter(({ learner }) => !learner);
    const database = databaseOf({ entries });
    const ackers = database?.ackers ?? [];
    const rules: readonly (readonly [boolean, string])[] = [
      [etcd.works(), 'etcd does not work'],
      [present.some(({ id }) => id === leaderOf({ entries })), 'there is no leader'],
      [voters.length === (agents.length < 3 ? 1 : 3), `there are ${voters.length} voters`],
      [members.length === voters.length, 'a learner is left'],
      [
        present.length < 3 || voters.every(({ node }) => present.some(({ id }) => id === node)),
        'a voter is silent, although another node could replace it',
      ],
      ...present.map(
        ({ record, life }) =>
          [life?.source.known()?.revision === revision, `${record.name} has old decisions`] as const,
      ),
      ...present.map(
        ({ record, id }) => [!(keyOf('deaths', id) in entries), `${record.name} is declared dead`] as const,
      ),
      ...(['balancer', 'cache'] as const).map(
        (role) =>
          [carriers(role) >= Math.min(counts[role], present.length), `${role} is on too few nodes`] as const,
      ),
      ...(['db', 'storage'] as const).map(
        (role) =>
          [copies(role) >= Math.min(counts[role], agents.length), `${role} is on too few nodes`] as const,
      ),
      [ackers.length === Math.min(2, carriers('db') - 1), 'the database does not have its ackers'],
      [
        ackers.length === 0 || database?.safe === true,
        'the decision does not say that the ackers have all confirmed writes',
      ],
      ...present
        .filter(({ id }) => id === primaryOf({ entries }))
        .map(({ life }) => {
          const { safe, epoch } = life?.facts.current().details?.db ?? {};
          return [
            ackers.length === 0 || (safe !== undefined && safe === epoch),
            'writes are on one machine only',
          ] as const;
        }),
      [carriers('web') === present.length, 'a node is no web server'],
      [
        present.every(({ id, services }) => services.database.readOnly === (id !== primaryOf({ entries }))),
        'the databases do not follow the decision on the primary',
      ],
      ...present
        .filter(({ id }) => id === primaryOf({ entries }))
        .map((agent) => [clients.missingOn(agent).length === 0, 'confirmed writes are lost'] as const),
      ...clients.broken.map((sentence) => [false, sentence] as const),
    ];
    return rules.filter(([holds]) => !holds).map(([, sentence]) => sentence);
  }
}

export function leaderOf({ entries }: Pick<Snapshot, 'entries'>): NodeId | undefined {
  const text = entries[keyOf('leader')]?.value;
  return text === undefined ? undefined : (JSON.parse(text) as { readonly node: NodeId }).node;
}

function databaseOf({ entries }: Pick<Snapshot, 'entries'>): DatabaseDecision | undefined {
  const text = entries[keyOf('database')]?.value;
  return text === undefined ? undefined : DatabaseDecision.parse(JSON.parse(text));
}

export function primaryOf(snapshot: Pick<Snapshot, 'entries'>): NodeId | undefined {
  return databaseOf(snapshot)?.primary;
}

function rolesIn(entries: Snapshot['entries'], node: NodeId): readonly RoleName[] {
  const text = entries[keyOf('assignments', node)]?.value;
  return text === undefined ? [] : (JSON.parse(text) as { readonly roles: readonly RoleName[] }).roles;
}

function positionOfEntries({ entries, revision }: Snapshot): StorePosition {
  const valueOf = (kind: 'cluster' | 'voters'): Record<string, number> =>
    JSON.parse(entries[keyOf(kind)]?.value ?? '{}') as Record<string, number>;
  const generation = (valueOf('cluster')['generation'] ?? 0) + (valueOf('voters')['recovered'] ?? 0);
  return { generation, revision };
}

function isSame(one: Snapshot['entries'], other: Snapshot['entries']): boolean {
  const keys = Object.keys(one);
  const isEqual = (key: string): boolean =>
    one[key]?.modRevision === other[key]?.modRevision && one[key]?.value === other[key]?.value;
  return keys.length === Object.keys(other).length && keys.every(isEqual);
}
