import * as z from 'zod';
import { DatabaseName } from '../model/app-database.ts';
import { spreadSetting } from '../model/spread.ts';
import type { View } from '../model/view.ts';

/** Each connection has a thread. With more than this, a server spends its time on switching between threads. */
export const mostConnections = 10_000;

/** The operator's settings for database servers: `db:` in muster.yml. */
export const DbSettings = z.strictObject({
  nodes: spreadSetting(
    3,
    'one is the primary and takes the writes, the others are replicas and answer reads',
  ),
  lagLimitSeconds: z
    .int()
    .min(1)
    .max(3_600)
    .default(5)
    .describe('A replica whose lag is higher gets no reads until it has caught up.'),
  connections: z
    .union([z.literal('auto'), z.int().min(20).max(mostConnections)])
    .default('auto')
    .describe(
      'How many connections one server accepts (max_connections); auto depends on the PHP workers of all web nodes.',
    ),
  binlogDays: z
    .int()
    .min(1)
    .max(99)
    .default(7)
    .describe(
      'How long a server keeps its binary logs, if the disk has space. A replica that was down for longer gets a new copy of the data.',
    ),
  /** Absent until the operator sets it, because former versions of muster refuse this key: see `routinesMark`. */
  routines: z
    .array(DatabaseName)
    .exactOptional()
    .describe(
      'The databases that may create stored functions and procedures. With them, an application can read and change all other databases, so name only those that you trust.',
    ),
  /** Absent until the operator sets it, because former versions of muster refuse this key: see `durabilityMark`. */
  durability: z
    .enum(['available', 'strict'])
    .exactOptional()
    .describe(
      'What happens when the last replica that acknowledges writes fails. available (if not set): the primary continues alone. strict: writes wait until a replica is back.',
    ),
  /**
   * New clusters have `utc`. Absent in a cluster from before this setting until the operator sets it, because the change
   * affects data, and former versions of muster refuse this key: see `timeZoneMark`.
   */
  timeZone: z
    .enum(['utc', 'machine'])
    .exactOptional()
    .describe(
      'The time zone of the databases. New clusters have utc. machine: that of the machine, as in older clusters. Before you change it: muster docs operations, section "Time zone".',
    ),
});
export type DbSettings = z.infer<typeof DbSettings>;

/** Whether writes must wait while no replica acknowledges them. */
export function isStrict({ settings }: Pick<View, 'settings'>): boolean {
  return DbSettings.parse(settings['db'] ?? {}).durability === 'strict';
}

/**
 * Whether the account of a database may create stored routines. MariaDB runs a function with SQL SECURITY INVOKER whenever it
 * opens a view that uses it: with all rights on a replica, and as root when muster lists tables.
 */
export function mayHaveRoutines(
  { settings, previews }: Pick<View, 'settings' | 'previews'>,
  database: string,
): boolean {
  const { routines = [] } = DbSettings.parse(settings['db'] ?? {});
  return routines.includes(previews?.[database]?.of ?? database);
}
