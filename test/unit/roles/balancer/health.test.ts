import { describe, expect, it } from 'vitest';
import { balancer } from '../../../../roles/balancer/index.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { View } from '../../../../roles/model/view.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { at, cluster, plan, settings, settled, vip } from '../../../support/balancer-views.ts';

describe('the health of a balancer with a shared address', () => {
  const pair = cluster([at(1), at(2, '10.77.0.11 10.77.0.12')]);
  const site = { ok: true, status: 200, text: 'ok' } as const;
  const holds = { ok: true, status: 200, text: 'eth0' } as const;
  const health = (view: View, observed: Observed, answers: Observed['answers']): unknown =>
    balancer.health({ view, settings, observed: { ...observed, answers } });

  it.each([
    { what: 'holder', answers: { site, [`vip ${vip}`]: holds }, says: `holds ${vip}` },
    { what: 'standby', answers: { site }, says: `is a standby for ${vip}` },
  ])('reports the role for the address: $what', ({ answers, says }) => {
    expect(health(pair, settled(pair), answers)).toEqual({
      state: 'ready',
      reason: `PHP answers on port 80; ${says}`,
    });
  });

  it.each([
    {
      what: 'the other balancer sends adverts',
      view: pair,
      says: 'the watch of the own address is being set up',
    },
    {
      what: 'the other balancer sends no adverts',
      view: cluster([at(1), at(2, '10.77.0.12')]),
      says: 'keepalived waits for the adverts of b2',
    },
  ])('is starting until keepalived runs: $what', ({ view, says }) => {
    const steps = plan(view, nothingObserved);
    const wait = steps.findIndex(({ kind }) => kind === 'await');
    const without = applySteps(nothingObserved, steps.slice(0, wait));
    expect(health(view, without, { site })).toEqual({
      state: 'starting',
      reason: says,
    });
  });

  it.each([
    { what: 'another network', hardware: { interfaces: [] }, says: 'has no interface' },
    { what: 'no systemd', hardware: { init: 'none' as const }, says: 'does not run systemd' },
  ])('is ready, and reports why it cannot hold the address: $what', ({ hardware, says }) => {
    const view = cluster([at(1, '', { hardware })]);
    const { state, reason } = health(view, settled(view), { site }) as { state: string; reason: string };
    expect([state, reason.includes(says)]).toEqual(['ready', true]);
  });
});
