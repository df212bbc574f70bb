import type { Alert } from './choose.ts';
import { type AlertRecords, isOpen, keyOf } from './records.ts';

/** How long each problem has been there, and how long each reported one has been gone, by the key of the problem. */
export interface Observed {
  readonly sinceMs: Readonly<Record<string, number>>;
  readonly goneSinceMs: Readonly<Record<string, number>>;
  /** Until when the time of a problem continues to count, even if it is gone. */
  readonly keptUntilMs: Readonly<Record<string, number>>;
}

export const nothingObserved: Observed = { sinceMs: {}, goneSinceMs: {}, keptUntilMs: {} };

/** A problem that is gone for a shorter time has not ended. So a node that fails again and again is reported once. */
const endedMs = 60_000;

/** A repair that does not help can hide a problem for a moment, again and again. Such a gap is at most this part of its time. */
const gapShare = 0.25;

/** Compares the present problems with what was observed before. The time of an expected problem does not count. */
export function observe(
  before: Observed,
  alerts: readonly Alert[],
  records: AlertRecords,
  nowMs: number,
): Observed {
  const present = new Set(alerts.map(({ id }) => keyOf(id)));
  const gone = Object.keys(records).filter((key) => isOpen(records[key]) && !present.has(key));
  const since = alerts.map(({ id, isExpected }) => {
    const key = keyOf(id);
    return [key, isExpected ? nowMs : (before.sinceMs[key] ?? nowMs)] as const;
  });
  const kept = Object.entries(before.keptUntilMs).filter(([, untilMs]) => nowMs < untilMs);
  const seen = alerts.map(
    ({ id, afterSeconds }) =>
      [keyOf(id), nowMs + Math.min(endedMs, afterSeconds * 1_000 * gapShare)] as const,
  );
  return {
    sinceMs: Object.fromEntries([
      ...kept.map(([key]) => [key, before.sinceMs[key] ?? nowMs] as const),
      ...since,
    ]),
    keptUntilMs: Object.fromEntries([...kept, ...seen]),
    goneSinceMs: Object.fromEntries(gone.map((key) => [key, before.goneSinceMs[key] ?? nowMs])),
  };
}

/** What has to be sent now. */
export interface Due {
  readonly begun: readonly Alert[];
  /** The keys of the problems that have ended. */
  readonly ended: readonly string[];
}

/** `lateMs`: how much longer this node waits than the first sender. */
export function dueNow(
  { sinceMs, goneSinceMs }: Observed,
  alerts: readonly Alert[],
  records: AlertRecords,
  { nowMs, lateMs }: { readonly nowMs: number; readonly lateMs: number },
): Due {
  const begun = alerts.filter(({ id, afterSeconds, isExpected }) => {
    const key = keyOf(id);
    const lastsMs = nowMs - (sinceMs[key] ?? nowMs);
    return !isExpected && !isOpen(records[key]) && lastsMs >= afterSeconds * 1_000 + lateMs;
  });
  const ended = Object.entries(goneSinceMs).filter(([, since]) => nowMs - since >= endedMs + lateMs);
  return { begun, ended: ended.map(([key]) => key) };
}
