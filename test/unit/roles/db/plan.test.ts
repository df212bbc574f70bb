import { describe, expect, it } from 'vitest';
import { db } from '../../../../roles/db/index.ts';
import { DbSettings } from '../../../../roles/db/settings.ts';
import { bufferPoolMiB } from '../../../../roles/db/sizing.ts';
import type { DatabaseDecision } from '../../../../roles/model/database.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { paths } from '../../../../roles/model/paths.ts';
import type { View } from '../../../../roles/model/view.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { inertServer, observedOf, type SketchedServer } from '../../../support/sketched-database.ts';
import { debian, nodeOf, recordOf, viewOf } from '../../../support/sketches.ts';

const settings = DbSettings.parse({});
const [first, second] = [recordOf(1).id, recordOf(2).id];
const since = '2026-01-01T00:00:00.000Z';
const alone = viewOf({ ordinal: 1, roles: ['db'] });

/** A node has its certificate before it has a role. */
const certified: Observed = {
  ...nothingObserved,
  files: Object.fromEntries(
    [paths.authority, paths.certificate, paths.certificateKey].map((path) => [
      path,
      { sha256: path, mode: 0o600, owner: 'root:root' },
    ]),
  ),
};

function chosen(primary: string, view: View = alone): View {
  return { ...view, confirmed: true, database: { primary, since, epoch: 3 } };
}

function actions(view: View, observed: Observed): string[] {
  return db.plan({ view, settings, observed }).flatMap((step) => {
    if (step.kind === 'service') return [`${step.action} ${step.service.unit}`];
    return step.kind === 'sql' ? [step.id] : [];
  });
}

describe('the plan of a database server', () => {
  it('reaches the same state after an interruption at any step', () => {
    const plan = (observed: Observed): ReturnType<typeof db.plan> =>
      db.plan({ view: chosen(first), settings, observed });
    expectConvergence(plan, certified);
  });

  it.each([
    { when: 'no primary was chosen', view: { ...alone, confirmed: true as const } },
    {
      when: 'the store has not confirmed the primary',
      view: { ...alone, database: { primary: first, since, epoch: 3 } },
    },
    { when: 'another node is the primary and its data were not copied yet', view: chosen(second) },
  ])('does not start the server while $when', ({ view }) => {
    expect(actions(view, certified)).toEqual([]);
  });

  it('starts a replica only with data of this cluster', () => {
    const view = chosen(second);
    const data = (origin: string): Observed => ({
      ...certified,
      texts: { '/var/lib/mysql/muster-origin': origin },
    });
    expect(actions(view, data('c1\n0-2-5\n'))).toEqual(['start mariadb.service']);
    expect(actions(view, data('cother\n'))).toEqual([]);
  });

  it.each([
    { own: 12, primary: 12, copies: [{ older: false }] },
    { own: 13, primary: 12, copies: [{ older: true }] },
    { own: 12, primary: 13, copies: [] },
  ] as const)('copies to Debian $own from Debian $primary: $copies', ({ own, primary, copies }) => {
    const details = { db: { serves: 'primary' } };
    const nodes = viewOf(
      { ordinal: 1, roles: ['db'], ...debian(own) },
      { ordinal: 2, roles: ['db'], details, ...debian(primary) },
    );
    const steps = db.plan({ view: chosen(second, nodes), settings, observed: certified });
    expect(steps.filter(({ kind }) => kind === 'clone')).toMatchObject(copies);
  });

  it('disables the start at boot', () => {
    const settled = applySteps(certified, db.plan({ view: chosen(first), settings, observed: certified }));
    const state = { unit: 'mariadb.service', installed: true, active: 'active', enabled: true } as const;
    const enabled = { ...settled, services: { 'mariadb.service': state } };
    expect(actions(chosen(first), enabled)).toEqual(['disable mariadb.service']);
  });

  it('changes sizes without a restart, and the address with a restart', () => {
    const view = chosen(first);
    const settled = applySteps(certified, db.plan({ view, settings, observed: certified }));
    const running = observedOf(
      {
        ...inertServer,
        readOnly: false,
        flushesCommits: true,
        tables: 2,
        accounts: [first],
        bufferPool: 1,
        events: true,
      },
      settled,
    );
    expect(actions(view, running)).toEqual(['sizes-changed']);
    const [node] = view.nodes;
    if (node === undefined) throw new Error('no node');
    const moved = { ...view, nodes: [{ ...node, record: { ...node.record, address: '10.77.0.99' } }] };
    expect(actions(moved, settled)).toEqual(['restart mariadb.service']);
  });
});

it.each<{
  when: string;
  decision: Partial<DatabaseDecision>;
  server: Partial<SketchedServer>;
  kills: boolean;
}>([
  { when: 'it is the primary', decision: { primary: first }, server: {}, kills: false },
  { when: 'it hands over', decision: { primary: first, move: { to: second } }, server: {}, kills: false },
  {
    when: 'it counts as lost',
    decision: { primary: first, move: { to: second, lost: true } },
    server: {},
    kills: true,
  },
  { when: 'another node is the primary', decision: { primary: second }, server: {}, kills: true },
  { when: 'it is read-only', decision: { primary: second }, server: { readOnly: true }, kills: false },
  {
    when: 'no write can wait for a replica',
    decision: { primary: second },
    server: { acknowledged: false },
    kills: false,
  },
])('a writable server is killed or not when $when: $kills', ({ decision, server, kills }) => {
  const view = {
    ...alone,
    confirmed: true as const,
    database: { primary: first, since, epoch: 3, ...decision },
  };
  const observed = observedOf({ ...inertServer, readOnly: false, acknowledged: true, ...server }, certified);
  const killed = actions(view, observed).filter((action) => action === 'kill mariadb.service');
  expect(killed).toHaveLength(kills ? 1 : 0);
});

it.each([
  { fence: 'killed', server: 'writable', confirmed: false, does: ['kill mariadb.service'] },
  { fence: 'killed', server: 'off', confirmed: false, does: [] },
  { fence: 'killed', server: 'off', confirmed: true, does: [] },
  { fence: 'reads', server: 'off', confirmed: false, does: ['start mariadb.service'] },
  { fence: 'reads', server: 'read-only', confirmed: false, does: [] },
])(
  'a primary with the fence $fence is $server, store answers: $confirmed',
  ({ fence, server, confirmed, does }) => {
    const view: View = {
      ...viewOf({ ordinal: 1, roles: ['db'], details: { db: { fence } } }),
      ...(confirmed ? { confirmed } : {}),
      database: { primary: first, since, epoch: 3, ackers: [second] },
    };
    const active = { unit: 'mariadb.service', installed: true, active: 'active', enabled: false } as const;
    const up: Observed = { ...certified, services: { 'mariadb.service': active } };
    const state = server === 'writable' ? { readOnly: false, acknowledged: true } : {};
    const observed = server === 'off' ? certified : observedOf({ ...inertServer, ...state }, up);
    expect(actions(view, observed).filter((action) => /^(kill|start|writes-)/.test(action))).toEqual(does);
  },
);

it('a replica loads a new authority, and writes nothing to its own binary log', () => {
  const view = chosen(second);
  const replica = { ...inertServer, host: `${second}.muster`, receives: 'Yes', applies: true };
  const active = { unit: 'mariadb.service', installed: true, active: 'active', enabled: false } as const;
  const origin = { ...certified.texts, '/var/lib/mysql/muster-origin': 'c1\n0-2-5\n' };
  const up: Observed = { ...certified, texts: origin, services: { 'mariadb.service': active } };
  const steps = db.plan({ view, settings, observed: observedOf(replica, up) });
  const loading = steps.filter((step) => step.kind === 'sql' && step.id === 'authority-reloaded');
  expect(loading).toMatchObject([{ statements: [expect.stringMatching(/^FLUSH LOCAL /)] }]);
});

describe('health and details', () => {
  const active = { unit: 'mariadb.service', installed: true, active: 'active', enabled: false } as const;
  const up: Observed = { ...certified, services: { 'mariadb.service': active } };
  it.each([
    { when: 'no primary was chosen', view: alone, observed: certified, state: 'starting', serves: 'nothing' },
    {
      when: 'it is a writable primary',
      view: chosen(first),
      observed: observedOf({ ...inertServer, readOnly: false }, up),
      state: 'ready',
      serves: 'primary',
    },
    {
      when: 'it is the primary and not writable yet',
      view: chosen(first),
      observed: observedOf(inertServer, up),
      state: 'starting',
      serves: 'nothing',
    },
    {
      when: 'it replicates',
      view: chosen(second),
      observed: observedOf({ ...inertServer, host: `${second}.muster`, receives: 'Yes', applies: true }, up),
      state: 'ready',
      serves: 'replica',
    },
    {
      when: 'it has diverged',
      view: { ...chosen(second), database: { primary: second, since, epoch: 3, opened: '0-1-5' } },
      observed: observedOf({ ...inertServer, binlog: '0-1-7' }, up),
      state: 'failing',
      serves: 'diverged',
    },
    {
      when: 'it does not answer',
      view: chosen(first),
      observed: { ...up, answers: { state: { ok: false as const, error: 'refused' } } },
      state: 'failing',
      serves: 'nothing',
    },
  ])('when $when', ({ view, observed, state, serves }) => {
    const input = { view, settings, observed };
    expect(db.health(input).state).toBe(state);
    expect(db.details?.(input)['serves']).toBe(serves);
  });
});

describe('files and sizes', () => {
  it.each([
    ['/etc/mysql/mariadb.conf.d/90-muster.cnf', '90-muster.cnf'],
    ['/etc/mysql/mariadb.conf.d/91-muster-start.cnf', '91-muster-start.cnf'],
    ['/etc/systemd/system/mariadb.service.d/50-muster.conf', '50-muster.conf'],
  ])('%s matches test/golden', async (path, name) => {
    const steps = db.plan({ view: chosen(first), settings, observed: certified });
    const step = steps.find((one) => one.kind === 'file' && one.file.path === path);
    const text = step?.kind === 'file' ? step.file.content : '';
    await expect(text).toMatchFileSnapshot(`../../../golden/db/${name}`);
  });

  it('the buffer pool is smaller on a node with more roles', () => {
    const of = (roles: readonly ('balancer' | 'cache' | 'web' | 'db' | 'storage')[]): number =>
      bufferPoolMiB(nodeOf({ ordinal: 1, roles: [...roles], hardware: { memoryMiB: 2048 } }));
    expect(of(['db'])).toBeGreaterThan(900);
    expect(of(['balancer', 'cache', 'web', 'db', 'storage'])).toBeLessThan(400);
  });
});

it('a node without the role stops its server only after the web servers have removed it', () => {
  const view = viewOf({ ordinal: 1, roles: [] }, { ordinal: 2, roles: ['web'] });
  const running = applySteps(
    certified,
    db.plan({ view: { ...chosen(first), confirmed: true }, settings, observed: certified }),
  );
  const steps = db.leave?.({ view, settings, observed: running }) ?? [];
  expect(steps[0]).toMatchObject({
    kind: 'await',
    role: 'web',
    revision: first,
    nodes: [second],
    until: 'gone',
  });
  expect(steps.at(-1)).toMatchObject({ action: 'stop' });
});
