import { expect, test } from 'vitest';
import type { Known } from '../../../../coordinator/dashboard/page/diagram.ts';
import { summaryOf } from '../../../../coordinator/dashboard/page/summary.ts';
import {
  type NodeReport,
  type StatusReport,
  schemaVersion,
} from '../../../../coordinator/protocol/cluster.ts';
import { nodeStatus } from '../../../support/node-status.ts';

const status = (part: Partial<StatusReport> = {}): StatusReport => ({
  schemaVersion,
  version: '0.1.0',
  cluster: { id: 'c1', name: 'muster', generation: 1 },
  verdict: { level: 'ok', sentence: '' },
  risks: [],
  urls: [],
  decisions: { writable: true, revision: 1, sentence: '' },
  nodes: [nodeStatus('b1'), nodeStatus('b2')],
  ...part,
});

const servers = (...states: readonly string[]): Known => ({
  servers: {
    schemaVersion,
    servers: states.map((serves, index) => ({
      name: `b${index + 1}`,
      address: '',
      acker: true,
      server: { schemaVersion, node: 'naaaaaaaaaaaa', serves, lagSeconds: index / 10 },
    })),
  },
});

const backups = (state?: 'done' | 'failed'): Known => ({
  now: '2026-01-01T12:00:00Z',
  backups: {
    schemaVersion,
    node: 'b2',
    target: '/backups',
    outside: true,
    copies: [
      { id: '1', kind: 'databases', at: '2026-01-01T11:50:00Z', node: 'naaaaaaaaaaaa' },
      { id: '2', kind: 'log', at: '2026-01-01T11:59:40Z', node: 'naaaaaaaaaaaa' },
    ],
    ...(state && { check: { what: '', startedAt: '2026-01-01T11:55:00Z', state, sentence: '' } }),
  },
});

const failingDb = status({
  nodes: [nodeStatus('b1'), nodeStatus('b2', { roles: [{ role: 'db', state: 'failing', reason: '' }] })],
});
const dataDisk = { freeMiB: 2, sizeMiB: 8_000 };
const fullDisk = {
  schemaVersion,
  node: nodeStatus('b2'),
  ordinal: 2,
  why: {},
  versions: {},
  disks: [],
  links: [],
  dataDisk,
} satisfies NodeReport;

test.each<[string, Known]>([
  ['Visitors: The sites are up. Requests a second: 2.5.', { status: status(), requestsPerSecond: 2.5 }],
  [
    'Visitors! Many requests fail.',
    { status: status({ risks: [{ code: 'many-errors', sentence: '', next: '' }] }) },
  ],
  ['Visitors! Sites are down.', { status: status({ verdict: { level: 'critical', sentence: '' } }) }],
  ['Machines! All work. Overloaded: b1.', { status: status({ nodes: [nodeStatus('b1', { load: 3 })] }) }],
  ['Machines: None needs attention.', { status: status() }],
  ['Machines! Look at b2 (failing: db).', { status: failingDb }],
  ['Machines! Look at b2 (disk 100 %).', { status: status(), nodes: [fullDisk] }],
  ['Machines! Look at b1 (dead).', { status: status({ nodes: [nodeStatus('b1', { verdict: 'dead' })] }) }],
  [
    'Databases: b1 takes the writes. Replicas: 2 of 2, at most 200 ms behind.',
    servers('primary', 'replica', 'replica'),
  ],
  [
    'Databases! b1 takes the writes. Replicas: 0 of 1.',
    { ...servers('primary', 'replica'), status: failingDb },
  ],
  ['Databases! No server takes writes.', servers('silent', 'replica')],
  ['Backup: Made 10 min ago. Updated 20 s ago. Not checked yet.', backups()],
  ['Backup: Made 10 min ago. Updated 20 s ago. Check passed 5 min ago.', backups('done')],
  ['Backup! Made 10 min ago. Updated 20 s ago. Its check has failed.', backups('failed')],
])('%s', (line, known) => {
  const lines = summaryOf(known).map(
    ({ subject, text, isProblem }) => `${subject}${isProblem ? '!' : ':'} ${text}`,
  );
  expect(lines).toContain(line);
});
