import type { ReleaseFacts } from '../../roles/model/application.ts';
import { type ApplicationManifest, manifestName } from '../../roles/model/application-manifest.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { isWithin, parentOf } from '../../roles/model/link-targets.ts';
import { phpExtensions } from '../../roles/model/php-extensions.ts';
import { writablePaths } from '../../roles/web/writable-paths.ts';
import { HtaccessFiles, htaccessWarnings } from './htaccess-files.ts';
import { checkLinks } from './links.ts';
import { privateFileWarnings } from './private-files.ts';
import { type ComposerPhp, composerName, lockName, readComposer } from './read-composer.ts';
import { assumedLines, readManifest } from './read-manifest.ts';
import { recognise } from './recognise.ts';
import { refusedArchive, type TarEntry, tarEntries } from './tar.ts';
import { entriesBelow, topFolderOf } from './top-folder.ts';

/**
 * The agent of each web node keeps all names in memory while it checks an archive, and it has 64 MiB in total. The
 * names of links are read again in each cycle.
 */
const mostNameBytes = 14 * 1024 * 1024;
const mostLinkBytes = 2 * 1024 * 1024;
const mostLinks = 20_000;

/** The memory that a name needs besides its characters. */
const bytesByName = 80;

/** ext4 gives a file at most 65,000 names. */
const mostHardLinks = 60_000;

/** A manifest is about one page of text. */
const longestManifestBytes = 64 * 1024;

/** The files that are read as a whole, with their largest size in bytes. The agent's memory is small. */
const readWhole: Readonly<Record<string, number>> = {
  [manifestName]: longestManifestBytes,
  [composerName]: 256 * 1024,
  [lockName]: 1024 * 1024,
};

/** What is known of an archive that may be unpacked. */
export interface ArchiveContents extends Pick<ReleaseFacts, 'kind' | 'manifest' | 'htaccess'> {
  /** The folder that contains everything. Its content becomes the release. */
  readonly top: string | undefined;
  /** What the application is, for people: `Laravel`. */
  readonly application: string;
  /** The values that muster.app.yml does not have, each as a line of it. */
  readonly assumed: readonly string[];
  readonly files: number;
  /** Files in folders where the application writes. */
  readonly leftOut: readonly string[];
  /** The folders there, also the writable ones themselves. */
  readonly folders: readonly string[];
  /** What does not stop the deploy, but the operator should know. */
  readonly warnings: readonly string[];
}

/** Checks everything in an archive before any of it is written. `open` starts to read it. Throws `archive-refused`. */
export async function inspectArchive(open: () => AsyncIterable<Uint8Array>): Promise<ArchiveContents> {
  try {
    const top = await topFolderOf(tarEntries(open()));
    return { top, ...contentsOf(await readEntries(entriesBelow(top, tarEntries(open())))) };
  } catch (error) {
    if (error instanceof MusterError) throw error;
    const why = 'it is damaged, incomplete, or not a tar archive compressed with gzip';
    throw refusedArchive(`${why}: ${messageOf(error)}`, error);
  }
}

type Kinds = ReadonlyMap<string, TarEntry['kind']>;

/** All paths of an archive, and the files that say how to run it. */
interface Entries {
  readonly kinds: Kinds;
  /** Path to target. */
  readonly links: ReadonlyMap<string, string>;
  readonly hardLinks: ReadonlyMap<string, string>;
  readonly texts: Readonly<Record<string, string>>;
  readonly htaccess: HtaccessFiles;
}

async function readEntries(entries: AsyncIterable<TarEntry>): Promise<Entries> {
  const kinds = new Map<string, TarEntry['kind']>();
  const links = new Map<string, string>();
  const hardLinks = new Map<string, string>();
  const texts: Record<string, string> = {};
  const htaccess = new HtaccessFiles();
  let nameBytes = 0;
  let linkBytes = 0;
  const add = (path: string, kind: TarEntry['kind']): void => {
    kinds.set(path, kind);
    nameBytes += path.length + bytesByName;
    if (nameBytes > mostNameBytes) throw refusedArchive(tooMany('files', kinds.size));
  };
  for await (const entry of entries) {
    const { path, kind } = entry;
    const before = kinds.get(path);
    if (before !== undefined && !(before === 'folder' && kind === 'folder')) {
      throw refusedArchive(`it contains ${path} twice`);
    }
    // Not every archive lists its folders. A path below a file or a link would be written to another place.
    for (const folder of unknownAbove(path, kinds)) add(folder, 'folder');
    add(path, kind);
    if (kind === 'link') {
      links.set(path, entry.target);
      linkBytes += path.length + entry.target.length;
      if (linkBytes > mostLinkBytes || links.size > mostLinks)
        throw refusedArchive(tooMany('links', links.size));
    }
    if (kind === 'hardlink') {
      if (kinds.get(entry.target) !== 'file') {
        throw refusedArchive(
          `${path} is a hard link to ${entry.target}, which is not an earlier file of the archive`,
        );
      }
      hardLinks.set(path, entry.target);
      if (hardLinks.size > mostHardLinks) throw refusedArchive(tooMany('hard links', hardLinks.size));
    }
    if (path === manifestName && (kind !== 'file' || entry.bytes > longestManifestBytes)) {
      throw refusedArchive(`${manifestName} must be a file of at most 64 KiB`);
    }
    if (kind === 'file' && entry.bytes <= (readWhole[path] ?? -1)) texts[path] = await contentOf(entry);
    await htaccess.add(entry, () => contentOf(entry));
  }
  return { kinds, links, hardLinks, texts, htaccess };
}

function contentsOf({ kinds, links, hardLinks, texts, htaccess }: Entries): Omit<ArchiveContents, 'top'> {
  const paths = [...kinds.keys()].filter((path) => kinds.get(path) !== 'folder');
  if (paths.length === 0) throw refusedArchive('it contains no files');
  const kind = paths.some((path) => path.endsWith('.php')) ? 'php' : 'static';
  const recognised = recognise((path) => kinds.has(path), kind === 'php');
  const own = readManifest(texts[manifestName]);
  const used = settled(readManifest(texts[manifestName], recognised.assumed), kinds);
  const { writable } = used;
  const released = new Map([...links].filter(([path]) => !isWithin(path, writable)));
  checkLinks(released, writable);
  if (writablePaths({ root: used.public, writable, links: released }) === undefined)
    throw refusedArchive(
      'its links make too many or too long paths to the writable folders; remove some links',
    );
  for (const [path, target] of hardLinks) {
    if (isWithin(path, writable) || !isWithin(target, writable)) continue;
    throw refusedArchive(
      `${path} is a hard link to ${target}, which is in a writable folder; create the archive with tar --hard-dereference`,
    );
  }
  const composer = kind === 'php' ? readComposer(texts[composerName], texts[lockName]) : undefined;
  const manifest =
    composer === undefined
      ? used
      : withRedis({ ...used, php: withComposer(used.php, composer) }, composer.usesRedis);
  const rules = htaccess.in(manifest.public, released);
  return {
    kind,
    manifest,
    ...(rules.length === 0 ? {} : { htaccess: [...rules] }),
    application: recognised.name,
    assumed: assumedLines(own, manifest),
    warnings: [
      ...(composer?.warnings ?? []),
      ...recognised.warnings,
      ...(kind === 'php' && writable.length === 0 ? readOnlyWarnings(kinds) : []),
      ...privateFileWarnings(paths, manifest.public),
      ...htaccessWarnings(rules),
      ...linkWarnings([...links.keys()].filter((path) => isWithin(path, writable))),
    ],
    files: paths.length,
    leftOut: paths.filter((path) => !links.has(path) && isWithin(path, writable)),
    folders: [...kinds.keys()].filter((path) => kinds.get(path) === 'folder' && isWithin(path, writable)),
  };
}

/** Folders to which applications usually write, in the first two levels. */
const usuallyWritten = /^(?:(?!vendor\/|node_modules\/)[\w.-]+\/)?(?:uploads?|cache|logs|tmp|storage)$/;

function readOnlyWarnings(kinds: Entries['kinds']): readonly string[] {
  const folders = [...kinds.keys()].filter(
    (path) => kinds.get(path) === 'folder' && usuallyWritten.test(path),
  );
  if (folders.length === 0) return [];
  return [
    `the application cannot write to its folders; if it has to, add to ${manifestName}: writable: [${folders.slice(0, 3).join(', ')}]`,
  ];
}

/** The common files are mounted with `nosymfollow` (roles/model/mount.ts). */
function linkWarnings([first, ...others]: readonly string[]): readonly string[] {
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : `, and so are ${String(others.length)} more`;
  return [
    `${first} is a link in a writable folder${more}: links there are not copied, because they do not work`,
  ];
}

type PhpNeeds = ApplicationManifest['php'];

/** Adds what composer requires. A version in the manifest comes first. */
function withComposer(php: PhpNeeds, { version, extensions }: ComposerPhp): PhpNeeds {
  return {
    ...(version === undefined ? {} : { version }),
    ...php,
    extensions: phpExtensions.filter((name) => php.extensions.includes(name) || extensions.includes(name)),
  };
}

/** An application with a client of Redis gets a Redis, unless its manifest refuses one. PHP then has the extension. */
function withRedis(manifest: ApplicationManifest, usesRedis: boolean): ApplicationManifest {
  const { php, redis = usesRedis } = manifest;
  if (redis === false) return manifest;
  const extensions = phpExtensions.filter((name) => name === 'redis' || php.extensions.includes(name));
  return { ...manifest, redis, php: { ...php, extensions } };
}

/** The folders above a path that are not known yet. Throws if one of them is known, but is not a folder. */
function* unknownAbove(path: string, kinds: Kinds): Generator<string> {
  for (let above = parentOf(path); above !== undefined; above = parentOf(above)) {
    const kind = kinds.get(above);
    if (kind === 'folder') return;
    if (kind !== undefined) throw refusedArchive(`${path} is below ${above}, which is a ${kind}`);
    yield above;
  }
}

function tooMany(what: string, count: number): string {
  return `it has too many ${what}, or their names are too long: the limit was reached after ${String(count)}; leave out folders that the site does not need, for example node_modules`;
}

async function contentOf(entry: TarEntry): Promise<string> {
  const pieces: Uint8Array[] = [];
  for await (const piece of entry.content()) pieces.push(piece);
  return Buffer.concat(pieces).toString('utf8');
}

/** Fills in what the manifest leaves to the archive, and checks the folders that it names. */
function settled(manifest: ApplicationManifest, kinds: Kinds): ApplicationManifest {
  const visible = manifest.public === 'auto' ? usualPublic(kinds) : manifest.public;
  if (visible !== '.' && kinds.get(visible) !== 'folder') {
    throw refusedArchive(`${manifestName} names the public folder ${visible}, which does not exist`);
  }
  for (const folder of manifest.writable) {
    for (let path: string | undefined = folder; path !== undefined; path = parentOf(path)) {
      if ((kinds.get(path) ?? 'folder') !== 'folder') {
        throw refusedArchive(`the writable folder ${folder} cannot be created: ${path} is not a folder`);
      }
    }
    if (isWithin(visible, [folder]))
      throw refusedArchive(`the public folder ${visible} must not be writable`);
  }
  return { ...manifest, public: visible };
}

function usualPublic(kinds: Kinds): string {
  const kind = kinds.get('public');
  // Otherwise visitors could read the whole application.
  if (kind === 'link') {
    throw refusedArchive(`public is a link; name the folder that visitors can read in ${manifestName}`);
  }
  return kind === 'folder' ? 'public' : '.';
}
