import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { prependText, sessionsPath } from '../../../roles/web/sessions.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../harness/index.ts';

/** PHP programs that use the real session handler with servers of their own, all on one machine. */
const programs = ['session-servers.php', 'session-rules.php', 'session-wait.php', 'session-faults.php'];
const handler = '/root/sessions.php';
const faults = 12;
const timeoutMs = 300_000;

let lab: Lab;
let b1: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 1 });
  b1 = lab.machine('b1');
  await b1.writeFile(handler, prependText);
  for (const name of programs) {
    await b1.writeFile(
      `/root/${name}`,
      await readFile(new URL(`../harness/${name}`, import.meta.url), 'utf8'),
    );
  }
});

afterAll(async () => lab.close());

test('each rule of the session handler is kept', async () => {
  const { stdout } = await b1.exec(['php', '/root/session-rules.php', handler], { timeoutMs });
  const results = Object.entries(JSON.parse(stdout) as Record<string, boolean>);
  expect(results.length).toBeGreaterThan(0);
  expect(results.filter(([, isKept]) => !isKept)).toEqual([]);
});

test('a page that waits for a lock gets it when the machine of that lock is found dead', async () => {
  const { stdout } = await b1.exec(['php', '/root/session-wait.php', handler, sessionsPath], { timeoutMs });
  expect(stdout.trim()).toBe('started');
});

test('no session is lost or outdated while servers are killed, frozen, emptied, added and removed', async () => {
  const seed = String(Date.now() % 1_000_000);
  const argv = ['php', '/root/session-faults.php', handler, String(faults), seed];
  const { stdout } = await b1.exec(argv, { timeoutMs });
  process.stderr.write(`      seed ${seed}: ${stdout}`);
  expect(JSON.parse(stdout)).toMatchObject({ wrong: [] });
});

test('a full OPcache is emptied once for a new release', async () => {
  const page = `<?php require '${handler}';
    for ($i = 0; $i < 20; $i++) include "/root/site/$i.inc";
    $cache = opcache_get_status(false);
    echo (int) !opcache_is_script_cached('/root/site/19.inc'), ' ', $cache['opcache_statistics']['manual_restarts'];`;
  await b1.writeFile('/root/site/index.php', page);
  const fill = `for ($i = 0; $i < 20; $i++) file_put_contents("/root/site/$i.inc", '<?php return "' . str_repeat("$i", 1 << 20) . '";');`;
  await b1.exec(['php', '-r', fill]);
  const ini = ['memory_consumption=16', 'file_update_protection=0'].map((one) => `-dopcache.${one}`);
  await b1.exec(['systemd-run', 'php', ...ini, '-S', '127.0.0.1:8000', '-t', '/root/site']);
  const says = async (text: string): Promise<boolean> =>
    (await b1.exec(['curl', '127.0.0.1:8000'])).stdout === text;
  await eventually('the cache is full', () => says('1 0'), { deadlineMs: 10_000 });
  // The times have whole seconds.
  await b1.exec(['sh', '-c', 'sleep 1; touch /root/site']);
  await eventually('the cache is emptied, and is full again', () => says('1 1'), { deadlineMs: 10_000 });
  expect([await says('1 1'), await says('1 1')]).toEqual([true, true]);
});
