import { configureGlobal } from 'fast-check';
import * as z from 'zod';

// By default, fast-check takes a new seed for each run. Then the same commit can pass once and fail the next time.
configureGlobal({
  seed: z.coerce.number().int().default(1).parse(process.env['MUSTER_TEST_SEED']),
  numRuns: 300,
});
