import * as z from 'zod';
import { VariableName, VariableValue } from '../../roles/model/application.ts';
import { kinds } from '../../roles/model/decisions.ts';
import { Facts } from '../../roles/model/facts.ts';
import { roleNames } from '../../roles/model/node.ts';
import { viewedKinds } from '../../roles/model/view.ts';
import { Settings } from '../../roles/registry.ts';
import { sampleApplication, sampleRelease } from './sample-application.ts';
import { sampleCertificate, sampleThumbprint } from './sample-certificates.ts';
import { nodeOf, ready, recordOf } from './sketches.ts';

/** Characters and words that have a meaning for one of the services. */
export const hostileFragments: readonly string[] = [
  ...'\n\r\0\t\u007f\u0085\u2028\u2029\uffffé \'"`\\$%;#{}[]<>&|*?!=,'.split(''),
  '\\n',
  '\\"',
  '${HOME}',
  '$HOME',
  '$pool',
  '%n',
  '%{HTTP_HOST}',
  '<<',
  ' ; ',
];

/** Everything that a node gets from outside, by the name of its schema in `edges`. */
export type Inputs = Readonly<Record<string, unknown>>;

function decisionEdge(name: keyof typeof kinds): [string, z.ZodType] {
  const kind = kinds[name];
  if ('sortBy' in kind) return [name, z.array(kind.schema)];
  return [name, 'id' in kind ? z.record(kind.id, kind.schema) : kind.schema];
}

/**
 * The schema that parses each input. Manifests are part of `applications`: the schema of a stored manifest accepts more
 * than that of a new one.
 */
export const edges: Readonly<Record<string, z.ZodType>> = {
  settings: Settings,
  facts: z.array(Facts),
  variables: z.record(VariableName, VariableValue),
  ...Object.fromEntries([...viewedKinds, 'nodes' as const].map(decisionEdge)),
};

const [first, second, third] = [recordOf(1).id, recordOf(2).id, recordOf(3).id];
const at = '2026-01-01T12:00:00.000Z';
const passwordHash = `*${'A'.repeat(40)}`;
const url = 'https://acme.example/a';
const clusterId = 'caaaaaaaaaaaa';
const key = Buffer.alloc(32).toString('base64url');
const signature = Buffer.alloc(64).toString('base64url');

const settings = Settings.parse({
  cluster: { vip: ['10.77.0.100/24'] },
  balancer: { hstsDays: 1, trusted: ['203.0.113.0/24'], acme: { email: 'a@shop.example' } },
  cache: { staticHost: 'static.example', staticSite: 'shop.example' },
  storage: {
    external: { type: 'nfs4', source: 'nas.example:/files' },
    next: { type: 'nfs4', source: 'nas.example:/next', run: '00000000-0000-4000-8000-000000000000' },
    limitGiB: { shop: 1 },
  },
  backup: { target: '/mnt/backups' },
  db: { routines: ['shop'] },
  mail: { relay: 'smtp://user@mail.example:587', from: 'a@shop.example' },
  alerts: { mail: ['a@shop.example'], command: '/bin/alert', ping: 'https://ping.example/a' },
  metrics: { clients: ['10.77.0.1'] },
});

const release = {
  ...sampleRelease('r2', {
    php: { version: '>=8.2', extensions: ['gd'], ini: { user_agent: 'shop' } },
    apache: 'SetEnv MODE live',
    release: 'php migrate',
    cron: [{ schedule: '* * * * *', command: 'php tick' }],
    workers: [
      { name: 'queue', command: 'php work' },
      { name: 'chat', command: 'php chat', path: '/ws' },
    ],
    writable: ['public/uploads'],
    redis: { memory: '64M' },
  }),
  htaccess: [{ folder: 'docs', text: 'SetEnv PART docs' }],
};

const shop = sampleApplication({
  releases: [sampleRelease('r1'), release, sampleRelease('r3')],
  former: 'r1',
  current: 'r2',
  next: { release: 'r3', phase: 'prove', since: at, back: false, attempt: 4, node: first },
  failed: { release: 'r1', why: 'it failed', at },
  runner: first,
  environment: { names: ['API_KEY'], version: 1 },
});

function factsOf(ordinal: number): Facts | undefined {
  return nodeOf({
    ordinal,
    hardware: { interfaces: [{ name: 'lan0', address: recordOf(ordinal).address, prefix: 24 }] },
    health: Object.fromEntries(roleNames.map((role) => [role, ready])),
    applied: Object.fromEntries(roleNames.map((role) => [role, 'a1'])),
    details: {
      node: {},
      balancer: {},
      cache: {},
      web: { workers: '8', 'serves.shop': 'r2', 'has.shop': 'r1 r2 r3', 'redis.shop': 'runs' },
      db: { serves: ordinal === 1 ? 'primary' : 'replica' },
      storage: { volume: 'started', glusterd: 'runs' },
    },
  }).facts;
}

/** A cluster of two nodes with all roles. Every text field of every schema has a value. */
export const sampleInputs: Inputs = {
  settings,
  facts: [factsOf(1), factsOf(2)],
  variables: { API_KEY: 'key' },
  nodes: [recordOf(1), recordOf(2)],
  voters: { members: [first], joining: { node: second, added: true }, leaving: [third] },
  database: {
    primary: first,
    since: at,
    ackers: [second],
    opened: '0-1-1',
    move: { to: second, at: '0-1-9' },
  },
  timeline: { name: '1/2025-01-01T12:00:00.000Z', since: at },
  storage: { driver: 'gluster', keeper: first, bricks: [first], since: at },
  databases: [{ name: 'shop', createdAt: at, passwordHash, former: { passwordHash, until: at } }],
  cache: { version: 3, prefixes: { '/shop.example/a': 2 }, urls: { '/shop.example/b': 3 } },
  applications: [shop, sampleApplication({ name: 'preview-1', domains: ['preview.example'], current: 'r1' })],
  rollouts: {
    shop: { attempt: 4, canarySeconds: 60, visitors: 5, nodes: [second], since: at, servedSince: at },
  },
  closures: { 'preview-1': { until: at } },
  previews: { 'preview-1': { of: 'shop', token: 'a'.repeat(32), until: at } },
  applicationUsers: { shop: 60_578, 'preview-1': 60_579 },
  redis: { shop: { node: first } },
  sessionStores: { from: 1_767_225_600, moving: ['shop'] },
  certificates: { shop: sampleCertificate() },
  orders: {
    blog: {
      domains: ['blog.example'],
      requestedBy: 'blog',
      url,
      failures: 1,
      nextTryAt: at,
      trouble: 'none',
    },
  },
  acme: { directory: url, thumbprint: sampleThumbprint, url },
  rotations: [
    {
      clusterId,
      number: 1,
      startedAt: at,
      former: 'former',
      certificate: 'new',
      removed: { [third]: at },
      members: { [first]: key },
      stage: 'complete',
      signatures: { [first]: signature },
    },
  ],
  updateRun: { node: first, startedAt: at, endedAt: at, failure: 'it failed' },
  settingsRollout: {
    web: { workers: 8 },
    revision: 3,
    node: first,
    canarySeconds: 60,
    since: at,
    servedSince: at,
    failed: 'it failed',
  },
  domains: { [first]: 'rack1' },
};

/** The keys that lead to a value. */
export type Path = readonly string[];

/** A copy of a tree in which `change` has replaced the value at a path. */
export function changed(tree: unknown, [key, ...rest]: Path, change: (value: unknown) => unknown): unknown {
  if (key === undefined) return change(tree);
  if (Array.isArray(tree)) return tree.with(Number(key), changed(tree[Number(key)], rest, change));
  const fields: Inputs = Object.fromEntries(Object.entries(tree ?? {}));
  return { ...fields, [key]: changed(fields[key], rest, change) };
}

/** The inputs with another value at a path. Undefined if the schema of that input refuses the value. */
export function accepted(
  inputs: Inputs,
  [edge = '', ...path]: Path,
  change: (value: unknown) => unknown,
): Inputs | undefined {
  const parsed = edges[edge]?.safeParse(changed(inputs[edge], path, change));
  return parsed?.success === true ? { ...inputs, [edge]: parsed.data } : undefined;
}
