import { authoritySecret } from '../../../coordinator/decide/rotate-authority.ts';
import type { DecisionSet } from '../../../coordinator/store/codec.ts';
import type { RoleName } from '../../../roles/model/node.ts';
import { voterRecords } from '../../../roles/node/standing.ts';
import type { Recipient } from '../sealed.ts';

/**
 * The nodes that a secret is for: the nodes with a role (all have `node`), or those with the key of the authority. One of these
 * is no voter. It becomes one if all voters are lost, and must know their secrets then.
 */
type Audience = RoleName | 'authority';

/** The audience of a secret by the prefix of its name. */
const audiences: Readonly<Record<string, Audience>> = {
  'app-': 'web',
  'db-': 'web',
  'cert-': 'balancer',
  // Clients with a deploy key come to the shared address.
  deploys: 'balancer',
  // The ACME account, and keys of certificates that are not issued yet. A new leader may have to continue the orders.
  'acme-': 'authority',
  // The password of the backups, which contain the keys of the cluster.
  backup: 'authority',
  // Any node may be the last one that can send an alert.
  alerts: 'node',
  // The key of all sessions (roles/model/session-key.ts).
  sessions: 'web',
};

/** Returns the audience of a secret, or undefined for a secret that has other rules. */
export function audienceOf(name: string): Audience | undefined {
  return audiences[Object.keys(audiences).find((prefix) => name.startsWith(prefix)) ?? ''];
}

/**
 * Returns the nodes that must be able to open a secret: the nodes that need it, and the voters. The voters seal it to
 * nodes that need it later. A node without an admission has no key to seal to.
 */
export function holdersOf(
  name: string,
  known: Pick<DecisionSet, 'nodes' | 'voters' | 'assignments' | 'secrets'>,
): readonly Recipient[] {
  const audience = audienceOf(name);
  const { nodes, assignments, secrets } = known;
  const voters = new Set(voterRecords(known).map(({ id }) => id));
  return nodes.flatMap(({ id, admission }) => {
    const hasKey = id in (secrets[authoritySecret] ?? {});
    const audiencesOfNode = ['node', ...(assignments[id]?.roles ?? []), ...(hasKey ? ['authority'] : [])];
    const needs = audience !== undefined && audiencesOfNode.includes(audience);
    if (admission === undefined || !(needs || voters.has(id))) return [];
    return [{ nodeId: id, datagramKey: admission.record.datagramKey }];
  });
}
