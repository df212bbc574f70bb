import type { Application } from './application.ts';

/** The secret with the key that encrypts the sessions of all applications, and the time from which they use it. */
export const sessionSecret = 'sessions';

/**
 * All web nodes must change the way in which they store sessions at the same moment, because they do not find what the others
 * store in another way. They have this time to prepare.
 */
export const noticeSeconds = 60;

/**
 * From when applications use a key that is created now, in seconds since 1970. Until then, each session has only one copy. So a
 * cluster without a release does not wait: it has no sessions that nodes could store in different ways.
 */
export function keyStartSeconds(applications: readonly Application[], now: Date): number {
  const hasSessions = applications.some(({ releases }) => releases.length > 0);
  return Math.ceil(now.getTime() / 1_000) + (hasSessions ? noticeSeconds : 0);
}

/** Reported in `facts.details.node` by a node that can encrypt sessions. Older versions of muster do not report it. */
export const sessionsMark = { name: 'sessions', value: 'sealed' } as const;

/** Reported in `facts.details.web` by the node that restores copies of sessions, until all sessions have two. */
export const copiesMissing = { name: 'session-copies', value: 'missing' } as const;

/** The code of the risk in `muster status` while sessions lack their second copy. `muster upgrade` waits for its end. */
export const copyingRisk = 'sessions-copying';
