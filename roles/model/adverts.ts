import type { Observed } from './observed.ts';

/** The set in muster's nftables table with the addresses that may send VRRP adverts to this node. */
export const advertSources = 'balancers';

/**
 * The table that holds back connections to a shared address that is about to move. It is separate, because new rules replace
 * muster's main table with all its sets. A node that is being removed gets new rules every few seconds.
 */
export const handoverTable = 'muster_handover';

/** Matches the first packet of a connection. */
export const firstPacket = 'tcp flags & (fin | syn | rst | ack) == syn';

/** The question for the listing of muster's nftables table. */
export const firewallTable = { kind: 'table', family: 'inet', table: 'muster' } as const;

/**
 * The addresses in a set. `rules` is the text that muster writes or the kernel lists. Undefined if there is no such set.
 */
export function addressesIn(rules: string, name: string): readonly string[] | undefined {
  const set = new RegExp(`set ${name} \\{[^}]*elements = \\{([^}]*)\\}`).exec(rules);
  return set?.[1]?.split(',').map((address) => address.trim());
}

/** The addresses that may send adverts. Undefined if the rules have no such set. */
export function advertSourcesIn(rules: string): readonly string[] | undefined {
  return addressesIn(rules, advertSources);
}

/**
 * Whether the kernel accepts VRRP adverts from an address, according to the answer to the question
 * `firewall`. True if there is no table or no answer, because then no refusal is known.
 */
export function letsAdvertsIn({ answers }: Observed, address: string): boolean {
  const answer = answers['firewall'];
  if (answer?.ok !== true || answer.status !== 0) return true;
  return advertSourcesIn(answer.text)?.includes(address) ?? true;
}
