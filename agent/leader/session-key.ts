import { randomBytes } from 'node:crypto';
import { decode } from '../../coordinator/store/codec.ts';
import { keyOf } from '../../coordinator/store/keys.ts';
import type { Clock, Decisions, Snapshot } from '../../roles/model/ports.ts';
import { keyStartSeconds, sessionSecret, sessionsMark } from '../../roles/model/session-key.ts';
import { allHaveMark, type View } from '../../roles/model/view.ts';
import { holdersOf } from '../identity/secrets/holders.ts';
import { secretChange } from '../identity/secrets/put.ts';

export interface SessionKeyParts {
  readonly clock: Pick<Clock, 'now'>;
  readonly decisions: Decisions;
  readonly snapshot: Snapshot;
}

/**
 * Creates the key that encrypts sessions, if there is none. Does nothing while a node has a version of muster that stores
 * sessions in another way.
 */
export async function createSessionKey(
  { clock, decisions, snapshot }: SessionKeyParts,
  view: View | undefined,
): Promise<void> {
  const isKnown = view !== undefined && allHaveMark(view, sessionsMark);
  if (!isKnown || keyOf('secrets', sessionSecret) in snapshot.entries) return;
  const known = decode(snapshot);
  // No node could open it.
  if (holdersOf(sessionSecret, known).length === 0) return;
  const from = keyStartSeconds(known.applications, clock.now());
  const fields = { key: randomBytes(32).toString('hex'), from: String(from) };
  await decisions.transact(secretChange(snapshot, sessionSecret, fields));
}
