import { describe, expect, it } from 'vitest';
import {
  beginSettingsRollout,
  continueSettingsRollout,
} from '../../../../coordinator/decide/settings-rollout.ts';
import { encode } from '../../../../coordinator/store/codec.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import { splitSettings } from '../../../../coordinator/store/settings.ts';
import { fingerprint } from '../../../../roles/model/fingerprint.ts';
import type { Snapshot } from '../../../../roles/model/ports.ts';
import type { SettingsRollout } from '../../../../roles/model/settings-rollout.ts';
import type { View } from '../../../../roles/model/view.ts';
import { visitDetails } from '../../../../roles/model/visits.ts';
import { Settings } from '../../../../roles/registry.ts';
import { sampleApplication } from '../../../support/sample-application.ts';
import { at, time } from '../../../support/sample-rollout.ts';
import { type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

const wanted = Settings.parse({ web: { memoryLimitMiB: 16 } });
const begun: SettingsRollout = {
  web: wanted.web,
  revision: 4,
  node: recordOf(1).id,
  canarySeconds: 10,
  since: time(0),
};
const compared = { ...begun, servedSince: time(2) };

function stored(settingsRollout?: SettingsRollout): Snapshot {
  const put = encode({ ...splitSettings(Settings.parse({})), ...(settingsRollout && { settingsRollout }) });
  const entries = Object.entries(put).map(([key, value]) => [key, { value, modRevision: 4 }] as const);
  return { revision: 4, entries: Object.fromEntries(entries) };
}

/** Two web nodes. The argument describes the first one. */
function cluster(first: Partial<NodeSketch> = {}): View {
  const web: Partial<NodeSketch> = { roles: ['web'], health: { web: { state: 'ready', reason: '' } } };
  const applications = [sampleApplication({ current: 'r1' })];
  return { ...viewOf({ ordinal: 1, ...web, ...first }, { ordinal: 2, ...web }), applications };
}

const loaded = { applied: { web: fingerprint(wanted.web) } };
const errors = { release: 'r1', requests: 9, visitors: 9, failed: 9, medianMs: 1, example: 'no memory' };

describe('a rollout of settings', () => {
  it.each([
    { what: 'another section', view: cluster(), settings: { db: { nodes: 1 } }, why: 'section web' },
    { what: 'one web node with visitors', view: cluster({ drained: true }), why: 'two web nodes' },
    { what: 'another rollout', view: cluster(), open: begun, why: 'other settings' },
  ])('is refused with $what', ({ view, settings = wanted, open, why }) => {
    const wish = { revision: 4, settings, canarySeconds: 10 };

    expect(() => beginSettingsRollout(view, stored(open), wish, at(0))).toThrow(
      expect.objectContaining({ why: expect.stringContaining(why) }),
    );
  });

  it('replaces one that has failed, and leaves the stored settings unchanged', () => {
    const wish = { revision: 4, settings: wanted, canarySeconds: 10 };
    const { transaction } = beginSettingsRollout(cluster(), stored({ ...begun, failed: 'x' }), wish, at(0));

    expect(transaction.put).toEqual(encode({ settingsRollout: begun }));
  });

  it.each<[string, View, SettingsRollout, number, RegExp]>([
    ['waits until the node has loaded them', cluster(), begun, 119, /^$/],
    ['fails if it does not load them', cluster(), begun, 120, /former settings back: .* not loaded/],
    ['compares when it has loaded them', cluster(loaded), begun, 2, /is compared .* for 10 s/],
    ['compares for the wanted time', cluster(loaded), compared, 11, /^$/],
    ['then reaches all nodes', cluster(loaded), compared, 12, /^all nodes get/],
    [
      'fails with errors',
      cluster({ details: { web: visitDetails('shop', errors) } }),
      compared,
      12,
      /back: in shop, 9 of 9 .* no memory/,
    ],
    [
      'fails if the role fails',
      cluster({ health: { web: { state: 'failing', reason: 'no PHP' } } }),
      begun,
      1,
      /back: .* no PHP/,
    ],
    [
      'fails if the node is lost',
      cluster({ ...loaded, verdict: 'unreachable' }),
      compared,
      12,
      /back: .* no longer answers/,
    ],
    [
      'fails if the node is drained',
      cluster({ ...loaded, drained: true }),
      compared,
      12,
      /back: .* no longer gets visitors/,
    ],
    [
      'ends if the settings were changed',
      cluster(loaded),
      { ...compared, revision: 3 },
      12,
      /back: the operator/,
    ],
    ['does nothing after it has failed', cluster(loaded), { ...compared, failed: 'x' }, 12, /^$/],
  ])('%s', (_, view, rollout, seconds, sentence) => {
    const [change] = continueSettingsRollout(view, stored(rollout), at(seconds));

    expect(change?.sentences.join('') ?? '').toMatch(sentence);
    expect(keyOf('settings') in (change?.transaction.put ?? {})).toBe(change?.id === 'settings.changed');
  });
});
