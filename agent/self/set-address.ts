import { ChangeReport, reportedError } from '../../coordinator/protocol/cluster.ts';
import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId, NodeRecord } from '../../roles/model/node.ts';
import { jsonOf } from '../../roles/model/text.ts';
import type { AddressKeeper } from './own-address.ts';

interface SetAddressParts {
  readonly config: { readonly nodeId: NodeId };
  readonly ownAddress: Pick<AddressKeeper, 'move'>;
  readonly source: { readonly peers: Pick<PeerApi, 'ask'> };
}

/**
 * The node saves its address before it answers, and a write may take 15 s (agent/host/write-queue.ts). It is also busy if
 * another node has just moved, because all its services get new files. The CLI waits for a minute.
 */
const deadlineMs = 30_000;

/**
 * Moves a node to another address of its machine. The node itself carries this out, not the store of decisions: the
 * nodes do not reach the store while all of them wait for their former network. Returns a sentence about the change.
 * Throws the errors of `AddressKeeper.move`, and `peer-unreachable`.
 */
export async function setAddress(
  { config, ownAddress, source }: SetAddressParts,
  node: NodeRecord,
  address: string,
): Promise<string> {
  if (node.id === config.nodeId) return ownAddress.move(address);
  const path = `/v1/nodes/${node.id}/address`;
  const request = { method: 'PUT', path, body: JSON.stringify({ address }), deadlineMs } as const;
  const { body } = await source.peers.ask(node, request);
  const report = ChangeReport.safeParse(jsonOf(body));
  if (report.success) return report.data.sentence;
  throw (
    reportedError(body) ??
    new MusterError('peer-unreachable', {
      what: `the answer of ${node.name} is not valid`,
      why: 'it runs another version of muster',
      next: `on ${node.name}: muster node set ${node.name} --address ${address}`,
    })
  );
}
