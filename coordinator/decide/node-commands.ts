import { Wish } from '../../roles/model/assignment.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { FailureDomain } from '../../roles/model/identifiers.ts';
import { type NodeId, type NodeRecord, roleNames } from '../../roles/model/node.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { hasVisitors, type NodeView, type View } from '../../roles/model/view.ts';
import { voterRecords } from '../../roles/node/standing.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import { onlyRunsOn } from './app-nodes.ts';
import { type Change, together } from './change.ts';
import { present } from './choose-nodes.ts';
import { type RoleToPlace, whyNever } from './keep-role.ts';

/** Returns the node with this name or id. Throws `not-found`. */
export function nodeNamed(view: View, nameOrId: string): NodeView {
  const byId = view.nodes.find(({ record }) => record.id === nameOrId);
  const found = byId ?? view.nodes.find(({ record }) => record.name === nameOrId);
  if (found !== undefined) return found;
  const names = view.nodes.map(({ record }) => record.name).join(', ');
  throw new MusterError('not-found', {
    what: `there is no node ${nameOrId}`,
    why: `the nodes are ${names}`,
    next: 'muster node ls',
  });
}

export type RoleVerb = 'set' | 'forbid' | 'auto';

/** The wish after the operator has changed one role. Undefined if no wish is left. */
export function wishAfter(before: Wish | undefined, verb: RoleVerb, role: RoleToPlace): Wish | undefined {
  const others = (roles: readonly RoleToPlace[] = []): RoleToPlace[] => roles.filter((one) => one !== role);
  const set = [...others(before?.set), ...(verb === 'set' ? [role] : [])];
  const forbid = [...others(before?.forbid), ...(verb === 'forbid' ? [role] : [])];
  if (set.length === 0 && forbid.length === 0) return undefined;
  return Wish.parse({ ...(set.length > 0 ? { set } : {}), ...(forbid.length > 0 ? { forbid } : {}) });
}

/**
 * `role set|forbid|auto NODE ROLE`. Records what the operator wants; the leader carries it out. Throws `not-allowed` if
 * the node can never have the role.
 */
export function wishRole(
  view: View,
  snapshot: Snapshot,
  node: NodeView,
  { verb, role }: { readonly verb: RoleVerb; readonly role: RoleToPlace },
): Change {
  const { id, name } = node.record;
  const why = verb === 'set' ? whyNever(view, node, role) : undefined;
  if (why !== undefined) {
    throw new MusterError('not-allowed', {
      what: `${name} cannot have the role ${role}`,
      why,
      next: `muster role set NODE ${role}, for another node`,
    });
  }
  const wish = wishAfter(decode(snapshot).wishes[id], verb, role);
  const sentence = {
    set: `${name} must have the role ${role}`,
    forbid: `${name} must not have the role ${role}`,
    auto: `muster decides whether ${name} has the role ${role}`,
  }[verb];
  return changeWish(snapshot, 'node.role-wished', id, wish, sentence);
}

/** `node drain|undrain NODE`. Throws `not-allowed` if no other node would serve pages. */
export function drainNode(view: View, snapshot: Snapshot, node: NodeView, drained: boolean): Change {
  if (drained) refuseLastServer(view, node);
  const { name } = node.record;
  const { drained: _before, ...record } = node.record;
  const after: NodeRecord = drained ? { ...record, drained } : record;
  return {
    id: drained ? 'node.drained' : 'node.undrained',
    transaction: ifUnchanged(snapshot, { put: encode({ nodes: [after] }) }),
    sentences: [
      drained
        ? `${name} is drained: it gets no new requests${healingNote(view, node)}`
        : `${name} gets requests again`,
    ],
  };
}

/** A drained node still stores files. But operators drain a node before they switch it off. */
function healingNote({ nodes, storage }: View, { record }: NodeView): string {
  const isHealing = nodes.some(({ facts }) => (facts?.details?.storage?.['backlog'] ?? 'none') !== 'none');
  if (!isHealing || storage?.bricks.includes(record.id) !== true) return '';
  return '; do not switch it off yet: some files lack a copy, and muster status shows how many';
}

/** `node set NODE --domain NAME`. Null removes the node from its failure domain. */
export function setDomain(snapshot: Snapshot, node: NodeView, domain: FailureDomain | null): Change {
  const { id, name } = node.record;
  const change =
    domain === null ? { remove: [keyOf('domains', id)] } : { put: encode({ domains: { [id]: domain } }) };
  return {
    id: 'node.domain-changed',
    transaction: ifUnchanged(snapshot, change, [keyOf('nodes', id)]),
    sentences: [
      domain === null ? `${name} is in no failure domain` : `${name} is in the failure domain ${domain}`,
    ],
  };
}

/** The first half of `node rm`. The node gives up its vote, and each role as soon as other nodes carry it. */
export function emptyNode(snapshot: Snapshot, node: NodeView): Change {
  const { id, name } = node.record;
  const set = decode(snapshot);
  const voters = set.voters ?? { members: voterRecords(set).map((record) => record.id) };
  const leaving = [...new Set([...(voters.leaving ?? []), id])];
  const sentence = `${name} is being removed: its roles go to other nodes`;
  const wish = changeWish(snapshot, 'node.removal-started', id, { forbid: everyRole }, sentence);
  const put = encode({ voters: { ...voters, leaving } });
  return together(wish, { id: wish.id, transaction: ifUnchanged(snapshot, { put }), sentences: [] });
}

const everyRole = roleNames.flatMap((role) => (role === 'node' ? [] : [role]));

/** Whether the operator removes this node. Giving it a role again ends the removal. */
export function isBeingRemoved(snapshot: Snapshot, node: NodeId): boolean {
  const { wishes, voters } = decode(snapshot);
  const forbidden = wishes[node]?.forbid ?? [];
  return voters?.leaving?.includes(node) === true && everyRole.every((role) => forbidden.includes(role));
}

function changeWish(
  snapshot: Snapshot,
  id: string,
  node: NodeId,
  wish: Wish | undefined,
  sentence: string,
): Change {
  const change =
    wish === undefined ? { remove: [keyOf('wishes', node)] } : { put: encode({ wishes: { [node]: wish } }) };
  return { id, transaction: ifUnchanged(snapshot, change, [keyOf('nodes', node)]), sentences: [sentence] };
}

function refuseLastServer(view: View, node: NodeView): void {
  const others = present(view).filter((other) => other !== node && hasVisitors(other));
  const application = onlyRunsOn(view, node, others);
  if (!node.roles.includes('web') || (others.length > 0 && application === undefined)) return;
  const what = `${node.record.name} was not drained: no other node would serve`;
  if (others.length > 0) {
    throw new MusterError('not-allowed', {
      what: `${what} ${application}`,
      why: 'no other web server that is ready and not drained can run it',
      next: `muster app show ${application}`,
    });
  }
  throw new MusterError('not-allowed', {
    what: `${what} pages`,
    why: 'there is no other web server that is ready and not drained',
    next: 'muster status; then wait until another web server is ready, or muster node undrain NODE',
  });
}
