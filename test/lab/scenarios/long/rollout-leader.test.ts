import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ApplicationRow } from '../../../../coordinator/protocol/apps.ts';
import { Phase } from '../../../../roles/model/application.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { clientOf } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { leaderOn, waitForVoters } from '../../harness/voters.ts';

const settleMs = 180_000;
const host = 'shop.example';

let lab: Lab;
let nodes: readonly LabMachine[];

/** Deploys a page with this text. */
async function deploy(machine: LabMachine, text: string): Promise<unknown> {
  await machine.writeFile('/root/shop/index.php', `<?php header('Cache-Control: no-store'); echo '${text}';`);
  await machine.writeFile('/root/shop/muster.app.yml', 'release: sleep 1\n');
  return machine.exec(['muster', 'app', 'deploy', 'shop', '/root/shop'], {
    reject: false,
    timeoutMs: settleMs,
  });
}

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  nodes = await clusterOf(lab, 3);
  await waitForVoters(nodes, settleMs);
  await muster(lab.machine('b1'), 'app', 'create', 'shop', '--domain', host);
  await deploy(lab.machine('b1'), 'first');
});

afterAll(async () => lab.close());

test.each(Phase.options)(
  'the leader loses power in the phase %s: all nodes end with the same release',
  async (phase) => {
    await waitForStatus(nodes, allHealthy(3), settleMs);
    const leader = lab.machine(
      await eventually('there is a leader', () => leaderOn(lab.machine('b1')), { deadlineMs: settleMs }),
    );
    const operator = lab.machine(leader.name === 'b1' ? 'b2' : 'b1');
    const shop = async (): Promise<ApplicationRow> =>
      (await (await clientOf(operator)).applications.show('shop')).application;
    const deploying = deploy(operator, phase);
    const isReached = async (): Promise<boolean> => (await shop()).next?.phase === phase;
    await eventually(`the rollout is in the phase ${phase}`, isReached, {
      deadlineMs: settleMs,
      everyMs: 10,
    });
    await leader.kill();
    await deploying;
    await leader.start();

    const text = await eventually(
      'no rollout is in progress, and all nodes serve the same page',
      async () => {
        const application = await shop();
        const asked = ['curl', '--fail', '--header', `Host: ${host}`];
        const pages = await Promise.all(
          nodes.map((node) => node.exec([...asked, `http://${node.address}:8081/`])),
        );
        const texts = [...new Set(pages.map(({ stdout }) => stdout))];
        if (application.next === undefined && texts.length === 1) return texts[0];
        throw new Error(JSON.stringify({ next: application.next, texts }));
      },
      { deadlineMs: settleMs },
    );
    process.stderr.write(`      ${phase}: ${text === phase ? 'completed' : 'reverted'}\n`);
    expect((await shop()).failed === undefined).toBe(text === phase);
  },
);
