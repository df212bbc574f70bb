import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readLogs, trimLogs } from '../../../../agent/host/collected-logs.ts';
import { logPattern } from '../../../../agent/logs/log-pattern.ts';
import type { LogsQuery } from '../../../../coordinator/protocol/logs.ts';

const line = (time: string, node: string, source: string, text: string): string =>
  `2026-01-31T${time}.000000+00:00 ${node} ${source} ${text}\n`;

const files = {
  '2026-01-31T13.b1.log': line('13:59:00', 'b1', 'mariadb', 'one'),
  '2026-01-31T14.b1.log':
    line('14:00:01', 'b1', 'site-shop-error', 'two [a.b]{1}$\\') + line('14:00:03', 'b1', 'kernel', 'four'),
  '2026-01-31T14.b2.log':
    line('14:00:02', 'b2', 'mariadb', 'three b1 kernel') +
    line('14:00:04', 'b2', 'site-shop-2-error', 'five'),
};

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'logs-'));
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
});

afterEach(async () => rm(folder, { recursive: true }));

const wordOf = (text: string): string | undefined => text.split(' ')[3];

test.each<[Partial<LogsQuery>, string]>([
  [{}, 'one two three four five'],
  [{ lines: 2 }, 'four five'],
  [{ since: '2026-01-31T14:00:02.000Z' }, 'three four five'],
  [{ role: 'db' }, 'one three'],
  [{ role: 'db', node: 'b2' }, 'three'],
  [{ role: 'node', node: 'b1' }, 'four'],
  [{ role: 'web' }, 'two five'],
  [{ app: 'shop' }, 'two'],
  [{ grep: '[a.b]{1}$\\' }, 'two'],
  [{ grep: 't.o' }, ''],
])('the query %j finds "%s"', async (query, words) => {
  const pattern = logPattern(query);
  const found: string[] = [];
  for await (const lines of readLogs(
    { lines: 50, ...query, pattern, follow: false },
    new AbortController().signal,
    folder,
  ))
    found.push(...lines);
  expect(found.map(wordOf).join(' ')).toBe(words);
  expect(found.every((one) => new RegExp(pattern).test(one))).toBe(true);
});

test('new lines follow when they are complete, also in a new file', async () => {
  const end = new AbortController();
  const reading = readLogs({ pattern: logPattern({}), lines: 1, follow: true }, end.signal, folder);
  const next = async (): Promise<unknown> => ((await reading.next()).value as string[]).map(wordOf);
  expect(await next()).toEqual(['five']);
  const [path, seven] = [join(folder, '2026-01-31T15.b1.log'), line('15:00:01', 'b1', 'kernel', 'seven')];
  await writeFile(path, line('15:00:00', 'b1', 'kernel', 'six') + seven.slice(0, 20));
  expect(await next()).toEqual(['six']);
  await appendFile(path, seven.slice(20));
  expect(await next()).toEqual(['seven']);
  end.abort();
});

test('old files are deleted, and the oldest ones are emptied while all are too large', async () => {
  await trimLogs(new Date('2026-01-31T14:30:00Z'), folder, 150);
  const names = (await readdir(folder)).sort();
  expect(names).toEqual(['2026-01-31T14.b1.log', '2026-01-31T14.b2.log']);
  expect(await Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')))).toEqual([
    '',
    files['2026-01-31T14.b2.log'],
  ]);
});
