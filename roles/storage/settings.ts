import * as z from 'zod';
import { ApplicationName } from '../model/application.ts';
import { ExternalMount, NextMount } from '../model/external-storage.ts';
import { spreadSetting } from '../model/spread.ts';
import { copies } from '../model/storage.ts';
import type { View } from '../model/view.ts';

/** The operator's settings for the common file system: `storage:` in muster.yml. */
export const StorageSettings = z.strictObject({
  nodes: spreadSetting(copies, 'three nodes store a copy of each file, and every three more add space'),
  driver: z
    .enum(['auto', 'local', 'nfs', 'gluster', 'external'])
    .default('auto')
    .describe(
      'Where the common files are stored. auto: in a folder on a single node, in a GlusterFS volume from the second node on. local: in a folder on one node. nfs: the same, and other nodes use it over NFS if the kernels support it. gluster: in a GlusterFS volume. external: outside the cluster.',
    ),
  external: z
    .union([z.null(), ExternalMount])
    .default(null)
    .describe('For external: the type, source and options with which every web node mounts the files.'),
  next: z
    .union([z.null(), NextMount])
    .exactOptional()
    .describe(
      'Set by muster storage move while it copies the files. Set it to null to give up a move whose command was killed before the switch.',
    ),
  /** Absent until the operator sets it, because former versions of muster refuse this key. */
  limitGiB: z
    .record(ApplicationName, z.int().min(1).max(1_048_576))
    .exactOptional()
    .describe(
      'How much space the files of an application may use, as in storage.limitGiB.shop=20. muster status warns at 80 and at 95 %. Uploads continue.',
    ),
});
export type StorageSettings = z.infer<typeof StorageSettings>;

/** The storage settings of a view. */
export function storageSettingsOf({ settings }: Pick<View, 'settings'>): StorageSettings {
  return StorageSettings.parse(settings['storage'] ?? {});
}
