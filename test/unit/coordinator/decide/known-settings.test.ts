import { expect, it } from 'vitest';
import { requireSettingsKnown } from '../../../../coordinator/decide/known-settings.ts';
import { backupMark } from '../../../../roles/model/backup.ts';
import { durabilityMark, timeZoneMark } from '../../../../roles/model/database.ts';
import { trustedMark } from '../../../../roles/model/trusted-proxies.ts';
import { type NodeSketch, viewOf } from '../../../support/sketches.ts';

const marks = [backupMark, durabilityMark, trustedMark, timeZoneMark].map(({ name, value }) => [name, value]);
const current: NodeSketch = { ordinal: 1, details: { node: Object.fromEntries(marks) } };
const older: NodeSketch = { ordinal: 2 };

it.each([
  { what: 'refused while a node is older', nodes: [current, older], before: false, is: false },
  { what: 'accepted if all nodes know it', nodes: [current], before: false, is: true },
  {
    what: 'accepted if a node is down',
    nodes: [current, { ordinal: 2, silent: true }],
    before: false,
    is: true,
  },
  { what: 'accepted if it was set before', nodes: [current, older], before: true, is: true },
])('a new setting is $what', ({ nodes, before, is }) => {
  for (const wanted of [
    { backup: {} },
    { balancer: { trusted: [] } },
    { db: { timeZone: 'utc' } },
    { db: { durability: 'strict' } },
  ]) {
    const view = { ...viewOf(...nodes), settings: before ? wanted : { balancer: {} } };
    expect(() => requireSettingsKnown(view, { balancer: {} })).not.toThrow();
    const change = (): void => requireSettingsKnown(view, wanted);
    if (is) expect(change).not.toThrow();
    else expect(change).toThrow(expect.objectContaining({ code: 'not-allowed' }));
  }
});
