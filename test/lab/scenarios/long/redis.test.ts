import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster, powerOn } from '../../harness/operator.ts';
import { moveRoles, releaseRoles } from '../../harness/places.ts';
import { takePort } from '../../harness/port-thief.ts';

const settleMs = 180_000;
const deployMs = 150_000;

/** Uses Redis as frameworks do: only by the variables of muster. `?port=` connects to another Redis, without a password. */
const page = `<?php
header('Cache-Control: no-store');
try {
    $redis = new Redis();
    $redis->connect(getenv('REDIS_HOST'), (int) ($_GET['port'] ?? getenv('REDIS_PORT')), 2.0);
    if (!isset($_GET['port'])) $redis->auth(getenv('REDIS_PASSWORD'));
    if (isset($_GET['set'])) $redis->set('colour', $_GET['set']);
    echo $redis->get('colour') ?: 'empty';
} catch (RedisException $error) {
    http_response_code(503);
    echo $error->getMessage();
}`;

describe('the Redis of an application', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];

  beforeAll(async () => {
    lab = await openLab({ machines: 2 });
    nodes = await clusterOf(lab, 2, { limitTo: 'pages' });
    b1 = lab.machine('b1');
    for (const name of ['shop', 'thief']) {
      await muster(b1, 'app', 'create', name, '--domain', `${name}.example`);
      await deploy(name, 'redis: true');
    }
  });

  afterAll(async () => lab.close());

  const deploy = async (name: string, manifest: string, code = page): Promise<void> => {
    await b1.writeFile(`/root/${name}/index.php`, code);
    await b1.writeFile(`/root/${name}/muster.app.yml`, manifest);
    await b1.exec(['muster', 'app', 'deploy', name, `/root/${name}`], { timeoutMs: deployMs });
  };

  /** The answer of the application on one node. */
  const ask = async (node: LabMachine, name: string, query = ''): Promise<string> => {
    const curl = ['curl', '-s', '-H', `Host: ${name}.example`, `http://${node.address}:8081/${query}`];
    return (await node.exec(curl)).stdout;
  };

  /** The name of the node that runs the Redis of `shop`. */
  const holder = async (): Promise<string | undefined> => {
    const { stdout } = await muster(b1, 'app', 'show', 'shop', '--json');
    return (JSON.parse(stdout) as { application: { redis?: string } }).application.redis;
  };

  test('is the same on all nodes', async () => {
    for (const [index, node] of nodes.entries()) {
      await ask(node, 'shop', `?set=colour${String(index)}`);
      const answers = await Promise.all(nodes.map((one) => ask(one, 'shop')));
      expect(answers).toEqual(nodes.map(() => `colour${String(index)}`));
    }
  });

  test('is closed to other applications', async () => {
    const { stdout } = await muster(b1, 'app', 'run', 'shop', '--', 'printenv', 'REDIS_PORT');
    for (const node of nodes) {
      expect(await ask(node, 'thief')).toBe('empty');
      expect(await ask(node, 'thief', `?port=${stdout.trim()}`)).toBe('Connection refused');
      // The firewall lets the owner through, so this shows that Redis also needs the password.
      expect(await ask(node, 'shop', `?port=${stdout.trim()}`)).toContain('NOAUTH');
    }
  });

  test('gives no password to another application that has taken its port', async () => {
    const name = await holder();
    const node = nodes.find((one) => one.name === name) ?? b1;
    const port = (await muster(b1, 'app', 'run', 'shop', '--', 'printenv', 'REDIS_PORT')).stdout.trim();
    const address = `${node.address}:${port}`;
    const thief = await takePort(node, 'app-thief', { service: 'muster-redis-shop', address });
    for (let count = 0; count < 5; count += 1) expect(await ask(node, 'shop')).not.toBe('empty');
    expect(await thief.end()).toBe('');
    await eventually(
      'shop reaches its Redis again',
      async () => ((await ask(node, 'shop')) === 'empty' ? true : undefined),
      { deadlineMs: settleMs },
    );
  });

  test('comes back empty on another node when its node loses power', async () => {
    // b1 alone decides in a cluster of two nodes, so it must not fail.
    const places = { web: ['b2'] };
    await moveRoles(nodes, places, settleMs);
    await eventually('b2 has the Redis', async () => ((await holder()) === 'b2' ? true : undefined), {
      deadlineMs: settleMs,
    });
    await releaseRoles(nodes, places);
    await muster(b1, 'role', 'set', 'b1', 'web');
    await eventually(
      'b1 reaches it',
      async () => ((await ask(b1, 'shop', '?set=red')) === 'red' ? true : undefined),
      { deadlineMs: settleMs },
    );
    await lab.machine('b2').kill();
    await eventually(
      'b1 has an empty one',
      async () => {
        const { status, text } = await hostedPage(b1.address, 'shop.example');
        return status === 200 && text === 'empty' ? true : undefined;
      },
      { deadlineMs: settleMs },
    );
    expect(await holder()).toBe('b1');
    await powerOn(nodes);
  });

  test('ends when the application does not ask for it any more', async () => {
    await deploy('shop', 'redis: false', '<?php echo getenv("REDIS_HOST") ?: "none";');
    expect(await Promise.all(nodes.map((node) => ask(node, 'shop')))).toEqual(['none', 'none']);
    await eventually(
      'no node runs it',
      async () => {
        const states = await Promise.all(
          nodes.map((node) => node.exec(['systemctl', 'is-active', 'muster-redis-shop'], { reject: false })),
        );
        return states.some(({ stdout }) => stdout.trim() === 'active') ? undefined : true;
      },
      { deadlineMs: settleMs },
    );
  });
});
