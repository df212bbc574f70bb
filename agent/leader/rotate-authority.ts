import { type KeyObject, X509Certificate } from 'node:crypto';
import {
  authoritySecret,
  nextAuthoritySecret,
  nextRotationStep,
} from '../../coordinator/decide/rotate-authority.ts';
import { type DecisionSet, decode, encode } from '../../coordinator/store/codec.ts';
import { ifUnchanged } from '../../coordinator/store/compare-and-swap.ts';
import { admissionsKey, keyOf } from '../../coordinator/store/keys.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import type { AuthorityRotation } from '../../roles/model/authority-rotation.ts';
import type { Undecoded } from '../../roles/model/decisions.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Decisions, Files } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import { voterRecords } from '../../roles/node/standing.ts';
import { openAuthority, openKey } from '../identity/authority.ts';
import { requireCluster } from '../identity/cluster-of.ts';
import { pinOf } from '../identity/pin.ts';
import { memberKeys } from '../identity/prove-rotations.ts';
import { authorityHolders } from '../identity/seal-authority.ts';
import { sealTo } from '../identity/sealed.ts';
import {
  authorityKeysOf,
  authoritySigningKey,
  signAdmission,
  signTombstone,
} from '../identity/signatures.ts';
import { verifyAdmission, verifyTombstone } from '../identity/verify.ts';
import type { Journal } from '../runtime/journal.ts';

export interface RotateParts {
  readonly files: Files;
  readonly clock: Clock;
  readonly decisions: Decisions;
  readonly journal: Pick<Journal, 'tell'>;
  readonly source: Pick<DecisionSource, 'snapshot'>;
  readonly view: () => View | undefined;
}

/**
 * Replaces the authority of the cluster after a node was removed, one stage at a time. Only the leader does this. A
 * stage that another change prevented is tried again in the next turn. So is one that needs a key that this node
 * cannot open yet.
 */
export async function rotateAuthority(parts: RotateParts): Promise<void> {
  const [view, snapshot] = [parts.view(), parts.source.snapshot()];
  const set = decode(snapshot);
  if (view === undefined || set.leader?.node !== view.self) return;
  const step = nextRotationStep(view, set);
  if (step === undefined) return;
  const change =
    step.does === 'start'
      ? await started(parts, set, step, view.cluster.name)
      : await advanced(parts, set, step.rotation);
  if (change === undefined) return;
  const { put, remove = [] } = change;
  // An admission that is written at the same time may have a signature of the former authority.
  const transaction = ifUnchanged(snapshot, { put: encode(put), remove }, [keyOf('cluster'), admissionsKey]);
  const { committed } = await parts.decisions.transact(transaction);
  const stage = put.rotations?.[0]?.stage;
  if (committed && stage !== undefined) {
    await parts.journal.tell({ kind: 'info', id: `authority.${stage}`, sentence: sentences[stage] });
  }
}

const sentences: Readonly<Record<AuthorityRotation['stage'], string>> = {
  trusted:
    'the certificate authority of the cluster is replaced, because a removed node or a former operator may still have its key',
  'in-use':
    'the new certificate authority signs all certificates; the former one is accepted until each node has one',
  complete: 'the former certificate authority is no longer accepted',
};

interface Written {
  readonly put: Undecoded;
  readonly remove?: readonly string[];
}

/** Makes the new authority. Undefined if this node cannot open the present one, or if no node can get the new key. */
async function started(
  { files, clock }: RotateParts,
  set: DecisionSet,
  { number, removed }: Pick<AuthorityRotation, 'number' | 'removed'>,
  clusterName: string,
): Promise<Written | undefined> {
  const former = await openAuthority({ files, clock, known: () => set }).catch(() => undefined);
  const members = memberKeys(set.nodes);
  if (former === undefined || Object.keys(members).length === 0) return undefined;
  const { createAuthority } = await import('../host/certificates.ts');
  const clusterId = requireCluster(set).id;
  const made = await createAuthority({ clusterName, clusterId, now: clock.now() });
  const rotation: AuthorityRotation = {
    clusterId,
    number,
    startedAt: clock.now().toISOString(),
    former: pinOf(new X509Certificate(former.certificatePem)),
    certificate: made.certificatePem,
    removed,
    members,
    stage: 'trusted',
    signatures: {},
  };
  return { put: { rotations: [rotation], secrets: sealedKey(set, nextAuthoritySecret, made.privateKeyPem) } };
}

/** Signs all records again that have a signature of the former authority. */
async function advanced(
  { files }: RotateParts,
  set: DecisionSet,
  rotation: AuthorityRotation,
): Promise<Written | undefined> {
  const isFirst = rotation.stage === 'in-use';
  const name = isFirst ? nextAuthoritySecret : authoritySecret;
  const key = await openKey({ files, known: () => set }, name).catch(() => undefined);
  const caPem = await files.read(paths.authority);
  if (key === undefined || caPem === undefined) return undefined;
  const again = signedAgain(set, authorityKeysOf(caPem), rotation.certificate, authoritySigningKey(key));
  const put = { ...again, rotations: [rotation] };
  if (!isFirst) return { put };
  const secrets = sealedKey(set, authoritySecret, key);
  return { put: { ...put, secrets }, remove: [keyOf('secrets', nextAuthoritySecret)] };
}

function sealedKey(set: DecisionSet, name: string, keyPem: string): DecisionSet['secrets'] {
  const voters = voterRecords(set).map(({ id }) => id);
  const use = { clusterId: requireCluster(set).id, name };
  return { [name]: sealTo(Buffer.from(keyPem), authorityHolders(set, voters), use) };
}

/** Records with a valid signature of another authority get one of the new authority. Invalid records stay unchanged. */
export function signedAgain(
  { nodes, tombstones, cluster }: DecisionSet,
  accepted: readonly KeyObject[],
  certificatePem: string,
  signingKey: KeyObject,
): Pick<Undecoded, 'nodes' | 'tombstones'> {
  const { id = '', generation = 0 } = cluster ?? {};
  const former = { authority: accepted, cluster: { id, generation }, tombstones: {} };
  const present = { ...former, authority: authorityKeysOf(certificatePem) };
  return {
    nodes: nodes.flatMap((node) => {
      const { admission } = node;
      if (admission === undefined || verifyAdmission(admission, present).ok) return [];
      const isGood = verifyAdmission(admission, former).ok;
      return isGood ? [{ ...node, admission: signAdmission(admission.record, signingKey) }] : [];
    }),
    tombstones: Object.fromEntries(
      Object.entries(tombstones).flatMap(([node, signed]) => {
        const isDue = !verifyTombstone(signed, present).ok && verifyTombstone(signed, former).ok;
        return isDue ? [[node, signTombstone(signed.tombstone, signingKey)]] : [];
      }),
    ),
  };
}
