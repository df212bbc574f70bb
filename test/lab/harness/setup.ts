import { afterEach, aroundAll, beforeAll } from 'vitest';

import { measurePace, paceSentence } from '../core/pace.ts';
import { closeOwnLab, lastEventsOfLab } from './lab.ts';

/** Measures the speed of the host before each file, to scale the deadlines. */
beforeAll(async () => {
  process.stderr.write(`  ${paceSentence(await measurePace())}\n`);
});

/** Adds the last events of the machines to a failed test, as a second error. */
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') throw new Error(await lastEventsOfLab());
});

/** A setup that fails or runs out of time cannot close its lab. All later files would be refused. */
aroundAll(async (runFile) => {
  try {
    await runFile();
  } finally {
    await closeOwnLab();
  }
});
