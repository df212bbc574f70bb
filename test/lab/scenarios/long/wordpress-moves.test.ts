import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type LabBrowser, openBrowser } from '../../harness/browser.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { primaryOn, switchOver } from '../../harness/primary.ts';
import { vip } from '../../harness/visitors.ts';
import { blogHost, certifyBlog, deployBlog, keepSaving, setUp, signIn } from '../../harness/wordpress.ts';

const settleMs = 180_000;
const moves = 20;

/** With this file, WordPress repeats writes that were refused. Here, it has only its own code. */
const patientDatabase = 'blog/wp-content/db.php';

describe('an unmodified WordPress, while the primary of its database is moved', () => {
  let lab: Lab;
  let nodes: readonly LabMachine[];
  let browser: LabBrowser | undefined;

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    nodes = await clusterOf(lab, 3, { vip });
  });

  afterAll(async () => {
    await browser?.[Symbol.asyncDispose]();
    await lab.close();
  });

  test(`the editor saves a post during ${moves} moves, and shows no error`, async () => {
    const b1 = lab.machine('b1');
    const authority = await certifyBlog(b1);
    await deployBlog(b1, [patientDatabase]);
    browser = await openBrowser({ hosts: { [blogHost]: vip }, authorities: [authority] });
    const page = await browser.page();
    await setUp(page, 'A blog that moves');
    await signIn(page);
    const failed: string[] = [];
    page.on('response', (response) => {
      if (response.status() >= 500) failed.push(`${response.status()} ${response.url()}`);
    });

    const saves = await keepSaving(page);
    for (let move = 0; move < moves; move += 1) {
      await waitForCopies(b1, settleMs);
      const primary = await primaryOn(b1);
      const at = nodes.findIndex(({ name }) => name === primary);
      await switchOver(b1, nodes[(at + 1) % nodes.length]?.name ?? '', settleMs);
    }
    const { count, title, errors, longestMs } = await saves.stop();
    process.stderr.write(`wordpress: ${count} saves, the slowest in ${longestMs} ms\n`);
    expect([errors, failed]).toEqual([[], []]);
    expect(count).toBeGreaterThan(moves);
    await page.goto(`https://${blogHost}/?p=1`);
    expect(await page.title()).toContain(title);
  });
});
