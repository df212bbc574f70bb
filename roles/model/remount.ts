import type { Mark } from './facts.ts';
import type { NodeId } from './node.ts';
import { carriersOf, isReachable, type NodeView, type View } from './view.ts';

/**
 * An entry of `details.web`: the client of the common files has to start again. It uses too much memory, or has given up a
 * brick. Both have the same value, which older builds know too.
 */
export const dueClient: Mark = { name: 'shared-client', value: 'large' };

/**
 * The web server whose client of the common files is started again now. Only one server does this at a time, and only while
 * all others work and have the files. It gets no new requests meanwhile.
 */
export function serverToRemount(view: View): NodeId | undefined {
  const servers = carriersOf(view, 'web').filter(isReachable);
  const next = servers.find((node) => webDetail(node, dueClient.name) === dueClient.value);
  const others = servers.filter((node) => node !== next);
  return others.length > 0 && others.every(isServing) ? next?.record.id : undefined;
}

function isServing(node: NodeView): boolean {
  const { record, verdict, facts } = node;
  const isReady = verdict === 'alive' && facts?.health.web?.state === 'ready';
  return isReady && record.drained !== true && webDetail(node, 'shared') !== 'silent';
}

function webDetail({ facts }: NodeView, name: string): string | undefined {
  return facts?.details?.web?.[name];
}
