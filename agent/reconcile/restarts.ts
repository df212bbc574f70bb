import type { NewEvent } from '../../roles/model/event.ts';
import type { RoleName } from '../../roles/model/node.ts';
import type { Observed } from '../../roles/model/observed.ts';
import type { Clock } from '../../roles/model/ports.ts';
import type { ServiceSpec, ServiceState } from '../../roles/model/service.ts';

/** A service that ends every second would push all other events out of the journal within an hour. */
const mostListed = 10;

/** A series of restarts is over after this time without one. The sentences below name it. */
const quietMs = 60_000;

/**
 * The events of the restarts that muster did not make. Usually the service manager made them, within a moment. A start by
 * muster has its own step. A long series has events only for its first restarts and for its end.
 */
export class Restarts {
  readonly #role: RoleName;
  readonly #clock: Clock;
  /** By unit: the number of restarts that were seen, and the time of the last one. */
  readonly #series = new Map<string, { readonly count: number; readonly lastMs: number }>();

  constructor(role: RoleName, clock: Clock) {
    this.#role = role;
    this.#clock = clock;
  }

  /** The events for two observations that follow each other. */
  between(services: readonly ServiceSpec[], before: Observed, now: Observed): NewEvent[] {
    return services.flatMap((service) => {
      const [former, present] = [before.services[service.unit], now.services[service.unit]];
      if (former?.invocation === undefined || present?.invocation === undefined) return [];
      if (former.invocation === present.invocation) return this.#stayed(service, present);
      return this.#restarted(service, former, present);
    });
  }

  #restarted({ unit, label }: ServiceSpec, former: ServiceState, present: ServiceState): NewEvent[] {
    const count = (this.#series.get(unit)?.count ?? 0) + 1;
    this.#series.set(unit, { count, lastMs: this.#clock.monotonicMs() });
    if (count > mostListed + 1) return [];
    const ended = `${label} ended${present.ended === undefined ? '' : ` (${present.ended})`}`;
    if (count > mostListed) {
      const rest = 'further restarts are not listed until it runs for a minute';
      return [
        this.#event('error', 'keeps-ending', `${ended} again and again; ${rest}; see journalctl -u ${unit}`),
      ];
    }
    return isRestarting(present) && isRestarting(former)
      ? [this.#event('error', 'not-started', `${ended} before it was ready; its service manager tries again`)]
      : [this.#event('healed', 'recovered', `${ended}; its service manager restarted it`)];
  }

  #stayed({ unit, label }: ServiceSpec, present: ServiceState): NewEvent[] {
    const series = this.#series.get(unit);
    const isQuiet = series !== undefined && this.#clock.monotonicMs() - series.lastMs >= quietMs;
    if (!isQuiet || present.active !== 'active') return [];
    this.#series.delete(unit);
    if (series.count <= mostListed) return [];
    const sentence = `${label} has run for a minute, after at least ${series.count} restarts`;
    return [this.#event('healed', 'recovered', sentence)];
  }

  #event(kind: 'error' | 'healed', what: string, sentence: string): NewEvent {
    return { kind, role: this.#role, id: `${this.#role}.service-${what}`, sentence };
  }
}

/** Whether a service has ended, and does not run again yet. One that starts for the first time has not ended. */
function isRestarting(state: ServiceState): boolean {
  return state.ended !== undefined && state.active !== 'active';
}
