import { ensureOff } from '../../roles/model/ensure.ts';
import { asMusterError, type MusterError } from '../../roles/model/errors.ts';
import type { Details, Health } from '../../roles/model/facts.ts';
import { nothingObserved, type Observed } from '../../roles/model/observed.ts';
import type { ServiceSpec } from '../../roles/model/service.ts';
import type { FileStep, Step } from '../../roles/model/step.ts';
import { isReachable, selfOf, type View } from '../../roles/model/view.ts';
import type { Role, RoleInput } from '../../roles/role.ts';
import { unlessAborted } from '../runtime/aborted.ts';
import type { Journal } from '../runtime/journal.ts';
import { Problems } from '../runtime/problems.ts';
import { readReleaseRecord } from '../upgrade/release-record.ts';
import { type ExecuteParts, execute } from './execute.ts';
import { observe } from './observe.ts';
import { Answers, KeptAnswers } from './questions.ts';
import { Restarts } from './restarts.ts';
import { errorEvent, stepEvent } from './sentences.ts';

/** What a role plans for, without what was observed on this machine. */
type Situation = Omit<RoleInput<unknown>, 'observed'>;

export interface CycleReport {
  readonly health: Health;
  readonly applied: string;
  readonly details: Details;
  /** What the cycle did, in one sentence. */
  readonly sentence: string;
  /** True if something was changed. Then the next cycle follows at once, unless the role is done. */
  readonly changed: boolean;
  /** Whether nothing is left to do. */
  readonly isDone: boolean;
}

/** One role's cycle on this node: observe, plan, execute, report. It remembers the last observation. */
export class RoleCycle {
  readonly #role: Role;
  readonly #parts: ExecuteParts;
  readonly #journal: Journal;
  readonly #kept: KeptAnswers;
  readonly #answers: Answers;
  #before: Observed = nothingObserved;
  /** What the last cycle reported, as a text to compare. Undefined if the role was not ready or had something to do. */
  #settled: string | undefined;
  readonly #problems: Problems;
  readonly #restarts: Restarts;

  /** `wake`: called when an answer arrives that a cycle did not wait for. */
  constructor(role: Role, parts: ExecuteParts, journal: Journal, wake: () => void = () => undefined) {
    this.#role = role;
    this.#parts = parts;
    this.#journal = journal;
    this.#problems = new Problems(journal);
    this.#restarts = new Restarts(role.name, parts.clock);
    this.#kept = new KeptAnswers(parts);
    this.#answers = new Answers(this.#kept, parts.clock, wake);
  }

  /**
   * `present` returns the view and the settings of the moment. `onLook` gets the role's health before any step runs,
   * because an installation may take minutes. Undefined if the agent ended meanwhile: it does not wait for a slow
   * server, and runs no more steps.
   */
  async run(present: () => Situation, onLook: (health: Health) => void): Promise<CycleReport | undefined> {
    const { signal } = this.#parts;
    this.#settled = undefined;
    const { view, settings } = present();
    const input = await unlessAborted(signal, this.#look({ view, settings }));
    if (input === undefined) return undefined;
    const steps = this.#steps(input);
    if (steps.length > 0) onLook(this.#health(input));
    let changed = false;
    const independent = independentUnits([...this.#role.services(input), ...steps.flatMap(serviceOf)]);
    /** Why a step of an independent service or a task was not carried out, by unit or task. */
    const troubles = new Map<string, string>();
    for (const group of together(steps)) {
      if (signal.aborted) return undefined;
      const due = group
        .map((step) => ({ step, subject: subjectOf(step, independent) }))
        .filter(({ subject }) => subject === undefined || !troubles.has(subject));
      const tries = due.map(async ({ step, subject }) => ({
        subject,
        trouble: (await this.#replaced(step, input)) ?? (await this.#try(step, view, subject)),
      }));
      const results = await Promise.all(tries);
      changed ||= results.some(({ trouble }) => trouble === undefined);
      for (const { subject, trouble } of results) {
        if (trouble === undefined) continue;
        if (subject === undefined) return this.#report(input, { sentence: trouble, changed, isDone: false });
        troubles.set(subject, trouble);
      }
    }
    // After a change the role is observed again, so that health and roster show the present state. Other nodes may have
    // changed as well: a node that has just joined did not know yet that others serve.
    const after = changed ? await unlessAborted(signal, this.#look(present(), true)) : input;
    if (after === undefined) return undefined;
    const [trouble] = troubles.values();
    const done = changed ? `${steps.length} steps done` : 'nothing to do';
    const sentence = trouble ?? `${this.#role.name}: ${done}`;
    // Another cycle would only repeat this observation.
    const isComplete =
      changed &&
      trouble === undefined &&
      this.#health(after).state === 'ready' &&
      this.#steps(after).length === 0;
    const isDone = steps.length === 0 || isComplete;
    if (isDone) this.#problems.allOver();
    const report = this.#report(after, { sentence, changed, isDone });
    if (report.isDone && report.health.state === 'ready') this.#settled = this.#outcome(after);
    return { ...report, ...(this.#ended(after) ? { applied: '' } : {}) };
  }

  /**
   * Whether a new situation needs no check of the machine: the role was ready, and with what was last observed there is
   * still nothing to do and nothing else to report. A check starts many programs; this starts none.
   */
  isSettled(situation: Situation): boolean {
    if (this.#settled === undefined) return false;
    const input = { ...situation, observed: this.#before };
    return this.#steps(input).length === 0 && this.#outcome(input) === this.#settled;
  }

  #outcome(input: RoleInput<unknown>): string {
    // A node that goes or returns may also have changed what this machine observes, for example the copies of its files.
    const reachable = input.view.nodes.filter(isReachable).map(({ record }) => record.id);
    return JSON.stringify([reachable, this.#role.wants(input), this.#health(input), this.#said(input)]);
  }

  /** A role that is being removed has nothing in force when its last service has ended, and not before. */
  #ended(input: RoleInput<unknown>): boolean {
    if (this.#carried(input.view)) return false;
    const { loaded } = input.observed;
    return this.#role.services(input).every(({ unit }) => loaded[unit] === undefined);
  }

  /** The steps of a dry run. Nothing is changed, and nothing is reported. */
  async dryRun(view: View, settings: unknown): Promise<readonly Step[]> {
    const observed = await observe(this.#parts, this.#role.wants({ view, settings }), this.#answers);
    return this.#steps({ view, settings, observed });
  }

  #carried(view: View): boolean {
    return this.#role.name === 'node' || selfOf(view).roles.some((role) => role === this.#role.name);
  }

  /** Every role that was removed from this node ends its services. */
  #steps(input: RoleInput<unknown>): readonly Step[] {
    if (this.#carried(input.view)) return this.#role.plan(input);
    if (this.#role.leave !== undefined) return this.#role.leave(input);
    const why = `this node no longer has the role ${this.#role.name}`;
    return ensureOff(input.observed, this.#role.services(input), why);
  }

  #health(input: RoleInput<unknown>): Health {
    if (this.#carried(input.view)) return this.#role.health(input);
    return { state: 'starting', reason: 'the role is being removed from this node' };
  }

  async #look({ view, settings }: Situation, own = false): Promise<RoleInput<unknown>> {
    const observed = await observe(this.#parts, this.#role.wants({ view, settings }), this.#answers);
    const services = this.#role.services({ view, settings });
    const restarts = own ? [] : this.#restarts.between(services, this.#before, observed);
    for (const restart of restarts) await this.#journal.tell(restart);
    this.#before = observed;
    return { view, settings, observed };
  }

  /**
   * A sentence if the step starts a service whose package dpkg is replacing now. The service would start with files of
   * two versions, and dpkg would stop it again. During an upgrade to the next release of Debian, all steps wait.
   */
  async #replaced(step: Step, { observed }: RoleInput<unknown>): Promise<string | undefined> {
    if ((await readReleaseRecord(this.#parts.files)) !== undefined) return 'waits for the upgrade of Debian';
    if (step.kind !== 'service' || (step.action !== 'start' && step.action !== 'restart')) return undefined;
    const replaced = await this.#parts.packages.beingReplaced();
    const own = replaced.filter((name) => observed.packages[name] !== undefined);
    return own.length === 0
      ? undefined
      : `${step.service.label} starts when dpkg has replaced ${own.join(', ')}`;
  }

  /**
   * A sentence if the step could not be done. The same problem is reported once, not in every cycle. `part`: the unit of an
   * independent service, or a task.
   */
  async #try(step: Step, view: View, part?: string): Promise<string | undefined> {
    const subject = part ?? (isPlainFile(step) ? step.file.path : undefined);
    try {
      const outcome = await execute(this.#parts, step, view);
      const waits = step.kind === 'await' || step.kind === 'vacant';
      if (!outcome.done) return waits ? await this.#waits(step, outcome.deferred) : outcome.deferred;
      // The end of a wait is not reported, because the step that waited follows.
      if (!waits && outcome.recorded !== true) await this.#done(step);
      // A later step of a task may fail again in each cycle, so its problem stays until the role is done.
      if (subject !== undefined && step.task === undefined) this.#problems.over(subject);
      return undefined;
    } catch (error) {
      return await this.#trouble(asMusterError(error), subject);
    } finally {
      // A step that has failed may have done a part of its work.
      if (step.kind === 'command' || step.kind === 'service') this.#kept.forget();
    }
  }

  /** A task that fails repeats its first commands in each cycle. They are reported once, until the role is done. */
  async #done(step: Step): Promise<void> {
    const event = stepEvent(this.#role.name, step);
    if (step.kind !== 'command' || step.task === undefined) await this.#journal.tell(event);
    else await this.#problems.report(event, { subject: step.argv.join(' ') });
  }

  /** Reports a wait once, not in every cycle. If a wait takes long, the operator should know the reason. */
  async #waits(step: Step, sentence: string): Promise<string> {
    await this.#problems.report({ ...stepEvent(this.#role.name, step), sentence });
    return sentence;
  }

  async #trouble(error: MusterError, subject = ''): Promise<string> {
    const event = errorEvent(this.#role.name, error);
    await this.#problems.report(event, { subject, key: `${error.code} ${error.message}` });
    return event.sentence;
  }

  #report(
    input: RoleInput<unknown>,
    done: Pick<CycleReport, 'sentence' | 'changed' | 'isDone'>,
  ): CycleReport {
    return { health: this.#health(input), ...this.#said(input), ...done };
  }

  #said(input: RoleInput<unknown>): Pick<CycleReport, 'applied' | 'details'> {
    const details = this.#carried(input.view) ? (this.#role.details?.(input) ?? {}) : {};
    return { applied: this.#role.applied(input), details };
  }
}

/** A write that waits too long for others counts as a failure of the disk (agent/host/write-queue.ts). */
const mostTogether = 8;

/**
 * Groups the steps that run at the same time: files without a checker that follow each other. On a busy disk, each write
 * takes long. A checker may read the files that come before its own.
 */
function together(steps: readonly Step[]): readonly (readonly Step[])[] {
  const groups: Step[][] = [];
  for (const step of steps) {
    const last = groups.at(-1);
    if (last !== undefined && last.length < mostTogether && [...last, step].every(isPlainFile))
      last.push(step);
    else groups.push([step]);
  }
  return groups;
}

function isPlainFile(step: Step): step is FileStep {
  return step.kind === 'file' && step.file.check === undefined;
}

/** The services whose failure does not stop the steps for other services. */
function independentUnits(services: readonly ServiceSpec[]): ReadonlySet<string> {
  return new Set(services.filter(({ independent }) => independent).map(({ unit }) => unit));
}

function serviceOf(step: Step): readonly ServiceSpec[] {
  return step.kind === 'service' ? [step.service] : [];
}

/** The independent service or the task that a step is for. Undefined if the rest of the plan needs the step. */
function subjectOf(step: Step, independent: ReadonlySet<string>): string | undefined {
  if (step.task !== undefined) return step.task;
  const unit = step.kind === 'file' ? step.file.unit : serviceOf(step)[0]?.unit;
  return independent.has(unit ?? '') ? unit : undefined;
}
