import { backupNode, isCopyDue, isNightlyDue, pauseAfter } from '../../coordinator/decide/backups.ts';
import {
  type BackupKeyReport,
  type BackupRequest,
  type BackupsReport,
  BackupTask,
  type Copy,
} from '../../coordinator/protocol/backups.ts';
import { schemaVersion } from '../../coordinator/protocol/cluster.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { backupSettingsOf, innerTarget } from '../../roles/model/backup.ts';
import { type Details, longestDetail } from '../../roles/model/facts.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Random } from '../../roles/model/ports.ts';
import { jsonOf } from '../../roles/model/text.ts';
import { nameOf, type View } from '../../roles/model/view.ts';
import { LockedError, listCopies, openRepository, type Repository } from '../host/restic.ts';
import { findRestored } from '../host/restored-database.ts';
import {
  checkRestored,
  dropRestored,
  markRestored,
  oldestLog,
  restoredAgeMs,
  restoredMoment,
  restoredSocket,
} from '../host/restored-server.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { Serial } from '../runtime/serial-queue.ts';
import { type CopyParts, copyDatabases, copyFiles, copyLog, forgetCopies } from './copy.ts';
import { BackupFailures, type Part } from './failures.ts';
import { removeOwnLocks, removeUnusedLocks, whenUnlocked } from './locks.ts';
import { notRestored, replaceDatabase } from './replace.ts';
import { copiesIn, type RepositoryParts, repositoryOf, setCredentials, troubleOf } from './repository.ts';
import { restoreDatabases } from './restore.ts';
import { reasonOf, TaskSlot, taskNames } from './task-slot.ts';

export interface BackupParts extends CopyParts, RepositoryParts {
  readonly random: Random;
  readonly journal: Journal;
  readonly source: Pick<DecisionSource, 'known' | 'store' | 'peers'>;
  readonly view: () => View | undefined;
}

/** With the time for the copy itself, at most a minute of writes is lost with the whole cluster. */
const logEveryMs = 40_000;
const lookEveryMs = 60_000;
const hourMs = 3_600_000;
/** Common files that take longer are copied only at night. */
const longestFilesMs = 3 * 60_000;
/** A restored copy that an operator may still look at. */
const keptRestoredMs = 24 * hourMs;

/** The result of the last check. It is kept for the next start of the agent. */
const checkPath = `${paths.state}/backup-check.json`;

/** Whether a restore has ended earlier than the time between two copies of the logs explains. */
const isShort = (reached: Date, wanted: Date): boolean =>
  wanted.getTime() - reached.getTime() > 2 * logEveryMs;

/** Makes the backups of the cluster while this node is the one that does it, and restores them. */
export class Backups {
  /** The replacements of databases in the server of this node, for a node that has restored them. */
  readonly loads: TaskSlot;
  readonly #parts: BackupParts;
  readonly #failures: BackupFailures;
  /** `work`: long tasks, one after another. `log`: what needs the repository for itself for a moment. */
  readonly #queue = new Serial();
  readonly #task: TaskSlot;
  readonly #check: TaskSlot;
  #copies: readonly Copy[] = [];
  /** The target that was opened. Undefined after a failure, and while another node makes the backups. */
  #opened: string | undefined;
  /** After repeated failures, the next copy of all data waits. */
  #pausedUntilMs = 0;
  #hourlyMs = Number.NEGATIVE_INFINITY;
  /** How long the last copy of the common files took. */
  #filesMs = 0;
  #mayHaveLocks = true;

  constructor(parts: BackupParts) {
    this.#parts = parts;
    this.#failures = new BackupFailures(parts.clock, parts.journal);
    const slot = (): TaskSlot => new TaskSlot(parts.clock);
    [this.#task, this.#check, this.loads] = [slot(), slot(), slot()];
  }

  /** What the other nodes need to know about the backups, as details of the role `db`. */
  words(): Details {
    const cause = this.#failures.cause();
    if (this.#opened === undefined && cause === undefined) return {};
    const check = this.#check.last();
    return {
      backup: (cause ?? 'works').slice(0, longestDetail),
      ...(check?.state === 'failed' ? { check: check.sentence.slice(0, longestDetail) } : {}),
    };
  }

  /** Copies the binary logs all the time and everything each night, until the signal aborts. */
  async run(): Promise<void> {
    const check = BackupTask.safeParse(jsonOf((await this.#parts.files.read(checkPath)) ?? ''));
    if (check.success) this.#check.recall(check.data);
    const loop = (part: Part, periodMs: number, run: (view: View) => Promise<void>): Promise<void> =>
      startLoop({
        ...this.#parts,
        periodMs,
        run: async () => {
          const view = this.#parts.view();
          if (view !== undefined && backupNode(view)?.record.id === view.self) await run(view);
          else await this.#rest(part, view);
          return false;
        },
        onError: (error) => this.#failed(part, error),
      }).ended;
    await Promise.all([
      loop('log', logEveryMs, (view) => this.#copyLog(view)),
      loop('data', lookEveryMs, (view) => this.#queue.run('work', () => this.#copyIfDue(view))),
      startLoop({
        ...this.#parts,
        periodMs: lookEveryMs,
        run: () => this.#failures.reportOverdue().then(() => false),
        onError: (error) => this.#failed('log', error),
      }).ended,
    ]);
  }

  async report(): Promise<BackupsReport> {
    const view = this.#view();
    const target = backupSettingsOf(view).target ?? innerTarget;
    const trouble = await troubleOf(this.#repository(view).then((repository) => this.#list(repository)));
    const [task, check, restored] = [this.#task.last(), this.#check.last(), await restoredMoment()];
    return {
      schemaVersion,
      node: nameOf(view, view.self),
      target,
      outside: target !== innerTarget,
      copies: trouble === undefined ? [...this.#copies] : [],
      ...(trouble === undefined ? {} : { trouble }),
      ...(task === undefined ? {} : { task }),
      ...(check === undefined ? {} : { check }),
      ...(restored === undefined ? {} : { restored }),
    };
  }

  async key(): Promise<BackupKeyReport> {
    return { schemaVersion, environment: {}, ...(await repositoryOf(this.#parts, this.#view())) };
  }

  /** Starts a task of an operator. Throws `not-allowed` while another one runs. */
  begin(request: BackupRequest): void {
    void this.#task.run(taskNames[request.does], () =>
      this.#queue.run('work', () => this.#perform(request, this.#view())),
    );
  }

  async #perform(request: BackupRequest, view: View): Promise<string> {
    if (request.does === 'replace')
      return replaceDatabase({ ...this.#parts, loads: this.loads }, view, request.database);
    if (request.does === 'credentials') return setCredentials(this.#parts, request.set);
    const repository = await this.#repository(view);
    if (request.does === 'verify') {
      const result = await this.#verify(repository);
      if (result?.state === 'done') return result.sentence;
      throw new Error(result?.sentence);
    }
    if (request.does === 'restore') return this.#restore(repository, request.database, new Date(request.to));
    await this.#copyAll(repository, view);
    return 'the backup is complete';
  }

  async #copyLog(view: View): Promise<void> {
    const repository = await this.#repository(view);
    await this.#queue.run('log', () => copyLog(this.#parts, repository));
    this.#failures.clear('log');
  }

  async #copyIfDue(view: View): Promise<void> {
    const { clock } = this.#parts;
    if (clock.monotonicMs() < this.#pausedUntilMs) return;
    const repository = await this.#repository(view);
    const now = clock.now();
    // The check takes much of a machine's time, so it waits for the night.
    const isNightly = isNightlyDue(this.#copies, now);
    if (isCopyDue(this.#copies, (await oldestLog()) ?? now, now)) {
      await this.#copyAll(repository, view);
      if (isNightly && (await this.#mayVerify())) await this.#verify(repository);
    } else if (clock.monotonicMs() - this.#hourlyMs > hourMs) {
      if (this.#filesMs < longestFilesMs) await this.#copyFiles(repository);
      await this.#forget(repository, view, false);
    }
    this.#failures.clear('data');
  }

  /** The check would delete a restored copy, which an operator may still need. */
  async #mayVerify(): Promise<boolean> {
    const ageMs = await restoredAgeMs(this.#parts.clock.now());
    return ageMs === undefined || ageMs > keptRestoredMs;
  }

  async #copyAll(repository: Repository, view: View): Promise<void> {
    await whenUnlocked(this.#parts, () => copyDatabases(this.#parts, repository));
    await whenUnlocked(this.#parts, () => this.#copyFiles(repository));
    await this.#forget(repository, view, true).catch((error: unknown) => {
      // The backup is complete. The hourly turn deletes old copies too, and reports a lock that stays.
      if (!(error instanceof LockedError)) throw error;
    });
    await this.#list(repository);
    this.#failures.clear('data');
  }

  async #copyFiles(repository: Repository): Promise<void> {
    const startedMs = this.#parts.clock.monotonicMs();
    await copyFiles(this.#parts, repository);
    this.#filesMs = this.#parts.clock.monotonicMs() - startedMs;
  }

  async #forget(repository: Repository, view: View, prune: boolean): Promise<void> {
    await this.#queue.run('log', () => forgetCopies(this.#parts, repository, backupSettingsOf(view), prune));
    this.#hourlyMs = this.#parts.clock.monotonicMs();
  }

  /** Restores all databases beside the live ones. Returns the moment that was reached. */
  async #restoreAll(repository: Repository, to: Date): Promise<Date> {
    // Without it, the changes of the last seconds are missing. A restore is still possible.
    await this.#queue.run('log', () => copyLog(this.#parts, repository)).catch(() => undefined);
    await this.#list(repository);
    return restoreDatabases(repository, this.#copies, to, this.#parts.signal);
  }

  /** Restores and checks the last backup. Returns the result, which is also kept and told. */
  async #verify(repository: Repository): Promise<BackupTask | undefined> {
    const { files, journal } = this.#parts;
    await this.#check.run(taskNames.verify, () => this.#restoreAndCheck(repository));
    const result = this.#check.last();
    await files.write(checkPath, JSON.stringify(result), { mode: 0o600 });
    const [kind, sentence] = [result?.state === 'done' ? 'info' : 'error', result?.sentence ?? ''] as const;
    await journal.tell({
      kind,
      role: 'db',
      id: 'backup.checked',
      sentence: `${taskNames.verify}: ${sentence}`,
    });
    return result;
  }

  async #restoreAndCheck(repository: Repository): Promise<string> {
    const { signal, clock } = this.#parts;
    try {
      const now = clock.now();
      const reached = await this.#restoreAll(repository, now);
      if (isShort(reached, now)) throw new Error(`no backup has the changes since ${reached.toISOString()}`);
      await checkRestored(signal);
      return `the databases of ${reached.toISOString()} were restored and checked`;
    } finally {
      await dropRestored(signal);
    }
  }

  async #restore(repository: Repository, database: string, to: Date): Promise<string> {
    const { signal } = this.#parts;
    // If this restore fails, --replace must not take an earlier one for it.
    await dropRestored(signal);
    const moment = await this.#restoreAll(repository, to);
    const reached = moment.toISOString();
    const gap = isShort(moment, to) ? `; no backup has the changes from then until ${to.toISOString()}` : '';
    if ((await findRestored(database, signal)) === undefined) {
      await dropRestored(signal);
      throw notRestored(database, `there was no such database at ${reached}${gap}`);
    }
    await markRestored(moment);
    const view = this.#view();
    const look = `mariadb --default-character-set=utf8mb4 --socket=${restoredSocket} ${database}`;
    return `${database} as of ${reached} is beside the live database${gap}; to look at it, on ${nameOf(view, view.self)}: ${look}`;
  }

  /** Opens the target if it is a new one. */
  async #repository(view: View): Promise<Repository> {
    const repository = await repositoryOf(this.#parts, view);
    this.#mayHaveLocks = true;
    // Two programs that create the same repository at once would damage it.
    await this.#queue.run('open', async () => {
      if (this.#opened === repository.target) return;
      await openRepository(repository, this.#parts.signal);
      await removeUnusedLocks(repository, view, this.#parts.signal);
      await this.#list(repository);
      this.#opened = repository.target;
    });
    return repository;
  }

  async #list(repository: Repository): Promise<void> {
    this.#copies = copiesIn(await listCopies(repository, this.#parts.signal));
  }

  #view(): View {
    const view = this.#parts.view();
    if (view !== undefined) return view;
    throw new Error('this node does not know its decisions yet');
  }

  /** Another node makes the backups now. */
  async #rest(part: Part, view: View | undefined): Promise<void> {
    this.#opened = undefined;
    this.#failures.clear('log');
    this.#failures.clear('data');
    if (part === 'data' && this.#mayHaveLocks)
      this.#mayHaveLocks = !(await this.#queue.run('work', () => removeOwnLocks(this.#parts, view)));
  }

  async #failed(part: Part, error: unknown): Promise<void> {
    if (this.#parts.signal.aborted) return;
    // The repository may be gone, for example with the common files. It is then created again.
    this.#opened = undefined;
    const failures = await this.#failures.add(part, reasonOf(error));
    if (part === 'data' && failures > 1)
      this.#pausedUntilMs = this.#parts.clock.monotonicMs() + pauseAfter(failures);
  }
}
