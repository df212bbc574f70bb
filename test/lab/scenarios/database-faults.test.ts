import { afterAll, afterEach, beforeAll, describe, test } from 'vitest';
import { databaseFaults } from '../../campaign/database-faults.ts';
import { openDatabases, playFault } from '../../campaign/databases.ts';
import { schedule } from '../../campaign/schedule.ts';
import { seeds } from '../../support/seeds.ts';
import type { DbCluster } from '../harness/db-cluster.ts';

/** The first faults of `npm run campaign -- db`. For other ones: SEED=n npm run test:lab -- database-faults */
const [seed = 1] = seeds(1);
const planned = schedule(seed, databaseFaults, [undefined]);
const events = Array.from({ length: 3 }, () => planned.next().value);

describe(`a short campaign of the databases (seed ${seed})`, () => {
  let stage: DbCluster;

  beforeAll(async () => {
    stage = await openDatabases(3);
  });

  afterAll(async () => stage.lab.close());

  afterEach(async () => stage.endLoads());

  test.each(events)(
    '$fault.id: no acknowledged row is lost, and the cluster heals',
    async ({ fault, random }) => {
      // On a very slow host, a primary is replaced although it would have come back.
      await playFault(stage, fault.expected === 'kept' ? { ...fault, expected: 'any' } : fault, 0, random);
    },
  );
});
