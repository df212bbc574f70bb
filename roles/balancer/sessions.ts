import type { Application } from '../model/application.ts';
import type { Observed } from '../model/observed.ts';
import { rolloutOf } from '../model/rollout.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { carriersOf, type View } from '../model/view.ts';
import { visitorCookies } from '../model/visits.ts';
import { mapCommands, mapFile, type RuleMap } from './maps.ts';
import { runtimeSocket } from './service.ts';

/**
 * The hosts whose web nodes may serve two releases now. A visitor with a session stays on one web node there. So the release
 * changes only once for him, when his node gets the new one.
 */
export const rolloutsPath = '/etc/haproxy/muster-rollouts.map';

/** The longest id that PHP creates has 256 characters. Only the first ones are compared. */
const comparedLength = 64;

/** For the backends of web servers. The servers of all these backends have the same ids, so they can share the table. */
export const sessionRules = [
  `  stick on req.cook(${visitorCookies.session}) table sessions if { req.hdr(host),map_str(${rolloutsPath}) -m found }`,
];

/** The web node of each session. The oldest entries are removed when the table is full. */
export function sessionsTable(): string[] {
  return ['', 'backend sessions', `  stick-table type string len ${comparedLength} size 100k expire 30m`];
}

function mapOf(view: View): RuleMap {
  const { applications = [] } = view;
  const nodes = carriersOf(view, 'web');
  // A drained node must lose its visitors.
  const isKept = nodes.length > 1 && nodes.every(({ record }) => record.drained !== true);
  // It begins with the health check, so that all balancers know the host when the first node switches.
  const mixed = applications.filter((one) => rolloutOf(view, one) !== undefined || isSwitching(one));
  const hosts = isKept
    ? mixed.flatMap(({ domains, attempts }) => domains.map((host) => [host, attempts]))
    : [];
  return { path: rolloutsPath, question: 'rollouts', rules: Object.fromEntries(hosts) };
}

/** Whether web nodes switch to a release or back to the former one. A purge begins when they have done so. */
function isSwitching({ next }: Application): boolean {
  return next?.phase === 'switch' || (next?.phase === 'purge' && next.purged === undefined);
}

/** The hosts for the next start of HAProxy. */
export function sessionFiles(view: View): readonly FileSpec[] {
  return [mapFile(mapOf(view))];
}

/** The question that reads the hosts of a running HAProxy. */
export const sessionQuestions = {
  rollouts: { kind: 'runtime', socket: runtimeSocket, command: `show map ${rolloutsPath}` },
} as const;

/** Changes the hosts of the running HAProxy. Does nothing while HAProxy does not answer. */
export function sessionSteps(view: View, observed: Observed): Step[] {
  const map = mapOf(view);
  const commands = mapCommands(map, observed) ?? [];
  if (commands.length === 0) return [];
  const hosts = Object.keys(map.rules).join(', ');
  const why =
    hosts === ''
      ? 'visitors may change between the web nodes again'
      : `visitors of ${hosts} stay on one web node while there are two releases`;
  return [{ kind: 'runtime', id: 'sessions-kept', socket: runtimeSocket, commands, why }];
}
