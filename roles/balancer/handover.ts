import { hasApplied } from '../model/applied.ts';
import type { Observed } from '../model/observed.ts';
import { reachesServer } from '../model/slots-observed.ts';
import type { Step } from '../model/step.ts';
import { agentAnswers, type NodeView, selfOf, type View } from '../model/view.ts';
import { vipsOf } from '../model/vip.ts';
import { instancesOf, othersOf } from './instances.ts';
import { keepalivedPath, runtimeSocket } from './service.ts';
import { keepAliveSeconds } from './templates.ts';
import { drainTrack, groupIn } from './vrrp.ts';

/**
 * After this time, each client with an idle connection has disconnected, or was told to disconnect with its next
 * answer.
 */
const shedSeconds = keepAliveSeconds + 1;

/** The address moves after this time even if slow requests are open. A WebSocket may never end. */
const longestShedSeconds = 60;

/**
 * Whether a visitor's request has been open for more than 3 s. It would probably not end in the 3 s for which new
 * connections are held back (`endingSteps`). HAProxy writes ages as `4s`, `1m5s`, `2h3m` or `1d2h`.
 */
function hasSlowRequest(observed: Observed): boolean {
  const answer = observed.answers['requests'];
  return answer?.ok === true && / fe=https? .* age=(?![0-3]s )\d/.test(answer.text);
}

/** HAProxy's uptime in seconds. Plans have no clock, so they use this value. */
function uptime(observed: Observed): number | undefined {
  const answer = observed.answers['info'];
  const seconds = answer?.ok === true ? /^Uptime_sec: (\d+)$/m.exec(answer.text)?.[1] : undefined;
  return seconds === undefined ? undefined : Number(seconds);
}

/**
 * The second of HAProxy's uptime, from 1, at which HAProxy began to close kept connections. 0 while it keeps them.
 */
function shedSince(observed: Observed): number | undefined {
  const answer = observed.answers['shed'];
  const value =
    answer?.ok === true ? /proc\.shed: type=sint value=<(\d+)>/.exec(answer.text)?.[1] : undefined;
  return value === undefined ? undefined : Number(value);
}

/**
 * Whether this node gives up its address. A balancer does so when it is drained or has lost the role, but only while
 * another balancer can take the address. Otherwise the site would be down.
 */
export function givesUpAddress(view: View): boolean {
  return !inService(selfOf(view)) && canBeReplaced(view);
}

/** Whether the node carries the role and is not drained. */
function inService({ record, roles }: NodeView): boolean {
  return roles.includes('balancer') && record.drained !== true;
}

/** Whether another balancer can take the addresses: it is alive, in service, and serves pages. */
function canBeReplaced(view: View): boolean {
  const others = new Set(othersOf(view).map(({ node }) => node));
  return view.nodes.some(
    (node) =>
      others.has(node.record.id) && inService(node) && node.verdict === 'alive' && servesPages(node.facts),
  );
}

/**
 * Like `canBeReplaced`, as far as is known. A balancer may not have reported yet since this agent started. It is
 * assumed to serve pages.
 */
function mayBeReplaced(view: View): boolean {
  return view.nodes.some(
    (node) =>
      node.record.id !== view.self &&
      inService(node) &&
      agentAnswers(node) &&
      (node.facts === undefined || servesPages(node.facts)),
  );
}

function servesPages(facts: NodeView['facts']): boolean {
  return facts?.health.balancer?.state === 'ready';
}

/**
 * Whether HAProxy on this node refuses its users because it reaches no web server, while another balancer serves
 * pages. The cause may be this machine alone: it cannot reach the web servers, or they do not let it in. A machine
 * that no longer has the address that they know will be in this state in a moment, so it counts too.
 * Busy web servers do not count: they refuse some requests of every balancer, and a move would cut all open connections.
 */
function refusesUsers(view: View, observed: Observed): boolean {
  const { site, own, slots } = observed.answers;
  const isCutOff = site?.ok === true && site.status >= 500 && !reachesServer(slots, 'web');
  return (own?.ok === false || isCutOff) && canBeReplaced(view);
}

/**
 * Whether this node serves pages, keepalived sends from the machine's present address, and the other balancers accept
 * its adverts from there.
 */
function canServe(view: View, observed: Observed): boolean {
  const site = observed.answers['site'];
  const text = observed.texts[keepalivedPath];
  const advertsWork =
    text === undefined ||
    instancesOf(view).every(
      ({ source }) => groupIn(text).includes(source) && isAcceptedByOthers(view, source),
    );
  return site?.ok === true && site.status < 500 && advertsWork;
}

/**
 * A balancer that does not accept this node's adverts does not send any to this node either. Then both would hold the
 * address.
 */
function isAcceptedByOthers(view: View, source: string): boolean {
  const others = new Set(othersOf(view).map(({ node }) => node));
  return view.nodes
    .filter(
      ({ record, verdict, facts }) => others.has(record.id) && verdict === 'alive' && facts !== undefined,
    )
    .every((node) => hasApplied(node, 'balancer', source));
}

/**
 * Whether a node that has given up the address must stay without it. A machine that has lost its own address hears no
 * other node. So its view of the other nodes is not used.
 */
function staysWithoutAddress(view: View, observed: Observed): boolean {
  if (observed.answers['own']?.ok === false) return true;
  return mayBeReplaced(view) && (!inService(selfOf(view)) || !canServe(view, observed));
}

/**
 * The value for the track file of the drain. It is 1 once the clients have been told to leave and slow requests have
 * ended, or at once if they get no pages here. After that it stays 1 until this node serves pages again and keepalived
 * sends from the machine's present address.
 */
export function drainValue(view: View, observed: Observed): '0' | '1' {
  if (refusesUsers(view, observed)) return '1';
  const hasGivenUp = observed.texts[drainTrack] === '1\n';
  if (hasGivenUp && staysWithoutAddress(view, observed)) return '1';
  if (!givesUpAddress(view)) return '0';
  const [now, since] = [uptime(observed), shedSince(observed)];
  // A HAProxy that does not answer has no clients.
  if (now === undefined || since === undefined) return '1';
  const waitSeconds = hasSlowRequest(observed) ? longestShedSeconds : shedSeconds;
  return since > 0 && now + 1 - since >= waitSeconds ? '1' : '0';
}

/**
 * The connections to the shared addresses end before this node gives them up. Clients that get no pages here need not
 * wait.
 */
export function endingSteps(view: View, observed: Observed): Step[] {
  const isHolder = observed.texts[drainTrack] === '0\n';
  if (!isHolder || refusesUsers(view, observed) || drainValue(view, observed) === '0') return [];
  const addresses = vipsOf(view).map(({ address }) => address);
  const why = 'this node gives up the shared address, and new clients reach the next holder';
  return [{ kind: 'end-connections', id: 'connections-ended', addresses, why }];
}

/** Tells HAProxy to close its connections after the next answer, or to keep them again. */
export function shedSteps(view: View, observed: Observed): Step[] {
  const [now, since] = [uptime(observed), shedSince(observed)];
  if (now === undefined || since === undefined) return [];
  if (givesUpAddress(view)) {
    // A time in the future was set before HAProxy restarted.
    if (since > 0 && since <= now + 1) return [];
    return [
      shed(
        'connection-closing-started',
        now + 1,
        'this node is about to give up the shared address, so its clients must reconnect',
      ),
    ];
  }
  if (since === 0) return [];
  return [shed('connection-closing-ended', 0, 'this node keeps the shared address and its clients')];
}

function shed(id: string, value: number, why: string): Step {
  const commands = [`experimental-mode on; set var proc.shed int(${value})`];
  return { kind: 'runtime', id, socket: runtimeSocket, commands, why };
}
