import type { ServiceStep } from '../model/step.ts';
import type { View } from '../model/view.ts';
import { fenceOf } from './fence.ts';
import { mariadb } from './service.ts';
import type { ServerState } from './state.ts';
import { databaseTaskOf } from './task.ts';

/**
 * Whether this node's server was replaced as the primary, or may have been (fence.ts), and its clients may still wait for
 * an acknowledgement that never comes. MariaDB tells such a client that its write is done as soon as anything ends the wait: a `KILL`, a stop of
 * the server, or the end of semi-sync replication. But its successor does not have the write. Only SIGKILL ends the wait
 * without an answer.
 */
export function isReplaced(view: View, { readOnly, acknowledged }: ServerState): boolean {
  const task = databaseTaskOf(view);
  if (readOnly || !acknowledged) return false;
  if (fenceOf(view) !== undefined) return true;
  if (task.kind === 'wait' || task.kind === 'primary') return false;
  return task.kind !== 'close' || task.database.move?.lost === true;
}

/** The next start finds the server read-only, and rolls back what no replica has acknowledged (`startRole`). */
export function killStep(view: View): ServiceStep {
  const cause =
    fenceOf(view) === undefined
      ? 'another node replaced this one as the database primary'
      : 'neither a replica nor the store of decisions answers, so another node may be the database primary now';
  return {
    kind: 'service',
    id: 'replaced-primary-killed',
    action: 'kill',
    service: mariadb,
    fingerprint: '',
    why: `${cause}, and writes may still wait here`,
  };
}
