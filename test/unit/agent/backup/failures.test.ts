import { expect, test } from 'vitest';
import { BackupFailures, type Part } from '../../../../agent/backup/failures.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

/** A number: so many minutes pass. */
type Step = number | readonly [Part, 'works' | 'full'];

const overdue = 'no changes were copied for more than 5 minutes; the target is slow or does not answer';
const [logWorks, logFails] = [['log', 'works'] as const, ['log', 'full'] as const];
const [dataWorks, dataFails] = [['data', 'works'] as const, ['data', 'full'] as const];

test.each<{ what: string; steps: Step[]; cause?: string; told: string[] }>([
  { what: 'one failure', steps: [logFails, 1], told: [] },
  { what: 'single failures', steps: [logFails, logWorks, logFails, dataFails], told: [] },
  { what: 'failures in a row', steps: [logFails, logFails, logFails], cause: 'full', told: ['full'] },
  { what: 'only the logs work', steps: [dataFails, dataFails, logWorks], cause: 'full', told: ['full'] },
  { what: 'failures that end', steps: [dataFails, dataFails, dataWorks], told: ['full'] },
  { what: 'slow copies', steps: [4, logWorks, 4], told: [] },
  { what: 'a copy that never ends', steps: [4, dataWorks, 1, 60], cause: overdue, told: [overdue] },
  { what: 'a late copy that ends', steps: [5, logWorks, 1], told: [overdue] },
  { what: 'a late copy that fails', steps: [5, logFails], cause: overdue, told: [overdue] },
  {
    what: 'late copies that fail',
    steps: [5, logFails, logFails, 5],
    cause: 'full',
    told: [overdue, 'full'],
  },
])('$what', async ({ steps, cause, told }) => {
  const clock = new FakeClock();
  const sentences: string[] = [];
  const failures = new BackupFailures(clock, { tell: async ({ sentence }) => void sentences.push(sentence) });
  for (const step of steps) {
    if (typeof step === 'number') await clock.advance(step * 60_000);
    else if (step[1] === 'works') failures.clear(step[0]);
    else await failures.add(...step);
    await failures.reportOverdue();
  }
  expect(failures.cause()).toBe(cause);
  expect(sentences).toEqual(told.map((one) => `the backup failed: ${one}`));
});

test('a cause is recorded once, without the names of the files of restic', async () => {
  const sentences: string[] = [];
  const failures = new BackupFailures(new FakeClock(), {
    tell: async ({ sentence }) => void sentences.push(sentence),
  });
  for (const digit of ['1', '2', '3'])
    await failures.add('log', `open /mnt/locks/${digit.repeat(64)}-tmp-${digit}: read-only file system`);
  expect(failures.cause()).toBe('open /mnt/locks/…: read-only file system');
  expect(sentences).toHaveLength(1);
});
