import { expect, test } from 'vitest';
import { clusterOf, settle, withNodes } from '../../../support/sketched-clusters.ts';
import { ready, recordOf } from '../../../support/sketches.ts';

// A cluster has more balancers than it needs after the operator has removed its second shared address.
test.each([
  { racks: ['a', 'a', 'b'], remain: ['b1', 'b3'] },
  { racks: ['a', 'a', 'b', 'b'], remain: ['b1', 'b3'] },
  { racks: ['a', 'a', 'b', 'b', 'c', 'c'], remain: ['b1', 'b3', 'b5'] },
  { racks: ['a', 'b', 'c'], remain: ['b1', 'b2', 'b3'] },
  { racks: ['a', 'a', 'a'], remain: ['b1', 'b2', 'b3'] },
])('of equal balancers in the racks $racks, $remain remain', ({ racks, remain }) => {
  const cluster = withNodes(
    clusterOf(racks.map(() => 'small')),
    racks.map((_, index) => index + 1),
    (node) => ({
      ...node,
      roles: ['balancer'],
      ...(node.facts && { facts: { ...node.facts, health: { balancer: ready } } }),
    }),
  );
  const domains = Object.fromEntries(racks.map((rack, index) => [recordOf(index + 1).id, rack]));
  const balancers = settle({ ...cluster, domains }).view.nodes.filter(({ roles }) =>
    roles.includes('balancer'),
  );
  expect(balancers.map(({ record }) => record.name)).toEqual(remain);
});
