import type { HistoryRange, SeriesName } from '../../protocol/history.ts';
import type { NodeHistory, Reports } from '../reports.ts';
import { duration, percent, rounded } from './numbers.ts';

/** The ranges of the graphs. */
export const ranges = { hour: 'Hour', day: 'Day', month: '30 days' } as const satisfies Record<
  HistoryRange,
  string
>;

interface Measure {
  readonly title: string;
  readonly series: SeriesName;
  /** The graph is at least this high, so that small changes of small values do not look large. */
  readonly least: number;
  /** A value with its unit. */
  readonly text: (value: number) => string;
}

const measures: readonly Measure[] = [
  { title: 'Requests per second', series: 'requestsPerSecond', least: 1, text: rounded },
  { title: 'Errors per second', series: 'errorsPerSecond', least: 1, text: rounded },
  { title: 'Response time', series: 'responseSeconds', least: 0.1, text: duration },
  { title: 'Load per core', series: 'loadPerCore', least: 1, text: (load) => load.toFixed(2) },
  { title: 'Memory in use', series: 'memoryShare', least: 1, text: percent },
  { title: 'Disk in use, at /var/lib/muster', series: 'diskShare', least: 1, text: percent },
  { title: 'Database writes per second', series: 'writesPerSecond', least: 1, text: rounded },
  { title: 'Delay of replicas', series: 'lagSeconds', least: 1, text: duration },
];

/** The values of one node. */
export interface Line {
  readonly name: string;
  readonly values: readonly (number | null)[];
  /** The newest value. Undefined if the node has none now. */
  readonly latest: number | undefined;
  readonly average: number | undefined;
  readonly highest: number | undefined;
}

export interface Graph extends Pick<Measure, 'title' | 'text'> {
  /** Seconds since 1970, one for each value. */
  readonly times: readonly number[];
  /** All nodes in the same order in each graph, also those without values. */
  readonly lines: readonly Line[];
  /** The upper end of the scale. The lower one is 0. */
  readonly top: number;
}

/** One graph for each measure that any node has. */
export function graphsOf(histories: readonly NodeHistory[]): Graph[] {
  const [first] = histories;
  if (first === undefined) return [];
  const { stepSeconds } = first;
  const startOf = ({ startsAt }: NodeHistory): number => Date.parse(startsAt) / 1_000;
  const start = Math.max(...histories.map(startOf));
  const points = Math.max(
    ...histories.flatMap(({ series }) => Object.values(series).map(({ length }) => length)),
  );
  const times = Array.from({ length: points }, (_, index) => start + index * stepSeconds);
  return measures.flatMap(({ title, series, least, text }) => {
    const lines = histories.map((history) => {
      const late = Math.min(points, Math.round((start - startOf(history)) / stepSeconds));
      const values = history.series[series] ?? Array<null>(points).fill(null);
      return lineOf(history.name, [...values.slice(late), ...Array<null>(late).fill(null)]);
    });
    const highest = lines.flatMap((line) => line.highest ?? []);
    if (highest.length === 0) return [];
    return [{ title, text, times, lines, top: roundUp(Math.max(least, ...highest)) }];
  });
}

/** The interval that has just begun has no value yet, and the clocks of nodes differ a little. */
const latestValues = 3;

function lineOf(name: string, values: readonly (number | null)[]): Line {
  const known = values.filter((value) => value !== null);
  const latest = values.slice(-latestValues).findLast((value) => value !== null) ?? undefined;
  if (known.length === 0) return { name, values, latest, average: undefined, highest: undefined };
  const average = known.reduce((sum, value) => sum + value, 0) / known.length;
  return { name, values, latest, average, highest: Math.max(...known) };
}

/** The next number with one digit that can be halved well: 1, 2, 4, 6, 8 or 10, 20 … */
function roundUp(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(value));
  const digit = [1, 2, 4, 6, 8].find((digit) => digit * unit >= value) ?? 10;
  return Number((digit * unit).toPrecision(1));
}

/** A graph in words, for people who do not see it. */
export function inWords({ title, lines, text }: Graph): string {
  const all = lines.flatMap(({ name, latest, highest }) => {
    if (highest === undefined) return [];
    return [`${name} ${latest === undefined ? 'has no value now' : text(latest)}, at most ${text(highest)}`];
  });
  return `${title}: ${all.join('; ')}.`;
}

/**
 * Moves labels apart that would overlap, up and down alike. All of them are between 0 and `bottom`, if there is room.
 * Returns the upper ends of the labels in the same order.
 */
export function spread(tops: readonly number[], height: number, bottom: number): number[] {
  const order = tops.map((top, index) => ({ top, index })).toSorted((a, b) => a.top - b.top);
  const wanted = order.map(({ top }) => top);
  const down = apart(wanted, height);
  const up = mirrored(apart(mirrored(wanted), height));
  const between = down.map((top, index) => Math.max(0, (top + (up[index] ?? top)) / 2));
  const inside = mirrored(apart(between, height)).map((top) => Math.max(top, height - bottom));
  const placed = mirrored(apart(inside, height));
  return tops.map((_, index) => placed[order.findIndex((one) => one.index === index)] ?? 0);
}

/** Moves each place to at least `height` after the one before. */
function apart(places: readonly number[], height: number): number[] {
  let free = -Infinity;
  return places.map((place) => {
    const next = Math.max(place, free);
    free = next + height;
    return next;
  });
}

function mirrored(places: readonly number[]): number[] {
  return places.map((place) => 0 - place).toReversed();
}

/** Keeps the figures of nodes that do not answer any more, so that the graphs show what was before. */
export function withSilent(
  present: Reports[HistoryRange],
  former: Reports[HistoryRange] = [],
): Reports[HistoryRange] {
  const silent = former.filter(({ name }) => present.every((node) => node.name !== name));
  return [...present, ...silent].toSorted((a, b) => a.name.localeCompare(b.name));
}
