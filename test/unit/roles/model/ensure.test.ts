import { describe, expect, it } from 'vitest';
import { ensureFiles, ensureService, serviceFingerprint } from '../../../../roles/model/ensure.ts';
import { sha256 } from '../../../../roles/model/fingerprint.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { ServiceSpec, ServiceState } from '../../../../roles/model/service.ts';

const unit = 'haproxy.service';
const haproxy: ServiceSpec = {
  unit,
  label: 'HAProxy',
  foreground: ['/usr/sbin/haproxy'],
  stopSignal: 'SIGTERM',
};

function observe(change: Partial<ServiceState>): Observed {
  const state: ServiceState = { unit, installed: true, enabled: true, active: 'active', ...change };
  return { ...nothingObserved, services: { [unit]: state }, loaded: { [unit]: 'f' } };
}

describe('a file', () => {
  const file = { path: '/etc/haproxy/haproxy.cfg', content: 'new', mode: 0o644, owner: 'root:root' };
  const on = (content: string, written: string): Observed => ({
    ...nothingObserved,
    files: { [file.path]: { sha256: sha256(content), mode: file.mode, owner: file.owner } },
    written: { [file.path]: sha256(written) },
  });

  it.each([
    { what: 'is as wanted', seen: on('new', 'new'), ids: [] },
    { what: 'has another content', seen: on('old', 'old'), ids: ['file-updated'] },
    { what: 'was changed outside muster', seen: on('other', 'new'), ids: ['file-restored'] },
    { what: 'was written after muster had given up', seen: on('new', 'old'), ids: ['file-recorded'] },
  ])('$what', ({ seen, ids }) => expect(ensureFiles(seen, [file]).map(({ id }) => id)).toEqual(ids));
});

describe('a service that only the agent starts', () => {
  const keepalived: ServiceSpec = { ...haproxy, label: 'keepalived', startedBy: 'agent' };
  it.each([
    {
      what: 'does not start at boot',
      change: {},
      steps: [
        {
          action: 'disable',
          why: 'the agent starts keepalived when everything that it needs is ready, not at boot',
        },
        { action: 'reload' },
      ],
    },
    { what: 'stays disabled', change: { enabled: false }, steps: [{ action: 'reload' }] },
    {
      what: 'is started after a boot, which does not count as a failure',
      change: { enabled: false, active: 'inactive' },
      steps: [{ action: 'start', why: 'keepalived was not running' }],
    },
    {
      what: 'is started after a failure',
      change: { enabled: false, active: 'failed', ended: 'exit 1' },
      steps: [{ action: 'start', tells: 'healed' }],
    },
  ] as const)('$what', ({ change, steps }) => {
    const planned = ensureService(observe(change), keepalived, []);
    expect(planned).toMatchObject(steps);
    expect(planned.at(-1)?.tells).toBe(steps.flatMap((step) => ('tells' in step ? [step.tells] : [])).at(0));
  });
});

describe('a service that must run', () => {
  it('is started again if something other than muster stopped it', () => {
    const steps = ensureService(observe({ active: 'inactive', ended: 'exit 0' }), haproxy, []);

    expect(steps).toMatchObject([
      { kind: 'service', action: 'start', tells: 'healed', why: 'HAProxy was not running' },
    ]);
  });

  it.each<ServiceState['active']>(['inactive', 'failed', 'active'])(
    'is not changed if it is masked and %s',
    (active) => {
      const masked = observe({ active, enabled: false, masked: true });

      expect(ensureService(masked, haproxy, [])).toEqual([]);
    },
  );
});

// A restart of memcached during an upgrade would delete its sessions.
it.each<Partial<ServiceSpec>>([
  { readyLater: true },
  { independent: true },
  { listensAt: { address: '10.77.0.11', port: 80 } },
])('a running service is not restarted when it gets %o', (more) => {
  const running = { ...observe({}), loaded: { [unit]: serviceFingerprint(haproxy, []) } };
  expect(ensureService(running, { ...haproxy, ...more }, [], 'restart')).toEqual([]);
});
