import * as z from 'zod';
import { NodeId } from './identifiers.ts';
import { longestCanarySeconds } from './rollout.ts';

/**
 * A decision: one web node uses new settings of the section `web`, and is compared with the others. The stored settings change
 * only when it was not worse. So a revert touches no other node.
 */
export const SettingsRollout = z.object({
  /** The new section. Its schema is in roles/web/settings.ts. */
  web: z.record(z.string(), z.unknown()),
  /** The revision of the settings that it replaces. Any other change of the settings ends the rollout. */
  revision: z.int(),
  node: NodeId,
  /** How long the node must use the settings before the others do. */
  canarySeconds: z.int().min(1).max(longestCanarySeconds),
  since: z.iso.datetime(),
  /** Since when the node uses the settings. */
  servedSince: z.iso.datetime().exactOptional(),
  /** Why the node got the former settings back. The decision stays until the next rollout, so that the operator can read it. */
  failed: z.string().exactOptional(),
});
export type SettingsRollout = z.infer<typeof SettingsRollout>;

/** The rollout of settings that is in progress, if there is one. */
export function settingsRolloutOf({
  settingsRollout,
}: {
  readonly settingsRollout?: SettingsRollout;
}): SettingsRollout | undefined {
  return settingsRollout?.failed === undefined ? settingsRollout : undefined;
}
