import type { Application, Release, ReleaseId } from '../../roles/model/application.ts';
import { applicationPaths, archivePath, releasePath } from '../../roles/model/application-paths.ts';
import { isWithin } from '../../roles/model/link-targets.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import { commandIni, commandIniFolder } from '../../roles/web/command-settings.ts';
import type { ReleaseFiles, TreeEntry } from '../host/release-tree.ts';
import type { ReceivedArchive } from '../leader/operator/app-decider.ts';
import { inspectArchive } from './inspect-archive.ts';
import { refusedArchive, type TarEntry, tarEntries } from './tar.ts';
import { entriesBelow } from './top-folder.ts';

export interface ReleaseStoreParts {
  readonly files: Files;
  readonly releases: ReleaseFiles;
  readonly clock: Clock;
}

/** What an archive has in the writable folders of its release. */
export interface BroughtFiles {
  /** The folders there, also the writable ones themselves. */
  readonly folders: readonly string[];
  /** Unpacks these folders with their files on this machine, for a moment. Returns the path. */
  unpack(): Promise<string>;
}

/** WordPress with a hundred plugins is smaller. */
const mostArchiveBytes = 1024 * 1024 * 1024;

/** An archive that no decision names may belong to a decision that is being made. */
const strayArchiveMs = 3_600_000;

/** The archives and the unpacked releases on this machine. */
export class ReleaseStore {
  readonly #parts: ReleaseStoreParts;

  constructor(parts: ReleaseStoreParts) {
    this.#parts = parts;
  }

  /** Receives an archive from the operator. It must be complete, have this checksum, and be valid for every node. */
  async receive(name: string, wanted: string, stream: AsyncIterable<Uint8Array>): Promise<ReceivedArchive> {
    const { bytes, accepted } = await this.#take(name, wanted, stream, (path) =>
      inspectArchive(() => this.#parts.releases.gunzip(path)),
    );
    const { folders: _folders, ...contents } = accepted;
    return { sha256: wanted, bytes, ...contents };
  }

  /** Receives an archive from another node. */
  async fetch(name: string, { sha256 }: Release, stream: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#take(name, sha256, stream, async () => undefined);
  }

  async hasArchive(name: string, { sha256 }: Pick<Release, 'sha256'>): Promise<boolean> {
    return (await this.archives(name)).includes(sha256);
  }

  /** The checksums of the archives that are here. */
  async archives(name: string): Promise<readonly string[]> {
    const names = await this.#parts.files.list(applicationPaths(name).archives);
    return names.filter((one) => one.endsWith('.tar.gz')).map((one) => one.replace('.tar.gz', ''));
  }

  /** The releases that are unpacked here. */
  async unpacked(name: string): Promise<readonly ReleaseId[]> {
    const names = await this.#parts.files.list(applicationPaths(name).releases);
    return names.filter((one) => /^r\d+$/.test(one));
  }

  /**
   * Unpacks a release from its archive on this machine. Its writable folders become links to the common file system.
   * `prepare` fills these folders before the release is complete.
   */
  async unpack(
    name: string,
    release: Release,
    prepare: (brought: BroughtFiles) => Promise<void>,
  ): Promise<void> {
    const { releases, files } = this.#parts;
    const { writable } = release.manifest;
    const archive = archivePath(name, release.sha256);
    const open = (): AsyncIterable<Uint8Array> => releases.gunzip(archive);
    const { top, folders } = await inspectArchive(open);
    const { shared, brought } = applicationPaths(name);
    const entries = (isWanted: (entry: TarEntry) => boolean): AsyncIterable<TreeEntry> =>
      chosen(entriesBelow(top, tarEntries(open())), isWanted);
    const isFile = ({ kind }: TarEntry): boolean => kind === 'file' || kind === 'folder';
    await prepare({
      folders,
      unpack: async () => {
        await releases.place(
          brought,
          entries((entry) => isFile(entry) && isWithin(entry.path, writable)),
          {},
        );
        return brought;
      },
    });
    await files.remove(brought);
    await files.write(`${commandIniFolder(name, release)}/muster.ini`, commandIni(name, release), {
      mode: 0o644,
    });
    const links = Object.fromEntries(writable.map((folder) => [folder, `${shared}/${folder}`]));
    await releases.place(
      releasePath(name, release.id),
      entries(({ path }) => !isWithin(path, writable)),
      links,
    );
  }

  /** Removes releases and archives that no decision names any more. Returns the removed releases. */
  async forget(
    application: Pick<Application, 'name' | 'releases' | 'next' | 'failed'>,
  ): Promise<readonly string[]> {
    const { name, releases, next, failed } = application;
    const { files, clock } = this.#parts;
    const folders = applicationPaths(name);
    const gone: string[] = [];
    const ids = new Set(releases.map(({ id }) => id));
    // Apache serves a reverted release until it has switched back.
    if (next !== undefined && failed !== undefined) ids.add(failed.release);
    for (const id of await files.list(folders.settings)) {
      if (!ids.has(id)) await files.remove(`${folders.settings}/${id}`);
    }
    for (const id of await files.list(folders.releases)) {
      if (ids.has(id.replace(/^\.(r\d+)\.part$/, '$1'))) continue;
      await files.remove(`${folders.releases}/${id}`);
      gone.push(id);
    }
    const known = new Set(releases.map(({ sha256 }) => `${sha256}.tar.gz`));
    const ages = await this.#parts.releases.ages(folders.archives, clock.now());
    for (const [one, ageMs] of Object.entries(ages)) {
      if (!known.has(one) && ageMs > strayArchiveMs) await files.remove(`${folders.archives}/${one}`);
    }
    return gone;
  }

  /**
   * Stores an archive with this checksum if `check` accepts it. Until then it has another name: a release may already
   * use an equal archive, which must stay.
   */
  async #take<Accepted>(
    name: string,
    wanted: string,
    stream: AsyncIterable<Uint8Array>,
    check: (path: string) => Promise<Accepted>,
  ): Promise<{ readonly bytes: number; readonly accepted: Accepted }> {
    return this.#parts.releases.take(archivePath(name, wanted), stream, {
      mostBytes: mostArchiveBytes,
      accept: async (sha256, path) => {
        if (sha256 === wanted) return check(path);
        throw refusedArchive(`its checksum is ${sha256}, but ${wanted} was expected`);
      },
    });
  }
}

async function* chosen(
  entries: AsyncIterable<TarEntry>,
  isWanted: (entry: TarEntry) => boolean,
): AsyncGenerator<TreeEntry> {
  for await (const entry of entries) if (isWanted(entry)) yield entry;
}
