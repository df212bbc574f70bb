import { restorePoint } from '../../coordinator/decide/restore-point.ts';
import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { type Application, releaseOf } from '../../roles/model/application.ts';
import { applicationPaths } from '../../roles/model/application-paths.ts';
import { type ApplicationState, stateOf } from '../../roles/model/application-state.ts';
import { accountAt, stageIn, userIdOf } from '../../roles/model/application-user.ts';
import { ownDebian } from '../../roles/model/debian-releases.ts';
import { asMusterError, type ErrorCode } from '../../roles/model/errors.ts';
import { listen } from '../../roles/model/listen.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Files, Random } from '../../roles/model/ports.ts';
import { runnableOn } from '../../roles/model/requirements.ts';
import { applicationFor } from '../../roles/model/rollout.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import { mailFoldersOf } from '../../roles/web/sendmail.ts';
import { errorEvent } from '../reconcile/sentences.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { passRestorePoint } from '../runtime/pass-restore-point.ts';
import { Problems } from '../runtime/problems.ts';
import { bringFiles } from './bring-files.ts';
import { checkRelease } from './check-release.ts';
import { fetchArchive } from './fetch.ts';
import { checkHealth, type HealthCheckParts, schemeOf, serves } from './health-check.ts';
import { type AppTask, appTasksOf } from './next-task.ts';
import { OwnUsers } from './own-users.ts';
import { deletePreviewFiles, type PreviewFilesParts, preparePreview } from './preview-files.ts';
import { type CommandParts, runCommand } from './run-command.ts';
import { makeSharedFolders } from './shared-folders.ts';
import type { ReleaseStore } from './store.ts';

export interface ReleaseLoopParts extends HealthCheckParts, CommandParts, PreviewFilesParts {
  readonly files: Files;
  readonly random: Random;
  readonly journal: Journal;
  readonly store: ReleaseStore;
  readonly peers: Pick<PeerApi, 'stream'>;
  readonly view: () => View | undefined;
  /** Called when something changed on this machine. The plan and the reports of the web server depend on it. */
  readonly onChange: () => void;
}

/** A missed change is handled within this time. */
const periodMs = 5_000;

/** Errors that end without a change by the operator. */
const passing: ReadonlySet<ErrorCode> = new Set(['peer-unreachable', 'files-unreachable']);

/**
 * Keeps the releases on this machine as the decisions say. Applications are handled independently, so a slow one does
 * not delay the others.
 */
export class ReleaseLoop {
  readonly #parts: ReleaseLoopParts;
  readonly #busy = new Map<string, Promise<void>>();
  /** Applications whose release command runs now. */
  readonly #running = new Set<string>();
  /** The storage decision for which the folders of each application were made. */
  readonly #foldersEpoch = new Map<string, number>();
  /** The subjects are the applications. */
  readonly #problems: Problems;
  readonly #users: OwnUsers;

  constructor(parts: ReleaseLoopParts) {
    this.#parts = parts;
    this.#problems = new Problems(parts.journal);
    this.#users = new OwnUsers(parts);
  }

  /** Runs until the signal aborts. `onDecision`: calls the listener whenever decisions have changed. */
  async run(onDecision: (listener: () => void) => () => void): Promise<void> {
    const { clock, random, signal, journal } = this.#parts;
    const loop = startLoop({
      clock,
      random,
      signal,
      periodMs,
      run: async () => {
        await this.#lookAround();
        return false;
      },
      onError: async (error) => {
        await journal.tell(errorEvent('web', asMusterError(error)));
      },
    });
    const stop = onDecision(() => loop.wake());
    await loop.ended;
    stop();
    await Promise.all(this.#busy.values());
    await this.#users.ended();
  }

  async #lookAround(): Promise<void> {
    const view = this.#parts.view();
    if (view === undefined) return;
    const applications = view.applications ?? [];
    for (const one of applications) this.#begin(one.name, () => this.#keep(one));
    const names = await this.#parts.files.list(paths.applications);
    const known = new Set(['words', ...applications.map(({ name }) => name)]);
    for (const name of names.filter((one) => !known.has(one))) this.#begin(name, () => this.#forget(name));
  }

  /** Starts the work for an application, unless it is still in progress. */
  #begin(name: string, start: () => Promise<void>): void {
    if (this.#busy.has(name)) return;
    const work = start()
      .catch((error: unknown) =>
        this.#problems.report(errorEvent('web', asMusterError(error)), { subject: name }),
      )
      .finally(() => this.#busy.delete(name));
    this.#busy.set(name, work);
  }

  /** Deletes what a removed application has left. An archive may belong to an application that is being created. */
  async #forget(name: string): Promise<void> {
    const { store, files } = this.#parts;
    const { home, state } = applicationPaths(name);
    const group = userIdOf(this.#parts.view()?.applicationUsers, name);
    await store.forget({ name, releases: [] });
    if (group !== undefined) await files.remove(mailFoldersOf(group).home);
    await deletePreviewFiles(this.#parts, name);
    // A new application with this name must not get the results of this one.
    await files.remove(state);
    if ((await store.archives(name)).length === 0) await files.remove(home);
  }

  async #keep({ name }: Application): Promise<void> {
    const { store, files } = this.#parts;
    for (;;) {
      const view = this.#parts.view();
      const application = view?.applications?.find((one) => one.name === name);
      if (view === undefined || application === undefined || this.#parts.signal.aborted) return;
      const carried = selfOf(view).roles.includes('web');
      if ((await store.forget(application)).length > 0) this.#parts.onChange();
      // A node that serves no pages keeps the archives it received until other nodes have them.
      if (!carried) return;
      if (await this.#users.keep(view, name)) this.#parts.onChange();
      const [task] = appTasksOf({
        self: view.self,
        application: runnableOn(ownDebian(view), applicationFor(view, view.self, application)),
        unpacked: await store.unpacked(name),
        state: stateOf(await files.read(applicationPaths(name).state)),
        running: this.#running.has(name),
      });
      if (task === undefined) return this.#keepFolders(view, application);
      await this.#do(view, application, task);
      this.#problems.over(name);
      this.#parts.onChange();
      if (task.kind === 'watch') return;
    }
  }

  /** A volume with one copy may be a new, empty one: see `muster node rm --lose-files`. */
  async #keepFolders(view: View, application: Application): Promise<void> {
    const { name, current } = application;
    const [{ storage }, release] = [view, releaseOf(application, current)];
    if (release === undefined || storage?.bricks.length !== 1) return;
    const isMounted = selfOf(view).facts?.details?.web?.['shared'] === 'gluster';
    if (!isMounted || this.#foldersEpoch.get(name) === storage.epoch) return;
    const stage = stageIn(await this.#parts.files.read(applicationPaths(name).account));
    await makeSharedFolders(this.#parts, view, { name, stage, isNew: true }, release.manifest.writable);
    this.#foldersEpoch.set(name, storage.epoch);
  }

  async #do(view: View, application: Application, task: AppTask): Promise<void> {
    switch (task.kind) {
      case 'unpack':
        return this.#unpack(view, application, task);
      case 'cut-off':
        return this.#note(application, {
          kind: 'fault',
          attempt: task.attempt,
          why: 'its release command was interrupted; it may have run in part',
        });
      case 'command':
        return this.#command(view, application, task);
      case 'prove': {
        const why = await checkHealth(this.#parts, application, task.release, schemeOf(view, application));
        if (this.#parts.signal.aborted) return;
        const { attempt } = task;
        return this.#note(
          application,
          why === undefined ? { kind: 'proved', attempt, why: '' } : { kind: 'fault', attempt, why },
        );
      }
      case 'watch': {
        const where = `${selfOf(view).record.address}:${String(listen.web)}`;
        await serves(this.#parts, where, applicationFor(view, view.self, application), task.release);
      }
    }
  }

  async #unpack(
    view: View,
    application: Application,
    { release }: Extract<AppTask, { kind: 'unpack' }>,
  ): Promise<void> {
    const { store, peers, signal, journal } = this.#parts;
    const { name, next } = application;
    try {
      if (!(await store.hasArchive(name, release))) {
        await fetchArchive(peers, store, view, { name, release, signal });
      }
      if (next?.release === release.id) await checkRelease(this.#parts, name, release);
      const { writable } = release.manifest;
      const stage = stageIn(await this.#parts.files.read(applicationPaths(name).account));
      const isNew = application.current === undefined;
      await makeSharedFolders(this.#parts, view, { name, stage, isNew }, writable);
      const of = view.previews?.[name]?.of;
      if (of !== undefined) await preparePreview(this.#parts, view, { name, of, release });
      // Later, an empty folder may be what the application wants. The node with the archive copies the files of a preview.
      const isDeployed = next?.release === release.id && !next.back;
      const brings = isDeployed && (of === undefined || release.from === view.self);
      await store.unpack(name, release, async (brought) => {
        if (!brings) return;
        const { user } = accountAt(name, stage);
        await bringFiles(this.#parts.commands, { name, user, writable, node: view.self }, brought);
      });
    } catch (thrown) {
      const error = asMusterError(thrown);
      // An unreachable node or file system is tried again. Any other error, such as a full disk, ends the deploy.
      if (next?.release === release.id && !passing.has(error.code)) {
        await this.#note(application, { kind: 'fault', attempt: next.attempt, why: error.message });
      }
      throw error;
    }
    await journal.tell({
      kind: 'info',
      role: 'web',
      id: 'web.release-unpacked',
      sentence: `${release.id} of ${name} was unpacked on this node`,
    });
  }

  async #command(
    view: View,
    application: Application,
    task: Extract<AppTask, { kind: 'command' }>,
  ): Promise<void> {
    const { release, attempt } = task;
    const command = release.manifest.release ?? '';
    this.#running.add(application.name);
    try {
      await passRestorePoint(this.#parts.clock, restorePoint(new Date(release.at)), this.#parts.signal);
      await this.#write(application, { begun: attempt });
      const why = await runCommand(this.#parts, view, { application, release, command });
      // If the end of the agent interrupted the command, the agent reports it after its next start.
      if (this.#parts.signal.aborted && why !== undefined) return;
      await this.#note(
        application,
        why === undefined ? { kind: 'ran', attempt, why: '' } : { kind: 'fault', attempt, why },
      );
    } finally {
      this.#running.delete(application.name);
    }
  }

  async #note(application: Application, result: NonNullable<ApplicationState['result']>): Promise<void> {
    await this.#write(application, { result });
  }

  async #write({ name }: Application, part: ApplicationState): Promise<void> {
    const { files } = this.#parts;
    const path = applicationPaths(name).state;
    const state = { ...stateOf(await files.read(path)), ...part };
    await files.write(path, `${JSON.stringify(state)}\n`, { mode: 0o600 });
  }
}
