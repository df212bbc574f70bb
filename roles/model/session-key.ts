/** The secret with the key that encrypts the sessions of all applications, and the time from which they use it. */
export const sessionSecret = 'sessions';

/**
 * All web nodes must change the way in which they store sessions at the same moment, because they do not find what the others
 * store in another way. They have this time to prepare.
 */
export const noticeSeconds = 60;

/** Reported in `facts.details.node` by a node that can encrypt sessions. Older versions of muster do not report it. */
export const sessionsMark = { name: 'sessions', value: 'sealed' } as const;

/** Reported in `facts.details.web` by the node that restores copies of sessions, until all sessions have two. */
export const copiesMissing = { name: 'session-copies', value: 'missing' } as const;

/** The code of the risk in `muster status` while sessions lack their second copy. `muster upgrade` waits for its end. */
export const copyingRisk = 'sessions-copying';
