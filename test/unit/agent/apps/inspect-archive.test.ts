import { describe, expect, it } from 'vitest';
import { inspectArchive } from '../../../../agent/apps/inspect-archive.ts';
import { type TarPart, tarOf } from '../../../support/tarball.ts';

/** Returns the bytes in small pieces, as a disk may do. */
async function* pieces(bytes: Uint8Array, size = 100): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

const look = (parts: readonly TarPart[]): ReturnType<typeof inspectArchive> =>
  inspectArchive(() => pieces(tarOf(parts)));

const link = (path: string, target: string): TarPart => ({ path, type: '2', target });
const file = (path: string, text = 'x'): TarPart => ({ path, text });
/** A pax header with one record, which applies to the next entry. */
const pax = (record: string): TarPart => {
  const text = ` ${record}\n`;
  return {
    path: 'PaxHeader',
    type: 'x',
    text: `${String(text.length + String(text.length + 3).length)}${text}`,
  };
};
const manifest = (text: string): TarPart => file('muster.app.yml', text);

describe('an archive', () => {
  it.each<{ what: string; parts: TarPart[]; why: RegExp }>([
    { what: 'an absolute path', parts: [file('/etc/passwd')], why: /absolute path/ },
    { what: 'a path with ..', parts: [file('a/../../etc/passwd')], why: /points outside/ },
    { what: 'a device', parts: [{ path: 'null', type: '3' }], why: /not a file, a folder/ },
    { what: 'a pipe', parts: [{ path: 'pipe', type: '6' }], why: /not a file, a folder/ },
    { what: 'a control character', parts: [file('a\nb')], why: /control character/ },
    {
      what: 'a link with an absolute target',
      parts: [link('a', '/etc')],
      why: /relative target, not "\/etc"/,
    },
    { what: 'a link that points outside', parts: [link('a/b', '../../etc')], why: /points outside/ },
    {
      what: 'two links that together point outside',
      parts: [link('here', '.'), link('up', 'here/..')],
      why: /points outside/,
    },
    { what: 'a loop of links', parts: [link('a', 'b'), link('b', 'a')], why: /loop/ },
    { what: 'a file below a link', parts: [link('a', 'b'), file('a/x')], why: /is below a, which is a link/ },
    { what: 'a file that it contains twice', parts: [file('a'), file('a')], why: /twice/ },
    {
      what: 'a hard link to a missing file',
      parts: [{ path: 'a', type: '1', target: 'b' }],
      why: /hard link/,
    },
    {
      what: 'a hard link to a file outside',
      parts: [{ path: 'a', type: '1', target: '/etc/shadow' }],
      why: /absolute path/,
    },
    // Such a size would cancel the limit for unpacked bytes.
    { what: 'a size that is not a number', parts: [pax('size=x'), file('a')], why: /damaged/ },
    { what: 'a negative size', parts: [pax('size=-999'), file('a')], why: /damaged/ },
    { what: 'a link without a target', parts: [link('a', '')], why: /relative target, not ""/ },
    {
      what: 'a header that is too large',
      parts: [pax(`a=${'x'.repeat(2 ** 21)}`), file('b')],
      why: /1 MiB/,
    },
    { what: 'a sparse file', parts: [pax('GNU.sparse.name=a'), file('b')], why: /sparse/ },
    {
      what: 'a setting for the sessions of another application',
      parts: [manifest("php: { ini: { memcached.sess_prefix: 'app.shop.' } }")],
      why: /memcached.sess_prefix: only the cluster/,
    },
    { what: 'an unknown key', parts: [manifest('nonsense: 1')], why: /nonsense/ },
    {
      what: 'an unreadable PHP version',
      parts: [manifest('php: { version: new }')],
      why: /php, version: a PHP version is written as in composer\.json/,
    },
    {
      what: 'a PHP version without quotes',
      parts: [manifest('php: { version: 8.2 }')],
      why: /php, version: write the version in quotes/,
    },
    { what: 'a manifest with invalid YAML', parts: [manifest('a: [')], why: /not valid YAML/ },
    {
      what: 'a directive that is not allowed',
      parts: [manifest('apache: |\n  # a\n\n  LoadModule x y')],
      why: /^muster\.app\.yml: apache, line 3: LoadModule is not allowed; allowed are AddCharset, /,
    },
    {
      what: 'a rewrite rule that makes a proxy',
      parts: [manifest('apache: RewriteRule ^ http://x/ [P]')],
      why: /apache, line 1: RewriteRule: the flag P is not allowed/,
    },
    {
      what: 'a directive after a NUL character',
      parts: [manifest(`apache: "# a\\0${' '.repeat(200)}CustomLog x combined"`)],
      why: /apache, line 1: it contains a control character/,
    },
    {
      what: 'a line break in a command',
      parts: [manifest('workers: [{ name: a, command: "php \'a\\nUser=root\'" }]')],
      why: /workers, entry 1, command: a text must not contain a control character/,
    },
    { what: 'a command that needs a shell', parts: [manifest('release: rm -rf $HOME')], why: /command/ },
    {
      what: 'a writable folder outside the application',
      parts: [manifest('writable: [../x]')],
      why: /inside/,
    },
    { what: 'a missing public folder', parts: [manifest('public: web')], why: /does not exist/ },
    { what: 'a writable file', parts: [manifest('writable: [a]'), file('a')], why: /is not a folder/ },
    {
      what: 'a public folder that is a link',
      parts: [file('web/index.php'), file('config.ini'), link('public', 'web')],
      why: /public is a link/,
    },
    { what: 'no files', parts: [{ path: 'a/', type: '5' }], why: /no files/ },
    { what: 'a file without a name', parts: [file('.')], why: /file without a name/ },
    { what: 'a file at the place of a folder', parts: [file('a/b'), file('a')], why: /a twice/ },
    { what: 'a name that is not UTF-8', parts: [file('caf\u{fffd}')], why: /not valid UTF-8/ },
    {
      what: 'a device whose name contains a control character',
      parts: [{ path: '\u001b[2J', type: '3' }],
      why: /control character or a backslash: "\\u001b/,
    },
    {
      what: 'a target that no file system can store',
      parts: [{ path: 'K', type: 'K', text: 'a/'.repeat(2_500) }, link('a', '')],
      why: /too long/,
    },
    {
      // The folder is a link to the common files, so `..` does not lead back to the application.
      what: 'a link that leaves a writable folder',
      parts: [manifest('writable: [up]'), link('up/a', 'b/c/d'), link('x', 'up/a/../../../../other')],
      why: /link x points outside/,
    },
    {
      what: 'a hard link to a file in a writable folder',
      parts: [manifest('writable: [up]'), file('up/a'), { path: 'b', type: '1', target: 'up/a' }],
      why: /up\/a, which is in a writable folder/,
    },
  ])('with $what is refused', async ({ parts, why }) => {
    await expect(look(parts)).rejects.toMatchObject({
      code: 'archive-refused',
      why: expect.stringMatching(why),
    });
  });

  it.each([
    { what: 'files', entry: file('a', ''), count: 16_000, depth: 450 },
    { what: 'links', entry: link('a', 'b'), count: 3_000, depth: 450 },
    { what: 'links', entry: link('a', 'b'), count: 20_001, depth: 0 },
  ])(
    'with $count $what at depth $depth is refused',
    async ({ what, entry, count, depth }) => {
      const folders = 'a/'.repeat(depth);
      async function* all(): AsyncGenerator<Uint8Array> {
        for (let index = 0; index < count; index += 1) {
          const name = { path: '././@LongLink', type: 'L', text: `${folders}${String(index)}` };
          // Without the end of the archive, two empty blocks.
          yield tarOf([name, entry]).subarray(0, -1_024);
        }
      }

      await expect(inspectArchive(all)).rejects.toMatchObject({
        why: expect.stringContaining(`too many ${what}`),
      });
    },
    30_000,
  );

  it('is checked quickly, even if hundreds of links lead through each other', async () => {
    const detour = 'b/../'.repeat(190);
    const links = Array.from({ length: 900 }, (_, index) => {
      const target = index % 30 === 0 ? `${detour}x` : `${detour}l${String(index - 1)}`;
      return [{ path: 'K', type: 'K', text: target }, link(`l${String(index)}`, '')];
    });

    expect(await look(links.flat())).toMatchObject({ files: 900 });
  }, 30_000);

  it('with many deep folders is refused before their names fill the memory', async () => {
    const parts = Array.from({ length: 1_000 }, (_, index) => [
      { path: 'L', type: 'L', text: `${String(index)}/${'a/'.repeat(450)}x` },
      file('a', ''),
    ]);

    await expect(look(parts.flat())).rejects.toMatchObject({ why: expect.stringMatching(/too many files/) });
  }, 30_000);

  it('with an empty extension header is refused if the library continues inside a file', async () => {
    const hidden = tarOf([file('hidden', '')]).toString('latin1', 0, 512);
    const whole = tarOf([
      { path: 'PaxHeader', type: 'x' },
      file('a', 'x'.repeat(1_000)),
      file('b', `${'x'.repeat(488)}${hidden}`),
    ]);

    await expect(inspectArchive(() => pieces(whole, whole.length))).rejects.toMatchObject({
      why: expect.stringMatching(/empty extension header/),
    });
  });

  it('that is incomplete is refused', async () => {
    const whole = tarOf([file('a', 'x'.repeat(2_000))]);

    await expect(inspectArchive(() => pieces(whole.subarray(0, 1_000)))).rejects.toMatchObject({
      why: expect.stringMatching(/incomplete/),
    });
  });

  it('that is damaged is refused', async () => {
    const whole = tarOf([file('a')]);
    whole[0] = 0x62;

    await expect(inspectArchive(() => pieces(whole))).rejects.toMatchObject({
      why: expect.stringMatching(/damaged/),
    });
  });

  it('may contain links to its own files, and the same folder twice', async () => {
    const folder: TarPart = { path: 'a/', type: '5' };
    const found = await look([folder, folder, file('a/x.html'), link('a/y', 'x.html'), link('z', 'a/y')]);

    expect(found).toMatchObject({ kind: 'static', files: 3, manifest: { public: '.' } });
  });

  it('may mark a folder only with a slash at the end of its name', async () => {
    expect(await look([file('a/', ''), file('a/x')])).toMatchObject({ files: 1 });
  });

  it('is served from the folder public if it exists, and its kind is php if it contains PHP', async () => {
    const found = await look([file('./public/index.php'), file('./lib/a.txt')]);

    expect(found).toMatchObject({ kind: 'php', manifest: { public: 'public', health: '/' } });
  });

  const composer = (text: string): TarPart => file('composer.json', text);
  const page = file('index.php');
  it.each<{ what: string; parts: TarPart[]; version?: string; warned?: boolean }>([
    {
      what: 'composer.json',
      parts: [page, composer('{"require":{"php":"^8.3","a/b":"1"}}')],
      version: '^8.3',
    },
    {
      what: 'the manifest, which comes first',
      parts: [page, manifest('php: { version: ">=8.2" }'), composer('{"require":{"php":"^8.3"}}')],
      version: '>=8.2',
    },
    { what: 'no file', parts: [page, composer('{"require":{"a/b":"1"}}')] },
    { what: 'no file, if it has no PHP', parts: [file('a.html'), composer('{"require":{"php":"^8.3"}}')] },
    {
      what: 'no file, if it is unreadable',
      parts: [page, composer('{"require":{"php":"new"}}')],
      warned: true,
    },
    { what: 'no file, if it is not JSON', parts: [page, composer('{')], warned: true },
    {
      what: 'no file, if its values have other types',
      parts: [page, composer('{"require":[]}')],
      warned: true,
    },
    { what: 'no file, if the file is not in the root', parts: [page, file('a/composer.json', '{')] },
  ])('takes the PHP version from $what', async ({ parts, version, warned = false }) => {
    const found = await look(parts);

    expect(found.manifest.php.version).toBe(version);
    expect(found.warnings).toHaveLength(warned ? 1 : 0);
  });

  it.each([
    { what: 'a packed project', parts: [file('shop-1/index.php'), file('shop-1/a/b')], top: 'shop-1' },
    { what: 'only a public folder', parts: [file('public/index.php')], top: undefined },
    { what: 'two folders', parts: [file('a/index.php'), file('b/index.php')], top: undefined },
    { what: 'a single file', parts: [file('index.php')], top: undefined },
  ])('with $what is deployed from the folder $top', async ({ parts, top }) => {
    expect(await look(parts)).toMatchObject({ top, files: parts.length });
  });

  it('is recognised, and what its manifest says replaces what muster assumes', async () => {
    const laravel = [file('artisan'), file('bootstrap/app.php'), file('public/index.php')];
    const own = manifest('php: { ini: { memory_limit: 1G } }\nwritable: [data]');

    const found = await look(laravel);
    expect(found).toMatchObject({
      application: 'Laravel',
      manifest: { writable: ['storage'], public: 'public' },
    });
    expect(found.assumed).toContain('writable: [storage]');
    expect((await look([...laravel, own])).manifest).toMatchObject({
      writable: ['data'],
      php: { extensions: ['curl', 'mbstring', 'xml'], ini: { memory_limit: '1G' } },
    });
  });

  it('gets the PHP extensions that composer requires', async () => {
    const found = await look([
      page,
      manifest('php: { extensions: [soap] }'),
      composer('{"require":{"ext-gd":"*","ext-json":"*","ext-PDO_MySQL":"*","ext-swoole":"*"}}'),
      file('composer.lock', '{"packages":[{"require":{"ext-dom":"*"}},{"suggest":{"ext-redis":"*"}}]}'),
    ]);

    expect(found.manifest.php.extensions).toEqual(['gd', 'soap', 'xml']);
    expect(found.warnings).toEqual([expect.stringContaining('swoole')]);
  });

  it('has its .htaccess files with the folders by which visitors reach them', async () => {
    const rules = (path: string): TarPart => file(`${path}.htaccess`, '# comment\n\n Require all denied ');
    const found = await look([
      manifest('writable: [storage]'),
      page,
      ...['', 'public/', 'public/a/', 'lib/', 'storage/app/'].map(rules),
      link('public/b/.htaccess', '../a/.htaccess'),
      link('public/files', '../storage/app'),
    ]);

    const text = 'Require all denied';
    expect(found.htaccess).toEqual(['', 'a', 'files', 'b'].map((folder) => ({ folder, text })));
    expect(await look([page])).not.toHaveProperty('htaccess');
    await expect(look([file('.htaccess', 'Redirect /a /b\n'.repeat(5_000))])).rejects.toThrow();
  });

  it('is unpacked without the files in writable folders, and the result lists them', async () => {
    const found = await look([manifest('writable: [uploads]'), file('uploads/a.png'), file('index.php')]);

    expect(found.leftOut).toEqual(['uploads/a.png']);
  });

  it('loses its links in writable folders, and a warning names them', async () => {
    const found = await look([manifest('writable: [uploads]'), page, link('uploads/a', 'b'), link('c', '.')]);

    expect(found.leftOut).toEqual([]);
    expect(found.warnings).toEqual([expect.stringMatching(/^uploads\/a is a link/)]);
  });

  it('may have long names in the formats of pax and GNU', async () => {
    const long = `${'d'.repeat(60)}/${'e'.repeat(60)}/index.php`;
    const gnu = tarOf([{ path: '././@LongLink', type: 'L', text: `${long}\0` }, file('short')]);

    expect(await look([pax(`path=${long}`), file('short')])).toMatchObject({ kind: 'php' });
    expect(await inspectArchive(() => pieces(gnu))).toMatchObject({ kind: 'php' });
  });
});
