import { expect, test } from 'vitest';
import { decode, encode } from '../../../../coordinator/store/codec.ts';
import { keyOf, kindOf } from '../../../../coordinator/store/keys.ts';
import { loadSnapshot } from '../../../../coordinator/store/snapshot-file.ts';
import { kinds } from '../../../../roles/model/decisions.ts';
import { FakeFiles } from '../../../support/fake-files.ts';

const [b1, b2, b3] = ['naaaaaaaaaaaa', 'nbbbbbbbbbbbb', 'ncccccccccccc'];
const at = '2026-01-01T00:00:00.000Z';
const later = '2026-04-01T00:00:00.000Z';
const key = 'A'.repeat(43);
const sha256 = '0'.repeat(64);
const php = { extensions: [], ini: { memory_limit: '256M' } };
const manifest = { public: 'public', health: '/', php, apache: '', cron: [], workers: [], writable: [] };

/**
 * One value of every kind, as version 0.1.0 stored it. Running clusters have such values. If this test fails, an
 * upgraded node cannot read its decisions: change the schema, not these values. A new kind needs a new value.
 */
const stored = {
  '/muster/acme': { directory: 'https://acme.example/', thumbprint: key, url: 'https://acme.example/1' },
  '/muster/app-users': { shop: 60_578 },
  '/muster/apps/shop': {
    name: 'shop',
    domains: ['shop.example'],
    releases: [{ id: 'r1', at, from: b1, sha256, bytes: 10, kind: 'php', manifest }],
    counted: 1,
    attempts: 1,
    environment: { names: ['KEY'], version: 1 },
    current: 'r1',
  },
  '/muster/assignments/naaaaaaaaaaaa': { roles: ['web', 'db'], why: { web: 'it has enough memory' } },
  '/muster/cache': { version: 50, prefixes: { '/shop.example/': 50 }, urls: { '/shop.example/a?b=1': 40 } },
  '/muster/certificates/shop': {
    domains: ['shop.example'],
    chain: 'PEM',
    notBefore: at,
    notAfter: later,
    issuer: 'CA',
    source: 'acme',
    requestedBy: 'app shop',
  },
  '/muster/closures/shop': { until: later },
  '/muster/cluster': { id: 'caaaaaaaaaaaa', generation: 2 },
  '/muster/commands/5f0c2c6e-2f0b-4c8e-9d6e-0a1b2c3d4e5f': { at, answer: { sentence: 'done', version: 3 } },
  '/muster/database': { primary: b1, since: at, ackers: [b2], term: 1, opened: '0-3-1207' },
  '/muster/databases/shop': { name: 'shop', createdAt: at, passwordHash: `*${'A'.repeat(40)}` },
  '/muster/deaths/nbbbbbbbbbbbb': { at },
  '/muster/deploy-keys/kaaaaaaaaaaaa': {
    id: 'kaaaaaaaaaaaa',
    application: 'shop',
    secretHash: sha256,
    createdAt: at,
    expiresAt: later,
    usedAt: at,
  },
  '/muster/domains/naaaaaaaaaaaa': 'rack1',
  '/muster/former-operators/nbbbbbbbbbbbb': { since: at },
  '/muster/leader': { node: b1 },
  '/muster/nodes/naaaaaaaaaaaa': { id: b1, name: 'b1', ordinal: 1, address: '10.77.0.11', drained: true },
  '/muster/orders/blog': { domains: ['blog.example'], requestedBy: 'operator', failures: 0, nextTryAt: at },
  '/muster/redis/shop': { node: b1 },
  '/muster/settings-rollout': { web: { workers: 8 }, revision: 3, node: b1, canarySeconds: 60, since: at },
  '/muster/previews/preview-1': { of: 'shop', token: 'a'.repeat(32), until: later },
  '/muster/rollouts/shop': {
    attempt: 2,
    canarySeconds: 5,
    nodes: [b1],
    since: at,
    servedSince: at,
    paused: true,
  },
  '/muster/rotations/1': {
    clusterId: 'caaaaaaaaaaaa',
    number: 1,
    startedAt: at,
    former: `sha256//${'A'.repeat(43)}=`,
    certificate: 'PEM',
    removed: { [b3]: at },
    members: { [b1]: key },
    stage: 'complete',
    signatures: { [b1]: 'A'.repeat(86) },
  },
  '/muster/secrets/authority': { [b1]: { to: key, ephemeralKey: key, box: 'AAAA' } },
  '/muster/sections/alerts': { mail: ['ops@example.org'] },
  '/muster/session-stores': { from: 1_767_225_600, moving: ['shop'] },
  '/muster/settings': { cluster: { name: 'shop' } },
  '/muster/storage': { driver: 'gluster', keeper: b1, bricks: [b1], since: at },
  '/muster/timeline': { name: '1/2026-01-01T00:00:00.000Z', since: later },
  '/muster/tokens/taaaaaaaaaaaa': {
    id: 'taaaaaaaaaaaa',
    secretHash: sha256,
    createdAt: at,
    expiresAt: later,
    usesLeft: 9,
    revoked: false,
    admitted: [b1],
  },
  '/muster/tombstones/ncccccccccccc': {
    tombstone: { clusterId: 'caaaaaaaaaaaa', generation: 1, nodeId: b3, at },
    signature: 'A'.repeat(86),
  },
  '/muster/update-run': { node: b1, startedAt: at, endedAt: at, failure: 'no space' },
  '/muster/updates': { window: '02:00-05:00' },
  '/muster/voters': { members: [b1, b2], joining: { node: b3, added: true }, leaving: [b2] },
  '/muster/wishes/naaaaaaaaaaaa': { set: ['web'], forbid: ['balancer'] },
};

test('a copy on disk from an earlier version is read, and its values are written unchanged', async () => {
  const entries = Object.entries(stored).map(([path, value], index) => [
    path,
    { value: JSON.stringify(value), modRevision: index + 1 },
  ]);
  const files = new FakeFiles();
  files.put('/decisions.json', JSON.stringify({ revision: 40, entries: Object.fromEntries(entries) }));
  const snapshot = await loadSnapshot(files, '/decisions.json');
  if (snapshot === undefined) throw new Error('the file was not read');

  const { revision, revisions, malformed, ...decided } = decode(snapshot);
  expect([revision, malformed]).toEqual([40, []]);
  const { epoch, ...database } = decided.database ?? {};
  const { epoch: storageEpoch, ...storage } = decided.storage ?? {};
  expect([epoch, storageEpoch]).toEqual([revisions[keyOf('database')], revisions[keyOf('storage')]]);

  const written = Object.entries(encode({ ...decided, database, storage } as Parameters<typeof encode>[0]));
  expect(Object.fromEntries(written.map(([path, value]) => [path, JSON.parse(value)]))).toEqual(stored);
});

test('every kind has a sample in this file', () => {
  const sampled = Object.keys(stored).map((key) => kindOf(key)?.kind);
  expect(Object.keys(kinds).filter((kind) => !sampled.some((one) => one === kind))).toEqual([]);
});
