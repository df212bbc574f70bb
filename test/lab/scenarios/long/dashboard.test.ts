import axe from 'axe-core';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { scaled } from '../../core/pace.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { type AlertHook, openAlertHook } from '../../harness/alert-hook.ts';
import { type LabBrowser, openBrowser } from '../../harness/browser.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { onlyDrained } from '../../harness/operator.ts';
import { primaryOn } from '../../harness/primary.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';
import { waitForVoters } from '../../harness/voters.ts';

const settleMs = 240_000;
const mostBytes = 100_000;

let lab: Lab;
let nodes: readonly LabMachine[];
/** The node with the dashboard. */
let own: LabMachine;
let browser: LabBrowser | undefined;
let page: Page;
let hook: AlertHook;
let load: ReturnType<typeof startLoad> | undefined;

beforeAll(async () => {
  lab = await openLab({ machines: 5 });
  nodes = await clusterOf(lab, 5, { vip });
  await waitForVoters(nodes, settleMs);
  own = lab.machine('b5');
  await deploySample(lab.machine('b1'));
  hook = await openAlertHook(own);
  load = startLoad({ url: `http://${vip}/`, host: sampleHost, requestsPerSecond: 3 });

  await own.exec(['systemd-run', '--property=StandardOutput=file:/root/link', 'muster', 'dashboard']);
  // In place of the tunnel of ssh.
  const tunnel = ['--listen', `${own.address}:7780`, '/lib/systemd/systemd-socket-proxyd', '127.0.0.1:7780'];
  await own.exec(['systemd-run', 'systemd-socket-activate', ...tunnel]);
  browser = await openBrowser({ hosts: { '127.0.0.1': own.address } });
  page = await browser.page();
  page.setDefaultTimeout(scaled(settleMs));
});

afterAll(async () => {
  await load?.abandon();
  await browser?.[Symbol.asyncDispose]();
  await hook?.[Symbol.asyncDispose]();
  await lab.close();
});

const section = (name: string): Locator =>
  page.locator('section').filter({ has: page.getByRole('heading', { name, exact: true }) });

/** Clicks a button, reads the effect and the command, and confirms. */
async function act(button: string | RegExp, command: string): Promise<void> {
  await page.getByRole('button', { name: button }).click();
  const dialog = page.getByRole('dialog');
  await dialog.locator('button.main:enabled').waitFor();
  expect(await dialog.locator('code').innerText()).toBe(`muster ${command}`);
  expect(await dialog.locator('.effect').innerText()).toMatch(/\w+ \w+/);
  await dialog.locator('button.main').click();
  const output = dialog.locator('pre.done, pre.failed');
  expect(await output.getAttribute('class'), await output.innerText()).toBe('done');
  await dialog.getByRole('button', { name: 'Close' }).click();
}

async function expectAccessible(): Promise<void> {
  await page.evaluate(axe.source);
  const violations = await page.evaluate<string[]>(
    'axe.run().then(({ violations }) => violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`))',
  );
  expect(violations).toEqual([]);
}

test('the link opens a small page with every view', async () => {
  const link = await eventually(
    'the command prints a link',
    async () => /http:\S+/.exec(await own.readFile('/root/link'))?.[0],
    { deadlineMs: settleMs },
  );
  await page.goto(link);
  await page.getByRole('heading', { name: 'OK: 5 nodes serve web pages.' }).waitFor();
  const bytes = await page.evaluate<number>(
    'performance.getEntries().reduce((sum, { transferSize = 0 }) => sum + transferSize, 0)',
  );
  process.stderr.write(`      the first load has ${String(bytes)} bytes\n`);
  expect(bytes).toBeLessThan(mostBytes);

  await page.getByRole('img', { name: `${vip}: b1.` }).waitFor();
  await section('Nodes').getByText('GiB free').nth(4).waitFor();
  await section('Applications').getByText(sampleHost).first().waitFor();
  await section('Databases').getByText('Sizes: shop').waitFor();
  await section('Backups').waitFor();
  await page.getByRole('definition').getByText('Replicas: 2 of 2').waitFor();
  await page.getByRole('complementary', { name: 'Events' }).getByRole('listitem').first().waitFor();
  for (const range of ['Day', '30 days', 'Hour']) {
    await page.getByRole('radio', { name: range, exact: true }).check();
    await page.getByRole('img', { name: /^Load/ }).locator('canvas').waitFor();
  }
  await expectAccessible();
});

test('a node is drained, and gets work again', async () => {
  await act(/^Drain b4/, 'node drain b4');
  await waitForStatus(nodes, onlyDrained('b4'), settleMs);
  await act(/^Undrain b4/, 'node undrain b4');
  await waitForStatus(nodes, (all) => onlyDrained()(all) && allHealthy(5)(all), settleMs);
});

test('the primary moves', async () => {
  const button = await page
    .getByRole('button', { name: /^Make b\d primary/ })
    .first()
    .textContent();
  const [name = ''] = /b\d/.exec(button ?? '') ?? [];
  await act(`Make ${name} primary`, `db switchover ${name}`);
  expect(await primaryOn(own)).toBe(name);
});

test('a rollout is paused, resumed and aborted, a release is taken back, and the caches are purged', async () => {
  const b1 = lab.machine('b1');
  const deploy = async (version: string, canary: string): Promise<number> => {
    await b1.writeFile('/root/sample/public/version.txt', version);
    const words = ['muster', 'app', 'deploy', 'shop', '/root/sample', '--canary', canary];
    return (await b1.exec(words, { reject: false })).exitCode;
  };
  expect(await deploy('two', '0')).toBe(0);
  const deploying = deploy('three', '1h');
  await section('Applications')
    .getByText(/with r3: \d+ requests/)
    .waitFor();
  await act(/^Pause r3/, 'rollout pause shop');
  await act(/^Resume r3/, 'rollout resume shop');
  await act(/^Abort r3/, 'rollout abort shop');
  expect(await deploying).toBe(1);
  await act(/^Return shop to r1/, 'app rollback shop r1');
  await page.getByRole('button', { name: /^Return shop to r2/ }).waitFor();
  await act(/^Purge cache/, `cache purge --prefix ${sampleHost}`);
});

test('an application is stopped and started', async () => {
  await act(/^Stop shop/, 'app stop shop');
  await act(/^Start shop/, 'app start shop');
});

test('a backup is made and checked', async () => {
  await act(/^Back up now/, 'backup now');
  await act(/^Check the last backup/, 'backup verify');
});

test('a machine loses power: the page shows it, and who takes over', async () => {
  await waitForStatus(nodes, allHealthy(5), settleMs);
  const shown = page.evaluate<number>(`new Promise((resolve) => {
    const look = () => /b1 is /.test(document.querySelector('h1').textContent) && resolve(Date.now());
    new MutationObserver(look).observe(document.body, { subtree: true, childList: true, characterData: true });
  })`);
  const killedAt = Date.now();
  await lab.machine('b1').kill();
  printFigure('the lab has switched the machine off after', Date.now() - killedAt);
  printFigure('the page names the machine after', (await shown) - killedAt);
  await page.getByRole('img', { name: new RegExp(`${vip}: b[2-5]\\.`) }).waitFor();
  await hook.until(/b1 is (unreachable|dead)/, settleMs);
});

test('three of five machines are off: the page says so first, and an alert is sent', async () => {
  const killedMs = performance.now();
  await Promise.all(['b2', 'b3'].map((name) => lab.machine(name).kill()));
  await page.getByRole('heading', { level: 1, name: /^\w+: .*3 of 5 nodes do not answer/ }).waitFor();
  const { atMs } = await hook.until(/b3 is unreachable/, settleMs);
  printFigure('the alert came after', atMs - killedMs);
  process.stderr.write(`      ${await page.getByRole('heading', { level: 1 }).innerText()}\n`);
  await expectAccessible();
  expect(hook.alerts.filter(({ sentence }) => sentence.includes('b3 is unreachable'))).toHaveLength(1);
});
