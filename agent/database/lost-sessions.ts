import * as z from 'zod';
import { idleSessions } from '../../roles/db/statements.ts';
import { isReachable, selfOf, type View } from '../../roles/model/view.ts';
import { startLoop } from '../runtime/loop.ts';
import type { ReplicatingParts } from './keep-replicating.ts';

const everyMs = 1_000;

/** A node that was only late is heard again by then. One that is cut off has given up its connections (`tcp-ut` of its endpoints). */
const lostAfterMs = 3_000;

const sqlMs = 5_000;

const Sessions = z.array(z.object({ id: z.coerce.number().int(), address: z.string() }));

/**
 * Ends the database sessions of machines that have failed, and so their locks. TCP keepalive alone is not enough: if the server
 * has sent an answer, Linux repeats it for 15 minutes. Resolves when the signal aborts.
 */
export function endLostSessions(parts: ReplicatingParts): Promise<void> {
  let sinceMs = new Map<string, number>();
  return startLoop({
    ...parts,
    periodMs: everyMs,
    run: async () => {
      const nowMs = parts.clock.monotonicMs();
      sinceMs = new Map(silentAddresses(parts.view()).map((one) => [one, sinceMs.get(one) ?? nowMs]));
      for (const [address, atMs] of sinceMs)
        if (nowMs - atMs >= lostAfterMs) await endSessionsOf(parts, address);
      return false;
    },
    // The role reports a server that does not answer.
    onError: async () => undefined,
  }).ended;
}

/** `dead` does not count: it is a decision, and can stay after the machine is back. Another node may have taken an address. */
function silentAddresses(view: View | undefined): readonly string[] {
  if (view === undefined || !selfOf(view).roles.includes('db')) return [];
  const inUse = new Set(view.nodes.filter(isReachable).map(({ record }) => record.address));
  const silent = view.nodes.filter(({ verdict }) => verdict === 'unreachable');
  return silent.map(({ record }) => record.address).filter((address) => !inUse.has(address));
}

/** A session that waited for the lock of an ended one gets it within this time, and is idle too. */
const nextSessionMs = 50;

/** Limits a turn, so that a machine that is back is noticed within a second. */
const mostRounds = 20;

async function endSessionsOf({ sql, journal, clock }: ReplicatingParts, address: string): Promise<void> {
  const ended = new Set<number>();
  for (let round = 0; round < mostRounds; round += 1) {
    const [rows] = await sql.run([idleSessions], sqlMs);
    const sessions = Sessions.parse(rows).filter((one) => one.address === address);
    if (sessions.length === 0) break;
    for (const { id } of sessions) {
      // A session may have ended meanwhile.
      await sql.run([`KILL ${String(id)}`], sqlMs).catch(() => undefined);
      ended.add(id);
    }
    await clock.sleep(nextSessionMs);
  }
  if (ended.size === 0) return;
  const sentence = `database sessions from ${address} were ended (${String(ended.size)}), because that machine does not answer`;
  await journal.tell({ kind: 'healed', role: 'db', id: 'db.lost-sessions-ended', sentence });
}
