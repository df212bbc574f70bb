import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { Operator, Output, Page, Shell } from './context.ts';
import type { Interrupt } from './interrupt.ts';
import type { Place } from './program-files.ts';

/** Uses a stream of this process as an output. */
export function outputTo(stream: NodeJS.WriteStream): Output {
  return {
    write: (text) => void stream.write(text),
    terminal: stream.isTTY,
    // hasColors respects NO_COLOR, FORCE_COLOR and terminals without colours.
    colour: stream.isTTY && stream.hasColors(),
  };
}

/** The file name of the completion script for each shell. */
const completionFiles: Readonly<Record<Shell, string>> = {
  bash: 'muster.bash',
  zsh: '_muster',
  fish: 'muster.fish',
};

/** The operator at this terminal. */
export function createOperator(place: Place, interrupt: Interrupt): Operator {
  return {
    canAnswer: process.stdin.isTTY && process.stderr.isTTY,
    confirm: async (question) => /^y(es)?$/i.test(await answer(`${question} [y/N]`)),
    answer,
    edit: async (text, name) => (await import('./editor.ts')).editText(text, name, process.env, interrupt),
    read: (path) => readText(path),
    pack: async (path) => (await import('./app/pack.ts')).pack(path),
    sql: async (place) => (await import('./db/sql-client.ts')).openSqlClient(place, interrupt),
    importDump: async (place, path, onProgress) =>
      (await import('./db/import/import-dump.ts')).importDump(place, path, onProgress, interrupt.signal),
    copyDatabase: async (from, to, onProgress) =>
      (await import('./db/import/copy-database.ts')).copyDatabase(from, to, onProgress, interrupt.signal),
    undoing: (work) => interrupt.deferredDuring(work),
    run: async (place, words) => (await import('./app/run-here.ts')).runHere(place, words, interrupt),
    manual: async () => pagesIn(await place.docs()),
    completion: async (shell) => readFile(join(await place.completion(), completionFiles[shell]), 'utf8'),
    pause: async (ms) => {
      await sleep(ms, undefined, { signal: interrupt.signal }).catch(() => undefined);
    },
  };
}

async function readText(path: string): Promise<string> {
  try {
    return await readFile(path, 'utf8');
  } catch (cause) {
    throw new MusterError('request-invalid', {
      what: `${path} cannot be read`,
      why: messageOf(cause),
      next: `ls -l ${path}`,
      cause,
    });
  }
}

async function answer(question: string): Promise<string> {
  // Not in terminal mode, so that an interrupt from the keyboard reaches the process and not the line editor.
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  const { promise, resolve } = Promise.withResolvers<string>();
  lines.once('close', () => resolve(''));
  lines.once('line', resolve);
  lines.setPrompt(`${question} `);
  lines.prompt();
  const typed = await promise;
  lines.close();
  return typed.trim();
}

async function pagesIn(folder: string): Promise<Page[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.md')).sort();
  return Promise.all(
    names.map(async (name) => ({
      topic: name.slice(0, -'.md'.length),
      text: await readFile(join(folder, name), 'utf8'),
    })),
  );
}
