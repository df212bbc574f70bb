import * as z from 'zod';
import { CachedSettings } from '../model/cacheable.ts';
import { spreadSetting } from '../model/spread.ts';

const sized = (least: number, most: number): z.ZodUnion<readonly [z.ZodLiteral<'auto'>, z.ZodInt]> =>
  z.union([z.literal('auto'), z.int().min(least).max(most)]);

/** The operator's settings for caches: `cache:` in muster.yml. */
export const CacheSettings = z.strictObject({
  nodes: spreadSetting(2, 'each one stores a part of the pages, and each session is on two of them'),
  diskMiB: sized(64, 16_777_216)
    .default('auto')
    .describe('Disk space for stored pages on each node; auto is a tenth of the disk, 64 GiB at most.'),
  poolMiB: sized(64, 1_048_576)
    .default('auto')
    .describe(
      'The most memory for the sessions of one application on each cache; auto is a sixteenth of the memory. A change restarts memcached on all caches, which ends all sessions.',
    ),
  ...CachedSettings.shape,
});
export type CacheSettings = z.infer<typeof CacheSettings>;
