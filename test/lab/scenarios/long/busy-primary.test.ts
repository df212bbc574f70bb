import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { statusOf } from '../../harness/cluster.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { overloadCpu } from '../../harness/overload-cpu.ts';
import { primaryOn } from '../../harness/primary.ts';
import { deployMs } from '../../harness/sample.ts';

const settleMs = 180_000;

/** Four applications have about this many PHP workers on one core. */
const processes = 100;
const busySeconds = 60;
const sampleMs = 250;

let lab: Lab;
let b1: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  b1 = lab.machine('b1');
  await clusterOf(lab, 3);
  await waitForCopies(b1, settleMs);
});

afterAll(() => lab.close());

test('a primary whose CPU is overloaded still sends heartbeats, and stays the primary', async () => {
  expect(await primaryOn(b1)).toBe('b1');
  const load = overloadCpu(b1, { processes, seconds: busySeconds, timeoutMs: settleMs });
  const verdicts: unknown[] = [];
  while ((await Promise.race([load, pause(sampleMs)])) === undefined)
    verdicts.push((await statusOf(lab.machine('b2'))).nodes.find(({ name }) => name === 'b1')?.verdict);
  const alive = verdicts.filter((verdict) => verdict === 'alive').length;
  process.stderr.write(`      b1 counted as alive in ${alive} of ${verdicts.length} samples\n`);
  // The limit is wide, because the host may pause an agent too.
  expect(alive / verdicts.length).toBeGreaterThan(0.6);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  expect(await primaryOn(b1)).toBe('b1');
});

test('no release command and no service inherits the priority of the agent', async () => {
  await b1.writeFile('/root/site/index.php', '<?php echo "well";');
  await b1.writeFile('/root/site/release.php', '<?php exit(pcntl_getpriority() < 0 ? 1 : 0);');
  await b1.writeFile('/root/site/muster.app.yml', 'release: php release.php\n');
  await muster(b1, 'app', 'create', 'site', '--domain', 'site.example');
  await b1.exec(['muster', 'app', 'deploy', 'site', '/root/site'], { timeoutMs: deployMs });
  const { stdout } = await b1.exec(['ps', '-e', '-o', 'nice=,etimes=,args=']);
  // The age leaves out the agent's short checks.
  const preferred = stdout.split('\n').filter((line) => /^ *-10 +\d{2,} /.test(line));
  expect(preferred).toEqual([expect.stringContaining('agent')]);
});
