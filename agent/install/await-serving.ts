import type { StatusReport } from '../../coordinator/protocol/cluster.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { awaitStatus, type WaitParts } from './agent-answers.ts';

/** The packages are already installed. The services start in about ten seconds, and each of them reports it. */
const quietMs = 120_000;

/**
 * Waits until the agent of this version reports that the cluster is ready, and shows its events meanwhile. Throws
 * `not-serving` after two minutes without progress, with the last status.
 */
export function awaitServing(
  parts: WaitParts,
  version: string | undefined,
  after: number,
): Promise<StatusReport> {
  return awaitStatus(parts, { quietMs, version, after, good: isReady }, notServing);
}

/** The cluster serves and can write decisions. etcd is the last service to start. Errors of applications do not count. */
function isReady({ verdict, nodes, decisions }: StatusReport): boolean {
  const areReady = nodes.every(({ roles }) => roles.every(({ state }) => state === 'ready'));
  return (verdict.level === 'ok' || (verdict.level === 'degraded' && areReady)) && decisions.writable;
}

function notServing({ nodes, verdict }: StatusReport, seconds: number): MusterError {
  const waiting = nodes.flatMap((node) => node.roles.filter((role) => role.state !== 'ready'));
  return new MusterError('not-serving', {
    what: `the cluster is not ready after ${seconds} s: ${verdict.sentence}`,
    why: waiting.map(({ role, reason }) => `${role}: ${reason}`).join('; ') || 'the agent reports no reason',
    next: 'muster events',
  });
}
