import { describe, expect, it } from 'vitest';
import { advance, applications } from '../../../../coordinator/decide/app-releases.ts';
import { newRollout, nextRolloutMs, nextStage, type Stage } from '../../../../coordinator/decide/rollout.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import type { Application } from '../../../../roles/model/application.ts';
import type { ApplicationOnNode } from '../../../../roles/model/application-facts.ts';
import { type Rollout, rolloutMark } from '../../../../roles/model/rollout.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { type Visits, visitDetails } from '../../../../roles/model/visits.ts';
import { needingPhp, sampleRelease, saying } from '../../../support/sample-application.ts';
import { at, inPhase, stored, time, to } from '../../../support/sample-rollout.ts';
import { debian13, type NodeSketch, nodeOf, recordOf, viewOf } from '../../../support/sketches.ts';

type Sketch = ApplicationOnNode & { readonly sketch?: Partial<NodeSketch>; readonly visits?: Visits };

/** The node with these counts of a rollout. */
function counting(node: NodeView, visits: Visits | undefined): NodeView {
  if (visits === undefined || node.facts === undefined) return node;
  const web = { ...node.facts.details?.web, ...visitDetails('shop', visits) };
  return { ...node, facts: { ...node.facts, details: { web } } };
}

/** Web nodes with these reports about `shop`, in this order. */
function nodes(...sketches: readonly Sketch[]): View {
  const all = sketches.map(({ sketch, visits, ...words }, index) =>
    counting(saying(nodeOf({ ordinal: index + 1, roles: ['web'], ...sketch }), words), visits),
  );
  return { ...viewOf(), self: recordOf(1).id, nodes: all };
}

const old: Sketch = { has: ['r1', 'r2'], serves: 'r1', result: { kind: 'proved', attempt: 7, why: '' } };
const fresh: Sketch = { ...old, serves: 'r2' };
const failing: Visits = {
  release: 'r2',
  requests: 100,
  failed: 50,
  medianMs: 20,
  visitors: 100,
  example: 'GET / answers 500',
};
const silent: Sketch = { ...fresh, sketch: { verdict: 'unreachable' } };

it.each([
  ['unmanaged', 1_199, undefined],
  ['unmanaged', 1_200, 'app.release-failed'],
  ['unreachable', 1, 'app.release-failed'],
] as const)('the node of a release command is %s after %d s: %s', (verdict, seconds, id) => {
  const next = {
    release: 'r2',
    phase: 'command',
    since: time(0),
    back: false,
    attempt: 7,
    node: recordOf(2).id,
  } as const;
  const view = nodes(old, { ...old, sketch: { verdict } });

  expect(advance(view, inPhase('command', { next }), at(seconds))?.id).toBe(id);
});

describe('a rollout', () => {
  it.each<{
    what: string;
    view: View;
    rollout: Rollout;
    application?: Application;
    now?: number;
    stage: Stage['kind'] | number[];
  }>([
    { what: 'begins with one node', view: nodes(old, old, old, old), rollout: to([]), stage: [1] },
    {
      what: 'does not begin with the node that runs the workers',
      view: nodes(old, old, old),
      rollout: to([]),
      application: inPhase('prove', { runner: recordOf(1).id }),
      stage: [2],
    },
    {
      what: 'does not begin with a node that gets no visitors',
      view: nodes({ ...old, sketch: { drained: true } }, old, old),
      rollout: to([]),
      stage: [2],
    },
    {
      what: 'does not begin while it is paused',
      view: nodes(old, old),
      rollout: to([], { paused: true }),
      stage: 'waits',
    },
    {
      what: 'does not begin while the reports of a node are not known',
      view: nodes(old, { ...old, sketch: { silent: true } }),
      rollout: to([]),
      stage: 'waits',
    },
    {
      what: 'fails if it is for a share of the visitors, and only one web node is left',
      view: nodes(old, silent),
      rollout: to([], { visitors: 5 }),
      stage: 'fails',
    },
    {
      what: 'goes to as many nodes as the operator wants',
      view: nodes(fresh, old, old),
      rollout: to([1], { servedSince: time(2), batch: 1 }),
      now: 7,
      stage: [1, 2],
    },
    {
      what: 'fails after the deadline of the operator',
      view: nodes(old, old),
      rollout: to([1], { deadlineSeconds: 9 }),
      now: 9,
      stage: 'fails',
    },
    {
      what: 'completes one failure domain before the next',
      view: {
        ...nodes(fresh, old, old, old),
        domains: { [recordOf(1).id]: 'left', [recordOf(4).id]: 'left' },
      },
      rollout: to([1], { servedSince: time(2) }),
      now: 7,
      stage: [1, 4],
    },
    { what: 'has no stages with one web node', view: nodes(old), rollout: to([]), stage: 'ends' },
    {
      what: 'has no stages if the release runs on other nodes than the former one',
      view: nodes(old, { ...old, sketch: { hardware: debian13 } }),
      rollout: to([]),
      application: inPhase('prove', { releases: [needingPhp('r1', '8.2.*'), sampleRelease('r2')] }),
      stage: 'ends',
    },
    {
      what: 'waits until the first node has switched',
      view: nodes(old, old, old),
      rollout: to([1]),
      now: 59,
      stage: 'waits',
    },
    {
      what: 'fails if the first node does not switch',
      view: nodes(old, old, old),
      rollout: to([1]),
      now: 60,
      stage: 'fails',
    },
    {
      what: 'compares when the first node has switched',
      view: nodes(fresh, old, old),
      rollout: to([1]),
      now: 2,
      stage: [1],
    },
    {
      what: 'compares for the wanted time',
      view: nodes(fresh, old, old),
      rollout: to([1], { servedSince: time(2) }),
      now: 6,
      stage: 'waits',
    },
    {
      what: 'fails at once if the release is worse',
      view: nodes({ ...fresh, visits: failing }, old, old),
      rollout: to([1], { servedSince: time(2) }),
      now: 3,
      stage: 'fails',
    },
    {
      what: 'fails if the release is worse while it is paused',
      view: nodes({ ...fresh, visits: failing }, old, old),
      rollout: to([1], { servedSince: time(2), paused: true }),
      now: 3,
      stage: 'fails',
    },
    {
      what: 'ignores the errors of the former release on the same node',
      view: nodes({ ...fresh, visits: { ...failing, release: 'r1' } }, old, old),
      rollout: to([1], { servedSince: time(2) }),
      now: 3,
      stage: 'waits',
    },
    {
      what: 'fails if the first node is lost',
      view: nodes(silent, old, old),
      rollout: to([1]),
      stage: 'fails',
    },
    {
      what: 'continues while only the agent of the first node is silent',
      view: nodes({ ...fresh, sketch: { verdict: 'unmanaged' } }, old, old),
      rollout: to([1], { servedSince: time(2) }),
      now: 3,
      stage: 'waits',
    },
    {
      what: 'goes on with half of the nodes',
      view: nodes(fresh, old, old, old, old),
      rollout: to([1], { servedSince: time(2) }),
      now: 7,
      stage: [1, 2, 3, 4],
    },
    {
      what: 'does not go on while it is paused',
      view: nodes(fresh, old, old, old, old),
      rollout: to([1], { servedSince: time(2), paused: true }),
      now: 7,
      stage: 'waits',
    },
    {
      what: 'waits for the health check of a node that was not ready before',
      view: nodes(fresh, old, { has: ['r1', 'r2'], serves: 'r1' }),
      rollout: to([1], { servedSince: time(2) }),
      now: 7,
      stage: 'waits',
    },
    {
      what: 'gives the release to all nodes when half of them have it',
      view: nodes(fresh, old, old),
      rollout: to([1], { servedSince: time(2) }),
      now: 7,
      stage: 'ends',
    },
    {
      what: 'waits for the first node also while its agent is silent',
      view: nodes({ ...old, sketch: { verdict: 'unmanaged' } }, old, old),
      rollout: to([1]),
      stage: 'waits',
    },
    {
      what: 'does not wait for another node whose agent is silent',
      view: nodes(fresh, { ...old, sketch: { verdict: 'unmanaged' } }, fresh, old),
      rollout: to([1, 2, 3], { servedSince: time(2), since: time(7) }),
      now: 8,
      stage: 'ends',
    },
    {
      what: 'does not wait for a node that is lost later',
      view: nodes(silent, fresh, fresh, old),
      rollout: to([1, 2, 3], { servedSince: time(2), since: time(7) }),
      now: 8,
      stage: 'ends',
    },
  ])('$what', ({ view, rollout, application = inPhase(), now = 1, stage }) => {
    const next = nextStage(view, application, rollout, at(now));

    if (typeof stage === 'string') expect(next.kind).toBe(stage);
    else expect(next).toMatchObject({ rollout: { nodes: to(stage).nodes } });
  });

  it('that fails makes only the updated nodes switch back, and then purges the cache', () => {
    const view = { ...nodes({ ...fresh, visits: failing }, old, old), rollouts: { shop: to([1]) } };

    const after = advance(view, inPhase(), at(3))?.application;

    expect(after).toMatchObject({
      current: 'r1',
      next: { release: 'r1', phase: 'purge', back: true },
      failed: { release: 'r2', why: expect.stringContaining('50 of 100 requests on b1') },
    });
    expect(after).not.toHaveProperty('former');
  });

  it('ends its comparison with a turn of the leader', () => {
    const rollouts = { shop: to([1], { servedSince: time(2) }) };
    const view = { ...nodes(fresh, old), rollouts, applications: [inPhase()] };

    expect([at(3), at(7)].map((now) => nextRolloutMs(view, now))).toEqual([4_000, undefined]);
  });
});

describe('the record of a rollout', () => {
  it('is kept while the last nodes switch', () => {
    const snapshot = stored(inPhase(), to([1], { servedSince: time(2) }));

    const [change] = applications(nodes(fresh, old, old), snapshot, at(7));

    expect(change).toMatchObject({ id: 'app.release-switched', transaction: { remove: [] } });
  });

  it.each([
    { what: 'is removed when all nodes have switched', part: {}, remove: [keyOf('rollouts', 'shop')] },
    { what: 'is kept while balancers may still send its chosen visitors', part: { visitors: 5 }, remove: [] },
  ])('$what', ({ part, remove }) => {
    const snapshot = stored(inPhase('switch', { current: 'r2', former: 'r1' }), to([1], part));

    const [change] = applications(nodes(fresh, fresh, fresh), snapshot, at(7));

    expect(change).toMatchObject({ transaction: { remove } });
  });

  const known = { details: { node: { [rolloutMark.name]: rolloutMark.value } } };
  it.each([
    { what: 'exists for a new release', sketches: [known, known], current: 'r1', seconds: undefined, is: 5 },
    { what: 'has the wanted time', sketches: [known, known], current: 'r1', seconds: 300, is: 300 },
    {
      what: 'does not exist if all nodes get it at once',
      sketches: [known],
      current: 'r1',
      seconds: 0,
      is: undefined,
    },
    {
      what: 'does not exist for a first release',
      sketches: [known],
      current: undefined,
      seconds: 300,
      is: undefined,
    },
    {
      what: 'does not exist with an older node',
      sketches: [known, {}],
      current: 'r1',
      seconds: 300,
      is: undefined,
    },
  ])('$what', ({ sketches, current, seconds, is }) => {
    const view = viewOf(...sketches.map((sketch, index) => ({ ordinal: index + 1, ...sketch })));
    const { current: _current, ...rest } = inPhase('spread');

    const rollout = newRollout(
      view,
      current === undefined ? rest : { ...rest, current },
      seconds === undefined ? {} : { canarySeconds: seconds },
    );

    expect(rollout?.canarySeconds).toBe(is);
  });
});
