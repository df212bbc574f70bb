import { describe, expect, it } from 'vitest';
import { nodeNamed } from '../../../../coordinator/decide/node-commands.ts';
import { consequenceOf, removalOf } from '../../../../coordinator/decide/removal.ts';
import { keepStorage } from '../../../../coordinator/decide/storage.ts';
import { bricksAfter } from '../../../../coordinator/decide/storage-bricks.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { details } from '../../../../roles/storage/health.ts';
import { rowOf } from '../../../../roles/storage/volume.ts';
import {
  b1,
  b2,
  b3,
  done,
  held,
  info,
  local,
  marked,
  node,
  plan,
  pool,
  running,
  seenBy,
  settings,
  volumeOn,
} from '../../../support/storage-sketches.ts';

const withVerdict = (ordinal: number, verdict: NodeView['verdict']): NodeView => ({
  ...node(ordinal),
  verdict,
});

describe('node rm --lose-files', () => {
  const removal = (view: View): unknown => removalOf(view, nodeNamed(view, 'b2'), true);

  it('removes a dead node with the only copy, and says what is lost', () => {
    const view = seenBy(1, volumeOn(2), [node(1), withVerdict(2, 'dead')]);
    expect(removal(view)).toEqual({ ready: true });
    expect(consequenceOf(view, nodeNamed(view, 'b2'))).toContain('all common files are lost');
  });

  it.each([
    { what: 'a node that answers', view: seenBy(1, volumeOn(2), [node(1), node(2)]) },
    { what: 'a folder', view: seenBy(1, { ...local, keeper: b2 }, [node(1), withVerdict(2, 'dead')]) },
  ])('is refused for $what', ({ view }) => {
    expect(() => removal(view)).toThrow('the only copy');
  });
});

it.each([
  { what: 'is dead', holder: [withVerdict(1, 'dead')], bricks: undefined },
  { what: 'has left', holder: [withVerdict(1, 'left')], bricks: [b2] },
  { what: 'is no longer known', holder: [], bricks: [b2] },
])('the node with the only copy $what: the volume is on $bricks', ({ holder, bricks }) => {
  const view = seenBy(2, volumeOn(1), [...holder, node(2)]);
  const [change] = keepStorage(view, { revision: 1, entries: {} }, new Date(0));
  const decision = JSON.parse(change?.transaction.put?.[keyOf('storage')] ?? '{}') as { bricks?: string[] };
  expect(decision.bricks).toEqual(bricks);
});

it.each([
  { known: [b1], decided: [2], forgets: true },
  { known: [b1], decided: [3, 4, 5], forgets: true },
  { known: [b1], decided: [1], forgets: false },
  { known: [b2], decided: [3], forgets: false },
  { known: [b1], decided: [4, 2, 3], forgets: false },
  { known: [b1, b2, b3], decided: [2], forgets: false },
])(
  'b2 knows $known, and $decided is decided: it forgets the volume: $forgets',
  ({ known, decided, forgets }) => {
    const view = seenBy(2, volumeOn(...decided));
    const observed = running(view, { volume: info(known) });
    const steps = done(plan(view, observed));
    expect(details({ view, settings, observed })['glusterd']).toBe(forgets ? undefined : 'runs');
    expect(steps.some((step) => step.startsWith('rm --recursive'))).toBe(forgets);
  },
);

it.each([
  { decision: 'present', epoch: '9', steps: [`gluster peer probe ${b3}.muster`], bricks: [b1, b2, b3] },
  { decision: 'former', epoch: '8', steps: [], bricks: [b1] },
])('b3 follows the $decision decision: the volume is on $bricks', ({ epoch, steps, bricks }) => {
  const first = node(1, { ...held, row: rowOf([b1]), volume: 'started', adopted: 'yes' });
  const view = seenBy(1, volumeOn(1), [first, node(2), node(3, { glusterd: 'runs', part: 'free', epoch })]);
  expect(done(plan(view, marked(running(view, { volume: info([b1]), pool: pool(b2) }))))).toEqual(steps);
  expect(bricksAfter(view, volumeOn(1), () => false).nodes).toEqual(bricks);
});

it.each([
  { verdict: 'alive', adds: true },
  { verdict: 'unreachable', adds: false },
] as const)('the only copy is $verdict: a new keeper adds a second one: $adds', ({ verdict, adds }) => {
  const view = seenBy(2, { ...volumeOn(1, 2, 3), keeper: b2 }, [withVerdict(1, verdict), node(2), node(3)]);
  const steps = done(plan(view, running(view, { volume: info([b1]), pool: pool(b1, b3) })));
  expect(steps.some((step) => step.includes('add-brick'))).toBe(adds);
});
