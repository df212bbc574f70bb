import * as z from 'zod';
import { DatabaseName } from '../../roles/model/app-database.ts';
import { VariableValue } from '../../roles/model/application.ts';
import { CredentialName } from '../../roles/model/backup.ts';
import { schemaVersion } from './cluster.ts';

/**
 * What a copy contains. `databases`: all data of a database server. `log`: its binary logs, the decisions and the keys.
 * `files`: the common files and the releases.
 */
export const CopyKind = z.enum(['databases', 'log', 'files']);
export type CopyKind = z.infer<typeof CopyKind>;

/** One copy in the backups. */
export const Copy = z.strictObject({
  id: z.string(),
  kind: CopyKind,
  /** When the copy was started. A `log` has everything up to this moment. */
  at: z.iso.datetime(),
  /** The id of the node that made it. */
  node: z.string(),
  /** `log` only: it has everything since this moment. */
  since: z.iso.datetime().exactOptional(),
  /** `log` only: the last binary log and its length in bytes, as in `binlog.000012:4711`. */
  end: z.string().exactOptional(),
});
export type Copy = z.infer<typeof Copy>;

/** A task that an operator started, or the check of last night. */
export const BackupTask = z.strictObject({
  what: z.string(),
  startedAt: z.iso.datetime(),
  state: z.enum(['running', 'done', 'failed']),
  sentence: z.string(),
  /** For a task that has failed: what the operator can do. */
  next: z.string().exactOptional(),
});
export type BackupTask = z.infer<typeof BackupTask>;

/** `GET /v1/backups`, and the answer of `POST /v1/backups`. */
export const BackupsReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  /** The name of the node that makes the backups. */
  node: z.string(),
  target: z.string(),
  /** Whether the backups are outside the cluster. */
  outside: z.boolean(),
  copies: z.array(Copy),
  /** Why the copies cannot be listed now. */
  trouble: z.string().exactOptional(),
  /** The last task of an operator. */
  task: BackupTask.exactOptional(),
  /** The last check of a backup. */
  check: BackupTask.exactOptional(),
  /** The moment of the databases that are restored beside the live ones. */
  restored: z.iso.datetime().exactOptional(),
});
export type BackupsReport = z.infer<typeof BackupsReport>;

/** The body of `POST /v1/backups`. The answer comes at once; `GET` shows the progress. */
export const BackupRequest = z.discriminatedUnion('does', [
  z.strictObject({ does: z.literal('copy') }),
  z.strictObject({ does: z.literal('verify') }),
  /** Restores a database beside the live one. */
  z.strictObject({ does: z.literal('restore'), database: DatabaseName, to: z.iso.datetime() }),
  /** Replaces the live database by the restored one. */
  z.strictObject({ does: z.literal('replace'), database: DatabaseName }),
  /** Sets variables that restic needs for the target. */
  z.strictObject({ does: z.literal('credentials'), set: z.record(CredentialName, VariableValue) }),
]);
export type BackupRequest = z.infer<typeof BackupRequest>;

/** `GET /v1/backups/key`: what an operator needs to read the backups without the cluster. */
export const BackupKeyReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  target: z.string(),
  password: z.string(),
  /** The credentials for the target, as environment variables. */
  environment: z.record(z.string(), z.string()),
});
export type BackupKeyReport = z.infer<typeof BackupKeyReport>;

/**
 * The body of `POST /v1/backups/load`: the primary gets the restored database from the node that sends the request. The
 * answer comes at once, as a `BackupTask`; `GET` shows the progress.
 */
export const LoadRequest = z.strictObject({ database: DatabaseName });
