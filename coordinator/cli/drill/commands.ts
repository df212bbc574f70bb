import type { Command } from 'commander';
import { numberFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { DrillOptions } from './verbs.ts';

/** The same limit as in the API. */
const longestSeconds = 120;

/** `muster drill` */
export function drillVerb(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'drill', {
    summary: 'cuts a node off, and measures what visitors notice',
    description:
      'Cuts a node off as if its power had failed, measures pages, writes and sessions, and brings it back. Stops at the first damage. Refuses if the cluster may not survive it.',
    examples: ['muster drill b2', 'muster drill --seconds 30 --max-wait 10 --yes'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .argument('[NODE]', 'the name of another node; default: all others, one after the other')
    .option('--seconds <count>', 'how long the node is off', numberFrom(5, longestSeconds), 60)
    .option(
      '--max-wait <seconds>',
      'end the drill if visitors wait longer than this',
      numberFrom(1, longestSeconds),
      20,
    )
    .option('-y, --yes', 'do not ask for confirmation', false)
    .action(async (node: string | undefined, options: DrillOptions) => {
      exit(await (await import('./verbs.ts')).drill(context, node, options));
    });
}
