import type { Details } from './facts.ts';

/**
 * What a role gains from a machine. `syncMs` is the time that the disk takes to store a small write, in milliseconds:
 * the lower, the better. The others are the better the higher they are.
 */
export const measures = ['cores', 'memoryMiB', 'diskMiB', 'filesMiB', 'syncMs', 'networkMbit'] as const;
export type Measure = (typeof measures)[number];

/** How much one measure counts for a role. */
interface Need {
  /** The points for a machine that has enough. The points of a role add up to 100. */
  readonly points: number;
  /** With more than this the role does not work better. */
  readonly enough: number;
}

/** The needs of a role. It does not depend on measures that are absent. */
export type Needs = Readonly<Partial<Record<Measure, Need>>>;

/** The entry of `facts.details.node` with the time that the disk takes to store a small write, in milliseconds. */
const syncFact = 'syncMs';

/**
 * The details that report how long the disk takes to store a small write. Rounded to one digit, because each change goes
 * to all nodes. Empty if the time is infinite: nothing was measured yet.
 */
export function syncDetails(timeMs: number): Details {
  return Number.isFinite(timeMs) ? { [syncFact]: String(Number(timeMs.toPrecision(1))) } : {};
}

/** The reported time in milliseconds. Undefined if the node has not measured it, or runs a former version of muster. */
export function syncMsIn(details: Details = {}): number | undefined {
  const timeMs = Number(details[syncFact]);
  return timeMs > 0 && Number.isFinite(timeMs) ? timeMs : undefined;
}

const filesFact = 'files-mib';

/** The details that report the size of the disk for the common files. It is often another one than that of the system. */
export function filesDetails(sizeBytes: number): Details {
  return { [filesFact]: String(Math.floor(sizeBytes / 2 ** 20)) };
}

/** The reported size in MiB. Undefined if the node runs a former version of muster. */
export function filesMiBIn(details: Details = {}): number | undefined {
  const sizeMiB = Number(details[filesFact]);
  return sizeMiB > 0 && Number.isFinite(sizeMiB) ? sizeMiB : undefined;
}
