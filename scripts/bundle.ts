import { copyFile, readFile } from 'node:fs/promises';
import http from 'node:http';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';

/**
 * Bundles a program for the nodes into a folder: `<name>.mjs`, and `lib` for modules that are imported lazily. Returns the
 * paths of all modules in it, relative to `root`.
 */
export async function bundle(
  root: string,
  entry: Readonly<Record<string, string>>,
  outdir: string,
): Promise<readonly string[]> {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: { ...entry },
    outdir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    // Lazily imported modules get their own files: help is printed at once, and the agent loads only what it uses.
    splitting: true,
    chunkNames: 'lib/[name]-[hash]',
    minify: true,
    platform: 'node',
    format: 'esm',
    target: 'node24',
    // Packages in CommonJS call require(), which an ES module does not have.
    banner: {
      js: "import { createRequire as musterRequire } from 'node:module';const require = musterRequire(import.meta.url);",
    },
    plugins: [httpWithoutGetters, mysqlWithoutTables, xsalsaWithoutWasm, boundedLengthPrefix],
    metafile: true,
    logLevel: 'warning',
  });
  return Object.keys(metafile.inputs);
}

/** Bundles the page of the dashboard into a folder. Returns the paths of all modules in it, relative to `root`. */
export async function bundlePage(root: string, outdir: string): Promise<readonly string[]> {
  const source = join(root, 'coordinator/dashboard/page');
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [join(source, 'main.tsx'), join(source, 'page.css')],
    outdir,
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2024',
    plugins: [textWithoutTerminal],
    metafile: true,
    logLevel: 'warning',
  });
  await copyFile(join(source, 'index.html'), join(outdir, 'index.html'));
  return Object.keys(metafile.inputs);
}

/** The page uses the renderers of the CLI. They import this module only to colour text for a terminal. */
const textWithoutTerminal: Plugin = {
  name: 'text-without-terminal',
  setup(bundling) {
    bundling.onResolve({ filter: /^node:util$/ }, ({ path }) => ({ path, namespace: 'without-terminal' }));
    bundling.onLoad({ filter: /./, namespace: 'without-terminal' }, () => ({
      contents: `export const stripVTControlCharacters = (text) => text;
        export const styleText = (style, text) => text;`,
    }));
  },
};

/** The fields of `node:http` that are plain values. */
const plainFields = Object.entries(Object.getOwnPropertyDescriptors(http))
  .filter(([, field]) => 'value' in field)
  .map(([name]) => name);

/**
 * An ES import of `node:http` reads all of its fields. Some are getters, which load fetch, WebSocket and HTTP/2: 6 MiB
 * of private memory and 13 MiB of resident memory. muster does not use them.
 */
const httpWithoutGetters: Plugin = {
  name: 'http-without-getters',
  setup(bundling) {
    bundling.onResolve({ filter: /^(node:)?http$/ }, () => ({ path: 'node:http', namespace: 'plain-http' }));
    bundling.onLoad({ filter: /./, namespace: 'plain-http' }, () => ({
      contents: `const http = process.getBuiltinModule('node:http');
        export default http;
        export const { ${plainFields.join(', ')} } = http;`,
    }));
  },
};

/**
 * mysql2 contains the certificates of a cloud provider and the tables of 100 character sets: 0.7 MiB, a quarter of what
 * the agent loads. The agent only connects to the socket of its own server, which answers in UTF-8. mysql2 calls a part of
 * it `cesu8`, which is the same for all characters that the server sends under this name.
 */
const mysqlWithoutTables: Plugin = {
  name: 'mysql-without-tables',
  setup(bundling) {
    const contents: Readonly<Record<string, string>> = {
      'aws-ssl-profiles': 'exports.ca = [];',
      'iconv-lite': `const end = () => undefined;
        exports.getDecoder = () => ({ write: (bytes) => bytes.toString('utf8'), end });
        exports.getEncoder = () => ({ write: (text) => Buffer.from(text, 'utf8'), end });`,
    };
    const namespace = 'mysql-without-tables';
    bundling.onResolve({ filter: /^(aws-ssl-profiles|iconv-lite)$/ }, ({ path }) => ({ path, namespace }));
    bundling.onLoad({ filter: /./, namespace }, ({ path }) => ({ contents: contents[path] ?? '' }));
  },
};

/**
 * libp2p's private network encrypts with xsalsa20 1.2.0, whose WebAssembly ends the agent. It keeps 128 bytes for each
 * connection that was ever opened, also by a stranger. After about 5,100 of them, or one write of 640 KiB, its memory
 * grows. From then on it grows with almost every write, until it throws. Without that module, the library uses its own
 * JavaScript, which gives the same bytes.
 */
const xsalsaWithoutWasm: Plugin = {
  name: 'xsalsa-without-wasm',
  setup(bundling) {
    bundling.onLoad({ filter: /\/xsalsa20\/xsalsa20\.js$/ }, () => ({
      contents: 'module.exports = () => undefined;',
    }));
  },
};

/**
 * `lpStream` of @libp2p/utils 7.4.1 reads a length byte by byte until it can decode it. A varint has at most 8 bytes, so
 * one that is longer never ends, and each byte costs 100 bytes of heap. One in 256 connections with random data begins
 * like this, and needs no key.
 */
const boundedLengthPrefix: Plugin = {
  name: 'bounded-length-prefix',
  setup(bundling) {
    const incomplete = 'err instanceof RangeError';
    bundling.onLoad({ filter: /\/@libp2p\/utils\/dist\/src\/stream-utils\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace(
        incomplete,
        `${incomplete} && lengthBuffer.byteLength < 8`,
      ),
    }));
  },
};
