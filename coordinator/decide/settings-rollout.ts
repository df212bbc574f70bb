import { hasApplied } from '../../roles/model/applied.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { fingerprint } from '../../roles/model/fingerprint.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { type SettingsRollout, settingsRolloutOf } from '../../roles/model/settings-rollout.ts';
import { carriersOf, hasVisitors, type NodeView, nameOf, type View } from '../../roles/model/view.ts';
import { Settings } from '../../roles/registry.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import { joinSettings } from '../store/settings.ts';
import type { Change } from './change.ts';
import { settingsChanges } from './change-settings.ts';
import { whyWorse } from './compare-releases.ts';
import { visitsOf, warmUpMs } from './rollout.ts';

/** A reload of PHP-FPM waits for the slowest request, by default for up to a minute. */
const switchMs = 120_000;

interface Wish {
  /** The revision of the settings that the operator has seen. */
  readonly revision: number;
  readonly settings: unknown;
  readonly canarySeconds: number;
}

/** `muster settings set --canary TIME`. Throws `not-allowed` if these settings cannot go to one node first. */
export function beginSettingsRollout(view: View, snapshot: Snapshot, wish: Wish, now: Date): Change {
  const decided = decode(snapshot);
  const wanted = Settings.parse(wish.settings);
  const changes = settingsChanges(Settings.parse(joinSettings(decided)), wanted);
  const [first, second] = carriersOf(view, 'web').filter(hasVisitors);
  if (!changes.every((line) => line.startsWith('web.')))
    throw refused('only the settings of the section web can differ between nodes');
  if (first === undefined || second === undefined) throw refused('this needs two web nodes that are ready');
  if (settingsRolloutOf(decided) !== undefined) throw refused('other settings are on one node now');
  const { revision, canarySeconds } = wish;
  const settingsRollout = {
    web: wanted.web,
    revision,
    node: first.record.id,
    canarySeconds,
    since: now.toISOString(),
  };
  return {
    id: 'settings.rollout-started',
    transaction: ifUnchanged(snapshot, { put: encode({ settingsRollout }) }),
    sentences: [`${first.record.name} gets these settings first: ${changes.join(', ')}`],
  };
}

function refused(why: string): MusterError {
  const next = 'muster status; or the same command without --canary';
  return new MusterError('not-allowed', { what: 'the settings were not changed', why, next });
}

/** The next stage of a rollout of settings. Every stage is a decision, so another leader continues from there. */
export function continueSettingsRollout(view: View, snapshot: Snapshot, now: Date): readonly Change[] {
  const decided = decode(snapshot);
  const rollout = settingsRolloutOf(decided);
  const node = view.nodes.find(({ record }) => record.id === rollout?.node);
  // An agent that has just started does not know the reports of all nodes yet.
  if (rollout === undefined || (node?.verdict === 'alive' && node.facts === undefined)) return [];
  const name = nameOf(view, rollout.node);
  const stored = (id: string, part: Partial<SettingsRollout>, sentence: string): readonly Change[] => {
    const put = encode({ settingsRollout: { ...rollout, ...part } });
    return [{ id, transaction: ifUnchanged(snapshot, { put }), sentences: [sentence] }];
  };
  const failed =
    decided.revisions[keyOf('settings')] === rollout.revision
      ? whyBad(view, rollout, node, now)
      : 'the operator has ended it, or has changed the settings';
  if (failed !== undefined)
    return stored('settings.rollout-failed', { failed }, `${name} gets the former settings back: ${failed}`);
  if (rollout.servedSince === undefined) {
    if (!hasApplied(node, 'web', fingerprint(rollout.web))) return [];
    const sentence = `${name} uses the new settings, and is compared with the other nodes for ${String(rollout.canarySeconds)} s`;
    return stored('settings.rollout-compared', { servedSince: now.toISOString() }, sentence);
  }
  if (now.getTime() < Date.parse(rollout.servedSince) + rollout.canarySeconds * 1_000) return [];
  const put = encode({ settings: { ...(decided.settings as object), web: rollout.web } });
  return [
    {
      id: 'settings.changed',
      transaction: ifUnchanged(snapshot, { put, remove: [keyOf('settingsRollout')] }),
      sentences: [`all nodes get the settings that ${name} has used`],
    },
  ];
}

/** The evidence against the new settings. */
function whyBad(
  view: View,
  rollout: SettingsRollout,
  node: NodeView | undefined,
  now: Date,
): string | undefined {
  const name = nameOf(view, rollout.node);
  const { servedSince, since, canarySeconds } = rollout;
  const health = node?.facts?.health.web;
  if (health?.state === 'failing') return `web on ${name} is failing: ${health.reason}`;
  if (node === undefined || (node.verdict !== 'alive' && node.verdict !== 'suspect'))
    return `${name} no longer answers`;
  if (node.record.drained === true || !node.roles.includes('web')) return `${name} no longer gets visitors`;
  if (servedSince === undefined && now.getTime() - Date.parse(since) >= switchMs)
    return `${name} has not loaded them within ${String(switchMs / 1_000)} s`;
  const servedMs = servedSince === undefined ? 0 : now.getTime() - Date.parse(servedSince);
  const others = carriersOf(view, 'web').filter((other) => other !== node && hasVisitors(other));
  const reasons = (view.applications ?? []).flatMap(({ name: application, current = '' }) => {
    const why = whyWorse(visitsOf([node], application, current), visitsOf(others, application, current), {
      isWarm: servedMs >= Math.min(warmUpMs, canarySeconds * 1_000),
      changed: 'settings',
    });
    return why === undefined ? [] : [`in ${application}, ${why}`];
  });
  return reasons[0];
}
