import type { SettingsReport } from '../../protocol/settings.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { painter } from '../render/text.ts';
import { followRollout } from './follow-rollout.ts';
import { renderDiff } from './render.ts';
import { settingsDiff } from './text.ts';

export interface ChangeOptions extends Consent {
  /** The seconds for which one web node uses the settings before the others do. */
  readonly canary?: number;
}

/** Validates the settings, shows the changes, asks for consent, and then applies them. */
export async function propose(
  context: Context,
  before: SettingsReport,
  settings: Readonly<Record<string, unknown>>,
  { canary = 0, ...consent }: ChangeOptions,
): Promise<number> {
  const client = await context.connect();
  const change = { revision: before.revision, settings: { ...settings } };
  const checked = await client.checkSettings(change);
  const diff = settingsDiff(before.settings, checked.settings);
  if (diff === '') {
    context.err.write('Nothing to change: the settings already have these values.\n');
    return exitCodes.ok.code;
  }
  context.out.write(renderDiff(diff, painter(context.out)));
  if (!(await isConfirmed(context, consent, 'Apply these changes?'))) return exitCodes.failure.code;
  const after =
    canary === 0
      ? await client.changeSettings(change)
      : await context.operator.undoing(async () =>
          followRollout(context, client, await client.changeSettings({ ...change, canarySeconds: canary })),
        );
  context.signal.throwIfAborted();
  context.err.write(
    `The settings were changed (revision ${String(after.revision)}). To see the effect: muster events -f\n`,
  );
  return exitCodes.ok.code;
}
