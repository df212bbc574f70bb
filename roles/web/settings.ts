import * as z from 'zod';
import { RequestTimeoutSeconds } from '../model/request-timeout.ts';

/** The operator's settings for web servers: `web:` in muster.yml. */
export const WebSettings = z.strictObject({
  workers: z
    .union([z.literal('auto'), z.int().min(2).max(1_000)])
    .default('auto')
    .describe(
      'How many PHP requests one node handles at a time; auto depends on memory and cores, and counts 40 MiB for each.',
    ),
  memoryLimitMiB: z
    .int()
    .min(16)
    .max(8_192)
    .default(128)
    .describe('The most memory that one PHP request may use (memory_limit).'),
  uploadLimitMiB: z
    .int()
    .min(1)
    .max(4_096)
    .default(64)
    .describe(
      'The largest file that a visitor can upload. The other fields of its form may have another 64 KiB. Larger requests get status 413.',
    ),
  requestTimeoutSeconds: RequestTimeoutSeconds,
});
export type WebSettings = z.infer<typeof WebSettings>;
