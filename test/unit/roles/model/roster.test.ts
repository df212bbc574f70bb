import { describe, expect, it } from 'vitest';
import { type DiskState, diskDetails } from '../../../../roles/model/disk-report.ts';
import { type EndpointState, type Roster, rosterOf } from '../../../../roles/model/roster.ts';
import type { NodeView, Verdict } from '../../../../roles/model/view.ts';
import { type NodeSketch, nodeOf, ready, starting, viewOf } from '../../../support/sketches.ts';

interface Case {
  readonly verdict?: Verdict;
  readonly proved?: boolean;
  readonly drained?: boolean;
  readonly before?: EndpointState;
  readonly state: EndpointState;
  readonly weight?: number;
}

function endpointOf({ verdict = 'alive', proved = true, drained = false, before }: Case): Roster {
  const node = nodeOf({ ordinal: 1, verdict, health: { web: proved ? ready : starting } });
  const view = { ...viewOf({ ordinal: 1 }), nodes: [{ ...node, record: { ...node.record, drained } }] };
  return rosterOf(view, 'web', () => (before === undefined ? undefined : { state: before, weight: 100 }));
}

describe('weights', () => {
  const big = nodeOf({ ordinal: 1, health: { web: ready }, hardware: { cores: 8 } });
  const unheard = nodeOf({ ordinal: 2, silent: true });
  const weights = (nodes: readonly NodeView[], inForce?: number): readonly number[] =>
    rosterOf({ ...viewOf({ ordinal: 1 }), nodes }, 'web', () =>
      inForce === undefined ? undefined : { state: 'ready', weight: inForce },
    ).endpoints.map(({ weight }) => weight);

  it.each([
    { what: 'stay the same while the hardware of a node is unknown', inForce: 60, is: [60, 60] },
    { what: 'are estimated if there are no earlier weights', inForce: undefined, is: [100, 13] },
    { what: 'are estimated if the earlier state is drained', inForce: 0, is: [100, 13] },
  ])('$what', ({ inForce, is }) => {
    expect(weights([big, unheard], inForce)).toEqual(is);
  });

  it('depend on the hardware when it is known', () => {
    const small = nodeOf({ ordinal: 2, health: { web: ready }, hardware: { cores: 4 } });
    expect(weights([big, small], 77)).toEqual([100, 50]);
  });
});

describe('an endpoint', () => {
  const cases: readonly Case[] = [
    { state: 'ready', weight: 100 },
    { proved: false, state: 'out' },
    { proved: false, before: 'ready', state: 'ready' },
    { drained: true, state: 'drain' },
    { drained: true, before: 'ready', proved: false, state: 'drain' },
    { drained: true, before: 'out', proved: false, state: 'out' },
    { before: 'drain', proved: false, state: 'ready' },
    { verdict: 'suspect', state: 'ready', weight: 50 },
    { verdict: 'suspect', drained: true, state: 'drain', weight: 50 },
    { verdict: 'unmanaged', before: 'ready', proved: false, state: 'ready', weight: 100 },
    { verdict: 'unmanaged', before: 'out', state: 'out' },
    { verdict: 'unmanaged', state: 'ready' },
    { verdict: 'unreachable', before: 'ready', state: 'out' },
    { verdict: 'dead', before: 'ready', state: 'out' },
    { verdict: 'left', before: 'ready', state: 'out' },
  ];
  it.each(cases)('$verdict, proved $proved, drained $drained, was $before: $state', (row) => {
    const [endpoint] = endpointOf(row).endpoints;
    expect(endpoint?.state).toBe(row.state);
    if (row.weight !== undefined) expect(endpoint?.weight).toBe(row.weight);
  });

  it('does not change the revision of the roster while its node is only suspect', () => {
    const calm = endpointOf({ state: 'ready' });
    expect(endpointOf({ verdict: 'suspect', state: 'ready' }).revision).toBe(calm.revision);
    expect(endpointOf({ drained: true, state: 'drain' }).revision).not.toBe(calm.revision);
  });
});

describe('a node with a broken disk', () => {
  const disk = (state: DiskState): NodeSketch['details'] => ({
    node: diskDetails({ web: { on: '/', state, freeMiB: 0, sizeMiB: 9 } }),
  });
  const states = (...found: readonly DiskState[]): string[] =>
    rosterOf(
      viewOf(
        ...found.map((state, at) => ({
          ordinal: at + 1,
          health: { web: ready },
          details: disk(state) ?? {},
        })),
      ),
      'web',
    ).endpoints.map(({ state }) => state);

  it.each([
    { disks: ['silent', 'ok'], are: ['drain', 'ready'] },
    { disks: ['read-only', 'failing', 'full'], are: ['drain', 'drain', 'ready'] },
    { disks: ['silent', 'silent'], are: ['ready', 'ready'] },
  ] as const)('gets new requests only if no other node can take them: $disks', ({ disks, are }) => {
    expect(states(...disks)).toEqual(are);
  });
});

describe('a web server that reports itself as failing', () => {
  const failing = { state: 'failing', reason: 'HAProxy in front of the databases has failed' } as const;

  it.each([
    { verdict: 'alive', other: ready, are: ['drain', 'ready'] },
    { verdict: 'alive', other: failing, are: ['ready', 'ready'] },
    { verdict: 'unmanaged', other: ready, are: ['ready', 'ready'] },
  ] as const)('$verdict, beside one that is $other.state: $are', ({ verdict, other, are }) => {
    const view = viewOf(
      { ordinal: 1, verdict, health: { web: failing } },
      { ordinal: 2, health: { web: other } },
    );
    const { endpoints } = rosterOf(view, 'web', () => ({ state: 'ready', weight: 100 }));
    expect(endpoints.map(({ state }) => state)).toEqual(are);
  });
});

it.each([
  { reads: 'down', is: 'drain' },
  { reads: 'up', is: 'ready' },
])('a web server whose writes are down and whose reads are $reads: $is', ({ reads, is }) => {
  const health = { web: ready };
  const view = viewOf(
    { ordinal: 1, health, details: { web: { writes: 'down', reads } } },
    { ordinal: 2, health },
  );
  expect(rosterOf(view, 'web').endpoints[0]?.state).toBe(is);
});
