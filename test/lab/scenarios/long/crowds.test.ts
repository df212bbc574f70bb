import { afterAll, beforeAll, expect, test } from 'vitest';
import { scaled } from '../../core/pace.ts';
import { cachesOn } from '../../harness/haproxy.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { moveRoles } from '../../harness/places.ts';
import { waitForVoters } from '../../harness/voters.ts';

const settleMs = 180_000;
const host = 'news.example';
const caches = 3;

/** Enough, so that chance changes the share of the moved ones by less than 0.05. */
const paths = Array.from({ length: 1_000 }, (_, index) => `/?page=${index}`);

/** Each run gives another text, so a page that was fetched again differs. */
const page = `<?php
header('Cache-Control: public, max-age=3600');
if (isset($_GET['slow'])) sleep(1);
echo hrtime(true);`;

let lab: Lab;
let b1: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  const nodes = await clusterOf(lab, 3);
  b1 = lab.machine('b1');
  await waitForVoters(nodes, settleMs);
  await moveRoles(nodes, { balancer: ['b1'], web: ['b1'], cache: ['b1', 'b2'] }, settleMs);
  await b1.writeFile('/root/news/index.php', page);
  await muster(b1, 'app', 'create', 'news', '--domain', host);
  await b1.exec(['muster', 'app', 'deploy', 'news', '/root/news'], { timeoutMs: settleMs });
});

afterAll(async () => lab.close());

/** One after the other: under load, a balancer gives some requests to a second cache. */
async function readAll(): Promise<string[]> {
  const texts: string[] = [];
  for (const path of paths) texts.push((await hostedPage(b1.address, host, path)).text);
  return texts;
}

/** Changes the caches under load. Returns the share of the pages that had to be fetched again. */
async function movedBy(what: string, change: () => Promise<unknown>): Promise<number> {
  const before = await readAll();
  const requestsPerSecond = Math.round((500 * 1_000) / scaled(1_000));
  const load = startLoad({ url: `http://${b1.address}/?load`, host, requestsPerSecond, timeoutMs: 30_000 });
  await change();
  const { sent, kinds } = await load.stop();
  const moved = (await readAll()).filter((text, index) => text !== before[index]).length / paths.length;
  process.stderr.write(
    `      ${what}: ${moved} of the pages moved; ${sent} requests at ${requestsPerSecond} a second\n`,
  );
  expect(kinds).toEqual({});
  return moved;
}

/** Waits until the balancer uses this many caches. */
const untilUsed = (count: number): Promise<unknown> =>
  eventually(`b1 uses ${count} caches`, async () => (await cachesOn(b1)).length === count, {
    deadlineMs: settleMs,
  });

test('a new cache takes only its share of the pages', async () => {
  const added = (): Promise<unknown> =>
    muster(b1, 'role', 'set', 'b3', 'cache').then(() => untilUsed(caches));
  expect(await movedBy('a cache added', added)).toBeLessThan(1.3 / caches);
});

test('a thousand clients ask for a new page that takes a second: it runs at most once for each cache', async () => {
  const answers = await Promise.all(paths.map(() => hostedPage(b1.address, host, '/?slow')));
  expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]));
  expect(new Set(answers.map(({ text }) => text)).size).toBeLessThanOrEqual(caches);
});

test('a cache loses power: only its share of the pages is fetched again', async () => {
  const killed = (): Promise<unknown> =>
    lab
      .machine('b3')
      .kill()
      .then(() => untilUsed(caches - 1));
  expect(await movedBy('a cache without power', killed)).toBeLessThan(1.3 / caches);
});
