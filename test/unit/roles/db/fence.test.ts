import { describe, expect, it } from 'vitest';
import { type Commits, type Fence, fenceDetails, judgeFence, notFenced } from '../../../../roles/db/fence.ts';

type Round = readonly [commits: Commits | undefined, storeAnswered: boolean, hasLink?: boolean];

const times = (count: number, round: Round): Round[] => Array.from({ length: count }, () => round);
const stuck: Commits = { waiting: 1, acknowledged: 7 };
const cutOff = times(6, [stuck, false]);

describe('the fence of a primary', () => {
  it.each<{ when: string; rounds: readonly Round[]; is: Fence | undefined }>([
    { when: 'commits have waited for five rounds without the store', rounds: cutOff, is: 'killed' },
    { when: 'they have waited for four rounds', rounds: cutOff.slice(1), is: undefined },
    { when: 'the store answers', rounds: times(60, [stuck, true]), is: undefined },
    {
      when: 'the store has answered once meanwhile',
      rounds: [...cutOff.slice(1), [stuck, true], ...cutOff.slice(2)],
      is: undefined,
    },
    { when: 'no commit waits', rounds: times(60, [{ ...stuck, waiting: 0 }, false]), is: undefined },
    {
      when: 'commits always wait, but an acker answers',
      rounds: Array.from({ length: 60 }, (_, acknowledged): Round => [{ waiting: 9, acknowledged }, false]),
      is: undefined,
    },
    {
      when: 'the server did not answer in between',
      rounds: [...cutOff.slice(1), [undefined, false], ...cutOff.slice(1)],
      is: undefined,
    },
    {
      when: 'it was killed 29 rounds ago',
      rounds: [...cutOff, ...times(29, [undefined, false])],
      is: 'killed',
    },
    {
      when: 'it was killed 30 rounds ago',
      rounds: [...cutOff, ...times(30, [undefined, false])],
      is: 'reads',
    },
    {
      when: 'its cable was pulled until just now',
      rounds: [...cutOff, ...times(99, [undefined, false, false]), [undefined, false]],
      is: 'killed',
    },
    { when: 'the store is back', rounds: [...cutOff, [undefined, true]], is: undefined },
  ])('when $when: $is', ({ rounds, is }) => {
    const judged = rounds.reduce((before, round) => judgeFence(before, ...round), notFenced);
    expect(judged.fence).toBe(is);
  });
});

it.each([
  { count: 5, details: {} },
  { count: 6, details: { stalled: 'yes' } },
])(
  'after $count rounds with the store but without an acker, the primary reports $details',
  ({ count, details }) => {
    const judged = times(count, [stuck, true]).reduce(
      (before, round) => judgeFence(before, ...round),
      notFenced,
    );
    expect(fenceDetails(judged)).toEqual(details);
  },
);
