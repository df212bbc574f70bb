import { schemaVersion } from '../../../coordinator/protocol/cluster.ts';
import type { SettingsReport } from '../../../coordinator/protocol/settings.ts';
import type { DecisionSet } from '../../../coordinator/store/codec.ts';
import { keyOf } from '../../../coordinator/store/keys.ts';
import { joinSettings } from '../../../coordinator/store/settings.ts';

/** The stored settings, and the last rollout of other ones. */
export function settingsReport(known: DecisionSet): SettingsReport {
  const revision = known.revisions[keyOf('settings')] ?? 0;
  const report = { schemaVersion, revision, settings: joinSettings(known) } as const;
  if (known.settingsRollout === undefined) return report;
  const { node, since, failed } = known.settingsRollout;
  const name = known.nodes.find(({ id }) => id === node)?.name ?? node;
  return { ...report, rollout: { node: name, since, failed } };
}
