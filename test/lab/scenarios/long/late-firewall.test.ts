import { afterAll, beforeAll, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { statusOf } from '../../harness/cluster.ts';
import { waitForRosters } from '../../harness/haproxy.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { moveRoles } from '../../harness/places.ts';
import { deploySample } from '../../harness/sample.ts';
import { SampleVisitors } from '../../harness/sample-visitors.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 180_000;
/** The second reason applies if the agent on b2 has ended before it could report its last change of the firewall. */
const awaited = /the agent on b2 opens its firewall|no database answers/;

let lab: Lab;
let b1: LabMachine;
let b2: LabMachine;
let b3: LabMachine;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  await clusterOf(lab, 3, { vip });
  await deploySample(b1);
  await waitForCopies(b1, settleMs);
  const two = ['b1', 'b2'];
  await moveRoles(lab.machines, { balancer: two, cache: two, db: two, web: two }, settleMs);
  await eventually(
    'b2 refuses b3 at its database',
    async () => !(await b2.exec(['nft', 'list set inet muster from_3306'])).stdout.includes(b3.address),
    { deadlineMs: settleMs },
  );
});

afterAll(async () => lab.close());

// A busy agent changes its firewall some seconds late. A stopped one is late for as long as the test needs.
test('a new web node gets no visitors until the firewall of the only replica lets it in', async () => {
  await b2.exec(['systemctl', 'stop', 'muster']);
  const visitors = new SampleVisitors();
  await muster(b1, 'role', 'set', 'b3', 'web');
  const web = await eventually(
    'the web server of b3 runs',
    async () => {
      const { nodes } = await statusOf(b1);
      const role = nodes.find(({ name }) => name === 'b3')?.roles.find((one) => one.role === 'web');
      return role?.state === 'ready' || awaited.test(role?.reason ?? '') ? role : undefined;
    },
    { deadlineMs: settleMs },
  );
  expect.soft(web.state).toBe('starting');

  await b2.exec(['systemctl', 'start', 'muster']);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  await waitForRosters([b1, b2], lab.machines, settleMs);
  expect(await visitors.stop()).toEqual([]);
});
