import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { type Ledger, startLedger } from '../../harness/ledger.ts';
import { examplesFrom } from '../../harness/manual.ts';
import { missingRows, waitForCopies } from '../../harness/missing.ts';
import { primaryOn } from '../../harness/primary.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 240_000;
const shop = { address: vip, host: sampleHost, entriesPerSecond: 5, uploadsPerSecond: 1 };

function rowsWritten(ledger: Ledger, count: number): Promise<unknown> {
  return eventually(`${count} rows are written`, async () => ledger.acknowledged('entry').length >= count, {
    deadlineMs: settleMs,
  });
}

/** Waits until 30 rows in a row are written at the first attempt. */
async function noWriteFails(): Promise<void> {
  const writes = async (): Promise<boolean> => {
    const ledger = startLedger(shop);
    await rowsWritten(ledger, 30);
    expect(await ledger.stop()).toMatchObject({ failed: 0, repeated: 0 });
    return true;
  };
  await eventually('no write fails for a while', writes, { deadlineMs: settleMs });
}

describe('damage that a restart does not repair', () => {
  let lab: Lab;
  let all: readonly [LabMachine, LabMachine, LabMachine];

  async function doctorSays(machine: LabMachine, text: RegExp): Promise<void> {
    await eventually(
      `doctor says ${String(text)}`,
      async () => {
        const { stdout } = await machine.exec(['muster', 'doctor'], { reject: false });
        expect(stdout).toMatch(text);
        return true;
      },
      { deadlineMs: settleMs, everyMs: 2_000 },
    );
  }

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    all = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
    await clusterOf(lab, 3, { vip });
    await deploySample(all[0]);
    await waitForCopies(all[0], settleMs);
  });

  afterAll(async () => lab.close());

  test('a web server whose HAProxy does not start gets no visitors', async () => {
    const [, , b3] = all;
    await b3.exec(['chmod', '644', '/usr/sbin/haproxy']);
    await b3.exec(['pkill', '-KILL', 'haproxy']);
    await doctorSays(b3, /failed \(exit 203: its program is missing or not executable/);
    await noWriteFails();
    await b3.exec(['chmod', '755', '/usr/sbin/haproxy']);
    await waitForStatus(all, allHealthy(3), settleMs);
  });

  test('a web server whose firewall blocks the databases gets no visitors', async () => {
    const [, b2] = all;
    const chain = 'add chain inet own out { type filter hook output priority 0; }';
    const rule = 'add rule inet own out ip daddr != 127.0.0.1 tcp dport 3306 drop';
    await b2.exec(['nft', `add table inet own; ${chain}; ${rule}`]);
    await doctorSays(b2, /no-reads/);
    await noWriteFails();
    await b2.exec(['nft', 'delete table inet own']);
    await waitForStatus(all, allHealthy(3), settleMs);
    await waitForCopies(b2, settleMs);
  });

  test('the files of the primary are damaged: a replica takes over, and the manual repairs the node', async () => {
    const [b1, b2] = all;
    expect(await primaryOn(b2)).toBe('b1');
    const ledger = startLedger(shop);
    await rowsWritten(ledger, 1);
    await b1.exec([
      'dd',
      'if=/dev/urandom',
      'of=/var/lib/mysql/ibdata1',
      'bs=16k',
      'count=8',
      'conv=notrunc',
    ]);
    await b1.exec(['pkill', '-KILL', 'mariadbd']);
    await doctorSays(b1, /its log says: .*InnoDB[^]*A damaged database server/);
    await eventually('another node is the primary', async () => (await primaryOn(b2)) !== 'b1', {
      deadlineMs: settleMs,
    });
    const { commands } = await examplesFrom('operations');
    const script = commands.find((one) => one.includes('mariadb-install-db')) ?? 'false';
    await b1.exec(['sh', '-euc', script], { timeoutMs: settleMs });
    await waitForCopies(b2, settleMs);
    await waitForStatus(all, allHealthy(3), settleMs);
    await ledger.stop();
    expect(await ledger.lost()).toEqual([]);
    await eventually('b1 has every row', async () => (await missingRows(b1, ledger)).length === 0, {
      deadlineMs: settleMs,
    });
  });
});
