import { ownDebian } from '../../roles/model/debian-releases.ts';
import { messageOf } from '../../roles/model/errors.ts';
import type { Details } from '../../roles/model/facts.ts';
import type { Clock, Commands, Files, Questions, Random } from '../../roles/model/ports.ts';
import { copiesMissing } from '../../roles/model/session-key.ts';
import { poolPorts } from '../../roles/model/session-stores.ts';
import { carriersOf, isReachable, type View } from '../../roles/model/view.ts';
import { restoreCopies, sessionsPath } from '../../roles/web/sessions.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';

export interface SessionCopiesParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly questions: Questions;
  readonly commands: Commands;
  readonly files: Pick<Files, 'read'>;
  readonly journal: Pick<Journal, 'tell'>;
  readonly view: () => View | undefined;
  /** Reports the details of the role `web` that this loop knows. */
  readonly report: (details: Details) => void;
}

/** Usually a turn only asks each memcached for its process. */
const periodMs = 5_000;

/** A million sessions take some minutes. */
const timeoutMs = 1_800_000;

/**
 * Restores the second copy of each session when a memcached has joined, left or lost its memory. Sessions of active visitors
 * get it with their next page. Without this loop, all others would be lost with the next failure. The first living web node
 * does this for the cluster.
 */
export async function keepSessionCopies(parts: SessionCopiesParts): Promise<void> {
  const { questions, commands, signal, report } = parts;
  const problems = new Problems(parts.journal);
  /** By port: the servers on which all sessions had two copies. */
  const complete = new Map<number, string>();
  const loop = startLoop({
    ...parts,
    periodMs,
    run: async () => {
      const view = parts.view();
      if (view === undefined || !isResponsible(view)) return false;
      // A server that has returned answers some seconds before PHP uses it.
      const [, used = ''] = (await parts.files.read(sessionsPath))?.split('\n') ?? [];
      const all = await Promise.all(poolPorts(view).map((port) => serversAt(port, view, questions, used)));
      const changed = all.filter(({ port, processes }) => complete.get(port) !== processes);
      if (changed.length === 0) return false;
      // After a start of the agent, the copies are usually complete. A new application has no sessions.
      if (changed.some(({ port }) => complete.has(port)))
        report({ [copiesMissing.name]: copiesMissing.value });
      for (const { port, processes } of changed) {
        const argv = restoreCopies(ownDebian(view), port);
        const { exitCode } = await commands.run(argv, { user: 'www-data', timeoutMs, signal });
        // Otherwise a server is busy, or has failed meanwhile.
        if (exitCode === 0) complete.set(port, processes);
      }
      if (changed.some(({ port, processes }) => complete.get(port) !== processes)) return false;
      report({});
      problems.over();
      return false;
    },
    onError: (error) => {
      const sentence = `the second copies of sessions could not be restored: ${messageOf(error)}`;
      return problems.report({ kind: 'error', role: 'web', id: 'web.session-copies-missing', sentence });
    },
  });
  await loop.ended;
}

/** Whether this node is the first living web node, and there are servers for two copies. */
function isResponsible(view: View): boolean {
  const first = carriersOf(view, 'web').find(({ verdict }) => verdict === 'alive');
  return first?.record.id === view.self && carriersOf(view, 'cache').filter(isReachable).length > 1;
}

/** The memcached servers with this port. `processes`: changes when one of them leaves, joins or restarts, and with `used`. */
async function serversAt(
  port: number,
  view: View,
  questions: Questions,
  used: string,
): Promise<{ readonly port: number; readonly processes: string }> {
  const processes = await Promise.all(
    carriersOf(view, 'cache')
      .filter(isReachable)
      .map(async ({ record: { id, address } }) => {
        const answer = await questions.ask({ kind: 'pool', address, port, statistics: true });
        return [id, answer.ok ? /^STAT pid (\d+)/m.exec(answer.text)?.[1] : 'silent'];
      }),
  );
  return { port, processes: JSON.stringify([used, processes]) };
}
