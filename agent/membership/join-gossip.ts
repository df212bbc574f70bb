import type { KeyObject } from 'node:crypto';
import { positionOf } from '../../coordinator/store/seed.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { anySignal } from '../../roles/model/any-signal.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Files, Random } from '../../roles/model/ports.ts';
import { readNetworkKey } from '../identity/network-key.ts';
import { type NodeConfig, readIdentity } from '../identity/node-files.ts';
import { authorityKeysOf } from '../identity/signatures.ts';
import { tombstoneRules } from '../identity/tombstone-rules.ts';
import type { Against } from '../identity/verify.ts';
import type { Journal } from '../runtime/journal.ts';
import { Problems } from '../runtime/problems.ts';
import { removalFollower } from './broadcast-removals.ts';
import { duplicateIdentityError, isRepeated } from './duplicate-identity.ts';
import { beginEpoch, raiseEpoch } from './epoch.ts';
import { startMembership } from './membership.ts';
import type { Membership } from './membership-parts.ts';
import type { Tombstone } from './messages.ts';
import type { OwnFacts } from './own-facts.ts';
import { PeerBook } from './peer-book.ts';
import { sealedTransport } from './sealed/transport.ts';
import { signerOf } from './signing.ts';
import { type KeyedMember, verifiedMembers } from './verified-members.ts';

export interface GossipParts {
  readonly files: Files;
  readonly clock: Clock;
  readonly random: Random;
  readonly journal: Journal;
  readonly config: NodeConfig;
  readonly source: DecisionSource;
  readonly facts: OwnFacts;
  readonly askServices: (node: NodeId) => Promise<boolean>;
  /** This node was removed from the cluster. */
  readonly onRemoved: (tombstone: Tombstone) => void;
  /** The address of another live machine with this node's identity, if this machine must stay passive. */
  readonly findOlderMachine: () => Promise<string | undefined>;
}

/** Pause between attempts to start, for example while DHCP has not assigned the address or the port is taken. */
const retryMs = 5_000;

/** Starts and restarts the membership. `membership()` is undefined until this node listens. */
export class Gossip {
  readonly #parts: GossipParts;
  #membership: Membership | undefined;
  readonly #problems: Problems;
  /** When the other nodes last reported a later epoch for this node than its current one. */
  #laterEpochMs: number | undefined;
  readonly #listeners = new Set<() => void>();
  /** The keys that verify admissions and removals. */
  #authority: readonly KeyObject[] = [];
  #follow: () => void = () => undefined;

  constructor(parts: GossipParts) {
    this.#parts = parts;
    this.#problems = new Problems(parts.journal);
  }

  membership(): Membership | undefined {
    return this.#membership;
  }

  /** Calls the listener whenever facts or verdicts may have changed. */
  onView(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Reads ca.crt again, after the authority of the cluster has changed. */
  async reload(): Promise<void> {
    this.#authority = authorityKeysOf((await this.#parts.files.read(paths.authority)) ?? '');
    this.#follow();
  }

  #viewChanged(): void {
    for (const listener of this.#listeners) listener();
  }

  /**
   * Joins the other nodes as soon as the decisions are known, and runs until the signal aborts. Throws `duplicate-identity`
   * if this machine is a duplicate and must stay passive.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#parts;
    await this.#decisionsKnown(signal);
    while (!signal.aborted) {
      const other = await this.#runOnce(signal).catch(async (error: unknown) => {
        await this.#report(error);
        await clock.sleep(retryMs, signal);
      });
      if (typeof other === 'string') throw duplicateIdentityError(other);
    }
  }

  /**
   * Runs the membership with one epoch. Ends when the signal aborts, or when other nodes report a later epoch for
   * this node. Returns the address of the other machine with this identity, if this machine must stay passive.
   */
  async #runOnce(signal: AbortSignal): Promise<string | undefined> {
    const over = new AbortController();
    const until = anySignal([signal, over.signal]);
    const { promise: laterEpoch, resolve } = Promise.withResolvers<number | undefined>();
    until.addEventListener('abort', () => resolve(undefined), { once: true });
    const membership = await this.#start(until, resolve);
    this.#membership = membership;
    const epoch = await laterEpoch;
    over.abort();
    await membership.ended;
    if (epoch === undefined) return undefined;
    const { files, journal, clock, findOlderMachine } = this.#parts;
    const nowMs = clock.monotonicMs();
    const other = isRepeated(this.#laterEpochMs, nowMs) ? await findOlderMachine() : undefined;
    this.#laterEpochMs = nowMs;
    if (other !== undefined) return other;
    const sentence = `gossip: other nodes have received a later epoch of this node (${String(epoch)}), because its disk or its clock was set back; gossip restarts with a higher epoch`;
    await journal.tell({ kind: 'error', id: 'gossip.later-epoch', sentence });
    await raiseEpoch({ files, path: paths.epoch }, epoch);
    return undefined;
  }

  async #decisionsKnown(signal: AbortSignal): Promise<void> {
    const { source } = this.#parts;
    const known = Promise.withResolvers<void>();
    const look = (): void => {
      if (signal.aborted || source.known()?.cluster !== undefined) known.resolve();
    };
    const stop = source.onChange(look);
    signal.addEventListener('abort', look);
    look();
    await known.promise;
    signal.removeEventListener('abort', look);
    stop();
  }

  async #start(signal: AbortSignal, onLaterEpoch: (epoch: number) => void): Promise<Membership> {
    const { files, clock, random, config, source, facts } = this.#parts;
    const identity = await readIdentity(files);
    const caPem = await files.read(paths.authority);
    if (identity === undefined || caPem === undefined) throw noKeys();
    const onError = (error: unknown): void => void this.#report(error);
    const book = new PeerBook({ files, path: paths.peers, onError });
    await book.load();
    const cluster = { id: config.clusterId, generation: source.known()?.cluster?.generation ?? 1 };
    const self = config.nodeId;
    const epoch = await beginEpoch({ files, clock, path: paths.epoch, onError });
    const { transport, seals } = await sealedTransport({
      cluster,
      self,
      epoch,
      keys: identity,
      book,
      address: config.address,
      networkKey: await readNetworkKey(files),
      onBroadcastError: onError,
    });
    this.#authority = authorityKeysOf(caPem);
    const against = (): Omit<Against, 'tombstones'> => ({ authority: this.#authority, cluster });
    const members = memberList(against, source, this.#problems);
    const admit = (): readonly KeyedMember[] => {
      const all = members();
      seals.setPeers(all);
      return all;
    };
    const membership = await startMembership(
      {
        ...this.#parts,
        transport,
        clock,
        random,
        book,
        self,
        cluster,
        epoch,
        sign: signerOf(identity.privateKeyPem),
        tombstones: tombstoneRules(
          against,
          (node) => source.known()?.nodes.find(({ id }) => id === node)?.admission?.record,
        ),
        ownFacts: facts,
        onView: () => this.#viewChanged(),
        onDecisionsAt: (node, at) => source.heardOf(node, at),
        onTombstone: (node, tombstone) => this.#removed(node, tombstone),
        onLaterEpoch,
      },
      admit(),
      signal,
    );
    const followRemovals = removalFollower(membership);
    const follow = (): void => {
      membership.setMembers(admit());
      const known = source.known();
      if (known === undefined) return;
      membership.setDecisions(positionOf(known));
      followRemovals(known);
    };
    const stop = source.onChange(follow);
    signal.addEventListener('abort', stop, { once: true });
    this.#follow = follow;
    follow();
    return membership;
  }

  #removed(node: NodeId, tombstone: Tombstone): void {
    const { config, source, onRemoved } = this.#parts;
    if (node === config.nodeId) onRemoved(tombstone);
    else void source.refresh();
  }

  async #report(error: unknown): Promise<void> {
    const why = error instanceof MusterError ? `: ${error.why}` : '';
    const sentence = `gossip: ${messageOf(error)}${why}`;
    await this.#problems.report({ kind: 'error', id: 'gossip.failed', sentence });
  }
}

/** The members according to the current decisions. Each refused node is reported once. */
function memberList(
  against: () => Omit<Against, 'tombstones'>,
  source: DecisionSource,
  problems: Problems,
): () => readonly KeyedMember[] {
  return () => {
    const known = source.known();
    if (known === undefined) return [];
    const { members, refused } = verifiedMembers(known, { ...against(), tombstones: known.tombstones });
    for (const sentence of refused) {
      void problems.report({ kind: 'error', id: 'gossip.node-refused', sentence }, { subject: sentence });
    }
    return members;
  };
}

function noKeys(): MusterError {
  return new MusterError('state-unreadable', {
    what: `keys of this node are missing in ${paths.state}`,
    why: `${paths.identity} or ${paths.authority} is missing`,
    next: './install.sh, which repairs the node or names the missing file',
  });
}
