import { glob, readFile } from 'node:fs/promises';
import * as z from 'zod';

import { jsonOf } from '../../../roles/model/text.ts';
import { readState } from '../core/state.ts';
import { needLeader } from '../machine/leader.ts';

/** For each machine. The cause of a failure is rarely older. */
const maxEvents = 25;

/** For each subject, such as `storage`, so that a busy subject does not hide the others. */
const maxOfSubject = 5;

const EventLine = z.object({
  at: z.string(),
  kind: z.string(),
  id: z.string(),
  sentence: z.string(),
});

const eventsOf = async (name: string): Promise<string[]> => {
  const journal = `/proc/${await needLeader(name)}/root/var/lib/muster/journal.ndjson`;
  const lines = (await readFile(journal, 'utf8')).trim().split('\n');
  // A power loss can leave an incomplete line anywhere in the journal.
  const events = lines.flatMap((line) => EventLine.safeParse(jsonOf(line)).data ?? []);
  const subjects = [...Map.groupBy(events, ({ id }) => id.split('.')[0]).values()];
  const shown = new Set([
    ...events.slice(-maxEvents),
    ...subjects.flatMap((some) => some.slice(-maxOfSubject)),
  ]);
  return events
    .filter((event) => shown.has(event))
    .map(({ at, kind, id, sentence }) => `${name} ${at} ${kind} ${id}: ${sentence}`);
};

/** For each application. A load counts only the status of a failed request; these lines say why it failed. */
const maxErrors = 3;

const errorsOf = async (name: string): Promise<string[]> => {
  const cwd = `/proc/${await needLeader(name)}/root/var/log/apache2`;
  const texts: string[] = [];
  for await (const log of glob('site-*-error.log', { cwd }))
    texts.push(await readFile(`${cwd}/${log}`, 'utf8'));
  return texts
    .flatMap((text) => text.split('\n').filter(Boolean).slice(-maxErrors))
    .map((line) => `${name} ${line}`);
};

/** The last events and application errors of each running machine, one a line, because the machines are gone after a failure. */
export const lastEvents = async (): Promise<string> => {
  const { machines = [] } = (await readState()) ?? {};
  const results = await Promise.allSettled(
    machines.map(async ({ name }) => (await eventsOf(name)).concat(await errorsOf(name))),
  );
  const lines = results.flatMap((one) => (one.status === 'fulfilled' ? one.value : [String(one.reason)]));
  return `the last events of the machines:\n${lines.join('\n')}`;
};

/** Runs the set-up of a test. Adds the last events of the machines to an error. */
export const withLastEvents = async <T>(setUp: () => Promise<T>): Promise<T> => {
  try {
    return await setUp();
  } catch (cause) {
    const message = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`${message}\n${await lastEvents()}`, { cause });
  }
};
