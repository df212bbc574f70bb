import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namesWithRole, type StatusCheck, waitForStatus } from '../../harness/agreement.ts';
import { statusOf } from '../../harness/cluster.ts';
import { serversSeenBy, waitForSafeAckers } from '../../harness/db-cluster.ts';
import { expectSuccess } from '../../harness/expect-success.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, openLab } from '../../harness/index.ts';
import { clusterOf, lineFor, runLine, tokenOn } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { primaryOn, replacePrimary } from '../../harness/primary.ts';
import { openProbe, pageArrives } from '../../harness/probe.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 180_000;
/** An election of etcd takes 2-4 s. A command that was sent before it can fail after 5 s, and is then repeated. */
const decideMs = 30_000;
const page = `http://${vip}/`;

/** Two nodes with all their roles ready, and a witness without roles. */
const complete: StatusCheck = (nodes) =>
  nodes.length === 3 &&
  nodes.every(({ verdict, roles }) => verdict === 'alive' && roles.every(({ state }) => state === 'ready')) &&
  namesWithRole(nodes, 'web').join() === 'b1,b2' &&
  nodes.some(({ name, witness, roles }) => name === 'b3' && witness === true && roles.length === 0);

describe('two machines and a witness', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await openLab({ machines: 3, shape: { b3: { memBytes: 512 * 2 ** 20 } } });
    const [b1, b3] = [lab.machine('b1'), lab.machine('b3')];
    await clusterOf(lab, 2, { vip });
    const line = await lineFor(b3, (await tokenOn(b1)).lines);
    expectSuccess(await runLine(b3, `${line} --witness`));
    await waitForStatus(lab.machines, complete, settleMs);
    await eventually(
      'there are three voters',
      async () =>
        !(await statusOf(b1)).risks.some(({ code }) => code === 'one-voter' || code === 'no-spare-voter'),
      { deadlineMs: settleMs },
    );
  });

  afterAll(async () => lab.close());

  test('a role is refused on the witness', async () => {
    const refused = await lab.machine('b1').exec(['muster', 'role', 'set', 'b3', 'web'], { reject: false });
    expect(refused.exitCode).toBe(1);
  });

  test('the first machine loses power: pages continue, and decisions are possible again', async () => {
    const [b1, b2] = [lab.machine('b1'), lab.machine('b2')];
    const probe = openProbe(page);
    await b1.kill();
    const killedMs = performance.now();
    const decides = async (...words: string[]): Promise<void> => {
      const succeeds = async (): Promise<boolean> => (await muster(b2, ...words)).exitCode === 0;
      await eventually(`muster ${words.join(' ')}`, succeeds, { deadlineMs: decideMs });
    };
    await decides('settings', 'set', '--yes', 'web.workers=4');
    printFigure('witness: a setting is changed after', performance.now() - killedMs);
    await eventually('the page is served', () => pageArrives(page), { deadlineMs: settleMs });
    printFigure('witness: longest time without a page', await probe.stop());
    await replacePrimary(b2, [b1], settleMs);
    await b1.start();
    await waitForStatus(lab.machines, complete, settleMs);
  });

  test('all machines lose power, and the primary does not come back: the replica takes over without a command', async () => {
    const witness = lab.machine('b3');
    await waitForSafeAckers(witness, 1, settleMs);
    const replica = lab.machine((await primaryOn(witness)) === 'b1' ? 'b2' : 'b1');
    await Promise.all(lab.machines.map((machine) => machine.kill()));
    await Promise.all([replica.start(), witness.start()]);
    const isOpen = async (): Promise<boolean> =>
      (await serversSeenBy(replica)).servers.some(({ server }) => server.serves === 'primary');
    await eventually(`${replica.name} accepts writes`, isOpen, { deadlineMs: settleMs });
  });
});
