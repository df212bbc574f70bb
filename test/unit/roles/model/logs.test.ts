import { expect, test } from 'vitest';
import { commandMark } from '../../../../roles/model/command.ts';
import type { Facts } from '../../../../roles/model/facts.ts';
import { logNodesOf, logsMark } from '../../../../roles/model/logs.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { type NodeParts, nodeView } from '../../../support/sample-views.ts';

const started = { [commandMark.name]: commandMark.value };
const sends: Partial<Facts> = {
  details: { node: { ...started, [logsMark.name]: logsMark.value } },
};

function node(ordinal: number, said: Partial<Facts>, parts: NodeParts = {}): NodeView {
  const { facts, ...made } = nodeView(ordinal, parts);
  return facts === undefined ? made : { ...made, facts: { ...facts, ...said } };
}

test.each([
  { when: 'is dead', first: node(1, sends, { verdict: 'dead' }), names: 'b1,b2' },
  {
    when: 'has just started',
    first: node(1, { applied: { node: 'r1' }, details: { node: {} } }),
    names: 'b1,b2',
  },
  { when: 'was removed', first: node(1, sends, { verdict: 'left' }), names: 'b2,b3' },
  { when: 'sends no logs', first: node(1, { details: { node: started } }), names: 'b2,b3' },
  {
    when: 'starts without systemd',
    first: node(1, { applied: {} }, { hardware: { init: 'none' } }),
    names: 'b2,b3',
  },
])('the log nodes are $names when the first node $when', ({ first, names }) => {
  const found = logNodesOf({ nodes: [first, node(2, sends), node(3, sends)] });
  expect(found.map(({ record }) => record.name).join()).toBe(names);
});
