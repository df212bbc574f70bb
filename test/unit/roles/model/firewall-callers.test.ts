import { expect, it } from 'vitest';
import { userIds } from '../../../../roles/model/application-user.ts';
import { callersLetIn, letsCacheIn, refusingWeb } from '../../../../roles/model/firewall-callers.ts';
import { listen } from '../../../../roles/model/listen.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { sampleApplication, sampleRelease } from '../../../support/sample-application.ts';
import { viewOf } from '../../../support/sketches.ts';

const listing = `table inet muster {
	set from_8082 {
		type ipv4_addr
		elements = { 10.77.0.11, 10.77.0.13 }
	}
}`;

it.each([
  { what: 'lets it in', text: listing, cache: 3, lets: true },
  { what: 'does not let it in yet', text: listing, cache: 4, lets: false },
  { what: 'is not known', text: 'table inet muster {\n}', cache: 4, lets: true },
])('a balancer uses a cache: $lets, if its own firewall $what', ({ text, cache, lets }) => {
  const observed = { ...nothingObserved, answers: { firewall: { ok: true, status: 0, text } as const } };
  const others = [{ ordinal: 3 }, { ordinal: 4 }];
  const node = callersLetIn(viewOf({ ordinal: 1 }, ...others), observed);
  expect(letsCacheIn(viewOf({ ordinal: 1, details: { node } }, ...others), cache)).toBe(lets);
});

const setOf = (port: number, ...ordinals: number[]): string =>
  `set from_${port} {\n elements = { ${ordinals.map((ordinal) => `10.77.0.1${ordinal}`).join(', ')} }\n}`;

const withRedis = {
  applications: [sampleApplication({ releases: [sampleRelease('r1', { redis: true })], current: 'r1' })],
  applicationUsers: { shop: userIds.first },
};

it.each([
  {
    what: 'lets it call the database and the sessions',
    sets: [setOf(3306, 1, 2), setOf(listen.pool, 1, 2)],
    by: [],
  },
  { what: 'does not let it call the database', sets: [setOf(3306, 2)], by: ['b2'] },
  { what: 'lets it in only as a replica', sets: [setOf(3306, 1, 2), setOf(listen.pool, 2)], by: ['b2'] },
  {
    what: 'does not let it call the Redis of an application',
    sets: [setOf(3306, 1, 2), setOf(listen.redis, 2)],
    by: ['b2'],
  },
  { what: 'has no port for web nodes', sets: [setOf(listen.origin, 2)], by: [] },
])('a web node is refused by $by, if the firewall of b2 $what', ({ sets, by }) => {
  const text = sets.join('\n');
  const observed = { ...nothingObserved, answers: { firewall: { ok: true, status: 0, text } as const } };
  const node = callersLetIn({ ...viewOf({ ordinal: 2 }, { ordinal: 1 }), ...withRedis }, observed);
  const refusing = refusingWeb(
    viewOf({ ordinal: 1 }, { ordinal: 2, details: { node: { ...node, voter: 'able' } } }),
  );
  expect(refusing.map(({ record }) => record.name)).toEqual(by);
});
