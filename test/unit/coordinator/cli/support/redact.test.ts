import { expect, test } from 'vitest';
import { redact } from '../../../../../coordinator/cli/support/redact.ts';

test.each([
  'https://user:SECRET@example.org/',
  '"ping": "https://ping.example/SECRET"',
  's3:https://s3.example/bucket?key=SECRET',
  '"options": "rw,password=SECRET,noatime"',
  '"password": "a SECRET b"',
  'rest:https://me:SECRET/SECRET@host/x',
  'Authorization: Bearer SECRET',
  'DB_PWD=SECRET',
  "'password' => 'SECRET'",
  'job --api-key SECRET',
  'a cron job of shop failed: php job.php -pSECRET ended with exit code 1: SECRET',
  'release r2 of shop failed, and shop still serves r1: b1: php up.php -u a:SECRET',
  "SET PASSWORD = PASSWORD('SECRET')",
  '--token muster1.SECRET.more',
  "CREATE USER a IDENTIFIED BY 'SECRET'",
  'mail to SECRET@example.org failed',
  '-----BEGIN EC PRIVATE KEY-----\nSECRET\n-----END EC PRIVATE KEY-----',
])('the secret is removed from %s', (text) => {
  expect(redact(text)).not.toContain('SECRET');
});

test.each([
  'http://10.0.0.100/',
  "master 'nabc@ndef.muster:3306'",
  'getty@tty1.service',
  'b2 is unreachable',
])('%s stays', (text) => {
  expect(redact(text)).toBe(text);
});
