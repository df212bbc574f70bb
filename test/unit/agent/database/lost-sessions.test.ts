import { expect, onTestFinished, test } from 'vitest';
import { endLostSessions } from '../../../../agent/database/lost-sessions.ts';
import type { Verdict, View } from '../../../../roles/model/view.ts';
import { FakeClock, settle } from '../../../support/fake-clock.ts';
import { nodeOf, recordOf, viewOf } from '../../../support/sketches.ts';

const viewWith = (verdict: Verdict): View => viewOf({ ordinal: 1, roles: ['db'] }, { ordinal: 2, verdict });

/** Shows each view for two seconds. Nodes 1 and 2 have a session each, with their number. Returns those that remain. */
async function sessionsAfter(views: readonly View[]): Promise<number[]> {
  const [clock, ended] = [new FakeClock(), new AbortController()];
  onTestFinished(() => ended.abort());
  let sessions = [1, 2].map((id) => ({ id, address: recordOf(id).address }));
  let present: View | undefined;
  void endLostSessions({
    clock,
    random: { next: () => 0.5 },
    signal: ended.signal,
    journal: { tell: async () => undefined },
    view: () => present,
    sql: {
      run: async ([statement]) => {
        sessions = sessions.filter(({ id }) => statement !== `KILL ${id}`);
        return [sessions];
      },
    },
  });
  await settle();
  for (present of views) await clock.advance(2_000);
  return sessions.map(({ id }) => id);
}

test.each<[Verdict[], number[]]>([
  [['unreachable', 'unreachable', 'unreachable'], [1]],
  [
    ['unreachable', 'alive', 'unreachable'],
    [1, 2],
  ],
  [
    ['suspect', 'suspect', 'suspect'],
    [1, 2],
  ],
  [
    ['unmanaged', 'unmanaged', 'unmanaged'],
    [1, 2],
  ],
  [
    ['dead', 'dead', 'dead'],
    [1, 2],
  ],
])('node 2 is %j: the sessions %j remain', async (verdicts, remaining) => {
  expect(await sessionsAfter(verdicts.map(viewWith))).toEqual(remaining);
});

test('a node that has taken the address of a failed one keeps its sessions', async () => {
  const before = viewWith('unreachable');
  const third = { ...nodeOf({ ordinal: 3 }), record: { ...recordOf(3), address: recordOf(2).address } };
  const view = { ...before, nodes: [...before.nodes, third] };
  expect(await sessionsAfter([view, view, view])).toEqual([1, 2]);
});
