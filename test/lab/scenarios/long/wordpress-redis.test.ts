import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type LabBrowser, openBrowser } from '../../harness/browser.ts';
import { clientOf } from '../../harness/cluster.ts';
import { queryServer } from '../../harness/db-servers.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { securePage } from '../../harness/secure-page.ts';
import { vip } from '../../harness/visitors.ts';
import { waitForVoters } from '../../harness/voters.ts';
import { blogHost, certifyBlog, deployBlog, deployObjectCache, setUp } from '../../harness/wordpress.ts';

const settleMs = 180_000;

/** Debian has no package of the plugin, and the lab reaches only Debian's mirror. */
const plugin = process.env['MUSTER_LAB_REDIS_CACHE'] ?? '';

describe.skipIf(plugin === '')('WordPress with redis-cache, from the folder MUSTER_LAB_REDIS_CACHE', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];
  let authority: string;
  let browser: LabBrowser | undefined;

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    nodes = await clusterOf(lab, 3, { vip });
    b1 = lab.machine('b1');
    await waitForVoters(nodes, settleMs);
    authority = await certifyBlog(b1);
    await deployBlog(b1);
    browser = await openBrowser({ hosts: { [blogHost]: vip }, authorities: [authority] });
    await setUp(await browser.page(), 'First title');
    await deployObjectCache(b1, plugin);
  });

  afterAll(async () => {
    await browser?.[Symbol.asyncDispose]();
    await lab.close();
  });

  const home = async (): Promise<string> => (await securePage(vip, blogHost, authority, '/')).text;

  test('all web nodes use the same object cache', async () => {
    expect(await home()).toContain('First title');
    await queryServer(
      b1,
      "UPDATE blog.wp_options SET option_value = 'Second title' WHERE option_name = 'blogname'",
    );
    for (const node of nodes) {
      const headers = ['-H', `Host: ${blogHost}`, '-H', 'X-Forwarded-Proto: https'];
      const { stdout } = await node.exec(['curl', '--fail', ...headers, `http://${node.address}:8081/`]);
      expect(stdout).toContain('First title');
    }
  });

  test('the node with Redis loses power: pages come from the database, and fill a new Redis', async () => {
    const redisOn = async (node: LabMachine): Promise<string> =>
      (await (await clientOf(node)).applications.show('blog')).application.redis ?? '';
    const lost = lab.machine(await redisOn(b1));
    await lost.kill();
    const survivor = lab.machine(lost === b1 ? 'b2' : 'b1');
    const isNew = async (): Promise<boolean> => (await home()).includes('Second title');
    await eventually('the page has the title of the database', isNew, { deadlineMs: settleMs });
    const keys = `require 'wp-load.php'; echo $wp_object_cache->redis_instance()->dbSize();`;
    await eventually(
      'the new Redis has keys',
      async () => {
        await home();
        const { stdout } = await survivor.exec(['muster', 'app', 'run', 'blog', '--', 'php', '-r', keys]);
        return Number(stdout) > 0;
      },
      { deadlineMs: settleMs },
    );
  });
});
