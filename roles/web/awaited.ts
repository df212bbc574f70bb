import type { Health } from '../model/facts.ts';
import { refusingWeb } from '../model/firewall-callers.ts';
import { mountSeen } from '../model/mount.ts';
import type { Observed } from '../model/observed.ts';
import { usesVolume } from '../model/storage.ts';
import { carriersOf, isReachable, type NodeView, selfOf, type View } from '../model/view.ts';
import { endpointDetails } from './endpoints-plan.ts';
import { mountWords } from './shared.ts';
import { sharedClient } from './shared-client.ts';

/**
 * Why a web server that works gets no visitors yet: its applications lack something that other nodes provide. Undefined if
 * no other node can serve pages, because visitors would then get no page at all.
 */
export function awaitedFromOthers(view: View, observed: Observed): Health | undefined {
  const others = otherServers(view);
  if (others.length === 0) return undefined;
  const reason = awaitedFiles(view, observed, others) ?? awaitedServers(view, observed, others);
  return reason === undefined ? undefined : { state: 'starting', reason };
}

/**
 * The common files must have answered once. If the mount stops answering later, uploads fail, but pages are still served.
 * A node that got requests only because no other one was ready loses them when a node with the files is ready again.
 */
function awaitedFiles(view: View, observed: Observed, others: readonly NodeView[]): string | undefined {
  const seen = mountSeen(observed.answers['shared']);
  if (view.storage === undefined || seen.state === 'answers') return undefined;
  const neverMounted =
    seen.state === 'absent' && usesVolume(view) && observed.loaded[sharedClient.unit] === undefined;
  if (wasReady(view) && !(neverMounted && others.some(hasFiles))) return undefined;
  return `the common files ${mountWords[seen.state]}`;
}

/**
 * The balancer's check asks only PHP. It would pass while queries fail, and while visitors lose their sessions. Reads fail
 * until HAProxy has checked a database again, also after its firewall has opened. Writes wait for the primary instead.
 */
function awaitedServers(view: View, observed: Observed, others: readonly NodeView[]): string | undefined {
  if (wasReady(view)) return undefined;
  const names = refusingWeb(view).map(({ record }) => record.name);
  if (names.length > 0)
    return `waiting until the agent on ${names.join(', ')} opens its firewall for this node`;
  const othersRead = others.some(({ facts }) => facts?.details?.web?.['reads'] === 'up');
  return othersRead && endpointDetails(observed)['reads'] === 'down'
    ? 'no database answers the reads of this node'
    : undefined;
}

function wasReady(view: View): boolean {
  return selfOf(view).facts?.health.web?.state === 'ready';
}

function hasFiles({ facts }: NodeView): boolean {
  return (facts?.details?.web?.['shared'] ?? 'silent') !== 'silent';
}

function otherServers(view: View): readonly NodeView[] {
  return carriersOf(view, 'web').filter(
    (node) => node.record.id !== view.self && isReachable(node) && node.facts?.health.web?.state === 'ready',
  );
}
