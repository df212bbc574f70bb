import { describe, expect, it } from 'vitest';
import { cache } from '../../../../roles/cache/index.ts';
import { CacheSettings } from '../../../../roles/cache/settings.ts';
import { userIds } from '../../../../roles/model/application-user.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import type { View } from '../../../../roles/model/view.ts';
import { openPortsOf } from '../../../../roles/node/open-ports.ts';
import { takenPortRules } from '../../../../roles/node/taken-ports.ts';
import { sessionEnvironment } from '../../../../roles/web/sessions.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { sampleApplication } from '../../../support/sample-application.ts';
import { viewOf } from '../../../support/sketches.ts';

const settings = CacheSettings.parse({});
const together: View = {
  ...viewOf({ ordinal: 1, roles: ['cache'] }, { ordinal: 2, roles: ['web'] }),
  applications: ['blog', 'shop'].map((name) => sampleApplication({ name })),
  applicationUsers: { blog: userIds.first, shop: userIds.first + 1 },
};
const apart: View = { ...together, sessionStores: { from: 7, moving: ['blog'] } };

const settledWith = (view: View): Observed =>
  applySteps(nothingObserved, cache.plan({ view, settings, observed: nothingObserved }));
const serviceSteps = (view: View, observed: Observed): readonly string[] =>
  cache
    .plan({ view, settings, observed })
    .flatMap((step) => (step.kind === 'service' ? [`${step.action} ${step.service.unit}`] : []));

describe('the memcached of an application', () => {
  it('starts when this is decided, and no other server restarts', () => {
    expect(serviceSteps(apart, settledWith(together))).toEqual([
      'start muster-sessions-blog.service',
      'start muster-sessions-shop.service',
    ]);
  });

  it('ends with its application, and no other server restarts', () => {
    const view = { ...apart, applications: [sampleApplication({ name: 'shop' })] };
    expect(serviceSteps(view, settledWith(apart))).toEqual([
      'disable muster-sessions-blog.service',
      'stop muster-sessions-blog.service',
    ]);
  });

  it('has its own user and a limit of its memory', async () => {
    const texts = cache
      .plan({ view: apart, settings, observed: nothingObserved })
      .flatMap((step) =>
        step.kind === 'file' && step.file.path.includes('shop') ? [sourceOf(step.file.content)] : [],
      );
    await expect(texts.join('')).toMatchFileSnapshot('../../../golden/cache/muster-sessions-shop.service');
  });

  it('is open to web nodes', () => {
    expect(openPortsOf(apart)).toContainEqual({ port: 17_001, from: ['10.77.0.11', '10.77.0.12'] });
  });

  it('is the only one that the application reaches, when its sessions have moved', () => {
    const allowed = (view: View): unknown =>
      takenPortRules(view, nothingObserved).match(/(?<=dport \{ ).*(?= \} return)/g);
    expect(allowed(together)).toEqual(['11211, 16000, 17000', '11211, 16001, 17001']);
    expect(allowed(apart)).toEqual(['11211, 16000, 17000', '16001, 17001']);
  });

  it('is named to PHP, with the time of the move', () => {
    expect(sessionEnvironment(together, 'blog')).toEqual({});
    expect(sessionEnvironment(apart, 'blog')).toEqual({
      MUSTER_SESSIONS_PORT: '17000',
      MUSTER_SESSIONS_MOVED: '7',
    });
    expect(sessionEnvironment(apart, 'shop')).toEqual({ MUSTER_SESSIONS_PORT: '17001' });
  });
});
