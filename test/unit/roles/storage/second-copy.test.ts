import { describe, expect, it } from 'vitest';
import { storageRisks } from '../../../../agent/api/risks/storage.ts';
import { nodeNamed } from '../../../../coordinator/decide/node-commands.ts';
import { consequenceOf, removalOf } from '../../../../coordinator/decide/removal.ts';
import { keepStorage } from '../../../../coordinator/decide/storage.ts';
import { bricksAfter } from '../../../../coordinator/decide/storage-bricks.ts';
import { brickOf } from '../../../../roles/model/storage.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { details } from '../../../../roles/storage/health.ts';
import { storageSettingsOf } from '../../../../roles/storage/settings.ts';
import { rowOf } from '../../../../roles/storage/volume.ts';
import {
  b1,
  b2,
  b3,
  done,
  held,
  ids,
  info,
  marked,
  node,
  plan,
  pool,
  running,
  seenBy,
  volumeOn,
} from '../../../support/storage-sketches.ts';

const three = volumeOn(1, 2, 3);
const [b4 = ''] = ids(4);
const two = { ...held, row: rowOf([b1, b2]), backlog: 'none' };
const nodes = [node(1, two), node(2, two), node(3, { ...two, part: 'free' })];
const volume = info([b1, b2]);

const without = (lost: string, verdict: NodeView['verdict'] = 'dead'): NodeView[] =>
  nodes.map((one) => (one.record.id === lost ? { ...one, verdict } : one));

describe('a volume with two of its three bricks', () => {
  it.each([
    {
      when: 'the second is complete',
      seen: nodes,
      steps: [`gluster volume add-brick muster replica 3 ${brickOf(b3)} force`],
    },
    { when: 'the second lacks files', seen: nodes.with(0, node(1, { ...two, backlog: 'some' })), steps: [] },
    {
      when: 'a report is older than the second',
      seen: nodes.with(0, node(1, { ...two, row: rowOf([b1]) })),
      steps: [],
    },
    { when: 'the second is down', seen: without(b2), steps: [] },
  ])('gets the third or not: $when', ({ seen, steps }) => {
    const view = seenBy(1, three, seen);
    expect(done(plan(view, marked(running(view, { volume }))))).toEqual(steps);
  });

  it.each([
    { when: 'all are up', seen: nodes, bricks: [b1, b2, b3] },
    { when: 'the second is dead', seen: without(b2), bricks: [b1, b4, b3] },
    { when: 'the third is dead', seen: without(b3), bricks: [b1, b2, b4] },
    { when: 'the first is dead', seen: without(b1), bricks: [b1, b2, b3] },
    { when: 'the first was removed', seen: without(b1, 'left'), bricks: [b4, b2, b3] },
  ])('uses a free node or not: $when', ({ seen, bricks }) => {
    const decided = { ...three, keeper: seen.find(({ verdict }) => verdict === 'alive')?.record.id ?? '' };
    expect(bricksAfter(seenBy(1, decided, [...seen, node(4)]), decided, () => false).nodes).toEqual(bricks);
  });

  it('loses its first node only if the operator accepts the loss of files', () => {
    const said = { ...two, row: rowOf([b2, b1]) };
    const seen = [node(1, said), { ...node(2, said), verdict: 'dead' as const }, node(3, said)];
    const view = seenBy(1, volumeOn(2, 1, 3), seen);
    const first = nodeNamed(view, 'b2');
    expect(() => removalOf(view, first)).toThrow('the only copy');
    expect(removalOf(view, first, true)).toEqual({ ready: true });
    expect(consequenceOf(view, first)).toContain('not copied yet are lost');
  });

  it('moves the second copy before it gets the third', () => {
    const view = seenBy(1, volumeOn(1, 4, 3), [...without(b2), node(4)]);
    expect(done(plan(view, marked(running(view, { volume, pool: pool(b3, b4) }))))).toEqual([
      `gluster volume replace-brick muster ${brickOf(b2)} ${brickOf(b4)} commit force`,
    ]);
  });

  it.each([
    { lost: b1, says: 'uploaded files are not available' },
    { lost: b2, says: 'stay available while b1 is up' },
  ])('reports a lost node: $says', ({ lost, says }) => {
    const risks = storageRisks(seenBy(3, three, without(lost)));
    expect(risks.map(({ sentence }) => sentence).join()).toContain(says);
  });
});

describe('a volume with one of its three bricks', () => {
  const one = { ...held, row: rowOf([b2]) };
  const decided = { ...volumeOn(2, 1, 3), keeper: b1 };
  const changesIn = (view: View): string[] =>
    keepStorage(view, { revision: 1, entries: {} }, new Date(0)).map(({ id }) => id);
  const seen = (lost: string, verdict: NodeView['verdict']): NodeView[] =>
    [node(1, one), node(2, one), node(3, one), node(4)].map((each) =>
      each.record.id === lost ? Object.assign(each, { verdict }) : each,
    );

  it.each([
    { when: 'all are up', lost: b3, verdict: 'alive', changes: [] },
    { when: 'the third is dead', lost: b3, verdict: 'dead', changes: ['storage.bricks-changed'] },
    { when: 'the first is dead', lost: b2, verdict: 'dead', changes: [] },
    { when: 'the first was removed', lost: b2, verdict: 'left', changes: ['storage.begun-again'] },
  ] as const)('continues or not: $when', ({ lost, verdict, changes }) => {
    expect(changesIn(seenBy(1, decided, seen(lost, verdict)))).toEqual(changes);
  });

  it.each([
    { when: 'the keeper reports it', members: seen(b2, 'dead') },
    { when: 'the keeper is silent', members: seen(b2, 'dead').with(0, node(1, {})) },
  ])('loses its first node only with the consent of the operator: $when', ({ members }) => {
    const view = seenBy(1, decided, members);
    const first = nodeNamed(view, 'b2');
    expect(() => removalOf(view, first)).toThrow('the only copy');
    expect(removalOf(view, first, true)).toEqual({ ready: true });
    expect(consequenceOf(view, first)).toContain('all common files are lost');
    expect(storageRisks(view).map(({ code }) => code)).toContain('files-away');
  });

  it.each([1, 3])('is not given up while node %i is silent', (ordinal) => {
    expect(changesIn(seenBy(1, decided, seen(b2, 'left').with(ordinal - 1, node(ordinal, {}))))).toEqual([]);
  });

  it.each([
    { verdict: 'dead', changes: [] },
    { verdict: 'left', changes: ['storage.begun-again'] },
  ] as const)('is not managed by a node outside its pool: the first is $verdict', ({ verdict, changes }) => {
    const members = [node(1), { ...node(2, one), verdict }, node(3)];
    expect(changesIn(seenBy(1, { ...decided, keeper: b2 }, members))).toEqual(changes);
  });
});

describe('a check that did not end in time', () => {
  const late = { ok: false, error: 'no answer within 5 s' } as const;

  it.each([
    { check: 'backlog', bricks: [b1, b2] },
    { check: 'brick', bricks: [b1] },
  ])('starts no step: $check', ({ check, bricks }) => {
    const view = seenBy(1, bricks.length === 1 ? volumeOn(1) : three, nodes);
    expect(done(plan(view, marked(running(view, { volume: info(bricks), [check]: late }))))).toEqual([]);
  });

  it.each([
    { check: 'backlog', ordinal: 1, says: { backlog: 'unknown' } },
    { check: 'content', ordinal: 3, says: { part: 'occupied' } },
  ])('is not reported as good: $check', ({ check, ordinal, says }) => {
    const view = seenBy(ordinal, three, nodes);
    const observed = running(view, { volume, [check]: late });
    expect(details({ view, observed, settings: storageSettingsOf(view) })).toMatchObject(says);
  });

  it('is a risk, so that no storage node is stopped', () => {
    const seen = [node(1, { ...held, backlog: 'unknown' }), node(2, held), node(3, held)];
    expect(storageRisks(seenBy(1, three, seen))).toMatchObject([{ code: 'copies-behind' }]);
  });
});
