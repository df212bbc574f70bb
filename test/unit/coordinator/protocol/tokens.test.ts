import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import type { AgentHandle } from '../../../../agent/api/agent-handle.ts';
import { createToken } from '../../../../agent/identity/tokens.ts';
import type { Decider } from '../../../../agent/leader/operator/decider.ts';
import { ChangeReport, TokenReport, TokensReport } from '../../../../coordinator/protocol/cluster.ts';
import type { PeerRequest } from '../../../../coordinator/protocol/peer-client.ts';
import { admittingCluster, authorityOf } from '../../../support/admitting-cluster.ts';
import { calledApp, errorIn } from '../../../support/called-app.ts';
import { fakeHandle, goodToken } from '../../../support/fake-handle.ts';

const place = { addresses: ['10.0.0.9'], pin: `sha256//${'B'.repeat(43)}=` };

test('a new token comes with the commands to paste', async () => {
  const response = await calledApp()('/v1/tokens', { method: 'POST', body: {} });
  const { id, uses, lines } = TokenReport.parse(await response.json());
  expect([id, uses]).toEqual([goodToken, 10]);
  expect(lines.curl).toContain('https://10.0.0.5:7701/install.sh');
  expect(lines.wget).toContain('--token muster1.x.y');
});

test('a node that forwards the request adds its own place', async () => {
  const forwarded: PeerRequest[] = [];
  const passOn: AgentHandle['passOn'] = async (request) => {
    forwarded.push(request);
    return { status: 200, body: '{}' };
  };
  const handle = fakeHandle({ decider: () => undefined, passOn, place: async () => place });
  await calledApp(handle)('/v1/tokens', { method: 'POST', body: { uses: 3 } });
  expect(forwarded).toMatchObject([{ method: 'POST', path: '/v1/tokens' }]);
  expect(JSON.parse(forwarded[0]?.body ?? '')).toEqual({ uses: 3, lifetimeMinutes: 60, place });
});

test('a voter uses the place of the node that forwarded the request', async () => {
  const places: unknown[] = [];
  const handle = fakeHandle();
  const decider: Decider = {
    ...(handle.decider(randomUUID()) as Decider),
    createToken: async (options, at) => {
      places.push(at);
      return {
        id: goodToken,
        text: 'muster1.x.y',
        expiresAt: '2026-01-01T13:00:00.000Z',
        uses: options.uses,
      };
    },
  };
  const response = await calledApp({ ...handle, decider: () => decider })('/v1/tokens', {
    method: 'POST',
    body: { place },
  });
  expect(TokenReport.parse(await response.json()).lines.curl).toContain('https://10.0.0.9:7701/');
  expect(places).toEqual([place]);
});

test.each([
  { body: { uses: 0 }, what: 'uses' },
  { body: { lifetimeMinutes: 10_081 }, what: 'lifetimeMinutes' },
  { body: { place: { addresses: [], pin: place.pin } }, what: 'place' },
  { body: { forever: true }, what: 'forever' },
])('$body is refused', async ({ body, what }) => {
  const response = await calledApp()('/v1/tokens', { method: 'POST', body });
  expect(response.status).toBe(400);
  expect((await errorIn(response)).what).toContain(what);
});

test('the list of tokens has no hashes, and a token is revoked by its id', async () => {
  const cluster = await admittingCluster(await authorityOf());
  const { record } = await createToken(cluster, place, { lifetimeMinutes: 60, uses: 2 });
  const handle = fakeHandle({ tokens: () => [{ state: 'good', record }] });
  const app = calledApp(handle);
  const listed = await (await app('/v1/tokens')).text();
  expect(TokensReport.parse(JSON.parse(listed)).tokens).toMatchObject([{ id: record.id, usesLeft: 2 }]);
  expect(listed).not.toContain(record.secretHash);
  const revoked = await app(`/v1/tokens/${record.id}`, { method: 'DELETE' });
  expect(ChangeReport.parse(await revoked.json()).sentence).toBe(`revoke ${record.id}`);
  expect((await app('/v1/tokens/x', { method: 'DELETE' })).status).toBe(400);
});
