import { describe, expect, it } from 'vitest';
import { cache } from '../../../../roles/cache/index.ts';
import { CacheSettings } from '../../../../roles/cache/settings.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import type { Step } from '../../../../roles/model/step.ts';
import type { View } from '../../../../roles/model/view.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { viewOf } from '../../../support/sketches.ts';

const settings = CacheSettings.parse({});
const withStatic = CacheSettings.parse({ staticHost: 'static.example.org', staticSite: 'www.example.org' });
const two = viewOf({ ordinal: 1, roles: ['balancer', 'web', 'cache'] }, { ordinal: 2 });

const plan = (view: View, observed: Observed, wanted = settings): readonly Step[] =>
  cache.plan({ view, settings: wanted, observed });
const summary = (step: Step): string =>
  step.kind === 'service'
    ? `${step.action} ${step.service.unit}`
    : step.kind === 'file'
      ? step.file.path
      : step.kind;
const settled = applySteps(nothingObserved, plan(two, nothingObserved));

function textOf(path: string, wanted = settings, view = two): string {
  const step = plan(view, nothingObserved, wanted).find(
    (one) => one.kind === 'file' && one.file.path === path,
  );
  return step?.kind === 'file' ? sourceOf(step.file.content) : '';
}

describe('the plan of a cache', () => {
  it('sets up a new machine in this order', () => {
    expect(plan(two, nothingObserved).map(summary)).toEqual([
      'packages',
      '/etc/nginx/nginx.conf',
      '/etc/memcached.conf',
      '/etc/systemd/system/nginx.service.d/50-muster.conf',
      '/etc/systemd/system/memcached.service.d/50-muster.conf',
      'enable nginx.service',
      'start nginx.service',
      'enable memcached.service',
      'start memcached.service',
    ]);
  });

  it.each([
    [5, 70],
    [300, 310],
  ])('if pages may take %i s, it waits %i s for a balancer', (requestTimeoutSeconds, seconds) => {
    const view = { ...two, settings: { web: { requestTimeoutSeconds } } };
    expect(textOf('/etc/nginx/nginx.conf', settings, view)).toContain(`proxy_read_timeout ${seconds}s;`);
  });

  it('creates the folder of the logs before nginx checks its configuration', () => {
    const commands = textOf('/etc/systemd/system/nginx.service.d/50-muster.conf').match(
      /^ExecStartPre=.*$/gm,
    );
    expect(commands).toEqual(['ExecStartPre=', expect.stringMatching(/mkdir .* \/var\/log\/nginx$/)]);
  });

  it('deletes the pages of former versions of muster after nginx has stopped using them', () => {
    const answers = { state: { ok: true, status: 200, text: 'body\nmuster-pages' } } as const;
    const steps = plan(two, { ...nothingObserved, answers });
    const removed = steps.findIndex((step) => step.kind === 'remove');
    expect(steps[removed]).toMatchObject({ path: '/var/lib/nginx/muster-pages' });
    expect(steps.slice(0, removed).map(summary)).toContain('start nginx.service');
    expectConvergence((observed) => plan(two, observed), { ...nothingObserved, answers });
  });

  it('reaches the same state after an interruption at any step', () => {
    expectConvergence((observed) => plan(two, observed), nothingObserved);
  });

  it.each([
    {
      what: 'reloads nginx when a balancer is added',
      view: viewOf({ ordinal: 1, roles: ['cache'] }, { ordinal: 2 }),
      wanted: settings,
      does: ['reload nginx.service'],
    },
    {
      what: 'changes nothing when a web server dies',
      view: viewOf({ ordinal: 1, roles: ['balancer', 'web', 'cache'] }, { ordinal: 2, verdict: 'dead' }),
      wanted: settings,
      does: [],
    },
    {
      what: 'does not restart memcached when the node loses a role',
      view: viewOf({ ordinal: 1, roles: ['balancer', 'cache'] }, { ordinal: 2 }),
      wanted: settings,
      does: ['reload nginx.service'],
    },
    {
      what: 'restarts memcached when its memory is changed',
      view: two,
      wanted: CacheSettings.parse({ poolMiB: 512 }),
      does: ['restart memcached.service'],
    },
  ])('$what', ({ view, wanted, does }) => {
    const services = plan(view, settled, wanted).filter(({ kind }) => kind === 'service');
    expect(services.map(summary)).toEqual(does);
  });

  it.each([
    { name: 'nginx.conf', path: '/etc/nginx/nginx.conf', wanted: settings },
    { name: 'nginx-static.conf', path: '/etc/nginx/nginx.conf', wanted: withStatic },
    { name: 'memcached.conf', path: '/etc/memcached.conf', wanted: settings },
  ])('$name equals the text in test/golden', async ({ name, path, wanted }) => {
    await expect(textOf(path, wanted)).toMatchFileSnapshot(`../../../golden/cache/${name}`);
  });
});

describe('the health of a cache', () => {
  const active = (unit: string) => ({ unit, installed: true, active: 'active', enabled: true }) as const;
  const services = {
    'nginx.service': active('nginx.service'),
    'memcached.service': active('memcached.service'),
  };
  const ok = { ok: true, status: 200, text: 'ok' } as const;
  const refused = { ok: false, error: 'refused' } as const;
  it.each([
    { what: 'nothing is set up', observed: nothingObserved, state: 'starting' },
    { what: 'no answer yet', observed: { ...nothingObserved, services }, state: 'starting' },
    {
      what: 'both answer',
      observed: { ...nothingObserved, services, answers: { cache: ok, pool: ok } },
      state: 'ready',
    },
    {
      what: 'nginx does not answer',
      observed: { ...nothingObserved, services, answers: { cache: refused, pool: ok } },
      state: 'failing',
    },
    {
      what: 'nginx has status 500',
      observed: { ...nothingObserved, services, answers: { cache: { ...ok, status: 500 }, pool: ok } },
      state: 'failing',
    },
    {
      what: 'memcached does not answer',
      observed: { ...nothingObserved, services, answers: { cache: ok, pool: refused } },
      state: 'failing',
    },
  ] as const)('$what: $state', ({ observed, state }) => {
    expect(cache.health({ view: two, settings, observed }).state).toBe(state);
  });
});

describe('a node that has lost the role cache', () => {
  const leave = (applied: string): readonly string[] => {
    const view = viewOf({ ordinal: 1, roles: ['web'] }, { ordinal: 2, applied: { balancer: applied } });
    const steps = cache.leave?.({ view, settings, observed: settled }) ?? [];
    return steps.map((step) =>
      step.kind === 'await' ? `${step.revision} ${step.until ?? ''}` : summary(step),
    );
  };

  it('stops its services when no balancer uses it any more', () => {
    expect(leave('r1')).toEqual([
      'cache:naaaaaaaaaaaa gone',
      'disable memcached.service',
      'stop memcached.service',
      'disable nginx.service',
      'stop nginx.service',
    ]);
  });

  it('does nothing if no service was started', () => {
    const view = viewOf({ ordinal: 1, roles: ['web'] });
    expect(cache.leave?.({ view, settings, observed: nothingObserved })).toEqual([]);
  });
});
