import * as z from 'zod';
import { fingerprint } from './fingerprint.ts';
import { NodeId } from './identifiers.ts';

/** Names that MariaDB or muster uses. The replication heartbeat is written to the database `muster`. */
const taken = new Set(['mysql', 'sys', 'root', 'mariadb', 'muster', 'test']);

/**
 * The name of a database. The only account that may use the database has the same name. No character in it
 * needs quoting in SQL.
 */
export const DatabaseName = z
  .string()
  .regex(
    /^[a-z]([a-z0-9-]{0,30}[a-z0-9])?$/,
    'a database name is 1-32 characters of a-z, 0-9 and -, and begins with a letter',
  )
  .refine((name) => !taken.has(name), { error: 'this name is reserved by MariaDB or muster' })
  .refine((name) => !NodeId.safeParse(name).success, {
    error: 'a database name must not look like the id of a node: replicas sign in with these ids',
  });
export type DatabaseName = z.infer<typeof DatabaseName>;

/**
 * The hash of a password that the server stores (mysql_native_password). Nobody can sign in with the hash.
 */
export const PasswordHash = z
  .string()
  .regex(/^\*[0-9A-F]{40}$/, 'a password hash is * and 40 hexadecimal characters');

/** A decision under `databases/<name>`. The password itself is the secret `db-<name>`. */
export const NamedDatabase = z.strictObject({
  name: DatabaseName,
  createdAt: z.iso.datetime(),
  passwordHash: PasswordHash,
  /**
   * The password before the last rotation stays valid for a while, because clients change to the new one at
   * different times.
   */
  former: z.strictObject({ passwordHash: PasswordHash, until: z.iso.datetime() }).exactOptional(),
  /** True after the operator dropped the database, until it is deleted. Then this record is deleted too. */
  dropped: z.literal(true).exactOptional(),
});
export type NamedDatabase = z.infer<typeof NamedDatabase>;

/** Reported by a primary in `facts.applied` when a database and its account match this record. */
export function databaseRevision(database: NamedDatabase): string {
  return `${database.name}:${fingerprint(database)}`;
}

/** The name of the secret with a database's name, its user and the password. */
export function databaseSecret(name: DatabaseName): string {
  return `db-${name}`;
}

/** The hashes of the passwords that are valid now. */
export function hashesOf({ passwordHash, former }: NamedDatabase): readonly string[] {
  return [passwordHash, ...(former === undefined ? [] : [former.passwordHash])];
}
