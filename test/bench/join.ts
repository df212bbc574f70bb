import { install } from '../lab/harness/cluster.ts';
import { waitForRosters } from '../lab/harness/haproxy.ts';
import { openLab } from '../lab/harness/index.ts';
import { join, tokenOn } from '../lab/harness/join.ts';
import { stepTimes } from '../lab/harness/step-times.ts';
import { figure, row, say, tableHead } from './figures.ts';

/** Includes the installation of all packages. */
const servingMs = 600_000;

/** The times of one join, in seconds. */
interface JoinTimes {
  readonly serving: number;
  readonly ended: number;
  readonly packages: number;
}

/**
 * Measures the time from the pasted line on a bare machine until it is in the first node's roster. The time for
 * packages is shown separately.
 */
export async function benchJoin(runs = 5): Promise<void> {
  const all: JoinTimes[] = [];
  // The first run fills the package cache and is not counted.
  for (let run = 0; run <= runs; run += 1) {
    const times = await measure();
    if (run > 0) all.push(times);
  }
  const sayRow = (what: string, seconds: (times: JoinTimes) => number): void =>
    say(row(what, figure(all.map(seconds)), 's'));
  say(tableHead);
  sayRow('until the new node gets requests, without packages', (one) => one.serving - one.packages);
  sayRow('until all its roles are ready, without packages', (one) => one.ended - one.packages);
  sayRow('packages', (one) => one.packages);
}

async function measure(): Promise<JoinTimes> {
  await using lab = await openLab({ machines: 2, bare: true });
  const [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
  await install(b1);
  const token = await tokenOn(b1);
  const startedMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startedMs) / 1_000;
  // The node gets requests before the command ends: the command also waits for the copy of the database.
  const [result, serving] = await Promise.all([
    join(b2, token),
    waitForRosters([b1], [b1, b2], servingMs).then(elapsedSeconds),
  ]);
  const ended = elapsedSeconds();
  const steps = stepTimes(result);
  say(steps.map(({ title, seconds }) => `${title} ${seconds} s`).join(', '));
  const packages = steps.find(({ title }) => title === 'packages')?.seconds;
  if (packages === undefined) throw new Error(`the output of the join has no step for packages:\n${result}`);
  return { serving, ended, packages };
}
