import { expect, it } from 'vitest';
import { nodeStatus } from '../../../../agent/api/status.ts';
import { verdictOf } from '../../../../agent/api/verdict.ts';
import type { Health } from '../../../../roles/model/facts.ts';
import { type NodeSketch, nodeOf } from '../../../support/sketches.ts';

const ready: Health = { state: 'ready', reason: '' };
const node = (ordinal: number, db: Health['state'], more: Partial<NodeSketch> = {}): NodeSketch => ({
  ordinal,
  roles: ['balancer', 'web', 'db'],
  health: { balancer: ready, web: ready, db: { state: db, reason: 'why' } },
  ...more,
});

it.each([
  { what: 'all is well', nodes: [node(1, 'ready')], sentence: 'OK: one node serves web pages.' },
  {
    what: 'an application fails on healthy nodes',
    nodes: [node(1, 'ready')],
    hasErrors: true,
    sentence: 'Degraded: many requests get an error.',
  },
  {
    what: 'a failed role comes before one that waits for it',
    nodes: [node(1, 'ready'), node(2, 'starting'), node(3, 'failing')],
    sentence: 'Degraded: db on b3 is failing (why); db on b2 is starting (why).',
  },
  {
    what: 'the asked node comes first',
    nodes: [node(1, 'starting'), node(2, 'ready', { verdict: 'dead' })],
    sentence: 'Degraded: db on b1 is starting (why); b2 is dead.',
  },
])('$what', ({ nodes, hasErrors = false, sentence }) => {
  const all = nodes.map((sketch) => nodeStatus(nodeOf(sketch), sketch.ordinal === 1));
  const found = { stopped: [], blocked: [], faults: [], hasErrors, duplicate: undefined };
  expect(verdictOf(all, found).sentence).toBe(sentence);
});
