import { afterAll, beforeAll, expect, test } from 'vitest';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, join, tokenOn } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';

const settleMs = 300_000;
const manyLines = 1_000_000;

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;
let b3: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  // One after the other, so that b1 and b2 are the log nodes.
  await clusterOf(lab, 2);
  await join(b3, await tokenOn(b1));
  await b1.writeFile('/root/shop/index.php', '<?php header("Cache-Control: no-store"); echo "well";');
  await b1.writeFile('/root/shop/broken.php', '<?php missing_function();');
  await muster(b1, 'app', 'create', 'shop', '--domain', 'shop.example');
  await b1.exec(['muster', 'app', 'deploy', 'shop', '/root/shop', '--canary', '0'], { timeoutMs: settleMs });
});

afterAll(async () => lab.close());

/** Waits until a command on a machine prints something that matches. */
const shows = (machine: LabMachine, wanted: RegExp, ...words: string[]): Promise<string> =>
  eventually(
    `muster ${words.join(' ')} on ${machine.name} shows ${wanted}`,
    async () => {
      const { stdout } = await muster(machine, ...words);
      if (wanted.test(stdout)) return stdout;
      throw new Error(stdout);
    },
    { deadlineMs: settleMs, everyMs: 1_000 },
  );

test('any node shows the logs of a role, of a node and of an application', async () => {
  for (const { name } of lab.machines) {
    const shown = await shows(
      b3,
      /mariadb .*ready for connections/,
      'logs',
      `db@${name}`,
      '--since',
      '1h',
      '--grep',
      'ready for',
    );
    expect(shown).not.toMatch(new RegExp(`^\\S+ (?!${name} mariadb )`, 'm'));
  }
  await hostedPage(b1.address, 'shop.example', '/broken.php?a=(1)');
  await shows(b3, /site-shop-error .*missing_function/, 'logs', 'shop');
  await shows(b2, /^[^\n]* site-shop-access [^\n]* 500 [^\n]*\n$/, 'logs', 'shop', '--grep', 'a=(1)');
});

test('muster logs -f shows new lines of other nodes', async () => {
  await b3.exec([
    'systemd-run',
    '--property=StandardOutput=file:/root/followed',
    'muster',
    'logs',
    '-f',
    '--grep',
    'a new line',
  ]);
  const isShown = async (): Promise<boolean> => {
    await b2.exec(['logger', 'a new line']);
    return /b2 \S+ +a new line\n.*a new line/.test(await b3.readFile('/root/followed'));
  };
  await eventually('the lines are shown', isShown, { deadlineMs: settleMs, everyMs: 1_000 });
});

test('muster report names pages and errors', async () => {
  const shown = await shows(b3, /Errors\n.*undefined function missing_function/s, 'report');
  expect(shown).toContain('shop: GET /broken.php answers 500');
});

test('muster bench finds a limit, and muster advise names it', async () => {
  const { stdout } = await b1.exec(['muster', 'bench', 'http://shop.example/', '--yes'], {
    timeoutMs: settleMs,
  });
  expect(stdout).toMatch(/The limit of this page is about [1-9]/);
  process.stderr.write(stdout + (await shows(b2, /The first limit is/, 'advise')));
});

test('a support bundle has its listed files, and no password', async () => {
  const { password } = JSON.parse((await muster(b1, 'db', 'credentials', 'shop', '--json')).stdout) as {
    password: string;
  };
  const [path = ''] = (await muster(b1, 'support-bundle')).stdout.split('\n');
  const { stdout } = await b1.exec(['tar', '-xzOf', path]);
  expect(stdout).toContain('"networkMbit"');
  expect(stdout).not.toContain('not available: ');
  expect(stdout).not.toContain(password);
});

test('muster doctor --fix shows a change before it makes it', async () => {
  await b3.exec(['systemctl', 'mask', 'apache2']);
  const isOffered = async (): Promise<boolean> =>
    (await b3.exec(['muster', 'doctor', '--fix'], { reject: false })).stdout.includes(
      '+the agent starts apache2.service',
    );
  await eventually('the change is shown', isOffered, { deadlineMs: settleMs, everyMs: 3_000 });
  expect((await b3.exec(['systemctl', 'is-enabled', 'apache2'], { reject: false })).stdout).toContain(
    'masked',
  );
  await b3.exec(['muster', 'doctor', '--fix', '--yes'], { reject: false });
  expect((await b3.exec(['systemctl', 'is-enabled', 'apache2'], { reject: false })).stdout).not.toContain(
    'masked',
  );
});

test('a log node is down while a million lines are written: it gets all of them', async () => {
  await b1.exec(['logger', 'the last words']);
  const received = ['grep', '-rq', 'the last words', '/var/log/muster/nodes'];
  await eventually('b2 has the line', () => b2.exec(received), { deadlineMs: settleMs });
  await b1.kill();
  await shows(b3, /b1 \S+ +the last words/, 'logs', '@b1', '--grep', 'last words');
  await b3.exec(['sh', '-c', `seq -f 'flood %.0f' ${manyLines} >>/var/log/apache2/site-shop-command.log`]);
  const hasAll = (machine: LabMachine, lines: string): Promise<true> =>
    eventually(
      `${machine.name} has all lines`,
      async () => {
        const { stdout } = await machine.exec(
          ['sh', '-c', `${lines} | grep -o 'flood [0-9]*$' | LC_ALL=C sort -u | wc -l`],
          { timeoutMs: settleMs },
        );
        if (Number(stdout) === manyLines) return true;
        throw new Error(`it has ${stdout}`);
      },
      { deadlineMs: settleMs, everyMs: 10_000 },
    );
  await hasAll(b2, 'cat /var/log/muster/nodes/*');
  await b1.start();
  await hasAll(b1, 'cat /var/log/muster/nodes/*');
  await hasAll(b3, 'muster logs shop --since 1h');
});
