import { expect, test } from 'vitest';
import { keepSessionCopies } from '../../../../agent/apps/session-copies.ts';
import type { Details } from '../../../../roles/model/facts.ts';
import { copiesMissing } from '../../../../roles/model/session-key.ts';
import type { View } from '../../../../roles/model/view.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeCommands } from '../../../support/fake-commands.ts';
import { FakeQuestions } from '../../../support/fake-questions.ts';
import { type NodeSketch, viewOf } from '../../../support/sketches.ts';

const turnMs = 6_000;
const cacheOn = (ordinal: number, more: Partial<NodeSketch> = {}): NodeSketch => ({
  ordinal,
  roles: ['web', 'cache'],
  ...more,
});

interface Setting {
  view: View;
  /** The servers that PHP uses. */
  used: string;
  /** The process of memcached on each node, by address. */
  readonly pids: Map<string, number>;
  readonly commands: FakeCommands;
  readonly reported: Details[];
  turn(): Promise<number>;
}

/** Runs the loop on the first node. `turn` returns how often the copies were restored so far. */
async function start(view: View, run: (setting: Setting) => Promise<void>): Promise<void> {
  const [clock, stop] = [new FakeClock(), new AbortController()];
  const questions = new FakeQuestions();
  const setting: Setting = {
    view,
    used: 'a',
    pids: new Map(view.nodes.map(({ record }) => [record.address, 100])),
    commands: new FakeCommands({ '/usr/bin/php8.2': {} }),
    reported: [],
    turn: async () => {
      for (const [address, pid] of setting.pids)
        questions.answers.set(`pool ${address}`, {
          ok: true,
          status: 200,
          text: `STAT pid ${String(pid)}\r\n`,
        });
      await clock.advance(turnMs);
      return setting.commands.calls.length;
    },
  };
  const ended = keepSessionCopies({
    clock,
    questions,
    commands: setting.commands,
    files: { read: async () => `memcached\n${setting.used}\n` },
    random: { next: () => 0.5 },
    signal: stop.signal,
    journal: { tell: async () => undefined },
    view: () => setting.view,
    report: (details) => void setting.reported.push(details),
  });
  await run(setting);
  stop.abort();
  await clock.advance(turnMs);
  await ended;
}

test('copies are restored once after the start, and after each change of the caches', async () => {
  await start(viewOf(cacheOn(1), cacheOn(2)), async (setting) => {
    expect(await setting.turn()).toBe(1);
    expect(await setting.turn()).toBe(1);
    expect(setting.reported).toEqual([{}]);
    setting.pids.set('10.77.0.12', 200);
    expect(await setting.turn()).toBe(2);
    expect(setting.reported.slice(1)).toEqual([{ [copiesMissing.name]: copiesMissing.value }, {}]);
    setting.view = viewOf(cacheOn(1), cacheOn(2), cacheOn(3));
    expect(await setting.turn()).toBe(3);
    setting.view = viewOf(cacheOn(1), cacheOn(2, { verdict: 'unreachable' }), cacheOn(3));
    expect(await setting.turn()).toBe(4);
    expect(await setting.turn()).toBe(4);
  });
});

test('copies are restored again until this succeeds', async () => {
  await start(viewOf(cacheOn(1), cacheOn(2)), async (setting) => {
    setting.commands.script('/usr/bin/php8.2', { exitCode: 1 });
    expect([await setting.turn(), await setting.turn()]).toEqual([2, 3]);
    expect(setting.reported).toEqual([]);
  });
});

test.each([
  ['another web node does it', viewOf(cacheOn(2), cacheOn(1))],
  ['there is one cache', viewOf(cacheOn(1), { ordinal: 2 })],
])('nothing is done if %s', async (_, view) => {
  // The nodes of a view are sorted by ordinal.
  const sorted = { ...view, nodes: view.nodes.toSorted((a, b) => a.record.ordinal - b.record.ordinal) };
  await start(sorted, async (setting) => {
    expect(await setting.turn()).toBe(0);
  });
});

test('the copies are restored again when PHP begins to use a server that has returned', () =>
  start(viewOf(cacheOn(1), cacheOn(2)), async (setting) => {
    const before = await setting.turn();
    setting.used = 'a,b';
    expect(await setting.turn()).toBeGreaterThan(before);
  }));
