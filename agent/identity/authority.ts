import { authoritySecret } from '../../coordinator/decide/rotate-authority.ts';
import type { DecisionSet } from '../../coordinator/store/codec.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import type { Authority } from './admit.ts';
import { readIdentity } from './node-files.ts';
import { openSealed } from './sealed.ts';
import { authorityKeysOf, authoritySigningKey } from './signatures.ts';
import { certificatesIn, isKeyOf, signingCertificate } from './trusted-authorities.ts';

export interface AuthorityParts {
  readonly files: Files;
  readonly clock: Clock;
  /** The decisions. A node that does not have the key on disk takes the sealed key from them. */
  readonly known: () => Pick<DecisionSet, 'secrets' | 'cluster' | 'rotations'> | undefined;
}

/**
 * Opens the authority of the cluster. The node needs the key on disk, or a sealed copy of it. Throws `not-allowed`
 * otherwise.
 */
export async function openAuthority(parts: AuthorityParts): Promise<Authority> {
  const { files, clock } = parts;
  const caPem = await files.read(paths.authority);
  const caKeyPem = await readAuthorityKey(parts);
  if (caPem === undefined || caKeyPem === undefined) throw noKey();
  const certificatePem = certificatesIn(caPem).find((one) => isKeyOf(caKeyPem, one));
  if (certificatePem === undefined) throw notTrustedYet();
  return {
    caPem,
    certificatePem,
    signingKey: authoritySigningKey(caKeyPem),
    publicKeys: authorityKeysOf(caPem),
    certify: async (order) => {
      // The X.509 library needs memory that the node does not need otherwise. It is loaded at the first admission.
      const { certifyKey } = await import('../host/certificates.ts');
      return certifyKey({ certificatePem, privateKeyPem: caKeyPem }, { ...order, now: clock.now() });
    },
  };
}

/**
 * Returns the authority's key as PEM, from the disk or from the decisions. Undefined if there is none. Throws
 * `not-allowed` if it is sealed to other nodes only.
 */
export async function readAuthorityKey(
  parts: Pick<AuthorityParts, 'files' | 'known'>,
): Promise<string | undefined> {
  const { files, known } = parts;
  const [caPem, onDisk] = [await files.read(paths.authority), await files.read(paths.authorityKey)];
  // The key on disk may be the one of a former authority.
  const isCurrent =
    caPem !== undefined &&
    onDisk !== undefined &&
    isKeyOf(onDisk, signingCertificate(caPem, known()?.rotations ?? []));
  return isCurrent ? onDisk : openKey(parts, authoritySecret);
}

/** Opens a key of an authority among the decisions. Undefined if there is none. Throws like `readAuthorityKey`. */
export async function openKey(
  { files, known }: Pick<AuthorityParts, 'files' | 'known'>,
  name: string,
): Promise<string | undefined> {
  const { secrets = {}, cluster } = known() ?? {};
  const sealed = secrets[name];
  const identity = await readIdentity(files);
  if (sealed === undefined || cluster === undefined || identity === undefined) return undefined;
  const own = { nodeId: identity.nodeId, privateKeyPem: identity.datagramPrivateKeyPem };
  return openSealed(sealed, own, { clusterId: cluster.id, name }).toString();
}

function noKey(): MusterError {
  return new MusterError('not-allowed', {
    what: 'this node cannot admit or remove other nodes',
    why: `it does not have the key of the cluster's authority (${paths.authorityKey})`,
    next: 'run the same command on a voter; muster status shows the voters',
  });
}

function notTrustedYet(): MusterError {
  return new MusterError('not-allowed', {
    what: 'this node cannot admit or remove other nodes now',
    why: `the authority of the cluster was replaced, and ${paths.authority} does not contain the new one yet`,
    next: 'run the same command again in a minute',
  });
}
