import { authoritySecret, nextAuthoritySecret } from '../../coordinator/decide/rotate-authority.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import type { Decisions, Files } from '../../roles/model/ports.ts';
import { voterRecords } from '../../roles/node/standing.ts';
import { openKey, readAuthorityKey } from '../identity/authority.ts';
import { authorityHolders, sealAuthority } from '../identity/seal-authority.ts';
import { isSealedTo } from '../identity/sealed.ts';

/**
 * Keeps the authority's key sealed to the voters and one standby, so that admissions continue after the failure of
 * any single node. The same applies to the key of the next authority, if there is one. Does nothing if the keys are
 * already sealed to them, or if this node does not have them.
 */
export async function keepAuthority(
  files: Files,
  decisions: Decisions,
  { known }: Pick<DecisionSource, 'known'>,
): Promise<void> {
  const set = known();
  if (set === undefined) return;
  const voters = voterRecords(set).map(({ id }) => id);
  const holders = authorityHolders(set, voters);
  const names =
    nextAuthoritySecret in set.secrets ? [authoritySecret, nextAuthoritySecret] : [authoritySecret];
  for (const name of names) {
    const sealed = set.secrets[name];
    if (sealed !== undefined && isSealedTo(sealed, holders)) continue;
    // A new voter may not have the key yet. Another voter seals it, because a node cannot open what is not for it.
    const key =
      name === authoritySecret ? readAuthorityKey({ files, known }) : openKey({ files, known }, name);
    const caKeyPem = await key.catch(() => undefined);
    if (caKeyPem !== undefined) await sealAuthority(decisions, caKeyPem, voters, name);
  }
}
