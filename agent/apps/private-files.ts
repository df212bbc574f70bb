import { htaccessName } from '../../roles/model/htaccess.ts';

/** Dumps, databases, logs, and the copies that people and editors make. Apache sends them as they are. */
const usuallyPrivate = /(?:\.(?:sql(?:\.gz)?|sqlite3?|log|bak|old|orig)|~)$/i;

const namedFiles = 3;

/**
 * Warns of files that visitors can download, and probably should not. It looks at the public folder (`.` for the whole
 * archive), and at the folders in it that have no `.htaccess`. Deeper folders mostly belong to libraries.
 */
export function privateFileWarnings(paths: readonly string[], publicFolder: string): readonly string[] {
  const root = publicFolder === '.' ? '' : `${publicFolder}/`;
  const known = new Set(paths);
  const found = paths.filter((path) => {
    if (!path.startsWith(root) || !usuallyPrivate.test(path)) return false;
    const [first = '', ...below] = path.slice(root.length).split('/');
    return below.length === 0 || (below.length === 1 && !known.has(`${root}${first}/${htaccessName}`));
  });
  if (found.length === 0) return [];
  const more = found.length > namedFiles ? ` and ${String(found.length - namedFiles)} more` : '';
  return [
    `visitors can download ${found.slice(0, namedFiles).join(', ')}${more}, unless a rule of yours forbids it; to withdraw a file, delete it and deploy twice`,
  ];
}
