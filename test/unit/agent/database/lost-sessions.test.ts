import { expect, onTestFinished, test } from 'vitest';
import { endLostSessions } from '../../../../agent/database/lost-sessions.ts';
import type { Verdict } from '../../../../roles/model/view.ts';
import { FakeClock, settle } from '../../../support/fake-clock.ts';
import { recordOf, viewOf } from '../../../support/sketches.ts';

test.each<[Verdict, 'gone' | 'running', number[]]>([
  ['unreachable', 'gone', [1]],
  ['dead', 'gone', [1]],
  ['unreachable', 'running', [1, 2, 3, 4]],
  ['dead', 'running', [1, 2, 3, 4]],
  ['suspect', 'gone', [1, 2, 3, 4]],
])('node 2 is %s, and its machine is %s: the sessions %j remain', async (verdict, machine, remaining) => {
  const [clock, ended] = [new FakeClock(), new AbortController()];
  onTestFinished(() => ended.abort());
  let sessions = [1, 2, 2, 2].map((node, index) => ({ id: index + 1, address: recordOf(node).address }));
  void endLostSessions({
    clock,
    random: { next: () => 0.5 },
    signal: ended.signal,
    journal: { tell: async () => undefined },
    view: () => viewOf({ ordinal: 1, roles: ['db'] }, { ordinal: 2, verdict }),
    isMachineGone: async () => machine === 'gone',
    sql: {
      run: async ([statement]) => {
        sessions = sessions.filter(({ id }) => statement !== `KILL ${id}`);
        // Only one session of node 2 is idle. The others wait for its lock.
        return [sessions.slice(0, 2)];
      },
    },
  });
  await settle();
  await clock.advance(500);
  expect(sessions.map(({ id }) => id)).toEqual(remaining);
});
