import { DatabaseName, PasswordHash } from '../model/app-database.ts';

/** Statements about databases of applications. A name that passed the check needs only its quotes. */

/** All characters, sorted and compared in the way people expect. Current applications ask for the same. */
const characters = 'CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci';

export function createDatabase(name: DatabaseName): string {
  return `CREATE DATABASE IF NOT EXISTS \`${DatabaseName.parse(name)}\` ${characters}`;
}

/** Deletes all that a database contains. Its account keeps its rights. */
export function emptyDatabase(name: DatabaseName): readonly string[] {
  return [`DROP DATABASE IF EXISTS \`${DatabaseName.parse(name)}\``, createDatabase(name)];
}

/** Sets the passwords of the account, by their hashes. Each of them is valid. */
export function setPasswords(name: DatabaseName, hashes: readonly string[]): readonly string[] {
  const account = accountOf(name);
  const ways = hashes.map((hash) => `mysql_native_password USING '${PasswordHash.parse(hash)}'`);
  const signsIn = `IDENTIFIED VIA ${ways.join(' OR ')}`;
  return [`CREATE USER IF NOT EXISTS ${account} ${signsIn}`, `ALTER USER ${account} ${signsIn}`];
}

/**
 * All rights within this one database, and none outside it: an account must not be able to write to a closed server.
 */
export function grantDatabase(name: DatabaseName): string {
  return `GRANT ALL PRIVILEGES ON \`${DatabaseName.parse(name)}\`.* TO ${accountOf(name)}`;
}

/** See `mayHaveRoutines`. Routines that exist can still be called. */
export function allowRoutines(name: DatabaseName, isAllowed: boolean): string {
  const right = `CREATE ROUTINE ON \`${DatabaseName.parse(name)}\`.*`;
  return isAllowed ? `GRANT ${right} TO ${accountOf(name)}` : `REVOKE ${right} FROM ${accountOf(name)}`;
}

/** Limits the connections of the account on each server. */
export function limitConnections(name: DatabaseName, count: number): string {
  return `ALTER USER ${accountOf(name)} WITH MAX_USER_CONNECTIONS ${String(count)}`;
}

/** The account is dropped first, so that it cannot create the database again in between. */
export function dropDatabase(name: DatabaseName): readonly string[] {
  return [
    `DROP USER IF EXISTS ${accountOf(name)}`,
    `DROP DATABASE IF EXISTS \`${DatabaseName.parse(name)}\``,
  ];
}

/** The account can sign in from any address. The firewall allows only the cluster's machines. */
function accountOf(name: DatabaseName): string {
  return `'${DatabaseName.parse(name)}'@'%'`;
}
