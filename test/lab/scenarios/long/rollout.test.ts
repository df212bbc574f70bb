import { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ApplicationReport, type ApplicationRow } from '../../../../coordinator/protocol/apps.ts';
import { scaled } from '../../core/pace.ts';
import { expectSuccess } from '../../harness/expect-success.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { pageOf } from '../../harness/readers.ts';
import { shopHost } from '../../harness/shop.ts';

const settleMs = 60_000;
const deployMs = 150_000;

const folder = '/root/shop';

interface Page {
  /** The text of the page. */
  readonly word: string;
  readonly takesMs?: number;
  readonly failsPercent?: number;
  readonly health?: number;
}

const pageText = ({ word, takesMs = 20, failsPercent = 0 }: Page): string => `<?php
header('Cache-Control: no-store');
usleep(${String(takesMs * 1_000)});
if (mt_rand(1, 100) <= ${String(failsPercent)}) throw new Exception('the cart is broken');
echo '${word}';
`;

describe('a new release', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];
  let url = '';

  beforeAll(async () => {
    lab = await openLab({ machines: 4 });
    nodes = await clusterOf(lab, 4, { limitTo: 'pages' });
    b1 = lab.machine('b1');
    url = `http://${b1.address}/`;
    await muster(b1, 'app', 'create', 'shop', '--domain', shopHost);
    await put({ word: 'one' });
    expectSuccess(await deploy());
  });

  afterAll(async () => lab.close());

  const put = async (page: Page): Promise<void> => {
    await b1.writeFile(`${folder}/muster.app.yml`, 'health: /up.php\n');
    await b1.writeFile(`${folder}/public/index.php`, pageText(page));
    const health = `<?php http_response_code(${String(page.health ?? 200)}); echo "up";\n`;
    await b1.writeFile(`${folder}/public/up.php`, health);
  };
  const deploy = async (...options: string[]): Promise<{ exitCode: number; stderr: string }> =>
    b1.exec(['muster', 'app', 'deploy', 'shop', folder, ...options], { reject: false, timeoutMs: deployMs });
  const shop = async (): Promise<ApplicationRow> => {
    const { stdout } = await muster(b1, 'app', 'show', 'shop', '--json');
    return ApplicationReport.parse(JSON.parse(stdout)).application;
  };
  const newest = async (): Promise<number> => {
    const { releases, failed } = await shop();
    return Math.max(
      ...[...releases.map(({ id }) => id), failed?.release ?? 'r0'].map((id) => Number(id.slice(1))),
    );
  };

  /** How many visitors got a release from each node. */
  const visitorsOf = async (release: string): Promise<number[]> =>
    Promise.all(
      nodes.map(async (node) => {
        const log = '/var/log/apache2/site-shop-rollout.log';
        const { stdout } = await node.exec(['grep', '-c', `^${release} `, log], { reject: false });
        return Number(stdout.trim());
      }),
    );

  /** Visitors without a session. On a slow host there are fewer. */
  const visit = (onIdleHost = 120): ReturnType<typeof startLoad> => {
    const requestsPerSecond = Math.round((onIdleHost * 1_000) / scaled(1_000));
    const load = startLoad({ url, host: shopHost, requestsPerSecond, timeoutMs: 20_000 });
    onTestFinished(() => load.abandon());
    return load;
  };

  /** Reads the page until it is stopped. Returns the time between the first and the last page with this word. */
  const watch = (word: string): (() => Promise<number>) => {
    const stop = new AbortController();
    const agent = new Agent();
    const seenMs: number[] = [];
    const reading = (async () => {
      while (!stop.signal.aborted) {
        if ((await pageOf(url, shopHost, agent).catch(() => '')) === word) seenMs.push(performance.now());
      }
    })();
    return async () => {
      stop.abort();
      await reading;
      agent.destroy();
      return (seenMs.at(-1) ?? 0) - (seenMs[0] ?? 0);
    };
  };

  test('that fails its health check reaches no visitor', async () => {
    const load = visit();
    await put({ word: 'sick', health: 500 });
    const { exitCode, stderr } = await deploy();
    const release = `r${String(await newest())}`;

    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('/up.php answers 500'),
    });
    expect(await visitorsOf(release)).toEqual([0, 0, 0, 0]);
    expect(await load.stop()).toMatchObject({ failed: 0 });
  });

  test.each([
    {
      what: 'answers 500 on 5 % of the requests',
      page: { word: 'broken', failsPercent: 5 },
      why: 'the cart is broken',
    },
    { what: 'is five times slower', page: { word: 'slow', takesMs: 100 }, why: 'took longer than' },
  ])('that $what reaches one node, and is reverted with the evidence', async ({ page, why }) => {
    const load = visit();
    const seen = watch(page.word);
    await put(page);
    // The revert comes as soon as there is evidence. In the default time, a slow host may have too few requests for it.
    const { exitCode, stderr } = await deploy('--canary', '1m');
    const lastedMs = await seen();
    const { current, nodes: after, failed } = await shop();
    printFigure(`a release that is ${page.word}: visitors got it for`, lastedMs);
    process.stderr.write(`      ${failed?.why ?? ''}\n`);

    expect({ exitCode, stderr }).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(why) });
    const visitors = await visitorsOf(failed?.release ?? '');
    expect(visitors.filter((count) => count > 0)).toHaveLength(1);
    await eventually(
      'all nodes serve the former release',
      async () => (await shop()).nodes.every(({ serves }) => serves === current),
      { deadlineMs: settleMs },
    );
    expect(after).toHaveLength(4);
    const { kinds } = await load.stop();
    expect(Object.keys(kinds).filter((kind) => !kind.includes('500'))).toEqual([]);
  });

  test('that is good and has 50 MB reaches all nodes without a failed request', async () => {
    await put({ word: 'two' });
    await b1.exec(['sh', '-c', `head -c 50000000 /dev/urandom >${folder}/public/film.bin`]);
    const load = visit(300);
    const begunMs = performance.now();
    const { exitCode, stderr } = await deploy();
    const tookMs = performance.now() - begunMs;
    const report = await load.stop();
    await b1.exec(['rm', `${folder}/public/film.bin`]);
    printFigure(`a deploy of 50 MB during ${String(report.sent)} requests took`, tookMs);

    expectSuccess({ exitCode, stderr });
    expect(report).toMatchObject({ failed: 0, kinds: {} });
  });

  test('changes only once for a visitor with a session', async () => {
    await put({ word: 'three' });
    const stop = new AbortController();
    const read = async (session: string): Promise<string[]> => {
      const agent = new Agent({ keepAlive: true });
      const words: string[] = [];
      while (!stop.signal.aborted) {
        const word = await pageOf(url, shopHost, agent, { cookie: `PHPSESSID=${session}` });
        if (words.at(-1) !== word) words.push(word);
        await pause(20);
      }
      agent.destroy();
      return words;
    };
    const reading = Promise.all(Array.from({ length: 12 }, (_, index) => read(`visitor${String(index)}`)));
    const { exitCode } = await deploy('--canary', '15s');
    stop.abort();

    expect(exitCode).toBe(0);
    expect(new Set((await reading).map((words) => words.join(' ')))).toEqual(new Set(['two three']));
  });

  test('of settings reaches one node first, and all others only if its pages work', async () => {
    await b1.writeFile(
      `${folder}/public/index.php`,
      "<?php header('Cache-Control: no-store'); echo strlen(str_repeat('x', 20_000_000 + rand(0, 1)));",
    );
    expectSuccess(await deploy('--canary', '0'));
    const load = visit(20);
    const set = (mib: number): ReturnType<LabMachine['exec']> =>
      b1.exec(['muster', 'settings', 'set', '-y', `web.memoryLimitMiB=${String(mib)}`, '--canary', '10s'], {
        reject: false,
        timeoutMs: deployMs,
      });
    const withErrors = async (): Promise<number> => {
      const grep = ['grep', '-q', 'Allowed memory size', '/var/log/apache2/site-shop-error.log'];
      const found = await Promise.all(nodes.map((node) => node.exec(grep, { reject: false })));
      return found.filter(({ exitCode }) => exitCode === 0).length;
    };

    const bad = await set(16);
    process.stderr.write(bad.stderr);
    expect(bad).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('Allowed memory size') });
    expect(await withErrors()).toBe(1);
    await load.stop();

    // An interrupt before the command offers it can leave the rollout running: see docs/benchmarks.md, "Deploys".
    const command = 'exec muster settings set -y web.memoryLimitMiB=48 --canary 1h 2>/root/said';
    const ended = b1.exec(['sh', '-c', command], { reject: false, timeoutMs: deployMs });
    const offersInterrupt = async (): Promise<boolean> =>
      (await b1.exec(['grep', '-qs', 'Ctrl-C', '/root/said'], { reject: false })).exitCode === 0;
    await eventually('the command offers Ctrl-C', offersInterrupt, { deadlineMs: settleMs });
    await b1.exec(['pkill', '--signal', 'INT', '--newest', '--full', 'settings set']);
    expect(await ended).toMatchObject({ exitCode: 130 });

    const later = visit(20);
    await eventually('all nodes get other settings', async () => (await set(64)).exitCode === 0, {
      deadlineMs: settleMs,
    });
    expect((await muster(b1, 'settings', 'show')).stdout).toContain('memoryLimitMiB: 64');
    expect(await later.stop()).toMatchObject({ failed: 0 });
  });

  test('stays on its first node while it is paused, and leaves it after an abort', async () => {
    const before = await shop();
    await put({ word: 'four' });
    const deploying = deploy('--canary', '1h');
    await eventually(
      'one node serves it',
      async () => (await shop()).next?.rollout?.servedSince !== undefined,
      { deadlineMs: deployMs },
    );
    await muster(b1, 'rollout', 'pause', 'shop');
    process.stderr.write((await muster(b1, 'rollout', 'status', 'shop')).stdout);
    const { nodes: meanwhile } = await shop();
    expect(meanwhile.filter(({ serves }) => serves !== before.current)).toHaveLength(1);

    await muster(b1, 'rollout', 'abort', 'shop');
    expect(await deploying).toMatchObject({ exitCode: 1 });
    await eventually(
      'all nodes serve the former release',
      async () => (await shop()).nodes.every(({ serves }) => serves === before.current),
      { deadlineMs: settleMs },
    );
  });
});
