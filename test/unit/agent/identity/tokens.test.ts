import { beforeEach, describe, expect, test } from 'vitest';
import { admit } from '../../../../agent/identity/admit.ts';
import { createToken, listTokens, revokeToken } from '../../../../agent/identity/tokens.ts';
import { decisionsPrefix, keyOf } from '../../../../coordinator/store/keys.ts';
import { MemoryDecisions } from '../../../../coordinator/store/memory.ts';
import { decodeToken, TokenOptions } from '../../../../roles/model/token.ts';
import {
  type AdmittingCluster,
  admittingCluster,
  clusterId,
  requestOf,
} from '../../../support/admitting-cluster.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const place = { addresses: ['10.0.0.1'], pin: `sha256//${'A'.repeat(43)}=` };
const options = TokenOptions.parse({});
const dayMs = 86_400_000;

let cluster: AdmittingCluster;
beforeEach(async () => {
  cluster = await admittingCluster();
});

describe('a new token', () => {
  test('is valid for one hour and ten machines', async () => {
    const { text, record } = await createToken(cluster, place, options);
    expect(decodeToken(text)).toMatchObject({ ...place, clusterId, expiresAt: '2026-01-01T01:00:00.000Z' });
    expect(record).toMatchObject({ usesLeft: 10, createdAt: '2026-01-01T00:00:00.000Z' });
  });

  test('is stored without its secret', async () => {
    const { token } = await createToken(cluster, place, options);
    const stored = JSON.stringify(await cluster.decisions.read(decisionsPrefix));
    expect(stored).toContain(token.id);
    expect(stored).not.toContain(token.secret);
  });

  test('is unique', async () => {
    const [one, other] = [
      await createToken(cluster, place, options),
      await createToken(cluster, place, options),
    ];
    expect(one.token.id).not.toBe(other.token.id);
    expect(one.token.secret).not.toBe(other.token.secret);
  });

  test('has the requested lifetime and number of uses', async () => {
    const { record } = await createToken(cluster, place, { ...options, lifetimeMinutes: 5, uses: 1 });
    expect(record).toMatchObject({ usesLeft: 1, expiresAt: '2026-01-01T00:05:00.000Z' });
  });

  test('deletes tokens that ended more than a day ago', async () => {
    const { token } = await createToken(cluster, place, options);
    await cluster.clock.advance(dayMs);
    await createToken(cluster, place, options);
    expect(Object.keys((await cluster.known()).tokens)).toContain(token.id);
    await cluster.clock.advance(3_600_001);
    await createToken(cluster, place, options);
    expect(Object.keys((await cluster.known()).tokens)).not.toContain(token.id);
  });

  test('is not created if the decisions do not name the cluster', async () => {
    const clock = new FakeClock();
    const decisions = new MemoryDecisions(clock);
    await expect(createToken({ decisions, clock }, place, options)).rejects.toMatchObject({
      code: 'state-unreadable',
    });
    await decisions.transact({ conditions: [], put: { [keyOf('cluster')]: '{}' } });
    await expect(createToken({ decisions, clock }, place, options)).rejects.toMatchObject({
      code: 'state-unreadable',
    });
  });
});

test('tokens are listed with their state, the latest expiry first', async () => {
  const short = await createToken(cluster, place, { ...options, lifetimeMinutes: 5 });
  const long = await createToken(cluster, place, options);
  await cluster.clock.advance(10 * 60_000);
  const listed = listTokens(await cluster.known(), cluster.clock.now());
  expect(listed.map(({ record, state }) => [record.id, state])).toEqual([
    [long.token.id, 'good'],
    [short.token.id, 'expired'],
  ]);
});

describe('a revoked token', () => {
  test('stays in the list', async () => {
    const { token } = await createToken(cluster, place, options);
    expect(await revokeToken(cluster, token.id)).toMatchObject({ revoked: true, usesLeft: 10 });
    const [listed] = listTokens(await cluster.known(), cluster.clock.now());
    expect(listed?.state).toBe('revoked');
  });

  test('must exist', async () => {
    await expect(revokeToken(cluster, 'tzzzzzzzzzzzz')).rejects.toMatchObject({ code: 'not-found' });
  });

  test('keeps a use that was committed first', async () => {
    const token = await cluster.token();
    const key = cluster.ca.privateKeyPem;
    cluster.decisions.meanwhile.push(() => admit(cluster, requestOf(token, key)));
    expect(await revokeToken(cluster, token.id)).toMatchObject({ revoked: true, usesLeft: 9 });
  });
});
