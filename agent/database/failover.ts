import type { Change } from '../../coordinator/decide/change.ts';
import { strandedBy } from '../../coordinator/decide/database-ackers.ts';
import {
  beginMove,
  completeMove,
  giveUpMove,
  type MoveWish,
  noteClosed,
} from '../../coordinator/decide/database-failover.ts';
import { earlierAnswer, recordCommand } from '../../coordinator/decide/executed-commands.ts';
import { decode, epochAt } from '../../coordinator/store/codec.ts';
import { combined, untilCommitted } from '../../coordinator/store/compare-and-swap.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import type { CommandId } from '../../roles/model/command.ts';
import type { DatabaseView } from '../../roles/model/database.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { holdsAll, missingTransactions } from '../../roles/model/gtid.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Clock, Decisions, Snapshot } from '../../roles/model/ports.ts';
import { carriersOf, nameOf, type View } from '../../roles/model/view.ts';
import type { Journal } from '../runtime/journal.ts';
import { type Heir, latestOf, lossOf, pauseOf, positionOf } from './data-loss.ts';
import type { Servers } from './servers.ts';

export interface MoveParts {
  readonly clock: Clock;
  readonly journal: Pick<Journal, 'tell'>;
  readonly source: Pick<DecisionSource, 'store' | 'refresh' | 'snapshot'>;
  readonly view: () => View | undefined;
  readonly servers: Servers;
}

/**
 * Users wait during a move. If it is not finished after this time, it is given up, and the primary stays the same.
 */
const giveUpAfterMs = 10_000;

/** How long replicas that did not acknowledge writes may take to answer when the primary is lost. */
const othersMs = 1_000;

/** How often the new primary is asked for its position before a state is stored. An estimate: to store it costs a few questions. */
const mostLooks = 5;

/** The pause between two checks of a server that is not in the required state yet. */
const pauseMs = 50;

/**
 * Moves the primary through states that are recorded in the store. If a node is interrupted, the next one continues
 * from the recorded state. No server accepts writes during the move. If it is not certain which server may accept
 * them, none does.
 */
export class Failover {
  readonly #parts: MoveParts;
  #driving: Promise<string> | undefined;

  constructor(parts: MoveParts) {
    this.#parts = parts;
  }

  /** Moves the primary. Returns what was done. A dry run returns what the move would mean. Throws `not-allowed`. */
  async move(wish: MoveWish & { readonly dryRun: boolean; readonly command: CommandId }): Promise<string> {
    const { source, clock } = this.#parts;
    return untilCommitted(async () => {
      await source.refresh();
      const snapshot = source.snapshot();
      if (earlierAnswer(snapshot, wish.command) !== undefined) return this.#finished();
      const change = beginMove(this.#view(), snapshot, wish);
      const sentence = `${change.sentences.join('; ')}: ${await this.#outlook(change, wish.lost)}`;
      if (wish.dryRun) return sentence;
      const record = recordCommand(snapshot, wish.command, {}, clock.now());
      // The leader may have changed the ackers meanwhile.
      const hasBegun = await this.#write({ ...change, transaction: combined([change.transaction, record]) });
      return hasBegun ? this.resume() : undefined;
    });
  }

  /** Finishes the move that a repeated command has begun, if it is still in progress. Returns its result. */
  async #finished(): Promise<string> {
    await this.resume();
    const { database } = decode(this.#parts.source.snapshot());
    return `${nameOf(this.#view(), database?.primary ?? '')} is the database primary`;
  }

  /** Continues a move that is in progress. Does nothing if there is none. */
  resume(): Promise<string> {
    this.#driving ??= this.#drive().finally(() => {
      this.#driving = undefined;
    });
    return this.#driving;
  }

  async #drive(): Promise<string> {
    const { clock, source } = this.#parts;
    const giveUpMs = clock.monotonicMs() + giveUpAfterMs;
    let done = 'no move of the primary is in progress';
    for (;;) {
      await source.refresh();
      const snapshot = source.snapshot();
      const { database } = decode(snapshot);
      if (database?.move === undefined) return done;
      const [change, trouble] = await this.#next(snapshot, database).then(
        (found) => [found, 'it was not finished in time'] as const,
        (error: unknown) => [undefined, messageOf(error)] as const,
      );
      if (change !== undefined) {
        done = change.sentences.join('; ');
        await this.#write(change);
      } else if (clock.monotonicMs() > giveUpMs) {
        const end = giveUpMove(this.#view(), snapshot, trouble);
        await this.#write(end);
        throw givenUp(end.sentences.join('; '), trouble);
      } else {
        await clock.sleep(pauseMs);
      }
    }
  }

  /** The next state, if the servers are ready for it. Undefined while they are not. */
  async #next(snapshot: Snapshot, database: DatabaseView): Promise<Change | undefined> {
    const { servers, clock } = this.#parts;
    const { primary, epoch, move } = database;
    if (move === undefined) return undefined;
    if (move.at !== undefined) {
      const target = await servers.turn(move.to, epoch);
      const left = missingTransactions(target.position ?? '', move.at);
      if (left > 0) {
        const name = nameOf(this.#view(), move.to);
        throw new Error(`${name} has not applied all writes yet (transactions left: ${left})`);
      }
      return completeMove(this.#view(), snapshot, { now: clock.now(), at: move.at });
    }
    if (move.lost === true) {
      const heir =
        move.automatic === true ? await this.#latest(database) : await this.#chosen(database, move.to);
      return noteClosed(this.#view(), snapshot, heir);
    }
    await servers.holdWrites(epoch, primary);
    const former = await servers.turn(primary, epoch);
    if (former.readOnly !== true || former.position === undefined) return undefined;
    return this.#closed(snapshot, { to: move.to, at: former.position });
  }

  /** The replica that an operator has chosen, and its position. */
  async #chosen(database: DatabaseView, to: NodeId): Promise<Heir> {
    const reports = await this.#parts.servers.turnAll(database.epoch);
    return { to, at: positionOf(this.#view(), database, reports, to) };
  }

  /**
   * Tells all replicas to receive nothing more from the lost primary. From then on it can confirm no write, even if it
   * still runs. Rejects if a replica that acknowledged writes does not answer. The others only get a moment.
   */
  async #latest({ epoch, primary, ackers = [] }: DatabaseView): Promise<Heir> {
    const { servers, clock } = this.#parts;
    const carriers = carriersOf(this.#view(), 'db').filter(({ record }) => record.id !== primary);
    const others = carriers.filter(
      (node) =>
        !ackers.includes(node.record.id) &&
        node.verdict === 'alive' &&
        strandedBy(node, carriers).length === 0,
    );
    const late = clock.sleep(othersMs).then(() => undefined);
    const asked = others.map(({ record }) =>
      Promise.race([late, servers.turn(record.id, epoch).catch(() => undefined)]),
    );
    const sure = await Promise.all(ackers.map((node) => servers.turn(node, epoch)));
    const more = (await Promise.all(asked)).filter((report) => report !== undefined);
    return latestOf(sure, more);
  }

  /**
   * The new primary usually has all writes of the former one within milliseconds. Then the move is complete with one state
   * less.
   */
  async #closed(snapshot: Snapshot, heir: Heir): Promise<Change> {
    const { to, at } = heir;
    const { servers, clock } = this.#parts;
    for (let looks = 0; looks < mostLooks; looks += 1) {
      const { position } = await servers.look(to);
      if (position === undefined) break;
      if (holdsAll(position, at)) return completeMove(this.#view(), snapshot, { now: clock.now(), at });
    }
    return noteClosed(this.#view(), snapshot, heir);
  }

  /**
   * Writes a state to the store before any server acts on it. Then all servers are told at the same time. Only the
   * answer of the server that opens is waited for. Returns false if another change came first.
   */
  async #write({ id, transaction, sentences }: Change): Promise<boolean> {
    const { source, journal, servers } = this.#parts;
    const store: Decisions | undefined = source.store();
    if (store === undefined) throw givenUp('the primary was not moved', 'this node is not a voter');
    const { committed, revision } = await store.transact(transaction);
    await source.refresh();
    // Another node was faster. The next step follows from the state that it wrote.
    if (!committed) return false;
    void journal.tell({ kind: 'info', role: 'db', id, sentence: sentences.join('; ') });
    const known = decode(source.snapshot());
    const { database } = known;
    if (database === undefined || database.move !== undefined) return true;
    const epoch = epochAt(known, revision);
    // The replicas are told at the same time as the primary, because its first commit waits for a replica that
    // acknowledges it. A replica that does not answer follows in its own cycle.
    void servers.turnAll(epoch, database.primary);
    await servers.turn(database.primary, epoch).catch(() => undefined);
    return true;
  }

  /**
   * What the move would mean in the present state of the servers. Throws `not-allowed` if that state does not allow
   * it.
   */
  async #outlook({ transaction }: Change, lost: boolean): Promise<string> {
    const { source, servers } = this.#parts;
    const database = decode(source.snapshot()).database;
    const wanted = Object.values(transaction.put ?? {})[0] ?? '{}';
    const { move } = JSON.parse(wanted) as { readonly move?: { readonly to: string } };
    if (database === undefined || move === undefined) return '';
    return (lost ? lossOf : pauseOf)(this.#view(), database, await servers.all(), move.to);
  }

  #view(): View {
    const view = this.#parts.view();
    if (view === undefined) throw givenUp('the primary was not moved', 'the agent has just started');
    return view;
  }
}

function givenUp(what: string, why: string): MusterError {
  return new MusterError('not-serving', {
    what,
    why,
    next: 'muster db status; then run the same command again',
  });
}
