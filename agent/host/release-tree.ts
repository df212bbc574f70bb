import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import {
  link,
  lstat,
  mkdir,
  open,
  readdir,
  rename,
  rm,
  stat,
  statfs,
  symlink,
  utimes,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Readable, Transform, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { MusterError } from '../../roles/model/errors.ts';
import { makeParents } from './atomic-write.ts';
import { systemCommands } from './commands.ts';
import { freeingBuffers } from './heap.ts';
import { changing, ifThere, refused } from './refusal.ts';
import { removeTree } from './remove-tree.ts';

/** Databases and etcd may use the same disk, and fail when it is full. */
const keptFreeMiB = 256;

/** The free space is read again after so many bytes. */
const uncheckedBytes = 8 * 1024 * 1024;

/** An empty file or folder also takes a block. */
const entryBytes = 4_096;

/**
 * Each piece goes to another thread and back, which takes long on a busy machine. So the pieces are larger than Node.js makes
 * them. A few of them must be smaller than the gap that tar.ts accepts.
 */
const pieceBytes = 128 * 1024;

const reading = (path: string): Readable => createReadStream(path, { highWaterMark: pieceBytes });

/** Small pieces that arrive during a write are written together. */
const writing = (path: string, mode: number): Writable =>
  createWriteStream(path, { mode, flags: 'wx', highWaterMark: 8 * pieceBytes });

/** The size of a stored file, and what `accept` returned for it. */
interface Taken<Accepted> {
  readonly bytes: number;
  readonly accepted: Accepted;
}

interface Acceptance<Accepted> {
  readonly mostBytes: number;
  readonly accept: (sha256: string, path: string) => Promise<Accepted>;
}

/** A file to send. */
interface Outgoing {
  readonly bytes: number;
  readonly stream: ReadableStream;
}

/** One entry to unpack, from an archive that was already checked. */
export interface TreeEntry {
  readonly path: string;
  readonly kind: 'file' | 'folder' | 'link' | 'hardlink';
  readonly executable: boolean;
  readonly target: string;
  /** When the file was changed. Undefined if the archive does not say it. */
  readonly changedAt: Date | undefined;
  readonly content: () => AsyncIterable<Uint8Array>;
}

/**
 * Archives and releases as files. They are large, so they are never in memory as a whole. They never fill a disk: `take` and
 * `place` throw `file-refused` before that, and keep nothing.
 */
export interface ReleaseFiles {
  /**
   * Writes a stream to a temporary file beside `path`, and moves it to `path` when `accept` has checked that file.
   * Refuses more than `mostBytes`. If `accept` throws, nothing is kept.
   */
  take<Accepted>(
    path: string,
    stream: AsyncIterable<Uint8Array>,
    acceptance: Acceptance<Accepted>,
  ): Promise<Taken<Accepted>>;
  /** The unpacked bytes of a gzip file. */
  gunzip(path: string): AsyncIterable<Uint8Array>;
  /** Undefined when there is no such file. */
  send(path: string): Promise<Outgoing | undefined>;
  /** Unpacks the entries into a folder. The folder gets its name only when it is complete and on disk. */
  place(
    folder: string,
    entries: AsyncIterable<TreeEntry>,
    links: Readonly<Record<string, string>>,
  ): Promise<void>;
  /** The names in a folder, with their age in milliseconds. */
  ages(folder: string, now: Date): Promise<Readonly<Record<string, number>>>;
}

export const releaseFiles: ReleaseFiles = {
  take,
  gunzip,
  send: async (path) => {
    const found = await ifThere(() => stat(path));
    if (found?.isFile() !== true) return undefined;
    return { bytes: found.size, stream: ReadableStream.from(freeingBuffers(reading(path))) };
  },
  place: (folder, entries, links) => changing(folder, 'written', () => place(folder, entries, links)),
  ages: async (folder, now) => {
    const names = (await ifThere(() => readdir(folder))) ?? [];
    const ages = await Promise.all(
      names.map(async (name) => {
        const found = await ifThere(() => lstat(join(folder, name)));
        return [name, found === undefined ? 0 : now.getTime() - found.mtimeMs] as const;
      }),
    );
    return Object.fromEntries(ages);
  },
};

/** When the reader stops early, the file is closed. An error in the archive reaches only the reader. */
async function* gunzip(path: string): AsyncGenerator<Uint8Array> {
  const unpacked = createGunzip({ chunkSize: pieceBytes });
  const flow = pipeline(reading(path), unpacked).catch(() => undefined);
  try {
    yield* freeingBuffers(unpacked);
  } finally {
    unpacked.destroy();
    await flow;
  }
}

/** Counts what is written into a folder, and refuses it when little space is left there. */
class SpaceWatch {
  readonly #folder: string;
  #bytes = uncheckedBytes;

  constructor(folder: string) {
    this.#folder = folder;
  }

  async add(bytes: number): Promise<void> {
    this.#bytes += bytes;
    if (this.#bytes < uncheckedBytes) return;
    this.#bytes = 0;
    const { bavail, bsize } = await statfs(this.#folder);
    if (bavail * bsize >= keptFreeMiB * 1024 * 1024) return;
    throw new MusterError('file-refused', {
      what: `${this.#folder} has no space for a release`,
      why: `${String(keptFreeMiB)} MiB of its disk must stay free`,
      next: `df -h ${this.#folder}`,
    });
  }

  async *watch(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of stream) {
      await this.add(piece.length);
      yield piece;
    }
  }
}

async function take<Accepted>(
  path: string,
  stream: AsyncIterable<Uint8Array>,
  { mostBytes, accept }: Acceptance<Accepted>,
): Promise<Taken<Accepted>> {
  const beside = `${path}.${String(process.hrtime.bigint())}.part`;
  const hash = createHash('sha256');
  let bytes = 0;
  const count = new Transform({
    transform(piece: Buffer, _encoding, done) {
      bytes += piece.length;
      hash.update(piece);
      if (bytes > mostBytes)
        done(refused(path, 'taken', `it is larger than ${String(mostBytes / 1024 / 1024)} MiB`));
      else done(null, piece);
    },
  });
  try {
    await changing(path, 'written', async () => {
      await makeParents(path);
      await pipeline(
        new SpaceWatch(dirname(path)).watch(freeingBuffers(stream)),
        count,
        writing(beside, 0o600),
      );
      await using file = await open(beside);
      await file.sync();
    });
    const accepted = await accept(hash.digest('hex'), beside);
    await changing(path, 'written', () => rename(beside, path));
    return { bytes, accepted };
  } finally {
    await rm(beside, { force: true });
  }
}

async function place(
  folder: string,
  entries: AsyncIterable<TreeEntry>,
  links: Readonly<Record<string, string>>,
): Promise<void> {
  const beside = join(dirname(folder), `.${folder.split('/').at(-1) ?? ''}.part`);
  await makeParents(beside);
  await removeTree(beside);
  await mkdir(beside, { mode: 0o755 });
  // Links are created last, so that no file is written through a link.
  const later: Pick<TreeEntry, 'path' | 'kind' | 'target'>[] = [];
  const space = new SpaceWatch(dirname(folder));
  try {
    for await (const entry of entries) {
      const { path, kind, target } = entry;
      await space.add(entryBytes);
      // Without `content`, which keeps a stream in memory.
      if (kind === 'link' || kind === 'hardlink') later.push({ path, kind, target });
      else await put(beside, { ...entry, content: () => space.watch(entry.content()) });
    }
  } catch (error) {
    await removeTree(beside);
    throw error;
  }
  for (const { path, kind, target } of later) {
    await mkdir(dirname(join(beside, path)), { recursive: true, mode: 0o755 });
    if (kind === 'link') await symlink(target, join(beside, path));
    else await link(join(beside, target), join(beside, path));
  }
  for (const [path, target] of Object.entries(links)) {
    await mkdir(dirname(join(beside, path)), { recursive: true, mode: 0o755 });
    await symlink(target, join(beside, path));
  }
  // The release gets its name only after this sync. Otherwise a power loss could leave an incomplete release
  // under that name.
  await systemCommands.run(['/usr/bin/sync', '--file-system', beside]);
  await removeTree(folder);
  await rename(beside, folder);
}

async function put(root: string, { path, kind, executable, changedAt, content }: TreeEntry): Promise<void> {
  const full = join(root, path);
  await mkdir(kind === 'folder' ? full : dirname(full), { recursive: true, mode: 0o755 });
  if (kind === 'folder') return;
  await pipeline(content(), writing(full, executable ? 0o755 : 0o644));
  // Apache sends this time, and applications use it in URLs. It must be the same on all nodes.
  if (changedAt !== undefined) await utimes(full, changedAt, changedAt);
}
