import type { Command } from 'commander';
import { longestCanarySeconds, secondsFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { AsData } from '../render/answer.ts';
import type { ChangeOptions } from './propose.ts';

interface Yes {
  readonly yes?: boolean;
}

/** `muster settings …` */
export function settingsVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  const settings = declareVerb(program, 'settings', {
    summary: 'shows or changes the settings',
    description:
      'Shows or changes the settings of the cluster. Shows each change and asks before it applies it.',
    examples: ['muster settings show', 'muster settings set cluster.name=shop'],
    exits: ['ok', 'failure', 'unreachable'],
  });

  declareVerb(settings, 'show', {
    description: 'Shows all settings as YAML, including defaults.',
    examples: ['muster settings show'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('--json', 'print them as JSON, with the revision')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).settingsShow(context, options));
    });

  declareVerb(settings, 'set', {
    description: 'Changes settings: all of the given ones, or none. First shows the changes.',
    examples: ['muster settings set cluster.name=shop', 'muster settings set --yes vip=10.77.0.100'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .argument(
      '<KEY=VALUE...>',
      'a key and its value, as in cluster.name=shop; the last part of a key is enough if no other key ends with it',
    )
    .option(
      '--canary <time>',
      'for the section web: how long one node uses them before the others do, as in 1m',
      secondsFrom(longestCanarySeconds),
    )
    .option('-y, --yes', 'do not ask', false)
    .action(async (assignments: string[], options: ChangeOptions) => {
      exit(await (await import('./verbs.ts')).settingsSet(context, assignments, options));
    });

  declareVerb(settings, 'edit', {
    description: 'Opens all settings in $VISUAL or $EDITOR. Shows the changes before it applies them.',
    examples: ['EDITOR=nano muster settings edit'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('-y, --yes', 'do not ask after the editor is closed')
    .action(async ({ yes = false }: Yes) => {
      exit(await (await import('./verbs.ts')).settingsEdit(context, { yes }));
    });
}
