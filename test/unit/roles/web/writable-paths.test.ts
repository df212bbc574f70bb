import { describe, expect, it } from 'vitest';
import { writablePaths } from '../../../../roles/web/writable-paths.ts';

interface Row {
  readonly name: string;
  readonly root?: string;
  readonly writable?: readonly string[];
  readonly links: Readonly<Record<string, string>>;
  readonly paths: readonly string[];
}

const rows: readonly Row[] = [
  { name: 'a writable folder outside the public one', links: {}, paths: [] },
  { name: 'a writable folder in the public one', writable: ['public/up'], links: {}, paths: ['public/up'] },
  { name: 'the whole release is public', root: '.', links: {}, paths: ['storage/app/public'] },
  {
    name: 'a link to it, as Laravel has',
    links: { 'public/storage': '../storage/app/public' },
    paths: ['public/storage'],
  },
  {
    name: 'the same with redundant parts in the path',
    links: { 'public/storage': './/../public/../storage/./app/public/' },
    paths: ['public/storage'],
  },
  {
    name: 'a link to a folder above it',
    links: { 'public/all': '../storage' },
    paths: ['public/all/app/public'],
  },
  {
    name: 'a link to the whole release',
    links: { 'public/all': '..' },
    paths: ['public/all/public/all', 'public/all/storage/app/public'],
  },
  {
    name: 'links to a folder and a file in it',
    links: { 'public/pictures': '../storage/app/public/pictures', 'public/x.php': '../storage/app/public/x' },
    paths: ['public/pictures', 'public/x.php'],
  },
  {
    name: 'a link through links',
    links: { 'public/files': '../shown/files', shown: 'storage', 'storage/files': 'app/public' },
    paths: ['public/files'],
  },
  {
    name: 'a link in a folder that a link leads to',
    links: { 'public/a': '../storage/links', 'storage/links/b': '../app/public' },
    paths: ['public/a/b'],
  },
  {
    name: 'a link beside the writable folder',
    writable: ['public/files/up'],
    links: { 'public/files/new': 'up/new' },
    paths: ['public/files/new', 'public/files/up'],
  },
  {
    name: 'several links into one folder',
    links: { 'public/a': '../storage/app/public', 'public/b/c': '../../storage/app' },
    paths: ['public/a', 'public/b/c/public'],
  },
  {
    name: 'a path through .. of a writable folder, which is on the common files',
    links: { 'public/a': '../storage/app/public/../other' },
    paths: ['public/a'],
  },
  {
    name: 'a link to its own folder',
    writable: ['public/up'],
    links: { 'public/blog': '.' },
    paths: ['public/blog/blog', 'public/blog/up', 'public/up'],
  },
  {
    name: 'links that lead to no writable folder',
    links: { 'public/build': '../dist', 'public/self': '.', 'bin/tool': '../vendor/tool' },
    paths: [],
  },
  {
    name: 'links in a circle, and a link with an absolute path',
    links: { 'public/a': 'b', 'public/b': 'a', 'public/c': '/srv' },
    paths: ['public/a', 'public/b', 'public/c'],
  },
  {
    name: 'the link that makes the folder writable',
    writable: ['public/up'],
    links: { 'public/up': '/var/lib/muster/shared/apps/shop/public/up' },
    paths: ['public/up'],
  },
];

describe('the paths to writable folders', () => {
  it.each(rows)('$name', ({ root = 'public', writable = ['storage/app/public'], links, paths }) => {
    expect(writablePaths({ root, writable, links: new Map(Object.entries(links)) })).toEqual(paths);
  });

  it('has a limit if hundreds of links lead to each other', () => {
    const names = Array.from({ length: 300 }, (_, index) => `public/l${String(index)}`);
    const links = new Map(names.map((name) => [name, '..']));
    const paths = writablePaths({ root: 'public', writable: ['up'], links }) ?? [];

    expect(paths.length).toBeLessThan(1_000);
    expect(names.every((name) => paths.some((path) => `${name}/up`.startsWith(path)))).toBe(true);
  });

  it('are not listed if links multiply them, or make them too long', () => {
    const writable = Array.from({ length: 50 }, (_, index) => `d/w${String(index)}`);
    const many = new Map(Array.from({ length: 490 }, (_, index) => [`public/l${String(index)}`, '../d']));
    expect(writablePaths({ root: 'public', writable, links: many })).toBeUndefined();

    const long = 'x'.repeat(250);
    const chain = ['public', 'a', 'b', 'c', 'e', 'd'];
    const links = new Map(chain.slice(1).map((to, index) => [`${chain[index] ?? ''}/${long}`, `../${to}`]));
    expect(writablePaths({ root: 'public', writable, links })).toBeUndefined();
  });
});
