import type { Snapshot } from '../../roles/model/ports.ts';
import { noticeSeconds } from '../../roles/model/session-key.ts';
import { sessionStoresMark } from '../../roles/model/session-stores.ts';
import { allHaveMark, type View } from '../../roles/model/view.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import type { Change } from './change.ts';

/** A session moves with the next page of its visitor. By default, PHP ends a session after 24 minutes without one. */
const moveSeconds = 86_400;

/**
 * Gives each application its own memcached as soon as all nodes can do this. The applications that exist at that time may read
 * their sessions from the common memcached for another day.
 */
export function separateSessions(view: View, snapshot: Snapshot, now: Date): readonly Change[] {
  const { sessionStores: before, applications } = decode(snapshot);
  const seconds = Math.ceil(now.getTime() / 1_000);
  const change = (id: string, sessionStores: NonNullable<typeof before>, sentence: string): Change[] => [
    { id, transaction: ifUnchanged(snapshot, { put: encode({ sessionStores }) }), sentences: [sentence] },
  ];
  if (before === undefined) {
    const isKnown = allHaveMark(view, sessionStoresMark);
    const moving = applications.filter(({ releases }) => releases.length > 0).map(({ name }) => name);
    const sentence = 'each application has its own memcached for sessions';
    return isKnown ? change('sessions.separated', { from: seconds + noticeSeconds, moving }, sentence) : [];
  }
  if (before.moving.length === 0 || seconds < before.from + moveSeconds) return [];
  const sentence = 'applications can no longer connect to the common memcached';
  return change('sessions.moved', { ...before, moving: [] }, sentence);
}
