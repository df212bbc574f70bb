import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { bundle } from '../../../scripts/bundle.ts';

const run = promisify(execFile);

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-bundle-'));
});

afterEach(() => rm(folder, { recursive: true }));

/** The output of a program with these lines after it was bundled. */
async function outputOf(...lines: readonly string[]): Promise<string> {
  await writeFile(join(folder, 'program.ts'), lines.join('\n'));
  await bundle(folder, { program: 'program.ts' }, join(folder, 'out'));
  const { stdout } = await run(process.execPath, [join(folder, 'out/program.mjs')]);
  return stdout.trim();
}

describe('a bundle', () => {
  it.each([
    "import { createServer } from 'node:http';",
    "import http from 'http'; const { createServer } = http;",
    "const { createServer } = await import('node:http');",
  ])('can use node:http without loading fetch: %s', async (line) => {
    const loaded = "process.moduleLoadList.filter((name) => name.includes('undici')).length";
    expect(await outputOf(line, `console.log(typeof createServer, ${loaded});`)).toBe('function 0');
  });
});

describe('the cipher of the private network in a bundle', () => {
  const library = createRequire(import.meta.resolve('@libp2p/pnet')).resolve('xsalsa20');
  const start = [
    `import xsalsa20 from ${JSON.stringify(library)};`,
    'const cipher = () => xsalsa20(Buffer.alloc(24, 1), Buffer.alloc(32, 2));',
  ];

  it.each([
    ['many other connections', 'for (let count = 0; count < 20_000; count += 1) cipher();'],
    ['a message of 1 MiB', 'cipher().update(Buffer.alloc(2 ** 20));'],
  ])('continues on two connections after %s', async (_, line) => {
    const output = await outputOf(
      ...start,
      'const two = [cipher(), cipher()];',
      line,
      'for (let count = 0; count < 2_000; count += 1) two[count % 2].update(Buffer.alloc(100));',
      "console.log('continues');",
    );
    expect(output).toBe('continues');
  });

  it('encrypts like the unchanged library, which former builds use', async () => {
    const lines = [
      ...start,
      'const stream = cipher();',
      'for (const bytes of [1, 62, 1, 64, 65, 63, 200, 20_000, 7])',
      "  console.log(Buffer.from(stream.update(Buffer.alloc(bytes, 3))).toString('base64'));",
    ];
    const unchanged = await run(process.execPath, ['--input-type=module', '--eval', lines.join('\n')]);
    expect(await outputOf(...lines)).toBe(unchanged.stdout.trim());
  });
});

describe('a length prefix of libp2p in a bundle', () => {
  it.each([
    { bytes: '[0x82, 0x00, 1, 2]', result: '2 bytes' },
    { bytes: 'Array(10_000).fill(0x80)', result: 'RangeError' },
  ])('reads $bytes as $result', async ({ bytes, result }) => {
    const output = await outputOf(
      `import { lpStream, streamPair } from ${JSON.stringify(fileURLToPath(import.meta.resolve('@libp2p/utils')))};`,
      'const [near, far] = await streamPair();',
      'const read = lpStream(far, { maxDataLength: 1_024 }).read();',
      "const result = read.then(({ byteLength }) => byteLength + ' bytes', ({ name }) => name);",
      `near.send(Uint8Array.from(${bytes}));`,
      'await near.close();',
      'console.log(await result);',
      'process.exit();',
    );
    expect(output).toBe(result);
  });
});
