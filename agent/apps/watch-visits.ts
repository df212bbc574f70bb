import { anySignal } from '../../roles/model/any-signal.ts';
import type { Application, ApplicationName } from '../../roles/model/application.ts';
import type { Clock, Random } from '../../roles/model/ports.ts';
import { applicationFor, rolloutOf } from '../../roles/model/rollout.ts';
import { settingsRolloutOf } from '../../roles/model/settings-rollout.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import { visitDetails } from '../../roles/model/visits.ts';
import type { OwnFacts } from '../membership/own-facts.ts';
import { startLoop } from '../runtime/loop.ts';
import { VisitCounter } from './count-visits.ts';

export interface WatchVisitsParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly view: () => View | undefined;
  readonly facts: Pick<OwnFacts, 'setWatched'>;
  /** The new lines of an application's logs, until the signal aborts. */
  readonly lines: (name: ApplicationName, signal: AbortSignal) => AsyncIterable<string>;
}

/** A bad release should reach few visitors, so the leader gets the counts this often. */
const reportMs = 1_000;
/** Without a rollout there is nothing to do until a decision changes. */
const idleMs = 60_000;

interface Watch {
  readonly counter: VisitCounter;
  readonly stop: AbortController;
}

/**
 * During a rollout, reports how the application answers its visitors on this node. Runs until the signal aborts.
 * `onDecision`: calls the listener whenever decisions have changed.
 */
export async function watchVisits(
  parts: WatchVisitsParts,
  onDecision: (listener: () => void) => () => void,
): Promise<void> {
  /** By application and attempt. */
  const watches = new Map<string, Watch>();
  const begin = (key: string, { name }: Application): Watch => {
    const watch = { counter: new VisitCounter(), stop: new AbortController() };
    const signal = anySignal([parts.signal, watch.stop.signal]);
    // If a log cannot be read, for example because it is being rotated, the next report begins again.
    void count(watch.counter, parts.lines(name, signal)).catch(() => watches.delete(key));
    watches.set(key, watch);
    return watch;
  };
  const loop = startLoop({
    ...parts,
    periodMs: () => (watches.size === 0 ? idleMs : reportMs),
    run: async () => {
      const view = parts.view();
      if (view === undefined) return false;
      const compared = new Map(comparedOn(view).map((one) => [keyOf(view, one), one]));
      for (const [key, { stop }] of watches) {
        if (compared.has(key)) continue;
        stop.abort();
        watches.delete(key);
      }
      const details = [...compared].map(([key, application]) => {
        const { counter } = watches.get(key) ?? begin(key, application);
        const { current } = applicationFor(view, view.self, application);
        return current === undefined ? {} : visitDetails(application.name, counter.visits(current));
      });
      parts.facts.setWatched('web', Object.assign({}, ...details));
      return false;
    },
    // Without counts, the leader does not know that a release is worse. The rollout continues.
    onError: async () => undefined,
  });
  const stop = onDecision(() => loop.wake());
  await loop.ended;
  stop();
}

/** The applications on this node whose releases or settings are compared now. */
function comparedOn(view: View): readonly Application[] {
  if (!selfOf(view).roles.includes('web')) return [];
  if (settingsRolloutOf(view) !== undefined) return view.applications ?? [];
  return (view.applications ?? []).filter((one) => (rolloutOf(view, one)?.nodes.length ?? 0) > 0);
}

function keyOf(view: View, { name, attempts }: Application): string {
  return `${name} ${String(attempts)} ${settingsRolloutOf(view)?.since ?? ''}`;
}

async function count(counter: VisitCounter, lines: AsyncIterable<string>): Promise<void> {
  for await (const line of lines) counter.add(line);
}
