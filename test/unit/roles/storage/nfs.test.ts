import { describe, expect, it } from 'vitest';
import { mountStatus } from '../../../../roles/model/mount.ts';
import { type Answer, nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import type { Step } from '../../../../roles/model/step.ts';
import type { StorageView } from '../../../../roles/model/storage.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { storage } from '../../../../roles/storage/index.ts';
import { StorageSettings } from '../../../../roles/storage/settings.ts';
import { planShared, sharedDetail } from '../../../../roles/web/shared.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { nodeOf, recordOf, viewOf } from '../../../support/sketches.ts';

const settings = StorageSettings.parse({});
const [one, two] = [recordOf(1), recordOf(2)];
const common = { keeper: one.id, bricks: [], since: '2026-01-01T00:00:00.000Z', epoch: 9 };
const served: StorageView = { ...common, driver: 'nfs' };
const volume: StorageView = { ...common, driver: 'gluster', bricks: [one.id] };

function node(ordinal: number, shared: string, more: Partial<NodeView> = {}): NodeView {
  const made = { ...nodeOf({ ordinal, roles: ['web', 'storage'] }), ...more };
  const details = {
    web: { shared },
    storage: ordinal === 1 && shared !== 'starting' ? { nfs: 'serves' } : {},
  };
  return made.facts === undefined ? made : { ...made, facts: { ...made.facts, details } };
}

const seenBy = (self: string, decision: StorageView, nodes = [node(1, 'local'), node(2, 'nfs')]): View => {
  return { ...viewOf({ ordinal: 1 }), self, nodes, storage: decision };
};
const folder: Observed = { ...nothingObserved, answers: { content: { ok: true, status: 0, text: 'x' } } };
const plan = (view: View, observed: Observed): readonly Step[] => storage.plan({ view, settings, observed });
const summaries = (steps: readonly Step[]): string[] =>
  steps.map((step) => {
    if (step.kind === 'command') return step.argv.join(' ');
    if (step.kind === 'service') return `${step.action} ${step.service.unit}`;
    return step.kind === 'file' ? `write ${step.file.path}` : step.kind;
  });

describe('the NFS server for the common files', () => {
  const view = seenBy(one.id, served);
  const serving = applySteps(folder, plan(view, folder));

  it('is configured before the package starts it', () => {
    expect(summaries(plan(view, folder))).toEqual([
      'write /etc/nfs.conf.d/muster.conf',
      'write /etc/exports.d/muster.exports',
      'packages',
      'enable nfs-server.service',
      'start nfs-server.service',
    ]);
    expectConvergence((observed) => plan(view, observed), folder);
  });

  it('exports the files only to web nodes', () => {
    const exported = (seen: View): string => {
      const files = plan(seen, folder).flatMap((step) => (step.kind === 'file' ? [step.file] : []));
      const content = files.find(({ path }) => path.endsWith('.exports'))?.content ?? '';
      return sourceOf(content).split('\n')[1] ?? '';
    };
    expect(exported(view)).toBe(
      `/srv/muster/files ${two.address}(rw,sync,no_subtree_check,no_root_squash,fsid=7700)`,
    );
    expect(exported(seenBy(one.id, served, [node(1, 'local'), node(2, 'nfs', { roles: ['db'] })]))).toBe('');
  });

  it('runs on no other node', () => {
    expect(plan(seenBy(two.id, served), folder)).toEqual([]);
  });

  it('is reported when it runs', () => {
    const report = (observed: Observed): unknown => [
      storage.health({ view, settings, observed }).state,
      storage.details?.({ view, settings, observed })?.['nfs'],
    ];
    expect(report(folder)).toEqual(['starting', undefined]);
    expect(report(serving)).toEqual(['ready', 'serves']);
  });

  it('runs until every web node uses the volume', () => {
    const ends = (web: NodeView): string[] => {
      const seen = seenBy(one.id, volume, [node(1, 'gluster'), web]);
      const installed = applySteps(
        serving,
        plan(seen, serving).filter(({ kind }) => kind === 'packages'),
      );
      return summaries(plan(seen, installed)).filter((summary) => summary.includes('nfs-server'));
    };
    expect(ends(node(2, 'nfs'))).toEqual([]);
    const off = ['disable nfs-server.service', 'stop nfs-server.service'];
    expect(ends(node(2, 'gluster'))).toEqual(off);
    expect(ends(node(2, 'nfs', { verdict: 'unreachable' }))).toEqual(off);
    expect(summaries(storage.leave?.({ view, settings, observed: serving }) ?? [])).toEqual(off);
  });
});

describe('the NFS mount of the common files', () => {
  const point = '/var/lib/muster/shared';
  const hidden = '/run/muster/mounts';
  const source = `${one.id}.muster:/srv/muster/files`;
  const mounted = (type: string, server?: string): Answer => {
    return { ok: true, status: mountStatus.answers, text: JSON.stringify({ source, type, server }) };
  };
  const nothing: Answer = { ok: true, status: mountStatus.absent, text: '' };
  const steps = (view: View, shared?: Answer): string[] => {
    const answers = shared === undefined ? {} : { shared };
    const all = summaries(planShared(view, { ...nothingObserved, packages: { 'nfs-common': '1' }, answers }));
    // The steps before and after a mount at the hidden point are in the tests of the role web.
    return all.filter((step) => !step.includes(hidden) || / \S*\/srv\/muster\/files /.test(step));
  };
  const view = seenBy(two.id, served);
  const mount = expect.stringMatching(
    /^mount -t nfs4 -o vers=4.2,softerr,\S+ \S+:\/srv\/muster\/files \/run/,
  ) as string;

  it.each([
    { what: 'nothing is mounted', is: steps(view, nothing), be: [`install -d -m 0555 ${point}`, mount] },
    {
      what: 'a folder of this node is mounted: NFS is mounted over it',
      is: steps(view, mounted('xfs')),
      be: [mount],
    },
    { what: 'it is mounted', is: steps(view, mounted('nfs4', one.address)), be: [] },
    {
      what: 'the server has a new address',
      is: steps(view, mounted('nfs4', '192.0.2.9')),
      be: [`umount --lazy ${point}`, mount],
    },
    { what: 'the mount was not checked yet', is: steps(view), be: [] },
    {
      what: 'the server does not run yet',
      is: steps(seenBy(two.id, served, [node(1, 'starting'), node(2, 'silent')]), nothing),
      be: [],
    },
    {
      what: 'the server is unreachable',
      is: steps(
        seenBy(two.id, served, [node(1, 'local', { verdict: 'unreachable' }), node(2, 'nfs')]),
        nothing,
      ),
      be: [],
    },
    {
      what: 'the server itself uses its folder',
      is: steps(seenBy(one.id, served), mounted('xfs')),
      be: [],
    },
  ])('$what', ({ is, be }) => expect(is).toEqual(be));

  it('is a bind mount of the folder on the server', () => {
    expect(steps(seenBy(one.id, served), nothing)).toContainEqual(
      expect.stringMatching(/^mount --bind .* \/srv\/muster\/files /),
    );
  });

  it('is reported', () => {
    const observed = { ...nothingObserved, answers: { shared: mounted('nfs4', one.address) } };
    expect(sharedDetail(view, observed)).toEqual({ shared: 'nfs' });
  });
});
