import type { Command } from 'commander';
import { mostTokenMinutes, mostTokenUses, numberFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { AsData } from '../render/answer.ts';
import type { TokenCreateOptions } from './verbs.ts';

/** `muster token …` */
export function tokenVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  const token = declareVerb(program, 'token', {
    summary: 'manages the tokens with which machines join',
    description: 'Creates, lists, revokes and inspects the tokens with which machines join.',
    examples: ['muster token create', 'muster token ls'],
    exits: ['ok', 'failure', 'unreachable'],
  });

  declareVerb(token, 'create', {
    description: 'Creates a token and prints the line to paste on each new machine.',
    examples: ['muster token create', 'muster token create --uses 1 --minutes 10'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('--uses <count>', 'how many machines can join with it; default: 10', numberFrom(1, mostTokenUses))
    .option('--minutes <count>', 'how many minutes it is valid; default: 60', numberFrom(1, mostTokenMinutes))
    .option('--json', 'print the token and its lines as JSON')
    .action(async (options: TokenCreateOptions) => {
      exit(await (await import('./verbs.ts')).tokenCreate(context, options));
    });

  declareVerb(token, 'ls', {
    description: 'Lists all tokens, their state and the nodes that joined with them.',
    examples: ['muster token ls'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('--json', 'print the tokens as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).tokenLs(context, options));
    });

  declareVerb(token, 'revoke', {
    description: 'Makes a token invalid now. Nodes that joined with it stay in the cluster.',
    examples: ['muster token revoke tabcdefghijkl'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .argument('<ID>', 'the id of a token, as in muster token ls')
    .option('--json', 'print the answer as JSON')
    .action(async (id: string, options: AsData) => {
      const { change } = await import('../change.ts');
      exit(await change(context, options, (client) => client.revokeToken(id)));
    });
}
