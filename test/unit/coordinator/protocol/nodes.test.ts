import { expect, test } from 'vitest';
import { ChangeReport, NodeReport, RemovalReport } from '../../../../coordinator/protocol/cluster.ts';
import { type Call, calledApp, errorIn } from '../../../support/called-app.ts';
import { fakeHandle } from '../../../support/fake-handle.ts';
import { nodeView, viewOfNodes } from '../../../support/sample-views.ts';

const two = viewOfNodes([nodeView(1), nodeView(2, { silent: true })]);

test.each(['b1', 'naaaaaaaaaaaa'])('a node is found by name or id: %s', async (wanted) => {
  const response = await calledApp()(`/v1/nodes/${wanted}`);
  expect(NodeReport.parse(await response.json())).toMatchObject({
    node: { name: 'b1', self: true },
    ordinal: 1,
    why: { web: 'the only node has every role' },
    hardware: { cores: 2 },
  });
});

test('a node without facts is shown without hardware', async () => {
  const handle = fakeHandle();
  handle.current = two;
  const report = NodeReport.parse(await (await calledApp(handle)('/v1/nodes/b2')).json());
  expect(report.node).toMatchObject({ name: 'b2', self: false });
  expect(report).not.toHaveProperty('hardware');
  expect(report).not.toHaveProperty('admittedAt');
});

test('the report contains the time of admission', async () => {
  const handle = fakeHandle();
  const [first] = two.nodes;
  const issuedAt = '2026-01-01T09:00:00.000Z';
  const admission = { record: { issuedAt }, signature: '' } as NonNullable<
    NonNullable<typeof first>['record']['admission']
  >;
  if (first !== undefined)
    handle.current = viewOfNodes([{ ...first, record: { ...first.record, admission } }]);
  expect(await (await calledApp(handle)('/v1/nodes/b1')).json()).toMatchObject({ admittedAt: issuedAt });
});

test.each<[string, Call, string]>([
  ['/v1/nodes/b1/drained', { method: 'PUT', body: { drained: true } }, 'drain b1'],
  ['/v1/nodes/b1/drained', { method: 'PUT', body: { drained: false } }, 'undrain b1'],
  ['/v1/nodes/b1/domain', { method: 'PUT', body: { domain: 'rack2' } }, 'b1 is in rack2'],
  ['/v1/nodes/b1/domain', { method: 'PUT', body: { domain: null } }, 'b1 is in none'],
  ['/v1/nodes/b1/roles/web', { method: 'PUT', body: { wish: 'forbid' } }, 'forbid web on b1'],
  ['/v1/nodes/b1', { method: 'DELETE' }, 'remove b1'],
])('%s makes the change; a dry run only describes it', async (path, call, change) => {
  const handle = fakeHandle();
  const app = calledApp(handle);
  const schema = call.method === 'DELETE' ? RemovalReport : ChangeReport;
  const dry = schema.parse(await (await app(`${path}?dry-run=1`, call)).json());
  expect([dry.sentence, handle.commands]).toEqual([change, []]);
  const done = schema.parse(await (await app(path, call)).json());
  expect([done.sentence, handle.commands]).toEqual([change, [change]]);
});

test.each<[string, string, Call, number, string]>([
  ['an unknown node', '/v1/nodes/b9', {}, 404, 'b9'],
  ['an invalid name', '/v1/nodes/B%209', {}, 400, 'node: must be'],
  ['an unknown role', '/v1/nodes/b1/roles/mail', { method: 'PUT', body: { wish: 'set' } }, 400, 'mail'],
  ['an unknown wish', '/v1/nodes/b1/roles/web', { method: 'PUT', body: { wish: 'hope' } }, 400, 'hope'],
  ['a domain with a space', '/v1/nodes/b1/domain', { method: 'PUT', body: { domain: 'a b' } }, 400, 'a b'],
  ['an unknown field', '/v1/nodes/b1/drained', { method: 'PUT', body: { drained: true, so: 1 } }, 400, 'so'],
])('%s is refused', async (_, path, call, status, what) => {
  const handle = fakeHandle();
  const response = await calledApp(handle)(path, call);
  expect(response.status).toBe(status);
  expect((await errorIn(response)).what).toContain(what);
  expect(handle.commands).toEqual([]);
});

test.each<[string, 'PUT' | 'POST']>([
  ['/v1/nodes/b1/drained', 'PUT'],
  ['/v1/nodes/b1/roles/web', 'PUT'],
  ['/v1/tokens', 'POST'],
  ['/v1/join', 'POST'],
  ['/v1/renew', 'POST'],
])('%s accepts only JSON up to 256 KiB', async (path, method) => {
  const app = calledApp();
  const form = await app(path, { method, headers: { 'content-type': 'text/plain' } });
  expect([form.status, (await errorIn(form)).code]).toEqual([415, 'request-invalid']);
  const large = await app(path, { method, body: 'x'.repeat(256 * 1024) });
  expect([large.status, (await errorIn(large)).what]).toEqual([413, 'the body is larger than 256 KiB']);
});
