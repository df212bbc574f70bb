import type { Command } from 'commander';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';

/** `muster support-bundle` */
export function supportVerb(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'support-bundle', {
    summary: 'collects what somebody needs to help you',
    description:
      'Writes the state of the cluster, its settings and the last logs of its services into one file, and lists its contents. Passwords, tokens and mail addresses are removed. Nothing is sent anywhere.',
    examples: ['muster support-bundle'],
    exits: ['ok', 'failure', 'unreachable'],
  }).action(async () => {
    exit(await (await import('./verbs.ts')).supportBundle(context));
  });
}
