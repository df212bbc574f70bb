import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { listen } from '../../../../roles/model/listen.ts';
import { testPagePath } from '../../../../roles/model/test-page.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { keptConnectionsOf } from '../../harness/haproxy.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { type Load, startLoad } from '../../harness/load.ts';
import { muster, waitForHolder } from '../../harness/operator.ts';
import { overloadCpu } from '../../harness/overload-cpu.ts';
import { vip, visitsPerSecond } from '../../harness/visitors.ts';

const settleMs = 120_000;

/** Two applications have about this many PHP workers on one core. */
const processes = 50;
const busySeconds = 40;

let lab: Lab;
let holder: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 2 });
  for (const machine of await clusterOf(lab, 2, { vip, limitTo: 'pages' })) {
    const page = '<?php usleep(1000 * (int) $_GET["ms"]); echo "done";';
    await machine.writeFile('/var/lib/muster/www/default/wait.php', page);
  }
});

beforeEach(async () => {
  await waitForStatus(lab.machines, allHealthy(2), settleMs);
  holder = await waitForHolder(lab.machines, settleMs);
});

afterAll(() => lab.close());

// It comes first, while the standby has had no visitors. A kept connection to a holder without power would delay its pages.
test('the checks of the agents leave a standby no connection to a web server', async () => {
  const standby = lab.machine(holder.name === 'b1' ? 'b2' : 'b1');
  const keptAfter = async (path: string): Promise<number> => {
    await (await fetch(`http://${standby.address}${path}`)).text();
    return keptConnectionsOf(standby);
  };
  expect(await keptAfter(testPagePath)).toBe(0);
  await expect.poll(() => keptAfter('/wait.php?ms=0')).toBeGreaterThan(0);
});

test('a request of half a minute gets its answer while the holder of the VIP is drained', async () => {
  const signal = AbortSignal.timeout(settleMs);
  const answer = fetch(`http://${vip}/wait.php?ms=30000`, { signal }).then((one) => one.text(), String);
  await drainHolder();
  expect(await answer).toBe('done');
});

test('no request fails when the firewall gets new rules while the holder is drained', async () => {
  const reloads = 'while sleep 0.1; do systemctl reload muster-firewall; done';
  await holder.exec(['systemd-run', '--unit=reloads', 'sh', '-c', reloads]);
  const load = visit('/wait.php?ms=500', 10);
  await drainHolder();
  await holder.exec(['systemctl', 'stop', 'reloads']);
  expect((await load.stop()).kinds).toEqual({});
});

test('a holder whose CPU is overloaded still accepts all new connections', async () => {
  const load = visit('/', visitsPerSecond());
  await overloadCpu(holder, { processes, seconds: busySeconds, timeoutMs: settleMs });
  expect((await load.stop()).kinds).toEqual({});
});

test('a holder that reaches no web server gives up the VIP', async () => {
  const rule = `tcp dport ${listen.web} reject with tcp reset`;
  const table = `table inet cut { chain out { type filter hook output priority 0; ${rule}; }; }\n`;
  await holder.writeFile('/root/cut.nft', table);
  await holder.exec(['nft', '-f', '/root/cut.nft']);
  onTestFinished(async () => void (await holder.exec(['nft', 'delete', 'table', 'inet', 'cut'])));
  await waitForHolder(
    lab.machines.filter((machine) => machine !== holder),
    settleMs,
  );
  expect((await fetch(`http://${vip}/wait.php?ms=0`)).status).toBe(200);
});

/** Each request comes on a new connection, as all requests do during a drain. */
function visit(path: string, requestsPerSecond: number): Load {
  const url = `http://${vip}${path}`;
  const load = startLoad({ url, requestsPerSecond, keepAliveShare: 0, timeoutMs: 10_000 });
  onTestFinished(() => load.abandon());
  return load;
}

/** Drains the holder until the other machine has the VIP. */
async function drainHolder(): Promise<void> {
  await muster(holder, 'node', 'drain', holder.name);
  await waitForHolder(
    lab.machines.filter((machine) => machine !== holder),
    settleMs,
  );
  await muster(holder, 'node', 'undrain', holder.name);
}
