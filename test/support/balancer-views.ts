import { balancer } from '../../roles/balancer/index.ts';
import { BalancerSettings } from '../../roles/balancer/settings.ts';
import { nothingObserved, type Observed } from '../../roles/model/observed.ts';
import { ClusterSettings } from '../../roles/model/settings.ts';
import type { Step } from '../../roles/model/step.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import { applySteps } from './apply-steps.ts';
import { type NodeSketch, nodeOf, ready, recordOf, viewOf } from './sketches.ts';

export const settings = BalancerSettings.parse({});
export const vip = '10.77.0.100';

/** A node in 10.77.0.0/24. `applied` is what its balancer has in force. */
export function at(ordinal: number, applied = '', more: Omit<NodeSketch, 'ordinal'> = {}): NodeView {
  const interfaces = [{ name: 'eth0', address: recordOf(ordinal).address, prefix: 24 }];
  const health = { web: ready, balancer: ready };
  const roles: NodeView['roles'] = ordinal === 1 ? ['balancer', 'web'] : ['balancer'];
  const node = nodeOf({ health, roles, ...more, ordinal, hardware: { interfaces, ...more.hardware } });
  if (node.facts === undefined) return node;
  return { ...node, facts: { ...node.facts, applied: { balancer: applied } } };
}

/** The view of the first node. */
export function cluster(nodes: readonly NodeView[], vipSetting: unknown = vip): View {
  return {
    ...viewOf({ ordinal: 1 }),
    settings: { cluster: ClusterSettings.parse({ vip: vipSetting }) },
    nodes,
  };
}

export const plan = (view: View, observed: Observed): readonly Step[] =>
  balancer.plan({ view, settings, observed });

/** The machine after all steps of its plan. */
export const settled = (view: View): Observed => applySteps(nothingObserved, plan(view, nothingObserved));
