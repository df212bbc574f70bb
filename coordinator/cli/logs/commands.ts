import type { Command } from 'commander';
import { numberFrom, secondsFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { LogsOptions, ReportOptions } from './verbs.ts';

const exits = ['ok', 'failure', 'unreachable'] as const;

/** The same limits as in the API and in the settings. */
const mostLines = 10_000;
const daySeconds = 86_400;
const since = secondsFrom(366 * daySeconds);

/** `muster logs` and `muster report` */
export function logVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'logs', {
    summary: 'shows the logs of all nodes',
    description:
      'Shows the logs of all nodes, oldest first. This includes the last lines of a node that is down.',
    examples: [
      'muster logs shop -f',
      'muster logs db@b2 --since 1h',
      'muster logs @b3',
      "muster logs --grep 'PHP Fatal'",
    ],
    exits,
  })
    .argument('[WHAT]', 'an application or a role, @NODE, or both as in web@b1')
    .option('-f, --follow', 'continue with each new line, until interrupted')
    .option('-n, --lines <count>', 'how many of the newest lines to show', numberFrom(1, mostLines), 50)
    .option('--since <time>', 'show all lines of this time, as in 30m or 2d', since)
    .option('--grep <text>', 'show only lines that contain this text')
    .action(async (what: string | undefined, options: LogsOptions) => {
      exit(await (await import('./verbs.ts')).logs(context, what ?? '', options));
    });

  declareVerb(program, 'report', {
    summary: 'shows slow and popular pages, errors and crawlers',
    description:
      'Shows the slowest and the most requested pages, errors by cause, crawlers and slow queries.',
    examples: ['muster report', 'muster report shop --since 1h'],
    exits,
  })
    .argument('[APP]', 'the name of an application; default: all')
    .option('--since <time>', 'the time to report on; default: 1d', since)
    .action(async (app: string | undefined, { since: seconds = daySeconds }: Partial<ReportOptions>) => {
      exit(await (await import('./verbs.ts')).report(context, app, { since: seconds }));
    });
}
