import { describe, expect, it } from 'vitest';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { Step } from '../../../../roles/model/step.ts';
import type { View } from '../../../../roles/model/view.ts';
import { ensureFirewall, firewallInForce } from '../../../../roles/node/firewall.ts';
import { glusterRules } from '../../../../roles/node/gluster-rules.ts';
import { firewallUnit, markOf, rulesText } from '../../../../roles/node/nft.ts';
import { openPortsOf } from '../../../../roles/node/open-ports.ts';
import { previewRules } from '../../../../roles/node/preview-rules.ts';
import { workerRules } from '../../../../roles/node/worker-rules.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { sampleApplication, sampleRelease } from '../../../support/sample-application.ts';
import { type NodeParts, nodeView, viewOfNodes } from '../../../support/sample-views.ts';

type Roles = NonNullable<NodeParts['roles']>;

/** A cluster, as its first or another node sees it. */
function cluster(roles: readonly Roles[], self = 1): View {
  const nodes = roles.map((carried, index) => nodeView(index + 1, { roles: carried }));
  return { ...viewOfNodes(nodes), self: nodeView(self).record.id };
}

const lone = cluster([['balancer', 'web']]);
const three = cluster([['balancer', 'web'], ['balancer', 'web'], ['web']]);
const plan = (view: View, observed: Observed): readonly Step[] => ensureFirewall(view, observed);
const set = (view: View): Observed => applySteps(nothingObserved, plan(view, nothingObserved));
const listing = (text: string): Observed['answers'] => ({ firewall: { ok: true, status: 0, text } });

describe('the open ports', () => {
  const cases: readonly { what: string; view: View; ports: Readonly<Record<string, string>> }[] = [
    { what: 'of a single node', view: lone, ports: { 8081: '11', 8082: '11' } },
    { what: 'of the first of three', view: three, ports: { 7706: '11 12 13', 8081: '11 12 13', 8082: '11' } },
    {
      what: 'of a web server without the role balancer',
      view: { ...three, self: nodeView(3).record.id },
      ports: { 8081: '11 12 13' },
    },
    {
      what: 'of a node without a role',
      view: cluster([['balancer', 'web'], []], 2),
      ports: { 7706: '11 12' },
    },
    {
      what: 'of every role',
      view: cluster([['balancer'], ['cache', 'db'], ['web'], ['db', 'storage']], 2),
      ports: { 3306: '12 13 14', 7706: '11 12 13 14', 8080: '11 12', 11211: '12 13' },
    },
  ];
  it.each(cases)('$what', ({ view, ports }) => {
    const found = openPortsOf(view).map(({ port, from }) => [
      String(port),
      from.map((address) => address.split('.')[3]).join(' '),
    ]);
    expect(Object.fromEntries(found)).toEqual(ports);
  });

  it('stay open for both nodes until a lost role has ended', () => {
    const [web, db] = [nodeView(1, { roles: [] }), nodeView(2, { roles: [] })];
    const ending = (node: typeof web, applied: Readonly<Record<string, string>>): typeof web =>
      node.facts === undefined ? node : { ...node, facts: { ...node.facts, applied } };
    const seen = (own: string, other: string): readonly string[] => {
      const nodes = [ending(web, { web: other }), ending(db, { db: own })];
      const open = openPortsOf({ ...viewOfNodes(nodes), self: db.record.id });
      return open.filter(({ port }) => port === 3306).flatMap(({ from }) => from);
    };
    expect(seen('r1', 'r2')).toEqual(['10.77.0.11', '10.77.0.12']);
    expect(seen('r1', '')).toEqual(['10.77.0.12']);
    expect(seen('', 'r2')).toEqual([]);
  });

  it('are open to unreachable nodes, and closed to removed nodes', () => {
    const withSecond = (verdict: NonNullable<NodeParts['verdict']>): View =>
      viewOfNodes([nodeView(1), nodeView(2, { verdict })]);
    expect(openPortsOf(withSecond('unreachable'))[0]?.from).toEqual(['10.77.0.11', '10.77.0.12']);
    expect(openPortsOf(withSecond('left'))[0]?.from).toEqual(['10.77.0.11']);
  });
});

describe('the rules', () => {
  const golden = (name: string): string => `../../../golden/node/${name}`;

  it('of a single node', async () => {
    await expect(rulesText(openPortsOf(lone))).toMatchFileSnapshot(golden('firewall-one.nft'));
  });

  it('among three nodes', async () => {
    await expect(rulesText(openPortsOf(three))).toMatchFileSnapshot(golden('firewall-three.nft'));
  });

  it('of a node without open ports', async () => {
    await expect(rulesText([])).toMatchFileSnapshot(golden('firewall-none.nft'));
  });

  it('let only root connect to GlusterFS', async () => {
    const storage = viewOfNodes([nodeView(1, { roles: ['storage'] }), nodeView(2, { roles: ['web'] })]);
    await expect(glusterRules(storage)).toMatchFileSnapshot(golden('firewall-gluster.nft'));
    expect(glusterRules(viewOfNodes([nodeView(1, { roles: ['web'] })]))).toBe('');
  });

  it('let only the application and the proxy connect to its workers', async () => {
    const workers = [{ name: 'chat', command: 'node chat.js', path: '/ws' }];
    const shop = sampleApplication({ releases: [sampleRelease('r1', { workers })], current: 'r1' });
    const view = { ...lone, applications: [shop], applicationUsers: { shop: 60_579 } };
    await expect(workerRules(view)).toMatchFileSnapshot(golden('firewall-workers.nft'));
    expect(openPortsOf(view).map(({ port }) => port)).toContain(8084);
    expect(workerRules(lone)).toBe('');
  });

  it('let no preview send mails', async () => {
    const preview = { of: 'shop', token: 'a'.repeat(32), until: '2026-01-01T12:00:00.000Z' };
    const users = { shop: 60_578, 'preview-2': 60_580, 'preview-1': 60_579 };
    const previews = { 'preview-1': preview, 'preview-2': preview };
    const view = { ...lone, applicationUsers: users, previews };
    await expect(previewRules(view)).toMatchFileSnapshot(golden('firewall-previews.nft'));
    expect(previewRules({ ...view, previews: {} })).toBe('');
  });

  it('are loaded by a unit', async () => {
    await expect(firewallUnit()).toMatchFileSnapshot(golden('muster-firewall.service'));
  });

  it.each([22, 80, 443, 7700, 7701])('never match port %i', (port) => {
    expect(rulesText(openPortsOf(three))).not.toMatch(new RegExp(`\\b${port}\\b`));
  });
});

describe('the firewall', () => {
  const actions = (view: View, observed: Observed): string[] =>
    plan(view, observed).map((step) =>
      step.kind === 'file'
        ? `write ${step.file.path}`
        : step.kind === 'service'
          ? `${step.action} ${step.service.unit}`
          : step.kind,
    );

  it('loads new rules with a reload, so that there are always rules', () => {
    expect(actions(three, set(lone))).toEqual([
      'write /etc/muster/firewall.nft',
      'reload muster-firewall.service',
    ]);
  });

  it('checks new rules before it loads them', () => {
    expect(plan(lone, nothingObserved)[0]).toMatchObject({
      file: { check: ['/usr/sbin/nft', '-c', '-f', '{}'] },
    });
  });

  it.each([
    { what: 'deleted', answers: { firewall: { ok: true, status: 1, text: 'No such file' } as const } },
    { what: 'changed', answers: listing('table inet muster { }') },
  ])('is restored after something other than muster has $what it', ({ answers }) => {
    expect(plan(lone, { ...set(lone), answers })).toMatchObject([{ action: 'reload', tells: 'drift' }]);
  });

  it('does nothing if the rules are in force', () => {
    const answers = listing(`iifname "lo" accept comment "${markOf(openPortsOf(lone))}"`);
    expect(plan(lone, { ...set(lone), answers })).toEqual([]);
  });

  it('does nothing if nft does not answer in time', () => {
    const answers = { firewall: { ok: false, error: 'nft did not answer within 2 s' } as const };
    expect(plan(lone, { ...set(lone), answers })).toEqual([]);
  });

  it('is not managed without systemd', () => {
    const container = viewOfNodes([nodeView(1, { hardware: { init: 'none' } })]);
    expect(plan(container, nothingObserved)).toEqual([]);
  });

  it.each([
    { what: 'new node', view: lone, start: nothingObserved },
    { what: 'two more nodes', view: three, start: set(lone) },
  ])('reaches the same state after an interruption at any step: $what', ({ view, start }) => {
    expectConvergence((observed) => plan(view, observed), start);
  });

  it('is reported as applied when the kernel has the rules', () => {
    const mark = markOf(openPortsOf(three)).split(' ')[1];
    expect(firewallInForce(three, set(three))).toBe(mark);
    expect(firewallInForce(three, set(lone))).toBe('');
    expect(firewallInForce(three, { ...set(three), answers: listing('') })).toBe('');
  });
});
