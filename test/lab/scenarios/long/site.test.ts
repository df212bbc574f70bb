import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type StatusCheck, waitForStatus } from '../../harness/agreement.ts';
import { startAuthority } from '../../harness/authority.ts';
import { openBrowser } from '../../harness/browser.ts';
import { install, statusOf, waitUntilHealthy } from '../../harness/cluster.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { joinAll } from '../../harness/join.ts';
import { startLedger } from '../../harness/ledger.ts';
import { startLoad } from '../../harness/load.ts';
import { muster, powerOn, trustHost } from '../../harness/operator.ts';
import { moveRoles, type Places, placedAs } from '../../harness/places.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { keepVisiting, openSessions, Session, waitForPool } from '../../harness/sessions.ts';
import { vip, visitsPerSecond } from '../../harness/visitors.ts';

/** Five machines copy databases and files from each other on two cores. */
const settleMs = 240_000;

/** The files are copied four times, one copy after the other. This has taken 27 minutes on a slow host. */
const growth = { timeout: 3_600_000 };

/** The time for validation, issue, and the update of the balancers. */
const certificateMs = 90_000;

/** Every visitor comes several times in this time. */
const visitsMs = 5_000;

/**
 * While no server accepts writes, waiting writers use more PHP workers than two web servers have. So other visitors
 * have to wait.
 */
const patienceMs = 60_000;

/** Enough to have some on each cache. */
const returning = 16;

/** Visitors who come for the first time when a machine has just lost power. */
const newVisitors = 20;

/** How long pages are requested while a machine is off. */
const calmMs = 10_000;

/** The final nodes of each role. */
const places = {
  balancer: ['b1', 'b2'],
  cache: ['b1', 'b2'],
  web: ['b3', 'b4', 'b5'],
  db: ['b3', 'b4', 'b5'],
  storage: ['b3', 'b4', 'b5'],
} as const satisfies Places;

const allReady =
  (count: number): StatusCheck =>
  (nodes) =>
    nodes.length === count &&
    nodes.every(({ verdict, roles: carried }) => {
      return verdict === 'alive' && carried.length > 0 && carried.every(({ state }) => state === 'ready');
    });

describe('a site that grows from one machine to five', () => {
  let lab: Lab;
  let nodes: readonly LabMachine[];
  let b1: LabMachine;
  let root: string;

  beforeAll(async () => {
    lab = await openLab({ machines: 6 });
    nodes = lab.machines.slice(0, 5);
    b1 = lab.machine('b1');
    await install(b1, ['--vip', vip]);
    await waitUntilHealthy(b1, settleMs);
  });

  afterEach(async () => powerOn(nodes));

  afterAll(async () => lab.close());

  test('an application on one machine works in a browser over HTTPS', async () => {
    const authority = await startAuthority(lab.machine('b6'), vip);
    await deploySample(b1);
    await muster(
      b1,
      'settings',
      'set',
      '--yes',
      'balancer.acme.agreed=true',
      `balancer.acme.directory=${authority.directory}`,
      `balancer.acme.authority=${authority.certificate}`,
      // The load below uses HTTP.
      'balancer.https=both',
    );
    await muster(b1, 'cert', 'request', '--domain', sampleHost);
    root = await authority.root();
    await using browser = await openBrowser({ hosts: { [sampleHost]: vip }, authorities: [root] });
    const page = await browser.page();
    // An attempt can fail after the server has answered. This page counts no visit.
    await eventually('the browser accepts the certificate', () => page.goto(`https://${sampleHost}/up`), {
      deadlineMs: certificateMs,
    });
    await page.goto(`https://${sampleHost}/`);
    expect(await page.title()).toBe('Guest book');
    const kept = await page.evaluate(async () => {
      const post = (path: string): Promise<number> =>
        fetch(path, { method: 'POST', body: 'from a browser' }).then(({ status }) => status);
      return [await post('/entries?name=hello'), await post('/uploads?name=photo')];
    });
    expect(kept).toEqual([201, 201]);
    await page.reload();
    // The session continues, the row exists, and the style sheet is applied.
    expect(await page.textContent('#visits')).toBe('2');
    expect(await page.textContent('li')).toBe('hello from a browser');
    expect(await page.evaluate('getComputedStyle(document.body).fontFamily')).not.toBe('"Times New Roman"');
  });

  test(
    'no request fails and no write is lost while the cluster grows to five and its roles move',
    growth,
    async () => {
      await trustHost(b1);
      const percent = (share: number): number => (visitsPerSecond() * share) / 100;
      const ledger = startLedger({
        address: vip,
        host: sampleHost,
        entriesPerSecond: percent(10),
        uploadsPerSecond: percent(1),
      });
      const common = { host: sampleHost, timeoutMs: 20_000 };
      const pages = startLoad({ ...common, url: `http://${vip}/`, requestsPerSecond: percent(15) });
      const files = startLoad({ ...common, url: `http://${vip}/style.css`, requestsPerSecond: percent(75) });
      await joinAll(b1, nodes.slice(1, 3));
      await joinAll(b1, nodes.slice(3));
      await waitForStatus(nodes, allReady(5), settleMs);
      await moveRoles(nodes, places, settleMs);
      const [written, ...read] = await Promise.all([ledger.stop(), pages.stop(), files.stop()]);
      const sent = read.map((report) => report.sent).join(' pages and ');
      process.stderr.write(`site: ${JSON.stringify(written)}, ${sent} files\n`);
      expect(await ledger.lost()).toEqual([]);
      expect(read.flatMap((report) => report.failures)).toEqual([]);
      expect(written.kinds).toEqual({});
    },
  );

  test.each([
    { name: 'b5', carries: 'with a web server, a replica and a copy of the files' },
    { name: 'b2', carries: 'with a balancer and a cache' },
    { name: 'b3', carries: 'with the primary of the database' },
    { name: 'b1', carries: 'with the VIP, a cache and the decisions' },
  ])('$name $carries loses power: pages, files and sessions on other nodes still work', async ({ name }) => {
    const victim = lab.machine(name);
    const other = name === 'b1' ? lab.machine('b2') : b1;
    const visitors = await returningVisitors(lab);
    const ledger = startLedger({
      address: vip,
      host: sampleHost,
      entriesPerSecond: 5,
      uploadsPerSecond: 1,
    });
    await victim.kill();
    const newcomersMs = await comeTwice(newVisitors);
    await eventually(
      'the other nodes report the loss',
      async () => (await statusOf(other)).nodes.some((node) => node.name === name && isGone(node.verdict)),
      { deadlineMs: settleMs },
    );
    await eventually('pages are served', pageIsThere, { deadlineMs: settleMs });
    const { risks, verdict } = await statusOf(other);
    const commands = risks.map(({ next }) => next).join('; ');
    process.stderr.write(`site: without ${name}: ${verdict.sentence} ${commands}\n`);
    const pages = startLoad({
      url: `http://${vip}/`,
      host: sampleHost,
      requestsPerSecond: 20,
      timeoutMs: 20_000,
    });
    await pause(calmMs);
    expect((await pages.stop()).failures).toEqual([]);
    const visitMs = await visitors.goOn();
    await victim.start();
    await waitForStatus(nodes, placedAs(places), settleMs);
    await visitors.stop();
    process.stderr.write(
      `site: ${name} was off: all visitors had another visit within ${visitMs} ms; ` +
        `${newVisitors} new visitors had their second visit ${newcomersMs} ms after the power loss\n`,
    );
    const written = await ledger.stop();
    process.stderr.write(`site: ${name} was off: ${JSON.stringify(written)}\n`);
    expect(await ledger.lost()).toEqual([]);
  });
});

const isGone = (verdict: string): boolean => verdict === 'unreachable' || verdict === 'dead';

/** Visitors who keep coming while a machine is off. */
interface ReturningVisitors {
  /** Waits until every visitor has come again. No session may be lost. Returns how long this took, in milliseconds. */
  goOn(): Promise<number>;
  /** Checks the same when the machine is back. */
  stop(): Promise<void>;
}

async function returningVisitors(lab: Lab): Promise<ReturningVisitors> {
  const webs = places.web.map((name) => lab.machine(name));
  await waitForPool(webs, places.cache.length, settleMs);
  const all = await openSessions(returning);
  const visits = keepVisiting(all);
  const goOn = async (): Promise<number> => {
    const begunMs = performance.now();
    await visits.again(patienceMs);
    expect(all.filter(({ lost }) => lost > 0)).toEqual([]);
    return Math.round(performance.now() - begunMs);
  };
  return {
    goOn,
    stop: async () => {
      await waitForPool(webs, places.cache.length, settleMs);
      await pause(visitsMs);
      await goOn();
      await visits.stop();
    },
  };
}

/** Whether the sample application's page is served through the VIP. */
async function pageIsThere(): Promise<boolean> {
  return (await hostedPage(vip, sampleHost)).status === 200;
}

/**
 * Lets new visitors come twice at the same time. Each session must count both visits. Returns how long this took, in
 * milliseconds.
 */
async function comeTwice(visitors: number): Promise<number> {
  const begunMs = performance.now();
  await Promise.all(
    Array.from({ length: visitors }, async () => {
      const session = new Session();
      await session.visit();
      await session.visit();
      expect([session.visits, session.lost]).toEqual([2, 0]);
    }),
  );
  return Math.round(performance.now() - begunMs);
}
