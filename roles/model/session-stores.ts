import type { Application, ApplicationName } from './application.ts';
import { userIdOf, userIds } from './application-user.ts';
import { listen } from './listen.ts';
import type { View } from './view.ts';

/** Reported in `facts.details.node` by a node that can give each application its own memcached. */
export const sessionStoresMark = { name: 'session-stores', value: 'own' } as const;

/** In `facts.details.cache`: the first application whose memcached has failed on this node. */
export const failedStore = 'failed-store';

/** The service of an application's memcached. */
export function storeUnit(name: ApplicationName): string {
  return `${storePrefix}${name}.service`;
}

/** How all these services begin. */
export const storePrefix = 'muster-sessions-';

/** The memcached of one application. Every cache runs it. */
export interface SessionStore {
  readonly name: ApplicationName;
  readonly port: number;
}

/** The port of the memcached of the application with this user id. */
export function sessionPort(id: number): number {
  return listen.sessions + id - userIds.first;
}

/** The memcached of each application that has its own. */
export function sessionStoresOf({
  applications = [],
  applicationUsers,
  sessionStores,
}: Pick<View, 'applications' | 'applicationUsers' | 'sessionStores'>): readonly SessionStore[] {
  if (sessionStores === undefined) return [];
  return applications.filter(mayHaveSessions).flatMap(({ name }) => {
    const id = userIdOf(applicationUsers, name);
    return id === undefined ? [] : [{ name, port: sessionPort(id) }];
  });
}

/** The ports of all memcached servers of a cache: the common one, and those of the applications. */
export function poolPorts(view: View): readonly number[] {
  return [listen.pool, ...sessionStoresOf(view).map(({ port }) => port)];
}

/** A new application gets its memcached before its first release, because the health check may need a session. */
function mayHaveSessions({ releases }: Application): boolean {
  return releases.length === 0 || releases.some(({ kind }) => kind === 'php');
}
