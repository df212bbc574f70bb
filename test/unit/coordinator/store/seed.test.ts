import { expect, test } from 'vitest';
import { decode } from '../../../../coordinator/store/codec.ts';
import { decisionsPrefix, keyOf } from '../../../../coordinator/store/keys.ts';
import { MemoryDecisions } from '../../../../coordinator/store/memory.ts';
import {
  forNewMachine,
  forNewStore,
  importSeed,
  positionOf,
  seedSnapshot,
} from '../../../../coordinator/store/seed.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { nodeView } from '../../../support/sample-views.ts';

const seed = seedSnapshot({ settings: {}, nodes: [nodeView(1).record] });
const keys = Object.keys(seed.entries).sort();
const store = (): MemoryDecisions => new MemoryDecisions(new FakeClock());

test('a seed is imported into an empty store in one transaction', async () => {
  const decisions = store();
  expect(await importSeed(decisions, seed)).toBe(true);
  const { revision, entries } = await decisions.read(decisionsPrefix);
  expect(Object.keys(entries)).toEqual(keys);
  expect(Object.values(entries).every((entry) => entry.modRevision === revision)).toBe(true);
});

test('a store with decisions is not changed', async () => {
  const decisions = store();
  await decisions.transact({ conditions: [], put: { '/muster/settings': '{"old":1}' } });
  const before = await decisions.read(decisionsPrefix);
  expect(await importSeed(decisions, seed)).toBe(false);
  expect(await decisions.read(decisionsPrefix)).toEqual(before);
});

test('one of two simultaneous seeds is imported completely', async () => {
  const decisions = store();
  const other = seedSnapshot({ settings: { other: true }, nodes: [nodeView(2).record] });
  const taken = await Promise.all([importSeed(decisions, seed), importSeed(decisions, other)]);
  expect(taken.sort()).toEqual([false, true]);
  expect(Object.keys((await decisions.read(decisionsPrefix)).entries)).toHaveLength(2);
});

test('a leader does not count as a decision, and the leader in a seed is not imported', async () => {
  const decisions = store();
  await decisions.transact({ conditions: [], put: { [keyOf('leader')]: 'now' } });
  const old = { ...seed, entries: { ...seed.entries, [keyOf('leader')]: { value: 'then', modRevision: 3 } } };
  expect(await importSeed(decisions, old)).toBe(true);
  expect((await decisions.read(keyOf('leader'))).entries[keyOf('leader')]?.value).toBe('now');
});

test.each([
  ['its own number', '{"id":"cmmmmmmmmmmmm","generation":3}', 3],
  ['undefined, if it is not readable', '{"generation":"many"}', 0],
])('the generation of a snapshot is %s', (_, value, generation) => {
  const entries = { ...seed.entries, [keyOf('cluster')]: { value, modRevision: 1 } };
  expect(positionOf(decode({ revision: 1, entries }))).toEqual({ generation, revision: 1 });
  expect(positionOf(decode(seed)).generation).toBe(0);
});

test('a new store keeps the primary and its ackers, but not the mark that the ackers have all confirmed writes', () => {
  const [primary, acker] = [nodeView(1).record.id, nodeView(2).record.id];
  const decision = { primary, since: '2026-01-01T00:00:00.000Z', ackers: [acker], term: 2 };
  const known = seedSnapshot({ database: { ...decision, safe: true } });
  expect(decode(forNewStore(known, acker)).database).toEqual({ ...decision, epoch: expect.any(Number) });
});

test('a new machine gets the decisions of a lost cluster, without those about its machines', () => {
  const [lost, own] = [nodeView(1).record, nodeView(2).record];
  const former = seedSnapshot({
    cluster: { id: 'cmmmmmmmmmmmm', generation: 2 },
    settings: { web: 7 },
    applicationUsers: { shop: 60_600 },
    nodes: [lost],
    deaths: { [lost.id]: { at: '2026-01-01T00:00:00.000Z' } },
    database: { primary: lost.id, since: '2026-01-01T00:00:00.000Z' },
  });
  const first = seedSnapshot({ settings: {}, nodes: [own], cluster: { id: 'cnnnnnnnnnnnn', generation: 1 } });
  const restored = decode(forNewMachine(former, first, own.id));
  expect(restored).toMatchObject({
    cluster: { id: 'cmmmmmmmmmmmm', generation: 3 },
    settings: { web: 7 },
    applicationUsers: { shop: 60_600 },
    nodes: [own],
    deaths: {},
    voters: { members: [own.id], recovered: 1 },
  });
  expect(restored.database).toBeUndefined();
});
