import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { prepareReplay } from '../../../../agent/host/replay-logs.ts';
import { logsIn, transactionsIn } from '../../../../agent/host/replication-logs.ts';
import { logOf } from '../../../support/binary-log.ts';

/** Each transaction is committed in the second of its number. */
const log = (...numbers: readonly number[]): Buffer =>
  logOf(numbers.map((sequence) => ({ server: 1, sequence, seconds: sequence })));
const whole = `binlog.000002:${log(6, 7, 8).length}`;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-logs-'));
  await writeFile(join(folder, 'binlog.000001'), log(3, 4, 5));
  await writeFile(join(folder, 'binlog.000002'), log(6, 7, 8));
});
afterEach(() => rm(folder, { recursive: true }));

it.each([
  { when: 'the moment is later than the logs', from: 3, end: whole, to: 99, repeats: [4, 5, 6, 7, 8] },
  { when: 'the moment is in the first log', from: 3, end: whole, to: 5, repeats: [4] },
  { when: 'the data end with the first log', from: 5, end: whole, to: 8, repeats: [6, 7] },
  {
    when: 'the last log was still being written',
    from: 5,
    end: `binlog.000002:${log(6).length}`,
    to: 99,
    repeats: [6],
  },
  { when: 'the data are of this moment', from: 6, end: whole, to: 7, repeats: [] },
])('when $when, a restored server repeats $repeats', async ({ from, end, to, repeats }) => {
  const replay = await prepareReplay(folder, `0-1-${from}`, end, new Date(to * 1_000));
  const read: string[] = [];
  for (const file of await logsIn(folder, 'binlog')) {
    for await (const { gtid, offset } of transactionsIn(file))
      if (read.length > 0 || (basename(file) === replay?.file && offset === replay?.offset)) read.push(gtid);
  }
  expect(read).toEqual(repeats.map((sequence) => `0-1-${sequence}`));
  expect(replay?.lastGtid).toBe(read.at(-1));
});

it('logs that begin too late are refused', async () => {
  await expect(prepareReplay(folder, '0-1-1', whole, new Date(99_000))).rejects.toMatchObject({
    code: 'not-found',
  });
});

it('an application that writes with a later time does not end the restore', async () => {
  const forged = logOf([
    { server: 1, sequence: 6, seconds: 9_999 },
    { server: 1, sequence: 7, seconds: 7, database: 'muster' },
    { server: 1, sequence: 8, seconds: 8 },
    { server: 1, sequence: 9, seconds: 9 },
  ]);
  await writeFile(join(folder, 'binlog.000002'), forged);
  const replay = await prepareReplay(folder, '0-1-5', `binlog.000002:${forged.length}`, new Date(9_000));
  expect(replay?.lastGtid).toBe('0-1-8');
});

it.each([
  { to: 7, endsAt: undefined },
  { to: 600, endsAt: new Date(7_000) },
])('logs whose last heartbeat is from second 7 end at $endsAt for second $to', async ({ to, endsAt }) => {
  const beats = logOf(
    [6, 7].map((sequence) => ({ server: 1, sequence, seconds: sequence, database: 'muster' })),
  );
  await writeFile(join(folder, 'binlog.000002'), beats);
  const replay = await prepareReplay(folder, '0-1-5', `binlog.000002:${beats.length}`, new Date(to * 1_000));
  expect(replay?.endsAt).toEqual(endsAt);
});
