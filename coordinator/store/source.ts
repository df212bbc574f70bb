import type { NewEvent } from '../../roles/model/event.ts';
import type { NodeId, NodeRecord } from '../../roles/model/node.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Decisions, Files, Snapshot } from '../../roles/model/ports.ts';
import type { OwnStoreFault } from '../../roles/model/voters.ts';
import type { Certificates, PeerApi, PeerPlace } from '../protocol/peer-client.ts';
import { type DecisionSet, decode } from './codec.ts';
import { voterOutdated } from './errors.ts';
import { Follower } from './follower.ts';
import { LaterStores } from './later-stores.ts';
import type { StoreMembers } from './members.ts';
import { isLater, Mirror } from './mirror.ts';
import type { OwnStore } from './own-store.ts';
import { names } from './pass-on.ts';
import {
  forNewStore,
  holdsDecisions,
  importSeed,
  isLaterPosition,
  positionOf,
  replaceDecisions,
  type StorePosition,
} from './seed.ts';

/** Whether new decisions can be made now, with an explanation. */
interface Reach {
  readonly writable: boolean;
  readonly sentence: string;
}

/** The decisions as this node knows them, and the access to their source. */
export interface DecisionSource {
  /** The store, on a voter that reaches it. Undefined on other nodes: they pass requests on to `voters`. */
  readonly store: () => Decisions | undefined;
  readonly known: () => DecisionSet | undefined;
  readonly snapshot: () => Snapshot;
  readonly reach: () => Reach;
  /** Whether the store answered the last request. A node that is not a voter asks through a voter. */
  readonly answers: () => boolean;
  /** Reads the store now. */
  readonly refresh: () => Promise<void>;
  /** Called when another node reports its decisions. They are fetched if they are later than the known ones. */
  readonly heardOf: (node: NodeId, at: StorePosition) => void;
  /** Why this voter has to join the store again. Undefined if it does not. */
  readonly ownFault: () => OwnStoreFault | undefined;
  readonly onChange: (listener: () => void) => () => void;
  /** The members of the store, on a voter that reaches it. */
  readonly members: () => StoreMembers | undefined;
  /** The other voters that this node knows. Those that are silent come last. */
  readonly voters: () => readonly PeerPlace[];
  /** The APIs of the other nodes. */
  readonly peers: Pick<PeerApi, 'ask' | 'stream' | 'lines'>;
  /** Loads renewed certificates from disk. */
  readonly reload: () => Promise<void>;
  /** Follows the store until the signal aborts. */
  readonly run: (signal: AbortSignal) => Promise<void>;
  /** Closes the connections to the store. */
  readonly close: () => void;
}

/** The sources of decisions. */
interface Ways {
  readonly own: OwnStore;
  readonly peers: Pick<PeerApi, 'ask' | 'stream' | 'lines' | 'close'>;
}

export interface DecisionParts {
  readonly files: Files;
  readonly clock: Clock;
  /** Reports an event to the operator. */
  readonly tell: (event: NewEvent) => Promise<void>;
  /** Reports a problem of a subject. The same problem is passed again and again, and must be recorded only once. */
  readonly report: (problem: NewEvent, subject: string) => Promise<void>;
  readonly self: NodeId;
  readonly certificates: () => Promise<Certificates>;
  /** Opens the connections to the store. They ask for the current certificates for every request. */
  readonly ways: (certificates: () => Certificates) => Ways;
  /** Selects the nodes that keep the store. */
  readonly votersOf: (known: DecisionSet) => readonly NodeRecord[];
  /** Whether the agent of a node does not answer, as far as this node knows. */
  readonly isSilent: (node: NodeId) => boolean;
  /** Called when another node refuses this one because it is not a member. */
  readonly onRefused: (by: PeerPlace) => void;
  /**
   * Why a copy from a node that is not a voter must not be used, or undefined if it may be. `authority`: the certificate
   * of the cluster's authority, as PEM.
   */
  readonly copyDoubt: (copy: Snapshot, authority: string) => string | undefined;
}

/** A start with a long log on a slow disk takes less than a minute. */
const brokenAfterMs = 10 * 60_000;

/** A paused leader of etcd learns within a heartbeat (0.2 s) that it was replaced. */
const staleReadMs = 400;

const nothing: Snapshot = { revision: 0, entries: {} };

/** Opens the copy on disk and the connections to the store: etcd on this machine, or the voters. */
export async function openDecisions(parts: DecisionParts): Promise<DecisionSource> {
  const { files, clock, tell, self } = parts;
  let certificates = await parts.certificates();
  const { own, peers } = parts.ways(() => certificates);
  const nodes = (): readonly NodeRecord[] => mirror.known()?.nodes ?? [];
  const voters = (): readonly NodeRecord[] => {
    const known = mirror.known();
    return known === undefined ? [] : parts.votersOf(known);
  };
  const otherVoters = (): readonly NodeRecord[] => {
    const others = voters().filter(({ id }) => id !== self);
    return others.toSorted((a, b) => Number(parts.isSilent(a.id)) - Number(parts.isSilent(b.id)));
  };
  // A node that knows no other node is the first one. Only the first node has the key of the authority on its disk.
  // Without this check, a node with a damaged copy of the decisions would treat itself as the first node.
  const isFirst = (await files.inspect(paths.authorityKey)) !== undefined;
  const isVoter = (): boolean => (nodes().length === 0 ? isFirst : voters().some(({ id }) => id === self));
  // True while this voter's own etcd is silent and another voter answers.
  let relies = false;
  const keeps = (): boolean => isVoter() && !relies;
  const isOutdated = (found: Snapshot): boolean => {
    const known = mirror.snapshot();
    return known !== undefined && isLater(known, found);
  };
  const readOthers = async (): Promise<Snapshot> => {
    const [found, known] = [await follower.read(), mirror.snapshot()];
    if (known === undefined || !isOutdated(found)) return found;
    // The copy of one voter may be older than that of another. But a single voter has lost decisions.
    if (voters().length > 1) return known;
    throw voterOutdated(names(otherVoters()));
  };
  let ownFault: OwnStoreFault | undefined;
  let silentSinceMs: number | undefined;
  // If etcd keeps answering with older decisions than before, its disk comes from a backup. Alone it would still
  // accept changes, and the cluster would have two stores. The others have to confirm it: after a restore of all
  // machines, only the copy of this node is later.
  const laterThanOwn = async (found: Snapshot, prefix: string): Promise<Snapshot | undefined> => {
    if (otherVoters().length === 0 || !isOutdated(found)) return undefined;
    const theirs = await follower.read().catch(() => undefined);
    return theirs !== undefined && isLater(theirs, await own.decisions.read(prefix)) ? theirs : undefined;
  };
  // Debian's etcd can answer with old decisions just after its machine was paused (etcd issue 20418). So it is asked again if
  // its answer would take decisions back, or would let a database primary open after a silence.
  const readChecked = async (prefix: string): Promise<Snapshot> => {
    const found = await own.decisions.read(prefix);
    if (otherVoters().length === 0 || !holdsDecisions(found) || ownFault !== undefined) return found;
    const opens = !mirror.reach().answered && decode(found).database?.primary === self;
    if (!opens && !isOutdated(found)) return found;
    await clock.sleep(staleReadMs);
    return own.decisions.read(prefix);
  };
  // A single voter cannot ask another one. The decisions that it lost come from the copies of the other nodes.
  const readOwn = async (prefix: string): Promise<Snapshot> => {
    const [found, known] = [await readChecked(prefix), mirror.snapshot()];
    const hasLost = known !== undefined && otherVoters().length === 0 && isOutdated(found);
    if (!hasLost || !holdsDecisions(found)) return found;
    if (await replaceDecisions(own.decisions, found, forNewStore(known, self))) {
      const sentence =
        'the store had older decisions than the cluster, as after a restore from a backup; the latest ones were written to it';
      await tell({ kind: 'healed', id: 'decisions.store-updated', sentence });
    }
    return own.decisions.read(prefix);
  };
  const read = async (prefix: string): Promise<Snapshot> => {
    if (!isVoter()) {
      [ownFault, silentSinceMs] = [undefined, undefined];
      return readOthers();
    }
    try {
      const found = await readOwn(prefix);
      const later = await laterThanOwn(found, prefix);
      ownFault = later === undefined ? undefined : 'outdated';
      silentSinceMs = undefined;
      relies = later !== undefined;
      return later ?? found;
    } catch (error) {
      if (otherVoters().length === 0) throw error;
      const found = await readOthers().catch(() => undefined);
      relies = found !== undefined;
      // If the others are silent too, the time starts again: this log may be needed.
      silentSinceMs = relies ? (silentSinceMs ?? clock.monotonicMs()) : undefined;
      if (found === undefined) throw error;
      if (clock.monotonicMs() - (silentSinceMs ?? 0) >= brokenAfterMs) ownFault ??= 'silent';
      return found;
    }
  };
  const follower = new Follower({
    api: peers,
    voters: otherVoters,
    others: () => nodes().filter(({ id }) => id !== self),
    place: (node) => nodes().find(({ id }) => id === node),
    onCopy: (copy) => mirror.offer(copy),
    onRefused: parts.onRefused,
    isOutdated,
    doubtOf: (copy) => parts.copyDoubt(copy, certificates.authority),
    onDoubt: ({ id, name }, why) => {
      const sentence = `the decisions that ${name} sent are ignored: ${why}`;
      void parts.report({ kind: 'error', id: 'decisions.copy-refused', sentence }, id);
    },
  });
  const mirror = new Mirror({
    decisions: {
      read,
      watch: (prefix, onHint, signal) => (keeps() ? own.decisions : follower).watch(prefix, onHint, signal),
    },
    files,
    clock,
    path: paths.decisions,
    // Where other voters exist, only they can give this node the decisions.
    whenEmpty: async (known) => {
      if (keeps() && otherVoters().length === 0) await fillEmpty(own, known, self, tell);
    },
    onError: (error) => {
      const sentence = `${error.message}: ${error.why}`;
      tell({ kind: 'error', id: 'decisions.copy-failed', sentence, code: error.code }).catch(() => undefined);
    },
  });
  // All other decisions remain valid.
  mirror.subscribe(({ malformed }) => {
    for (const { key, why } of malformed) {
      const sentence = `the decision ${key} is not valid and is ignored: ${why.replaceAll('\n', ' ')}`;
      void parts.report({ kind: 'error', id: 'decisions.malformed', sentence }, key);
    }
  });
  await mirror.load();
  const laterStores = new LaterStores(clock, () => positionOf(mirror.known() ?? nothing));
  let catching = false;
  return {
    store: () => (keeps() ? own.decisions : undefined),
    members: () => (keeps() ? own.members : undefined),
    known: () => mirror.known(),
    snapshot: () => mirror.snapshot() ?? nothing,
    reach: () => reachOf(mirror, keeps() ? own.writeTrouble() : ''),
    answers: () => mirror.reach().answered && !laterStores.areReported(),
    refresh: () => mirror.refresh(),
    heardOf: (node, at) => {
      if (!isBehind(mirror, at)) return;
      laterStores.heard(node, at);
      if (catching) return;
      catching = true;
      const isAlone = keeps() && otherVoters().length === 0;
      void catchUp({ mirror, follower, isVoter: keeps(), isAlone }, node, at).finally(() => {
        catching = false;
      });
    },
    ownFault: () => ownFault,
    onChange: (listener) => mirror.subscribe(listener),
    voters: otherVoters,
    peers,
    reload: async () => {
      certificates = await parts.certificates();
    },
    run: (signal) => mirror.run(signal),
    close: () => {
      own.close();
      peers.close();
    },
  };
}

async function fillEmpty(
  { decisions }: OwnStore,
  known: Snapshot,
  self: NodeId,
  tell: DecisionParts['tell'],
): Promise<void> {
  // The decisions of `muster init` and `muster recover` were in no store before.
  if (!(await importSeed(decisions, known.revision === 0 ? known : forNewStore(known, self)))) return;
  const sentence = 'the store was empty; the last known decisions were written to it';
  await tell({ kind: 'info', id: 'decisions.store-filled', sentence });
}

/** Whether another node has later decisions than this one. */
function isBehind(mirror: Mirror, at: StorePosition): boolean {
  return isLaterPosition(at, positionOf(mirror.known() ?? nothing));
}

/**
 * Reads the store. If it is silent, takes the later decisions of any node. If it answers and is still behind, there are
 * two stores, and only the copy of a node that reaches a store itself counts. But a single voter (`isAlone`) takes any
 * later copy: it has lost decisions.
 */
async function catchUp(
  {
    mirror,
    follower,
    isVoter,
    isAlone,
  }: { mirror: Mirror; follower: Follower; isVoter: boolean; isAlone: boolean },
  node: NodeId,
  at: StorePosition,
): Promise<void> {
  await mirror.refresh();
  if (!isBehind(mirror, at)) return;
  const { answered } = mirror.reach();
  const any = isAlone ? answered : !isVoter && !answered;
  await follower.takeFrom(node, any ? 'any copy' : 'the copy of a store');
  if (isAlone || (!any && !isBehind(mirror, at))) await mirror.refresh();
}

function reachOf(mirror: Mirror, writeTrouble: string): Reach {
  const { answered, since, why } = mirror.reach();
  if (!answered) {
    const sentence = `decisions cannot be changed: the store has not answered since ${since.toISOString()} (${why})`;
    return { writable: false, sentence };
  }
  if (writeTrouble !== '') {
    return {
      writable: false,
      sentence: `decisions cannot be changed: the store does not accept writes (${writeTrouble})`,
    };
  }
  return { writable: true, sentence: 'the store of decisions answers' };
}
