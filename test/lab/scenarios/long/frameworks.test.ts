import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandResult } from '../../core/run.ts';
import { expectSuccess } from '../../harness/expect-success.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';

/** A deploy unpacks and checks a release on each node. A busy host takes longer. */
const deployMs = 150_000;
const settleMs = 60_000;

/** Applications as people bring them from other servers. */
describe('applications from other servers', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 2 });
    nodes = await clusterOf(lab, 2);
    b1 = lab.machine('b1');
  });

  afterAll(async () => lab.close());

  const put = async (folder: string, files: Readonly<Record<string, string>>): Promise<void> => {
    for (const [path, text] of Object.entries(files)) await b1.writeFile(`${folder}/${path}`, text);
  };
  const deploy = async (name: string, path: string, ...words: string[]): Promise<CommandResult> =>
    b1.exec(['muster', 'app', 'deploy', name, path, ...words], { reject: false, timeoutMs: deployMs });
  /** Status and text of a page, from the web server of each node. Equal answers are returned once. */
  const ask = async (host: string, path: string, ...words: string[]): Promise<readonly string[]> => {
    const answers = await Promise.all(
      nodes.map(async (node) => {
        const options = ['-s', '-w', '|%{http_code}', '-H', `Host: ${host}`, ...words];
        return (await node.exec(['curl', ...options, `http://${node.address}:8081${path}`])).stdout;
      }),
    );
    return [...new Set(answers.map((answer) => answer.split('|').toReversed().join(' ').trim()))];
  };

  test('the rules of .htaccess files apply to their folders', async () => {
    await muster(b1, 'app', 'create', 'club', '--domain', 'club.example');
    await put('/root/club', {
      'index.php':
        '<?php echo "page ", $_GET["path"] ?? "", " ", $_SERVER["REQUEST_SCHEME"], $_SERVER["SERVER_PORT"];',
      '.htaccess': `
        php_value memory_limit 1G
        <FilesMatch "\\.(sql|bak)$">
          Order allow,deny
        </FilesMatch>
        RewriteEngine On
        RewriteCond %{HTTPS} off
        RewriteRule ^secure$ https://%{HTTP_HOST}/secure [R=302,L]
        RewriteCond %{REQUEST_FILENAME} !-f
        RewriteCond %{REQUEST_FILENAME} !-d
        RewriteRule ^([a-z]+)$ index.php?path=$1 [L]`,
      'dump.sql': 'secret',
      'data/.htaccess': 'Order deny,allow\nDeny from all\n',
      'data/members.csv': 'secret',
      'data/deep/members.csv': 'secret',
      'admin/.htaccess':
        'AuthType Basic\nAuthName x\nAuthUserFile /home/club/.htpasswd\nRequire valid-user\n',
      'admin/index.html': 'secret',
      'office/.htaccess': 'Require ip 192.0.2.7\n',
      'office/index.html': 'secret',
      'api/.htaccess': 'RewriteEngine On\nRewriteRule ^v1/([a-z]+)$ list.php?of=$1 [L]\n',
      'api/list.php': '<?php echo "list of ", $_GET["of"];',
    });
    const { exitCode, stderr } = await deploy('club', '/root/club');

    expect(exitCode, stderr).toBe(0);
    expect(stderr).toContain('.htaccess: muster ignores php_value');
    expect(stderr).toContain('admin/.htaccess: muster does not support "Require valid-user"');
    const tls = ['-H', 'X-Forwarded-Proto: https'];
    expect({
      page: await ask('club.example', '/team'),
      list: await ask('club.example', '/api/v1/members'),
      overHttps: await ask('club.example', '/secure', ...tls),
    }).toEqual({
      page: ['200 page team http80'],
      list: ['200 list of members'],
      overHttps: ['200 page secure https443'],
    });
    const closed = ['/dump.sql', '/data/members.csv', '/data/deep/members.csv', '/admin/', '/office/'];
    for (const path of closed) {
      expect(await ask('club.example', path), path).toEqual([expect.stringMatching(/^403 (?!.*secret)/s)]);
    }
    expect(await ask('club.example', '/secure')).toEqual([expect.stringMatching(/^302 /)]);
    expect(await ask('club.example', '/office/', '-H', 'X-Forwarded-For: 192.0.2.7')).toEqual(['200 secret']);
  });

  test('localhost is the primary of the database on every node', async () => {
    await put('/root/local', {
      'index.php': `<?php
        $database = new mysqli('localhost', getenv('DB_USER'), getenv('DB_PASSWORD'), getenv('DB_NAME'));
        $database->query('CREATE TABLE IF NOT EXISTS visits (id INT AUTO_INCREMENT PRIMARY KEY)');
        $database->query('INSERT INTO visits VALUES ()');
        $pdo = new PDO('mysql:host=localhost;dbname=' . getenv('DB_NAME'), getenv('DB_USER'), getenv('DB_PASSWORD'));
        $pdo->exec('INSERT INTO visits VALUES ()');
        echo 'written';`,
    });
    await muster(b1, 'app', 'create', 'local', '--domain', 'local.example');
    expectSuccess(await deploy('local', '/root/local'));
    expect(await ask('local.example', '/')).toEqual(['200 written']);
  });

  test('after a switchover, events run on the new primary, and the clock is still in UTC', async () => {
    await put('/root/local', {
      'ticks.php': `<?php
        $database = new mysqli('localhost', getenv('DB_USER'), getenv('DB_PASSWORD'), getenv('DB_NAME'));
        $database->query('CREATE TABLE IF NOT EXISTS ticks (id INT AUTO_INCREMENT PRIMARY KEY, host TEXT)');
        $database->query('CREATE EVENT IF NOT EXISTS tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO ticks (host) VALUES (@@hostname)');
        $sql = 'SELECT host, TIMEDIFF(NOW(), UTC_TIMESTAMP()) FROM ticks ORDER BY id DESC LIMIT 1';
        echo implode(' ', $database->query($sql)->fetch_row() ?? []);`,
    });
    await muster(b1, 'app', 'deploy', 'local', '/root/local', '--canary', '0');
    const ticksOn = (name: string): Promise<true> =>
      eventually(
        `the event runs on ${name}`,
        async () => (await ask('local.example', '/ticks.php')).join() === `200 ${name} 00:00:00`,
        { deadlineMs: settleMs },
      );
    await ticksOn('b1');
    await muster(b1, 'db', 'switchover');
    await ticksOn('b2');
  });

  test('localhost is the primary also on a node without a database', async () => {
    await muster(b1, 'role', 'forbid', 'b1', 'db');
    await eventually(
      'b1 has no database server',
      async () => (await b1.exec(['pgrep', '--exact', 'mariadbd'], { reject: false })).exitCode !== 0,
      { deadlineMs: settleMs },
    );
    expect(await ask('local.example', '/')).toEqual(['200 written']);
  });

  test('composer.json brings its extensions, workers and cron get the PHP settings, and first uploads are served', async () => {
    await put('/root/tools', {
      'composer.json': '{ "require": { "ext-bcmath": "*" } }',
      'index.php': '<?php echo bcadd("1", "2");',
      'note.php':
        '<?php file_put_contents("uploads/$argv[1].txt", ini_get("memory_limit")); if ($argv[1] == "worker") sleep(9999);',
      'uploads/old/logo.txt': 'brought along',
      'muster.app.yml': [
        'writable: [uploads]',
        'php: { ini: { memory_limit: 301M } }',
        'workers: [{ name: note, command: php note.php worker }]',
        'cron: [{ schedule: "* * * * *", command: php note.php cron }]',
      ].join('\n'),
    });
    await muster(b1, 'app', 'create', 'tools', '--domain', 'tools.example');
    const { exitCode, stderr } = await deploy('tools', '/root/tools');
    expect(exitCode, stderr).toBe(0);
    expect(await ask('tools.example', '/')).toEqual(['200 3']);
    expect(await ask('tools.example', '/uploads/old/logo.txt')).toEqual(['200 brought along']);
    for (const name of ['worker', 'cron']) {
      const hasSetting = async (): Promise<boolean> =>
        (await ask('tools.example', `/uploads/${name}.txt`)).join() === '200 301M';
      await eventually(`the ${name} has the setting`, hasSetting, { deadlineMs: 2 * settleMs });
    }
  });

  test('a file has the same ETag and time on every node, also after a deploy that does not change it', async () => {
    const validators = (): Promise<readonly string[]> =>
      ask('club.example', '/team.txt', '-o', '/dev/null', '-w', '%header{etag} %header{last-modified}');
    await put('/root/club', { 'team.txt': 'the team' });
    await muster(b1, 'app', 'deploy', 'club', '/root/club', '--canary', '0');
    const before = await validators();
    expect(before).toEqual([expect.stringMatching(/^".+" .+ GMT$/)]);
    await put('/root/club', { 'news.txt': 'new' });
    await muster(b1, 'app', 'deploy', 'club', '/root/club', '--canary', '0');
    expect(await validators()).toEqual(before);
  });

  test('a .htaccess file that the application writes closes its folder', async () => {
    await put('/root/files', {
      'muster.app.yml': 'writable: [files]\n',
      'index.php': `<?php
        @mkdir('files/own/deep', 0775, true);
        foreach (['files', 'files/own/deep'] as $folder) file_put_contents("$folder/note.txt", 'a note');
        file_put_contents('files/own/.htaccess', "Require all denied\\n");`,
    });
    await muster(b1, 'app', 'create', 'files', '--domain', 'files.example');
    expectSuccess(await deploy('files', '/root/files'));
    await eventually(
      'all nodes see the files',
      async () => (await ask('files.example', '/files/note.txt')).join() === '200 a note',
      { deadlineMs: settleMs },
    );
    expect(await ask('files.example', '/files/own/deep/note.txt')).toEqual([
      expect.stringMatching(/^403 (?!.*a note)/s),
    ]);
  });

  test('a typo in apache: is refused at the upload, with the words of Apache', async () => {
    await put('/root/typo', { 'index.html': 'x', 'muster.app.yml': 'apache: RedirectMatch "^/((" /x\n' });
    const { exitCode, stderr } = await deploy('club', '/root/typo', '--dry-run');

    expect(exitCode).toBe(1);
    expect(stderr).toContain('Regular expression could not be compiled');
  });

  test('a project that is packed in one folder works with its own writable folders', async () => {
    await muster(b1, 'app', 'create', 'shop', '--domain', 'shop.example');
    const page = `<?php
      $views = __DIR__ . '/../storage/framework/views';
      if (isset($_GET['save'])) file_put_contents("$views/colour.php", "<?php return '$_GET[save]';");
      echo is_file("$views/colour.php") ? include "$views/colour.php" : file_get_contents("$views/first");`;
    await put('/root/packed/shop-1.2', {
      artisan: '<?php',
      'bootstrap/app.php': '<?php',
      'public/index.php': page,
      'storage/framework/views/first': 'brought along',
      'muster.app.yml': 'php: { ini: { memory_limit: 300M } }\n',
    });
    await b1.exec(['tar', '-C', '/root/packed', '-czf', '/root/shop.tar.gz', 'shop-1.2']);
    const tried = await deploy('shop', '/root/shop.tar.gz', '--dry-run');
    expect(tried).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('Laravel') });
    expect(tried.stderr).toContain('writable: [storage]');
    expectSuccess(await deploy('shop', '/root/shop.tar.gz'));
    expect(await ask('shop.example', '/')).toEqual(['200 brought along']);

    for (const colour of ['red', 'blue']) {
      await b1.exec(['curl', '-s', '-H', 'Host: shop.example', `http://${b1.address}:8081/?save=${colour}`]);
      await eventually(
        `all nodes read the new PHP file: ${colour}`,
        async () => ((await ask('shop.example', '/')).join() === `200 ${colour}` ? true : undefined),
        { deadlineMs: settleMs },
      );
    }
  });

  test('app run has the PHP settings, the environment and the folder of the release', async () => {
    const code =
      'echo ini_get("memory_limit"), " ", basename(getcwd()), " ", is_dir(getenv("SHARED_DIR")); exit(7);';
    const ran = await b1.exec(['muster', 'app', 'run', 'shop', '--', 'php', '-r', code], { reject: false });

    expect(ran).toMatchObject({ exitCode: 7, stdout: '300M r1 1' });
    const processes = await b1.exec(['muster', 'app', 'run', 'shop', '--', 'ls', '/proc/1'], {
      reject: false,
    });
    expect(processes.stderr).toContain('No such file');
  });

  test('a failed health check shows the error of the application', async () => {
    await put('/root/broken', { 'index.php': '<?php no_such_function();' });
    const { exitCode, stderr } = await deploy('shop', '/root/broken');

    expect(exitCode).toBe(1);
    expect(stderr).toContain('Call to undefined function no_such_function()');
    expect(await ask('shop.example', '/')).toEqual(['200 blue']);
  });

  test('domains can be added and removed', async () => {
    const isServed = async (expected: boolean): Promise<true | undefined> =>
      ((await ask('www.shop.example', '/')).join() === '200 blue') === expected ? true : undefined;
    await muster(b1, 'app', 'domain', 'add', 'shop', 'www.shop.example');
    await eventually('the new domain is served', () => isServed(true), { deadlineMs: settleMs });
    await muster(b1, 'app', 'domain', 'rm', 'shop', 'www.shop.example');
    await eventually('the domain is not served any more', () => isServed(false), { deadlineMs: settleMs });
  });
});
