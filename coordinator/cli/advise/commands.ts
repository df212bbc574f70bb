import type { Command } from 'commander';
import { numberFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { BenchOptions } from './bench.ts';

const exits = ['ok', 'failure', 'unreachable'] as const;

/** `muster advise` and `muster bench` */
export function adviceVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'advise', {
    summary: 'estimates which limit the cluster reaches first',
    description:
      'Estimates from the busiest time of the last day which limit the cluster reaches first, at how many visitors, and what helps.',
    examples: ['muster advise'],
    exits,
  }).action(async () => {
    exit(await (await import('./verbs.ts')).adviseVerb(context));
  });

  declareVerb(program, 'bench', {
    summary: 'measures how many requests a page can take',
    description:
      'Requests a page with more and more clients, until the cluster gets no faster, answers slowly, or fails. Visitors notice this load.',
    examples: ['muster bench http://shop.example/'],
    exits,
  })
    .argument('<URL>', 'a page of an application; the requests go to this cluster, whatever DNS says')
    .option('--seconds <count>', 'the length of each step', numberFrom(1, 60), 10)
    .option('-y, --yes', 'do not ask for confirmation', false)
    .action(async (url: string, options: BenchOptions) => {
      exit(await (await import('./bench.ts')).bench(context, url, options));
    });
}
