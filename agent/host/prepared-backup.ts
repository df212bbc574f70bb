import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { dataDirectory } from '../../roles/db/service.ts';
import { anySignal } from '../../roles/model/any-signal.ts';
import { backupPieces, lowPriority, outputOf, prepareFolder, unpackBackup } from './backup.ts';
import { requireCopySpace } from './copy-space.ts';
import { removeTree } from './remove-tree.ts';

/** Beside the data, because a database often has a disk of its own. MariaDB lists it as a database without tables. */
const folder = join(dataDirectory, '.muster-prepared');

/** The reader gives up a stream that is silent for 15 s. */
const signOfLifeMs = 5_000;
const tarBlockBytes = 512;

/** Only one copy at a time, because each one needs as much space as the data. */
let last = Promise.resolve();

/**
 * Returns all data of this machine's database server as a tar stream, made consistent by this machine's MariaDB. A
 * later MariaDB cannot do that with an older backup. Until the copy is ready, the stream contains only empty blocks.
 * Throws `not-allowed` if the disk has no space for a second copy of the data.
 */
export async function preparedStream(signal: AbortSignal): Promise<ReadableStream> {
  await requireCopySpace(dataDirectory, (free, needed) => ({
    what: `the databases were not copied: ${dataDirectory} has ${free} MiB free, and the copy needs ${needed} MiB`,
    why: 'a node with a later MariaDB needs a copy that was prepared here',
    next: `df -h ${dataDirectory}; free some space, muster tries again`,
  }));
  return Readable.toWeb(Readable.from(pieces(signal), { objectMode: false })) as ReadableStream;
}

async function* pieces(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const before = last;
  const { promise, resolve } = Promise.withResolvers<void>();
  last = promise;
  const left = new AbortController();
  const ended = anySignal([signal, left.signal]);
  const ready = before.then(async () => {
    await unpackBackup(backupPieces(ended), folder, ended);
    await prepareFolder(folder, ended);
    return true;
  });
  try {
    while (!(await Promise.race([ready, sleep(signOfLifeMs, false)]))) yield new Uint8Array(tarBlockBytes);
    yield* outputOf([...lowPriority, 'tar', '-c', '-C', folder, '.'], ended);
  } finally {
    left.abort();
    await ready.catch(() => undefined);
    await removeTree(folder);
    resolve();
  }
}
