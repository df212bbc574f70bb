import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { listen } from '../../../../roles/model/listen.ts';
import { paths } from '../../../../roles/model/paths.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { install, statusOf } from '../../harness/cluster.ts';
import { waitForSafeAckers } from '../../harness/db-cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { joinAll } from '../../harness/join.ts';
import { type Ledger, startLedger } from '../../harness/ledger.ts';
import { missingRows } from '../../harness/missing.ts';
import { muster, powerOn } from '../../harness/operator.ts';
import { moveRoles, placedAs } from '../../harness/places.ts';
import { primaryOn } from '../../harness/primary.ts';
import { recover, recoverMs } from '../../harness/recover.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';
import { waitForVoters } from '../../harness/voters.ts';

const settleMs = 240_000;
const deployMs = 180_000;
/** The time in which both stores decide, and visitors write. */
const apartMs = 20_000;

describe('muster recover on one of three voters', () => {
  let lab: Lab;
  let three: readonly LabMachine[];
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    three = lab.machines;
    b1 = lab.machine('b1');
    await install(b1, ['--vip', vip]);
    // With three copies of the common files, nothing could be written to them while two machines are off.
    await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=1');
    await joinAll(
      b1,
      three.filter((machine) => machine !== b1),
    );
    await waitForStatus(three, allHealthy(3), settleMs);
    await deploySample(b1);
  });

  afterAll(async () => lab.close());

  beforeEach(async () => {
    await powerOn(three);
    await waitForStatus(three, allHealthy(3), settleMs);
    await waitForVoters(three, settleMs);
    await eventually(
      'a replica acknowledges writes',
      async () => (await statusOf(b1)).risks.every(({ code }) => code !== 'no-acker'),
      { deadlineMs: settleMs },
    );
  });

  const startWriters = (): Ledger =>
    startLedger({ address: vip, host: sampleHost, entriesPerSecond: 10, uploadsPerSecond: 0 });

  /** Every acknowledged write must be on each machine. */
  async function expectNothingLost(ledger: Ledger): Promise<void> {
    expect((await ledger.stop()).acknowledged).toBeGreaterThan(0);
    expect(await ledger.lost()).toEqual([]);
    for (const machine of three) {
      await eventually(
        `${machine.name} has every row`,
        async () => (await missingRows(machine, ledger)).length === 0,
        { deadlineMs: settleMs },
      );
    }
  }

  test('the store is full: the steps of the manual replace it', async () => {
    const tls = ['--cacert', paths.authority, '--cert', paths.certificate, '--key', paths.certificateKey];
    const ask = async (path: string, body: object): Promise<string> => {
      const url = `https://127.0.0.1:${String(listen.etcdClient)}/v3/maintenance/${path}`;
      return (await b1.exec(['curl', '-fsS', ...tls, url, '-d', JSON.stringify(body)])).stdout;
    };
    const memberID = /"member_id":"(\d+)"/.exec(await ask('status', {}))?.[1];
    await ask('alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID });
    const change = ['muster', 'settings', 'set', '--yes', 'db.binlogDays=6'];
    expect((await b1.exec(change, { reject: false })).stderr).toContain('database space exceeded');
    for (const machine of three) await machine.exec(['systemctl', 'stop', 'muster', 'muster-etcd']);
    await b1.exec(['muster', 'recover', '--lost', 'b2,b3'], { timeoutMs: recoverMs });
    for (const machine of three.slice(1)) await machine.exec(['systemctl', 'start', 'muster']);
    await b1.exec(change);
  });

  test('the two others lose their stores and their power: b1 decides alone, and they come back', async () => {
    const others = [lab.machine('b2'), lab.machine('b3')];
    const ledger = startWriters();
    await Promise.all(
      others.map(async (machine) => {
        // The agent would start etcd again at once.
        await machine.exec(['systemctl', 'stop', 'muster', 'muster-etcd']);
        await machine.exec(['rm', '-r', '/var/lib/muster/etcd']);
        await machine.kill();
      }),
    );
    await recover(b1, others, settleMs);
    await b1.exec(['muster', 'app', 'deploy', 'shop', '/root/sample'], { timeoutMs: deployMs });
    for (const machine of others) await machine.start();
    await waitForStatus(three, allHealthy(3), settleMs);
    await waitForVoters(three, settleMs);
    await expectNothingLost(ledger);
  });

  test('the two others run, but have lost their stores: b1 decides alone, and they vote again', async () => {
    const others = [lab.machine('b2'), lab.machine('b3')];
    for (const machine of others) {
      await machine.exec(['systemctl', 'stop', 'muster', 'muster-etcd']);
      await machine.exec(['rm', '-r', '/var/lib/muster/etcd']);
    }
    for (const machine of others) await machine.exec(['systemctl', 'start', 'muster']);
    await eventually(
      'status recommends muster recover',
      async () => (await statusOf(b1)).risks.some(({ next }) => next === 'muster recover'),
      { deadlineMs: settleMs },
    );
    await b1.exec(['muster', 'recover', '--lost', 'b2,b3'], { timeoutMs: recoverMs });
    await waitForStatus(three, allHealthy(3), settleMs);
    await waitForVoters(three, settleMs);
  });

  test('b3 is cut off and gets a store of its own, while the others still decide: b3 wins, and no write is lost', async () => {
    const [b2, b3] = [lab.machine('b2'), lab.machine('b3')];
    const ledger = startWriters();
    for (const other of [b1, b2]) await b3.cut(other);
    await recover(b3, [b1, b2], settleMs);
    await muster(b1, 'settings', 'set', '--yes', 'web.workers=4');
    await muster(b3, 'settings', 'set', '--yes', 'web.workers=5');
    await pause(apartMs);
    for (const other of [b1, b2]) await b3.mend(other);
    await waitForStatus(three, allHealthy(3), settleMs);
    await waitForVoters(three, settleMs);
    for (const machine of three) {
      const { stdout } = await muster(machine, 'settings', 'show', '--json');
      expect(JSON.parse(stdout)).toMatchObject({ settings: { web: { workers: 5 } } });
    }
    await expectNothingLost(ledger);
  });

  test('the only replica is cut off and gets a store of its own, while the primary writes alone: it does not take over', async () => {
    const [b2, b3] = [lab.machine('b2'), lab.machine('b3')];
    await moveRoles(three, { db: ['b1', 'b3'] }, settleMs);
    await waitForSafeAckers(b3, 1, settleMs);
    const ledger = startWriters();
    for (const other of [b1, b2]) await b3.cut(other);
    await recover(b3, [b1, b2], settleMs);
    await pause(apartMs);
    expect(await primaryOn(b3)).toBe('b1');
    expect((await statusOf(b3)).risks.find(({ code }) => code === 'primary-lost')?.next).toContain(
      'muster db promote b3',
    );
    for (const other of [b1, b2]) await b3.mend(other);
    await waitForStatus(three, allHealthy(3), settleMs);
    await waitForVoters(three, settleMs);
    await muster(b1, 'role', 'set', 'b2', 'db');
    await waitForStatus(three, placedAs({ db: ['b1', 'b2', 'b3'] }), settleMs);
    await expectNothingLost(ledger);
  });
});
