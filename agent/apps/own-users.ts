import { applicationPaths } from '../../roles/model/application-paths.ts';
import { stageIn, userIdOf, userOf, webServer } from '../../roles/model/application-user.ts';
import { asMusterError, MusterError } from '../../roles/model/errors.ts';
import { mountSeen } from '../../roles/model/mount.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Commands, Files, Questions } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import { parseGroup, parsePasswd } from '../host/accounts.ts';
import { runOrThrow } from '../host/commands.ts';
import { errorEvent } from '../reconcile/sentences.ts';
import type { Journal } from '../runtime/journal.ts';
import { Problems } from '../runtime/problems.ts';
import { nextAccountTask, type SharedFolder } from './next-stage.ts';
import { giveFiles, openFiles } from './shared-owner.ts';

export interface OwnUsersParts {
  readonly clock: Clock;
  readonly commands: Commands;
  readonly files: Files;
  readonly questions: Questions;
  readonly journal: Pick<Journal, 'tell'>;
  readonly signal: AbortSignal;
}

/** The common file system may stop answering. */
const answerTimeoutMs = 15_000;

/** The pause after a change of files that failed. Each attempt reads all folders. */
const retryMs = 60_000;

/**
 * Makes the user of each application on this machine, and moves applications of former versions of muster from `www-data`
 * to their users.
 */
export class OwnUsers {
  readonly #parts: OwnUsersParts;
  /** Applications that need no more changes. */
  readonly #settled = new Set<string>();
  /** The changes of files that run now, by application. A large folder takes hours. */
  readonly #changing = new Map<string, Promise<void>>();
  readonly #problems: Problems;

  constructor(parts: OwnUsersParts) {
    this.#parts = parts;
    this.#problems = new Problems(parts.journal);
  }

  /**
   * Takes the next step for an application. Returns whether the account that runs it has changed. Throws `not-allowed` if
   * another user of this machine has its id.
   */
  async keep(view: View, name: string): Promise<boolean> {
    const { files } = this.#parts;
    const id = userIdOf(view.applicationUsers, name);
    const { account } = applicationPaths(name);
    const stage = stageIn(await files.read(account));
    if (id === undefined || (stage === 'user' && this.#settled.has(name)) || this.#changing.has(name))
      return false;
    await makeUser(this.#parts, name, id);
    const folder = await this.#folder(view, name, id);
    const task = nextAccountTask(view, name, { stage, folder });
    if (task === 'open' || task === 'give') {
      this.#change(name, task === 'open' ? openFiles : giveFiles);
      return false;
    }
    if (task !== undefined) await files.write(account, `${task}\n`, { mode: 0o644 });
    else if (folder === 'own' || (folder === 'absent' && view.storage !== undefined)) this.#settled.add(name);
    return task !== undefined;
  }

  /** Resolves when no change of files runs any more. */
  async ended(): Promise<void> {
    await Promise.all(this.#changing.values());
  }

  #change(name: string, change: typeof openFiles): void {
    const work = change(this.#parts, name)
      .then(() => this.#problems.over(name))
      .catch(async (error: unknown) => {
        await this.#problems.report(errorEvent('web', asMusterError(error)), { subject: name });
        await this.#parts.clock.sleep(retryMs, this.#parts.signal);
      })
      .finally(() => this.#changing.delete(name));
    this.#changing.set(name, work);
  }

  /** Undefined while the common files do not answer. */
  async #folder({ storage }: View, name: string, id: number): Promise<SharedFolder | undefined> {
    if (storage === undefined) return 'absent';
    if (!(await this.#isMounted())) return undefined;
    const argv = ['/usr/bin/stat', '--format=%g %a', applicationPaths(name).shared] as const;
    const { exitCode, stdout, stderr } = await this.#parts.commands.run(argv, { timeoutMs: answerTimeoutMs });
    if (exitCode !== 0) {
      // Without the mount, the folder would seem to be absent.
      return stderr.includes('No such file') && (await this.#isMounted()) ? 'absent' : undefined;
    }
    const [group, mode] = stdout.trim().split(' ');
    // Another node has begun to make the folder, and has not set its owner yet.
    if (group === '0' && mode === '500') return 'absent';
    if (group !== String(id)) return 'former';
    return mode === '570' ? 'own' : 'open';
  }

  async #isMounted(): Promise<boolean> {
    const answer = await this.#parts.questions.ask({ kind: 'mount', path: paths.shared });
    return mountSeen(answer).state === 'answers';
  }
}

/** Makes the user and the group of an application, and closes its folder to the users of other applications. */
async function makeUser(
  { files, commands }: Pick<OwnUsersParts, 'files' | 'commands'>,
  name: string,
  id: number,
): Promise<void> {
  const own = userOf(name);
  const { home } = applicationPaths(name);
  const users = parsePasswd((await files.read('/etc/passwd')) ?? '');
  const groups = parseGroup((await files.read('/etc/group')) ?? '');
  const user = users.find((one) => one.name === own || one.uid === id);
  const group = groups.find((one) => one.name === own || one.gid === id);
  for (const found of [user, group]) {
    if (found === undefined || (found.name === own && found.gid === id)) continue;
    throw new MusterError('not-allowed', {
      what: `${name} cannot run as its own user on this node`,
      why: `its user ${own} must have the id ${String(id)}, but ${found.name} has the id ${String(found.gid)}`,
      next: `give ${found.name} another name and id, or remove it`,
    });
  }
  const numbered = ['--system', '--gid', String(id)] as const;
  if (group === undefined) await runOrThrow(commands, ['/usr/sbin/groupadd', ...numbered, own]);
  if (user === undefined) {
    const place = ['--no-create-home', '--home-dir', home, '--shell', '/usr/sbin/nologin'];
    await runOrThrow(commands, ['/usr/sbin/useradd', ...numbered, '--uid', String(id), ...place, own]);
  }
  await files.makeDirectory(paths.applications, { mode: 0o711 });
  await files.makeDirectory(home, { mode: 0o550, owner: `${webServer.user}:${own}` });
}
