import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import type { Release } from '../../roles/model/application.ts';
import { applicationOn } from '../../roles/model/application-facts.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import type { ReleaseStore } from './store.ts';

/**
 * The nodes that may have the archive: first those that have unpacked it, then the node that received it from the
 * operator, then all others.
 */
function holdersOf(view: View, name: string, release: Release): readonly NodeView[] {
  const rank = (node: NodeView): number => {
    if (applicationOn(node, name).has.includes(release.id)) return 0;
    return node.record.id === release.from ? 1 : 2;
  };
  return view.nodes
    .filter(({ record, verdict }) => record.id !== view.self && verdict !== 'dead' && verdict !== 'left')
    .filter(({ verdict }) => verdict !== 'unreachable')
    .toSorted((a, b) => rank(a) - rank(b));
}

/** Fetches an archive from the first node that provides it. Throws `peer-unreachable` if none does. */
export async function fetchArchive(
  peers: Pick<PeerApi, 'stream'>,
  store: Pick<ReleaseStore, 'fetch'>,
  view: View,
  {
    name,
    release,
    signal,
  }: { readonly name: string; readonly release: Release; readonly signal: AbortSignal },
): Promise<void> {
  const reasons: string[] = [];
  for (const { record } of holdersOf(view, name, release)) {
    try {
      const path = `/v1/apps/${name}/archives/${release.sha256}`;
      return await store.fetch(name, release, await peers.stream(record, path, signal));
    } catch (error) {
      reasons.push(`${record.name}: ${messageOf(error)}`);
    }
  }
  throw new MusterError('peer-unreachable', {
    what: `no node provides ${release.id} of ${name}`,
    why: reasons.join('; ') || 'there is no other node',
    next: `muster app show ${name}; if no node has the release: muster app deploy ${name} PATH`,
  });
}
