import { linkFollower, longestPathBytes, parentOf } from '../model/link-targets.ts';

/**
 * The highest number of paths that are followed. Beyond it, every path through a link counts as a path to a writable
 * folder.
 */
const mostPaths = 500;

/** Each path takes about 2 KB in the configuration that all applications share, and in the memory of each agent. */
const mostFound = 1_000;

/** The folders and links of a release. All paths are relative to the release's folder. */
export interface LinkedRelease {
  /** The public folder. `.` for the whole release. */
  readonly root: string;
  /** The folders that the application writes to. */
  readonly writable: readonly string[];
  /** Each link of the release, with its target as written in the link. */
  readonly links: ReadonlyMap<string, string>;
}

/**
 * Every path from the public folder to a writable folder, directly or through links. Apache compares a `<Directory>`
 * with the requested path and not with the folder that a link leads to, so each path needs its own section. A path
 * that passes the same link twice would never end. It stops there and is added to the list. Undefined if there
 * are too many paths, or if one is too long for a line of Apache's configuration.
 */
export function writablePaths({ root, writable, links }: LinkedRelease): readonly string[] | undefined {
  const leading = leadingLinks(writable, links);
  const found = new Set<string>();
  const start = root === '.' ? '' : root;
  const open: { path: string; folder: string; passed: readonly string[] }[] = [
    { path: start, folder: start, passed: [] },
  ];
  for (const { path, folder, passed } of open) {
    if (found.size > mostFound || path.length > longestPathBytes) return undefined;
    if (open.length > mostPaths) {
      found.add(path);
      continue;
    }
    for (const one of writable) if (isBelow(one, folder)) found.add(moved(one, folder, path));
    for (const [link, target] of leading) {
      if (!isBelow(link, folder)) continue;
      const next = moved(link, folder, path);
      if (target === undefined || passed.includes(link)) found.add(next);
      else open.push({ path: next, folder: target, passed: [...passed, link] });
    }
  }
  const paths = [...found].sort();
  return paths.length > mostFound || paths.some((path) => path.length > longestPathBytes) ? undefined : paths;
}

/**
 * The links that lead to a writable folder, each with the folder that it leads to. Undefined if that folder is itself
 * writable. Other links (thousands in some releases) are ignored.
 */
function leadingLinks(
  writable: readonly string[],
  links: ReadonlyMap<string, string>,
): ReadonlyMap<string, string | undefined> {
  const follow = linkFollower(links, writable);
  const leading = new Map<string, string | undefined>();
  const byTarget = new Map<string, string[]>();
  const reached = [...writable];
  for (const link of links.keys()) {
    if (writable.includes(link)) continue;
    const target = follow(link);
    if (typeof target === 'string') {
      // A target that cannot be determined counts as writable.
      leading.set(link, undefined);
      reached.push(link);
    } else if (byTarget.has(target.path)) byTarget.get(target.path)?.push(link);
    else byTarget.set(target.path, [link]);
  }
  // A folder above a writable folder, or above a link that leads to one, also leads there.
  const above = new Set<string>();
  for (const path of reached) {
    for (let folder = parentOf(path); folder !== undefined && !above.has(folder); folder = parentOf(folder)) {
      above.add(folder);
      for (const link of byTarget.get(folder) ?? []) {
        leading.set(link, folder);
        reached.push(link);
      }
    }
  }
  return leading;
}

function isBelow(path: string, folder: string): boolean {
  return folder === '' || path.startsWith(`${folder}/`);
}

/** Replaces the folder at the start of a path by another path that leads to the same folder. */
function moved(path: string, folder: string, by: string): string {
  const rest = folder === '' ? path : path.slice(folder.length + 1);
  return by === '' ? rest : `${by}/${rest}`;
}
