import * as z from 'zod';
import { Event } from '../../roles/model/event.ts';
import { Health } from '../../roles/model/facts.ts';
import { FailureDomain } from '../../roles/model/identifiers.ts';
import { NodeId, RoleName } from '../../roles/model/node.ts';
import { PlaceableRole, schemaVersion } from './cluster.ts';

/** How well a node suits a role, and why it does not have the role. The points are out of 100. */
const RoleChoice = z.strictObject({
  role: PlaceableRole,
  points: z.number(),
  /** What the points are for. `most`: the points for a machine that has enough of it. */
  parts: z.array(z.strictObject({ text: z.string(), points: z.number(), most: z.number() })),
  /** Absent if the node has the role. */
  whyNot: z.string().exactOptional(),
  /** The other nodes, the highest score first. */
  others: z.array(z.strictObject({ name: z.string(), points: z.number(), has: z.boolean() })),
});
export type RoleChoice = z.infer<typeof RoleChoice>;

/** `GET /v1/nodes/<id or name>/why` */
export const WhyReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  node: z.strictObject({ id: NodeId, name: z.string(), address: z.string() }),
  roles: z.array(z.strictObject({ role: RoleName, why: z.string(), ...Health.shape })),
  /** The roles that the node can never have, with the reason. */
  never: z.array(z.strictObject({ role: RoleName, why: z.string() })),
  /** One entry for each role that muster assigns. An agent of a former version sends none. */
  choices: z.array(RoleChoice).default([]),
  events: z.array(Event),
});
export type WhyReport = z.infer<typeof WhyReport>;

/** `GET /v1/plan/cluster`: the changes of roles that will follow from the present state, in stages. */
export const ClusterPlanReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  stages: z.array(
    z.strictObject({
      /** The condition, for example `when the new roles are ready`. */
      when: z.string(),
      /** One sentence for each change, with its reason. */
      changes: z.array(z.string()),
    }),
  ),
});
export type ClusterPlanReport = z.infer<typeof ClusterPlanReport>;

/** The body of `PUT /v1/nodes/<id or name>/domain`. Null removes the node from its failure domain. */
export const FailureDomainChange = z.strictObject({ domain: FailureDomain.nullable() });
export type FailureDomainChange = z.infer<typeof FailureDomainChange>;
