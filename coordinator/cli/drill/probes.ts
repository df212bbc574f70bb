import * as z from 'zod';

/** Sends a query to the application of the drill. Returns its answer, or throws. */
export type Ask = (query: string) => Promise<string>;

export const kinds = ['pages', 'writes', 'sessions'] as const;
type Kind = (typeof kinds)[number];

/** Requests pages, writes rows and counts in a session, and remembers what was confirmed. */
export class Probes {
  /**
   * The longest time without a success, in milliseconds. If only some requests fail, there is no such time. So it is at least
   * the time that all failed requests stand for.
   */
  readonly waitedMs: Record<Kind, number> = { pages: 0, writes: 0, sessions: 0 };
  /** Whether the counter of the session has gone back. */
  lostSession = false;
  readonly #ask: Ask;
  readonly #nowMs: () => number;
  readonly #lastMs: Record<Kind, number>;
  readonly #everyMs: number;
  readonly #failed: Record<Kind, number> = { pages: 0, writes: 0, sessions: 0 };
  readonly #confirmed: number[] = [];
  #written = 0;
  #visits = 0;
  #isVisiting = false;

  /** `everyMs`: the time between two calls of `send`. */
  constructor(ask: Ask, nowMs: () => number, everyMs: number) {
    [this.#ask, this.#nowMs, this.#everyMs] = [ask, nowMs, everyMs];
    this.#lastMs = { pages: nowMs(), writes: nowMs(), sessions: nowMs() };
  }

  /** Starts one request of each kind. Those of the session follow each other, like those of one visitor. */
  send(): void {
    for (const kind of kinds) this.#note(kind);
    this.#written += 1;
    const n = this.#written;
    void this.#try('pages', 'do=page', (answer) => answer === 'done');
    void this.#try(
      'writes',
      `do=write&n=${String(n)}`,
      (answer) => answer === 'done' && this.#confirmed.push(n) > 0,
    );
    if (!this.#isVisiting) void this.#visit();
  }

  /** The kind with the longest wait so far. */
  worst(): { readonly kind: Kind; readonly ms: number } {
    const [kind = 'pages'] = kinds.toSorted((a, b) => this.waitedMs[b] - this.waitedMs[a]);
    return { kind, ms: this.waitedMs[kind] };
  }

  /** How many writes were confirmed, and how many of them the database does not have. Throws if it does not answer. */
  async countWrites(): Promise<{ readonly confirmed: number; readonly lost: number }> {
    const confirmed = [...this.#confirmed];
    const found = new Set(z.array(z.int()).parse(JSON.parse(await this.#ask('do=list'))));
    return { confirmed: confirmed.length, lost: confirmed.filter((n) => !found.has(n)).length };
  }

  async #visit(): Promise<void> {
    this.#isVisiting = true;
    await this.#try('sessions', 'do=session', (answer) => {
      if (!/^\d+$/.test(answer)) return false;
      this.lostSession ||= Number(answer) <= this.#visits;
      this.#visits = Number(answer);
      return true;
    });
    this.#isVisiting = false;
  }

  async #try(kind: Kind, query: string, accept: (answer: string) => boolean): Promise<void> {
    const answer = await this.#ask(query).catch(() => undefined);
    const isDone = answer !== undefined && accept(answer);
    if (!isDone) this.#failed[kind] += 1;
    this.#note(kind);
    if (isDone) this.#lastMs[kind] = this.#nowMs();
  }

  #note(kind: Kind): void {
    this.waitedMs[kind] = Math.max(
      this.waitedMs[kind],
      this.#nowMs() - this.#lastMs[kind],
      this.#failed[kind] * this.#everyMs,
    );
  }
}
