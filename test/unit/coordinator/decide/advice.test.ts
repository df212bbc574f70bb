import { expect, test } from 'vitest';
import { advise, type Measured } from '../../../../coordinator/decide/advice.ts';
import type { SeriesName } from '../../../../coordinator/protocol/history.ts';
import type { RoleName } from '../../../../roles/model/node.ts';
import { sampleHardware } from '../../../support/sample-views.ts';

type Figures = Partial<Record<SeriesName, number>>;

/** A node with these figures in its second interval, and nothing before. */
const measured = (name: string, role: RoleName, figures: Figures): Measured => ({
  report: {
    node: {
      id: name,
      name,
      address: '',
      self: false,
      verdict: 'alive',
      drained: false,
      roles: [{ role, state: 'ready', reason: '' }],
    },
    hardware: { ...sampleHardware, cores: 4, networkMbit: 100 },
    ...(role === 'web' ? { phpWorkers: 50 } : {}),
  },
  series: Object.fromEntries(Object.entries(figures).map(([key, value]) => [key, [null, value]])),
});

test.each<{ balancer?: Figures; web?: Figures; db?: Figures; first: string; at: number }>([
  { web: { loadPerCore: 0.5 }, first: 'web: processors', at: 200 },
  { web: { loadPerCore: 3 }, first: 'web: processors', at: 100 },
  { db: { loadPerCore: 0.8 }, first: 'db: processors of b3', at: 125 },
  { balancer: { responseSeconds: 0.4, cacheHitShare: 0.5 }, first: 'web: 50 PHP workers', at: 250 },
  { balancer: { sentBytesPerSecond: 6_250_000 }, first: 'balancer: network of b1', at: 200 },
])('the first limit is $first, at $at requests a second', ({ balancer, web, db, first, at }) => {
  const { limits } = advise([
    measured('b1', 'balancer', { requestsPerSecond: 100, ...balancer }),
    measured('b2', 'web', { loadPerCore: 0.1, ...web }),
    measured('b3', 'db', { loadPerCore: 0.1, writesPerSecond: 5, ...db }),
  ]);
  expect(limits[0]).toMatchObject({ what: first, requestsPerSecond: at });
});

test('an idle cluster gets no estimate', () => {
  expect(advise([measured('b1', 'web', { requestsPerSecond: 0.2, loadPerCore: 0.1 })]).limits).toEqual([]);
});
