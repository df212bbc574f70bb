import { Command } from 'commander';
import { adviceVerbs } from './advise/commands.ts';
import { alertVerbs } from './alert/commands.ts';
import { applicationVerbs } from './app/commands.ts';
import { backupVerbs } from './backup/commands.ts';
import { cacheVerbs } from './cache/commands.ts';
import { certificateVerbs } from './cert/commands.ts';
import { readingVerbs, rejoinVerb } from './cluster/commands.ts';
import { completionVerbs } from './completion/commands.ts';
import type { Context, LocalVerbs } from './context.ts';
import { dashboardVerb } from './dashboard/commands.ts';
import { dbVerbs } from './db/commands.ts';
import { exitLines } from './declare-verb.ts';
import { drillVerb } from './drill/commands.ts';
import { type ExitName, exitCodes } from './exit-codes.ts';
import { logVerbs } from './logs/commands.ts';
import { machineVerbs, selfVerbs } from './machine/commands.ts';
import { nodeVerbs } from './node/commands.ts';
import { operatorVerbs } from './operator/commands.ts';
import { rolloutVerbs } from './rollout/commands.ts';
import { settingsVerbs } from './settings/commands.ts';
import { storageVerbs } from './storage/commands.ts';
import { supportVerb } from './support/commands.ts';
import { tokenVerbs } from './token/commands.ts';
import { upgradeVerb } from './upgrade/commands.ts';

/** Creates the whole command line. `exit` gets the exit code of the verb. Errors are thrown. */
export function createProgram(context: Context, local: LocalVerbs, exit: (code: number) => void): Command {
  const program = new Command('muster')
    .description(
      'Turns a handful of Debian machines into one load-balanced web cluster and keeps it serving.',
    )
    .option('--debug', 'add the stack trace to errors')
    .exitOverride()
    .configureOutput({
      writeOut: (text) => context.out.write(text),
      writeErr: (text) => context.err.write(text),
      // The error is thrown and rendered like all other errors.
      outputError: () => undefined,
    });
  readingVerbs(program, context, exit);
  dashboardVerb(program, local);
  logVerbs(program, context, exit);
  settingsVerbs(program, context, exit);
  applicationVerbs(program, context, exit);
  rolloutVerbs(program, context, exit);
  nodeVerbs(program, context, exit);
  tokenVerbs(program, context, exit);
  operatorVerbs(program, context, exit);
  certificateVerbs(program, context, exit);
  cacheVerbs(program, context, exit);
  dbVerbs(program, context, exit);
  storageVerbs(program, context, exit);
  backupVerbs(program, context, exit);
  alertVerbs(program, context, exit);
  drillVerb(program, context, exit);
  adviceVerbs(program, context, exit);
  supportVerb(program, context, exit);
  upgradeVerb(program, context, exit);
  machineVerbs(program, local, exit);
  rejoinVerb(program, context, exit);
  selfVerbs(program, context, exit);
  completionVerbs(program, context, exit);
  const names = Object.keys(exitCodes) as ExitName[];
  program.addHelpText('after', ['', 'Exit codes:', ...exitLines(names)].join('\n'));
  return program;
}
