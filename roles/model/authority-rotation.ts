import * as z from 'zod';
import { PublicKey } from './admission.ts';
import { encodedBytes } from './encoded.ts';
import { ClusterId, NodeId } from './identifiers.ts';

/**
 * A new certificate authority in place of the former one, whose key a removed node may still have. `trusted`: the
 * nodes learn to accept both. `in-use`: the new one signs everything, and each node gets a certificate of it.
 * `complete`: the former one is no longer accepted.
 */
export const AuthorityRotation = z.strictObject({
  clusterId: ClusterId,
  /** Counts the rotations of the cluster, from 1. */
  number: z.int().min(1),
  startedAt: z.iso.datetime(),
  /** The pin of the former authority's key: `sha256//` and base64. */
  former: z.string(),
  /** The certificate of the new authority, in PEM. */
  certificate: z.string(),
  /** The removals that are the reason: when each node was removed, or lost its operator. */
  removed: z.record(NodeId, z.iso.datetime()),
  /** The identity keys (Ed25519) of the nodes that are in the cluster. */
  members: z.record(NodeId, PublicKey),
  stage: z.enum(['trusted', 'in-use', 'complete']),
  /**
   * The signatures of the members over `rotationText`. They are complete from the stage `in-use` on. A node that was
   * off meanwhile checks them.
   */
  signatures: z.record(NodeId, encodedBytes(64)),
});
export type AuthorityRotation = z.infer<typeof AuthorityRotation>;

/** The text that the members sign. It contains all that stays the same in every stage. */
export function rotationText(rotation: AuthorityRotation): string {
  const { clusterId, number, startedAt, former, certificate, removed, members } = rotation;
  const canonical = { clusterId, number, startedAt, former, certificate, removed, members };
  return `muster authority 1\n${JSON.stringify(canonical)}`;
}

/**
 * The entry of `details.node` in which a node reports that all its services have carried out the present stage. Older
 * versions of muster do not report it, so the rotation waits for them.
 */
export const rotationFact = 'rotation';

/** The entry of `details.node` that names the ca.crt and the certificate that the services of the node use now. */
export const pkiFact = 'pki';

/** The value of the entry. Both arguments are the SHA-256 of a file, in hexadecimal. */
export function pkiReport(authority: string, certificate: string): string {
  return `${authority.slice(0, 16)} ${certificate.slice(0, 16)}`;
}

/** The value of `rotationFact`. `signature`: in the stage `trusted`. */
export function rotationReport({ number, stage }: AuthorityRotation, signature = ''): string {
  return `${String(number)} ${stage} ${signature}`.trim();
}

/** The signature in a report for this rotation and stage. Undefined if the node has not carried out the stage. */
export function reportedSignature(rotation: AuthorityRotation, report = ''): string | undefined {
  const [number, stage, signature = ''] = report.split(' ');
  return number === String(rotation.number) && stage === rotation.stage ? signature : undefined;
}
