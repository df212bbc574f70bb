import { randomInt } from 'node:crypto';
import type { Command } from 'commander';

import { withLock } from '../core/lock.ts';
import { parseCpus, parseDisk, parseMem, parseNamedShape, parseRelease, type Shape } from '../core/shape.ts';
import { cluster } from './cluster.ts';
import { demo } from './demo.ts';
import { clear } from './down.ts';
import { list, table } from './ls.ts';
import { DEFAULT_SHAPE, up } from './up.ts';

const print = (line: string): void => void process.stderr.write(`lab: ${line}\n`);

interface UpOptions {
  readonly mem: string;
  readonly cpus: string;
  readonly disk: string;
  readonly release: string;
  readonly shape: readonly string[];
  readonly bare?: true;
  readonly withCurl?: true;
}

const upAction = async (count: string, options: UpOptions): Promise<void> => {
  const begun = performance.now();
  const machines = Number(count);
  const shapes: Record<string, Partial<Shape>> = {};
  for (const text of options.shape) {
    const [name, shape] = parseNamedShape(text, machines);
    shapes[name] = { ...shapes[name], ...shape };
  }
  const each = {
    memBytes: parseMem(options.mem),
    cpus: parseCpus(options.cpus),
    diskBytes: parseDisk(options.disk),
    init: 'systemd',
    release: parseRelease(options.release),
  } as const;
  const bare = options.withCurl ? 'curl' : 'bare';
  await up({ machines, tree: options.bare ? bare : 'full', each, shapes }, print);
  print(`${machines} machine(s) up in ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  process.stdout.write(table(await list()));
};

/** up, cluster, demo, ls, down. */
export const addLabCommands = (program: Command): void => {
  program
    .command('up <machines>')
    .description('boot machines: b1 at 10.77.0.11 and so on')
    .option('--mem <size>', 'memory of each', '2G')
    .option('--cpus <cores>', 'cores of each', '1')
    .option('--disk <size>', 'XFS data disk of each, at /srv', '8G')
    .option('--release <number>', 'Debian 12 or 13', String(DEFAULT_SHAPE.release))
    .option(
      '--shape <shape>',
      'one machine otherwise: b3=mem:4G,cpus:2,disk:20G,release:13,init:none (or init:kernel)',
      (one, all: string[]) => [...all, one],
      [],
    )
    .option('--bare', "Debian's standard system, without the packages of the roles")
    .option('--with-curl', 'with --bare: also install curl')
    .action(upAction);
  program
    .command('cluster <machines>')
    .description(
      'boot bare machines, install dist/payload on b1, and join the others with the line that it prints',
    )
    .option('--vip <address>', 'the shared address, for example 10.77.0.100')
    .action(async (count: string, options: { readonly vip?: string }) => {
      process.exitCode = await cluster(Number(count), options, print);
    });
  program
    .command('demo')
    .description('show what happens to a site when machines lose power; removes the lab at the end')
    .option('--seed <number>', 'repeats the power losses of an earlier run', Number, randomInt(1_000_000))
    .action(({ seed }: { readonly seed: number }) =>
      demo(seed, (line) => void process.stdout.write(`${line}\n`)),
    );
  program
    .command('ls')
    .description('list the machines and their state')
    .option('--json', 'print JSON')
    .action(async (options: { readonly json?: true }) => {
      const machines = await list();
      process.stdout.write(options.json ? `${JSON.stringify({ machines }, null, 2)}\n` : table(machines));
    });
  program
    .command('down')
    .description('remove the lab; base trees and downloaded packages stay')
    .action(() => withLock(clear));
};
