import { createReadStream } from 'node:fs';
import { readdir, rm, stat, statfs, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { collectedLogs } from '../../roles/model/logs.ts';
import { wholeLines } from '../../roles/model/stream-lines.ts';
import { programOptions } from './environment.ts';
import { ifThere } from './refusal.ts';
import { inBackground } from './streams.ts';

/** Which lines to read. `since`: ISO 8601. Without it, the last `lines` lines. */
export interface LogSelection {
  readonly pattern: string;
  readonly since?: string;
  readonly lines: number;
  readonly follow: boolean;
}

/** Lines as they come, several at a time. */
export type Lines = AsyncIterable<readonly string[]>;

/** The length of `2026-01-31T14`, with which the name of each file begins. */
const hourLength = 13;

/** A person who watches a log does not notice this delay. */
const everyMs = 500;

/** Yields the selected lines, oldest first, several at a time. */
export async function* readLogs(
  { pattern, since, lines, follow }: LogSelection,
  signal: AbortSignal,
  folder = collectedLogs,
): AsyncGenerator<readonly string[]> {
  const sizes = await sizesIn(folder);
  const hours = [...Map.groupBy([...sizes.keys()].sort(), (name) => name.slice(0, hourLength))];
  const matching = (names: readonly string[]): AsyncGenerator<readonly string[]> =>
    search(folder, names, pattern, signal);
  let last: readonly string[] = [];
  if (since === undefined) {
    for (const [, names] of hours.toReversed()) {
      if (last.length >= lines) break;
      let ofHour: readonly string[] = [];
      for await (const some of matching(names)) ofHour = [...ofHour, ...some].slice(-lines);
      last = [...ofHour, ...last].slice(-lines);
    }
    yield last;
  } else {
    // Without its `Z`, a time can be compared with the beginning of a line.
    const from = since.slice(0, -1);
    for (const [, names] of hours.filter(([hour]) => hour >= from.slice(0, hourLength)))
      for await (const some of matching(names)) yield (last = some.filter((line) => line >= from));
  }
  if (!follow) return;
  // The search also finds lines that were written after the sizes were taken.
  const [shown, wanted] = [new Set(last), new RegExp(pattern)];
  for await (const some of newLines(folder, sizes, signal))
    yield some.filter((line) => wanted.test(line) && !shown.delete(line));
}

/** The files are almost in order already, so they are only merged. Other programs do the work: the agent must stay responsive. */
async function* search(
  folder: string,
  names: readonly string[],
  pattern: string,
  signal: AbortSignal,
): AsyncGenerator<readonly string[]> {
  const options = {
    ...programOptions(undefined, { LC_ALL: 'C' }),
    cancelSignal: signal,
    buffer: false,
    stderr: 'ignore',
  } as const;
  const files = names.map((name) => join(folder, name));
  const merged = execa(...inBackground(['sort', '--merge', '--stable', '--key=1,1', ...files]), {
    ...options,
    stdin: 'ignore',
  });
  const found = execa(...inBackground(['grep', '--text', '--extended-regexp', `--regexp=${pattern}`]), {
    ...options,
    stdin: 'pipe',
  });
  // It fails only if the reader has gone.
  pipeline(merged.stdout, found.stdin).catch(() => undefined);
  try {
    yield* wholeLines(found.stdout);
  } finally {
    for (const program of [merged, found]) program.kill();
  }
}

/** Yields the lines that are added to any file after these sizes. */
async function* newLines(
  folder: string,
  read: Map<string, number>,
  signal: AbortSignal,
): AsyncGenerator<readonly string[]> {
  while (!signal.aborted) {
    for (const [name, size] of await sizesIn(folder)) {
      // The file was emptied.
      if (size < (read.get(name) ?? 0)) read.set(name, 0);
      let start = read.get(name) ?? 0;
      if (size === start) continue;
      for await (const some of wholeLines(createReadStream(join(folder, name), { start, end: size - 1 }))) {
        start += some.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0);
        yield some;
      }
      // Bytes that are not UTF-8 count as three.
      read.set(name, Math.min(start, size));
    }
    await pause(everyMs, undefined, { signal }).catch(() => undefined);
  }
}

/** The bytes of each file, by name. */
async function sizesIn(folder: string): Promise<Map<string, number>> {
  const names = (await ifThere(() => readdir(folder))) ?? [];
  const sizeOf = async (name: string): Promise<[string, number]> => [
    name,
    (await ifThere(() => stat(join(folder, name))))?.size ?? 0,
  ];
  return new Map(await Promise.all(names.map(sizeOf)));
}

/** The databases and the decisions may be on the same disk. */
const diskShare = 1 / 20;

/** Deletes the files of the hours before a time, and empties the oldest ones while all together are too large. */
export async function trimLogs(before: Date, folder = collectedLogs, mostBytes?: number): Promise<void> {
  const files = [...(await sizesIn(folder))].sort(([a], [b]) => a.localeCompare(b));
  if (files.length === 0) return;
  const { blocks, bsize } = await statfs(folder);
  let excess = files.reduce((sum, [, size]) => sum + size, 0) - (mostBytes ?? blocks * bsize * diskShare);
  for (const [name, size] of files) {
    if (name < before.toISOString().slice(0, hourLength)) await rm(join(folder, name));
    // rsyslog may have the file open, and would continue to write to a deleted one.
    else if (excess > 0) await truncate(join(folder, name));
    excess -= size;
  }
}
