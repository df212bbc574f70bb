import * as z from 'zod';
import { balancer } from './balancer/index.ts';
import { BalancerSettings } from './balancer/settings.ts';
import { cache } from './cache/index.ts';
import { CacheSettings } from './cache/settings.ts';
import { db } from './db/index.ts';
import { DbSettings } from './db/settings.ts';
import { AlertSettings } from './model/alerts.ts';
import { BackupSettings } from './model/backup.ts';
import { LogSettings } from './model/logs.ts';
import { MailSettings } from './model/mail.ts';
import { MetricsSettings } from './model/metrics.ts';
import { ClusterSettings } from './model/settings.ts';
import { UpdateSettings } from './model/updates.ts';
import { node } from './node/index.ts';
import { NodeSettings } from './node/settings.ts';
import type { Role } from './role.ts';
import { storage } from './storage/index.ts';
import { StorageSettings } from './storage/settings.ts';
import { web } from './web/index.ts';
import { WebSettings } from './web/settings.ts';

/** All roles of muster, in the order in which they are set up on a node. */
export const roles: readonly Role[] = [node, storage, db, web, cache, balancer];

/**
 * The schema of muster.yml: one section for the cluster, one for each role and one for updates. Every key has a default.
 * Unknown keys are refused.
 */
export const Settings = z.strictObject({
  cluster: ClusterSettings.prefault({}),
  node: NodeSettings.prefault({}),
  balancer: BalancerSettings.prefault({}),
  cache: CacheSettings.prefault({}),
  db: DbSettings.prefault({}),
  web: WebSettings.prefault({}),
  storage: StorageSettings.prefault({}),
  updates: UpdateSettings.prefault({}),
  /** Absent until the operator sets one of its keys, because former versions of muster refuse this section. */
  backup: BackupSettings.exactOptional(),
  /** These and all later sections are decisions of their own: coordinator/store/settings.ts. */
  mail: MailSettings.exactOptional(),
  alerts: AlertSettings.exactOptional(),
  metrics: MetricsSettings.exactOptional(),
  logs: LogSettings.exactOptional(),
});
export type Settings = z.infer<typeof Settings>;
