import { letsAdvertsIn } from '../model/adverts.ts';
import { awaitedNodes, hasApplied } from '../model/applied.ts';
import { restartDropIn } from '../model/drop-in.ts';
import { ensureFiles, ensureOff, ensureService, serviceFingerprint } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import type { AwaitStep, FileSpec, Step, VacantStep } from '../model/step.ts';
import { agentAnswers, type NodeView, selfOf, type View } from '../model/view.ts';
import { vipsOf } from '../model/vip.ts';
import { drainValue, endingSteps, shedSteps } from './handover.ts';
import { instancesOf, othersOf } from './instances.ts';
import { haproxy, keepalived, keepalivedPath } from './service.ts';
import { drainTrack, groupIn, keepalivedConfig } from './vrrp.ts';
import { addressWatch, watchFile } from './watch-address.ts';

/** A file without secrets. */
type PlainFile = FileSpec & { readonly content: string };

/** All steps for the shared address. They come last in the plan, because they may have to wait for other nodes. */
export function sharedAddressSteps(view: View, observed: Observed): Step[] {
  const vips = vipsOf(view);
  const watch = addressWatch(view);
  const off = (why: string): Step[] => ensureOff(observed, [watch, keepalived], why);
  if (vips.length === 0) return off('the cluster has no shared address');
  if (instancesOf(view).length === 0) {
    // keepalived stays if only the interface is missing for the moment. It ends if the shared address itself has
    // changed.
    const text = observed.texts[keepalivedPath] ?? '';
    if (vips.some(({ address }) => text.includes(`    ${address}`))) return [];
    return off('this machine is not in the network of the shared address');
  }
  if (observed.answers['own']?.ok === false) return stepsWithoutAddress(view, observed);
  const watchFiles = [watchFile(watch)];
  const files = addressFiles(view, observed);
  const service = ensureService(observed, keepalived, files);
  return [
    ...service.filter(({ action }) => action === 'disable'),
    ...shedSteps(view, observed),
    ...endingSteps(view, observed),
    // Before the wait: a balancer that starts at the same time waits until this node has the new configuration.
    ...ensureFiles(observed, files),
    ...awaitOthers(view, observed),
    ...ensureService(observed, watch, watchFiles, 'restart'),
    ...service.filter(
      ({ action }) => action !== 'disable' && (action !== 'start' || acceptsAdverts(view, observed)),
    ),
  ];
}

/**
 * Keeps the peers of keepalived current on a node that has lost the role. A new balancer waits for the adverts of this
 * node (`awaitOthers`), and this node waits until a new balancer is ready. Without these steps both would wait forever.
 * A keepalived that does not run is not started.
 */
export function peerSteps(view: View, observed: Observed): Step[] {
  if (instancesOf(view).length === 0 || observed.answers['own']?.ok === false) return [];
  const files = [configFor(view, observed)];
  const reload = ensureService(observed, keepalived, files).filter(({ action }) => action === 'reload');
  return [...ensureFiles(observed, files), ...reload];
}

/**
 * While the machine does not have its own address, keepalived is neither started nor reloaded: it could not open its
 * socket, and would stay in its fault state until the next reload (2.2.7).
 */
function stepsWithoutAddress(view: View, observed: Observed): Step[] {
  return [...shedSteps(view, observed), ...ensureFiles(observed, [drainFile(view, observed)])];
}

/**
 * Whether the firewall accepts the adverts of all other balancers. Its rules may be older than a balancer that was
 * added while this machine was off. Then this node would not hear the holder.
 */
function acceptsAdverts(view: View, observed: Observed): boolean {
  return instancesOf(view).every(({ peers }) => peers.every((address) => letsAdvertsIn(observed, address)));
}

/**
 * keepalived starts after every present balancer sends adverts to this node. A node that gets no adverts hears no
 * master, and becomes a second one. If the agent of a balancer is silent, it cannot say whether its keepalived sends.
 * Then this node asks the network for the address itself. If a machine answers, that machine keeps the address.
 */
function awaitOthers(view: View, observed: Observed): Step[] {
  if (runs(observed)) return [];
  const others = othersOf(view).map(({ node }) => view.nodes.find(({ record }) => record.id === node));
  const reporting = others.filter((node) => node !== undefined).filter(canReport);
  const silent = others.length > reporting.length;
  return [
    ...(reporting.length > 0 ? awaitBalancers(view, reporting) : []),
    ...(silent ? checkAddresses(view, reporting) : []),
  ];
}

/** The names of the balancers that keepalived still waits for, because they send no adverts to this node. */
export function awaitedBalancers(view: View, observed: Observed): readonly string[] {
  const waits = awaitOthers(view, observed).filter((step) => step.kind === 'await');
  const awaited = new Set(waits.flatMap((step) => awaitedNodes(step, view)));
  return view.nodes.filter((node) => awaited.has(node)).map(({ record }) => record.name);
}

/** Whether the node's report about itself is current, or can be awaited. */
function canReport({ verdict, facts }: NodeView): boolean {
  return agentAnswers({ verdict }) || (verdict === 'unmanaged' && facts !== undefined);
}

function awaitBalancers(view: View, others: readonly NodeView[]): AwaitStep[] {
  const sources = [...new Set(instancesOf(view).map(({ source }) => source))];
  const nodes = others.map(({ record }) => record.id);
  const why = 'keepalived starts here only after the other balancers send their adverts to this node';
  return sources.map((revision) => ({
    kind: 'await',
    id: 'balancers-awaited',
    role: 'balancer',
    revision,
    nodes,
    why,
  }));
}

/** An address that a reporting balancer holds is not checked: this node hears its adverts. */
function checkAddresses(view: View, reporting: readonly NodeView[]): VacantStep[] {
  const why = 'a balancer whose agent does not answer may still hold this address';
  return instancesOf(view)
    .filter(({ address }) => !reporting.some((node) => hasApplied(node, 'balancer', address)))
    .map(({ address }) => ({ kind: 'vacant', id: 'free-address-awaited', address, why }));
}

function runs(observed: Observed): boolean {
  const active = observed.services[keepalived.unit]?.active;
  return active === 'active' || active === 'activating';
}

function addressFiles(view: View, observed: Observed): readonly FileSpec[] {
  return [drainFile(view, observed), configFor(view, observed)];
}

/**
 * The files for systemd. They are written before HAProxy starts: systemd then reads all new files at once, which takes up to
 * half a second.
 */
export function addressUnitFiles(view: View): readonly FileSpec[] {
  if (instancesOf(view).length === 0) return [];
  const dropIn = restartDropIn('balancer', keepalived, { unit: [`After=${haproxy.unit}`] });
  return [watchFile(addressWatch(view)), dropIn];
}

/** The file by which the agent tells keepalived to give up the address. */
export function drainFile(view: View, observed: Observed): FileSpec {
  return file(drainTrack, `${drainValue(view, observed)}\n`);
}

/**
 * After a start of the agent, the facts of a member may be missing. Then its address for adverts is not known, and a
 * running keepalived keeps its configuration.
 */
function configFor(view: View, observed: Observed): FileSpec {
  const planned = configOf(view);
  const members = new Set(othersOf(view).map(({ node }) => node));
  const unknown = view.nodes.some(({ record, facts }) => members.has(record.id) && facts === undefined);
  const text = observed.texts[keepalivedPath];
  return runs(observed) && unknown && text !== undefined ? { ...planned, content: text } : planned;
}

function configOf(view: View): PlainFile {
  const content = keepalivedConfig(selfOf(view).record.name, instancesOf(view));
  return {
    ...file(keepalivedPath, content),
    check: ['/usr/sbin/keepalived', '--config-test', '--use-file={}'],
    unit: keepalived.unit,
  };
}

function file(path: string, content: string): PlainFile {
  return { path, content, mode: 0o644, owner: 'root:root' };
}

/**
 * The addresses that keepalived on this node sends adverts to and accepts adverts from, for `facts.applied`. While
 * keepalived runs, these are the addresses that it runs with. Otherwise they are those that it will start with.
 * Addresses that the firewall still refuses are left out. Empty while the addresses are not certain.
 */
export function groupInForce(view: View, observed: Observed): readonly string[] {
  return configuredGroup(view, observed).filter((address) => letsAdvertsIn(observed, address));
}

function configuredGroup(view: View, observed: Observed): readonly string[] {
  if (instancesOf(view).length === 0) return [];
  const planned = configOf(view);
  const text = observed.texts[keepalivedPath];
  if (!runs(observed)) return text === undefined || text === planned.content ? groupIn(planned.content) : [];
  if (text === undefined) return [];
  const loaded = serviceFingerprint(keepalived, [{ ...planned, content: text }]);
  return observed.loaded[keepalived.unit] === loaded ? groupIn(text) : [];
}
