import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readDebian } from '../../../agent/host/hardware/release.ts';
import { type Event } from '../../../roles/model/event.ts';
import { scaled } from '../core/pace.ts';
import { eventsOf, install, told, type WantedEvent, waitUntilHealthy } from '../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../harness/index.ts';
import type { Load } from '../harness/load.ts';
import type { LoadReport } from '../harness/load-report.ts';
import { visitsPerSecond } from '../harness/visitors.ts';

/** The goal is 10 s. CI allows three times that. */
const healDeadlineMs = 30_000;

/**
 * A reload closes idle kept connections. A POST that is sent at that moment is lost, because it must not be repeated.
 */
const mostCutByReload = 5;

/** The load continues this long after a repair, to count late failures. */
const calmMs = 2_000;

describe('one machine repairs itself', () => {
  let lab: Lab;
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 2, shape: { b2: { init: 'none' } } });
    b1 = lab.machine('b1');
    await Promise.all(lab.machines.map((machine) => install(machine)));
  });

  afterAll(async () => lab.close());

  const newest = async (): Promise<number> => (await eventsOf(b1)).at(-1)?.sequence ?? 0;
  const shell = (line: string): Promise<unknown> => b1.exec(['sh', '-c', line], { reject: false });
  const serves = (): Promise<boolean> =>
    fetch(`http://${b1.address}/`, { signal: AbortSignal.timeout(scaled(1_000)) }).then(
      (answer) => answer.status === 200,
    );
  const startVisits = (): Load =>
    startLoad({ url: `http://${b1.address}/`, requestsPerSecond: visitsPerSecond(), postShare: 0.2 });

  /** Causes a failure under load, and waits for its event and for the page. Returns the results of the load. */
  async function underLoad(
    cause: () => Promise<unknown>,
    wanted: WantedEvent,
  ): Promise<{ seen: LoadReport; event: Event }> {
    const after = await newest();
    const load = startVisits();
    await cause();
    const event = await told(b1, after, wanted, healDeadlineMs);
    await eventually('the page is served', serves, { deadlineMs: healDeadlineMs });
    await new Promise((resolve) => setTimeout(resolve, calmMs));
    return { seen: await load.stop(), event };
  }

  test('the page is served and all roles are ready', async () => {
    const status = await waitUntilHealthy(b1, healDeadlineMs);
    expect(status.nodes[0]?.roles).toMatchObject([
      { role: 'storage', state: 'ready' },
      { role: 'db', state: 'ready' },
      { role: 'web', state: 'ready' },
      { role: 'cache', state: 'ready' },
      { role: 'balancer', state: 'ready' },
    ]);
    expect(await (await fetch(`http://${b1.address}/`)).text()).toContain('This page came from <b>b1</b>');
  });

  test('Apache is killed: only its open requests fail', async () => {
    const { seen, event } = await underLoad(() => shell('pkill -9 apache2'), {
      id: 'web.service-recovered',
      about: 'Apache',
    });
    expect(event.kind).toBe('healed');
    // POSTs that a killed process had must not be repeated, and a page that was half sent is lost.
    expect(seen.failed, JSON.stringify(seen.kinds)).toBeLessThanOrEqual(20);
  });

  test('HAProxy is killed: requests are refused only until it runs again', async () => {
    const { seen } = await underLoad(() => shell('pkill -9 haproxy'), {
      id: 'balancer.service-recovered',
      about: 'HAProxy',
    });
    const other = Object.keys(seen.kinds).filter((kind) => !/refused|reset/.test(kind));
    expect(other).toEqual([]);
  });

  test('haproxy.cfg is edited: it is restored with an event, and almost no request fails', async () => {
    const { seen, event } = await underLoad(() => shell('echo garbage >> /etc/haproxy/haproxy.cfg'), {
      id: 'balancer.file-restored',
      about: '/haproxy.cfg',
    });
    expect(event).toMatchObject({ kind: 'drift', role: 'balancer' });
    expect(seen.failed, JSON.stringify(seen.kinds)).toBeLessThanOrEqual(mostCutByReload);
    expect(await b1.readFile('/etc/haproxy/haproxy.cfg')).not.toContain('garbage');
  });

  test('the virtual host is deleted: it is restored with an event, and almost no request fails', async () => {
    const site = '/etc/apache2/sites-enabled/muster-default.conf';
    const { seen, event } = await underLoad(() => shell(`rm ${site}`), {
      id: 'web.file-deleted-restored',
      about: site,
    });
    expect(event).toMatchObject({ kind: 'drift', role: 'web' });
    expect(seen.failed, JSON.stringify(seen.kinds)).toBeLessThanOrEqual(mostCutByReload);
  });

  test('a service that cannot start is tried again until it starts', async () => {
    const { php } = await readDebian({ read: (path) => b1.readFile(path) });
    const after = await newest();
    await shell(`chmod 000 /usr/sbin/php-fpm${php} && systemctl kill -s KILL php${php}-fpm`);
    await told(b1, after, { id: 'web.service-failed', about: 'PHP-FPM' }, healDeadlineMs);
    await shell(`chmod 755 /usr/sbin/php-fpm${php}`);
    await eventually('the page is served', serves, { deadlineMs: 120_000 });
  });

  test('a service that ends again and again: one event replaces the further ones', async () => {
    const after = await newest();
    const isTold = async (): Promise<boolean> => {
      await shell('pkill -9 apache2');
      const events = await eventsOf(b1);
      return events.some(({ sequence, id }) => sequence > after && id === 'web.service-keeps-ending');
    };
    await eventually('the series is reported', isTold, { deadlineMs: 120_000, everyMs: 500 });
    await eventually('the page is served', serves, { deadlineMs: 120_000 });
    await waitUntilHealthy(b1, healDeadlineMs);
  });

  test('the agent is killed, then stopped: no request fails', async () => {
    const load = startVisits();
    await shell('systemctl kill -s KILL muster');
    await eventually(
      'systemd has started the agent again',
      async () => (await waitUntilHealthy(b1, 1_000)) && true,
      {
        deadlineMs: healDeadlineMs,
      },
    );
    await shell('systemctl stop muster');
    const stopped = await b1.exec(['muster', 'status'], { reject: false });
    expect([stopped.exitCode, stopped.stderr]).toMatchObject([
      5,
      expect.stringContaining('systemctl start muster'),
    ]);
    await shell('systemctl start muster');
    await waitUntilHealthy(b1, healDeadlineMs);
    const seen = await load.stop();
    expect([seen.failed, seen.kinds]).toEqual([0, {}]);
  });

  test('after a power loss the machine serves again by itself', async () => {
    await b1.kill();
    await b1.start();
    await eventually('the page is served', serves, { deadlineMs: 60_000 });
    await waitUntilHealthy(b1, healDeadlineMs);
    const plan = await b1.exec(['muster', 'plan', '--json'], { reject: false });
    expect([plan.exitCode, JSON.parse(plan.stdout)]).toMatchObject([0, { steps: [] }]);
  });

  test('without systemd: Apache is started again after a kill, and services continue without the agent', async () => {
    const b2 = lab.machine('b2');
    await waitUntilHealthy(b2, healDeadlineMs);
    const after = (await eventsOf(b2)).at(-1)?.sequence ?? 0;
    await b2.exec(['pkill', '-9', 'apache2']);
    await told(b2, after, { id: 'service.ended', about: 'Apache' }, healDeadlineMs);
    const page = (): Promise<boolean> =>
      fetch(`http://${b2.address}/`, { signal: AbortSignal.timeout(scaled(1_000)) }).then(
        (answer) => answer.status === 200,
      );
    await eventually('the page is served', page, { deadlineMs: healDeadlineMs });
    const processes = async (): Promise<string> => (await b2.exec(['pgrep', '-o', 'haproxy'])).stdout;
    const haproxy = await processes();
    await b2.exec(['pkill', '-9', '-f', 'muster.mjs agent']);
    expect(await page()).toBe(true);
    await b2.exec(['muster', 'agent', '--detach']);
    await waitUntilHealthy(b2, healDeadlineMs);
    expect(await processes()).toBe(haproxy);
  });
});
