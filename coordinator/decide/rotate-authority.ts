import {
  type AuthorityRotation,
  reportedSignature,
  rotationFact,
} from '../../roles/model/authority-rotation.ts';
import type { Decided } from '../../roles/model/decisions.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import { present } from './choose-nodes.ts';

/** The name of the secret that holds the key of the authority. */
export const authoritySecret = 'authority';

/** The name of the secret that holds the key of the next authority until it is in use. */
export const nextAuthoritySecret = 'authority-next';

/** What the leader does next so that removed nodes lose the key of the cluster's authority. */
export type RotationStep =
  | { readonly does: 'start'; readonly number: number; readonly removed: AuthorityRotation['removed'] }
  /** `rotation`: as it is in its next stage. */
  | { readonly does: 'advance'; readonly rotation: AuthorityRotation };

/**
 * Starts a rotation after each removal of a node, and continues it when all living nodes have carried out the present
 * stage. Every removal counts: no record says which nodes have had the key. So does `muster operator rm`, as soon as the node
 * would not get the new key.
 */
export function nextRotationStep(
  view: View,
  {
    rotations,
    tombstones,
    secrets,
    formerOperators,
  }: Pick<Decided, 'rotations' | 'tombstones' | 'secrets' | 'formerOperators'>,
): RotationStep | undefined {
  const last = rotations.at(-1);
  if (last === undefined || last.stage === 'complete' || isKeyLost(view, last, secrets)) {
    const earlier = rotations.filter(({ stage }) => stage !== 'trusted');
    const distrusted = [
      ...Object.entries(formerOperators)
        .filter(([node]) => !(node in (secrets[authoritySecret] ?? {})) && !(node in tombstones))
        .map(([node, { since }]) => [node, since] as const),
      ...Object.values(tombstones).map(({ tombstone }) => [tombstone.nodeId, tombstone.at] as const),
    ];
    const removed = Object.fromEntries(
      distrusted.filter(([node, at]) => !earlier.some((rotation) => rotation.removed[node] === at)),
    );
    if (Object.keys(removed).length === 0) return undefined;
    return { does: 'start', number: (last?.number ?? 0) + 1, removed };
  }
  if (lateNodes(view, last).length > 0) return undefined;
  if (last.stage === 'in-use') return { does: 'advance', rotation: { ...last, stage: 'complete' } };
  const signatures = Object.fromEntries(
    view.nodes.flatMap(({ record: { id }, facts }) => {
      const signature = reportedSignature(last, facts?.details?.node?.[rotationFact]);
      return signature === undefined || last.members[id] === undefined ? [] : [[id, signature]];
    }),
  );
  return { does: 'advance', rotation: { ...last, stage: 'in-use', signatures } };
}

/** The living nodes that have not carried out the present stage. The rotation waits for them. */
export function lateNodes(view: View, rotation: AuthorityRotation): readonly NodeView[] {
  return present(view).filter(
    ({ facts }) => reportedSignature(rotation, facts?.details?.node?.[rotationFact]) === undefined,
  );
}

/** Whether all nodes that could open the key of the next authority are gone. Then another rotation takes its place. */
function isKeyLost(view: View, { stage }: AuthorityRotation, secrets: Decided['secrets']): boolean {
  const holders = secrets[nextAuthoritySecret] ?? {};
  return stage === 'trusted' && !present(view).some(({ record }) => record.id in holders);
}
