import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

const types = {
  '/': { name: 'index.html', type: 'text/html; charset=utf-8' },
  '/main.js': { name: 'main.js', type: 'text/javascript; charset=utf-8' },
  '/page.css': { name: 'page.css', type: 'text/css; charset=utf-8' },
} as const;

/** A file of the page. */
export interface PageFile {
  readonly type: string;
  readonly content: string;
  /** The same with gzip. */
  readonly compressed: Uint8Array;
}

/** The files by the path of their request, as in `/main.js`. */
export type PageFiles = ReadonlyMap<string, PageFile>;

/** Reads the page of the dashboard. */
export async function readPage(folder: string): Promise<PageFiles> {
  const files = Object.entries(types).map(async ([path, { name, type }]) => {
    const content = await readFile(join(folder, name), 'utf8');
    return [path, { type, content, compressed: gzipSync(content) }] as const;
  });
  return new Map(await Promise.all(files));
}
