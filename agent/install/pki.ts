import { authoritySecret } from '../../coordinator/decide/rotate-authority.ts';
import { decode } from '../../coordinator/store/codec.ts';
import { loadSnapshot } from '../../coordinator/store/snapshot-file.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import { type Authority, createAuthority, issueCertificate } from '../host/certificates.ts';
import { openKey } from '../identity/authority.ts';
import type { NodeConfig } from '../identity/node-files.ts';

interface Parts {
  readonly files: Files;
  readonly clock: Clock;
}

/**
 * Creates the cluster's authority and the node's certificate if they are missing. Returns true if anything changed.
 */
export async function ensurePki(parts: Parts, config: NodeConfig, clusterName: string): Promise<boolean> {
  await parts.files.makeDirectory(paths.pki, { mode: 0o700 });
  const { authority, fresh } = await ensureAuthority(parts, config, clusterName);
  const issued = await ensureCertificate(parts, config, authority);
  return fresh || issued;
}

/**
 * Writes the authority's key to the disk of the only voter, if the decisions have a copy for it. The first node has the
 * key on its disk from the beginning. After its removal, another node may be the only voter.
 */
export async function restoreAuthorityKey(files: Files): Promise<void> {
  const snapshot = await loadSnapshot(files, paths.decisions);
  if (snapshot === undefined || (await files.inspect(paths.authorityKey)) !== undefined) return;
  const set = decode(snapshot);
  const key = await openKey({ files, known: () => set }, authoritySecret).catch(() => undefined);
  if (key !== undefined) await files.write(paths.authorityKey, key, { mode: 0o600 });
}

async function ensureAuthority(
  { files, clock }: Parts,
  config: NodeConfig,
  clusterName: string,
): Promise<{ authority: Authority; fresh: boolean }> {
  const certificatePem = await files.read(paths.authority);
  const privateKeyPem = await files.read(paths.authorityKey);
  if (certificatePem !== undefined && privateKeyPem !== undefined) {
    return { authority: { certificatePem, privateKeyPem }, fresh: false };
  }
  const authority = await createAuthority({ clusterName, clusterId: config.clusterId, now: clock.now() });
  await files.write(paths.authorityKey, authority.privateKeyPem, { mode: 0o600 });
  await files.write(paths.authority, authority.certificatePem, { mode: 0o644 });
  return { authority, fresh: true };
}

async function ensureCertificate(
  { files, clock }: Parts,
  config: NodeConfig,
  authority: Authority,
): Promise<boolean> {
  const privateKeyPem = await files.read(paths.certificateKey);
  if (privateKeyPem !== undefined && (await files.read(paths.certificate)) !== undefined) return false;
  const issued = await issueCertificate(authority, {
    nodeId: config.nodeId,
    names: [config.name],
    addresses: [config.address],
    now: clock.now(),
    // If only the certificate is missing, the key is used again, so that its pin stays the same.
    ...(privateKeyPem === undefined ? {} : { privateKeyPem }),
  });
  await files.write(paths.certificateKey, issued.privateKeyPem, { mode: 0o600 });
  await files.write(paths.certificate, issued.certificatePem, { mode: 0o644 });
  return true;
}
