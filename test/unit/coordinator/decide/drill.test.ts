import { expect, test } from 'vitest';
import { whyNoDrill } from '../../../../coordinator/decide/drill.ts';
import type { NodeStatus, StatusReport } from '../../../../coordinator/protocol/cluster.ts';
import type { RoleName } from '../../../../roles/model/node.ts';
import { fakeClient } from '../../../support/fake-client.ts';

const node = (name: string, ...roles: RoleName[]): NodeStatus => ({
  id: name,
  name,
  address: '10.0.0.1',
  self: false,
  verdict: 'alive',
  drained: false,
  roles: roles.map((role) => ({ role, state: 'ready', reason: '' })),
});

const nodes = [node('b1', 'web', 'cache'), node('b2', 'web', 'db'), node('b3', 'db', 'balancer')];
const risk = (code: string): Partial<StatusReport> => ({ risks: [{ code, sentence: code, next: '' }] });

test.each<[string, Partial<StatusReport>, string | undefined]>([
  ['b2', {}, undefined],
  ['b2', risk('backup-inside'), undefined],
  ['b2', risk('no-spare-voter'), 'no-spare-voter'],
  ['b2', risk('copies-behind'), 'copies-behind'],
  ['b2', { verdict: { level: 'degraded', sentence: 'b3 is dead' } }, 'b3 is dead'],
  ['b2', risk('no-vip'), undefined],
  ['b3', risk('no-vip'), 'no-vip'],
  ['b1', {}, 'no other node has the role cache'],
])('a drill of %s with %j is refused with: %s', async (name, more, why) => {
  const status: StatusReport = {
    ...(await fakeClient().status()),
    verdict: { level: 'ok', sentence: '' },
    risks: [],
    nodes,
    ...more,
  };
  expect(whyNoDrill(status, name)?.why).toBe(why);
});
