import { expect, it } from 'vitest';
import { balancer } from '../../../../roles/balancer/index.ts';
import { configPath } from '../../../../roles/balancer/service.ts';
import { BalancerSettings } from '../../../../roles/balancer/settings.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { ready, viewOf } from '../../../support/sketches.ts';

/** The rules of the first frontend that come before the choice of a backend. */
function rulesFor(trusted: readonly string[] | undefined): string {
  const settings = BalancerSettings.parse(trusted === undefined ? {} : { trusted });
  const view = viewOf({ ordinal: 1, health: { web: ready } });
  const observed = { ...nothingObserved, texts: { '/proc/net/if_inet6': '' } };
  const { texts } = applySteps(observed, balancer.plan({ view, settings, observed }));
  return /frontend http\n[^]*?(?= {2}acl cached)/.exec(texts[configPath] ?? '')?.[0] ?? '';
}

it('takes the address and the scheme of visitors from trusted proxies, as in test/golden', async () => {
  const networks = ['173.245.48.0/20', '2400:cb00::/32', '203.0.113.7'];
  await expect(rulesFor(networks)).toMatchFileSnapshot('../../../golden/balancer/haproxy-trusted.cfg');
});

it('trusts no proxy by default', () => {
  expect(rulesFor([])).toBe(rulesFor(undefined));
  expect(rulesFor(undefined)).not.toContain('set-src');
});

it.each(['10.0.0.0/40', 'example.com', '', '1.2.3.4 or', '::/x'])('refuses the network "%s"', (network) => {
  expect(BalancerSettings.safeParse({ trusted: [network] }).success).toBe(false);
});
