import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import { healingRisk } from '../../roles/model/storage.ts';
import type { NodeStatus, StatusReport } from '../protocol/cluster.ts';

/** With these risks, the loss of one more node may stop the sites or lose data. */
const blocking = new Set([
  'one-node',
  'one-voter',
  'no-spare-voter',
  'one-database',
  'no-acker',
  'one-copy',
  'copies-away',
  healingRisk,
  'files-not-shared',
  'app-not-everywhere',
  'ports-blocked',
  'debian-upgrade',
]);

/** The reason why the cluster may not survive the loss of a node, as `not-allowed`. Undefined if it should. */
export function whyNoDrill({ verdict, risks, nodes }: StatusReport, id: NodeId): MusterError | undefined {
  const node = nodes.find((one) => one.id === id);
  const refused = (why: string, next: string): MusterError =>
    new MusterError('not-allowed', { what: `${node?.name ?? id} is not drilled`, why, next });
  if (verdict.level !== 'ok') return refused(verdict.sentence, 'muster status');
  const isBalancer = node?.roles.some(({ role }) => role === 'balancer') === true;
  const found = risks.filter(({ code }) => blocking.has(code) || (isBalancer && code === 'no-vip'));
  // The advice for the other risks may be a witness, which would not be enough.
  const risk = found.find(({ code }) => code === 'one-copy') ?? found[0];
  if (risk !== undefined) return refused(risk.sentence, risk.next);
  const others = nodes.filter((one) => one !== node && one.verdict === 'alive');
  const only = node?.roles.find(
    ({ role }) => role !== 'storage' && !others.some((other) => serves(other, role)),
  );
  return only === undefined
    ? undefined
    : refused(`no other node has the role ${only.role}`, `muster role set NODE ${only.role}`);
}

function serves({ roles }: NodeStatus, wanted: string): boolean {
  return roles.some(({ role, state }) => role === wanted && state === 'ready');
}
