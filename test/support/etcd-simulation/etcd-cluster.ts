import type { NodeId } from '../../../roles/model/node.ts';
import type { Clock, Random, Snapshot } from '../../../roles/model/ports.ts';
import { emptyStore, type StoreState, transacted, withoutLease } from './store-state.ts';

/** etcd looks for ended leases twice a second. Elections are checked in the same interval. */
const tickMs = 500;
/** `--election-timeout` in roles/node/service.ts. A member waits once or twice this time before it stands for election. */
const electionMs = 2_000;
/** etcd raises the duration of shorter leases to 1.5 elections. */
const leastLeaseMs = 3_000;
/** The time in which a new member gets all decisions. */
const copyMs = 2_000;
/** How long a former leader that was paused answers reads with its old state: etcd issue 20418, in Debian's versions. */
const staleMs = 100;

/** etcd on one machine. */
export interface EtcdProcess {
  readonly node: NodeId;
  runs: boolean;
  paused: boolean;
  /** True if its log cannot be used. It ends soon after each start. */
  panics: boolean;
  /** Its log. Undefined if the disk has none. `applied`: the last entry of the log that this member knows. */
  log: { readonly member: string; applied: number } | undefined;
  /** Since when etcd's leader has reached it. */
  reachedSinceMs: number | undefined;
  /** Since when it has run without reaching etcd's leader. */
  aloneSinceMs: number | undefined;
  /** Until when it answers reads with its old state. */
  staleUntilMs: number;
  readonly watchers: Set<Watcher>;
}

interface Watcher {
  readonly prefix: string;
  readonly hint: () => void;
  readonly end: () => void;
}

/**
 * An etcd cluster with a fake clock. It keeps one log of committed entries. Each member knows the log up to some entry.
 * Entries are committed only while a leader reaches the majority of the voters. After the loss of its leader, the cluster
 * accepts no writes for 2 to 4 s.
 */
export class EtcdCluster {
  readonly clock: Clock;
  readonly random: Random;
  /** The state after each committed entry. */
  readonly states: StoreState[] = [];
  leader: NodeId | undefined;
  /** Called after each committed entry. `author`: the node whose request it was. */
  onCommit: (after: StoreState, before: StoreState, author: NodeId | undefined) => void = () => undefined;
  readonly #passes: (a: NodeId, b: NodeId) => boolean;
  readonly #processes = new Map<NodeId, EtcdProcess>();
  readonly #leaseEndsMs = new Map<string, number>();
  #electionDueMs: number | undefined;
  #leaderLostMs: number | undefined;

  /** `passes`: whether packets pass between two machines in both directions. */
  constructor(clock: Clock, random: Random, passes: (a: NodeId, b: NodeId) => boolean = () => true) {
    this.clock = clock;
    this.random = random;
    this.#passes = passes;
  }

  /** Holds elections and ends leases until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.clock.sleep(tickMs, signal);
      this.#tick();
    }
  }

  get latest(): StoreState {
    return this.states.at(-1) ?? emptyStore([]);
  }

  process(node: NodeId): EtcdProcess {
    const known = this.#processes.get(node);
    if (known !== undefined) return known;
    const made: EtcdProcess = {
      node,
      runs: false,
      paused: false,
      panics: false,
      log: undefined,
      reachedSinceMs: undefined,
      aloneSinceMs: undefined,
      staleUntilMs: 0,
      watchers: new Set(),
    };
    this.#processes.set(node, made);
    return made;
  }

  /**
   * Starts etcd. `creates`: it may create a new store if it has no log. Returns false if it ends at once: a voter
   * without its log does not start, and a removed member neither.
   */
  start(node: NodeId, creates: boolean): boolean {
    const process = this.process(node);
    if (process.runs) return true;
    if (process.log === undefined && creates) this.#create(process);
    const own = this.latest.members.find((member) => member.node === node);
    if (process.log === undefined && own?.started === false) {
      process.log = { member: own.id, applied: -1 };
      process.reachedSinceMs = undefined;
    }
    if (process.log === undefined || process.log.member !== own?.id || process.panics) return false;
    process.runs = true;
    return true;
  }

  /** Creates a store with these voters and values. */
  found(nodes: readonly NodeId[], values: Readonly<Record<string, string>>): void {
    const members = nodes.map((node) => ({ id: `${node}-0`, node, learner: false, started: true }));
    const { state } = transacted(emptyStore(members), { conditions: [], put: values });
    this.states.push(state);
    for (const { node, id } of members)
      Object.assign(this.process(node), { runs: true, log: { member: id, applied: 0 } });
    [this.leader] = nodes;
  }

  /** A single voter starts with an empty store. */
  #create(process: EtcdProcess): void {
    const member = `${process.node}-${this.states.length}`;
    this.states.push(emptyStore([{ id: member, node: process.node, learner: false, started: true }]));
    process.log = { member, applied: this.states.length - 1 };
    this.leader = process.node;
  }

  stop(node: NodeId): void {
    const process = this.process(node);
    [process.runs, process.paused] = [false, false];
    process.reachedSinceMs = undefined;
    this.dropWatches(node);
  }

  pause(node: NodeId): void {
    this.process(node).paused = true;
  }

  resume(node: NodeId): void {
    const process = this.process(node);
    process.paused = false;
    const wasReplaced = this.leader !== node && process.log?.applied !== this.states.length - 1;
    if (wasReplaced) process.staleUntilMs = this.clock.monotonicMs() + staleMs;
  }

  /** The leader gives up. The members hold an election. One that is in progress begins again. */
  stepDown(): void {
    [this.leader, this.#electionDueMs] = [undefined, undefined];
  }

  /** Makes this voter the leader without an election. False if it does not have the whole log. */
  follow(node: NodeId): boolean {
    if (!this.reachesLeader(node) || this.process(node).log?.applied !== this.states.length - 1) return false;
    this.leader = node;
    for (const lease of Object.keys(this.latest.leases)) this.renew(lease);
    return true;
  }

  /** Whether all other voters work and have the whole log. */
  canLose(node: NodeId): boolean {
    const voters = this.#voters();
    const last = this.states.length - 1;
    const others = voters.filter((voter) => voter !== node && this.reachesLeader(voter));
    return (
      voters.length > 2 &&
      others.length === voters.length - 1 &&
      this.works() &&
      others.every((voter) => this.process(voter).log?.applied === last)
    );
  }

  /**
   * A machine gets an old disk back. The store of a single voter is then the old one. Any other member ends with a panic
   * at each start, because its log lacks entries that it once had.
   */
  restoreLog(node: NodeId, old: StoreState): void {
    this.stop(node);
    if (this.#voters().length === 1) this.states.push({ ...old, touched: Object.keys(this.latest.entries) });
    else this.process(node).panics = true;
  }

  /** The disk of a member loses the log. */
  loseLog(node: NodeId): void {
    this.stop(node);
    Object.assign(this.process(node), { log: undefined, panics: false });
  }

  /** Ends all watches at one member. */
  dropWatches(node: NodeId): void {
    for (const watcher of this.process(node).watchers) watcher.end();
  }

  /** Whether the leader reaches the majority of the voters. */
  works(): boolean {
    return this.leader !== undefined && this.#hasMajority(this.leader);
  }

  /** Whether a member reaches the present leader. */
  reachesLeader(node: NodeId): boolean {
    return this.leader !== undefined && this.#reach(node, this.leader);
  }

  /** Adds a committed entry to the log. `author`: the node whose request it was. */
  commit(state: StoreState, author?: NodeId): void {
    const before = this.latest;
    this.states.push(state);
    for (const lease of Object.keys(state.leases)) if (!(lease in before.leases)) this.renew(lease);
    this.onCommit(state, before, author);
    this.replicate();
  }

  /** Lets a lease begin again. */
  renew(lease: string): boolean {
    const seconds = this.latest.leases[lease];
    if (seconds === undefined) return false;
    this.#leaseEndsMs.set(lease, this.clock.monotonicMs() + Math.max(leastLeaseMs, seconds * 1_000));
    return true;
  }

  /** What a member answers to a read through the quorum. */
  read(node: NodeId): Snapshot {
    const { log, staleUntilMs } = this.process(node);
    const isStale = this.clock.monotonicMs() < staleUntilMs;
    return (isStale ? this.states[log?.applied ?? 0] : undefined) ?? this.latest;
  }

  /** Gives all committed entries to the members that the leader reaches. */
  replicate(): void {
    if (!this.works()) return;
    this.#noteStarted();
    const nowMs = this.clock.monotonicMs();
    const last = this.states.length - 1;
    for (const process of this.#processes.values()) {
      const { log, node } = process;
      if (log === undefined || !this.reachesLeader(node)) {
        process.reachedSinceMs = undefined;
        continue;
      }
      process.reachedSinceMs ??= nowMs;
      if (log.applied === last || (log.applied < 0 && nowMs - process.reachedSinceMs < copyMs)) continue;
      const touched = this.states.slice(log.applied + 1).flatMap((state) => state.touched);
      log.applied = last;
      for (const { prefix, hint } of process.watchers) {
        if (touched.some((key) => key.startsWith(prefix))) hint();
      }
      // A member that learns of its removal ends.
      if (!this.latest.members.some(({ id }) => id === log.member)) this.stop(node);
    }
  }

  /** A new member publishes its name when it has started. */
  #noteStarted(): void {
    const { members } = this.latest;
    const after = members.map((member) => {
      const { node, started } = member;
      return started || node === undefined || !this.reachesLeader(node)
        ? member
        : { ...member, started: true };
    });
    if (after.some((member, index) => member !== members[index]))
      this.states.push({ ...this.latest, members: after, touched: [] });
  }

  #tick(): void {
    const nowMs = this.clock.monotonicMs();
    if (this.#voters().every((node) => this.process(node).paused)) {
      // etcd's clock stands still while its machine is suspended.
      for (const [lease, endMs] of this.#leaseEndsMs) this.#leaseEndsMs.set(lease, endMs + tickMs);
      return;
    }
    if (this.works() && !this.#isDisrupted(nowMs)) {
      [this.#leaderLostMs, this.#electionDueMs] = [undefined, undefined];
      this.replicate();
      this.#endLeases(nowMs);
      return;
    }
    this.#leaderLostMs ??= nowMs;
    // Without its majority, a leader gives up after one timeout.
    if (nowMs - this.#leaderLostMs >= electionMs) this.leader = undefined;
    const able = this.#voters().filter((node) => this.#canWin(node));
    if (able.length === 0) {
      this.#electionDueMs = undefined;
      return;
    }
    this.#electionDueMs ??= nowMs + electionMs * (1 + this.random.next());
    if (nowMs < this.#electionDueMs) return;
    this.leader = able[Math.floor(this.random.next() * able.length)];
    // A new leader does not know how long the leases have run, so all begin again.
    for (const lease of Object.keys(this.latest.leases)) this.renew(lease);
    this.replicate();
  }

  /**
   * Whether a voter that was cut off has come back. It has stood for election meanwhile. In etcd 3.4, this forces the
   * others to hold an election.
   */
  #isDisrupted(nowMs: number): boolean {
    let disrupted = false;
    for (const process of this.#voters().map((node) => this.process(node))) {
      const { node, runs, paused, aloneSinceMs } = process;
      if (!runs || paused) process.aloneSinceMs = undefined;
      else if (!this.reachesLeader(node)) process.aloneSinceMs ??= nowMs;
      else {
        disrupted ||= aloneSinceMs !== undefined && nowMs - aloneSinceMs >= 2 * electionMs;
        process.aloneSinceMs = undefined;
      }
    }
    if (disrupted) this.leader = undefined;
    return disrupted;
  }

  /** Whether a majority can vote for a member: its log must not be shorter than theirs. */
  #canWin(node: NodeId): boolean {
    const known = (one: NodeId): number => this.process(one).log?.applied ?? -1;
    return this.#isMajority((other) => this.#reach(node, other) && known(other) <= known(node));
  }

  #endLeases(nowMs: number): void {
    for (const lease of Object.keys(this.latest.leases)) {
      const endMs = this.#leaseEndsMs.get(lease);
      if (endMs !== undefined && endMs <= nowMs) this.commit(withoutLease(this.latest, lease));
    }
  }

  #voters(): readonly NodeId[] {
    return this.latest.members.flatMap(({ node, learner }) => (learner || node === undefined ? [] : [node]));
  }

  #hasMajority(node: NodeId): boolean {
    return this.#voters().includes(node) && this.#isMajority((other) => this.#reach(node, other));
  }

  #isMajority(holds: (node: NodeId) => boolean): boolean {
    const voters = this.#voters();
    return 2 * voters.filter(holds).length > voters.length;
  }

  #reach(a: NodeId, b: NodeId): boolean {
    const [one, other] = [this.process(a), this.process(b)];
    return one.runs && other.runs && !one.paused && !other.paused && (a === b || this.#passes(a, b));
  }
}
