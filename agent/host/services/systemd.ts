import { watch } from 'node:fs/promises';
import { MusterError } from '../../../roles/model/errors.ts';
import type { Clock, Commands } from '../../../roles/model/ports.ts';
import type { ServiceSpec, ServiceState } from '../../../roles/model/service.ts';
import { aborted } from '../../runtime/aborted.ts';
import { SharedRun } from '../../runtime/shared-run.ts';
import type { HostServices } from './host-services.ts';
import { type InvocationOf, invocationFolder, SystemdQuery } from './systemd-query.ts';
import { stateOf } from './systemd-show.ts';
import { needsDaemonReload } from './unit-files.ts';

/**
 * systemd itself gives a unit 90 s to start or stop. This timeout is longer, because systemd's own error says
 * more.
 */
const jobTimeoutMs = 120_000;

/** As many lines of a unit's log as an operator reads at once. */
const logLinesInErrors = 20;

/**
 * At each restart of a unit, systemd writes these three lines for every process that stays in it, such as those of an
 * upgrade. They would push the reason for the restart out of the end of the log. Source: src/core/unit.c of systemd.
 */
const leftOverNote =
  /remains running after unit stopped|Found left-over process|indicates unclean termination of a previous run/;

/** How many such notes `log` can skip: those of more than 60 processes. */
const mostLeftOverNotes = 200;

/**
 * A reload normally takes a second or two. A reload that takes longer than this hangs, and the health
 * questions will show it.
 */
const reloadWaitMs = 10_000;
const reloadPollMs = 50;

/** The scripts for System V take half a second at `enable` and `disable`, and have no effect on a unit of systemd. */
const withoutSysV = { SYSTEMCTL_SKIP_SYSV: '1' };

/**
 * systemd reads its unit files again after muster has enabled or disabled nothing for this time. A reload takes PID 1 up to
 * half a second, and a node that takes over roles enables several services while others wait to be started.
 */
const quietMs = 10_000;

type Verb = 'start' | 'stop' | 'restart' | 'reload' | 'enable' | 'disable';

/**
 * Manages services with systemd as PID 1. systemd starts, supervises and restarts them. muster gives the
 * commands and reads the state.
 */
export class SystemdServices implements HostServices {
  readonly #commands: Commands;
  readonly #clock: Clock;
  readonly #query: SystemdQuery;
  readonly #reloads = new SharedRun(() => this.#readUnitFiles());
  /** What muster has enabled or disabled since systemd last read its unit files, by unit. Only systemd's answer is old. */
  readonly #switched = new Map<string, { readonly enabled: boolean; readonly atMs: number }>();

  constructor(commands: Commands, clock: Clock, invocationOf?: InvocationOf) {
    this.#commands = commands;
    this.#clock = clock;
    this.#query = new SystemdQuery(commands, clock, invocationOf);
  }

  async state({ unit }: ServiceSpec): Promise<ServiceState> {
    const lastMs = Math.max(...[...this.#switched.values()].map(({ atMs }) => atMs));
    if (this.#clock.monotonicMs() - lastMs >= quietMs && this.#switched.size > 0) await this.#reloads.run();
    const state = stateOf(unit, await this.#query.show(unit, { kept: true }));
    const switched = this.#switched.get(unit);
    return switched === undefined ? state : { ...state, enabled: switched.enabled };
  }

  async start(service: ServiceSpec): Promise<void> {
    await this.#takeUnitFilesIn(service);
    // This also resets the counter of quick restarts. Without it, systemd refuses to start a unit that it has
    // given up.
    await this.#systemctl(['reset-failed', service.unit]);
    await this.#job('start', service);
  }

  async stop(service: ServiceSpec): Promise<void> {
    const { LoadState } = await this.#query.show(service.unit);
    if (LoadState !== 'not-found') await this.#job('stop', service);
  }

  async kill(service: ServiceSpec): Promise<void> {
    await this.#systemctl(['kill', '--signal=SIGKILL', service.unit]);
    await this.#job('stop', service);
  }

  async restart(service: ServiceSpec): Promise<void> {
    await this.#takeUnitFilesIn(service);
    await this.#systemctl(['reset-failed', service.unit]);
    await this.#job('restart', service);
  }

  /**
   * Waits until the service has finished its reload: units of type notify stay `reloading` after systemd's
   * job has ended. A service that does not run is started, and so reads its files.
   */
  async reload(service: ServiceSpec): Promise<void> {
    const { ActiveState } = await this.#query.show(service.unit);
    if (ActiveState !== 'active' && ActiveState !== 'reloading') return this.restart(service);
    await this.#takeUnitFilesIn(service);
    await this.#job('reload', service);
    const until = this.#clock.monotonicMs() + reloadWaitMs;
    do {
      await this.#clock.sleep(reloadPollMs);
      if ((await this.#query.show(service.unit)).ActiveState !== 'reloading') return;
    } while (this.#clock.monotonicMs() < until);
    throw await this.#failed(
      'reload',
      service,
      `the reload has not finished after ${String(reloadWaitMs / 1000)} s`,
    );
  }

  async enable(service: ServiceSpec): Promise<void> {
    await this.#job('enable', service, '--no-reload');
    this.#switched.set(service.unit, { enabled: true, atMs: this.#clock.monotonicMs() });
  }

  async disable(service: ServiceSpec): Promise<void> {
    await this.#job('disable', service, '--no-reload');
    this.#switched.set(service.unit, { enabled: false, atMs: this.#clock.monotonicMs() });
  }

  async log({ unit }: ServiceSpec, lines: number): Promise<readonly string[]> {
    const argv = [
      'journalctl',
      '--no-pager',
      '--quiet',
      '-o',
      'cat',
      '-n',
      String(lines + mostLeftOverNotes),
      '-u',
      unit,
    ] as const;
    const { stdout } = await this.#commands.run(argv);
    const said = stdout.split('\n').filter((line) => line !== '' && !leftOverNote.test(line));
    return said.slice(-lines);
  }

  /** systemd itself restarts services that end, as muster's drop-ins configure it. */
  async watch(signal: AbortSignal, onChange: (unit: string) => void): Promise<void> {
    // Many containers on one host can use up the watches of the kernel. Then the next cycle of a role finds the change.
    await this.#followUnits(signal, onChange).catch(() => undefined);
    await aborted(signal);
  }

  async #followUnits(signal: AbortSignal, onChange: (unit: string) => void): Promise<void> {
    for await (const { filename } of watch(invocationFolder, { signal })) {
      const unit = this.#query.unitOf(filename ?? '');
      if (unit !== undefined) onChange(unit);
    }
  }

  onEnded(): void {}

  /** systemd uses the unit files as it last read them. New or changed files need a `daemon-reload` first. */
  async #takeUnitFilesIn({ unit }: ServiceSpec): Promise<void> {
    const show = await this.#query.show(unit);
    if (needsDaemonReload(unit, show)) await this.#reloads.run();
  }

  async #readUnitFiles(): Promise<void> {
    const known = [...this.#switched];
    const { exitCode } = await this.#systemctl(['daemon-reload']);
    const atMs = this.#clock.monotonicMs();
    for (const [unit, switched] of known) {
      if (this.#switched.get(unit) !== switched) continue;
      if (exitCode === 0) this.#switched.delete(unit);
      else this.#switched.set(unit, { ...switched, atMs });
    }
  }

  async #job(verb: Verb, service: ServiceSpec, ...options: readonly string[]): Promise<void> {
    const returnsAtOnce = service.readyLater === true && (verb === 'start' || verb === 'restart');
    const all = returnsAtOnce ? ['--no-block', ...options] : options;
    const { exitCode, stderr } = await this.#systemctl([...all, verb, service.unit]);
    if (exitCode !== 0) throw await this.#failed(verb, service, stderr.trim());
  }

  async #systemctl(words: readonly string[]): ReturnType<Commands['run']> {
    try {
      return await this.#commands.run(['systemctl', '--no-ask-password', ...words], {
        timeoutMs: jobTimeoutMs,
        environment: withoutSysV,
      });
    } finally {
      this.#query.forget();
    }
  }

  async #failed(verb: Verb, service: ServiceSpec, said: string): Promise<MusterError> {
    const log = await this.log(service, logLinesInErrors);
    return new MusterError('service-failed', {
      what: `${service.label} (${service.unit}) did not ${verb}`,
      why: [said, ...log].filter((line) => line !== '').join('\n'),
      next: `journalctl -u ${service.unit} -n 50`,
    });
  }
}
