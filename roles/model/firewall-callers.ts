import { addressesIn } from './adverts.ts';
import { type Details, hasMark } from './facts.ts';
import { listen } from './listen.ts';
import type { Observed } from './observed.ts';
import { redisInstances } from './redis.ts';
import { agentAnswers, isReachable, type NodeView, selfOf, type View } from './view.ts';
import { voterMark } from './voters.ts';

/** The set in muster's nftables table with the addresses that may call a port. */
export function callersOf(port: number): string {
  return `from_${String(port)}`;
}

/** The word in `facts.details.node` for the caches that can ask the balancer of this node for a missing page. */
const cachesWord = 'caches-let-in';

/** The word in `facts.details.node` for the web nodes that can call the database, the sessions and Redis on this node. */
const webWord = 'web-let-in';

/**
 * Reports which caches and web nodes the firewall of this node lets in. A word is left out while the kernel does not say it,
 * and if this node has no port for such callers.
 */
export function callersLetIn(view: View, { answers }: Observed): Details {
  const answer = answers['firewall'];
  if (answer?.ok !== true || answer.status !== 0) return {};
  const report = (word: string, ports: readonly number[]): Details => {
    const sets = ports
      .map((port) => addressesIn(answer.text, callersOf(port)))
      .filter((set) => set !== undefined);
    if (sets.length === 0) return {};
    const callers = view.nodes.filter(({ record }) => sets.every((set) => set.includes(record.address)));
    // A detail must be short, so it has the ordinals of the nodes.
    return { [word]: callers.map(({ record }) => record.ordinal).join(' ') };
  };
  const ofRedis = redisInstances(view).map(({ port }) => port);
  return {
    ...report(cachesWord, [listen.origin]),
    ...report(webWord, [listen.database, listen.pool, ...ofRedis]),
  };
}

/** Whether the firewall of this node lets a cache in. True if no refusal is known. */
export function letsCacheIn(view: View, ordinal: number): boolean {
  return letsIn(selfOf(view), cachesWord, ordinal);
}

/**
 * The reachable nodes whose firewall may refuse the applications on this node. Each node changes its firewall by itself, so
 * a busy one is some seconds late. A stopped agent does not change it. One that has just started has not reported on it yet.
 */
export function refusingWeb(view: View): readonly NodeView[] {
  const { ordinal } = selfOf(view).record;
  return view.nodes.filter((node) => {
    if (node.record.id === view.self || !isReachable(node)) return false;
    // Each cycle of the role `node` reports this mark together with the firewall. Other facts arrive before the first cycle.
    const hasReported = hasMark(node.facts, voterMark);
    return !letsIn(node, webWord, ordinal) || (!hasReported && agentAnswers(node));
  });
}

function letsIn({ facts }: NodeView, word: string, ordinal: number): boolean {
  return facts?.details?.node?.[word]?.split(' ').includes(String(ordinal)) ?? true;
}
