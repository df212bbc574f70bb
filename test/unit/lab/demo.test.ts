import { expect, test } from 'vitest';
import { ledgerLines, plugsOf } from '../../lab/commands/demo-story.ts';

test('a seed always gives the same power losses, and each kind once', () => {
  expect(plugsOf(7)).toEqual(plugsOf(7));
  expect(plugsOf(7)).not.toEqual(plugsOf(8));
  expect(new Set(plugsOf(7).map(({ victim }) => victim)).size).toBe(4);
});

test('the ledger shows what is missing, and the longest pause of each kind', () => {
  const pauses = [
    { pages: 1_240, orders: 100, sessions: 300 },
    { pages: 40, orders: 3_100, sessions: 200 },
  ];
  const text = ledgerLines({ acknowledged: 900, lost: 2, lostSessions: 0, pauses }).join('\n');
  expect(text).toMatch(/acknowledged: +900\n.*found: +898\n/);
  expect(text).toContain('pages 1.2 s, orders 3.1 s, sessions 0.3 s');
});
