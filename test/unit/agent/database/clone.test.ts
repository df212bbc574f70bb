import { beforeEach, describe, expect, it } from 'vitest';
import { type CloneDisk, takeClone } from '../../../../agent/database/clone.ts';
import type { SavedWrites } from '../../../../agent/host/own-writes.ts';
import { mariadb } from '../../../../roles/db/service.ts';
import type { CloneStep } from '../../../../roles/model/step.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeFiles } from '../../../support/fake-files.ts';
import { FakeServices } from '../../../support/fake-services.ts';
import { recordOf } from '../../../support/sketches.ts';

const donor = recordOf(2);
const step: CloneStep = {
  kind: 'clone',
  id: 'data-cloned',
  service: mariadb,
  donor: donor.id,
  older: false,
  bytesPerSecond: Number.POSITIVE_INFINITY,
  why: 'it must replicate b2',
};
const mebibyte = 1024 * 1024;

/** A disk that receives a copy. `log` has the operations in order. */
class Disk implements CloneDisk {
  readonly log: string[] = [];
  completed: string | undefined;
  databases: readonly string[] = [];
  onPiece: () => Promise<void> = async () => undefined;

  completedClone = async (): Promise<string | undefined> => this.completed;
  databasesOnDisk = async (): Promise<readonly string[]> => this.databases;
  prepareClone = async (): Promise<void> => void this.log.push('prepare');
  upgradeClone = async (): Promise<void> => void this.log.push('upgrade');
  positionOfClone = async (): Promise<string> => '0-2-7';
  completeClone = async (origin: string): Promise<void> => {
    this.log.push('complete');
    this.completed = origin;
  };
  settleClone = async (origin: string): Promise<void> => {
    this.log.push(`settle: ${origin.trim().replace('\n', ' at ')}`);
    this.completed = undefined;
  };

  async unpackClone(
    source: AsyncIterable<Uint8Array>,
    prepared: boolean,
    onBytes: (bytes: number) => void,
    signal: AbortSignal,
  ): Promise<void> {
    for await (const piece of source) {
      await this.onPiece();
      onBytes(piece.length);
      await new Promise(setImmediate);
      signal.throwIfAborted();
    }
    this.log.push(prepared ? 'unpack prepared' : 'unpack');
  }
}

describe('a copy of the databases', () => {
  let disk: Disk;
  let services: FakeServices;
  let files: FakeFiles;
  let clock: FakeClock;
  let sentences: string[];
  let stream: (path: string) => Promise<AsyncIterable<Uint8Array>>;
  let placeOf: () => typeof donor | undefined;
  let save: () => Promise<SavedWrites>;

  beforeEach(() => {
    [disk, services, files, clock, sentences] = [
      new Disk(),
      new FakeServices(),
      new FakeFiles(),
      new FakeClock(),
      [],
    ];
    placeOf = () => donor;
    save = async () => ({ path: '/saved.sql', count: 3 });
    stream = async () => pieces(4);
  });

  async function* pieces(count: number): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < count; at += 1) yield new Uint8Array(mebibyte);
  }

  const take = (
    older = false,
    replaces?: string,
    saves?: true,
    bytesPerSecond = step.bytesPerSecond,
  ): Promise<void> =>
    takeClone(
      {
        disk,
        services,
        files,
        clock,
        journal: { tell: async ({ sentence }) => void sentences.push(sentence) },
        signal: new AbortController().signal,
        clusterId: 'c1',
        placeOf: () => placeOf(),
        api: async () => ({
          stream: async (_, path) => stream(path),
          ask: async () => ({ status: 200, body: '{"schemaVersion": 1, "history": "0-2-7"}' }),
        }),
        saveOwnWrites: async ({ ordinal, history }) => {
          const isStopped = services.calls.length > 0;
          disk.log.push(`save what b${ordinal} lacks at ${history}${isStopped ? ', stopped' : ''}`);
          return save();
        },
      },
      {
        ...step,
        older,
        bytesPerSecond,
        ...(replaces === undefined ? {} : { replaces }),
        ...(saves === undefined ? {} : { saves }),
      },
    );

  it('is not faster than its limit', async () => {
    const taken = take(false, undefined, undefined, mebibyte);
    for (let step = 0; step < 39; step += 1) await clock.advance(100);
    expect(disk.log).not.toContain('unpack');
    for (let step = 0; step < 20; step += 1) await clock.advance(100);
    await taken;
    expect(disk.log).toContain('unpack');
  });

  it('is complete before the server stops, and records its cluster and position', async () => {
    await take();
    expect(disk.log).toEqual(['unpack', 'prepare', 'complete', 'settle: c1 at 0-2-7']);
    expect(services.calls).toEqual([`stop ${mariadb.unit}`]);
    expect(sentences).toEqual(['copied data from b2: 4 MiB in 0.1 s, 40 MiB/s']);
  });

  it('from an older MariaDB is prepared by the donor and upgraded here', async () => {
    let asked = '';
    stream = async (path) => {
      asked = path;
      return pieces(1);
    };
    await take(true);
    expect(asked).toContain('prepared=1');
    expect(disk.log.slice(0, 3)).toEqual(['unpack prepared', 'upgrade', 'complete']);
  });

  it('reports its progress', async () => {
    disk.onPiece = () => clock.advance(10_000);
    await take();
    expect(sentences).toEqual([
      'copying data from b2: 2 MiB in 20.0 s, 0 MiB/s',
      'copying data from b2: 4 MiB in 40.0 s, 0 MiB/s',
      'copied data from b2: 4 MiB in 40.0 s, 0 MiB/s',
    ]);
  });

  it('that was complete when the agent ended is used and not repeated', async () => {
    disk.completed = 'c1\n0-2-5\n';
    stream = async () => Promise.reject(new Error('no request is expected'));
    await take();
    expect(disk.log).toEqual(['settle: c1 at 0-2-5']);
  });

  it('of another cluster is not used, and its databases are not deleted', async () => {
    [disk.completed, disk.databases] = ['c2\n0-2-5\n', ['shop', 'wiki']];
    await expect(take()).rejects.toMatchObject({
      code: 'data-refused',
      why: 'it contains shop, wiki; muster does not delete databases that it did not create',
    });
    expect([disk.log, services.calls]).toEqual([[], []]);
  });

  it('replaces databases that the other node has too', async () => {
    disk.databases = ['shop'];
    await take(false, '0-2-5');
    expect(disk.log).toContain('complete');
  });

  it('saves the writes that only this server had before it replaces them', async () => {
    await take(false, '0-1-9', true);
    expect(disk.log).toEqual([
      'save what b2 lacks at 0-2-7',
      'unpack',
      'prepare',
      'save what b2 lacks at 0-2-7, stopped',
      'complete',
      'settle: c1 at 0-2-7',
    ]);
    expect(sentences.at(-1)).toContain('/saved.sql');
  });

  it('deletes nothing, and does not stop the server, if these writes cannot be saved', async () => {
    save = async () => Promise.reject(new Error('no space'));
    await expect(take(false, '0-1-9', true)).rejects.toMatchObject({ code: 'clone-failed', why: 'no space' });
    expect([disk.log, services.calls]).toEqual([['save what b2 lacks at 0-2-7'], []]);
  });

  it('ends before the disk is full, and deletes nothing', async () => {
    files.free = 100 * mebibyte;
    disk.onPiece = () => clock.advance(10_000);
    await expect(take()).rejects.toMatchObject({
      code: 'clone-failed',
      why: 'the disk does not have enough space for the copy',
    });
    expect([disk.log, services.calls]).toEqual([[], []]);
  });

  it.each([
    { what: 'the stream breaks', why: 'mariadb-backup ended with 1' },
    { what: 'the donor does not answer', why: 'connection refused' },
  ])('starts again if $what, and the existing data stay', async ({ why }) => {
    stream = async () => Promise.reject(new Error(why));
    await expect(take()).rejects.toMatchObject({ code: 'clone-failed', why });
    expect([disk.log, services.calls]).toEqual([[], []]);
  });

  it('is not taken from a removed node', async () => {
    placeOf = () => undefined;
    await expect(take()).rejects.toMatchObject({ why: 'the source node is no longer in this cluster' });
  });
});
