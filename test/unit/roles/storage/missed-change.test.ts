import { expect, it } from 'vitest';
import type { Step } from '../../../../roles/model/step.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { writtenPath } from '../../../../roles/storage/observed.ts';
import { rowOf } from '../../../../roles/storage/volume.ts';
import {
  b1,
  b2,
  b3,
  done,
  held,
  info,
  marked,
  node,
  plan,
  running,
  seenBy,
  volumeOn,
  written,
} from '../../../support/storage-sketches.ts';

const [one, two, three] = [[b1], [b1, b2], [b1, b2, b3]];
const [lower, restart] = ['version-lowered', 'glusterd-restarted'];

/** Nodes 1 to 4 report these bricks with this version. */
const reporting = (bricks: readonly string[], version: number): NodeView[] =>
  [1, 2, 3, 4].map((ordinal) => node(ordinal, { ...held, row: rowOf(bricks), version: String(version) }));

const withDeadFirst = (nodes: readonly NodeView[]): NodeView[] =>
  nodes.map((each) => (each.record.id === b1 ? { ...each, verdict: 'dead' } : each));

/** The plan of a node that has saved these bricks with version 5. */
function planOf(self: number, saved: readonly string[], nodes: NodeView[]): readonly Step[] {
  const view = seenBy(self, volumeOn(1, 2, 3), nodes);
  const seen = written(marked(running(view, { volume: info(saved) })), ...saved);
  return plan(view, { ...seen, texts: { [writtenPath]: `${seen.texts[writtenPath] ?? ''}version=5\n` } });
}

it.each([
  { who: 'the second node missed its brick', self: 2, saved: one, nodes: reporting(two, 6) },
  { who: 'the third node missed the second brick', self: 3, saved: one, nodes: reporting(two, 6) },
  { who: 'the second node missed the third brick', self: 2, saved: two, nodes: reporting(three, 6) },
  { who: 'a free node missed a brick', self: 4, saved: two, nodes: reporting(three, 6) },
  {
    who: 'a node missed its brick, and another is dead',
    self: 3,
    saved: two,
    nodes: withDeadFirst(reporting(three, 6)),
  },
])('restarts glusterd: $who', ({ self, saved, nodes }) => {
  expect(planOf(self, saved, nodes).map(({ id }) => id)).toEqual([restart]);
});

it('lowers its version first if the others have the same one', () => {
  const steps = planOf(3, one, reporting(two, 5));
  expect(steps.map(({ id }) => id)).toEqual([lower, restart]);
  expect(done(steps)[0]).toBe(`sed --in-place s/^version=5$/version=4/ ${writtenPath}`);
});

it.each([
  { when: 'all have the same bricks', saved: two, nodes: reporting(two, 6) },
  { when: 'the reports are older than the change', saved: three, nodes: reporting(two, 4) },
  {
    when: 'the others disagree',
    saved: one,
    nodes: reporting(two, 6).with(2, node(3, { ...held, version: '6' })),
  },
  { when: 'one of the others is silent', saved: one, nodes: reporting(two, 6).with(2, node(3, {})) },
  { when: 'its brick is needed for a majority', saved: two, nodes: withDeadFirst(reporting(three, 6)) },
])('does nothing: $when', ({ saved, nodes }) => {
  expect(planOf(2, saved, nodes)).toEqual([]);
});
