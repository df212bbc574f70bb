import { expect, it } from 'vitest';
import type { Observed } from '../../../../roles/model/observed.ts';
import { details, health } from '../../../../roles/storage/health.ts';
import { changeMarkPath, writtenPath } from '../../../../roles/storage/observed.ts';
import { rowOf } from '../../../../roles/storage/volume.ts';
import {
  b1,
  b2,
  b3,
  held,
  info,
  marked,
  node,
  output,
  plan,
  running,
  seenBy,
  settings,
  volumeOn,
  written,
} from '../../../support/storage-sketches.ts';

const three = [b1, b2, b3];

const [restart, unmark] = ['glusterd-restarted', 'change-unmarked'];

/** With a mark that is `new` or `old`, or without one. */
function withMark(seen: Observed, mark: string | undefined): Observed {
  if (mark === undefined) return seen;
  return {
    ...seen,
    files: { ...seen.files, [changeMarkPath]: { sha256: '', mode: 0o644, owner: 'root:root' } },
    answers: { ...seen.answers, overdue: output(mark === 'old' ? changeMarkPath : '') },
  };
}

it.each([
  { what: 'the keeper restarts it at once', self: 1, steps: [restart] },
  { what: 'another node records the time', steps: ['change-marked'] },
  { what: 'it waits for the command', mark: 'new', steps: [] },
  { what: 'then it restarts it', mark: 'old', steps: [restart, unmark] },
  { what: 'the keeper has finished', self: 1, inFile: three, steps: [] },
  { what: 'another node has finished', inFile: three, mark: 'old', steps: [unmark] },
])('glusterd reports three bricks: $what', ({ self = 2, inFile = [b1], mark, steps }) => {
  const view = seenBy(self, volumeOn(1, 2, 3), [node(1, held), node(2, held), node(3, held)]);
  const observed = withMark(written(marked(running(view, { volume: info(three) })), ...inFile), mark);
  expect(plan(view, observed).map(({ id }) => id)).toEqual(steps);
  expect(health({ view, settings, observed }).state).toBe(inFile === three ? 'ready' : 'starting');
  expect(details({ view, settings, observed })['row']).toBe(rowOf(inFile));
  expect(details({ view, settings, observed })['change']).toBe(inFile === three ? undefined : 'unfinished');
});

const before = { glusterd: 'runs', epoch: '9', row: rowOf([b1]) };

it.each([
  { when: 'no node saved the change', moves: true },
  { when: 'the change may be in progress', mark: 'new', moves: false },
  { when: 'it got no files', content: 'g', moves: false },
  { when: 'another node saved the change', first: node(1, { ...before, row: rowOf(three) }), moves: false },
  { when: 'another node is silent', first: { ...node(1, before), verdict: 'dead' as const }, moves: false },
  { when: 'it has the only copy', self: 1, moves: false },
])(
  'a node moves its files aside or not: $when',
  ({ self = 2, mark = 'old', content = 'gx', first = node(1, before), moves }) => {
    const view = seenBy(self, volumeOn(1, 2, 3), [first, node(2, before), node(3, before)]);
    const observed = withMark(marked(running(view, { volume: info([b1]), content: output(content) })), mark);
    expect(plan(view, observed).some(({ id }) => id === 'former-files-kept')).toBe(moves);
  },
);

it.each([
  { part: 'free', steps: ['copy-added'] },
  { part: 'occupied', steps: [] },
])('the keeper adds only a folder without files: $part', ({ part, steps }) => {
  const view = seenBy(1, volumeOn(1, 2, 3), [node(1, before), node(2, before), node(3, { ...before, part })]);
  expect(plan(view, marked(running(view, { volume: info([b1]) }))).map(({ id }) => id)).toEqual(steps);
});

const unfinished = node(3, { ...before, change: 'unfinished' });
const { facts: _facts, ...unheard } = node(3, before);

it.each([
  { when: 'has no unfinished change', third: node(3, before), steps: ['copy-added', 'volume-started'] },
  { when: 'has an unfinished change', third: unfinished, steps: [] },
  { when: 'has not reported yet', third: unheard, steps: [] },
  {
    when: 'had one, and is dead',
    third: { ...unfinished, verdict: 'dead' as const },
    steps: ['copy-added', 'volume-started'],
  },
])('the commands of a keeper without its brick, if another node $when', ({ third, steps }) => {
  const view = seenBy(1, volumeOn(1, 2, 3), [node(1, before), node(2, before), third]);
  const observed = marked(running(view, { volume: info([b1]), brick: output('', 1) }));
  expect(plan(view, observed).map(({ id }) => id)).toEqual(steps);
});

it.each([
  { what: 'a second copy with the same version', row: [b1, b2], version: '3', raises: true },
  { what: 'a second copy with a later version', row: [b1, b2], version: '4', raises: false },
  { what: 'the same description', row: [b1], version: '3', raises: false },
  { what: 'a second copy, and this node has none', self: 3, row: [b1, b2], version: '3', raises: false },
])('another node has saved $what', ({ self = 1, row, version, raises }) => {
  const second = node(2, { ...before, row: rowOf(row), version });
  const view = seenBy(self, volumeOn(1, 2, 3), [node(1, before), second, node(3, before)]);
  const seen = written(marked(running(view, { volume: info([b1]) })), b1);
  const steps = plan(view, {
    ...seen,
    texts: { [writtenPath]: `${seen.texts[writtenPath] ?? ''}version=3\n` },
  });
  expect(steps.map(({ id }) => id).join() === `version-raised,${restart}`).toBe(raises);
});
