import { expect, test } from 'vitest';
import { statusReport } from '../../../../agent/api/status.ts';
import { StatusReport } from '../../../../coordinator/protocol/cluster.ts';
import { hookDetails } from '../../../../roles/model/address-hook.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { type FoundFault, faultDetails } from '../../../../roles/model/page-faults.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { memberDetails } from '../../../../roles/node/member.ts';
import { certifiedView } from '../../../support/sample-certificates.ts';
import { lonelyView, type NodeParts, nodeView, viewOfNodes } from '../../../support/sample-views.ts';
import { failuresIn } from '../../../support/sketches.ts';

const decisions = { writable: true, revision: 7, sentence: 'The store answers.' };
const now = new Date('2026-01-01T12:00:00.000Z');
const failing = { state: 'failing', reason: 'Apache does not answer.' } as const;
const starting = { state: 'starting', reason: 'its packages are being installed' } as const;

function report(view: View, store = decisions): StatusReport {
  return StatusReport.parse(
    statusReport(view, { version: '0.1.0', decisions: store, now, ...failuresIn(view) }),
  );
}

const two = (parts: Parameters<typeof nodeView>[1]): View => viewOfNodes([nodeView(1), nodeView(2, parts)]);

test.each<[string, View, string, string]>([
  ['one healthy node', lonelyView(), 'ok', 'OK: one node serves web pages.'],
  ['two healthy nodes', two({}), 'ok', 'OK: 2 nodes serve web pages.'],
  [
    'a failing web server beside a ready one',
    two({ health: { web: failing } }),
    'degraded',
    'Degraded: web on b2 is failing (Apache does not answer).',
  ],
  ['a suspect node', two({ verdict: 'suspect' }), 'degraded', 'Degraded: b2 is suspect.'],
  ['a dead node', two({ verdict: 'dead' }), 'degraded', 'Degraded: b2 is dead.'],
  ['a node that left', two({ verdict: 'left' }), 'ok', 'OK: one node serves web pages.'],
  [
    'a node without facts',
    two({ silent: true }),
    'degraded',
    'Degraded: b2 has not reported its state to this node yet.',
  ],
  [
    'a cluster whose other nodes are not known yet, because the agent has just started',
    viewOfNodes([nodeView(1, { health: { web: starting } }), nodeView(2, { silent: true })]),
    'degraded',
    'Degraded: web on b1 is starting (its packages are being installed); b2 has not reported its state to this node yet.',
  ],
  [
    'the role node is failing',
    lonelyView({ health: { node: failing } }),
    'degraded',
    'Degraded: node on b1 is failing (Apache does not answer).',
  ],
  [
    'no web server ready anywhere',
    lonelyView({ health: { web: failing } }),
    'critical',
    'Critical: no web server is ready: web on b1 is failing (Apache does not answer).',
  ],
  [
    'no balancer ready anywhere',
    lonelyView({ health: { balancer: starting } }),
    'critical',
    'Critical: no balancer is ready: balancer on b1 is starting (its packages are being installed).',
  ],
  [
    'ready, but on an unreachable node',
    lonelyView({ verdict: 'unreachable' }),
    'critical',
    'Critical: no balancer is ready and no web server is ready: b1 is unreachable.',
  ],
  [
    'no node has a role',
    lonelyView({ roles: [] }),
    'critical',
    'Critical: no balancer is ready and no web server is ready.',
  ],
])('the verdict on %s', (_, view, level, sentence) => {
  expect(report(view).verdict).toEqual({ level, sentence });
});

test('the verdict names the problem of the asked node first', () => {
  const others = [1, 2].map((k) => nodeView(k, { verdict: 'unreachable' }));
  const self = nodeView(3, { health: { node: failing } });
  const view = { ...viewOfNodes([...others, self]), self: self.record.id };

  expect(report(view).verdict.sentence).toMatch(
    /^Degraded: node on b3 is failing .+; b1 is unreachable; and 1 more/,
  );
});

test('the verdict begins with the number of the lost nodes if there are many', () => {
  const view = viewOfNodes([1, 2, 3, 4].map((k) => nodeView(k, k > 1 ? { verdict: 'dead' } : {})));

  expect(report(view).verdict.sentence).toBe('Degraded: 3 of 4 nodes do not answer (b2, b3, b4).');
});

test.each<[string, View, typeof decisions, string[]]>([
  ['one node', lonelyView(), decisions, ['one-node']],
  ['two nodes', two({}), decisions, ['one-voter', 'no-vip']],
  [
    'two nodes with a shared address',
    viewOfNodes([nodeView(1), nodeView(2)], { cluster: { vip: '10.77.0.100' } }),
    decisions,
    ['one-voter'],
  ],
  [
    'a node and a witness',
    viewOfNodes([nodeView(1), nodeView(2, { witness: true, roles: [] })]),
    decisions,
    ['one-node'],
  ],
  ['no systemd', lonelyView({ hardware: { init: 'none' } }), decisions, ['one-node', 'no-systemd']],
  ['no store', lonelyView(), { ...decisions, writable: false }, ['store-not-writable', 'one-node']],
])('the risks of %s', (_, view, store, codes) => {
  const { risks, verdict } = report(view, store);

  expect(risks.map((risk) => risk.code)).toEqual(codes);
  expect(risks.every((risk) => risk.next !== '')).toBe(true);
  expect(verdict.level).toBe('ok');
});

test('the urls are those of ready balancers', () => {
  expect(report(two({ verdict: 'dead' })).urls).toEqual(['http://10.77.0.11/']);
  expect(report(lonelyView({ health: { balancer: failing } })).urls).toEqual([]);
});

test.each<[string, View['settings'], string[]]>([
  ['none', {}, []],
  ['one', { cluster: { vip: '10.77.0.100/24' } }, ['http://10.77.0.100/']],
  [
    'two',
    { cluster: { vip: ['10.77.0.100', '10.77.0.101'] } },
    ['http://10.77.0.100/', 'http://10.77.0.101/'],
  ],
])('the url of a shared address comes first: %s', (_, settings, shared) => {
  const own = ['http://10.77.0.11/', 'http://10.77.0.12/'];
  expect(report(viewOfNodes([nodeView(1), nodeView(2)], settings)).urls).toEqual([...shared, ...own]);
  const noneReady = viewOfNodes([nodeView(1, { health: { balancer: failing } })], settings);
  expect(report(noneReady).urls).toEqual([]);
});

test('a node whose ports are blocked is named in the verdict, with the next command in the risks', () => {
  const view = two({});
  const [first, second] = view.nodes;
  const entry = { [`blocked-${second?.record.id ?? ''}`]: '8081' };
  const nodes = [first, second].flatMap((node) =>
    node?.facts === undefined
      ? []
      : [{ ...node, facts: { ...node.facts, ...(node === first ? { details: { node: entry } } : {}) } }],
  );
  const { verdict, risks } = report({ ...view, nodes });
  expect(verdict).toMatchObject({ level: 'degraded', sentence: expect.stringMatching(/b2 .*port 8081/) });
  expect(risks[0]).toMatchObject({
    code: 'ports-blocked',
    next: expect.stringMatching(/^on b2: .*install\.sh --check; on b1: nft list ruleset$/),
  });
});

test.each<{ fault: Omit<FoundFault, 'node'>[]; codes: string[] }>([
  { fault: [{ server: 'vip-10.77.0.100', kind: 'unreached' }], codes: ['vip-unreachable'] },
  {
    fault: [
      { server: 'balancer', kind: 'cut' },
      { server: 'web', kind: 'cut' },
    ],
    codes: ['long-packets-lost'],
  },
  { fault: [{ server: 'web', kind: 'foreign' }], codes: ['foreign-answer'] },
])('$codes is in the verdict and in the risks', ({ fault, codes }) => {
  const [first, second] = [nodeView(1), nodeView(2)];
  const node = faultDetails(fault.map((one) => ({ ...one, node: second.record.id })));
  const nodes = [{ ...first, ...(first.facts && { facts: { ...first.facts, details: { node } } }) }, second];
  const { verdict, risks } = report(viewOfNodes(nodes, { cluster: { vip: '10.77.0.100' } }));
  expect(verdict.level).toBe('degraded');
  expect(risks.map(({ code }) => code)).toEqual([...codes, 'one-voter']);
});

test('a failing hook for the shared address is a risk, with what it printed', () => {
  const node = nodeView(1);
  const details = { node: hookDetails(new Map([['10.77.0.100', 'no such server']])) };
  const facts = node.facts && { facts: { ...node.facts, details } };
  const [risk] = report(viewOfNodes([{ ...node, ...facts }], { cluster: { vip: '10.77.0.100' } })).risks;
  expect(risk).toMatchObject({ code: 'vip-hook', sentence: expect.stringContaining('no such server') });
});

test('two nodes with one voter are told about a witness', () => {
  const [risk] = report(two({})).risks;
  expect(risk).toMatchObject({ code: 'one-voter', next: expect.stringContaining('--witness') });
});

test('a single voter is a risk only if there are other nodes', () => {
  const [risk] = report(two({})).risks;
  expect(risk).toMatchObject({ code: 'one-voter', sentence: expect.stringContaining('b1') });
  expect(report(two({ verdict: 'left' })).risks.map(({ code }) => code)).toEqual(['one-node']);
});

test.each<[string, NodeParts, string[]]>([
  ['all are up', {}, []],
  ['one is down', { verdict: 'unreachable' }, ['no-spare-voter']],
  ['one has no etcd', { details: { node: { etcdService: 'failed' } } }, ['no-spare-voter']],
])('the risks of three voters if %s', (_, parts, codes) => {
  const nodes = [nodeView(1), nodeView(2, parts), nodeView(3)];
  const voters = { members: nodes.map(({ record }) => record.id) };
  const view = { ...viewOfNodes(nodes, { cluster: { vip: '10.77.0.100' } }), voters };
  expect(report(view).risks.map(({ code }) => code)).toEqual(codes);
});

test.each([
  ['two of three voters are down', [2, 3], /^start b2 and b3; .*muster recover$/],
  ['one of them is down, and the etcd of another one does not work', [3], /^start b3; muster doctor$/],
  ['all voters are up', [], /^muster doctor$/],
] as const)('no decisions are possible: %s. Every node names the next command', (_, down, next) => {
  const parts = (ordinal: number): NodeParts =>
    down.some((one) => one === ordinal) ? { verdict: 'unreachable' } : {};
  const nodes = [1, 2, 3, 4].map((ordinal) => nodeView(ordinal, parts(ordinal)));
  const ids = nodes.map(({ record }) => record.id);
  for (const self of [ids[0], ids[3]]) {
    const voters = { members: ids.slice(0, 3) };
    const view = { ...viewOfNodes(nodes, { cluster: { vip: '10.77.0.100' } }), voters, self: self ?? '' };
    const [risk] = report(view, { ...decisions, writable: false }).risks;
    expect(risk).toMatchObject({ code: 'store-not-writable', next: expect.stringMatching(next) });
  }
});

test('no decisions are possible: two of three voters run without their stores', () => {
  const nodes = [nodeView(1), nodeView(2), nodeView(3)];
  const members = nodes.map(({ record }) => record.id);
  const view = { ...viewOfNodes(nodes), voters: { members } };
  const empty = { ...nothingObserved, answers: { member: { ok: true, status: 200, text: '' } } } as const;
  const withoutStore = (node: NodeView): NodeView => {
    const details = { node: memberDetails({ ...view, self: node.record.id }, empty, true) };
    return node.facts === undefined ? node : { ...node, facts: { ...node.facts, details } };
  };
  const lost = [...nodes.slice(0, 1), ...nodes.slice(1).map(withoutStore)];
  const { nodes: shown, risks } = report({ ...view, nodes: lost }, { ...decisions, writable: false });
  expect(shown.map(({ storeLost }) => storeLost)).toEqual([undefined, true, true]);
  expect(risks[0]).toMatchObject({ code: 'store-not-writable', next: 'muster recover' });
});

test('a node without facts has no cores, memory and load', () => {
  const [first, second] = report(two({ silent: true })).nodes;

  expect(first).toMatchObject({ self: true, cores: 2, memoryMiB: 2048, load: 0.12 });
  expect(second).not.toHaveProperty('cores');
});

test.each([
  ['that holds it', { applied: { balancer: 'r1 10.77.0.100' } }, ['10.77.0.100']],
  ['that does not hold it', { applied: { balancer: 'r1' } }, undefined],
  ['that is unreachable', { verdict: 'unreachable', applied: { balancer: 'r1 10.77.0.100' } }, undefined],
] as const)('the shared addresses of a node %s', (_, parts, holds) => {
  const view = viewOfNodes([nodeView(1), nodeView(2, parts)], { cluster: { vip: '10.77.0.100' } });
  expect(report(view).nodes[1]?.holds).toEqual(holds);
});

test('the risks include a certificate that an authority refused', () => {
  const codes = report(certifiedView()).risks.map(({ code }) => code);

  expect(codes).toContain('certificate-refused');
  expect(codes).not.toContain('certificate-ended');
});

test('a duplicate identity makes the verdict critical', () => {
  const { verdict } = report({ ...lonelyView(), duplicate: '10.77.0.77' });
  expect(verdict.level).toBe('critical');
  expect(verdict.sentence).toContain('another machine, at 10.77.0.77,');
});

test('if the second node is dead, the advice is to start it', () => {
  const risk = report(two({ verdict: 'dead' })).risks.find(({ code }) => code === 'one-node');
  expect(risk?.next).toBe('start b2');
});
