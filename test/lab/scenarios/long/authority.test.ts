import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { certifyKey } from '../../../../agent/host/certificates.ts';
import { requestText } from '../../../../coordinator/protocol/http.ts';
import { listen } from '../../../../roles/model/listen.ts';
import { paths } from '../../../../roles/model/paths.ts';
import { certificateKey } from '../../../support/certificate-key.ts';
import { allHealthy, type StatusCheck, waitForStatus } from '../../harness/agreement.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, join, tokenOn } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { putSlowPage, startVisitors, vip, workersForVisitors } from '../../harness/visitors.ts';
import { decisionsOn } from '../../harness/voters.ts';

const settleMs = 240_000;
/** A node that is off is dead after a minute. Until then the new authority waits for it. */
const replacedMs = 180_000;

/** b2 and b3 serve alone. The copy of the common files on b1 lacks changes while b1 is off, so storage is not complete. */
const twoServe: StatusCheck = (nodes) => {
  const alive = nodes.filter(({ verdict }) => verdict === 'alive');
  const isReady = ({ role, state }: (typeof nodes)[number]['roles'][number]): boolean =>
    role === 'storage' || state === 'ready';
  const ready = alive.every(({ roles }) => roles.every(isReady));
  const names = alive.map(({ name }) => name).toSorted();
  return ready && names.join() === 'b2,b3';
};

describe('the first machine is removed, and somebody else has its disk', () => {
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;
  let b3: LabMachine;
  let b4: LabMachine;
  /** The certificate and the key of the authority, from the disk of b1. */
  let stolen: { readonly certificatePem: string; readonly privateKeyPem: string };
  let token: Awaited<ReturnType<typeof tokenOn>>;

  beforeAll(async () => {
    lab = await openLab({ machines: 5 });
    [b1, b2, b3, b4] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3'), lab.machine('b4')];
    // These three store the decisions, the databases and the common files. So two of them are enough.
    await clusterOf(lab, 3, { vip, phpWorkers: workersForVisitors });
    await waitForCopies(b1, settleMs);
    await join(b4, await tokenOn(b1));
    await waitForStatus([b1, b2, b3, b4], allHealthy(4), settleMs);
    for (const machine of [b2, b3]) await putSlowPage(machine);
    token = await tokenOn(b2);
    stolen = {
      certificatePem: await b1.readFile(paths.authority),
      privateKeyPem: await b1.readFile(paths.authorityKey),
    };
  });

  afterAll(async () => lab.close());

  test('the authority is replaced while visitors read, and no request fails', async () => {
    await b4.kill();
    await muster(b1, 'db', 'switchover');
    await b1.kill();
    await waitForStatus([b2, b3], twoServe, settleMs);
    const load = startVisitors();
    const isRemoved = async (): Promise<boolean> =>
      (await muster(b2, 'node', 'rm', 'b1', '--yes')).exitCode === 0;
    await eventually('b1 is removed', isRemoved, { deadlineMs: settleMs });
    await eventually(
      'the former authority has ended',
      async () => (await decisionsOn(b2)).rotations.at(-1)?.stage === 'complete',
      { deadlineMs: replacedMs },
    );
    await waitForStatus([b2, b3], twoServe, settleMs);
    expect((await load.stop()).failures).toEqual([]);
  });

  test('a certificate in the name of b3 that was made with the key of b1 is refused', async () => {
    const nodeId = (await decisionsOn(b2)).nodes.find(({ name }) => name === 'b3')?.id ?? '';
    const { publicPem: publicKeyPem, privatePem: key } = certificateKey();
    const order = { nodeId, names: [], addresses: [b3.address], now: new Date(), publicKeyPem };
    const cert = await certifyKey(stolen, order);
    const where = { protocol: 'https:', host: b2.address, port: listen.api, path: '/v1/status' };
    const asked = { ...where, cert, key, rejectUnauthorized: false, timeoutMs: 10_000 };
    // An accepted authority would lead to 403, because b3 has not signed the key.
    await eventually('b2 refuses it', async () => (await requestText(asked)).status === 401, {
      deadlineMs: settleMs,
    });
  });

  test('b4 was off meanwhile: it finds the others by itself', async () => {
    await b4.start();
    await waitForStatus([b2, b3, b4], allHealthy(3), settleMs);
  });

  test('another machine joins with a token from before the removal', async () => {
    const b5 = lab.machine('b5');
    await join(b5, token);
    await waitForStatus([b2, b3, b4, b5], allHealthy(4), settleMs);
  });

  test('b1 is switched on again: it learns that it was removed', async () => {
    await b1.start();
    await eventually(
      'b1 knows its removal',
      async () => (await b1.exec(['test', '-e', paths.tombstone], { reject: false })).exitCode === 0,
      { deadlineMs: settleMs },
    );
  });
});
