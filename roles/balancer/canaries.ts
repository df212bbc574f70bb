import { chosenHosts } from '../model/inner-hosts.ts';
import type { Observed } from '../model/observed.ts';
import { rolloutOf } from '../model/rollout.ts';
import type { FileSpec, Step } from '../model/step.ts';
import type { View } from '../model/view.ts';
import { visitorCookies } from '../model/visits.ts';
import { mapCommands, mapFile, type RuleMap } from './maps.ts';
import { runtimeSocket } from './service.ts';

/** The hosts with a release that only a share of the visitors gets. The value is the slot of its node × 100 + the share. */
export const canariesPath = '/etc/haproxy/muster-canaries.map';

/** A number below 100. The visitors with the lowest numbers get the new release, from every balancer. */
const cookie = visitorCookies.share;

/** True for visitors who get the new release. The variable has the slot of its node. */
export const isChosen = '{ var(txn.slot) -m found }';

/** For the frontends, after the rules for previews. The node of the new release serves the former one to all others. */
export const canaryRules = [
  `  http-request set-var(txn.canary) req.hdr(host),map_str_int(${canariesPath})`,
  '  acl has_canary var(txn.canary) -m found',
  `  http-request set-var(txn.number) req.cook(${cookie}),add(0) if has_canary { req.cook(${cookie}) -m found }`,
  '  http-request set-var(txn.drawn) rand(100) if has_canary !{ var(txn.number) -m found }',
  '  http-request set-var(txn.number) var(txn.drawn) if { var(txn.drawn) -m found }',
  '  http-request set-var(txn.share) var(txn.canary),mod(100) if has_canary',
  '  http-request set-var(txn.slot) var(txn.canary),div(100) if has_canary { var(txn.number),sub(txn.share) -m int lt 0 }',
  `  http-request set-var(txn.visited) req.hdr(host) if ${isChosen}`,
  `  http-request set-header Host %[req.hdr(host)].${chosenHosts} if ${isChosen}`,
  `  http-after-response add-header Set-Cookie "${cookie}=%[var(txn.drawn)]; Path=/; Max-Age=86400; HttpOnly; SameSite=Lax" if { var(txn.drawn) -m found }`,
];

/**
 * For the backends of web servers. While the node is down, the others answer with the former release. It must follow the
 * `http-request` rules, or HAProxy 3.0 warns at each reload.
 */
export const canaryServer = `  use-server slot%[var(txn.slot)] if ${isChosen}`;

function mapOf(view: View): RuleMap {
  const rules = (view.applications ?? []).flatMap((application) => {
    const { visitors, nodes = [] } = rolloutOf(view, application) ?? {};
    const first = view.nodes.find(({ record }) => record.id === nodes[0]);
    if (visitors === undefined || first === undefined) return [];
    return application.domains.map((domain) => [domain, first.record.ordinal * 100 + visitors] as const);
  });
  return { path: canariesPath, question: 'canaries', rules: Object.fromEntries(rules) };
}

/** The hosts for the next start of HAProxy. */
export function canaryFiles(view: View): readonly FileSpec[] {
  return [mapFile(mapOf(view))];
}

/** The question that reads the hosts of a running HAProxy. */
export const canaryQuestions = {
  canaries: { kind: 'runtime', socket: runtimeSocket, command: `show map ${canariesPath}` },
} as const;

/** Changes the hosts of the running HAProxy. Does nothing while HAProxy does not answer. */
export function canarySteps(view: View, observed: Observed): Step[] {
  const commands = mapCommands(mapOf(view), observed) ?? [];
  if (commands.length === 0) return [];
  const why = 'a release goes to a share of the visitors, or no longer';
  return [{ kind: 'runtime', id: 'canaries-changed', socket: runtimeSocket, commands, why }];
}
