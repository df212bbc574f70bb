import type { StatusReport } from '../../coordinator/protocol/cluster.ts';
import { alertSettingsOf } from '../../roles/model/alerts.ts';
import { type Details, hasMark } from '../../roles/model/facts.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import { agentAnswers, isReachable, nameOf, type View } from '../../roles/model/view.ts';
import type { Journal } from '../runtime/journal.ts';
import { Problems } from '../runtime/problems.ts';
import { alertsIn } from './choose.ts';
import type { Delivery } from './deliver.ts';
import { type Due, dueNow, nothingObserved, type Observed, observe } from './due.ts';
import type { AlertMessage } from './message.ts';
import { type AlertRecords, alertDetails, isSeenIn, keyOf, newestRecords, seenDetails } from './records.ts';

export interface AlertsParts {
  readonly clock: Clock;
  readonly files: Pick<Files, 'read' | 'write'>;
  readonly journal: Pick<Journal, 'tell'>;
  readonly view: () => View | undefined;
  /** The report of `muster status`. */
  readonly status: (view: View) => StatusReport;
  /** Sends a message in all ways that are set up. */
  readonly deliver: (view: View, message: AlertMessage) => Promise<readonly Delivery[]>;
  /** Requests a URL. Rejects if there is no answer. */
  readonly ping: (url: string) => Promise<void>;
}

/** How often a node looks for problems. */
export const alertPeriodMs = 5_000;

/**
 * If the first node does not report a due problem within this time, the second one does, and so on. It is longer than a
 * delivery, plus the time in which the record of it reaches all nodes.
 */
const standInMs = 25_000;

/** After a failed delivery, this node waits. Another node may succeed meanwhile. */
const retryMs = 60_000;

/** After its start, an agent does not know the state of the services and of the other nodes yet. */
const startMs = 45_000;

const minuteMs = 60_000;

/** Shows that a node sends alerts. Older versions of muster do not. */
const alertMark = { name: 'alerts', value: 'able' } as const;

const recordsPath = `${paths.state}/alerts.json`;

/**
 * Sends each problem and its end once, from one node. No leader and no quorum is needed.
 * - Every node sees the problems itself, and the first node that is alive sends them.
 * - It publishes in its facts what it has sent. All nodes repeat these records in their own facts, so they outlast it.
 * - If it does not succeed, the next node sends the message later.
 * - Nodes may disagree. A problem has ended when no node sees it any more.
 *
 * So each problem is sent at least once if any node can send. It is sent twice if the sender dies before its record has
 * left the machine, usually within a second, or if nodes that do not reach each other all see the problem.
 */
export class Alerts {
  readonly #parts: AlertsParts;
  readonly #problems: Problems;
  readonly #startedMs: number;
  #observed: Observed = nothingObserved;
  #retryAtMs = 0;
  #pingedMinute = 0;
  /** What this node publishes. */
  #details: Details | undefined;

  constructor(parts: AlertsParts) {
    this.#parts = parts;
    this.#problems = new Problems(parts.journal);
    this.#startedMs = parts.clock.monotonicMs();
  }

  /** One turn. Returns the details that this node has to publish. */
  async run(): Promise<Details> {
    const { clock, view: look, status } = this.#parts;
    this.#details ??= await this.#load();
    const view = look();
    if (view === undefined) return this.#published();
    const known = view.nodes.map(({ facts }) => facts?.details?.node);
    const records = newestRecords([this.#details, ...known], clock.now());
    await this.#keep(records);
    const place = placeOf(view);
    const nowMs = clock.monotonicMs();
    if (place === undefined || nowMs - this.#startedMs < startMs) return this.#published();

    const report = status(view);
    await this.#ping(view, report, place);
    const alerts = alertsIn(report, isUpdating(view));
    const others = view.nodes.filter(({ record, verdict }) => record.id !== view.self && verdict === 'alive');
    const unseen = Object.entries(records).filter(
      ([key]) => !others.some(({ facts }) => isSeenIn(facts?.details?.node, key)),
    );
    this.#observed = observe(this.#observed, alerts, Object.fromEntries(unseen), nowMs);
    const due = dueNow(this.#observed, alerts, records, { nowMs, lateMs: place.rank * standInMs });
    if (due.begun.length + due.ended.length > 0 && nowMs >= this.#retryAtMs)
      await this.#send(view, due, records);
    const keys = alerts.map(({ id }) => keyOf(id));
    return { ...this.#published(), ...seenDetails(keys, records) };
  }

  #published(): Details {
    return { ...this.#details, [alertMark.name]: alertMark.value };
  }

  async #send(view: View, due: Due, records: AlertRecords): Promise<void> {
    const { clock, deliver } = this.#parts;
    const [now, nowMs] = [clock.now(), clock.monotonicMs()];
    const agoMs = (sinceMs: number | undefined): Date => new Date(now.getTime() - nowMs + (sinceMs ?? nowMs));
    const begun = due.begun.map(({ id, sentence }) => {
      const key = keyOf(id);
      return [key, { at: agoMs(this.#observed.sinceMs[key]), title: sentence }] as const;
    });
    const ended = due.ended.map((key) => {
      return [key, { at: agoMs(this.#observed.goneSinceMs[key]), title: records[key]?.title ?? '' }] as const;
    });
    const deliveries = await deliver(view, {
      cluster: view.cluster.name,
      node: nameOf(view, view.self),
      at: now,
      begun: due.begun.map(({ sentence, next }) => ({ sentence, next })),
      ended: ended.map(([key, { at, title }]) => {
        const lastedMs = at.getTime() - (records[key]?.at ?? at).getTime();
        return { sentence: title, minutes: Math.max(1, Math.round(lastedMs / minuteMs)) };
      }),
    });
    await this.#report(deliveries);
    // One accepted message is enough. If all ways had to work, a broken one would lead to a copy from each node.
    if (deliveries.every(({ trouble }) => trouble !== undefined)) {
      this.#retryAtMs = nowMs + retryMs;
      return;
    }
    const sent = [...begun, ...ended].map(
      ([key, record]) => [key, { ...record, count: (records[key]?.count ?? 0) + 1 }] as const,
    );
    await this.#keep({ ...records, ...Object.fromEntries(sent) });
  }

  async #report(deliveries: readonly Delivery[]): Promise<void> {
    for (const { way, trouble } of deliveries) {
      if (trouble === undefined) this.#problems.over(way);
      else {
        const sentence = `an alert could not be sent by ${way}: ${trouble}`;
        await this.#problems.report({ kind: 'error', id: 'alert.failed', sentence }, { subject: way });
      }
    }
  }

  /** The nodes take turns, so that a broken connection of one node does not look like an outage. */
  async #ping(view: View, { verdict }: StatusReport, { rank, count }: Place): Promise<void> {
    const url = alertSettingsOf(view).ping;
    const minute = Math.floor(this.#parts.clock.now().getTime() / minuteMs);
    if (url === null || verdict.level === 'critical') return;
    if (minute === this.#pingedMinute || minute % count !== rank) return;
    this.#pingedMinute = minute;
    // The service reports missing requests. It is the right place to notice them.
    await this.#parts.ping(url).catch(() => undefined);
  }

  /** The records outlast a restart of the agent, also where there is only one node. */
  async #load(): Promise<Details> {
    const text = (await this.#parts.files.read(recordsPath)) ?? '{}';
    try {
      return JSON.parse(text) as Details;
    } catch {
      return {};
    }
  }

  async #keep(records: AlertRecords): Promise<void> {
    const [details, before] = [alertDetails(records), JSON.stringify(this.#details)];
    this.#details = details;
    const text = JSON.stringify(details);
    // A full disk must not prevent the alert about it.
    if (text !== before)
      await this.#parts.files.write(recordsPath, text, { mode: 0o600 }).catch(() => undefined);
  }
}

/** A run whose node has lost power stays open until the node is back. */
function isUpdating({ updateRun, nodes }: View): boolean {
  const runner = nodes.find(({ record }) => record.id === updateRun?.node);
  return runner !== undefined && isReachable(runner) && updateRun?.endedAt === undefined;
}

interface Place {
  /** 0 for the node that sends. */
  readonly rank: number;
  /** The number of nodes that can send. */
  readonly count: number;
}

/** The place of this node among those that can send, by ordinal. Undefined if it was removed. */
function placeOf({ nodes, self }: View): Place | undefined {
  const able = nodes.filter(({ record, verdict, facts }) =>
    record.id === self ? verdict !== 'left' : agentAnswers({ verdict }) && hasMark(facts, alertMark),
  );
  const rank = able.findIndex(({ record }) => record.id === self);
  return rank < 0 ? undefined : { rank, count: able.length };
}
