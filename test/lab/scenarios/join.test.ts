import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TokenReport } from '../../../coordinator/protocol/cluster.ts';
import { allHealthy, waitForStatus } from '../harness/agreement.ts';
import { mastersOf } from '../harness/arp.ts';
import { type ArpWatch, openArpWatch } from '../harness/arp-watch.ts';
import { install, statusOf } from '../harness/cluster.ts';
import { printFigure } from '../harness/figure.ts';
import { withOtherPin } from '../harness/forged.ts';
import { processOf, recordRosters, waitForRosters } from '../harness/haproxy.ts';
import { type HolderWatch, watchHolders } from '../harness/holders.ts';
import { restoreIdentity, saveIdentity } from '../harness/identity-backup.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../harness/index.ts';
import { join, joinAll, lineFor, runLine, tokenOn } from '../harness/join.ts';
import { withLastEvents } from '../harness/last-events.ts';
import {
  balancersAndOthers,
  limitToPages,
  muster,
  nodesSeenBy,
  onlyDrained,
  trustHost,
  waitForHolder,
} from '../harness/operator.ts';
import { openProbe, pageArrives } from '../harness/probe.ts';
import { recordTraffic } from '../harness/record-traffic.ts';
import { strangerHere, strangerOn } from '../harness/stranger.ts';
import { putSlowPage, startVisitors, vip } from '../harness/visitors.ts';

/** A machine that boots beside others on two cores, and starts all its services. */
const settleMs = 90_000;

/** After a power loss of all machines: the time from the start of the last one to a page. */
const servingMs = 60_000;

/** How long all agents are stopped. The long test stops them for a minute. */
const awayMs = 10_000;

/** The load continues this long, to count late failures. */
const calmMs = 4_000;

const gossipPort = 7700;
/** All ports that muster uses for any role, and those that attackers try first. */
const scannedPorts = [22, 80, 443, 3306, 7700, 7701, 7702, 7703, 8080, 8081, 11211];

const page = `http://${vip}/`;

describe('a cluster that grows, loses machines and is attacked', () => {
  let lab: Lab;
  let arp: ArpWatch;
  let holders: HolderWatch;
  let b1: LabMachine;
  let b4: LabMachine;
  let three: readonly LabMachine[];
  /** Valid for one join. */
  let single: TokenReport;
  /** Valid for one minute. */
  let brief: TokenReport;

  beforeAll(async () => {
    lab = await openLab({ machines: 4, bare: true });
    [b1, b4] = [lab.machine('b1'), lab.machine('b4')];
    three = lab.machines.slice(0, 3);
    arp = await openArpWatch(vip);
    holders = watchHolders(lab.machines, vip);
    await withLastEvents(() => install(b1, ['--vip', vip]));
    await limitToPages(b1);
    await trustHost(b1);
    brief = await tokenOn(b1, { minutes: 1 });
  });

  afterAll(async () => lab.close());

  const untilHealthy = (): Promise<unknown> => waitForStatus(three, allHealthy(3), settleMs);
  const untilPageServed = (): Promise<unknown> =>
    eventually('the page is served', () => pageArrives(page), { deadlineMs: settleMs });

  test('two machines join with one line, and all three serve pages behind one address', async () => {
    await joinAll(b1, three.slice(1));
    const { balancers } = await balancersAndOthers(three, settleMs);
    await waitForRosters(balancers, three, settleMs);
    await waitForHolder(balancers, settleMs);
    for (const machine of three) await putSlowPage(machine);
    expect(await pageArrives(page)).toBe(true);
  });

  test('the installer accepts the services of a running cluster, so that it can repair and upgrade', async () => {
    for (const machine of three) {
      const checked = await machine.exec(['/opt/muster/current/install.sh', '--check'], { reject: false });
      expect(checked.exitCode, checked.stdout + checked.stderr).toBe(0);
    }
  });

  test('no request fails and HAProxy is not reloaded while a machine joins, one is drained and undrained, and one is removed', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const livesBefore = await Promise.all(balancers.map(processOf));
    const load = startVisitors();
    single = await tokenOn(b1, { uses: 1 });
    await Promise.all([join(b4, single), putSlowPage(b4)]);
    await waitForStatus(lab.machines, allHealthy(4), settleMs);
    await waitForRosters(balancers, lab.machines, settleMs);

    const web = others[0] ?? b4;
    await muster(b1, 'node', 'drain', web.name);
    await waitForStatus(lab.machines, onlyDrained(web.name), settleMs);
    await waitForRosters(
      balancers,
      lab.machines.filter((one) => one !== web),
      settleMs,
    );
    await muster(b1, 'node', 'undrain', web.name);
    await waitForRosters(balancers, lab.machines, settleMs);

    await saveIdentity(b4);
    await muster(b1, 'node', 'rm', b4.name, '--yes');
    await untilHealthy();
    await waitForRosters(balancers, three, settleMs);
    await pause(calmMs);
    const seen = await load.stop();
    const lives = await Promise.all(balancers.map(processOf));
    expect({ failures: seen.failures, lives }).toEqual({ failures: [], lives: livesBefore });
  });

  test('the machine with the address is drained: the address moves, and at most open requests fail', async () => {
    const holder = await waitForHolder(three, settleMs);
    const load = startVisitors();
    await muster(holder, 'node', 'drain', holder.name);
    const next = await waitForHolder(
      three.filter((one) => one !== holder),
      settleMs,
    );
    await pause(calmMs);
    const { failures } = await load.stop();
    await muster(holder, 'node', 'undrain', holder.name);
    await untilHealthy();
    expect(await waitForHolder(three, settleMs)).toBe(next);
    const lastStart = Math.max(...failures.map(({ atMs }) => atMs));
    const firstEnd = Math.min(...failures.map(({ atMs, tookMs }) => atMs + tookMs));
    // Then there was a moment when all of them were open: when the address moved.
    expect(lastStart, JSON.stringify(failures)).toBeLessThanOrEqual(firstEnd);
  });

  test('a web machine loses power: only its open POSTs fail, and it serves again by itself', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const web = others[0] ?? b1;
    const load = startVisitors();
    const killedMs = performance.now();
    await web.kill();
    await waitForRosters(balancers, balancers, settleMs);
    printFigure('a web machine lost power: removed from every roster after', performance.now() - killedMs);
    const outAt = Date.now();
    await web.start();
    await untilHealthy();
    await waitForRosters(balancers, three, settleMs);
    await pause(calmMs);
    const seen = await load.stop();
    const out = outAt - seen.startedAt;
    expect(seen.failures.filter(({ post, atMs }) => !post || atMs > out)).toEqual([]);
  });

  test('the machine with the address loses power: another one takes over', async () => {
    const holder = await waitForHolder(three, settleMs);
    const probe = openProbe(page);
    await holder.kill();
    const next = await waitForHolder(three, settleMs);
    await untilPageServed();
    printFigure('the holder of the VIP lost power: longest time without a page', await probe.stop());
    await holder.start();
    await untilHealthy();
    expect(await waitForHolder(three, settleMs)).toBe(next);
  });

  test('HAProxy is killed on the machine with the address: the page is served again', async () => {
    await arp.waitUntilReturnAllowed();
    const holder = await waitForHolder(three, settleMs);
    const probe = openProbe(page);
    await holder.exec(['pkill', '-9', 'haproxy']);
    await untilPageServed();
    printFigure('HAProxy killed on the holder of the VIP: longest time without a page', await probe.stop());
    await untilHealthy();
  });

  test('no request fails and no roster changes while agents are killed one by one and then all are stopped', async () => {
    const { balancers } = await balancersAndOthers(three, settleMs);
    await waitForRosters(balancers, three, settleMs);
    const load = startVisitors();
    const rosters = recordRosters(balancers);
    for (const machine of three) {
      await machine.exec(['systemctl', 'kill', '--signal=KILL', 'muster']);
      await pause(calmMs);
    }
    await Promise.all(three.map((machine) => machine.exec(['systemctl', 'stop', 'muster'])));
    await pause(awayMs);
    await Promise.all(three.map((machine) => machine.exec(['systemctl', 'start', 'muster'])));
    await untilHealthy();
    const seen = await load.stop();
    expect(seen.failures).toEqual([]);
    const whole3 = three.map(({ address }) => address).join(' ');
    const { rosters: had, idle } = await rosters.stop();
    expect(had, idle.join('\n')).toEqual(balancers.map(({ name }) => `${name}: ${whole3}`));
  });

  test('all machines lose power and start in another order: they serve again within a minute', async () => {
    await Promise.all(three.map((machine) => machine.kill()));
    for (const machine of three.toReversed()) await machine.start();
    await eventually('the page is served', () => pageArrives(page), {
      deadlineMs: servingMs,
    });
    await untilHealthy();
  });

  test('a removed machine starts with its old keys: it reports that it was removed, and the cluster does not change', async () => {
    await restoreIdentity(b4);
    try {
      await eventually(
        'b4 reports that it was removed',
        async () => {
          const { stdout, stderr } = await b4.exec(['muster', 'status'], { reject: false });
          if (/removed/.test(stdout + stderr)) return true;
          throw new Error(stdout + stderr);
        },
        { deadlineMs: settleMs },
      );
      await untilHealthy();
    } finally {
      await b4.exec(['muster', 'uninstall', '--yes', '--purge-data']);
    }
  });

  const refusals = {
    expired: { lines: () => brief.lines, says: /good until|expired/ },
    'used up': { lines: () => single.lines, says: /used up/ },
    revoked: { lines: revokedLines, says: /revoked/ },
  };
  test.each(Object.entries(refusals))(
    'a join with a token that is %s fails with the reason and changes nothing',
    async (_what, { lines, says }) => {
      const line = await lineFor(b4, await lines());
      const result = await runLine(b4, line);
      expect(result.exitCode).not.toBe(0);
      expect(result.stdout + result.stderr).toMatch(says);
      expect(result.stderr).not.toMatch(/\n\s+at /);
      expect(await traces(b4)).toBe('');
      await untilHealthy();
    },
  );

  test('with the pin of another key, the downloaded script does not run', async () => {
    const result = await runLine(b4, await lineFor(b4, withOtherPin(await tokenOn(b1))));
    expect(result.stderr).toMatch(/public key does not match/);
    expect(result.stdout).toBe('');
    expect(await traces(b4)).toBe('');
  });

  /** The folders that muster creates on a machine after a successful join. */
  async function traces(machine: LabMachine): Promise<string> {
    const folders = 'ls -d /etc/muster /var/lib/muster /opt/muster';
    return (await machine.exec(['sh', '-c', folders], { reject: false })).stdout;
  }

  async function revokedLines(): Promise<TokenReport['lines']> {
    const token = await tokenOn(b1);
    await muster(b1, 'token', 'revoke', token.id);
    return token.lines;
  }

  test('random data and replayed traffic from other machines have no effect', async () => {
    const before = await nodesSeenBy(b1);
    const load = startVisitors();
    const recorded = await recordTraffic(gossipPort, async () => {
      await b1.exec(['systemctl', 'restart', 'muster']);
      await untilHealthy();
    });
    expect(recorded.udp.length).toBeGreaterThan(0);
    expect(recorded.tcp.length).toBeGreaterThan(0);
    const strangers = [strangerHere(), await strangerOn(b4)];
    for (const { address } of three) {
      for (const stranger of strangers) {
        await stranger.garbage(address, 5);
        await stranger.replay(address, gossipPort, recorded);
      }
    }
    await untilHealthy();
    const seen = await load.stop();
    expect(seen.failures).toEqual([]);
    expect(await nodesSeenBy(b1)).toEqual(before);
  });

  test('a port scan finds only HTTP on the balancers, gossip and the API', async () => {
    const { balancers, others } = await balancersAndOthers(three, settleMs);
    const stranger = await strangerOn(b4);
    const found = async (machines: readonly LabMachine[]): Promise<ReadonlyArray<readonly number[]>> =>
      Promise.all(machines.map(({ address }) => stranger.scan(address, scannedPorts)));
    expect(await found(balancers)).toEqual(balancers.map(() => [80, 7700, 7701]));
    expect(await found(others)).toEqual(others.map(() => [7700, 7701]));
  });

  test('a firewall that closes the web port of a machine is named on every machine until the port is open', async () => {
    const [web = b1] = (await balancersAndOthers(three, settleMs)).others;
    const rule = 'iifname != "lo" tcp dport 8081 drop';
    const chain = `{ type filter hook input priority 10; policy accept; ${rule}; }`;
    await web.exec(['nft', `table inet other { chain input ${chain}; }`]);
    for (const machine of three) {
      await eventually(
        `${machine.name} names the closed port`,
        async () => {
          const { verdict, risks } = await statusOf(machine);
          const named = risks.find(({ code }) => code === 'ports-blocked')?.sentence ?? '';
          return verdict.level === 'degraded' && named.includes(web.name) && named.includes('8081');
        },
        { deadlineMs: settleMs },
      );
    }
    await web.exec(['nft', 'delete table inet other']);
    await untilHealthy();
  });

  test.each([
    { words: ['node', 'show', 'nobody'], message: /nobody/ },
    { words: ['node', 'drain', 'nobody'], message: /nobody/ },
    { words: ['node', 'rm', 'nobody', '--yes'], message: /nobody/ },
    { words: ['node', 'rm', 'b2'], message: /--yes/ },
    { words: ['node', 'lst'], message: /ls/ },
    { words: ['role', 'set', 'nobody', 'web'], message: /nobody/ },
    { words: ['role', 'set', 'b2', 'wbe'], message: /web/ },
    { words: ['role', 'forbid', 'b2', 'node'], message: /node/ },
    { words: ['token', 'create', '--uses', '0'], message: /0/ },
    { words: ['token', 'create', '--minutes', 'many'], message: /many/ },
    { words: ['token', 'revoke', 'tnone'], message: /tnone/ },
    { words: ['settings', 'set', 'cluster.vip=10.77.0.300', '--yes'], message: /10\.77\.0\.300/ },
  ])('`muster $words` fails with a usage error and changes nothing', async ({ words, message }) => {
    const before = await nodesSeenBy(b1);
    const ended = await b1.exec(['muster', ...words], { reject: false });
    expect(ended.exitCode, ended.stderr).toBe(2);
    expect(ended.stderr).toMatch(message);
    expect(ended.stderr).not.toMatch(/\n\s+at /);
    expect(await nodesSeenBy(b1)).toEqual(before);
  });

  test('the address never had two masters in any of these tests', async () => {
    const { periods, overlaps } = mastersOf(await arp.stop());
    expect([overlaps, await holders.stop()]).toEqual([[], []]);
    // The holder was drained once, was killed twice and lost its HAProxy. Without recorded moves, the recording did
    // not work.
    expect(periods.length).toBeGreaterThan(2);
  });
});
