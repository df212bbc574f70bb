import { reportedError } from '../../coordinator/protocol/cluster.ts';
import { saveSnapshot } from '../../coordinator/store/snapshot-file.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Hardware } from '../../roles/model/hardware.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Files } from '../../roles/model/ports.ts';
import { jsonOf } from '../../roles/model/text.ts';
import type { Token } from '../../roles/model/token.ts';
import { newCertificateKey } from '../host/certificates.ts';
import { chooseAddress } from '../host/choose-address.ts';
import { requireGoodAnswer } from '../identity/join-answer.ts';
import { type JoinAnswer, type JoinRequest, JoinReview, joinRequest } from '../identity/join-request.ts';
import { writeNetworkKey } from '../identity/network-key.ts';
import {
  type Identity,
  readIdentity,
  readNodeConfig,
  writeIdentity,
  writeNodeConfig,
} from '../identity/node-files.ts';
import { createIdentity } from '../identity/node-keys.ts';
import type { AskCluster, ClusterAnswer } from './ask-cluster.ts';
import type { LocalParts } from './parts.ts';
import { nameFrom } from './settle-config.ts';

/**
 * The only voter restarts etcd when a third node joins or is removed. In the lab, this takes 3 to 4 s. Often the next machine
 * joins just then.
 */
const storeWaitMs = 30_000;
const askEveryMs = 2_000;

/** The parts that a join needs: this machine, and access to the cluster. */
export interface JoinParts extends LocalParts {
  readonly cluster: AskCluster;
  readonly hardware: () => Promise<Pick<Hardware, 'release' | 'architecture'>>;
}

/** The request of this machine, with its keys. All of it is in memory only. */
export interface PreparedRequest {
  readonly token: Token;
  readonly identity: Identity;
  readonly certificateKeyPem: string;
  readonly request: JoinRequest;
}

/** Builds the signed request to join. Keys from an interrupted run are used again; otherwise new keys are created. */
export async function prepareRequest(
  parts: JoinParts,
  wishes: {
    readonly name?: string;
    readonly address?: string;
    readonly replaces?: string;
    readonly witness?: boolean;
  },
  token: Token,
): Promise<PreparedRequest> {
  const { files, commands, hostname } = parts;
  const identity = (await readIdentity(files)) ?? createIdentity();
  const certificateKeyPem = (await files.read(paths.certificateKey)) ?? (await newCertificateKey());
  const former = (await readNodeConfig(files))?.address;
  const request = joinRequest({
    token,
    identity,
    certificateKeyPem,
    name: wishes.name ?? nameFrom(hostname),
    address: await chooseAddress(commands, { asked: wishes.address, former, nodes: token.addresses }),
    ...(wishes.replaces === undefined ? {} : { replaces: wishes.replaces }),
    ...(wishes.witness === true ? { witness: true } : {}),
    hardware: await parts.hardware(),
  });
  return { token, identity, certificateKeyPem, request };
}

/**
 * Asks whether the cluster would admit this machine. Changes nothing on either side. Throws the cluster's refusal.
 */
export async function review(parts: JoinParts, asked: PreparedRequest): Promise<JoinReview> {
  const answer = await send(parts, '/v1/join?dry-run=1', asked);
  const found = JoinReview.safeParse(bodyOf(answer));
  if (found.success) return found.data;
  throw notUnderstood(answer);
}

/**
 * Asks for admission and writes the files that make this machine a node. The keys are written before the request,
 * because the answer may get lost.
 */
export async function admission(parts: JoinParts, asked: PreparedRequest): Promise<string> {
  const { files } = parts;
  const { token, identity, certificateKeyPem, request } = asked;
  await files.makeDirectory(paths.pki, { mode: 0o700 });
  await writeIdentity(files, identity);
  await files.write(paths.certificateKey, certificateKeyPem, { mode: 0o600 });
  const received = await send(parts, '/v1/join', asked);
  const answer = requireGoodAnswer({ ...received, token, request, answer: bodyOf(received) });
  await writeNode(files, token, answer);
  const { name, id, address } = answer.record;
  return [`${name} (${id}) at ${address}`, ...answer.notes].join('; ');
}

/** Repeats the request while the store does not answer. The cluster admits a machine only once: see `admit`. */
async function send(
  { cluster, clock }: JoinParts,
  path: string,
  asked: PreparedRequest,
): Promise<ClusterAnswer> {
  const endMs = clock.monotonicMs() + storeWaitMs;
  for (;;) {
    const answer = await cluster(asked.token, path, asked.request);
    if (reportedError(answer.body)?.code !== 'store-unreachable' || clock.monotonicMs() >= endMs)
      return answer;
    await clock.sleep(askEveryMs);
  }
}

/** Writes node.json last. If it exists, all other files exist too. */
async function writeNode(files: Files, { clusterId }: Token, answer: JoinAnswer): Promise<void> {
  const { id: nodeId, name, address } = answer.record;
  await files.write(paths.authority, answer.caPem, { mode: 0o644 });
  await files.write(paths.certificate, answer.certificatePem, { mode: 0o644 });
  await writeNetworkKey(files, answer.networkKey);
  await saveSnapshot(files, paths.decisions, answer.snapshot);
  await files.remove(paths.tombstone);
  await writeNodeConfig(files, { clusterId, nodeId, name, address });
}

/** Returns the answer as JSON. Throws the cluster's error if it refuses. */
function bodyOf(answer: ClusterAnswer): unknown {
  const found = jsonOf(answer.body);
  if (answer.status === 200 && found !== undefined) return found;
  throw reportedError(answer.body) ?? notUnderstood(answer);
}

function notUnderstood({ status, address }: ClusterAnswer): MusterError {
  return new MusterError('node-refused', {
    what: `the answer from ${address} is not valid: status ${status}`,
    why: 'another program or another version of muster runs there',
    next: 'muster status, on the node that created the token',
  });
}
