import { describe, expect, it } from 'vitest';
import type { Phase } from '../../../../roles/model/application.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { sitesText } from '../../../../roles/web/site-texts.ts';
import { sitesOf } from '../../../../roles/web/sites.ts';
import { sampleApplication, sampleRelease } from '../../../support/sample-application.ts';
import { recordOf, viewOf } from '../../../support/sketches.ts';

const since = '2026-01-01T12:00:00.000Z';

/** The sites of b1 during the rollout of r2 to these nodes, for all visitors or for a share of them. */
function siteOf(nodes: readonly number[], visitors?: number, phase: Phase = 'prove'): string {
  const application = sampleApplication({
    releases: [sampleRelease('r1'), sampleRelease('r2')],
    attempts: 2,
    ...(phase === 'prove' ? { current: 'r1' } : { current: 'r2', former: 'r1' }),
    next: { release: 'r2', phase, since, back: false, attempt: 2 },
  });
  const rollout = {
    attempt: 2,
    canarySeconds: 5,
    since,
    nodes: nodes.map((ordinal) => recordOf(ordinal).id),
    ...(visitors === undefined ? {} : { visitors }),
  };
  const view = { ...viewOf({ ordinal: 1 }), applications: [application], rollouts: { shop: rollout } };
  const answers = { 'releases.shop': { ok: true, status: 200, text: 'r1\nr2' } } as const;
  return sitesText(sitesOf(view, { ...nothingObserved, answers }) ?? []);
}

describe('a web server during a rollout', () => {
  it('serves the new release if it already got it, and else the current one', () => {
    const served = [siteOf([1]), siteOf([2])].map(
      (text) => /DocumentRoot \S+\/(r\d)\/public/.exec(text)?.[1],
    );

    expect(served).toEqual(['r2', 'r1']);
  });

  it('logs the requests of visitors with the release, but not those of the health check', () => {
    expect(siteOf([2]).match(/CustomLog \S+-rollout.log "r\d /g)).toEqual([
      'CustomLog /var/log/apache2/site-shop-rollout.log "r1 ',
    ]);
  });

  it('needs no reload while the last nodes switch, if it already got the release', () => {
    expect(siteOf([1], undefined, 'switch')).toBe(siteOf([1]));
  });

  it.each([
    { what: 'one of the last nodes, when it switches', nodes: [2], phase: 'switch' },
    { what: 'the first node, when all have switched', nodes: [1], phase: 'purge' },
  ] as const)('no longer logs the requests on $what', ({ nodes, phase }) => {
    expect(siteOf(nodes, undefined, phase)).not.toContain('rollout.log');
  });

  it.each([
    { what: 'the first node', nodes: [1], all: 'r1', chosen: 'r2' },
    { what: 'another node, if the first one is down', nodes: [2], all: 'r1', chosen: 'r1' },
    { what: 'the first node, when others have it too', nodes: [1, 2], all: 'r2', chosen: 'r2' },
  ])('chosen visitors get $chosen and all others $all from $what', ({ nodes, all, chosen }) => {
    const text = siteOf(nodes, 5);
    const servedAt = (host: string): string | undefined => {
      const root = `8081>\\n +ServerName ${host}\\n(?:.*\\n)*? +DocumentRoot \\S+/(r\\d)/public`;
      return new RegExp(root).exec(text)?.[1];
    };

    expect([servedAt('shop.example'), servedAt('shop.example.chosen.invalid')]).toEqual([all, chosen]);
  });
});
