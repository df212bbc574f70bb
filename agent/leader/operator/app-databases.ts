import { createDatabase, rotatePassword } from '../../../coordinator/decide/app-databases.ts';
import type { Change } from '../../../coordinator/decide/change.ts';
import { decode } from '../../../coordinator/store/codec.ts';
import { combined, ifUnchanged } from '../../../coordinator/store/compare-and-swap.ts';
import { keyOf } from '../../../coordinator/store/keys.ts';
import { type DatabaseName, databaseSecret } from '../../../roles/model/app-database.ts';
import type { Snapshot } from '../../../roles/model/ports.ts';
import { hashOf, newPassword } from '../../identity/database-password.ts';
import { secretChange } from '../../identity/secrets/put.ts';

/**
 * Creates a database with its own account and password, in one transaction. The web nodes get the sealed password.
 * The primary gets only its hash.
 */
export function namedDatabaseChange(snapshot: Snapshot, name: DatabaseName, now: Date): Change {
  const password = newPassword();
  return withSecret(snapshot, createDatabase(snapshot, name, hashOf(password), now), name, password);
}

/**
 * Creates the database of a new application. An existing database with this name is used with its content. Throws
 * `not-allowed` if that database is being dropped.
 */
export function applicationDatabaseChange(snapshot: Snapshot, name: DatabaseName, now: Date): Change {
  const before = decode(snapshot).databases.find((database) => database.name === name);
  if (before === undefined || before.dropped === true) return namedDatabaseChange(snapshot, name, now);
  return {
    id: 'database.reused',
    transaction: ifUnchanged(snapshot, {}, [keyOf('databases', name)]),
    sentences: [`it uses the existing database ${name}, created at ${before.createdAt}`],
  };
}

/** Sets a new password for an existing database. */
export function rotationChange(snapshot: Snapshot, name: DatabaseName, now: Date): Change {
  const password = newPassword();
  return withSecret(snapshot, rotatePassword(snapshot, name, hashOf(password), now), name, password);
}

function withSecret(snapshot: Snapshot, change: Change, name: DatabaseName, password: string): Change {
  const secret = secretChange(snapshot, databaseSecret(name), { name, user: name, password });
  return { ...change, transaction: combined([change.transaction, secret]) };
}
