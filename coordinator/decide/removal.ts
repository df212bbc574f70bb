import { backupSettingsOf } from '../../roles/model/backup.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { filesPath, groupOf, holdersOf, interimCopies } from '../../roles/model/storage.ts';
import { isReachable, type NodeView, type View } from '../../roles/model/view.ts';
import { votersOf } from '../../roles/node/standing.ts';
import { bricksSoFar } from '../../roles/storage/volume.ts';
import { present } from './choose-nodes.ts';
import { nodeNamed } from './node-commands.ts';

/** Whether a node can be removed now, and if not, what muster waits for. */
export type Removal =
  | { readonly ready: true }
  /**
   * The node must give up its roles first (`emptyNode`). Otherwise its services continue, and two machines use one
   * address.
   */
  | { readonly ready: false; readonly sentence: string };

/**
 * Checks `node rm NODE`. A node that is gone can be removed at once. A node that is present first gives up its roles.
 * Throws `not-allowed` for the only node, for the only voter while there are other nodes, for the primary of the
 * database, and for a node that has the only copy of common files. Each error says what to do. `loseFiles`: the operator
 * accepts the loss of that copy, because the disk of the node is lost.
 */
export function removalOf(view: View, node: NodeView, loseFiles = false): Removal {
  const { id, name } = node.record;
  const others = present(view).filter(({ record }) => record.id !== id);
  if (node.record.witness !== true && others.every(({ record }) => record.witness === true))
    throw onlyNode(name);
  const voters = votersOf(view);
  const votes = voters.some(({ record }) => record.id === id);
  if (votes && voters.length === 1) throw onlyVoter(name, others);
  if (view.database?.primary === id) throw primaryStays(node);
  if (hasOnlyCopy(view, id) && !(loseFiles && canBeginAgain(view, node))) throw onlyCopyStays(view, node);
  if (!isReachable(node)) return { ready: true };
  if (node.verdict === 'unmanaged') throw unmanaged(name);
  const silent = voters.filter((voter) => !isReachable(voter));
  if (votes && 2 * silent.length >= voters.length - 1) throw lastVoters(name, silent);
  const inForce = Object.entries(node.facts?.applied ?? {}).filter(
    ([role, applied]) => role !== 'node' && applied !== '',
  );
  const parts = [...inForce.map(([role]) => role), ...(votes ? ['etcd'] : [])];
  if (parts.length === 0 && node.facts !== undefined) return { ready: true };
  return {
    ready: false,
    sentence:
      node.facts === undefined
        ? `${name} has not reported its roles yet`
        : `${name} is still stopping ${parts.join(' and ')}`,
  };
}

/**
 * Returns the node with this name or id, which a new machine may replace. Throws `not-allowed` while the node or its
 * services still answer, and in the cases of `removalOf`.
 */
export function replaceableNode(view: View, nameOrId: string): NodeId {
  const node = nodeNamed(view, nameOrId);
  const { id, name } = node.record;
  if (isReachable(node)) throw stillRuns(name);
  removalOf(view, node);
  return id;
}

/** Describes the effect of a removal in one sentence, before it is carried out. */
export function consequenceOf(view: View, node: NodeView): string {
  const { id, name } = node.record;
  const others = present(view).filter(({ record }) => record.id !== id);
  const losses = node.roles.map((role) => {
    const left = others.filter(({ roles }) => roles.includes(role)).length;
    return left === 0 ? `no other node has ${role}` : `${role} remains on ${left} of ${left + 1} nodes`;
  });
  const names = others.map(({ record }) => record.name).join(', ');
  const effect = losses.length === 0 ? 'it has no roles' : losses.join(', ');
  const backups =
    backupSettingsOf(view).target === null
      ? 'and the backups among them'
      : 'until you restore them (muster docs operations, section "Restore files")';
  const isPartlyCopied = view.storage !== undefined && bricksSoFar(view, view.storage) === interimCopies;
  const which = isPartlyCopied ? 'common files that were not copied yet' : 'all common files';
  const files = hasOnlyCopy(view, id) ? `${which} are lost, ${backups}; ` : '';
  return `${name} is removed permanently: ${files}${effect}; remaining nodes: ${names}`;
}

function onlyNode(name: string): MusterError {
  return new MusterError('not-allowed', {
    what: `${name} was not removed: it is the only node`,
    why: 'the last node that can have roles cannot be removed',
    next: `to end the cluster, on ${name}: muster uninstall`,
  });
}

function stillRuns(name: string): MusterError {
  return new MusterError('not-allowed', {
    what: `${name} cannot be replaced: it still runs`,
    why: 'only a node that does not answer can be replaced',
    next: `switch ${name} off, then run the same line again; or join without --replaces`,
  });
}

/** Whether no other reachable node has the files that this node holds. */
function hasOnlyCopy(view: View, id: NodeId): boolean {
  const { storage, nodes } = view;
  if (storage === undefined) return false;
  if (isSourceOfSecondCopy(view, id)) return true;
  const holders = holdersOf(storage);
  if (!holders.includes(id)) return false;
  const others = new Set(groupOf(holders, id).filter((other) => other !== id));
  return !nodes.some((node) => others.has(node.record.id) && isReachable(node));
}

/** The second copy can take hours. Only the first node knows what it still lacks. */
function isSourceOfSecondCopy(view: View, id: NodeId): boolean {
  return view.storage?.bricks[0] === id && bricksSoFar(view, view.storage) !== undefined;
}

/** Whether muster can continue without the files of this node: see `keepStorage` and `bricksAfter`. */
function canBeginAgain(view: View, node: NodeView): boolean {
  if (isReachable(node) || view.storage?.driver !== 'gluster') return false;
  return view.storage.bricks.length === 1 || isSourceOfSecondCopy(view, node.record.id);
}

/**
 * A machine that is gone can come back with its disk and the files. Only its record in the cluster leads to these
 * files.
 */
function onlyCopyStays(view: View, node: NodeView): MusterError {
  const { name } = node.record;
  const lost = canBeginAgain(view, node)
    ? `muster node rm ${name} --lose-files`
    : 'muster docs operations, section "Replace a dead machine"';
  return new MusterError('not-allowed', {
    what: `${name} was not removed: it has the only copy of common files`,
    why: `no other node that answers has the files in ${filesPath}`,
    next: !isReachable(node)
      ? `switch ${name} on, or start another machine from its disk: that machine is then ${name}; if the disk is lost: ${lost}`
      : `join machines until three nodes have storage, and wait until muster has copied the files; then muster node rm ${name}`,
  });
}

/** Refuses to remove the primary. The decision on which node takes writes would be lost with it. */
function primaryStays(node: NodeView): MusterError {
  const { name } = node.record;
  return new MusterError('not-allowed', {
    what: `${name} was not removed: it is the database primary`,
    why: 'another node must become the primary first',
    next: !isReachable(node)
      ? 'muster db promote NODE'
      : 'muster db switchover; if there is no replica, first: muster role set NODE db',
  });
}

function onlyVoter(name: string, others: readonly NodeView[]): MusterError {
  const names = others.map(({ record }) => record.name).join(', ');
  return new MusterError('not-allowed', {
    what: `${name} was not removed: it is the only node with etcd`,
    why: 'without it, settings and roles can no longer be changed',
    next: `to send no more requests to ${name}: muster node drain ${name}; to end the cluster: muster node rm for each of ${names}, then muster uninstall on ${name}`,
  });
}

/** With this node, the remaining voters would lose their majority. */
function lastVoters(name: string, silent: readonly NodeView[]): MusterError {
  const names = silent.map(({ record }) => record.name);
  return new MusterError('not-allowed', {
    what: `${name} was not removed: the other nodes with etcd could not decide without it`,
    why: `${names.join(' and ')} do not answer`,
    next: `switch ${names.join(' and ')} on; then muster node rm ${name}`,
  });
}

function unmanaged(name: string): MusterError {
  return new MusterError('not-allowed', {
    what: `${name} was not removed: its agent does not answer, but its services still run`,
    why: 'if a removed machine still runs its services, two machines may use the shared address',
    next: `on ${name}: systemctl start muster, or switch the machine off; then muster node rm ${name}`,
  });
}
