import { expect, test } from 'vitest';
import { FIRST_VIP as vip } from '../../core/address.ts';
import { cachesOn } from '../../harness/haproxy.ts';
import { type HostedPage, hostedPage } from '../../harness/hosted-page.ts';
import { eventually, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { moveRoles } from '../../harness/places.ts';

const settleMs = 180_000;
const patient = { deadlineMs: settleMs, everyMs: 500 };
const host = 'news.example';

/** Each run gives another text. */
const page = `<?php
header('Cache-Control: public, max-age=1');
if (isset($_SERVER['HTTP_X_SLOW'])) sleep(50);
echo hrtime(true);`;

test('a balancer loses power while a cache updates a page through it: visitors get a new page', async () => {
  await using lab = await openLab({ machines: 2 });
  const nodes = await clusterOf(lab, 2, { vip });
  const [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
  await moveRoles(nodes, { balancer: ['b1', 'b2'], cache: ['b1'] }, settleMs);
  for (const node of nodes)
    await eventually(`${node.name} uses one cache`, async () => (await cachesOn(node)).length === 1, patient);
  await b1.writeFile('/root/news/index.php', page);
  await muster(b1, 'app', 'create', 'news', '--domain', host);
  await b1.exec(['muster', 'app', 'deploy', 'news', '/root/news'], { timeoutMs: settleMs });
  const old = await hostedPage(b1.address, host);

  // One of two visitors waits for the update. The other gets the old page.
  const visit = (): Promise<HostedPage> => hostedPage(b2.address, host, '/', { 'x-slow': '1' });
  const isUpdating = async (): Promise<boolean> =>
    (await Promise.race([visit(), visit()])).headers['x-cache'] === 'UPDATING';
  await eventually('the cache updates the page through b2', isUpdating, patient);
  await b2.kill();
  const killedMs = performance.now();

  const isUpdated = async (): Promise<boolean> => {
    const { status, headers, text } = await hostedPage(b1.address, host);
    expect([status, headers['x-cache']]).toEqual([200, 'EXPIRED']);
    return text !== old.text;
  };
  await eventually('the cache has a new page', isUpdated, patient);
  process.stderr.write(`      a new page after ${Math.round((performance.now() - killedMs) / 1_000)} s\n`);
});
