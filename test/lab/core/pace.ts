import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { cpus } from 'node:os';

/** The current speed of this host. */
export interface Pace {
  /** How much longer a task takes than on an idle host with a processor of 2020. At least 1. */
  readonly factor: number;
  /** The share of CPU time that other guests of the same physical host took, from 0 to 1. */
  readonly stolen: number;
}

/**
 * SHA-512 of this much data takes about `REFERENCE_MS` on an idle core of 2020: 0.5 GB/s, as `openssl speed` shows.
 */
const WORK_BYTES = 128 * 2 ** 20;
const REFERENCE_MS = 250;
const BLOCK = Buffer.alloc(2 ** 20);

/** On a busy host, booting machines and installing packages slow down more than hashing. */
const MARGIN = 1.5;

let latest = 1;

/** Measures the time of a fixed task. From then on, `scaled` uses the result for all deadlines. */
export const measurePace = async (): Promise<Pace> => {
  const before = await ticks();
  const startedMs = performance.now();
  const hash = createHash('sha512');
  for (let bytes = 0; bytes < WORK_BYTES; bytes += BLOCK.length) hash.update(BLOCK);
  hash.digest();
  const tookMs = performance.now() - startedMs;
  const after = await ticks();
  latest = Math.max(1, (tookMs / REFERENCE_MS) * MARGIN);
  const passed = after.all - before.all;
  return { factor: latest, stolen: passed > 0 ? (after.stolen - before.stolen) / passed : 0 };
};

const RECENT_MS = 10_000;
let recent: { readonly atMs: number; readonly pace: Promise<Pace> } | undefined;

/** Like `measurePace`, but callers within ten seconds share one measurement. Thousands of waits may end at once. */
export const recentPace = (): Promise<Pace> => {
  const atMs = performance.now();
  if (recent === undefined || atMs - recent.atMs > RECENT_MS) recent = { atMs, pace: measurePace() };
  return recent.pace;
};

/** Scales a deadline in milliseconds by the last measurement: a slow host gets more time. */
export const scaled = (deadlineMs: number): number => Math.round(deadlineMs * latest);

/** One line with the result: `host: 2 cores, deadlines ×1.8, 12 % of the CPU time stolen`. */
export const paceSentence = ({ factor, stolen }: Pace): string =>
  `host: ${cpus().length} cores, deadlines ×${factor.toFixed(1)}, ${Math.round(stolen * 100)} % of the CPU time stolen`;

/** The first line of /proc/stat: user nice system idle iowait irq softirq steal, in hundredths of a second. */
const ticks = async (): Promise<{ readonly all: number; readonly stolen: number }> => {
  const [line = ''] = (await readFile('/proc/stat', 'utf8')).split('\n');
  const fields = line.trim().split(/\s+/).slice(1, 9).map(Number);
  return { all: fields.reduce((sum, one) => sum + one, 0), stolen: fields[7] ?? 0 };
};
