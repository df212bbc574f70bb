import type { HistoryRange, HistoryReport } from '../../coordinator/protocol/history.ts';
import { historyRanges } from '../../coordinator/protocol/history.ts';
import { trafficIn, trafficQuestion } from '../../roles/balancer/traffic.ts';
import type { Details } from '../../roles/model/facts.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Random } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import { startLoop } from '../runtime/loop.ts';
import { errorDetails } from './error-share.ts';
import { figuresOf } from './figures.ts';
import { History } from './history.ts';
import { type Measured, type MeasureParts, measure } from './measure.ts';

export interface MonitorParts extends MeasureParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly view: () => View | undefined;
  /** Publishes details in the facts of this node, in place of the last ones. */
  readonly report: (details: Details) => void;
}

const historyPath = `${paths.state}/history.json`;

const stepMs = historyRanges.hour.stepSeconds * 1_000;

/** The file has some 50 KiB. After a loss of power, the figures since the last write are missing. */
const writeEveryMs = 600_000;

/** Several clients at the same time get the same figures. */
const reuseMs = 5_000;

interface Measurement {
  readonly atMs: number;
  readonly measured: Promise<Measured>;
}

/** Measures this node regularly, and keeps the figures of 30 days. */
export class Monitor {
  readonly #parts: MonitorParts;
  #history: History | undefined;
  #latest: Measurement | undefined;
  #writtenAtMs = 0;

  constructor(parts: MonitorParts) {
    this.#parts = parts;
  }

  /** The present figures. */
  measure(view: View): Promise<Measured> {
    const nowMs = this.#parts.clock.monotonicMs();
    if (this.#latest === undefined || nowMs - this.#latest.atMs >= reuseMs)
      this.#latest = { atMs: nowMs, measured: measure(this.#parts, view) };
    return this.#latest.measured;
  }

  /** What clients ask this node as a balancer now. 0 if it is none. */
  async requestsPerSecond(): Promise<number> {
    const answer = await this.#parts.questions.ask(trafficQuestion);
    return (answer.ok ? trafficIn(answer.text)?.requestsPerSecond : undefined) ?? 0;
  }

  async history(range: HistoryRange): Promise<Omit<HistoryReport, 'schemaVersion' | 'node'>> {
    return (await this.#open()).read(range, this.#parts.clock.now());
  }

  /** Resolves when the signal aborts. */
  async run(): Promise<void> {
    const { clock, view } = this.#parts;
    let [before, beforeMs]: [Measured | undefined, number] = [undefined, 0];
    this.#writtenAtMs = clock.monotonicMs();
    await startLoop({
      ...this.#parts,
      // In the middle of each interval. Otherwise some intervals would have no figure, and others two.
      periodMs: () => stepMs * 1.5 - (clock.now().getTime() % stepMs),
      run: async () => {
        const now = view();
        if (now === undefined) return false;
        const history = await this.#open();
        const measured = await this.measure(now);
        const nowMs = clock.monotonicMs();
        history.add(clock.now(), figuresOf(measured, before, (nowMs - beforeMs) / 1_000));
        [before, beforeMs] = [measured, nowMs];
        this.#parts.report(errorDetails(history.read('hour', clock.now()).series));
        if (nowMs - this.#writtenAtMs >= writeEveryMs) await this.#write(history);
        return false;
      },
      // A disk that accepts no writes is reported elsewhere. The figures stay in memory.
      onError: async () => undefined,
    }).ended;
    if (this.#history !== undefined) await this.#write(this.#history).catch(() => undefined);
  }

  async #open(): Promise<History> {
    const text = this.#history === undefined ? await this.#parts.files.read(historyPath) : undefined;
    this.#history ??= new History(text);
    return this.#history;
  }

  async #write(history: History): Promise<void> {
    this.#writtenAtMs = this.#parts.clock.monotonicMs();
    await this.#parts.files.write(historyPath, history.text(), { mode: 0o600 });
  }
}
