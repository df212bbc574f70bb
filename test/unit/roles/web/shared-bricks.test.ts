import { describe, expect, it } from 'vitest';
import type { Health } from '../../../../roles/model/facts.ts';
import { type Answer, nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { markLostBricks } from '../../../../roles/web/shared-bricks.ts';
import { clientDetail, remountShared } from '../../../../roles/web/shared-remount.ts';
import { nodeOf, ready, viewOf } from '../../../support/sketches.ts';

const due = { 'shared-client': 'large' };

const server = (ordinal: number, storage: Health = ready, part = 'held', web = {}): NodeView =>
  nodeOf({
    ordinal,
    health: { web: ready, storage },
    details: { web: { shared: 'gluster', ...web }, storage: { part, volume: 'started' } },
  });

/** The view of b1. */
const viewWith = (third = server(3), first = server(1)): View => ({
  ...viewOf({ ordinal: 1 }),
  nodes: [first, server(2), third],
});

const answer = (text: string): Answer => ({ ok: true, status: 0, text });

const line = (ordinal: number, unit: string): string =>
  `0      0      ${server(1).record.address}:49150 ${server(ordinal).record.address}:49154 cgroup:/system.slice/${unit}     \n`;

/** The client is connected to these nodes. The process that heals the volume is always connected to b3. */
const seen = (ordinals: readonly number[], mark: string): Observed => {
  const lines = [...ordinals.map((one) => line(one, 'muster-shared.service')), line(3, 'glusterd.service')];
  return { ...nothingObserved, answers: { bricks: answer(lines.join('')), 'brick-lost': answer(mark) } };
};

describe('the connections of the client to the bricks', () => {
  it.each([
    { what: 'all exist', to: [1, 2, 3], mark: '', steps: [], detail: {} },
    { what: 'one is missing', to: [1, 2], mark: '', steps: ['shared-brick-marked'], detail: {} },
    { what: 'one has been missing for a moment', to: [1, 2], mark: 'new', steps: [], detail: {} },
    { what: 'one stays missing', to: [1, 2], mark: 'old', steps: [], detail: due },
    { what: 'it is back', to: [1, 2, 3], mark: 'old', steps: ['shared-brick-unmarked'], detail: {} },
    { what: 'none is known', to: [], mark: '', steps: [], detail: {} },
  ])('$what', ({ to, mark, steps, detail }) => {
    expect(markLostBricks(viewWith(), seen(to, mark)).map(({ id }) => id)).toEqual(steps);
    expect(clientDetail(viewWith(), seen(to, mark))).toEqual(detail);
  });

  it.each<{ what: string; third: NodeView; detail: object }>([
    { what: 'is dead', third: { ...server(3), verdict: 'dead' }, detail: {} },
    { what: 'has a failing brick', third: server(3, { state: 'failing', reason: 'ended' }), detail: {} },
    { what: 'has no brick', third: server(3, ready, 'free'), detail: {} },
    { what: 'waits for a repair', third: server(3, { state: 'starting', reason: 'copies' }), detail: due },
  ])('one is missing to a node that $what', ({ third, detail }) => {
    expect(clientDetail(viewWith(third), seen([1, 2], 'old'))).toEqual(detail);
  });

  it('a client that has given up a brick starts again without requests, and the new one gets its full time', () => {
    const steps = remountShared(viewWith(server(3), server(1, ready, 'held', due)), seen([1, 2], 'old'));
    expect(steps).toMatchObject([
      { id: 'traffic-end-awaited' },
      { id: 'requests-finished' },
      { id: 'shared-remounted', why: 'its client does not connect to the copy on b3' },
      { id: 'shared-brick-unmarked' },
    ]);
  });
});
