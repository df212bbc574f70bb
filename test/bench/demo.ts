import { playDemo } from '../lab/commands/demo.ts';
import { ledgerLines, type Totals } from '../lab/commands/demo-story.ts';
import { figure, row, say, tableHead } from './figures.ts';

/**
 * Plays the demo with `runs` seeds from `firstSeed` on, each on new machines. Prints the ledger of each seed, and then
 * that of all. A run takes about six minutes. If something is lost, the exit code is 1.
 */
export async function benchDemo(runs = 50, firstSeed = 1): Promise<void> {
  const all: Totals[] = [];
  for (let seed = firstSeed; seed < firstSeed + runs; seed += 1) all.push(await playDemo(seed, say));
  const sum = (key: Exclude<keyof Totals, 'pauses'>): number =>
    all.reduce((total, one) => total + one[key], 0);
  const pauses = all.flatMap((one) => one.pauses);
  const [lost, lostSessions] = [sum('lost'), sum('lostSessions')];
  say(`\nSeeds ${firstSeed} to ${firstSeed + runs - 1}:`);
  for (const line of ledgerLines({ acknowledged: sum('acknowledged'), lost, lostSessions, pauses }))
    say(line);
  say(tableHead);
  for (const kind of ['pages', 'orders', 'sessions'] as const)
    say(row(`longest pause of ${kind} in a power loss`, figure(pauses.map((one) => one[kind] / 1_000)), 's'));
  if (lost + lostSessions > 0) process.exitCode = 1;
}
