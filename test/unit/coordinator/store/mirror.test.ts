import { beforeEach, describe, expect, test } from 'vitest';
import type { DecisionSet } from '../../../../coordinator/store/codec.ts';
import { decisionsPrefix, keyOf } from '../../../../coordinator/store/keys.ts';
import { MemoryDecisions } from '../../../../coordinator/store/memory.ts';
import { Mirror } from '../../../../coordinator/store/mirror.ts';
import { importSeed, seedSnapshot } from '../../../../coordinator/store/seed.ts';
import { saveSnapshot } from '../../../../coordinator/store/snapshot-file.ts';
import type { MusterError } from '../../../../roles/model/errors.ts';
import type { Decisions, Snapshot } from '../../../../roles/model/ports.ts';
import { FakeClock, settle } from '../../../support/fake-clock.ts';
import { FakeFiles } from '../../../support/fake-files.ts';
import { nodeView } from '../../../support/sample-views.ts';

const path = '/var/lib/muster/decisions.json';
const seed = seedSnapshot({ settings: { a: 1 }, nodes: [nodeView(1).record] });

let clock: FakeClock;
let store: MemoryDecisions;
let files: FakeFiles;
let errors: MusterError[];
let received: DecisionSet[];
let stop: AbortController;

beforeEach(() => {
  clock = new FakeClock();
  store = new MemoryDecisions(clock);
  files = new FakeFiles();
  errors = [];
  received = [];
  stop = new AbortController();
});

function mirrorOf(decisions: Decisions = store): Mirror {
  const mirror = new Mirror({
    decisions,
    files,
    clock,
    path,
    whenEmpty: (known) => importSeed(store, known),
    onError: (error) => errors.push(error),
  });
  mirror.subscribe((known) => received.push(known));
  return mirror;
}

async function setSettings(value: unknown): Promise<void> {
  await store.transact({ conditions: [], put: { [keyOf('settings')]: JSON.stringify(value) } });
  await settle();
}

describe('the mirror', () => {
  test('has no decisions at first', () => {
    const mirror = mirrorOf();
    expect(mirror.known()).toBeUndefined();
    expect(mirror.reach()).toMatchObject({ answered: false, why: 'it has not been asked yet' });
  });

  test('starts with the copy on disk if the store does not answer', async () => {
    await saveSnapshot(files, path, seed);
    store.setReachable(false);
    const mirror = mirrorOf();
    await mirror.load();
    await mirror.refresh();
    expect(mirror.known()).toMatchObject({ revision: 0, settings: { a: 1 } });
    expect(mirror.reach()).toMatchObject({ answered: false, why: 'it is switched off' });
  });

  test('keeps the copy of another node that has overtaken a slow answer of the store', async () => {
    await importSeed(store, seed);
    const old = await store.read(decisionsPrefix);
    const answer = Promise.withResolvers<Snapshot>();
    const mirror = mirrorOf(Object.assign(Object.create(store) as Decisions, { read: () => answer.promise }));
    const refreshed = mirror.refresh();
    await setSettings({ a: 2 });
    await mirror.offer(await store.read(decisionsPrefix));
    answer.resolve(old);
    await refreshed;
    expect(mirror.known()?.settings).toEqual({ a: 2 });
  });

  test('reports that the store answers only together with the new decisions', async () => {
    await saveSnapshot(files, path, seed);
    await importSeed(store, seed);
    await setSettings({ a: 2 });
    const mirror = mirrorOf();
    await mirror.load();
    const seen: unknown[] = [];
    const look = (): void => void seen.push([mirror.reach().answered, mirror.known()?.settings]);
    const write = files.write.bind(files);
    files.write = async (...words) => {
      look();
      await write(...words);
      await settle();
      look();
    };
    mirror.subscribe(look);
    await mirror.refresh();
    expect(seen).toEqual([
      [false, { a: 1 }],
      [false, { a: 1 }],
      [true, { a: 2 }],
    ]);
  });

  test('imports the known decisions into an empty store, and then reads them from there', async () => {
    await saveSnapshot(files, path, seed);
    const mirror = mirrorOf();
    await mirror.load();
    await mirror.refresh();
    expect(Object.keys((await store.read(decisionsPrefix)).entries)).toHaveLength(2);
    expect(received.map((known) => known.revision)).toEqual([0, 2]);
    expect(mirror.reach().answered).toBe(true);
  });

  test('keeps its decisions if the store is empty', async () => {
    await saveSnapshot(files, path, seed);
    const mirror = new Mirror({
      decisions: store,
      files,
      clock,
      path,
      whenEmpty: () => Promise.resolve(),
      onError: (error) => errors.push(error),
    });
    await mirror.load();
    await mirror.refresh();
    expect(mirror.known()?.nodes).toHaveLength(1);
    expect(mirror.reach().answered).toBe(true);
  });

  test('writes only changed decisions to the disk, readable only by root', async () => {
    const mirror = mirrorOf();
    await setSettings({ a: 2 });
    await mirror.refresh();
    expect((await files.inspect(path))?.mode).toBe(0o600);
    const restarted = mirrorOf();
    await restarted.load();
    expect(restarted.known()).toEqual(mirror.known());
    await files.remove(path);
    await mirror.refresh();
    expect(files.text(path)).toBeUndefined();
  });

  test('uses the decisions of the store if the disk is full, and reports the error', async () => {
    files.refusals.set(path, 'the disk is full');
    const mirror = mirrorOf();
    await setSettings({ a: 2 });
    await mirror.refresh();
    expect(mirror.known()?.settings).toEqual({ a: 2 });
    expect(errors).toHaveLength(1);
  });

  test.each([
    { what: 'invalid JSON', text: '{' },
    { what: 'the wrong format', text: '{"revision":-1}' },
  ])('a damaged copy ($what) is reported and not used', async ({ text }) => {
    files.put(path, text);
    const mirror = mirrorOf();
    await mirror.load();
    expect(mirror.known()).toBeUndefined();
    expect(errors.map((error) => error.code)).toEqual(['state-unreadable']);
  });

  test('an invalid value is reported, and the other values are used', async () => {
    const mirror = mirrorOf();
    await store.transact({ conditions: [], put: { [keyOf('nodes', 'nbbbbbbbbbbbb')]: '{}' } });
    await setSettings({ a: 2 });
    await mirror.refresh();
    expect(mirror.known()?.settings).toEqual({ a: 2 });
    expect(mirror.known()?.malformed.map(({ key }) => key)).toEqual([keyOf('nodes', 'nbbbbbbbbbbbb')]);
  });

  test('parses a value again only when it has changed', async () => {
    await importSeed(store, seed);
    const mirror = mirrorOf();
    await mirror.refresh();
    const [before] = mirror.known()?.nodes ?? [];
    await setSettings({ a: 2 });
    await mirror.refresh();
    expect(mirror.known()?.settings).toEqual({ a: 2 });
    expect(mirror.known()?.nodes[0]).toBe(before);
  });

  test('a removed listener is not called', async () => {
    const mirror = mirrorOf();
    const late: number[] = [];
    const leave = mirror.subscribe((known) => late.push(known.revision));
    leave();
    await setSettings({ a: 2 });
    await mirror.refresh();
    expect(late).toEqual([]);
    expect(received).toHaveLength(1);
  });
});

describe('a copy from another node', () => {
  const at = (generation: number, revision: number): Snapshot => ({
    ...seedSnapshot({ cluster: { id: 'cmmmmmmmmmmmm', generation }, settings: { generation, revision } }),
    revision,
  });

  test.each<{ what: string; copy: Snapshot; taken: boolean }>([
    { what: 'later', copy: at(2, 8), taken: true },
    { what: 'of the same revision', copy: at(2, 7), taken: false },
    { what: 'older', copy: at(2, 6), taken: false },
    { what: 'of a later generation with a lower revision', copy: at(3, 2), taken: true },
    { what: 'of a later generation with the same revision', copy: at(3, 7), taken: true },
    { what: 'of an earlier generation', copy: at(1, 99), taken: false },
    { what: 'without a generation', copy: { ...seed, revision: 99 }, taken: false },
    { what: 'without entries', copy: { revision: 99, entries: {} }, taken: false },
  ])('$what: used $taken', async ({ copy, taken }) => {
    await saveSnapshot(files, path, at(2, 7));
    const mirror = mirrorOf();
    await mirror.load();
    await mirror.offer(copy);
    expect(mirror.snapshot()).toEqual(taken ? copy : at(2, 7));
    expect(JSON.parse(files.text(path) ?? '')).toEqual(mirror.snapshot());
    expect(received).toHaveLength(taken ? 2 : 1);
  });

  test('is used if there are no decisions yet', async () => {
    const mirror = mirrorOf();
    await mirror.offer(at(1, 3));
    expect(mirror.known()?.revision).toBe(3);
    expect(mirror.reach().answered).toBe(false);
  });
});

describe('the running mirror', () => {
  test('reads the store after each hint, and ends with its signal', async () => {
    const mirror = mirrorOf();
    const running = mirror.run(stop.signal);
    await settle();
    await setSettings({ a: 1 });
    await clock.advance(0);
    await setSettings({ a: 2 });
    await clock.advance(0);
    expect(received.map((known) => known.settings)).toEqual([{ a: 1 }, { a: 2 }]);
    stop.abort();
    await running;
    expect(clock.sleeping).toBe(0);
  });

  test('reads the store every 30 s without a hint', async () => {
    const deaf: Decisions = {
      read: (prefix) => store.read(prefix),
      transact: (transaction) => store.transact(transaction),
      watch: (_prefix, _onHint, signal) => store.watch('/nowhere/', () => undefined, signal),
      grantLease: (seconds) => store.grantLease(seconds),
      renewLease: (lease) => store.renewLease(lease),
      revokeLease: (lease) => store.revokeLease(lease),
    };
    const running = mirrorOf(deaf).run(stop.signal);
    await settle();
    await setSettings({ a: 1 });
    await clock.advance(29_000);
    expect(received).toEqual([]);
    await clock.advance(1_000);
    expect(received).toHaveLength(1);
    stop.abort();
    await running;
  });

  test('reports since when the store does not answer, and reads it again within seconds after its return', async () => {
    const mirror = mirrorOf();
    const running = mirror.run(stop.signal);
    await setSettings({ a: 1 });
    await clock.advance(60_000);
    expect(mirror.reach()).toMatchObject({ answered: true, why: '' });
    store.setReachable(false);
    await clock.advance(60_000);
    const { answered, since } = mirror.reach();
    expect(answered).toBe(false);
    expect(clock.now().getTime() - since.getTime()).toBeGreaterThanOrEqual(30_000);
    store.setReachable(true);
    await clock.advance(5_000);
    expect(mirror.reach().answered).toBe(true);
    stop.abort();
    await running;
  });

  test('several requests during a read cause one more read', async () => {
    let [asking, most] = [0, 0];
    const slow: Decisions = {
      read: async (prefix) => {
        asking += 1;
        most = Math.max(most, asking);
        await clock.sleep(500);
        asking -= 1;
        return store.read(prefix);
      },
      transact: (transaction) => store.transact(transaction),
      watch: (prefix, onHint, signal) => store.watch(prefix, onHint, signal),
      grantLease: (seconds) => store.grantLease(seconds),
      renewLease: (lease) => store.renewLease(lease),
      revokeLease: (lease) => store.revokeLease(lease),
    };
    const mirror = mirrorOf(slow);
    const running = mirror.run(stop.signal);
    for (let change = 0; change < 20; change += 1) await setSettings({ change });
    void mirror.refresh();
    await clock.advance(3_000);
    expect(most).toBe(1);
    expect(mirror.known()?.settings).toEqual({ change: 19 });
    stop.abort();
    await clock.advance(1_000);
    await running;
  });
});
