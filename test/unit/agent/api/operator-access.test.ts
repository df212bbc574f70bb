import { expect, test } from 'vitest';
import type { Access } from '../../../../agent/api/access.ts';
import { deployKeyHeader } from '../../../../coordinator/protocol/deploy-keys.ts';
import { MusterError } from '../../../../roles/model/errors.ts';
import { type Call, calledApp, errorIn, shownBy } from '../../../support/called-app.ts';
import { fakeHandle } from '../../../support/fake-handle.ts';
import { lonelyView } from '../../../support/sample-views.ts';

const node = lonelyView().self;

/** Whose right is checked for a request, if any. */
async function checkedFor(access: Access, path: string, call: Call): Promise<readonly string[]> {
  const checked: string[] = [];
  const handle = fakeHandle({
    requireOperator: async (sender) => void checked.push(sender ?? 'root here'),
  });
  const connection = access === 'certified' ? shownBy(`${node}.muster`) : {};
  await calledApp(handle, access)(path, { connection, ...call });
  return checked;
}

const put = { method: 'PUT', body: {} } as const;
const post = { method: 'POST', body: {} } as const;

test.each<[string, Call, readonly Access[]]>([
  ['/v1/settings', put, ['local', 'certified']],
  ['/v1/nodes/b2', { method: 'DELETE' }, ['local', 'certified']],
  [`/v1/nodes/${node}`, { method: 'DELETE' }, []],
  ['/v1/nodes/b2/operator', put, ['local', 'certified']],
  ['/v1/tokens', post, ['local', 'certified']],
  ['/v1/upgrade', post, ['local', 'certified']],
  ['/v1/nodes/b1/address', put, ['certified']],
  ['/v1/rejoin', post, ['certified']],
  ['/v1/join', post, ['local']],
  ['/v1/renew', post, ['local']],
  ['/v1/database/turn', post, ['local']],
  ['/v1/settings', {}, []],
  ['/v1/decisions', {}, []],
])('%s %j requires an operator over %j', async (path, call, expected) => {
  expect([await checkedFor('local', path, call), await checkedFor('certified', path, call)]).toEqual([
    expected.includes('local') ? ['root here'] : [],
    expected.includes('certified') ? [node] : [],
  ]);
});

test.each([
  ['GET', '/v1/apps/shop', true],
  ['GET', '/v1/apps/shop/logs', true],
  ['GET', '/v1/apps/shop/releases/r1/errors', true],
  ['POST', '/v1/apps/shop/releases', true],
  ['POST', '/v1/apps/shop/rollback', true],
  ['GET', '/v1/apps', false],
  ['GET', '/v1/apps/blog', false],
  ['GET', '/v1/apps/shop2', false],
  ['POST', '/v1/apps/blog/releases', false],
  ['POST', '/v1/apps/shop/rollout', false],
  ['GET', '/v1/apps/shop/environment', false],
  ['PUT', '/v1/apps/shop/environment', false],
  ['GET', '/v1/apps/shop/command', false],
  ['GET', '/v1/apps/shop/keys', false],
  ['POST', '/v1/apps/shop/keys', false],
  ['DELETE', '/v1/apps/shop', false],
  ['GET', '/v1/settings', false],
  ['PUT', '/v1/settings', false],
] as const)('a deploy key for shop allows %s %s: %s', async (method, path, allowed) => {
  const operators: string[] = [];
  const handle = fakeHandle({ requireOperator: async () => void operators.push('asked') });
  const headers = { [deployKeyHeader]: 'kaaaaaaaaaaaa:secret' };
  const response = await calledApp(handle, 'local')(path, {
    method,
    headers,
    ...(method === 'GET' || method === 'DELETE' ? {} : { body: {} }),
  });
  const text = await response.text();
  expect([!text.includes('a deploy key does not allow'), operators]).toEqual([allowed, []]);
});

test('a machine without a certificate is no sender of commands', async () => {
  expect(await checkedFor('certified', '/healthz', { ...post, connection: {} })).toEqual([]);
});

test('a refused command is neither carried out nor forwarded', async () => {
  const refusal = new MusterError('not-allowed', { what: 'no operator', why: 'removed', next: 'muster' });
  const forwarded: string[] = [];
  const handle = fakeHandle({
    requireOperator: () => Promise.reject(refusal),
    decider: () => undefined,
    passOn: async ({ path }) => {
      forwarded.push(path);
      return { status: 200, body: '{}' };
    },
  });
  const connection = shownBy(`${node}.muster`);
  const response = await calledApp(handle, 'certified')('/v1/nodes/b2', { method: 'DELETE', connection });
  expect([response.status, (await errorIn(response)).code, forwarded]).toEqual([403, 'not-allowed', []]);
});
