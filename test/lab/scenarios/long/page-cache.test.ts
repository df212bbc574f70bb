import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { DatabaseFault } from '../../../campaign/database-faults.ts';
import { playFault } from '../../../campaign/databases.ts';
import { DbCluster } from '../../harness/db-cluster.ts';
import { queryServer } from '../../harness/db-servers.ts';
import type { LabMachine } from '../../harness/index.ts';
import { powerOn } from '../../harness/operator.ts';
import { receiveWithoutSync, useOwnDisk, useOwnDiskForDecisions } from '../../harness/own-disk.ts';

async function cutPower(machines: readonly LabMachine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.kill().then(() => machine.loseCache())));
}

const ofPrimary: DatabaseFault = {
  id: 'the primary',
  expected: 'replaced',
  begin: ({ primary }) => cutPower([primary]),
  end: ({ all }) => powerOn(all),
};

const ofAll: DatabaseFault = {
  id: 'all machines',
  expected: 'any',
  begin: ({ all }) => cutPower(all),
  end: ({ all }) => powerOn(all),
  endsApplication: true,
};

const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

/**
 * The databases and the decisions are on a disk that loses all that was not synced. `power-cuts` loses the cache of a whole
 * kernel, but needs minutes for each cut.
 */
describe('machines lose power and the page cache of their data disk during writes', () => {
  let stage: DbCluster;

  beforeAll(async () => {
    const prepare = (machine: LabMachine): Promise<void> =>
      useOwnDisk(machine).then(() => useOwnDiskForDecisions(machine));
    stage = await DbCluster.open({ prepare });
  });

  afterAll(async () => stage.lab.close());

  afterEach(async () => stage.endLoads());

  test('only what was synced is on the disk afterwards', async () => {
    const machine = stage.otherThan(await stage.waitUntilReady());
    await machine.exec(['sh', '-c', 'echo kept | dd of=/srv/synced conv=fsync; echo lost >/srv/cached']);
    await cutPower([machine]);
    await machine.start();
    const { stdout } = await machine.exec(['cat', '/srv/synced', '/srv/cached'], { reject: false });
    expect(stdout.trim()).toBe('kept');
  });

  const play = (fault: DatabaseFault) => async (): Promise<void> => {
    await playFault(stage, fault, 0, { next: () => 0 });
  };

  test.each(numbers(5))(
    'all machines, cut %i: no acknowledged row is lost, and the cluster heals',
    play(ofAll),
  );

  describe('the primary', () => {
    // The replicas keep their cache here. With each write synced, they would need minutes to catch up.
    beforeAll(async () => {
      for (const machine of stage.all) {
        await receiveWithoutSync(machine);
        await queryServer(machine, 'SET GLOBAL sync_relay_log = 0');
      }
    });

    test.each(numbers(20))('cut %i: no acknowledged row is lost, and the cluster heals', play(ofPrimary));
  });
});
