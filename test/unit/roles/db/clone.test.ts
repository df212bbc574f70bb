import { describe, expect, it } from 'vitest';
import { ensureClone } from '../../../../roles/db/clone.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import type { CloneStep } from '../../../../roles/model/step.ts';
import { debian, type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

type Sketch = Partial<NodeSketch> & { readonly load?: number };

const replica: Sketch = { details: { db: { serves: 'replica', lag: 'ok' } } };

/** b1 has no data yet, and b2 is the primary. `others` are b3 and so on. */
function cloneOf(self: Sketch, others: readonly Sketch[]): CloneStep | undefined {
  const sketches: readonly Sketch[] = [self, { details: { db: { serves: 'primary' } } }, ...others];
  const view = viewOf(...sketches.map((one, at) => ({ ordinal: at + 1, roles: ['db' as const], ...one })));
  const nodes = view.nodes.map((node, at) =>
    node.facts === undefined ? node : { ...node, facts: { ...node.facts, load: sketches[at]?.load ?? 0 } },
  );
  const database = { primary: recordOf(2).id, since: '2026-01-01T00:00:00.000Z', epoch: 3 };
  return ensureClone({ ...view, nodes, database, confirmed: true }, nothingObserved)[0];
}

describe('a copy of the databases', () => {
  it.each<{ when: string; others: Sketch[]; from: number }>([
    { when: 'there is no replica', others: [], from: 2 },
    { when: 'a replica keeps up', others: [{ ...replica, load: 3 }], from: 3 },
    { when: 'one of two replicas is busy', others: [{ ...replica, load: 3 }, replica], from: 4 },
    {
      when: 'the replica is late',
      others: [{ details: { db: { serves: 'replica', lag: 'behind' } } }],
      from: 2,
    },
    { when: 'the replica is silent', others: [{ ...replica, verdict: 'unmanaged' }], from: 2 },
    { when: 'the replica has a later MariaDB', others: [{ ...replica, ...debian(13) }], from: 2 },
  ])('comes from b$from when $when', ({ others, from }) => {
    expect(cloneOf({}, others)?.donor).toBe(recordOf(from).id);
  });

  it.each([
    { own: 100, bytes: 6_250_000 },
    { own: 10_000, bytes: 62_500_000 },
    { own: null, bytes: 62_500_000 },
  ])('uses half of the slower network: $own Mbit/s and 1000 Mbit/s', ({ own, bytes }) => {
    expect(cloneOf({ hardware: { networkMbit: own } }, [])?.bytesPerSecond).toBe(bytes);
  });
});
