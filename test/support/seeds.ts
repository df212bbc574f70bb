import type { Random } from '../../roles/model/ports.ts';

/** Random numbers from a seed: mulberry32 (public domain, Tommy Ettinger). Good enough to choose faults. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return {
    next: () => {
      state = (state + 0x6d2b79f5) >>> 0;
      let mixed = Math.imul(state ^ (state >>> 15), state | 1);
      mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
      return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
    },
  };
}

/** One of the values, each with the same probability. */
export function pick<Value>(random: Random, values: readonly [Value, ...Value[]]): Value {
  return values[Math.floor(random.next() * values.length)] ?? values[0];
}

/** The number of seeds of the main simulation test in a normal run. */
const normalSeeds = 100;

/**
 * The seeds of one test. `count`: their number in a normal run. `npm run simulate -- --seeds N` runs N seeds of a test
 * with 100, and of other tests in proportion. SEED=7 runs only this seed, SEED=1-500 all from the first to the second.
 */
export function seeds(count: number): readonly number[] {
  const { SEED: only, SEEDS: wanted } = process.env;
  const most = wanted === undefined ? count : Math.ceil((count * Number(wanted)) / normalSeeds);
  const [first = 1, last = first] = only === undefined ? [1, most] : only.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Runs one seed of a test. An error names the seed and the command that repeats it. */
export async function withSeed(seed: number, file: string, test: () => Promise<void>): Promise<void> {
  try {
    await test();
  } catch (cause) {
    const command = `SEED=${seed} npx vitest run --project simulation ${file}`;
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`seed ${seed}: ${why}\nto repeat it: ${command}`, { cause });
  }
}
