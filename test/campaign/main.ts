import { parseArgs } from 'node:util';
import { say } from '../bench/figures.ts';
import { databaseFaults } from './database-faults.ts';
import { runOnDatabases } from './databases.ts';
import { faults, runOnMachines } from './machines.ts';

/**
 * `npm run campaign -- machines [--minutes N] [--seed N] [--machines N] [--fault ID …]` breaks machines of a cluster in
 * a random order. Ends with 1 if a fault was neither named nor repaired in time, or if data were lost.
 * `npm run campaign -- db` does the same with the databases, and has the same options.
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: 'string', default: '10' },
    seed: { type: 'string', default: String(Date.now() % 100_000) },
    machines: { type: 'string', default: '5' },
    fault: { type: 'string', multiple: true, default: [] },
  },
});
const [subject = '', ...more] = positionals;
if (!(subject === 'machines' || subject === 'db') || more.length > 0)
  refuse('name one campaign: machines or db');
const common = { minutes: count('minutes', 1), seed: count('seed', 0), machines: count('machines', 3) };
const violations = await (subject === 'db'
  ? runOnDatabases({ ...common, faults: chosen(databaseFaults) })
  : runOnMachines({ ...common, faults: chosen(faults) }));
for (const violation of violations) say(`violation: ${violation}`);
if (violations.length > 0) {
  say('The machines are still there. To remove them: npm run lab -- down');
  process.exitCode = 1;
}

function chosen<Fault extends { readonly id: string }>(all: readonly Fault[]): readonly [Fault, ...Fault[]] {
  const known = all.map(({ id }) => id);
  const unknown = values.fault.filter((id) => !known.includes(id));
  if (unknown.length > 0) refuse(`unknown fault: ${unknown.join(', ')}. The faults are ${known.join(', ')}.`);
  const [first, ...others] = all.filter(({ id }) => values.fault.length === 0 || values.fault.includes(id));
  return first === undefined ? refuse('there is no fault') : [first, ...others];
}

function count(option: 'minutes' | 'seed' | 'machines', least: number): number {
  const number = Number(values[option]);
  if (Number.isInteger(number) && number >= least) return number;
  return refuse(`--${option} is "${values[option]}", but must be a whole number from ${String(least)}`);
}

function refuse(why: string): never {
  process.stderr.write(`campaign: ${why}\n`);
  process.exit(2);
}
