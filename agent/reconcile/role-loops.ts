import { anySignal } from '../../roles/model/any-signal.ts';
import { asMusterError } from '../../roles/model/errors.ts';
import type { Details, Health } from '../../roles/model/facts.ts';
import type { RoleName } from '../../roles/model/node.ts';
import type { Clock, Random } from '../../roles/model/ports.ts';
import type { ServiceSpec } from '../../roles/model/service.ts';
import type { Step } from '../../roles/model/step.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import type { Role } from '../../roles/role.ts';
import { aborted } from '../runtime/aborted.ts';
import type { Journal } from '../runtime/journal.ts';
import { type Loop, startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';
import type { ExecuteParts } from './execute.ts';
import { MovePause } from './move-pause.ts';
import { type CycleReport, RoleCycle } from './role-cycle.ts';
import { errorEvent } from './sentences.ts';

/** The period while something is still to be done, or does not work. */
const busyPeriodMs = 5_000;
/**
 * The period of a role that is ready. Changed files are found within this time. A service that ends wakes the loop at
 * once. On virtual machines, a cycle costs 30 to 100 ms of CPU time, mostly to start programs.
 */
const calmPeriodMs = 15_000;

/**
 * A plan that makes changes this often in a row does not converge. It then pauses, so that it does not use up the
 * machine.
 */
const mostRoundsInARow = 5;

export interface RoleLoopsParts {
  readonly roles: readonly Role[];
  readonly execute: ExecuteParts;
  readonly journal: Journal;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  /** The newest view; undefined while no decisions are known. */
  readonly view: () => View | undefined;
  /** Called with the health of a role after each of its cycles. */
  readonly onReport: (
    role: RoleName,
    health: Health,
    said?: { readonly applied: string; readonly details: Details },
  ) => void;
}

interface Running {
  readonly cycle: RoleCycle;
  readonly loop: Loop;
  readonly stop: AbortController;
  readonly attention: Attention;
}

interface Attention {
  /** Whether a cycle runs now. */
  isBusy: boolean;
  /** Whether there was a new view since the last cycle began. */
  hasNews: boolean;
}

/** The loops of the roles that this node carries, one for each role. */
export class RoleLoops {
  readonly #parts: RoleLoopsParts;
  readonly #running = new Map<RoleName, Running>();
  readonly #health = new Map<RoleName, Health['state']>();
  readonly #pause: MovePause;

  constructor(parts: RoleLoopsParts) {
    this.#parts = parts;
    this.#pause = new MovePause(parts.clock);
  }

  /**
   * Starts and stops loops to match the view, and wakes those that it affects. Call it with every new view. Returns the
   * roles that have a loop: the roles of this node, and removed roles whose services still have to end here.
   */
  follow(view: View): readonly RoleName[] {
    this.#pause.follow(view.database);
    const present = [...this.#carried(view), ...this.#leaving(view)];
    for (const [name, running] of this.#running) {
      if (present.some((role) => role.name === name)) {
        running.attention.hasNews = true;
        // At the end of a cycle, the role itself looks at what is new.
        if (!running.attention.isBusy && !isSettled(running.cycle, name, view)) running.loop.wake();
      } else {
        running.stop.abort();
        this.#running.delete(name);
        this.#health.delete(name);
      }
    }
    for (const role of present) if (!this.#running.has(role.name)) this.#start(role);
    return present.map((role) => role.name);
  }

  /** Makes all roles check the machine now. Call it after a change of this machine. */
  wakeAll(): void {
    for (const { loop } of this.#running.values()) loop.wake();
  }

  /**
   * Wakes the loop of the role that runs a unit. The others would only delay it. Wakes all loops if no role names the unit,
   * for example that of an application.
   */
  wakeFor(unit: string): void {
    const owner = this.#parts.roles.find(({ units }) => units.includes(unit));
    for (const [name, { loop }] of this.#running) if (owner === undefined || owner.name === name) loop.wake();
  }

  /** The steps that the loops would carry out now. */
  async dryRun(view: View): Promise<readonly { readonly role: RoleName; readonly step: Step }[]> {
    const plans = await Promise.all(
      [...this.#carried(view), ...this.#leaving(view)].map(async (role) => {
        const running = this.#running.get(role.name);
        const steps = (await running?.cycle.dryRun(view, view.settings[role.name])) ?? [];
        return steps.map((step) => ({ role: role.name, step }));
      }),
    );
    return plans.flat();
  }

  /** The services of the roles that this node carries. */
  services(view: View): readonly ServiceSpec[] {
    return this.#carried(view).flatMap((role) => role.services({ view, settings: view.settings[role.name] }));
  }

  /** Resolves when the signal has aborted and every loop has finished its current run. */
  async ended(): Promise<void> {
    await aborted(this.#parts.signal);
    await Promise.all([...this.#running.values()].map((running) => running.loop.ended));
  }

  #carried(view: View): readonly Role[] {
    const assigned = new Set<RoleName>(['node', ...selfOf(view).roles]);
    return this.#parts.roles.filter((role) => assigned.has(role.name));
  }

  /**
   * Roles that were removed while a service of theirs still runs. They are also found after a restart of the agent.
   */
  #leaving(view: View): readonly Role[] {
    const carried = this.#carried(view);
    const { loaded } = this.#parts.execute.manifest.entries();
    return this.#parts.roles.filter((role) => {
      if (carried.includes(role)) return false;
      const services = role.services({ view, settings: view.settings[role.name] });
      return services.some(({ unit }) => loaded[unit] !== undefined);
    });
  }

  #start(role: Role): void {
    const { clock, random, journal } = this.#parts;
    const stop = new AbortController();
    const cycle = new RoleCycle(role, this.#parts.execute, journal, () => loop.wake());
    let [rounds, isCalm] = [0, false];
    const problems = new Problems(journal);
    const attention: Attention = { isBusy: false, hasNews: false };
    const loop: Loop = startLoop({
      clock,
      random,
      periodMs: () => (isCalm ? calmPeriodMs : busyPeriodMs),
      signal: anySignal([this.#parts.signal, stop.signal]),
      run: async () => {
        this.#pause.follow(this.#parts.view()?.database);
        await this.#pause.over(this.#parts.signal);
        isCalm = false;
        Object.assign(attention, { isBusy: true, hasNews: false });
        const report = await this.#run(role, cycle).finally(() => {
          attention.isBusy = false;
        });
        const changed = report?.changed === true && !report.isDone;
        isCalm = report?.isDone === true && report.health.state === 'ready';
        problems.over();
        rounds = changed ? rounds + 1 : 0;
        if (changed && rounds < mostRoundsInARow) return true;
        const view = this.#parts.view();
        return attention.hasNews && view !== undefined && !isSettled(cycle, role.name, view);
      },
      onError: async (error) => {
        await problems.report(errorEvent(role.name, asMusterError(error)));
        if (attention.hasNews) loop.wake();
      },
    });
    this.#running.set(role.name, { cycle, loop, stop, attention });
  }

  async #run(role: Role, cycle: RoleCycle): Promise<CycleReport | undefined> {
    const first = this.#parts.view();
    if (first === undefined) return undefined;
    const present = (): { view: View; settings: unknown } => {
      const view = this.#parts.view() ?? first;
      return { view, settings: view.settings[role.name] };
    };
    const report = await cycle.run(present, (health) => this.#parts.onReport(role.name, health));
    if (report === undefined) return undefined;
    await this.#tellHealth(role.name, report.health);
    this.#parts.onReport(role.name, report.health, report);
    return report;
  }

  /** Reports when a role becomes ready, and when it stops being ready. */
  async #tellHealth(role: RoleName, health: Health): Promise<void> {
    const before = this.#health.get(role);
    this.#health.set(role, health.state);
    if (before === health.state || health.state === 'starting') return;
    const kind = health.state === 'failing' ? 'error' : before === 'failing' ? 'healed' : 'info';
    await this.#parts.journal.tell({
      kind,
      role,
      id: `${role}.${health.state}`,
      sentence: `${role} is ${health.state}: ${health.reason}`,
    });
  }
}

function isSettled(cycle: RoleCycle, name: RoleName, view: View): boolean {
  return cycle.isSettled({ view, settings: view.settings[name] });
}
