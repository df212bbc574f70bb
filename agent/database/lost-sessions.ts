import * as z from 'zod';
import { idleSessions } from '../../roles/db/statements.ts';
import { isReachable, selfOf, type View } from '../../roles/model/view.ts';
import { startLoop } from '../runtime/loop.ts';
import type { ReplicatingParts } from './keep-replicating.ts';

export interface LostSessionsParts extends ReplicatingParts {
  /** A verdict is not enough: the jobs of a node still use the databases when its agent and its web server are stopped. */
  readonly isMachineGone: (address: string) => Promise<boolean>;
}

const everyMs = 1_000;
const sqlMs = 5_000;

/** The pause between two searches. A session that waited for the lock of an ended one gets it, and becomes idle too. */
const nextSessionMs = 20;

/** After this time the machine is asked again, because it may be back. */
const goneForMs = 2_000;

const Sessions = z.array(z.object({ id: z.coerce.number().int(), address: z.string() }));

/**
 * Ends the database sessions of machines that have failed, and so their locks. TCP keepalive alone is not enough: if the server
 * has sent an answer, Linux repeats it for 15 minutes. Resolves when the signal aborts.
 */
export function endLostSessions(parts: LostSessionsParts): Promise<void> {
  return startLoop({
    ...parts,
    periodMs: everyMs,
    run: async () => {
      await Promise.all(silentAddresses(parts.view()).map((address) => endSessionsOf(parts, address)));
      return false;
    },
    // The role reports a server that does not answer.
    onError: async () => undefined,
  }).ended;
}

function silentAddresses(view: View | undefined): readonly string[] {
  if (view === undefined || !selfOf(view).roles.includes('db')) return [];
  return view.nodes.filter((node) => !isReachable(node)).map(({ record }) => record.address);
}

async function endSessionsOf(parts: LostSessionsParts, address: string): Promise<void> {
  const { sql, journal, clock } = parts;
  const idleSession = async (): Promise<number | undefined> => {
    const [rows] = await sql.run([idleSessions], sqlMs);
    return Sessions.parse(rows).find((one) => one.address === address)?.id;
  };
  if ((await idleSession()) === undefined || !(await parts.isMachineGone(address))) return;
  const endMs = clock.monotonicMs() + goneForMs;
  let ended = 0;
  while (clock.monotonicMs() < endMs) {
    const id = await idleSession();
    if (id === undefined) await clock.sleep(nextSessionMs);
    else {
      // The session may have ended meanwhile.
      await sql.run([`KILL ${String(id)}`], sqlMs).catch(() => undefined);
      ended += 1;
    }
  }
  if (ended === 0) return;
  const sentence = `database sessions from ${address} were ended (${String(ended)}), because that machine does not answer`;
  await journal.tell({ kind: 'healed', role: 'db', id: 'db.lost-sessions-ended', sentence });
}
