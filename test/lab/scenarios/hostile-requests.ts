import { beforeAll, expect, test } from 'vitest';
import { beginInChunks, beginWithLength, sentInChunks } from '../harness/chunked.ts';
import { eventually } from '../harness/eventually.ts';
import { expectSuccess } from '../harness/expect-success.ts';
import { hostedPage } from '../harness/hosted-page.ts';
import type { LabMachine } from '../harness/index.ts';
import { vip } from '../harness/visitors.ts';

/** Deploys files as an application NAME at NAME.example. */
export type Deploy = (
  name: string,
  files: Readonly<Record<string, string>>,
) => Promise<{ readonly exitCode: number; readonly stdout: string; readonly stderr: string }>;

/** Requests that once harmed other visitors or lost data. hostile.test.ts runs these tests on its cluster. */
export function requestTests(nodes: () => readonly LabMachine[], deploy: Deploy): void {
  const host = 'requests.example';
  /** This cookie makes the balancers bypass the caches. */
  const personal = { cookie: 'sess=1' };
  /** What the application sees as `/tmp`, as a pattern for a shell. */
  const ownTmp = '/tmp/systemd-private-*-muster-php-requests.service-*/tmp';

  beforeAll(async () => {
    const index = `<?php
      $length = fn (): int => strlen(file_get_contents('php://input'));
      if ($_SERVER['REQUEST_METHOD'] === 'PUT') { touch('/tmp/put'); exit('kept ' . $length()); }
      if (isset($_GET['answer'])) { header('X-Long: ' . str_repeat('x', 7000)); header('X-More: ' . str_repeat('x', 7000)); }
      if (isset($_GET['cookie'])) exit((string) strlen($_SERVER['HTTP_COOKIE']));
      if (isset($_GET['ends'])) {
        file_put_contents('/tmp/ends', $_GET['ends'], FILE_APPEND);
        if ($_GET['ends'] === 'k') posix_kill(getmypid(), 9);
        http_response_code(503);
        exit;
      }
      if (isset($_GET['user'])) { session_start(); exit($_SESSION['user'] ??= $_GET['user']); }
      header('Cache-Control: max-age=60');
      if (isset($_GET['varies'])) { header('Vary: Cookie'); exit($_SERVER['HTTP_COOKIE']); }
      echo json_encode(getallheaders()), $length();`;
    expectSuccess(await deploy('requests', { 'index.php': index }));
  });

  test('a chunked body arrives completely or not at all', async () => {
    const put = (mebibytes: number): Promise<string> => sentInChunks(vip, host, mebibytes);
    expect(await put(1)).toBe('200 kept 1048576');
    // A body above web.uploadLimitMiB would fill the disk.
    expect(await put(65)).toMatch(/^400 /);

    await Promise.all(nodes().map((node) => node.exec(['sh', '-c', `rm -f ${ownTmp}/put`])));
    // Apache writes the received parts of such bodies there.
    const kept = async (): Promise<boolean> => {
      const look = ['find', '/tmp', '-name', 'modproxy.tmp.*'];
      return (await Promise.all(nodes().map((node) => node.exec(look)))).some(({ stdout }) => stdout !== '');
    };
    const client = await beginInChunks(vip, host);
    await eventually('a web server has the first part', kept, { deadlineMs: 20_000 });
    client.resetAndDestroy();
    await eventually('the web server has deleted it', async () => !(await kept()), { deadlineMs: 20_000 });
    for (const node of nodes()) await node.exec(['sh', '-c', `! ls ${ownTmp}/put`]);
  });

  test('clients that send slowly leave PHP to others', async () => {
    // More than there are PHP processes on both nodes.
    const slow = await Promise.all(Array.from({ length: 60 }, () => beginWithLength(vip, host)));
    const pages = await Promise.all(
      Array.from({ length: 10 }, () => hostedPage(vip, host, '/?cookie=1', personal)),
    );
    expect(pages.map(({ status }) => status)).toEqual(pages.map(() => 200));
    for (const client of slow) client.resetAndDestroy();
  });

  test('a compressed page that varies with a cookie is stored for each cookie', async () => {
    const page = async (cookie: string): Promise<readonly unknown[]> => {
      const asked = { cookie, 'accept-encoding': 'gzip' };
      const { headers, text } = await hostedPage(vip, host, '/?varies', asked);
      return [headers['content-encoding'], headers['x-cache'], text];
    };
    expect(await page('user=ada')).toEqual(['gzip', 'MISS', 'user=ada']);
    expect(await page('user=eve')).toEqual(['gzip', 'MISS', 'user=eve']);
    // The balancer may choose the other of the two caches. So one of Ada's next two requests finds a copy.
    const later = [await page('user=ada'), await page('user=eve'), await page('user=ada')];
    expect(later.map(([, , text]) => text)).toEqual(['user=ada', 'user=eve', 'user=ada']);
    expect(later).toContainEqual(['gzip', 'HIT', 'user=ada']);
  });

  test('a request does not keep the page of another URL out of the caches', async () => {
    const cached = async (path: string): Promise<unknown> =>
      (await hostedPage(vip, host, path)).headers['x-cache'];
    expect(await cached('/?victim')).toBe('MISS');
    // Sets a cookie. HAProxy's url32 is the same for both URLs.
    expect(await cached('/?user=agylkcsx')).toBe('PASS');
    // The first of them may go to the other cache.
    expect([await cached('/?victim'), await cached('/?victim')]).toContain('HIT');
  });

  test('headers of 14 KiB pass with a cache and without', async () => {
    const cookie = 'x'.repeat(14_000);
    const pages = await Promise.all([
      hostedPage(vip, host, '/?answer=1'),
      hostedPage(vip, host, '/?answer=2', personal),
      hostedPage(vip, host, '/?cookie=1', { cookie: `a=${cookie}` }),
      hostedPage(vip, host, '/?cookie=2', { cookie: `sess=${cookie}` }),
    ]);
    expect(pages.map(({ status }) => status)).toEqual([200, 200, 200, 200]);
    expect(pages.map(({ headers }) => 'x-cache' in headers)).toEqual([true, false, true, false]);
  });

  test('a page that ends its PHP worker, or says 503, is not requested again', async () => {
    const count = `cat ${ownTmp}/ends 2>/dev/null; rm -f ${ownTmp}/ends`;
    for (const ends of ['k', 's']) {
      expect(await hostedPage(vip, host, `/?ends=${ends}`, personal)).toMatchObject({ status: 503 });
      const asked = await Promise.all(nodes().map((node) => node.exec(['sh', '-c', count])));
      expect(asked.map(({ stdout }) => stdout).join('')).toBe(ends);
    }
  });

  test('a client without a host, and a name with a slash in it, get a page', async () => {
    const plain = await nodes()[0]?.exec(['curl', '-s', '--http1.0', '-H', 'Host:', `http://${vip}/`]);
    expect(plain?.stdout).toContain('muster is running');
    expect(await hostedPage(vip, host, '/index.php/a%2Fb')).toMatchObject({ status: 200 });
  });

  test('a session of one site does not exist on another', async () => {
    const other = '<?php session_start(); echo $_SESSION["user"] ?? "nobody";';
    await Promise.all(nodes().map((node) => node.writeFile('/var/lib/muster/www/default/who.php', other)));
    const { headers, text } = await hostedPage(vip, host, '/?user=ada');
    const cookie = headers['set-cookie']?.[0]?.split(';')[0] ?? '';
    expect(text).toBe('ada');
    expect(await hostedPage(vip, host, '/?user=eve', { cookie })).toMatchObject({ text: 'ada' });
    expect(await hostedPage(vip, vip, '/who.php', { cookie })).toMatchObject({ text: 'nobody' });
  });

  test.each([
    { what: 'a port', at: `${host}:666`, headers: {} },
    { what: 'another URL', at: host, headers: { 'x-original-url': '/666', 'x-rewrite-url': '/666' } },
    { what: 'another host', at: host, headers: { 'x-host': '666', 'x-forwarded-host': '666' } },
    { what: 'another method', at: host, headers: { 'x-http-method-override': '666' } },
    { what: 'a body', at: host, headers: { 'content-length': '3' }, body: '666' },
  ])(
    '$what that one client sends does not appear in pages for others',
    async ({ what, at, headers, body }) => {
      const path = `/?${what.replaceAll(' ', '-')}`;
      const { headers: first } = await hostedPage(vip, at, path, headers, body);
      expect(first).toHaveProperty('x-cache');
      const { text } = await hostedPage(vip, host, path);
      expect(text).toMatch(/\}0$/);
      // Only a whole word counts: X-Muster-Version contains a time, which can have the same digits.
      expect(text).not.toMatch(/\b666\b/);
    },
  );
}
