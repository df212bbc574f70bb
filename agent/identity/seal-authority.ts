import { authoritySecret, nextAuthoritySecret } from '../../coordinator/decide/rotate-authority.ts';
import { type DecisionSet, decode, encode } from '../../coordinator/store/codec.ts';
import { ifUnchanged } from '../../coordinator/store/compare-and-swap.ts';
import { decisionsPrefix, keyOf } from '../../coordinator/store/keys.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Decisions } from '../../roles/model/ports.ts';
import { requireCluster } from './cluster-of.ts';
import { isSealedTo, type Recipient, sealTo } from './sealed.ts';
import { isKeyOf } from './trusted-authorities.ts';

/**
 * Returns the nodes that must be able to open the authority's key: every voter, and the first other node with an operator
 * as a standby. So admissions continue after the failure of any single node. A node without an admission has no key to
 * seal to.
 */
export function authorityHolders(
  { nodes, formerOperators }: Pick<DecisionSet, 'nodes' | 'formerOperators'>,
  voters: readonly NodeId[],
): readonly Recipient[] {
  const able = nodes.flatMap(({ id, admission }) =>
    admission === undefined ? [] : [{ nodeId: id, datagramKey: admission.record.datagramKey }],
  );
  const standby = able.find(({ nodeId }) => !voters.includes(nodeId) && !(nodeId in formerOperators));
  return able.filter((one) => voters.includes(one.nodeId) || one === standby);
}

/**
 * Keeps the key of the authority, or of the next one, sealed to its current holders only. Returns true if a new copy was
 * written. Returns false if nothing had to change or if another change was committed first; the next turn checks again.
 */
export async function sealAuthority(
  decisions: Decisions,
  caKeyPem: string,
  voters: readonly NodeId[],
  name = authoritySecret,
): Promise<boolean> {
  const snapshot = await decisions.read(decisionsPrefix);
  const set = decode(snapshot);
  const cluster = requireCluster(set);
  const holders = authorityHolders(set, voters);
  const sealed = set.secrets[name];
  if (holders.length === 0 || (sealed !== undefined && isSealedTo(sealed, holders))) return false;
  // The authority may have been replaced since this node read the key.
  const isNext = name === nextAuthoritySecret;
  const authority = set.rotations.findLast(({ stage }) => (stage === 'trusted') === isNext);
  if (authority === undefined ? isNext : !isKeyOf(caKeyPem, authority.certificate)) return false;
  const use = { clusterId: cluster.id, name };
  const put = encode({ secrets: { [name]: sealTo(Buffer.from(caKeyPem), holders, use) } });
  const { committed } = await decisions.transact(ifUnchanged(snapshot, { put }, [keyOf('cluster')]));
  return committed;
}
