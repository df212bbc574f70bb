import { describe, expect, it } from 'vitest';
import { externalId } from '../../../../roles/model/external-storage.ts';
import type { Facts } from '../../../../roles/model/facts.ts';
import { mountStatus } from '../../../../roles/model/mount.ts';
import { type Answer, nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import type { StorageView } from '../../../../roles/model/storage.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { web } from '../../../../roles/web/index.ts';
import { WebSettings } from '../../../../roles/web/settings.ts';
import { planShared, reconnectShared, sharedFilesOf } from '../../../../roles/web/shared.ts';
import { mountedPath } from '../../../../roles/web/shared-external.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { nodeOf, ready, recordOf, viewOf } from '../../../support/sketches.ts';

const settings = WebSettings.parse({});
const [b1, b2] = [recordOf(1).id, recordOf(2).id];
const common = { since: '2026-01-01T00:00:00.000Z', epoch: 4 };
const local: StorageView = { ...common, driver: 'local', keeper: b1, bricks: [] };
const volume: StorageView = { ...common, driver: 'gluster', keeper: b1, bricks: [b1, b2] };
const external: StorageView = { ...common, driver: 'external', bricks: [] };

/** The view of b2. `started`: b1 reports that the volume can be mounted. */
function view(storage: StorageView, how: { started?: boolean; health?: Facts['health'] } = {}): View {
  const { facts, ...first } = nodeOf({ ordinal: 1 });
  const details = {
    node: { voter: 'able' },
    ...(how.started === true ? { storage: { volume: 'started' } } : {}),
  };
  const nodes = [
    { ...first, ...(facts === undefined ? {} : { facts: { ...facts, details, health: { web: ready } } }) },
    nodeOf({ ordinal: 2, ...(how.health === undefined ? {} : { health: how.health }) }),
  ];
  return { ...viewOf({ ordinal: 1 }), self: b2, nodes, storage };
}

const nothing: Answer = { ok: true, status: mountStatus.absent, text: '' };
const mounted = (status: number, type = 'fuse.glusterfs'): Answer => {
  return { ok: true, status, text: JSON.stringify({ source: 'n.muster:muster', type }) };
};
const refusing = (trouble = 'Transport endpoint is not connected'): Answer => {
  const text = JSON.stringify({ source: 'n.muster:muster', type: 'fuse.glusterfs', trouble });
  return { ok: true, status: mountStatus.refuses, text };
};
const at = (shared: Answer): Observed => ({ ...nothingObserved, answers: { shared } });
const actions = (seen: View, observed: Observed): string[] =>
  planShared(seen, observed).map((step) => {
    if (step.kind === 'command') return step.argv.join(' ');
    if (step.kind === 'service') return `${step.action} ${step.service.unit}`;
    return step.kind === 'file' ? `write ${step.file.path}` : step.kind;
  });

const hidden = '/run/muster/mounts';

/** The steps that mount a folder for the applications. */
const shown = (folder: string, options: string): string[] => [
  `mkdir -p -m 0700 ${hidden} ${hidden}/safe`,
  `mount --bind --make-private -o ${options},nosuid,nodev,nosymfollow ${folder} ${hidden}/safe`,
  `mount --bind ${hidden}/safe /var/lib/muster/shared`,
  `umount --lazy ${hidden}/safe`,
];

describe('the mount of the common files', () => {
  it('is a private bind mount of a local folder on a single node', () => {
    expect(actions(view(local), at(nothing))).toEqual([
      'install -d -m 0755 /srv/muster/files',
      'install -d -m 0555 /var/lib/muster/shared',
      ...shown('/srv/muster/files', 'rw'),
    ]);
    expect(actions(view(local), at(mounted(mountStatus.answers, 'xfs')))).toEqual([]);
    expect(actions(view(local), nothingObserved)).toEqual([]);
  });

  it.each([
    {
      options: 'rw,nosuid,nodev,relatime',
      steps: shown('/var/lib/muster/shared', 'rw,nosuid,nodev,relatime'),
    },
    { options: 'rw,nosuid,nodev,relatime,nosymfollow', steps: [] },
    { options: 'rw,nosuid,nodev,relatime', oldKernel: { followsLinks: true }, steps: [] },
  ])(
    'is covered by one with the safe options if it lacks them: $options',
    ({ options, oldKernel, steps }) => {
      const text = JSON.stringify({ source: '/dev/sda1', type: 'xfs', options, ...oldKernel });
      expect(actions(view(local), at({ ok: true, status: mountStatus.answers, text }))).toEqual(steps);
    },
  );

  it('uses the external storage of the settings', () => {
    const mount = { type: 'nfs4', source: 'nas:/files', options: 'rw,soft' };
    const seen = { ...view(external), settings: { storage: { external: mount } } };
    expect(actions(seen, at(nothing))).toEqual([
      'packages',
      'install -d -m 0555 /var/lib/muster/shared',
      `mkdir -p -m 0700 ${hidden} ${hidden}/remote`,
      `mount -t nfs4 -o rw,soft nas:/files ${hidden}/remote`,
      ...shown(`${hidden}/remote`, 'rw,soft'),
      `umount --lazy ${hidden}/remote`,
      `write ${mountedPath}`,
    ]);
  });

  const nas = { type: 'ceph', source: 'mon:/web', options: 'rw' };
  const covered: StorageView = { ...volume, covered: true };
  it.each([
    { when: 'the move begins', storage: covered, top: 'n.muster:muster', noted: '', does: ['mount'] },
    {
      when: 'the client has started again',
      storage: covered,
      top: 'n.muster:muster',
      noted: externalId(nas),
      does: ['mount'],
    },
    { when: 'it has switched', storage: covered, top: 'mon:/web', noted: externalId(nas), does: [] },
    {
      when: 'the move is complete',
      storage: external,
      top: 'mon:/web',
      noted: externalId(nas),
      does: ['stop'],
    },
    {
      when: 'the source has changed',
      storage: external,
      top: 'old:/web',
      noted: 'other',
      does: ['stop', 'mount'],
    },
  ])('plans $does for a move when $when', ({ storage, top, noted, does }) => {
    const shared: Answer = {
      ok: true,
      status: mountStatus.answers,
      text: JSON.stringify({ source: top, type: 'any' }),
    };
    const observed = {
      ...at(shared),
      texts: { [mountedPath]: noted },
      loaded: { 'muster-shared.service': 'x' },
    };
    const planned = actions({ ...view(storage), settings: { storage: { external: nas } } }, observed);
    expect(planned.flatMap((one) => /^(stop|mount(?= -t))/.exec(one)?.[0] ?? [])).toEqual(does);
  });

  it('waits until the volume can be mounted', () => {
    expect(actions(view(volume), at(nothing))).toEqual([]);
    expect(actions(view(volume, { started: true }), at(nothing))).toEqual([
      'packages',
      'write /etc/muster/shared.sh',
      'write /etc/systemd/system/muster-shared.service',
      'enable muster-shared.service',
      'start muster-shared.service',
    ]);
  });

  it('is made over the local folder from which the volume was created', () => {
    expect(actions(view(volume, { started: true }), at(mounted(mountStatus.answers, 'xfs')))).toContain(
      'start muster-shared.service',
    );
  });

  const started = view(volume, { started: true });
  const settled = applySteps(at(nothing), planShared(started, at(nothing)));

  it('reaches the same state after an interruption at any step', () => {
    expectConvergence((observed) => planShared(started, observed), at(nothing));
  });

  it.each<{
    readonly when: string;
    readonly before?: string;
    readonly storage?: 'ready' | 'failing';
    readonly trouble?: string;
    readonly restarts: boolean;
  }>([
    { when: 'it has lost the servers, which work', restarts: true },
    { when: 'it has only just lost them', before: 'gluster', restarts: false },
    { when: 'one of the two servers does not work', storage: 'failing', restarts: false },
    { when: 'the files are read-only', trouble: 'Read-only file system', restarts: false },
  ])('is made again, or not: $when', (sketch) => {
    const { before = 'silent', storage = 'ready', restarts } = sketch;
    const [other, self] = [1, 2].map((ordinal) => {
      const health = { storage: { state: ordinal === 1 ? storage : 'ready', reason: '' } };
      const details = { storage: { volume: 'started' }, web: { shared: before } };
      return nodeOf({ ordinal, health, details });
    });
    const nodes = [other, self].filter((node) => node !== undefined);
    const answers = { shared: refusing(sketch.trouble) };
    const expected = restarts ? ['restart muster-shared.service'] : [];
    const steps = reconnectShared({ ...started, nodes }, { ...settled, answers });
    expect(steps.map((step) => step.kind === 'service' && `${step.action} ${step.service.unit}`)).toEqual(
      expected,
    );
  });

  it.each([
    { first: 'alive', restarts: true },
    { first: 'unreachable', restarts: false },
  ] as const)(
    'is made again, or not: the only brick is $first, and two are chosen',
    ({ first, restarts }) => {
      const nodes = [1, 2, 3].map((ordinal): NodeView => {
        const health = { storage: { state: ordinal === 1 ? 'ready' : 'starting', reason: '' } } as const;
        const storage = { volume: 'started', part: ordinal === 1 ? 'held' : 'free' };
        const verdict = ordinal === 1 ? first : 'alive';
        return nodeOf({ ordinal, verdict, health, details: { storage, web: { shared: 'silent' } } });
      });
      const storage = { ...volume, bricks: nodes.map(({ record }) => record.id) };
      const answers = { shared: refusing() };
      expect(reconnectShared({ ...started, nodes, storage }, { ...settled, answers })).toHaveLength(
        restarts ? 1 : 0,
      );
    },
  );

  it('stays if the volume is stopped, or if other nodes store it', () => {
    expect(actions(view(volume), settled)).toEqual([]);
    const moved = view({ ...volume, bricks: [b1] }, { started: true });
    expect(actions(moved, settled)).toEqual(['write /etc/muster/shared.sh']);
  });

  it('tries the GlusterFS server of this node first', () => {
    const text = sourceOf(sharedFilesOf(started)[0]?.content ?? '');
    const servers = [...text.matchAll(/--volfile-server (\S+)/g)].map(([, name]) => name);
    expect(servers).toEqual([`${b2}.muster`, `${b1}.muster`]);
  });
});

describe('the health of a web server with common files', () => {
  const page: Answer = { ok: true, status: 200, text: 'ok\n' };
  const serving = (seen: View): Observed =>
    applySteps(nothingObserved, web.plan({ view: seen, settings, observed: nothingObserved }));
  const healthOf = (seen: View, shared: Answer): unknown =>
    web.health({ view: seen, settings, observed: { ...serving(seen), answers: { page, shared } } });
  const fresh = view(volume);
  const before = view(volume, { health: { web: ready } });
  const alone = {
    ...fresh,
    nodes: fresh.nodes.map((node): NodeView => ({ ...node, verdict: 'unreachable' })),
  };

  it.each([
    {
      what: 'the files answer',
      seen: fresh,
      shared: mounted(mountStatus.answers),
      state: 'ready',
      reason: /PHP answers through Apache$/,
    },
    { what: 'not mounted yet', seen: fresh, shared: nothing, state: 'starting', reason: /not mounted yet/ },
    {
      what: 'never answered',
      seen: fresh,
      shared: mounted(mountStatus.hangs),
      state: 'starting',
      reason: /do not answer/,
    },
    {
      what: 'never answered, and no other node serves pages',
      seen: alone,
      shared: mounted(mountStatus.hangs),
      state: 'ready',
      reason: /do not answer: uploads fail/,
    },
    {
      what: 'never mounted, and no other node has them',
      seen: before,
      shared: nothing,
      state: 'ready',
      reason: /uploads fail/,
    },
    {
      what: 'never mounted, and a node that has them is ready again',
      seen: {
        ...before,
        nodes: before.nodes.with(
          0,
          nodeOf({ ordinal: 1, health: { web: ready }, details: { web: { shared: 'local' } } }),
        ),
      },
      shared: nothing,
      state: 'starting',
      reason: /not mounted yet/,
    },
    {
      what: 'stopped answering later',
      seen: before,
      shared: mounted(mountStatus.hangs),
      state: 'ready',
      reason: /do not answer: uploads fail/,
    },
    {
      what: 'became read-only later',
      seen: before,
      shared: mounted(mountStatus.refuses),
      state: 'ready',
      reason: /cannot be written: uploads fail/,
    },
  ])('$what: $state', ({ seen, shared, state, reason }) => {
    expect(healthOf(seen, shared)).toMatchObject({ state, reason: expect.stringMatching(reason) as string });
  });

  it.each([
    { shared: mounted(mountStatus.answers), detail: 'gluster' },
    { shared: mounted(mountStatus.answers, 'xfs'), detail: 'local' },
    { shared: mounted(mountStatus.hangs), detail: 'silent' },
  ])('reports $detail to the other nodes', ({ shared, detail }) => {
    expect(web.details?.({ view: fresh, settings, observed: at(shared) })?.['shared']).toBe(detail);
  });
});
