import { expect, test } from 'vitest';
import { askedByNode } from '../../../../coordinator/protocol/cluster.ts';
import { NotConnected } from '../../../../coordinator/protocol/http.ts';
import type { PeerRequest } from '../../../../coordinator/protocol/peer-client.ts';
import { storeUnreachable, votersUnreachable } from '../../../../coordinator/store/errors.ts';
import { type Call, calledApp, errorIn } from '../../../support/called-app.ts';
import { type FakeHandle, fakeHandle } from '../../../support/fake-handle.ts';

/** A node that is not a voter. The voter answers with `status` and `body`. */
function follower(
  status = 200,
  body = '{"from":"the voter"}',
): { handle: FakeHandle; forwarded: PeerRequest[] } {
  const forwarded: PeerRequest[] = [];
  const handle = fakeHandle({
    decider: () => undefined,
    passOn: async (request) => {
      forwarded.push(request);
      return { status, body };
    },
  });
  return { handle, forwarded };
}

const settings = { revision: 7, settings: { web: { workers: 4 } } };

test('a voter makes the change itself', async () => {
  const handle = fakeHandle();
  const response = await calledApp(handle)('/v1/nodes/b1/drained', {
    method: 'PUT',
    body: { drained: true },
  });
  expect([response.status, handle.commands]).toEqual([200, ['drain b1']]);
});

test.each<[string, string, Call, Partial<PeerRequest>]>([
  [
    'a change of a node',
    '/v1/nodes/b2/drained?dry-run=1',
    { method: 'PUT', body: { drained: true } },
    { method: 'PUT', path: '/v1/nodes/b2/drained?dry-run=1', body: '{"drained":true}' },
  ],
  [
    'a removal, which has no body',
    '/v1/nodes/b2',
    { method: 'DELETE' },
    { method: 'DELETE', path: '/v1/nodes/b2' },
  ],
  [
    'settings, with their defaults',
    '/v1/settings',
    { method: 'PUT', body: settings },
    { method: 'PUT', path: '/v1/settings', body: expect.stringContaining('"spare":2') as string },
  ],
])('another node forwards %s', async (_, path, call, expected) => {
  const { handle, forwarded } = follower();
  const response = await calledApp(handle)(path, call);
  expect(forwarded).toEqual([{ ...expected, command: expect.any(String) as string }]);
  expect(response.headers.get('content-type')).toBe('application/json');
  expect([response.status, await response.json()]).toEqual([200, { from: 'the voter' }]);
});

test('an error of the voter is returned unchanged', async () => {
  const { handle } = follower(409, '{"error":"as it is"}');
  const response = await calledApp(handle)('/v1/settings', { method: 'PUT', body: settings });
  expect([response.status, await response.text()]).toEqual([409, '{"error":"as it is"}']);
});

test('a forwarded request is not forwarded again', async () => {
  const { handle, forwarded } = follower();
  const headers = { [askedByNode]: '1' };
  const response = await calledApp(handle)('/v1/nodes/b2', { method: 'DELETE', headers });
  expect([response.status, forwarded]).toEqual([421, []]);
  expect(await errorIn(response)).toMatchObject({ code: 'store-unreachable' });
});

test('an invalid request is not forwarded', async () => {
  const { handle, forwarded } = follower();
  const call = calledApp(handle);
  const answers = await Promise.all([
    call('/v1/nodes/b2/drained', { method: 'PUT', body: { drained: 'perhaps' } }),
    call('/v1/nodes/b2?dry-run=2', { method: 'DELETE' }),
    call('/v1/nodes/b2/roles/node', { method: 'PUT', body: { wish: 'set' } }),
  ]);
  expect(answers.map(({ status }) => status)).toEqual([400, 400, 400]);
  expect(forwarded).toEqual([]);
});

test('a dry run of settings needs no voter', async () => {
  const { handle, forwarded } = follower();
  const response = await calledApp(handle)('/v1/settings?dry-run=1', { method: 'PUT', body: settings });
  expect([response.status, forwarded]).toEqual([200, []]);
});

/** A voter whose etcd fails with this cause. */
function voterWith(cause: Error, passOn: FakeHandle['passOn']): ReturnType<typeof calledApp> {
  const voter = fakeHandle();
  const drain = (): Promise<never> => Promise.reject(storeUnreachable(cause.message, cause));
  const failing: FakeHandle['decider'] = (command) => {
    const working = voter.decider(command);
    return working && { ...working, drain };
  };
  return calledApp(fakeHandle({ decider: failing, passOn }));
}

const drain = { method: 'PUT', body: { drained: true } } as const;
const answered: FakeHandle['passOn'] = async () => ({ status: 200, body: '{}' });
const refused = new NotConnected('connect ECONNREFUSED');

test.each([
  { what: 'does not run', cause: refused, status: 200 },
  { what: 'ends', cause: Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }), status: 200 },
  { what: 'has no majority', cause: new Error('no answer within 5 s'), status: 503 },
])('a voter whose etcd $what answers with $status while the other voters work', async ({ cause, status }) => {
  const call = voterWith(cause, answered);
  expect((await call('/v1/nodes/b1/drained', drain)).status).toBe(status);
});

test('a voter without etcd sends a forwarded command back, so that the next voter gets it', async () => {
  const call = voterWith(refused, answered);
  const response = await call('/v1/nodes/b1/drained', { ...drain, headers: { [askedByNode]: '1' } });
  expect(response.status).toBe(421);
});

test('if no voter helps, the error names the etcd of this machine', async () => {
  const call = voterWith(refused, () => Promise.reject(votersUnreachable([], '')));
  expect(await errorIn(await call('/v1/nodes/b1/drained', drain))).toMatchObject({ why: refused.message });
});

test.each([
  { from: 'its own machine', headers: {} },
  { from: 'another node', headers: { [askedByNode]: '1' } },
])('the only voter carries out a command from $from when its etcd is back', async ({ headers }) => {
  let isBack = false;
  const voter = fakeHandle();
  const restarting: FakeHandle['decider'] = (command) => {
    const working = voter.decider(command);
    const stopped = storeUnreachable(refused.message, refused);
    return (
      working && { ...working, drain: (word) => (isBack ? working.drain(word) : Promise.reject(stopped)) }
    );
  };
  const awaitOnlyStore = async (): Promise<boolean> => {
    isBack = true;
    return true;
  };
  const call = calledApp(fakeHandle({ decider: restarting, awaitOnlyStore }));
  const { status } = await call('/v1/nodes/b1/drained', { ...drain, headers });
  expect([status, voter.commands]).toEqual([200, ['drain b1']]);
});
