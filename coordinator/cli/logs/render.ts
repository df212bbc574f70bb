import { table } from '../render/table.ts';
import { oneLine, type Paint } from '../render/text.ts';
import { dayAndTime } from '../render/time.ts';
import type { Tally, Traffic } from './traffic.ts';

const mostRows = 10;

const averageMs = ({ count, totalMs }: Tally): number => Math.round(totalMs / count);

/** The pages, errors and crawlers of `muster report`. Each part ends with an empty line. */
export function renderTraffic({ requests, pages, errors, crawlers }: Traffic, paint: Paint): string {
  const count = { title: 'COUNT', right: true };
  const timed = (
    title: string,
    what: string,
    tallies: ReadonlyMap<string, Tally>,
    by: (tally: Tally) => number,
  ): string[] => {
    const rows = top(tallies, by).map(([key, tally]) => [
      String(tally.count),
      `${String(averageMs(tally))} ms`,
      key,
    ]);
    return part(title, rows.length, table([count, { title: 'AVERAGE', right: true }, { title: what }], rows));
  };
  const part = (title: string, rows: number, lines: readonly string[]): string[] => [
    paint('bold', title),
    ...(rows === 0 ? ['none'] : lines),
    '',
  ];
  const causes = top(errors, byCount).map(([key, { count: times, first, last }]) => [
    String(times),
    oneLine(dayAndTime(first)),
    oneLine(dayAndTime(last)),
    key,
  ]);
  const errorColumns = [count, { title: 'FIRST (UTC)' }, { title: 'LAST' }, { title: 'CAUSE' }];
  const rest = errors.size - causes.length;
  const more =
    rest === 0
      ? []
      : [`${String(rest)} rarer causes are not shown. For the latest ones: muster report --since 5m`];
  return [
    `The web servers answered ${String(requests)} requests. Answers from the cache are not included.`,
    '',
    ...timed('Slowest pages', 'PAGE', pages, averageMs),
    ...timed('Most requested pages', 'PAGE', pages, byCount),
    ...part('Errors', causes.length, [...table(errorColumns, causes), ...more]),
    ...timed('Crawlers', 'NAME', crawlers, byCount),
    '',
  ].join('\n');
}

function byCount({ count }: Tally): number {
  return count;
}

function top(
  tallies: ReadonlyMap<string, Tally>,
  by: (tally: Tally) => number,
): (readonly [string, Tally])[] {
  const sorted = [...tallies].sort(([, a], [, b]) => by(b) - by(a));
  return sorted.slice(0, mostRows).map(([key, tally]) => [oneLine(key), tally]);
}
