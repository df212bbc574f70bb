import { Alerts, alertPeriodMs } from '../../../agent/alerts/alerts.ts';
import type { AlertMessage } from '../../../agent/alerts/message.ts';
import { statusReport } from '../../../agent/api/status.ts';
import { Failover } from '../../../agent/database/failover.ts';
import { Servers } from '../../../agent/database/servers.ts';
import { startLeader } from '../../../agent/leader/leader-loop.ts';
import type { Finding } from '../../../agent/membership/detector-rules.ts';
import type { Membership } from '../../../agent/membership/membership-parts.ts';
import { OwnFacts } from '../../../agent/membership/own-facts.ts';
import { type Journal, openJournal } from '../../../agent/runtime/journal.ts';
import { Problems } from '../../../agent/runtime/problems.ts';
import { viewSource } from '../../../agent/view.ts';
import { lostNodes, silenceIn } from '../../../coordinator/decide/lost-nodes.ts';
import type { StatusReport } from '../../../coordinator/protocol/cluster.ts';
import { type DecisionSource, openDecisions } from '../../../coordinator/store/source.ts';
import type { Facts } from '../../../roles/model/facts.ts';
import type { NodeId, NodeRecord } from '../../../roles/model/node.ts';
import { paths } from '../../../roles/model/paths.ts';
import { selfOf, type Verdict, type View } from '../../../roles/model/view.ts';
import { voterRecords } from '../../../roles/node/standing.ts';
import { FakeFiles } from '../fake-files.ts';
import { PausableClock } from '../pausable-clock.ts';
import { smallHardware } from '../sketches.ts';
import { ClientFaults, EtcdClient } from './etcd-client.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import type { EtcdStores } from './etcd-stores.ts';
import { type DoneWrite, SimDatabase } from './sim-database.ts';
import { isSignedCopy, type ServedApi, SimPeers, type SimPeersParts } from './sim-peers.ts';
import { SimServices } from './sim-services.ts';

/** How often the roles check their machine. */
const workMs = 2_000;

/** The part of the simulation that all nodes share. */
export interface AgentWorld {
  readonly clusterId: string;
  readonly stores: EtcdStores;
  readonly apiOf: (asker: NodeId) => SimPeersParts['apiOf'];
  /** Called after each change of a node's decisions or services. */
  readonly onEvent: (agent: SimAgent) => void;
  /** Called when a client of a database is told that its write is done. */
  readonly onDone: (write: DoneWrite) => void;
  /** Sends an alert. Returns whether the server outside the cluster accepted it. */
  readonly onAlert: (agent: SimAgent, message: AlertMessage) => boolean;
  /** The server of another machine, if this one reaches it. */
  readonly databaseOf: (asker: NodeId, node: NodeId) => SimDatabase | undefined;
}

/** One run of an agent. */
interface Life {
  readonly stop: AbortController;
  readonly journal: Journal;
  readonly source: DecisionSource;
  readonly facts: OwnFacts;
  readonly view: () => View | undefined;
  readonly mover: Failover;
  readonly api: ServedApi;
  readonly clock: PausableClock;
}

/**
 * A node with the real leader, the real copy of the decisions and the real move of the database. Its network, its services,
 * its etcd and the detection of failures are simulated.
 */
export class SimAgent {
  readonly record: NodeRecord;
  readonly files = new FakeFiles();
  readonly services: SimServices;
  /** The events of all its lives. */
  readonly events: string[] = [];
  life: Life | undefined;
  powered = false;
  paused = false;
  /** When its last pause ended. */
  resumedMs = Number.NEGATIVE_INFINITY;
  /** What it knows about the other nodes. */
  findings: Readonly<Record<NodeId, Finding>> = {};
  factsOfOthers: Readonly<Record<NodeId, Facts>> = {};
  /** The faults between the agent and its etcd. */
  readonly etcdFaults = new ClientFaults();
  readonly #world: AgentWorld;
  #skewMs = 0;
  #resumed = Promise.withResolvers<void>();
  #news: (() => void)[] = [];

  constructor(record: NodeRecord, world: AgentWorld) {
    this.record = record;
    this.#world = world;
    const database = new SimDatabase(record.id, world.onDone);
    this.services = new SimServices(record.id, () => this.#etcd, database);
  }

  get id(): NodeId {
    return this.record.id;
  }

  get #etcd(): EtcdCluster {
    return this.#world.stores.of(this.id);
  }

  /** Whether the agent runs and is not paused. */
  get works(): boolean {
    return this.life !== undefined && !this.paused;
  }

  /** Whether the services of the machine answer. They do so without the agent. */
  get serves(): boolean {
    return this.powered && !this.#etcd.process(this.id).paused;
  }

  get view(): View | undefined {
    return this.life?.view();
  }

  /** Starts the agent, and the machine if it is off. */
  async start(): Promise<void> {
    if (this.life !== undefined) return;
    if (!this.powered) this.services.boot();
    this.powered = true;
    const { id, files } = this;
    const { clusterId, apiOf } = this.#world;
    const etcd = this.#etcd;
    const stop = new AbortController();
    const isOver = (): boolean => !this.powered || (stop.signal.aborted && this.life?.stop !== stop);
    const clock = new PausableClock(
      etcd.clock,
      () => this.paused || isOver(),
      // What runs on a machine without power never continues.
      () => (isOver() ? new Promise(() => undefined) : this.#resumed.promise),
    );
    clock.skewMs = this.#skewMs;
    const journal = await openJournal(files, clock, paths.journal);
    journal.listen((event) => void this.events.push(event.id));
    const problems = new Problems(journal);
    const client = new EtcdClient(() => this.#etcd, id, clock, this.etcdFaults);
    const peers = new SimPeers({ self: id, clock, apiOf: apiOf(id) });
    const source = await openDecisions({
      files,
      clock,
      tell: (event) => journal.tell(event),
      report: (problem, subject) => problems.report(problem, { subject }),
      self: id,
      certificates: async () => ({ certificate: '', key: '', authority: '' }),
      ways: () => ({ own: client, peers }),
      votersOf: voterRecords,
      isSilent: (node) => (this.findings[node] ?? 'alive') !== 'alive',
      onRefused: () => undefined,
      copyDoubt: (copy) => (isSignedCopy(copy) ? undefined : 'no voter has signed them'),
    });
    const facts = new OwnFacts(id, { ...smallHardware, address: this.record.address });
    facts.setVersions({ 'mariadb-server': '10.11' });
    const membership = (): Pick<Membership, 'facts' | 'verdicts' | 'findings'> => ({
      facts: () => this.factsOfOthers,
      findings: () => this.findings,
      verdicts: () => this.#verdicts(source),
    });
    const view = viewSource({
      config: { clusterId, nodeId: id, name: this.record.name, address: this.record.address },
      source,
      facts,
      membership,
      removed: () => false,
      duplicate: () => undefined,
      journal,
    });
    const localServer = this.services.database.localServer(view, () => source.refresh(), clock);
    const servers = new Servers({ self: id, view, peers, localServer });
    const mover = new Failover({ clock, journal, source, view, servers });
    source.onChange(() => this.#world.onEvent(this));
    const leader = startLeader({
      clock,
      random: etcd.random,
      signal: stop.signal,
      journal,
      source,
      view,
      self: id,
      onFacts: (listener) => void this.#news.push(listener),
      membership,
      resumeMove: () => mover.resume(),
      keepSecrets: async () => undefined,
    });
    const hears = (): readonly NodeId[] =>
      Object.keys(this.findings).filter((node) => this.findings[node] === 'alive');
    const api = {
      source,
      hears,
      look: () => localServer.look(),
      turn: (epoch: number) => localServer.turn(epoch),
    };
    this.life = { stop, journal, source, facts, view, mover, api, clock };
    const alerts = new Alerts({
      clock,
      files,
      journal,
      view,
      status: (now) => statusIn(now, source, clock.now()),
      deliver: async (_, message) => {
        const accepted = !isOver() && this.#world.onAlert(this, message);
        return [accepted ? { way: 'webhook' } : { way: 'webhook', trouble: 'there is no answer' }];
      },
      ping: async () => undefined,
    });
    void Promise.all([
      leader,
      source.run(stop.signal),
      this.#work(clock, stop.signal),
      this.#watch(alerts, clock, stop.signal),
    ]);
  }

  /** Sets the wall clock wrong by this time. */
  setClock(skewMs: number): void {
    this.#skewMs = skewMs;
    if (this.life !== undefined) this.life.clock.skewMs = skewMs;
  }

  /** Stops the agent. `power`: the machine loses power. */
  stop(how: 'agent' | 'power'): void {
    const { life } = this;
    if (how === 'power') {
      this.powered = false;
      this.services.halt();
      this.resume();
    }
    this.life = undefined;
    this.factsOfOthers = {};
    this.#news = [];
    this.#world.onEvent(this);
    life?.stop.abort();
  }

  /** Freezes the machine, or only its agent. */
  pause(what: 'machine' | 'agent' = 'machine'): void {
    this.paused = true;
    if (what === 'machine') this.#etcd.pause(this.id);
  }

  resume(): void {
    if (this.paused) this.resumedMs = this.#etcd.clock.monotonicMs();
    this.paused = false;
    this.#etcd.resume(this.id);
    this.#resumed.resolve();
    this.#resumed = Promise.withResolvers();
  }

  /** Replaces what it knows about the other nodes. */
  hear(findings: SimAgent['findings'], facts: SimAgent['factsOfOthers']): void {
    this.findings = findings;
    this.factsOfOthers = facts;
    for (const listener of this.#news) listener();
  }

  async #work(clock: PausableClock, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const { view, life } = this;
      if (view !== undefined && life !== undefined) {
        await this.#keepDatabase(view, life.api);
        this.services.work(view, life.facts, clock.monotonicMs());
        this.#world.onEvent(this);
      }
      await clock.sleep(workMs, signal);
    }
  }

  async #watch(alerts: Alerts, clock: PausableClock, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const details = await alerts.run();
      this.life?.facts.setWatched('node', details);
      await clock.sleep(alertPeriodMs, signal);
    }
  }

  /** One cycle of the role. A step that fails is tried again in the next one. */
  async #keepDatabase(view: View, { turn }: ServedApi): Promise<void> {
    const { database } = view;
    if (database === undefined || !selfOf(view).roles.includes('db')) return;
    this.life?.facts.setWatched('db', this.services.database.fence(view), 'fence');
    this.services.database.work(view, this.#world.databaseOf(this.id, database.primary));
    await turn(database.epoch).catch(() => undefined);
  }

  #verdicts(source: DecisionSource): Readonly<Record<NodeId, Verdict>> {
    const { nodes = [], deaths = {} } = source.known() ?? {};
    const others = nodes.filter(({ id }) => id !== this.id);
    return Object.fromEntries(
      others.map(({ id }) => [id, id in deaths ? 'dead' : (this.findings[id] ?? 'alive')]),
    );
  }
}

/** The report of `muster status`. */
function statusIn(view: View, source: DecisionSource, now: Date): StatusReport {
  const known = source.known();
  return statusReport(view, {
    version: '0.1.0',
    decisions: { ...source.reach(), revision: known?.revision ?? 0 },
    now,
    lost: lostNodes(view, known?.deaths ?? {}, silenceIn(view), now),
  });
}
