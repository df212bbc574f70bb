import { isDeepStrictEqual } from 'node:util';
import { asMusterError, type MusterError } from '../../roles/model/errors.ts';
import type { Clock, Decisions, Entry, Files, Snapshot } from '../../roles/model/ports.ts';
import { type DecisionSet, decode } from './codec.ts';
import { decisionsPrefix } from './keys.ts';
import { holdsDecisions, isLaterPosition, positionOf } from './seed.ts';
import { loadSnapshot, saveSnapshot } from './snapshot-file.ts';
import { WakeableSleep } from './wakeable-sleep.ts';

export interface MirrorParts {
  readonly decisions: Pick<Decisions, 'read' | 'watch'>;
  readonly files: Files;
  readonly clock: Clock;
  /** The file that keeps the last known decisions. */
  readonly path: string;
  /**
   * Called when the store answers but is empty, although there were decisions before. Gets the last known decisions
   * for an import.
   */
  readonly whenEmpty: (known: Snapshot) => Promise<unknown>;
  /** Called for errors other than an unreachable store: the disk refuses a write, or a file is damaged. */
  readonly onError: (error: MusterError) => void;
}

/** Whether the store of decisions answered the last request. */
export interface Reach {
  readonly answered: boolean;
  /** Since when the store has answered, or has been silent. */
  readonly since: Date;
  /** Why there was no answer. Empty if there was one. */
  readonly why: string;
}

/** All decisions are read again at least this often, because a hint can be lost and a watch can fail unnoticed. */
const relistMs = 30_000;
/** The pause while the store is silent. It is shorter: the store is on this machine and is usually just starting. */
const retryMs = 1_000;
/** The pause between a broken watch and the next one. It protects a store that refuses watches. */
const rewatchMs = 1_000;

/**
 * The last known decisions. They are loaded from disk at the start, so that a node works without the store. They
 * follow the store while it answers. The mirror makes no decisions.
 */
export class Mirror {
  readonly #parts: MirrorParts;
  readonly #nudge: WakeableSleep;
  readonly #listeners = new Set<(known: DecisionSet) => void>();
  #snapshot: Snapshot | undefined;
  #known: DecisionSet | undefined;
  #reach: Reach;
  #refreshing: Promise<void> = Promise.resolve();
  #changing: Promise<void> = Promise.resolve();

  constructor(parts: MirrorParts) {
    this.#parts = parts;
    this.#nudge = new WakeableSleep(parts.clock);
    this.#reach = { answered: false, since: parts.clock.now(), why: 'it has not been asked yet' };
  }

  /** The last known decisions. Undefined until there are any. */
  known(): DecisionSet | undefined {
    return this.#known;
  }

  /** The last known decisions as they are stored. */
  snapshot(): Snapshot | undefined {
    return this.#snapshot;
  }

  reach(): Reach {
    return this.#reach;
  }

  /** Calls the listener after every change. The returned function ends the subscription. */
  subscribe(listener: (known: DecisionSet) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Loads the last known decisions from disk. A damaged file is reported and then ignored. */
  async load(): Promise<void> {
    try {
      const kept = await loadSnapshot(this.#parts.files, this.#parts.path);
      if (kept !== undefined) this.#take(kept);
    } catch (error) {
      this.#parts.onError(asMusterError(error));
    }
  }

  /** Takes the copy of another node if it is newer. Used while the store itself is silent. */
  async offer(received: Snapshot): Promise<void> {
    const copy = this.#keepUnchanged(received);
    if (!holdsDecisions(copy)) return;
    await this.#inTurn(async () => {
      if (!isLater(copy, this.#snapshot)) return;
      await this.#save(copy);
      this.#take(copy);
    });
  }

  /** One change at a time. Otherwise older decisions could replace later ones while these are being saved. */
  #inTurn(change: () => Promise<void>): Promise<void> {
    const changed = this.#changing.then(change);
    this.#changing = changed.catch(() => undefined);
    return changed;
  }

  /** Reads the store now. Never rejects; `reach` tells the result. Overlapping calls run one after another. */
  refresh(): Promise<void> {
    this.#refreshing = this.#refreshing.then(() => this.#refreshOnce());
    return this.#refreshing;
  }

  /** Follows the store until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#follow(signal), this.#listen(signal)]);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.refresh();
      await this.#nudge.wait(this.#reach.answered ? relistMs : retryMs, signal);
    }
  }

  async #listen(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#parts.decisions.watch(decisionsPrefix, () => this.#nudge.give(), signal);
      // The cause does not matter: the next read shows at once whether the store is gone.
      this.#nudge.give();
      await this.#parts.clock.sleep(rewatchMs, signal);
    }
  }

  async #refreshOnce(): Promise<void> {
    try {
      const before = this.#snapshot;
      const found = await this.#read();
      await this.#inTurn(async () => {
        // The copy of another node may have overtaken a slow answer of the store.
        const isOvertaken =
          found !== undefined && this.#snapshot !== before && !isLater(found, this.#snapshot);
        const isNew = found !== undefined && !isOvertaken && !isSame(found, this.#snapshot);
        if (isNew) await this.#save(found);
        // Both steps happen without a pause between them. Code that sees that the store answers must not use outdated
        // decisions: a former primary that has just come back would open its database.
        this.#setReach(true, '');
        if (isNew) this.#take(found);
      });
    } catch (error) {
      const { code, why, message } = asMusterError(error);
      this.#setReach(false, code === 'store-unreachable' ? why : `${message}: ${why}`);
    }
  }

  /** Reads the store. Undefined if it is empty. An empty store never replaces known decisions. */
  async #read(): Promise<Snapshot | undefined> {
    const { decisions, whenEmpty } = this.#parts;
    const found = this.#keepUnchanged(await decisions.read(decisionsPrefix));
    if (holdsDecisions(found)) return found;
    if (this.#snapshot === undefined) return undefined;
    await whenEmpty(this.#snapshot);
    const again = await decisions.read(decisionsPrefix);
    return holdsDecisions(again) ? again : undefined;
  }

  /** Replaces the entries that have not changed by the known ones, so that their values are not parsed again. */
  #keepUnchanged({ revision, entries }: Snapshot): Snapshot {
    const keep = ([key, entry]: [string, Entry]): [string, Entry] => {
      const known = this.#snapshot?.entries[key];
      return [key, known !== undefined && isDeepStrictEqual(known, entry) ? known : entry];
    };
    return { revision, entries: Object.fromEntries(Object.entries(entries).map(keep)) };
  }

  async #save(found: Snapshot): Promise<void> {
    try {
      await saveSnapshot(this.#parts.files, this.#parts.path, found);
    } catch (error) {
      this.#parts.onError(asMusterError(error));
    }
  }

  #take(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    const known = decode(snapshot);
    this.#known = known;
    for (const listener of this.#listeners) listener(known);
  }

  #setReach(answered: boolean, why: string): void {
    const since = answered === this.#reach.answered ? this.#reach.since : this.#parts.clock.now();
    this.#reach = { answered, since, why };
  }
}

function isSame(found: Snapshot, known: Snapshot | undefined): boolean {
  return known !== undefined && isDeepStrictEqual(positionOf(decode(found)), positionOf(decode(known)));
}

/** Whether a copy is later than the known decisions. */
export function isLater(copy: Snapshot, known: Snapshot | undefined): boolean {
  return known === undefined || isLaterPosition(positionOf(decode(copy)), positionOf(decode(known)));
}
