import { describe, expect, it } from 'vitest';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import type { ServiceSpec, ServiceState } from '../../../../roles/model/service.ts';
import { servicesHealth } from '../../../../roles/model/service-health.ts';

const unit = 'haproxy.service';
const haproxy: ServiceSpec = {
  unit,
  label: 'HAProxy',
  foreground: ['/usr/sbin/haproxy'],
  stopSignal: 'SIGTERM',
};

function state(active: ServiceState['active'], change: Partial<ServiceState> = {}): ServiceState {
  return { unit, installed: true, enabled: true, active, ...change };
}

describe('the health of a role from its services', () => {
  const masked = { masked: true, enabled: false } as const;
  const way = 'HAProxy is masked, so it cannot start; run: systemctl unmask haproxy.service';
  it.each<[string, ServiceState | undefined, boolean, object | undefined]>([
    ['running', state('active'), true, undefined],
    // Its file has just been restored. Its answers decide whether it is healthy.
    ['running, with files to load again', state('active'), false, undefined],
    ['never set up', undefined, false, { state: 'starting', reason: 'HAProxy is being set up' }],
    ['not started yet', state('inactive'), false, { state: 'starting', reason: 'HAProxy is being set up' }],
    ['starting', state('activating'), true, { state: 'starting', reason: 'HAProxy is being started' }],
    ['stopped', state('inactive'), true, { state: 'failing', reason: 'HAProxy is inactive' }],
    ['failed', state('failed'), true, { state: 'failing', reason: 'HAProxy has failed' }],
    [
      'failed, with restored files',
      state('failed'),
      false,
      { state: 'failing', reason: 'HAProxy has failed' },
    ],
    ['gone', undefined, true, { state: 'failing', reason: 'HAProxy is not installed' }],
    ['masked and stopped', state('inactive', masked), true, { state: 'failing', reason: way }],
    ['masked before it was set up', state('inactive', masked), false, { state: 'failing', reason: way }],
    ['masked, but running', state('active', masked), true, undefined],
  ])('%s', (_, found, wasLoaded, expected) => {
    const services = found === undefined ? {} : { [unit]: found };
    const loaded: Record<string, string> = wasLoaded ? { [unit]: 'f' } : {};

    expect(servicesHealth({ ...nothingObserved, services, loaded }, [haproxy])).toEqual(expected);
  });
});
