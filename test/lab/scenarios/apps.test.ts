import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ApplicationReport, type ApplicationRow } from '../../../coordinator/protocol/apps.ts';
import { allHealthy, waitForStatus } from '../harness/agreement.ts';
import { expectSuccess } from '../harness/expect-success.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../harness/index.ts';
import { clusterOf } from '../harness/join.ts';
import { muster } from '../harness/operator.ts';
import { type Readings, startReaders } from '../harness/readers.ts';
import { endOfLongPage, putShop, shopHost } from '../harness/shop.ts';

/** Machines that boot at the same time on two cores, and start all their services. */
const settleMs = 120_000;
const deployMs = 150_000;

/** The folder from which the application is deployed. */
const folder = '/root/shop';

describe('applications', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    nodes = await clusterOf(lab, 3);
    b1 = lab.machine('b1');
  });

  afterAll(async () => lab.close());

  const shop = async (): Promise<ApplicationRow> => {
    const { stdout } = await muster(b1, 'app', 'show', 'shop', '--json');
    return ApplicationReport.parse(JSON.parse(stdout)).application;
  };
  const deploy = async (path = folder): Promise<{ exitCode: number; stderr: string }> =>
    b1.exec(['muster', 'app', 'deploy', 'shop', path], { reject: false, timeoutMs: deployMs });
  /** The answers of each node's own web server, without a balancer. */
  const answers = async (path = '/'): Promise<string[]> =>
    Promise.all(
      nodes.map(async (node) => {
        const url = `http://${node.address}:8081${path}`;
        const result = await node.exec(['curl', '-s', '-w', ' %{http_code}', '-H', `Host: ${shopHost}`, url]);
        return result.stdout.replace('\n', '').trim();
      }),
    );
  const read = (): ReturnType<typeof startReaders> => startReaders(`http://${b1.address}/`, shopHost);
  const page = (word: string): string => `${word}|${word}|${word} 200`;
  const clean = { failed: [], mixed: [] } satisfies Partial<Readings>;

  test('deploy makes every web node serve the application, and its worker runs on one node', async () => {
    await muster(b1, 'app', 'create', 'shop', '--domain', shopHost);
    await putShop(b1, folder, { word: 'one' });
    expectSuccess(await deploy());
    expect(await answers()).toEqual(nodes.map(() => page('one')));
    await eventually(
      'the worker runs on one node',
      async () => {
        const states = await Promise.all(
          nodes.map((node) =>
            node.exec(['systemctl', 'is-active', 'muster-app-shop.tick'], { reject: false }),
          ),
        );
        return states.filter(({ stdout }) => stdout.trim() === 'active').length === 1 ? true : undefined;
      },
      { deadlineMs: settleMs },
    );
  });

  test('no request fails and no page mixes two releases during a deploy, a second application and a rollback', async () => {
    const readers = read();
    await putShop(b1, folder, { word: 'two' });
    expectSuccess(await deploy());
    readers.reset();
    expect(await answers()).toEqual(nodes.map(() => page('two')));
    expect(await answers('/app-one.css')).toEqual(nodes.map(() => '.one{} 200'));

    await muster(b1, 'app', 'create', 'blog', '--domain', 'blog.example');
    await b1.writeFile('/root/blog/index.html', 'blog');
    await muster(b1, 'app', 'deploy', 'blog', '/root/blog');
    // All requests from before the switch have ended by now.
    expect(readers.readings()).toMatchObject({ ...clean, seen: ['two'] });

    await muster(b1, 'app', 'rollback', 'shop');
    readers.reset();
    expect(await answers()).toEqual(nodes.map(() => page('one')));
    expect(await answers('/app-two.css')).toEqual(nodes.map(() => '.two{} 200'));
    expect(await readers.stop()).toMatchObject(clean);
  });

  test('PHP loads a changed variable while a long request is open: it ends normally, and no other request waits for it', async () => {
    await muster(b1, 'app', 'env', 'set', 'shop', 'COLOUR=red');
    const allAnswer = (colour: string): Promise<true> =>
      eventually(
        `all nodes answer ${colour}`,
        async () =>
          (await answers('/colour.php')).every((one) => one === `${colour} 200`) ? true : undefined,
        { deadlineMs: settleMs },
      );
    await allAnswer('red');
    const long = answers('/long.php');
    const readers = read();
    await muster(b1, 'app', 'env', 'set', 'shop', 'COLOUR=blue');
    await allAnswer('blue');
    await Promise.all(nodes.map((node) => node.exec(['touch', endOfLongPage])));
    expect(await long).toEqual(nodes.map(() => 'red 200'));
    expect(await readers.stop()).toMatchObject(clean);
  });

  test('a release that fails or is invalid is refused and changes nothing', async () => {
    const before = await shop();
    await putShop(b1, folder, { word: 'sick', health: 500 });
    expect(await deploy()).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('/up.php answers 500'),
    });
    await putShop(b1, folder, { word: 'sick', command: 'php lib/nothing.php' });
    expect(await deploy()).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('ended with exit code 1'),
    });
    await putShop(b1, folder, { word: 'sick', more: 'nonsense: 1\n' });
    expect(await deploy()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('archive-refused') });
    await b1.exec([
      'sh',
      '-c',
      'mkdir -p /root/evil && ln -sf ../../etc /root/evil/etc && tar -C /root/evil -czf /root/evil.tgz .',
    ]);
    expect(await deploy('/root/evil.tgz')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('points outside'),
    });
    const { failed: _failed, ...after } = await shop();
    expect(after).toMatchObject({ current: before.current, releases: before.releases });
    expect(await answers()).toEqual(nodes.map(() => page('one')));
  });

  test('when agents are killed during a deploy, it completes or fails, and all nodes serve the same release', async () => {
    const readers = read();
    await putShop(b1, folder, { word: 'three' });
    const deploying = deploy();
    await eventually(
      'the deploy has started',
      async () => ((await shop()).next === undefined ? undefined : true),
      {
        deadlineMs: settleMs,
        everyMs: 50,
      },
    );
    await Promise.all(nodes.slice(1).map((node) => node.exec(['systemctl', 'kill', '-s', 'KILL', 'muster'])));
    const { exitCode } = await deploying;
    const word = exitCode === 0 ? 'three' : 'one';
    await eventually(
      'all nodes serve the same',
      async () => ((await answers()).every((one) => one === page(word)) ? true : undefined),
      { deadlineMs: settleMs },
    );
    expect(await readers.stop()).toMatchObject(clean);
  });

  test('a node that was off during a deploy serves only the new release when it is back', async () => {
    await waitForStatus(nodes, allHealthy(3), settleMs);
    const b3 = lab.machine('b3');
    await b3.kill();
    await eventually(
      'b3 is unreachable',
      async () => {
        const { stdout } = await muster(b1, 'node', 'show', 'b3', '--json');
        return /"verdict": "unreachable"/.test(stdout) ? true : undefined;
      },
      { deadlineMs: settleMs },
    );
    await putShop(b1, folder, { word: 'four' });
    expectSuccess(await deploy());
    const readers = read();
    await b3.start();
    await waitForStatus(nodes, allHealthy(3), settleMs);
    // The node may be ready before it has downloaded the release. Until then it is in no roster.
    const missing = 'shop is not available yet. 502';
    const seen = new Set<string>();
    await eventually(
      'all nodes serve the new release',
      async () => {
        const result = await answers();
        for (const one of result) seen.add(one);
        return result.every((one) => one === page('four')) ? true : undefined;
      },
      { deadlineMs: settleMs },
    );
    seen.delete(missing);
    expect([...seen]).toEqual([page('four')]);
    expect(await readers.stop()).toMatchObject({ ...clean, seen: ['four'] });
  });
});
