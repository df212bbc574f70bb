import type { Decided } from '../../roles/model/decisions.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { type NodeView, nameOf, type View } from '../../roles/model/view.ts';
import { votersOf } from '../../roles/node/standing.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import type { Change } from './change.ts';
import { present } from './choose-nodes.ts';

type FormerOperators = Decided['formerOperators'];

/** The nodes on which root is an operator: it can change the cluster. Dead nodes do not count. */
function operatorNodes(view: View, former: FormerOperators): readonly NodeView[] {
  return present(view).filter(({ record }) => former[record.id] === undefined);
}

/**
 * Checks that a command comes from an operator. `sender`: the node that sent the command over the network. Undefined for
 * root on this machine, if this machine is a voter. Throws `not-allowed`.
 */
export function requireOperator(view: View, former: FormerOperators, sender?: NodeId): void {
  const node = sender ?? view.self;
  const since = former[node]?.since;
  if (since === undefined) return;
  const operators = operatorNodes(view, former).map(({ record }) => record.name);
  // Root on a voter has access to the store itself. So it can manage a cluster whose operators are all dead.
  if (sender === undefined && operators.length === 0) return;
  const name = nameOf(view, node);
  throw new MusterError('not-allowed', {
    what: `root on ${name} cannot change the cluster`,
    why: `muster operator rm ${name} was run at ${since}`,
    next: `the same command on ${operators.join(' or ') || 'a voter'}; or there: muster operator add ${name}`,
  });
}

/** `operator add NODE`: root on this node can change the cluster again. */
export function addOperator(snapshot: Snapshot, { record: { id, name } }: NodeView): Change {
  const remove = [keyOf('formerOperators', id)];
  return {
    id: 'operator.added',
    transaction: ifUnchanged(snapshot, { remove }, [keyOf('nodes', id)]),
    sentences: [`root on ${name} can change the cluster`],
  };
}

/**
 * `operator rm NODE`: root on this node can no longer change the cluster. It may know join tokens, and root on a new machine
 * would be an operator. So all tokens are revoked. Throws `not-allowed` for the last operator.
 */
export function removeOperator(view: View, snapshot: Snapshot, node: NodeView, now: Date): Change {
  const { id, name } = node.record;
  const { formerOperators: former, tokens: all } = decode(snapshot);
  const open = Object.entries(all).filter(([, token]) => !token.revoked);
  const tokens = Object.fromEntries(open.map(([token, record]) => [token, { ...record, revoked: true }]));
  const others = operatorNodes(view, former).filter(({ record }) => record.id !== id);
  if (others.length === 0) throw lastOperator(name);
  const put = encode({ formerOperators: { [id]: former[id] ?? { since: now.toISOString() } }, tokens });
  // Otherwise two commands at the same time could remove the last two operators.
  const stay = others.map(({ record }) => keyOf('formerOperators', record.id));
  const votes = votersOf(view).some(({ record }) => record.id === id);
  return {
    id: 'operator.removed',
    transaction: ifUnchanged(snapshot, { put }, [keyOf('nodes', id), ...stay]),
    sentences: [
      `root on ${name} can no longer change the cluster`,
      ...(open.length > 0 ? ['all join tokens are revoked, because root there may know them'] : []),
      ...(votes
        ? [`${name} keeps its vote and the keys of the cluster until another node can replace it`]
        : ['the certificate authority is replaced within minutes, because root there may have its key']),
    ],
  };
}

function lastOperator(name: string): MusterError {
  return new MusterError('not-allowed', {
    what: `root on ${name} must remain an operator`,
    why: 'no other node has an operator, so the cluster could not be changed any more',
    next: `muster operator add NODE, for another node; then muster operator rm ${name}`,
  });
}
