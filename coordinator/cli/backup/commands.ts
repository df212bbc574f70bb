import type { Command } from 'commander';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { AsData } from '../render/answer.ts';

const exits = ['ok', 'failure', 'unreachable'] as const;

/** `muster backup …` */
export function backupVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  const backup = declareVerb(program, 'backup', {
    summary: 'shows, makes and checks backups',
    description:
      'Shows, makes and checks the backups of the cluster. muster makes one each night. To restore: muster db restore, muster restore, and for uploads: muster docs operations, section "Restore files".',
    examples: ['muster backup ls', 'muster backup now'],
    exits,
  });

  declareVerb(backup, 'ls', {
    description: 'Lists the backups, and shows the result of the last check.',
    examples: ['muster backup ls'],
    exits,
  })
    .option('--json', 'print the backups as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).backupLs(context, options));
    });

  declareVerb(backup, 'now', {
    description: 'Makes a backup of all databases, common files and releases now.',
    examples: ['muster backup now'],
    exits,
  })
    .option('--json', 'print the answer as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).backupTask(context, { does: 'copy' }, options));
    });

  declareVerb(backup, 'verify', {
    description: 'Restores the last backup in a database server of its own, and checks all tables.',
    examples: ['muster backup verify'],
    exits,
  })
    .option('--json', 'print the answer as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).backupTask(context, { does: 'verify' }, options));
    });

  declareVerb(backup, 'credentials', {
    description:
      'Stores the credentials for the target. If a value is missing, muster asks for it, so that no secret is on the command line.',
    examples: [
      'muster backup credentials AWS_ACCESS_KEY_ID=AKIA…',
      'muster backup credentials AWS_SECRET_ACCESS_KEY',
    ],
    exits,
  })
    .argument('<VARIABLE...>', 'NAME=VALUE, or NAME to enter the value at a prompt')
    .option('--json', 'print the answer as JSON')
    .action(async (variables: string[], options: AsData) => {
      exit(await (await import('./verbs.ts')).backupCredentials(context, variables, options));
    });

  declareVerb(backup, 'key', {
    description:
      'Shows what you need to restore the cluster after the loss of all machines. Keep it outside the cluster. Works only on a voter.',
    examples: ['muster backup key'],
    exits,
  })
    .option('--json', 'print the key as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).backupKey(context, options));
    });
}
