import * as z from 'zod';
import { paths } from './paths.ts';
import type { View } from './view.ts';

/** A place for backups outside the cluster, in the terms of restic(1). */
const Target = z
  .string()
  .regex(
    /^(\/|sftp:|s3:|rest:https:)[^\s]+$/,
    'a target is like s3:https://s3.example/bucket, sftp:user@nas.example:/backups or /mnt/nas/backups',
  );

/** The operator's settings for backups: `backup:` in muster.yml. */
export const BackupSettings = z.strictObject({
  target: z
    .union([z.null(), Target])
    .default(null)
    .describe(
      'Where backups are stored: an S3 or SFTP server, or a folder that is mounted on each voter. null: in the common files of the cluster.',
    ),
  days: z.int().min(1).max(365).default(7).describe('For how many days the backup of each day is kept.'),
  weeks: z.int().min(0).max(520).default(4).describe('For how many weeks one backup a week is kept.'),
  months: z.int().min(0).max(120).default(6).describe('For how many months one backup a month is kept.'),
});
export type BackupSettings = z.infer<typeof BackupSettings>;

export function backupSettingsOf({ settings }: Pick<View, 'settings'>): BackupSettings {
  return BackupSettings.parse(settings['backup'] ?? {});
}

/** The folder of the backups in the common files. Applications have their files in another one. */
export const innerTarget = `${paths.shared}/backups`;

/** The secret with the password of the backups. Backups contain the cluster's keys, so only the nodes with these keys can open it. */
export const backupSecret = 'backup';

/** The environment variables with which restic signs in to a target. */
export const CredentialName = z
  .string()
  .regex(
    /^((AWS|RESTIC_REST)_[A-Z_]{1,40}|RESTIC_PASSWORD)$/,
    'the credentials are like AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or RESTIC_REST_USERNAME',
  );

/** Shows that a node can make backups. Older versions of muster cannot. */
export const backupMark = { name: 'backup', value: 'able' } as const;
