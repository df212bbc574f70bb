import { expect, it } from 'vitest';
import { type Commit, twoPrimaries } from '../../lab/harness/commit-probe.ts';

const commit = (
  server: string,
  sequence: number | undefined,
  begunMs: number,
  endedMs = begunMs + 1,
): Commit => ({
  server,
  row: begunMs,
  begunMs,
  endedMs,
  sequence,
});

it.each([
  {
    what: 'a move and a move back',
    commits: [commit('b1', 1, 0), commit('b2', 2, 10), commit('b1', 3, 20)],
    count: 0,
  },
  {
    what: 'a late answer of the former primary',
    commits: [commit('b1', 1, 0, 50), commit('b2', 2, 10)],
    count: 0,
  },
  { what: 'a commit without a number', commits: [commit('b2', 2, 0), commit('b1', undefined, 10)], count: 0 },
  { what: 'the same number twice', commits: [commit('b1', 2, 0), commit('b2', 2, 0)], count: 1 },
  { what: 'a former primary that continues', commits: [commit('b2', 9, 0), commit('b1', 3, 10)], count: 1 },
])('the signs of two primaries in $what: $count', ({ commits, count }) => {
  expect(twoPrimaries(commits)).toHaveLength(count);
});
