import { configureGlobal } from 'fast-check';
import { seeds } from './seeds.ts';

// By default, fast-check takes a new seed for each run. Then the same commit can pass once and fail the next time.
const [seed = 1] = seeds(1);
configureGlobal({ seed, numRuns: 300 });
