import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { root, sourceTree } from '../../support/source-tree.ts';

const pages = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.md') && !/(^|\/)(node_modules|dist)\//.test(path))
  .sort();

const textOf = (page: string): string => readFileSync(join(root, page), 'utf8');

/** A line with `#` in a block of code is a comment, not a heading. */
function headingsOf(page: string): string[] {
  const prose = textOf(page).replaceAll(/^```.*?^```/gms, '');
  return [...prose.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading);
}

/** The anchor that GitHub gives a heading: `Containers (LXC)` has `containers-lxc`. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

it.each(pages)('every link of %s leads to a file, and to a section of it', (page) => {
  const links = [...textOf(page).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)];
  const broken = links.filter(([, path = '', anchor]) => {
    const target = path === '' ? page : join(dirname(page), path);
    if (!existsSync(join(root, target))) return true;
    return anchor !== undefined && !headingsOf(target).map(anchorOf).includes(anchor);
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

it('every section that a message names is in the manual', () => {
  // A name that the code computes, with `${…}`, is not checked.
  const named = sourceTree()
    .filter(({ path }) => !path.startsWith('test/'))
    .flatMap(({ text }) => Array.from(text.matchAll(/muster docs (\w+), section (?:"([^"$]+)"|(\w+))/g)));
  const missing = named.filter(
    ([, topic, quoted, word]) => !headingsOf(`docs/${topic}.md`).includes(quoted ?? word ?? ''),
  );
  expect(named.length).toBeGreaterThan(0);
  expect(missing.map(([reference]) => reference)).toEqual([]);
});
