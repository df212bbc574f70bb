import { explainRoles } from '../../coordinator/decide/explain-roles.ts';
import { whyNever } from '../../coordinator/decide/keep-role.ts';
import type { PlaceInput } from '../../coordinator/decide/place-input.ts';
import { schemaVersion } from '../../coordinator/protocol/cluster.ts';
import type { WhyReport } from '../../coordinator/protocol/placement.ts';
import type { Event } from '../../roles/model/event.ts';
import { isReachable, type NodeView } from '../../roles/model/view.ts';
import { healthOf } from './status.ts';

/** Explains what a node does: each role with the reason for its assignment and its health, and the other nodes. */
export function whyReport(input: PlaceInput, node: NodeView, events: readonly Event[]): WhyReport {
  const { id, name, address } = node.record;
  const roles = node.roles.map((role) => {
    const down = { state: 'failing', reason: `${name} is ${node.verdict}` } as const;
    const { state, reason } = isReachable(node) ? healthOf(node, role) : down;
    return { role, why: input.assignments[id]?.why[role] ?? 'no reason was recorded', state, reason };
  });
  const never = (['db', 'storage'] as const).flatMap((role) => {
    const why = whyNever(input.view, node, role);
    return why === undefined ? [] : [{ role, why }];
  });
  const choices = explainRoles(input, node);
  return { schemaVersion, node: { id, name, address }, roles, never, choices, events: [...events] };
}
