import { type HistoryReport, historyRanges } from '../../coordinator/protocol/history.ts';
import type { Details } from '../../roles/model/facts.ts';

/** The entry of `facts.details.node` of a balancer that answers with many errors: at least this percentage. */
export const errorsDetail = 'errors';

/** How long a balancer looks back. */
const errorMinutes = 5;

const { stepSeconds } = historyRanges.hour;
const intervals = (errorMinutes * 60) / stepSeconds;

/** Only a few values, because each change of the facts goes to all nodes. Below the first one, nothing is reported. */
const percentSteps = [5, 20, 50, 90];

/** On a site with few visitors, a crawler that finds one broken page would be enough otherwise. */
const leastErrors = 20;

/** The errors of a failover fall into two intervals at most. */
const intervalsInRow = 3;

/**
 * What a balancer publishes about the figures of its last hour. Errors count only if the last intervals, or most of them, have
 * some: a failover causes many, but they end by themselves. After the last intervals without errors, nothing is reported.
 */
export function errorDetails(series: HistoryReport['series']): Details {
  const [latest, all] = [shareIn(series, intervalsInRow), shareIn(series, intervals)];
  const percent = Math.max(
    latest.withErrors === intervalsInRow ? latest.percent : 0,
    latest.withErrors > 0 && all.withErrors > intervals / 2 ? all.percent : 0,
  );
  return percent === 0 ? {} : { [errorsDetail]: String(percent) };
}

/** Of the `last` intervals: how many have errors, and the step that their errors reach, or 0. */
function shareIn(series: HistoryReport['series'], last: number): { withErrors: number; percent: number } {
  const counts = (name: string): readonly number[] =>
    (series[name] ?? []).slice(-last).map((perSecond) => (perSecond ?? 0) * stepSeconds);
  const total = (name: string): number => counts(name).reduce((sum, count) => sum + count, 0);
  const errors = total('errorsPerSecond');
  const percent = percentSteps.findLast((step) => 100 * errors >= step * total('requestsPerSecond'));
  return {
    withErrors: counts('errorsPerSecond').filter((count) => count > 0).length,
    percent: errors >= leastErrors ? (percent ?? 0) : 0,
  };
}
