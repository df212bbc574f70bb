import { type Closure, closureMark } from '../../roles/model/closure.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { hasMark } from '../../roles/model/facts.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import type { ClosureOrder } from '../protocol/apps.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import { applicationNamed } from './app-commands.ts';
import type { Change } from './change.ts';

/**
 * `app pause`, `resume`, `stop` and `start`. Throws `not-found`, or `not-allowed` if the application is stopped or a node has
 * an older version of muster.
 */
export function changeClosure(
  view: Pick<View, 'nodes'>,
  snapshot: Snapshot,
  order: ClosureOrder & { readonly name: string },
  now: Date,
): Change {
  const { name, action } = order;
  const { applications, closures } = decode(snapshot);
  applicationNamed(applications, name);
  const closure = closures[name];
  const isPause = action === 'pause' || action === 'resume';
  if (isPause && closure !== undefined && closure.until === undefined) {
    throw refused(
      `${name} is stopped`,
      'only a running application can be paused or resumed',
      `muster app start ${name}`,
    );
  }
  switch (order.action) {
    case 'pause': {
      requireKnown(view);
      const until = new Date(now.getTime() + order.seconds * 1000).toISOString();
      const sentence = `requests for ${name} wait until muster app resume ${name}, or ${until}`;
      return close(snapshot, name, { until }, { id: 'app.paused', sentence });
    }
    case 'stop': {
      requireKnown(view);
      const sentence = `${name} is stopped: visitors get its maintenance page, and its cron jobs and workers end`;
      return close(snapshot, name, {}, { id: 'app.stopped', sentence });
    }
    case 'resume':
    case 'start':
      return {
        id: order.action === 'start' ? 'app.started' : 'app.resumed',
        transaction: ifUnchanged(snapshot, { remove: [keyOf('closures', name)] }),
        sentences: [`visitors reach ${name}`],
      };
  }
}

function close(
  snapshot: Snapshot,
  name: string,
  closure: Closure,
  { id, sentence }: { readonly id: string; readonly sentence: string },
): Change {
  const put = encode({ closures: { [name]: closure } });
  const transaction = ifUnchanged(snapshot, { put }, [keyOf('applications', name)]);
  return { id, transaction, sentences: [sentence] };
}

/** An older balancer would let visitors through, and an older web server would run the application. */
function requireKnown({ nodes }: Pick<View, 'nodes'>): void {
  const older = nodes.filter(
    ({ verdict, facts }) => verdict !== 'left' && facts !== undefined && !hasMark(facts, closureMark),
  );
  if (older.length === 0) return;
  const names = older.map(({ record }) => record.name).join(', ');
  throw refused(
    'visitors cannot be held now',
    `these nodes have an older version of muster: ${names}`,
    'muster upgrade; then run the same command again',
  );
}

function refused(what: string, why: string, next: string): MusterError {
  return new MusterError('not-allowed', { what, why, next });
}
