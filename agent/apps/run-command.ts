import { randomUUID } from 'node:crypto';
import type { Application, ApplicationName, Release } from '../../roles/model/application.ts';
import { applicationPaths, releasePath } from '../../roles/model/application-paths.ts';
import { type Account, accountAt, stageIn } from '../../roles/model/application-user.ts';
import { wordsOf } from '../../roles/model/command-line.ts';
import { messageOf } from '../../roles/model/errors.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, CommandResult, Commands, Files, Secrets } from '../../roles/model/ports.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import { commandEnvironment } from '../../roles/web/command-settings.ts';
import type { Environment } from '../../roles/web/environment.ts';
import { environmentText, separateCommand } from '../../roles/web/separate-command.ts';
import { siteLog } from '../../roles/web/service.ts';
import { cleanEnvironment } from '../host/environment.ts';
import { fillIn } from '../identity/secrets/fill-in.ts';

export interface CommandParts {
  readonly commands: Commands;
  readonly files: Files;
  readonly secrets: Secrets;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The migration of a large table takes minutes. Longer work belongs in a worker. */
const timeoutMs = 900_000;

/** Of each output, the log gets this much. The agent has little memory, and many commands may run at once. */
const lastBytes = 128 * 1024;

/** systemd ends what is left of a command when muster has stopped waiting for it. */
const endSeconds = timeoutMs / 1000 + 5;

/**
 * Runs one command of a release as the application's user, in the release's folder. Undefined if it succeeded, else the
 * reason.
 */
export async function runCommand(
  parts: CommandParts,
  view: View,
  { application, release, command }: { application: Application; release: Release; command: string },
): Promise<string | undefined> {
  const words = wordsOf(command);
  if (words === undefined) return 'the command needs a shell, but muster runs it without one';
  const { name } = application;
  const argv = ['/usr/bin/env', '-C', releasePath(name, release.id), ...words] as const;
  try {
    const environment = await openEnvironment(parts.secrets, commandEnvironment(view, application, release));
    const account = await accountOf(parts.files, name);
    const run = selfOf(view).facts?.hardware.init === 'systemd' ? runSeparated : runDirectly;
    const ended = await run(parts, { argv, account, environment });
    const said = `${ended.stdout}${ended.stderr}`;
    await note(parts, application, command, ended.exitCode, said);
    if (ended.exitCode === 0) return undefined;
    return `${command} ended with exit code ${String(ended.exitCode)}: ${causeIn(said)}`;
  } catch (error) {
    return `${command}: ${messageOf(error)}`;
  }
}

/** The account that runs the code of an application on this node. */
export async function accountOf(files: Pick<Files, 'read'>, name: ApplicationName): Promise<Account> {
  return accountAt(name, stageIn(await files.read(applicationPaths(name).account)));
}

interface Run {
  readonly argv: readonly [string, ...string[]];
  readonly account: Account;
  readonly environment: Readonly<Record<string, string>>;
}

/** Each command has a file of its own, because commands of two releases may start at the same time. */
async function runSeparated(
  { commands, files, signal }: CommandParts,
  { argv, account, environment }: Run,
): Promise<CommandResult> {
  const { HOME: _ofRoot, ...clean } = cleanEnvironment();
  const environmentFile = `${paths.run}/environment/${randomUUID()}`;
  // The command ends with the agent, which could not report its result.
  const properties = [`RuntimeMaxSec=${String(endSeconds)}`, 'BindsTo=muster.service'];
  const program = separateCommand({ account, environmentFile, words: argv, streams: '--pipe', properties });
  await files.write(environmentFile, environmentText({ ...clean, ...environment }), { mode: 0o600 });
  try {
    return await commands.run(program, { timeoutMs, lastBytes, signal });
  } finally {
    await files.remove(environmentFile);
  }
}

/** runuser is not used, because it runs as root with this environment: glibc loads libraries from GCONV_PATH. */
async function runDirectly(
  { commands, signal }: CommandParts,
  { argv, account: { user }, environment }: Run,
): Promise<CommandResult> {
  return commands.run(argv, { user, timeoutMs, lastBytes, environment, signal });
}

/** The variables, with the values of their secrets. */
export async function openEnvironment(
  secrets: Secrets,
  environment: Environment,
): Promise<Record<string, string>> {
  const values: Record<string, string> = {};
  for (const [key, value] of Object.entries(environment)) values[key] = await fillIn(secrets, [value].flat());
  return values;
}

async function note(
  { files, clock }: CommandParts,
  { name }: Application,
  command: string,
  exitCode: number,
  said: string,
): Promise<void> {
  const head = `${clock.now().toISOString()} ${command} (exit ${String(exitCode)})`;
  const tail = said === '' || said.endsWith('\n') ? said : `${said}\n`;
  await files.append(siteLog(name, 'command'), `${head}\n${tail}`, { mode: 0o640, owner: 'root:adm' });
}

/** The last line, or the one in which PHP names an exception. Its stack trace follows that line. */
function causeIn(text: string): string {
  const lines = text.trim().split(/[\r\n]/);
  return (lines.findLast((line) => line.includes('Fatal error:')) ?? lines.at(-1) ?? '').trim();
}
