import { createHash, randomBytes } from 'node:crypto';

/** 192 bits. The stored hash of such a password can be public. */
const passwordBytes = 24;

/** A random password for the account of a database. */
export function newPassword(): string {
  return randomBytes(passwordBytes).toString('base64url');
}

/**
 * Returns the hash in the format of mysql_native_password: the SHA-1 of the SHA-1 of the password. It cannot be used
 * to sign in.
 */
export function hashOf(password: string): string {
  const sha1 = (data: string | Buffer): Buffer => createHash('sha1').update(data).digest();
  return `*${sha1(sha1(password)).toString('hex').toUpperCase()}`;
}
