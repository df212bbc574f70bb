import { type Htaccess, htaccessName } from '../../roles/model/htaccess.ts';
import { isWithin, linkFollower, parentOf } from '../../roles/model/link-targets.ts';
import { closed } from '../../roles/web/access-rules.ts';
import { readHtaccess } from '../../roles/web/htaccess.ts';
import { refusedArchive, type TarEntry } from './tar.ts';

/** All files of a release together. They are part of the decision on the application, which every node has in memory. */
const mostTextBytes = 64 * 1024;

/** The `.htaccess` files of an archive, while it is read. */
export class HtaccessFiles {
  /** By folder, relative to the release. */
  readonly #texts = new Map<string, string>();
  #bytes = 0;

  /** Reads an entry of the archive if it is such a file. Throws `archive-refused` if the files are too long. */
  async add({ path, kind, bytes }: TarEntry, text: () => Promise<string>): Promise<void> {
    if (path !== htaccessName && !path.endsWith(`/${htaccessName}`)) return;
    if (bytes > mostTextBytes * 4) throw tooLong();
    // The content behind a link is not known, so access to the folder is denied.
    const directives = kind === 'file' ? withoutComments(await text()) : closed;
    // An empty file counts too.
    this.#bytes += Buffer.byteLength(directives) + htaccessName.length;
    if (this.#bytes > mostTextBytes) throw tooLong();
    this.#texts.set(parentOf(path) ?? '', directives);
  }

  /** The files that apply to pages. `root`: the public folder. `links`: path to target. Throws `archive-refused`. */
  in(root: string, links: ReadonlyMap<string, string>): readonly Htaccess[] {
    const start = root === '.' ? '' : root;
    const follow = linkFollower(links, []);
    const ways = new Map([[start, start]]);
    for (const link of links.keys()) {
      const target = isWithin(link, [start]) ? follow(link) : 'outside';
      if (typeof target === 'object') ways.set(link, target.path);
    }
    const waysTo = Map.groupBy(ways.keys(), (way) => ways.get(way));
    const files: Htaccess[] = [];
    let bytes = 0;
    for (const [place, text] of this.#texts) {
      for (const [way, target] of waysAbove(place, waysTo)) {
        const folder = joined(below(way, start), below(place, target));
        // Each link to a folder repeats its files.
        bytes += Buffer.byteLength(folder + text);
        if (bytes > 2 * mostTextBytes) throw tooLong();
        files.push({ folder, text });
      }
    }
    return files;
  }
}

/** Each path that leads to a folder or to one above it, with the folder that it leads to. */
function* waysAbove(
  place: string,
  waysTo: ReadonlyMap<string | undefined, readonly string[]>,
): Generator<[string, string]> {
  const above = parentOf(place);
  if (above !== undefined) yield* waysAbove(above, waysTo);
  for (const way of waysTo.get(place) ?? []) yield [way, place];
}

/** What the operator should know about these files, one sentence each. */
export function htaccessWarnings(files: readonly Htaccess[]): readonly string[] {
  return files.flatMap(({ folder, text }) => {
    const name = joined(folder, htaccessName);
    const { notes } = readHtaccess(text);
    const ignored = new Set(
      notes.filter(({ effect }) => effect === 'ignored').map(({ directive }) => directive),
    );
    const closing = notes.filter(({ effect }) => effect === 'closed');
    return [
      ...closing.map(
        ({ directive }) =>
          `${name}: muster does not support "${directive}", so visitors get 403 for the files that it applies to`,
      ),
      ...(ignored.size === 0 ? [] : [`${name}: muster ignores ${listed([...ignored])}`]),
      ...([...ignored].some((one) => /^php_/i.test(one))
        ? [`${name}: its PHP settings work only in muster.app.yml, under php: ini; then delete them here`]
        : []),
    ];
  });
}

/** A file may have hundreds of rules. */
const mostListed = 8;

function listed(directives: readonly string[]): string {
  const shown = directives.slice(0, mostListed).map((one) => (one.includes(' ') ? `"${one}"` : one));
  const more = directives.length - shown.length;
  return [...shown, ...(more === 0 ? [] : [`and ${String(more)} more`])].join(', ');
}

/** Comments are most of the text in the files of many frameworks. */
function withoutComments(text: string): string {
  return text
    .split(/\r?\n/)
    .map((line) => line.trim())
    .filter((line, index, all) => {
      const continues = all[index - 1]?.endsWith('\\') === true;
      return continues || (line !== '' && (!line.startsWith('#') || line.endsWith('\\')));
    })
    .join('\n');
}

function below(path: string, folder: string): string {
  return folder === '' ? path : path.slice(folder.length + 1);
}

function joined(folder: string, rest: string): string {
  return folder === '' || rest === '' ? folder + rest : `${folder}/${rest}`;
}

function tooLong(): Error {
  return refusedArchive(
    `its ${htaccessName} files have more than 64 KiB of directives; move long lists of redirects into the application`,
  );
}
