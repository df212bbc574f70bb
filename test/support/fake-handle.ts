import * as z from 'zod';
import type { AgentHandle } from '../../agent/api/agent-handle.ts';
import type { Decider } from '../../agent/leader/operator/decider.ts';
import { History } from '../../agent/metrics/history.ts';
import { type PlaceInput, placeableRoles } from '../../coordinator/decide/place-input.ts';
import { schemaVersion } from '../../coordinator/protocol/cluster.ts';
import { type SettingsReport } from '../../coordinator/protocol/settings.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Event } from '../../roles/model/event.ts';
import { ClusterSettings } from '../../roles/model/settings.ts';
import type { View } from '../../roles/model/view.ts';
import { backupsOf } from './fake-backups.ts';
import { sampleCaches } from './fake-caches.ts';
import { sampleUpgrade } from './fake-upgrades.ts';
import { lonelyView } from './sample-views.ts';
import { failuresIn } from './sketches.ts';

/** Settings with every type of value. */
export const SampleSettings = z.strictObject({
  cluster: ClusterSettings.prefault({}),
  web: z
    .strictObject({
      workers: z
        .union([z.literal('auto'), z.int().min(0)])
        .default('auto')
        .describe('PHP workers; auto follows the memory.'),
      spare: z.int().min(0).max(64).default(2).describe('Workers that wait for work.'),
      compress: z.boolean().default(true),
      level: z.enum(['low', 'high']).default('low'),
      aliases: z.array(z.string()).default([]),
    })
    .prefault({}),
});

/** The id of the only valid token. */
export const goodToken = 'taaaaaaaaaaaa';
const samplePin = `sha256//${'A'.repeat(43)}=`;

function refuse(what: string): never {
  throw new MusterError('node-refused', { what, why: 'a reason', next: 'muster --help' });
}

/** The current time of the fakes. */
export const sampleNow = new Date('2026-01-01T12:00:00.000Z');

export function sampleEvent(sequence: number, part: Partial<Event> = {}): Event {
  const at = new Date(Date.UTC(2026, 0, 1, 12, 0, sequence)).toISOString();
  const sentence = `sentence ${String(sequence)}`;
  return { sequence, at, kind: 'info', role: 'web', id: 'web.ready', sentence, ...part };
}

/** The decisions of a cluster with nothing special. */
export const samplePlaceInput = {
  placeable: placeableRoles,
  assignments: {},
  wishes: {},
  domains: {},
  ...failuresIn(lonelyView()),
} satisfies Omit<PlaceInput, 'view'>;

/** An agent in memory. `emit` adds an event and sends it to all followers. */
export interface FakeHandle extends AgentHandle {
  current: View | undefined;
  readonly history: Event[];
  readonly changes: SettingsReport[];
  /** The commands so far, without dry runs. */
  readonly commands: string[];
  command(sentence: string, dryRun: boolean): string;
  emit(event: Event): void;
  followers(): number;
}

export function fakeHandle(part: Partial<AgentHandle> = {}): FakeHandle {
  let stored: SettingsReport = { schemaVersion, revision: 7, settings: SampleSettings.parse({}) };
  const wakes = new Set<(event: Event | undefined) => void>();
  const handle: FakeHandle = {
    version: '0.1.0',
    now: () => sampleNow,
    current: lonelyView(),
    history: [1, 2, 3].map((sequence) => sampleEvent(sequence)),
    changes: [],
    commands: [],
    command: (sentence, dryRun) => {
      if (!dryRun) handle.commands.push(sentence);
      return sentence;
    },
    view: () => handle.current,
    decisions: () => ({ writable: true, revision: 7, sentence: 'The store answers.' }),
    placeInput: (view) => {
      const why = { web: 'the only node has every role', balancer: 'the only node has every role' };
      return { ...samplePlaceInput, view, assignments: { [view.self]: { roles: [], why } } };
    },
    events: (after, limit) => handle.history.filter((e) => e.sequence > after).slice(-limit),
    follow: (signal) => follow(wakes, signal),
    plan: async () => ({ schemaVersion, node: lonelyView().self, steps: [] }),
    doctor: async () => ({ schemaVersion, findings: [] }),
    settings: () => stored,
    decider: () => decider,
    passOn: async () => {
      throw new MusterError('store-unreachable', {
        what: 'no',
        why: 'no voter answers',
        next: 'muster status',
      });
    },
    awaitOnlyStore: async () => false,
    heard: () => undefined,
    rejoin: async (address) => ({
      schemaVersion,
      node: { id: lonelyView().self, name: 'b1', address },
      sentence: `b1 answers from ${address}`,
    }),
    setAddress: async ({ name }, address) => `${name} moves to ${address}`,
    certificateProblem: () => undefined,
    requireOperator: async () => undefined,
    formerOperators: () => ({}),
    deployKeys: { of: () => [], require: async () => 'shop' },
    whyNotMember: (node) =>
      handle.current?.nodes.some(({ record }) => record.id === node) === true
        ? undefined
        : 'it is not a node of the cluster',
    copy: async () => ({
      revision: 7,
      entries: {},
      store: { answers: true, sentence: 'The store answers.' },
    }),
    onCopy: () => () => undefined,
    caches: {
      own: async ({ self }) => ({ schemaVersion, node: self }),
      all: async () => sampleCaches,
    },
    server: {
      look: async () => ({ schemaVersion, node: lonelyView().self, serves: 'primary' }),
      history: async () => ({ schemaVersion, history: '' }),
      all: async () => ({ schemaVersion, servers: [] }),
      queries: async () => ({ schemaVersion, queries: [] }),
      report: async () => ({ schemaVersion, servers: [], queries: [] }),
      turn: async (epoch) => ({
        schemaVersion,
        node: lonelyView().self,
        serves: 'primary',
        position: `0-1-${epoch}`,
      }),
      backup: async () => new Blob(['all data']).stream(),
    },
    backups: backupsOf(),
    databases: {
      sizes: async () => ({ shop: 2_097_152 }),
      ownSizes: async () => ({ shop: 2_097_152 }),
      credentials: async (name) => ({ user: name, password: 'sample-password' }),
    },
    tombstone: () => undefined,
    rotations: () => [],
    place: async () => ({ addresses: ['10.0.0.5'], pin: samplePin }),
    tokens: () => [],
    requireToken: (tokenId) => {
      if (tokenId === goodToken) return;
      throw new MusterError('token-refused', {
        what: `the token ${tokenId} is refused`,
        why: 'it is not known',
        next: 'muster token create',
      });
    },
    requireRenewer: async () => undefined,
    payload: { open: async () => undefined },
    upgrade: {
      report: async () => sampleUpgrade,
      lock: () => undefined,
      begin: async (task, from = 'itself') => {
        handle.commands.push(`${task} from ${from}`);
        return sampleUpgrade;
      },
      ask: async ({ name }, task) => {
        if (task !== undefined) handle.commands.push(`${name} is asked for ${task}`);
        return sampleUpgrade;
      },
    },
    traffic: async ({ id }) => ({ schemaVersion, node: id, requestsPerSecond: 62 }),
    figures: async ({ id }, range) => ({ schemaVersion, node: id, ...new History().read(range, sampleNow) }),
    metrics: async () => 'muster_info 1\n',
    logs: { all: async (_view, query) => echo(query), own: echo },
    drill: { own: async (_view, control) => echo(control), ask: async ({ name }) => echo(name) },
    testAlerts: async () => [{ way: 'mail' }, { way: 'webhook', trouble: 'it is off' }],
    applications: {
      receive: async () => refuse('receive'),
      archive: async () => undefined,
      variables: async () => ({}),
      errors: async () => [],
      command: async () => refuse('run a command'),
      logs: async function* () {},
    },
    emit: (event) => {
      handle.history.push(event);
      for (const wake of wakes) wake(event);
    },
    followers: () => wakes.size,
    ...part,
  };
  const decider: Decider = {
    changeSettings: async (change) => {
      if (change.revision !== stored.revision) {
        throw new MusterError('settings-changed', {
          what: `the settings are at revision ${String(stored.revision)}`,
          why: 'another change was stored first',
          next: 'muster settings show',
        });
      }
      stored = { schemaVersion, revision: stored.revision + 1, settings: change.settings };
      handle.changes.push(stored);
      return stored;
    },
    drain: async ({ node, drained, dryRun }) =>
      handle.command(`${drained ? 'drain' : 'undrain'} ${node}`, dryRun),
    setDomain: async ({ node, domain, dryRun }) =>
      handle.command(`${node} is in ${domain ?? 'none'}`, dryRun),
    wish: async ({ node, role, wish, dryRun }) => handle.command(`${wish} ${role} on ${node}`, dryRun),
    setOperator: async ({ node, operator }) =>
      handle.command(`${node} ${operator ? 'has an' : 'has no'} operator`, false),
    setAlertCredentials: async (set) => handle.command(`store ${Object.keys(set).join(' ')}`, false),
    purge: async (purge) => ({ sentence: handle.command(`purge ${purge.kind}`, false), version: 7 }),
    revokeToken: async (id) => handle.command(`revoke ${id}`, false),
    remove: async ({ node, dryRun }) => ({
      removed: !dryRun,
      sentence: handle.command(`remove ${node}`, dryRun),
    }),
    createDatabase: async (name) => handle.command(`create ${name}`, false),
    rotatePassword: async (name) => handle.command(`rotate ${name}`, false),
    dropDatabase: async (name) => handle.command(`drop ${name}`, false),
    movePrimary: async ({ node = 'any', dryRun }) => handle.command(`move to ${node}`, dryRun),
    createToken: async ({ uses }) => ({
      id: goodToken,
      text: 'muster1.x.y',
      expiresAt: '2026-01-01T13:00:00.000Z',
      uses,
    }),
    applications: {
      create: async ({ name }) => handle.command(`create ${name}`, false),
      remove: async (name) => handle.command(`remove ${name}`, false),
      release: async (name) => ({ release: 'r1', sentence: handle.command(`release ${name}`, false) }),
      rollback: async (name) => ({ release: 'r1', sentence: handle.command(`roll ${name} back`, false) }),
      preview: async (name) => ({ name: 'preview-1', sentence: handle.command(`preview of ${name}`, false) }),
      changeRollout: async (name, action) => handle.command(`${action} the rollout of ${name}`, false),
      changeClosure: async (name, { action }) => handle.command(`${action} ${name}`, false),
      createKey: async () => ({ id: 'kaaaaaaaaaaaa', secret: 'secret', pin: samplePin }),
      removeKey: async (name, id) => handle.command(`remove ${id} of ${name}`, false),
      changeDomains: async (name) => handle.command(`domains of ${name}`, false),
      setVariables: async (name) => handle.command(`environment of ${name}`, false),
    },
    join: async ({ name }) => refuse(`join as ${name}`),
    reviewJoin: async ({ name }) => ({ notes: [`${name} is accepted`], known: false }),
    certificates: {
      set: async ({ name = 'shop', dryRun }) => handle.command(`certificate ${name} set`, dryRun),
      request: async ({ domains, dryRun }) => handle.command(`certificate for ${domains.join(' ')}`, dryRun),
      renew: async (name) => handle.command(`certificate ${name} renewed`, false),
      remove: async ({ name, dryRun }) => handle.command(`certificate ${name} removed`, dryRun),
    },
    renew: async ({ nodeId }) => ({ certificatePem: `certificate of ${nodeId}` }),
  };
  return handle;
}

async function* follow(
  wakes: Set<(event: Event | undefined) => void>,
  signal: AbortSignal,
): AsyncGenerator<Event> {
  const waiting: Event[] = [];
  let wakeUp = Promise.withResolvers<void>();
  const wake = (event: Event | undefined): void => {
    if (event !== undefined) waiting.push(event);
    wakeUp.resolve();
  };
  const stop = (): void => wake(undefined);
  wakes.add(wake);
  signal.addEventListener('abort', stop);
  try {
    while (!signal.aborted) {
      const next = waiting.shift();
      if (next !== undefined) {
        yield next;
        continue;
      }
      await wakeUp.promise;
      wakeUp = Promise.withResolvers<void>();
    }
  } finally {
    wakes.delete(wake);
    signal.removeEventListener('abort', stop);
  }
}

/** One line with a value that the handle was given. */
async function* echo(value: unknown): AsyncGenerator<readonly string[]> {
  yield [JSON.stringify(value)];
}
