import * as z from 'zod';
import { SettingsRollout } from '../../roles/model/settings-rollout.ts';
import { schemaVersion } from './cluster.ts';

/** `GET /v1/settings`, and the answer of `PUT /v1/settings`. `settings` has all defaults filled in. */
export const SettingsReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  /** For compare-and-swap: a change contains the revision that it is based on. */
  revision: z.number(),
  settings: z.record(z.string(), z.unknown()),
  /** The name of the node that uses other settings first, and why it got these ones back. */
  rollout: z.object({ node: z.string(), since: z.string(), failed: z.string().optional() }).optional(),
});
export type SettingsReport = z.infer<typeof SettingsReport>;

/** `GET /v1/settings/schema`: the settings as JSON Schema, with a description of each key. */
export const SettingsSchemaReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  schema: z.record(z.string(), z.unknown()),
});
export type SettingsSchemaReport = z.infer<typeof SettingsSchemaReport>;

/**
 * The body of `PUT /v1/settings`. It contains all settings and is parsed strictly. Invalid input changes nothing.
 * With `dry-run=1` the settings are only checked, and returned with all defaults filled in.
 */
export const SettingsChange = z.strictObject({
  revision: z.number(),
  settings: z.record(z.string(), z.unknown()),
  /** One web node uses them first, for this time. The answer then has the settings from before. */
  canarySeconds: SettingsRollout.shape.canarySeconds.exactOptional(),
});
export type SettingsChange = z.infer<typeof SettingsChange>;
