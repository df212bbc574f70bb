import { MusterError } from '../../../roles/model/errors.ts';
import type { SettingsReport } from '../../protocol/settings.ts';
import type { Client } from '../client.ts';
import type { Context } from '../context.ts';
import { oneLine } from '../render/text.ts';

const everyMs = 500;

/**
 * Waits until settings that one node uses first are those of all nodes, and returns them. Throws `settings-reverted` with the
 * evidence. An interrupt ends the rollout. `begun`: the answer to its start.
 */
export async function followRollout(
  context: Context,
  client: Client,
  begun: SettingsReport,
): Promise<SettingsReport> {
  const { revision, settings, rollout: own } = begun;
  context.err.write(`${oneLine(own?.node ?? '')} gets the settings first. To end this: Ctrl-C\n`);
  while (!context.signal.aborted) {
    await context.operator.pause(everyMs);
    // The leader continues without this command, so a node that does not answer for a moment does no harm.
    const now = await client.settings().catch(() => begun);
    if (now.rollout === undefined && now.revision > revision) return now;
    if (now.rollout?.failed === undefined || now.rollout.since !== own?.since) continue;
    throw new MusterError('settings-reverted', {
      what: `the settings were not changed: ${own.node} has the former ones again`,
      why: now.rollout.failed,
      next: `muster logs @${own.node}`,
    });
  }
  // Any change of the settings ends a rollout, also one to the same values.
  return (await context.connect({ uninterrupted: true })).changeSettings({ revision, settings });
}
