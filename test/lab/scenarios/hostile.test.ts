import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sendAdvert } from '../harness/advert.ts';
import { expectSuccess } from '../harness/expect-success.ts';
import { holdersOf } from '../harness/holders.ts';
import { hostedPage } from '../harness/hosted-page.ts';
import { type Lab, type LabMachine, openLab, startLoad } from '../harness/index.ts';
import { clusterOf } from '../harness/join.ts';
import { muster } from '../harness/operator.ts';
import { vip } from '../harness/visitors.ts';
import { type Deploy, requestTests } from './hostile-requests.ts';

/** A deploy downloads, unpacks and checks a release on each node. A busy host takes longer. */
const deployMs = 150_000;

/**
 * Inputs that once got more access than allowed. b1 and b2 are the cluster, b3 is another machine in the same
 * network.
 */
describe('hostile input', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    nodes = await clusterOf(lab, 2, { vip });
    b1 = lab.machine('b1');
  });

  afterAll(async () => lab.close());

  const deploy: Deploy = async (name, files) => {
    const folder = `/root/${name}`;
    for (const [path, text] of Object.entries(files)) await b1.writeFile(`${folder}/${path}`, text);
    await muster(b1, 'app', 'create', name, '--domain', `${name}.example`);
    return b1.exec(['muster', 'app', 'deploy', name, folder], { reject: false, timeoutMs: deployMs });
  };

  test('the cluster deploys an ordinary application', async () => {
    expectSuccess(await deploy('plain', { 'index.html': 'plain' }));
    expect(nodes).toHaveLength(2);
  });

  describe('manifests', () => {
    const escaping = `# a\0${' '.repeat(200)}CustomLog "|/usr/bin/touch /run/pwned" combined`;

    test.each([
      {
        name: 'nul',
        apache: `DirectorySlash On\n${escaping}`,
        why: 'apache, line 2: it contains a control character',
      },
      {
        name: 'section',
        apache: '</Directory>\nSetHandler x',
        why: 'apache, line 1: </Directory> is not allowed',
      },
    ])(
      'Apache directives that could leave their section are refused: $name',
      async ({ name, apache, why }) => {
        const manifest = JSON.stringify({ apache }).replace('\\u0000', '\\0');
        const refused = await deploy(name, { 'index.html': 'x', 'muster.app.yml': manifest });

        expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('archive-refused') });
        expect(refused.stderr).toContain(why);
        for (const node of nodes) await node.exec(['test', '!', '-e', '/run/pwned']);
      },
    );

    test.each([
      { name: 'regex', manifest: { apache: 'RedirectMatch "^/((" /x' }, why: 'could not be compiled' },
      { name: 'ini', manifest: { php: { ini: { null: 'x' } } }, why: 'You must provide a key' },
    ])(
      'a configuration that only the server itself can reject does not reach the other sites: $name',
      async ({ name, manifest, why }) => {
        const refused = await deploy(name, {
          'index.php': 'x',
          'muster.app.yml': JSON.stringify(manifest),
        });

        expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(why) });
      },
    );

    test('Apache reads permitted directives as they were written', async () => {
      const apache = String.raw`
        # Quotes, blanks and backslashes, as each directive takes them.
        RewriteEngine On
        RewriteRule '^my "old" page$' "/new page.html" [R=302,L]
        RewriteCond %{REQUEST_FILENAME} !-f
        RewriteRule ^it\'s\ (\d+)$ /index.php?number=$1 [L,QSA]
        Header set X-Says "it's \"100%%\" C:/"
        SetEnv SAYS "a 'b' \"c\" \\ # <d>"
        ErrorDocument 404 "No \"such\" page: %{REQUEST_URI}"
        Redirect 301 /old https://good.example/new?a=1
      `;
      const page = '<?php echo $_SERVER["SAYS"], "|", $_GET["number"] ?? "none";';
      const files = { 'index.php': page, 'muster.app.yml': JSON.stringify({ apache }) };
      expectSuccess(await deploy('good', files));

      const ask = async (path: string): Promise<string> => {
        const url = `http://${b1.address}:8081${path}`;
        return (await b1.exec(['curl', '-si', '-H', 'Host: good.example', url])).stdout;
      };
      const says = String.raw`a 'b' "c" \ # <d>`;
      expect(await ask('/')).toContain(`${says}|none`);
      expect(await ask('/')).toContain(`X-Says: it's "100%" C:/`);
      expect(await ask('/it%27s%2042')).toContain(`${says}|42`);
      expect(await ask('/my%20%22old%22%20page')).toMatch(
        /^HTTP\/1.1 302 [^]*Location: \S+\/new%20page.html\r/,
      );
      expect(await ask('/nothing')).toMatch(/^HTTP\/1.1 404 [^]*No "such" page: \/nothing$/);
      expect(await ask('/old')).toMatch(/^HTTP\/1.1 301 [^]*Location: https:\/\/good.example\/new\?a=1\r/);
    });
  });

  describe('uploads', () => {
    const shared = '/var/lib/muster/shared';
    const asSite = (...argv: string[]): string[] => ['runuser', '-u', 'www-data', '--', ...argv];

    test('an uploaded program is neither run nor shown, through any link', async () => {
      const page = `<?php move_uploaded_file($_FILES['file']['tmp_name'], __DIR__ . '/../data/up/' . $_POST['name']);`;
      await b1.exec(['mkdir', '-p', '/root/gallery/public']);
      await b1.exec(['ln', '-s', '../data/up', '/root/gallery/public/storage']);
      await b1.exec(['ln', '-s', '..', '/root/gallery/public/all of it']);
      await b1.exec(['ln', '-s', '../data/up/a.php', '/root/gallery/public/one.php']);
      const files = { 'public/index.php': page, 'muster.app.yml': 'writable: [data/up]\nhealth: /up.txt\n' };
      expectSuccess(await deploy('gallery', { ...files, 'public/up.txt': 'up' }));
      const ask = async (path: string, ...words: string[]): Promise<string> => {
        const options = ['-s', '-w', ' %{http_code}', '-H', 'Host: gallery.example', '-H', 'Cookie: sess=1'];
        return (await b1.exec(['curl', ...options, ...words, `http://${vip}/${path}`])).stdout;
      };
      const names = ['a.php', 'a.PHP', 'a.phtml', 'a.jpg'];
      await b1.writeFile('/root/a', '<?php echo 6 * 7;');
      for (const name of names) await ask('', '-F', 'file=@/root/a', '-F', `name=${name}`);
      const link = ['ln', '-s', '/etc/passwd', `${shared}/apps/gallery/data/up/link.txt`];
      await b1.exec(['runuser', '-u', 'app-gallery', '--', ...link]);

      const refused = ['a.php', 'a.php/more', 'a.PHP', 'a.phtml', 'link.txt'].flatMap((name) => [
        `storage/${name}`,
        `all%20of%20it/data/up/${name}`,
        `all%20of%20it/public/storage/${name}`,
      ]);
      for (const path of [...refused, 'one.php'])
        expect([path, await ask(path)]).toEqual([path, expect.stringMatching(/ 403$/)]);
      expect(await ask('storage/a.jpg')).toBe('<?php echo 6 * 7; 200');
    });

    test('a deploy finishes a folder that another node has begun to make', async () => {
      await b1.exec(['mkdir', '-m', '0500', `${shared}/apps/begun`]);
      const files = { 'index.html': 'x', 'muster.app.yml': 'writable: [up]\n' };
      expectSuccess(await deploy('begun', files));
      await b1.exec(['runuser', '-u', 'app-begun', '--', 'touch', `${shared}/apps/begun/up/a`]);
    });

    test('the set-user-ID bit of an uploaded program has no effect', async () => {
      await b1.exec(['install', '-m', '4755', '/bin/dash', `${shared}/shell`]);
      for (const node of nodes) {
        const { stdout } = await node.exec(asSite(`${shared}/shell`, '-p', '-c', 'id -u'));
        expect(stdout.trim()).toBe('33');
      }
      // On the disk itself, the mount options are those that the operator chose.
      const beside = await b1.exec(asSite('/srv/muster/files/shell', '-p', '-c', 'id -u'), { reject: false });
      expect(beside.exitCode).not.toBe(0);
    });

    test('applications cannot write to the folders with the sockets of PHP-FPM', async () => {
      const { stdout } = await b1.exec(['ss', '--listening', '--unix', '--no-header', '--processes']);
      const sockets = stdout.split('\n').filter((line) => line.includes('"php-fpm'));
      expect(sockets).not.toEqual([]);
      for (const line of sockets) {
        const folder = / (\/\S+)\/[^/\s]+ /.exec(line)?.[1] ?? '';
        await b1.exec(asSite('test', '-x', folder, '-a', '!', '-w', folder));
      }
    });

    test('only root can connect to GlusterFS', async () => {
      const { stdout } = await b1.exec(['gluster', 'volume', 'status', 'muster']);
      const brick = / (4915\d) /.exec(stdout)?.[1] ?? '';
      for (const node of nodes) {
        for (const port of ['24007', brick]) {
          const connect = `import socket; socket.create_connection(('${b1.address}', ${port}), 5)`;
          await node.exec(['python3', '-c', connect]);
          const refused = await node.exec(asSite('python3', '-c', connect), { reject: false });
          expect(refused.stderr).toContain('ConnectionRefusedError');
        }
      }
    });

    test('a health check works from a source port that GlusterFS also uses', async () => {
      const page = `http://${lab.machine('b2').address}:8081/.well-known/muster/health`;
      const { stdout } = await b1.exec(['curl', '-sm', '5', '--local-port', '49152-49154', page]);
      expect(stdout).toBe('ok\n');
    });
  });

  describe('requests', () => requestTests(() => nodes, deploy));

  describe('network', () => {
    /** A balancer that accepts the advert below gives up the address at once and waits for 123 s. */
    const watchedMs = 2_000;

    test('a VRRP advert from another machine does not move the shared address', async () => {
      const holders = await holdersOf(nodes, vip);
      expect(holders).toHaveLength(1);
      const load = startLoad({ url: `http://${vip}/`, requestsPerSecond: 50 });
      for (const node of nodes) {
        const advert = { to: node.address, address: vip, priority: 255, interval: 4_095 };
        await sendAdvert(lab.machine('b3'), advert);
      }
      await pause(watchedMs);
      expect(await load.stop()).toMatchObject({ failed: 0 });
      expect(await holdersOf(nodes, vip)).toEqual(holders);
    });
  });

  describe('secrets', () => {
    const page = `<?php
      header('Cache-Control: no-store');
      echo json_encode([getenv('DB_PASSWORD'), ini_get('error_prepend_string')]);`;

    test('a manifest cannot read the password of another application', async () => {
      expectSuccess(await deploy('victim', { 'index.php': page }));
      const { password } = JSON.parse((await muster(b1, 'db', 'credentials', 'victim', '--json')).stdout);
      const { entries } = JSON.parse(await b1.readFile('/var/lib/muster/decisions.json'));
      const revision: number = entries['/muster/secrets/db-victim'].modRevision;
      const reference = `{{secret db-victim@${String(revision)} password}}`;
      const manifest = `php: { ini: { error_prepend_string: '${reference}' } }`;
      expect(await deploy('thief', { 'index.php': page, 'muster.app.yml': manifest })).toMatchObject({
        exitCode: 0,
      });

      expect(JSON.parse((await hostedPage(vip, 'victim.example')).text)).toEqual([password, '']);
      const stolen = JSON.parse((await hostedPage(vip, 'thief.example')).text);
      expect(stolen).toEqual([expect.stringMatching(/^[\w-]{32}$/), reference]);
      expect(stolen).not.toContain(password);
    });
  });
});
