import { describe, expect, it } from 'vitest';
import { balancer } from '../../../../roles/balancer/index.ts';
import { configPath } from '../../../../roles/balancer/service.ts';
import { BalancerSettings } from '../../../../roles/balancer/settings.ts';
import type { Application } from '../../../../roles/model/application.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import { writtenSlots } from '../../../../roles/model/slots-observed.ts';
import type { View } from '../../../../roles/model/view.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { needingPhp, sampleApplication, sampleRelease } from '../../../support/sample-application.ts';
import { debian13, type NodeSketch, ready, starting, viewOf } from '../../../support/sketches.ts';

const settings = BalancerSettings.parse({});
const bothReady = viewOf(
  { ordinal: 1, health: { web: ready } },
  { ordinal: 2, roles: ['web'], health: { web: ready } },
);

function planOf(view: View, observed: Observed): ReturnType<typeof balancer.plan> {
  return balancer.plan({ view, settings, observed });
}

/** The text of haproxy.cfg that a plan writes. */
function configIn(steps: ReturnType<typeof planOf>): string {
  const texts = steps.flatMap((step) =>
    step.kind === 'file' && step.file.path === configPath ? [sourceOf(step.file.content)] : [],
  );
  return texts[0] ?? '';
}

/** A machine after the plan for `view`, before the first answer of HAProxy. */
function settled(view: View): Observed {
  return applySteps(nothingObserved, planOf(view, nothingObserved));
}

function slotRow(ordinal: number, admin: number, weight = 100): string {
  return `3 web ${ordinal} slot${ordinal} 10.77.0.${10 + ordinal} 2 ${admin} ${weight} ${weight} 1 6 3 4 6 0 0 1 - 8081`;
}

const header =
  '1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight a b c d e f g h i srv_port\n';

/** HAProxy with these rows in each backend of web servers. All other slots are in maintenance. */
function running(observed: Observed, ...rows: readonly string[]): Observed {
  const unused = Array.from({ length: 20 - rows.length }, (_, index) => slotRow(rows.length + index + 1, 5));
  const web = [...rows, ...unused];
  const all = ['3 web', '4 once', '5 anyway'].flatMap((name) => web.map((row) => row.replace('3 web', name)));
  return { ...observed, answers: { slots: { ok: true, status: 0, text: header + all.join('\n') } } };
}

/** The same change in each backend. `web` is last, because the others follow its states. */
function each(change: string): readonly string[] {
  return ['once', 'anyway', 'web'].map((backend) => `set server ${backend}/${change}`);
}

describe('the plan of a balancer', () => {
  it.each([
    [5, 60],
    [300, 300],
  ])('if pages may take %i s, it waits %i s for a web server', (requestTimeoutSeconds, seconds) => {
    const view = { ...bothReady, settings: { web: { requestTimeoutSeconds } } };
    expect(configIn(planOf(view, nothingObserved))).toContain(`timeout server ${seconds}s\n  timeout queue`);
  });

  it('sets up a new machine in this order: package, files, service', () => {
    const kinds = planOf(bothReady, nothingObserved).map((step) =>
      step.kind === 'service' ? step.action : step.kind,
    );
    expect([...new Set(kinds)]).toEqual(['packages', 'file', 'enable', 'start']);
  });

  it('reaches the same state after an interruption at any step', () => {
    expectConvergence((observed) => planOf(bothReady, observed), nothingObserved);
  });

  it('reloads when a setting changes', () => {
    const other = BalancerSettings.parse({ maxConnections: 500 });
    const steps = balancer.plan({ view: bothReady, settings: other, observed: settled(bothReady) });
    expect(steps.map((step) => (step.kind === 'service' ? step.action : step.kind))).toEqual([
      'file',
      'reload',
    ]);
  });

  it('adds a server over the socket and in the file, without a reload', () => {
    const before = viewOf(
      { ordinal: 1, health: { web: ready } },
      { ordinal: 2, roles: ['web'], health: { web: starting } },
    );
    const observed = running(settled(before), slotRow(1, 0), slotRow(2, 5));
    const steps = planOf(bothReady, observed);
    expect(steps.map((step) => step.kind)).toEqual(['file', 'runtime']);
    expect(steps.at(-1)).toMatchObject({ commands: each('slot2 state ready') });
  });

  it('restores a changed file and reloads, because HAProxy may have read it', () => {
    const observed = settled(bothReady);
    const damaged = { sha256: 'x', mode: 0o644, owner: 'root:root' };
    const steps = planOf(bothReady, { ...observed, files: { ...observed.files, [configPath]: damaged } });
    expect(steps).toMatchObject([
      { kind: 'file', tells: 'drift' },
      { kind: 'service', action: 'reload' },
    ]);
  });

  it('starts HAProxy again after a crash', () => {
    const observed = settled(bothReady);
    const unit = 'haproxy.service';
    const failed = { unit, installed: true, active: 'failed', enabled: true, ended: 'signal KILL' } as const;
    expect(planOf(bothReady, { ...observed, services: { [unit]: failed } })).toMatchObject([
      { action: 'start', tells: 'healed', id: 'service-recovered' },
    ]);
  });
});

describe('the roster of a balancer', () => {
  it('does not change while the nodes have no facts', () => {
    const withoutReports = viewOf({ ordinal: 1, silent: true }, { ordinal: 2, roles: ['web'], silent: true });
    const observed = running(settled(bothReady), slotRow(1, 0), slotRow(2, 0));
    expect(planOf(withoutReports, observed).filter((step) => step.kind === 'runtime')).toEqual([]);
  });

  it('stays as in the file while HAProxy is down and the nodes report no health', () => {
    const withoutReports = viewOf({ ordinal: 1, health: {} }, { ordinal: 2, roles: ['web'], health: {} });
    expect(planOf(withoutReports, settled(bothReady)).filter((step) => step.kind === 'file')).toEqual([]);
  });

  it('does not use a server before it is ready', () => {
    const fresh = viewOf({ ordinal: 1, health: { web: starting } });
    expect(configIn(planOf(fresh, nothingObserved))).toContain(
      'server slot1 10.77.0.11:8081 id 1 weight 100 disabled',
    );
  });

  it.each(['unreachable', 'dead', 'left'] as const)('removes a server that is %s', (verdict) => {
    const view = viewOf(
      { ordinal: 1, health: { web: ready } },
      { ordinal: 2, roles: ['web'], verdict, health: { web: ready } },
    );
    const observed = running(settled(bothReady), slotRow(1, 0), slotRow(2, 0));
    expect(planOf(view, observed).at(-1)).toMatchObject({ commands: each('slot2 state maint') });
  });

  it('sets weights by the number of cores', () => {
    const view = viewOf(
      { ordinal: 1, health: { web: ready }, hardware: { cores: 4 } },
      { ordinal: 2, roles: ['web'], health: { web: ready } },
    );
    const observed = running(settled(bothReady), slotRow(1, 0), slotRow(2, 0));
    expect(planOf(view, observed).at(-1)).toMatchObject({ commands: each('slot2 weight 25') });
  });
});

describe('the revision in force of a balancer', () => {
  const applied = (observed: Observed): readonly string[] =>
    balancer.applied({ view: bothReady, settings, observed }).split(' ').slice(1);
  const [first, second] = bothReady.nodes.map(({ record }) => record.id);

  it.each([
    { what: 'both servers', rows: [slotRow(1, 0), slotRow(2, 0)], ids: [first, second] },
    { what: 'not a drained server', rows: [slotRow(1, 0), slotRow(2, 8)], ids: [first] },
    { what: 'not a server in maintenance', rows: [slotRow(1, 32), slotRow(2, 0)], ids: [second] },
    {
      what: 'not a server whose slot has another address',
      rows: [slotRow(2, 0).replace('.12 ', '.99 ')],
      ids: [],
    },
  ])('lists the servers that get traffic: $what', ({ rows, ids }) => {
    expect(applied(running(settled(bothReady), ...rows))).toEqual(ids);
  });

  it('is empty while HAProxy does not answer', () => {
    expect(balancer.applied({ view: bothReady, settings, observed: settled(bothReady) })).toBe('');
  });
});

describe('haproxy.cfg', () => {
  it('equals the text in test/golden', async () => {
    await expect(configIn(planOf(bothReady, nothingObserved))).toMatchFileSnapshot(
      '../../../golden/balancer/haproxy.cfg',
    );
  });
});

describe('an application whose workers answer requests', () => {
  const workers = [{ name: 'chat', command: 'node chat.js', path: '/ws' }];
  const serving = { health: { web: ready }, details: { web: { 'serves.shop': 'r1' } } };
  const shop = (php: string): View => ({
    ...viewOf({ ordinal: 1, ...serving }, { ordinal: 2, roles: ['web'], ...serving }),
    applications: [
      sampleApplication({
        releases: [sampleRelease('r1', { workers, php: { extensions: [], ini: {}, version: php } })],
        current: 'r1',
      }),
    ],
  });

  it('has a backend in haproxy.cfg, as in test/golden', async () => {
    const text = configIn(planOf(shop('*'), nothingObserved));
    const rules = text.split('\n').filter((line) => line.includes('workers'));
    const [, backend = ''] = text.split('backend workers\n');

    expect(writtenSlots(text, 'workers')[0]).toMatchObject({ port: 8084, state: 'ready' });
    await expect(
      `${rules.join('\n')}\n${backend.split('\n\n')[0]?.replaceAll(/^ {2}server .* disabled.*\n?/gm, '') ?? ''}`,
    ).toMatchFileSnapshot('../../../golden/balancer/haproxy-workers.cfg');
  });

  it('uses only the web servers that can run it', () => {
    const text = configIn(planOf(shop('~8.2.0'), nothingObserved));
    expect(text).toContain('use_backend workers-php8.2 if workers_shop !stopped { path /ws }');
    expect(writtenSlots(text, 'workers-php8.2')).toHaveLength(20);
  });
});

describe('an application that not every node can run', () => {
  const shop = (part: Partial<Application> = {}): Application =>
    sampleApplication({ releases: [needingPhp('r1', '>=8.3')], current: 'r1', ...part });
  const says = (serves: string): object => ({
    health: { web: ready },
    details: { web: { 'serves.shop': serves } },
  });
  /** b1 has PHP 8.2, and b2 has PHP 8.4. */
  const mixed = (application: Application, part: Partial<NodeSketch> = {}): View => ({
    ...viewOf(
      { ordinal: 1, ...says('r1') },
      { ordinal: 2, roles: ['web'], hardware: debian13, ...says('r1'), ...part },
    ),
    applications: [application],
  });
  /** The numbers of the slots that get requests. */
  const used = (text: string, backend: string): readonly number[] =>
    writtenSlots(text, backend).flatMap(({ number, state }) => (state === 'ready' ? [number] : []));

  it('has a group of servers in haproxy.cfg, as in test/golden', async () => {
    const text = configIn(planOf(mixed(shop()), nothingObserved));
    const [, rules = ''] = text.split('  acl passed ');

    expect(
      ['web', 'web-php8.4', 'once-php8.4', 'anyway-php8.4', 'cache'].map((one) => used(text, one)),
    ).toEqual([[1, 2], [2], [2], [2], [22]]);
    await expect(rules.replaceAll(/^ {2}server .* disabled.*\n/gm, '')).toMatchFileSnapshot(
      '../../../golden/balancer/haproxy-php-versions.cfg',
    );
  });

  it('keeps its servers while their nodes have no facts', () => {
    const before = settled(mixed(shop()));
    const changed = planOf(mixed(shop(), { silent: true }), before).filter(({ kind }) => kind === 'file');

    expect(changed).toEqual([]);
  });

  it('has no group if all supported releases of Debian have a fitting version', () => {
    const anywhere = shop({ releases: [needingPhp('r1', '^8.2')] });

    expect(configIn(planOf(mixed(anywhere), nothingObserved))).not.toContain('-php');
  });

  const both = [needingPhp('r1', '~8.2.0'), needingPhp('r2', '^8.3')];
  it.each([
    { phase: 'switch', slots: [1], suffix: '-php8.2' },
    { phase: 'purge', slots: [2], suffix: '-php8.4' },
  ] as const)('moves to other servers after the switch, now in $phase', ({ phase, slots, suffix }) => {
    const since = '2026-01-01T12:00:00.000Z';
    const next = { release: 'r2', phase, since, back: false, attempt: 2 };
    const switched = shop({ releases: both, current: 'r2', former: 'r1', next });
    const text = configIn(planOf(mixed(switched, says('r2')), nothingObserved));

    expect(text).toContain(`acl on${suffix} req.hdr(host) -m str shop.example www.shop.example`);
    expect(used(text, `web${suffix}`)).toEqual(slots);
  });
});

describe('the health of a balancer', () => {
  const unit = 'haproxy.service';
  const active = { unit, installed: true, active: 'active', enabled: true } as const;
  const up = { ...nothingObserved, loaded: { [unit]: 'f' }, services: { [unit]: active } };
  it.each([
    { what: 'HAProxy is not set up', observed: nothingObserved, state: 'starting' },
    { what: 'HAProxy is stopped', observed: { ...up, services: {} }, state: 'failing' },
    {
      what: 'the health page answers',
      observed: { ...up, answers: { site: { ok: true, status: 200, text: 'ok' } } },
      state: 'ready',
    },
    {
      what: 'the health page has status 503',
      observed: { ...up, answers: { site: { ok: true, status: 503, text: '' } } },
      state: 'failing',
    },
    {
      what: 'port 80 does not answer',
      observed: { ...up, answers: { site: { ok: false, error: 'refused' } } },
      state: 'failing',
    },
  ] as const)('$what: $state', ({ observed, state }) => {
    expect(balancer.health({ view: bothReady, settings, observed }).state).toBe(state);
  });

  it('is starting until the first web server is ready', () => {
    const view = viewOf({ ordinal: 1, health: { web: starting } });
    const observed = { ...up, answers: { site: { ok: true, status: 503, text: '' } } } as const;
    expect(balancer.health({ view, settings, observed })).toMatchObject({ state: 'starting' });
  });
});
