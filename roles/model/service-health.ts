import type { Health } from './facts.ts';
import type { Observed } from './observed.ts';
import type { ServiceSpec } from './service.ts';

/**
 * Why a role cannot be ready yet, judged only by its services. Undefined if all of them run; then their
 * answers decide. A service that was never set up or is being started is `starting`, because a boot is not a
 * failure.
 */
export function servicesHealth(observed: Observed, services: readonly ServiceSpec[]): Health | undefined {
  for (const service of services) {
    const trouble = troubleOf(service, observed);
    if (trouble !== undefined) return trouble;
  }
  return undefined;
}

function troubleOf({ unit, label }: ServiceSpec, { services, loaded }: Observed): Health | undefined {
  const state = services[unit];
  if (state?.active === 'active') return undefined;
  if (state?.masked === true) {
    return {
      state: 'failing',
      reason: `${label} is masked, so it cannot start; run: systemctl unmask ${unit}`,
    };
  }
  if (state?.active === 'activating') return { state: 'starting', reason: `${label} is being started` };
  const everTried = loaded[unit] !== undefined || state?.active === 'failed';
  if (!everTried) return { state: 'starting', reason: `${label} is being set up` };
  const what = state?.active === 'failed' ? 'has failed' : `is ${state?.active ?? 'not installed'}`;
  return { state: 'failing', reason: `${label} ${what}` };
}
