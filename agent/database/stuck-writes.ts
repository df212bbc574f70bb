import { endWaits } from '../../roles/db/statements.ts';
import { withoutAckers } from '../../roles/db/task-steps.ts';
import { GtidPosition } from '../../roles/model/database.ts';
import { includesLast } from '../../roles/model/gtid.ts';
import type { Sql } from '../../roles/model/ports.ts';
import { isReachable, nameOf, type View } from '../../roles/model/view.ts';
import type { Gate } from '../reconcile/sql-gate.ts';
import type { Journal } from '../runtime/journal.ts';
import type { Servers } from './servers.ts';

export interface StuckParts {
  readonly view: () => View | undefined;
  readonly sql: Sql;
  readonly gate: Pick<Gate, 'carryOut'>;
  readonly servers: Pick<Servers, 'look'>;
  readonly journal: Pick<Journal, 'tell'>;
}

/** A server whose commits hang still answers queries that need no lock. */
const timeoutMs = 2_000;

/**
 * On the primary, ends waits for an acknowledgement that never comes. A replica that reconnects does not acknowledge
 * what it had received before (MariaDB 10.11). Once two groups of commits wait, no later commit can bring the
 * acknowledgement, and all writes stop for ever. If an acknowledging replica has everything that was written here,
 * ending the waits loses nothing. This node may not know yet that another primary has replaced it. So what an acker
 * received from that one does not count. Returns whether waits were ended.
 */
export async function freeStuckWrites({ view, sql, gate, servers, journal }: StuckParts): Promise<boolean> {
  const now = view();
  const { ackers = [], epoch = 0, move, primary } = now?.database ?? {};
  if (now === undefined || primary !== now.self || move !== undefined) return false;
  // The role's cycle does the same, but a waiting change of an account locks the tables that the cycle reads first.
  if (ackers.length === 0) return now.confirmed === true && gate.carryOut(withoutAckers(epoch));
  const position = await positionOf(sql);
  // The other servers would only delay this: that of the primary does not answer while a change of an account waits.
  const asked = now.nodes.filter((node) => ackers.includes(node.record.id) && isReachable(node));
  const reports = await Promise.all(
    asked.map(({ record }) => servers.look(record.id).catch(() => undefined)),
  );
  const holder = reports.find((one) => one?.receives === true && includesLast(one.received ?? '', position));
  if (holder === undefined) return false;
  await sql.run([endWaits(position)], timeoutMs);
  const sentence = `writes continue: they waited for an acknowledgement from ${nameOf(now, holder.node)}, which has received them but reconnected before it acknowledged them`;
  await journal.tell({ kind: 'healed', role: 'db', id: 'db.stuck-writes-freed', sentence });
  return true;
}

async function positionOf(sql: Sql): Promise<GtidPosition> {
  const [[row] = []] = await sql.run(['SELECT @@global.gtid_binlog_pos AS position'], timeoutMs);
  return GtidPosition.parse((row as { readonly position?: unknown } | undefined)?.position);
}
