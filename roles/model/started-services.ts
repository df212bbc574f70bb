import type { Observed } from './observed.ts';
import type { ServiceSpec } from './service.ts';

/**
 * The services of applications that were started on this node, also those of removed applications. `prefix`: how their units
 * begin. They can only be stopped, because their programs may not be known any more.
 */
export function startedServices(
  { loaded }: Observed,
  prefix: string,
  stopSignal: ServiceSpec['stopSignal'] = 'SIGTERM',
): readonly ServiceSpec[] {
  return Object.keys(loaded)
    .filter((unit) => unit.startsWith(prefix))
    .map((unit) => ({ unit, label: unit, foreground: ['/bin/false'], independent: true, stopSignal }));
}
