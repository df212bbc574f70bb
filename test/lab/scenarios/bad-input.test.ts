import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readDebian } from '../../../agent/host/hardware/release.ts';
import { install, waitUntilHealthy } from '../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../harness/index.ts';
import { visitsPerSecond } from '../harness/visitors.ts';

const settleMs = 30_000;

describe('commands and settings on one node', () => {
  let lab: Lab;
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 1, each: { init: 'none' } });
    b1 = lab.machine('b1');
    await install(b1);
    await waitUntilHealthy(b1, settleMs);
  });

  afterAll(async () => lab.close());

  const muster = (...words: string[]): Promise<{ exitCode: number; stdout: string; stderr: string }> =>
    b1.exec(['muster', ...words], { reject: false });
  /** An HTTPS request without a client certificate, which does not check the server either. */
  const ask = (path: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const options = { host: b1.address, port: 7701, path, rejectUnauthorized: false };
      get(options, (answer) => {
        text(answer).then(resolve, reject);
      }).on('error', reject);
    });
  const settings = async (): Promise<string> => (await muster('settings', 'show', '--json')).stdout;

  test.each([
    { words: ['staus'], exitCode: 2, message: /status/ },
    { words: ['status', '--jsn'], exitCode: 2, message: /--json/ },
    { words: ['settings', 'set', 'web.wrokers=3', '--yes'], exitCode: 2, message: /web\.workers/ },
    { words: ['settings', 'set', 'web.workers=many', '--yes'], exitCode: 2, message: /web\.workers.*many/s },
    { words: ['settings', 'set', 'web.workers=0', '--yes'], exitCode: 2, message: /web\.workers/ },
    { words: ['settings', 'set', 'web.workers=7'], exitCode: 2, message: /--yes/ },
    { words: ['why', 'nobody'], exitCode: 2, message: /nobody/ },
    { words: ['events', '-n', 'some'], exitCode: 2, message: /some/ },
    { words: ['docs', '../../etc/passwd'], exitCode: 2, message: /etc\/passwd/ },
    { words: ['uninstall'], exitCode: 2, message: /--yes/ },
  ])(
    '`muster $words` fails with exit code $exitCode and a message, and changes nothing',
    async ({ words, exitCode, message }) => {
      const before = await settings();
      const ended = await muster(...words);
      expect(ended.exitCode, ended.stderr).toBe(exitCode);
      expect(ended.stderr).toMatch(message);
      expect(ended.stderr).not.toMatch(/\n\s+at /);
      expect(await settings()).toBe(before);
    },
  );

  test('the API refuses clients without a certificate and ignores random data', async () => {
    const load = startLoad({ url: `http://${b1.address}/`, requestsPerSecond: 100 });
    expect(await ask('/v1/status')).toMatch(/certificate/);
    expect(await ask('/v1/settings')).toMatch(/certificate/);
    expect(await ask('/healthz')).not.toMatch(/error/);
    const garbage = `head -c 100000 /dev/urandom > "/dev/tcp/${b1.address}/7701"; head -c 100000 /dev/urandom > "/dev/tcp/127.0.0.1/7702"`;
    await b1.exec(['bash', '-c', garbage], { reject: false });
    expect((await waitUntilHealthy(b1, settleMs)).verdict.level).toBe('ok');
    const seen = await load.stop();
    expect([seen.failed, seen.kinds]).toEqual([0, {}]);
  });

  test('a changed setting is in force within seconds, and almost no request fails', async () => {
    const { php } = await readDebian({ read: (path) => b1.readFile(path) });
    const load = startLoad({ url: `http://${b1.address}/`, requestsPerSecond: visitsPerSecond() });
    const ended = await muster('settings', 'set', 'web.workers=7', 'balancer.maxConnections=900', '--yes');
    expect(ended.exitCode, ended.stderr).toBe(0);
    const inForce = async (): Promise<boolean> =>
      (await b1.readFile(`/etc/php/${php}/fpm/pool.d/www.conf`)).includes('pm.max_children = 7') &&
      (await b1.readFile('/etc/haproxy/haproxy.cfg')).includes('maxconn 900');
    await eventually('the configuration files have the new settings', inForce, { deadlineMs: settleMs });
    await eventually('`muster plan` lists no steps', async () => (await muster('plan')).exitCode === 0, {
      deadlineMs: settleMs,
    });
    const seen = await load.stop();
    // Three services reload. A kept connection may close while a request is sent (docs/benchmarks.md).
    expect(seen.failed, JSON.stringify(seen.kinds)).toBeLessThanOrEqual(5);
  });
});
