import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Listener } from '../../../../agent/api/listener.ts';
import { createApp } from '../../../../agent/api/router.ts';
import { serveLocal } from '../../../../agent/api/server.ts';
import { Accounts } from '../../../../agent/host/accounts.ts';
import { SystemFiles } from '../../../../agent/host/files.ts';
import { type Client, createClient } from '../../../../coordinator/cli/client.ts';
import { commandHeader } from '../../../../coordinator/protocol/cluster.ts';
import { CommandId } from '../../../../roles/model/command.ts';
import { fakeClient } from '../../../support/fake-client.ts';
import { muster } from '../../../support/fake-context.ts';
import { type FakeHandle, fakeHandle, SampleSettings, sampleEvent } from '../../../support/fake-handle.ts';

let folder: string;
let path: string;
let client: Client;
let interrupt: AbortController;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-client-'));
  path = join(folder, 'agent.sock');
  interrupt = new AbortController();
  client = createClient({ socketPath: path, signal: interrupt.signal });
});

afterEach(async () => {
  interrupt.abort();
  await rm(folder, { recursive: true });
});

async function serve(handle: FakeHandle): Promise<Listener> {
  const onBug = (): void => undefined;
  const app = createApp({
    handle,
    settings: SampleSettings,
    docs: async () => undefined,
    access: 'local',
    onBug,
  });
  return serveLocal(app, { path, files: new SystemFiles(new Accounts()), onError: onBug });
}

test('the client parses every report of the API', async () => {
  const agent = await serve(fakeHandle());

  const answers = await Promise.all([
    client.status(),
    client.events(2),
    client.plan(),
    client.doctor(),
    client.why('b1'),
    client.settings(),
    client.settingsSchema(),
  ]);

  expect(answers.map((answer) => answer.schemaVersion)).toEqual(Array.from({ length: 7 }, () => 1));
  await agent.close();
});

test('a valid change is applied, and the error of an invalid one names the key', async () => {
  const handle = fakeHandle();
  const agent = await serve(handle);

  const valid = await muster('settings set -y web.workers=4', { client });
  const invalid = await muster('settings set -y web.spare=many', { client });

  expect([valid.code, invalid.code]).toEqual([0, 2]);
  expect(invalid.stderr).toContain("web.spare: must be a whole number from 0 to 64, got 'many'");
  expect(handle.changes).toHaveLength(1);
  await agent.close();
});

test('events -f shows new events, and exits with 5 when the agent stops', async () => {
  const handle = fakeHandle();
  const agent = await serve(handle);
  const following = muster('events -f -n 1 --json', { client });
  await expect.poll(() => handle.followers()).toBe(1);

  handle.emit(sampleEvent(4));
  await agent.close();

  const { code, stdout, stderr } = await following;
  expect(stdout.trimEnd().split('\n')).toHaveLength(2);
  expect([code, stderr.includes('agent-unreachable')]).toEqual([5, true]);
});

test('without an agent the exit code is 5, and the error says how to start it', async () => {
  const { code, stdout, stderr } = await muster('status', { client });

  expect([code, stdout]).toEqual([5, '']);
  expect(stderr).toMatch(/next {2}(systemctl start muster|muster agent --detach)/);
});

test.each([
  [200, 'hello', 'invalid answer'],
  [200, '{"schemaVersion":2}', 'invalid answer'],
  [500, '<html>', 'invalid answer'],
  [500, '{"error":{"code":"new","what":"a new problem","why":"y","next":"n"}}', 'a new problem'],
])('the error for an answer with status %i and body %s', async (status, body, what) => {
  const server = createServer((_, response) => response.writeHead(status).end(body));
  const { promise, resolve } = Promise.withResolvers<void>();
  server.listen(path, resolve);
  await promise;

  const { code, stderr } = await muster('status', { client });

  expect(code).toBe(1);
  expect(stderr).toContain(what);
  server.close();
});

const change = { schemaVersion: 1, sentence: 'done' };
const removal = { ...change, removed: false };
const fake = fakeClient();
const node = await fake.node('b1');
const created = await fake.createToken({ uses: 1 });

test.each<[string, (client: Client) => Promise<unknown>, object, string, string]>([
  ['drain', (c) => c.drainNode('b1', true), change, 'PUT /v1/nodes/b1/drained', '{"drained":true}'],
  [
    'undrain',
    (c) => c.drainNode('b/1', false, true),
    change,
    'PUT /v1/nodes/b%2F1/drained?dry-run=1',
    '{"drained":false}',
  ],
  ['remove', (c) => c.removeNode('b1'), removal, 'DELETE /v1/nodes/b1', ''],
  ['dry run of a removal', (c) => c.removeNode('b1', true), removal, 'DELETE /v1/nodes/b1?dry-run=1', ''],
  ['wish', (c) => c.wishRole('b1', 'web', 'set'), change, 'PUT /v1/nodes/b1/roles/web', '{"wish":"set"}'],
  [
    'dry run of a wish',
    (c) => c.wishRole('b1', 'db', 'auto', true),
    change,
    'PUT /v1/nodes/b1/roles/db?dry-run=1',
    '{"wish":"auto"}',
  ],
  ['tokens', (c) => c.tokens(), { schemaVersion: 1, tokens: [] }, 'GET /v1/tokens', ''],
  ['a node', (c) => c.node('b1'), node, 'GET /v1/nodes/b1', ''],
  ['create', (c) => c.createToken({ uses: 1 }), created, 'POST /v1/tokens', '{"uses":1}'],
  ['revoke', (c) => c.revokeToken('t?'), change, 'DELETE /v1/tokens/t%3F', ''],
])('the request for: %s', async (_, call, answer, line, body) => {
  const received: string[] = [];
  const agent = createServer((request, response) => {
    void text(request).then((body) => {
      received.push(
        `${request.method ?? ''} ${request.url ?? ''}`,
        body,
        request.headers['content-type'] ?? '',
      );
      response.end(JSON.stringify(answer));
    });
  });
  const { promise, resolve } = Promise.withResolvers<void>();
  agent.listen(path, resolve);
  await promise;

  expect(await call(client)).toEqual(answer);

  expect(received).toEqual([line, body, body === '' ? '' : 'application/json']);
  agent.close();
});

test('each change has its own id', async () => {
  const ids: unknown[] = [];
  const agent = createServer((request, response) => {
    ids.push(request.headers[commandHeader]);
    response.end(JSON.stringify(request.method === 'GET' ? { schemaVersion: 1, tokens: [] } : change));
  });
  agent.listen(path);
  await once(agent, 'listening');

  await client.tokens();
  for (const name of ['b1', 'b1']) await client.drainNode(name, true);

  expect(ids.map((id) => CommandId.safeParse(id).success)).toEqual([false, true, true]);
  expect(new Set(ids).size).toBe(3);
  agent.close();
});

test('an interrupt ends events -f', async () => {
  const handle = fakeHandle();
  const agent = await serve(handle);
  const following = muster('events -f', { client, signal: interrupt.signal });
  await expect.poll(() => handle.followers()).toBe(1);

  interrupt.abort();

  expect((await following).code).toBe(130);
  await agent.close();
});
