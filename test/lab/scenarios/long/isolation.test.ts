import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { userIds } from '../../../../roles/model/application-user.ts';
import { redisPort } from '../../../../roles/model/redis.ts';
import { sessionPort } from '../../../../roles/model/session-stores.ts';
import { type AttackResult, attack, attackFrom, type Targets } from '../../harness/attack.ts';
import { statusOf } from '../../harness/cluster.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { Session } from '../../harness/sessions.ts';

const settleMs = 180_000;
const deployMs = 150_000;

const shared = '/var/lib/muster/shared/apps';

/** Writes a file to the uploads, replaces one, and shows it through Apache as a visitor does. */
const writer = `<?php
header('Cache-Control: no-store');
$folder = __DIR__ . '/uploads';
$name = $folder . '/' . bin2hex(random_bytes(8));
is_dir("$folder/old") || mkdir("$folder/old");
foreach (['/dev/shm', '/run/lock', '/var/lib/php/sessions'] as $common) touch("$common/" . getenv('OWNER'));
shmop_open(77, 'c', 0666, 16);
$written = [
    file_put_contents("$folder/counter", (int) file_get_contents("$folder/counter") + 1),
    file_put_contents("$folder/old/file", 'new'),
    mkdir($name), file_put_contents("$name/file", 'x'), unlink("$name/file"), rmdir($name),
];
if (in_array(false, $written, true)) { http_response_code(500); print_r($written); print_r(error_get_last()); }
else echo 'written';
`;

/** Empties each memcached that the application uses, and stores 512 MiB there. */
const flood = `<?php
foreach (explode(',', ini_get('session.save_path')) as $server) {
    $stream = stream_socket_client("tcp://$server");
    fwrite($stream, "flush_all noreply\\r\\n");
    $value = str_repeat('x', 262144);
    for ($n = 0; $n < 2048 && @fwrite($stream, "set k$n 0 0 262144 noreply\\r\\n$value\\r\\n"); $n += 1);
    echo "$n ";
}`;

/** Opens a port with a short queue, so that many callers get SYN cookies. */
const listener = `
$server = stream_socket_server('tcp://[::]:9222', context: stream_context_create(['socket' => ['backlog' => 1]]));
while (stream_socket_accept($server, 60));`;

/** Begins connections to this port, and prints how many of them are open after two seconds. */
const caller = `
$flags = STREAM_CLIENT_CONNECT | STREAM_CLIENT_ASYNC_CONNECT;
for ($n = 0; $n < $argv[2]; $n += 1) $calls[] = stream_socket_client("tcp://$argv[1]:9222", flags: $flags);
sleep(2);
echo count(array_filter($calls, fn ($call) => $call && stream_socket_get_name($call, true)));`;

/** The content of files that only the pages of one application may show. */
const secret = 'a file of the victim';

/**
 * Replaces the folder `uploads` by `link` and back, as fast as possible, until there is a file `end`. So a program that
 * looks at the folder first, and opens a file in it later, finds the link in between.
 */
const exchange = `
for (clearstatcache(); !file_exists('end'); clearstatcache()) {
    rename('uploads', 'own'); rename('link', 'uploads');
    rename('uploads', 'link'); rename('own', 'uploads');
}`;

describe('two applications', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 2 });
    nodes = await clusterOf(lab, 2);
    b1 = lab.machine('b1');
    await deploy('victim', { 'worker.php': '<?php sleep(100000);', notes: secret }, [
      'workers: [{ name: tick, command: php worker.php }]',
      'redis: true',
    ]);
    await deploy('thief');
  });

  afterAll(async () => lab.close());

  const deploy = async (
    name: string,
    files: Readonly<Record<string, string>> = {},
    manifest: readonly string[] = [],
  ): Promise<void> => {
    const folder = `/root/${name}`;
    const all = {
      'index.php': '<?php session_start(); $_SESSION["a"] = 1; echo "well";',
      'attack.php': attack,
      'writer.php': writer,
      'muster.app.yml': ['writable: [uploads]', ...manifest].join('\n'),
      ...files,
    };
    for (const [path, text] of Object.entries(all)) await b1.writeFile(`${folder}/${path}`, text);
    const known = await b1.exec(['muster', 'app', 'show', name], { reject: false });
    if (known.exitCode !== 0) {
      await muster(b1, 'app', 'create', name, '--domain', `${name}.example`);
      await muster(b1, 'app', 'env', 'set', name, `OWNER=${name}`);
    }
    await b1.exec(['muster', 'app', 'deploy', name, folder], { timeoutMs: deployMs });
  };

  const listed = async (machine: LabMachine, ...argv: string[]): Promise<string[]> =>
    (await machine.exec(argv, { reject: false })).stdout.split('\n').filter((line) => line !== '');

  /** Everything of an application on a machine, and the data of the cluster that contains it. */
  const targetsOn = async (machine: LabMachine, name: string): Promise<Targets> => {
    const folders = [`/var/lib/muster/apps/${name}`, `${shared}/${name}`, `/srv/muster/files/apps/${name}`];
    const id = Number((await listed(machine, 'id', '-u', `app-${name}`))[0]);
    return {
      paths: [
        ...(await listed(machine, 'find', ...folders, '-not', '-type', 'l')),
        ...(await listed(machine, 'find', '/etc', '/run/muster', '-type', 'f', '-name', `*${name}*`)),
        '/etc/apache2/sites-enabled/muster-sites.conf',
        ...(await listed(machine, 'find', '/var/lib/mysql', '-path', `*${name}*`)),
        ...['/dev/shm', '/run/lock', '/var/lib/php/sessions'].map((folder) => `${folder}/${name}`),
        '/var/lib/muster/shared/.meta',
        '/etc/muster/environment',
        '/srv/muster',
        '/var/lib/mysql',
        '/var/lib/muster/decisions.json',
        '/var/lib/nginx/muster-cache',
        ...(await listed(machine, 'find', '/var/log/apache2', '-name', `*${name}*`)),
      ],
      sockets: [
        ...(await listed(machine, 'find', '/run', '-type', 's', '-path', `*${name}*`)),
        '/run/muster/agent.sock',
        '/run/muster-php/www.sock',
        '/run/haproxy/admin.sock',
        '/run/dbus/system_bus_socket',
      ],
      ports: [
        ...nodes.flatMap(({ address }) =>
          [8080, 8081, 8082, 11_211, sessionPort(id)].map((port) => `${address}:${String(port)}`),
        ),
        '127.0.0.1:8083',
        '127.0.0.1:7702',
        `127.0.0.1:${String(redisPort(id))}`,
      ],
      processes: await listed(machine, 'pgrep', '-u', `app-${name}`),
      database: name,
    };
  };

  test('each application runs as its own user, with the same uid on all nodes', async () => {
    const ids = await Promise.all(nodes.map((node) => listed(node, 'id', '-u', 'app-victim', 'app-thief')));
    expect(ids[0]).toHaveLength(2);
    expect(new Set(ids.map(String)).size).toBe(1);
    expect(new Set(ids[0]).size).toBe(2);
  });

  test('an application reaches its own files and processes, but nothing of another', async () => {
    for (const node of nodes) {
      const ask = `curl -s -H "Host: victim.example" http://${node.address}:8081`;
      await node.exec(['sh', '-c', `${ask}/writer.php; ${ask}/`]);
      const targets = await targetsOn(node, 'victim');
      expect(targets.paths.some((path) => path.endsWith('/uploads/counter'))).toBe(true);
      expect(targets.processes).not.toEqual([]);

      const own = await attackFrom(node, 'victim.example', targets);
      expect(own.user).toBe('app-victim');
      expect(own.done).toContain(`write ${shared}/victim/uploads`);
      expect(own.done).toContain('read /dev/shm/victim');
      expect(own.done).toContain(`connect ${targets.ports.at(-1) ?? ''}`);
      expect(own.done).toContain(`connect ${node.address}:${String(sessionPort(userIds.first))}`);
      expect(own.done).toContain('database victim');
      expect(own.done).toContain('shared memory 77');
      expect(own.done.filter((one) => one.startsWith('signal '))).not.toEqual([]);
      expect(own.done.filter((one) => one.startsWith('compiled '))).not.toEqual([]);

      expect(await attackFrom(node, 'thief.example', targets)).toEqual({ user: 'app-thief', done: [] });
    }
  });

  test('an application can create files only in its own folders and in those for all users', async () => {
    const argv = ['runuser', '-u', 'app-thief', '--', 'find', '/', '-xdev', '-type', 'd', '-writable'];
    const found = (await listed(b1, ...argv)).filter((path) => !path.startsWith('/proc/'));
    // Each of its services has its own folders in these places.
    expect(found).toEqual(['/tmp', '/var/tmp', '/var/lib/php/sessions']);
  });

  test('the commands of an application reach nothing of another', async () => {
    const targets = await targetsOn(b1, 'victim');
    const release = 'release: sh -c "php attack.php targets.json > uploads/result"';
    await deploy('thief', { 'targets.json': JSON.stringify(targets) }, [release]);
    const result = JSON.parse(await b1.readFile(`${shared}/thief/uploads/result`)) as AttackResult;
    expect(result).toEqual({ user: 'app-thief', done: [] });
  });

  test('an application that fills its memcached ends no session of another', async () => {
    const count = '<?php session_start(); echo $_SESSION["n"] = ($_SESSION["n"] ?? 0) + 1;';
    await deploy('victim', { 'count.php': count, notes: secret });
    await deploy('thief', { 'flood.php': flood });
    const visitor = new Session({ address: b1.address, host: 'victim.example', path: '/count.php' });
    await visitor.visit();
    expect((await hostedPage(b1.address, 'thief.example', '/flood.php')).text).toBe('2048 2048 ');
    await visitor.visit();
    expect([visitor.visits, visitor.lost]).toEqual([2, 0]);
  });

  test('a port that an application opens answers only itself and the operator', async () => {
    await b1.exec(['systemd-run', '--uid=app-victim', 'php', '-r', listener]);
    const call = (user: string, host: string, count = 1): Promise<string[]> =>
      listed(b1, 'runuser', '-u', user, '--', 'php', '-r', caller, host, String(count));
    const answers = async (): Promise<boolean> => String(await call('root', '127.0.0.1')) === '1';
    await eventually('the port answers root', answers, { deadlineMs: settleMs });
    for (const host of ['127.0.0.1', '[::1]', b1.address])
      expect(await call('app-victim', host)).toEqual(['1']);
    for (const host of ['127.0.0.1', '[::1]', b1.address])
      expect(await call('app-thief', host, 200)).toEqual(['0']);
  });

  test('muster status reports a memcached that cannot start, until it runs again', async () => {
    const unit = 'muster-sessions-victim';
    const isReported = async (): Promise<boolean> =>
      (await statusOf(b1)).risks.some(({ code }) => code === 'sessions-failed');
    const override = `/run/systemd/system/${unit}.service.d`;
    await b1.writeFile(`${override}/lab.conf`, '[Service]\nExecStart=\nExecStart=/bin/false\n');
    await b1.exec(['sh', '-c', `systemctl daemon-reload; systemctl restart ${unit}`]);
    await eventually('the failure is reported', isReported, { deadlineMs: settleMs });
    await b1.exec(['sh', '-c', `rm -r ${override}; systemctl daemon-reload`]);
    await eventually('the memcached runs again', async () => !(await isReported()), { deadlineMs: settleMs });
  });

  test('a process that ignores signals does not delay the end of its application', async () => {
    const stubborn = `<?php exec("setsid sh -c 'trap \\"\\" TERM; exec sleep 600' >/dev/null 2>&1 &");`;
    await deploy('stubborn', { 'start.php': stubborn });
    await b1.exec(['curl', '--header', 'Host: stubborn.example', `http://${b1.address}:8081/start.php`]);
    const runs = async (): Promise<boolean> => (await listed(b1, 'pgrep', '-xf', 'sleep 600')).length > 0;
    await eventually('the process runs', runs, { deadlineMs: settleMs });
    await muster(b1, 'app', 'rm', 'stubborn', '--yes');
    await eventually('the process has ended', async () => !(await runs()), { deadlineMs: settleMs });
    expect(String(await listed(b1, 'journalctl', '--unit=muster-php-stubborn'))).not.toContain('timed out');
  });

  describe('a link that an application creates', () => {
    const others = [`${shared}/victim/uploads`, '/var/lib/muster/apps/victim/releases/r1'];

    /** Runs a program as the user of an application, in its folder of the common files. */
    const runAs = (name: string, ...argv: string[]): Promise<unknown> =>
      b1.exec(['runuser', '-u', `app-${name}`, '--', 'env', '-C', `${shared}/${name}`, ...argv]);

    /** What the web servers of both nodes answer to a visitor. */
    const visit = async (name: string, path: string): Promise<string> => {
      const argv = ['curl', '--silent', '--header', `Host: ${name}.example`];
      const asked = nodes.map((node) => node.exec([...argv, `http://${node.address}:8081/${path}`]));
      return (await Promise.all(asked)).map(({ stdout }) => stdout).join(' ');
    };

    beforeAll(async () => {
      await runAs('victim', 'sh', '-c', `printf '${secret}' > uploads/notes`);
      await runAs('thief', 'sh', '-c', 'printf own > uploads/notes');
      expect(await visit('victim', 'uploads/notes')).toBe(`${secret} ${secret}`);
      expect(await visit('thief', 'uploads/notes')).toBe('own own');
    });

    test.each(others)('does not show visitors anything from %s', async (folder) => {
      expect(await b1.readFile(`${folder}/notes`)).toBe(secret);
      await runAs('thief', 'ln', '-s', `${folder}/notes`, 'uploads/file');
      await runAs('thief', 'ln', '-s', folder, 'uploads/folder');
      expect(await visit('thief', 'uploads/file')).not.toContain(secret);
      expect(await visit('thief', 'uploads/folder/notes')).not.toContain(secret);
      await runAs('thief', 'rm', 'uploads/file', 'uploads/folder');

      await runAs('thief', 'mv', 'uploads', 'own');
      await runAs('thief', 'ln', '-s', folder, 'uploads');
      expect(await visit('thief', 'uploads/notes')).not.toContain(secret);
      await runAs('thief', 'rm', 'uploads');
      await runAs('thief', 'mv', 'own', 'uploads');
    });

    test.each(others)('shows nothing from %s while it changes into a folder and back', async (folder) => {
      await runAs('thief', 'ln', '-s', folder, 'link');
      const exchanging = runAs('thief', 'php', '-r', exchange);
      const seen = await visit('thief', 'uploads/notes?[1-500]');
      await runAs('thief', 'touch', 'end');
      await exchanging;
      await runAs('thief', 'rm', 'end', 'link');
      expect(seen).toContain('own');
      expect(seen).not.toContain(secret);
    });
  });

  test('files of www-data get the new owner while the application writes to them', async () => {
    await makeFormer();
    const failed: string[] = [];
    const stop = new AbortController();
    const write = async (node: LabMachine): Promise<void> => {
      const url = `http://${node.address}:8081/writer.php`;
      while (!stop.signal.aborted) {
        const { stdout } = await node.exec(['curl', '-s', '-H', 'Host: victim.example', url]);
        if (stdout !== 'written') failed.push(`${node.name}: ${stdout}`);
      }
    };
    const writing = nodes.map(write);
    await Promise.all(nodes.map((node) => node.exec(['systemctl', 'start', 'muster'])));
    await eventually(
      'all files belong to the application',
      async () => {
        const owners = await listed(b1, 'find', `${shared}/victim`, '-mindepth', '1', '-printf', '%u\\n');
        const mode = await listed(b1, 'stat', '-c', '%U:%G %a', `${shared}/victim`);
        const isMoved = new Set(owners).size === 1 && mode[0] === 'www-data:app-victim 570';
        return isMoved && owners[0] === 'app-victim' ? true : undefined;
      },
      { deadlineMs: settleMs },
    );
    stop.abort();
    await Promise.all(writing);
    expect(failed).toEqual([]);
  });

  /** Makes the application as former versions of muster left it. The agents do not run afterwards. */
  const makeFormer = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.exec(['systemctl', 'stop', 'muster'])));
    const uploads = `${shared}/victim/uploads`;
    await b1.exec(['sh', '-c', `mkdir -p ${uploads}/old && echo old > ${uploads}/old/file`]);
    await b1.exec(['chown', '-R', 'www-data:www-data', `${shared}/victim`]);
    await b1.exec(['chmod', '-R', 'u=rwX,g=rX,o=', `${shared}/victim`]);
    for (const node of nodes) {
      await node.exec(['rm', '/var/lib/muster/apps/victim/account']);
      const former = 's/^(user|group) = .*/\\1 = www-data/';
      await node.exec(['sed', '-Ei', former, '/etc/muster/php/victim.conf']);
      await node.exec(['systemctl', 'reload', 'muster-php-victim']);
    }
  };
});
