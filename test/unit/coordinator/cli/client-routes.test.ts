import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createApp } from '../../../../agent/api/router.ts';
import { createClient } from '../../../../coordinator/cli/client.ts';
import { fakeHandle, SampleSettings } from '../../../support/fake-handle.ts';

type Method = (...args: readonly unknown[]) => Promise<unknown> | AsyncIterable<unknown>;

function methodsOf(client: object): readonly Method[] {
  return Object.values(client).flatMap((part: object) =>
    typeof part === 'function' ? [part as Method] : methodsOf(part),
  );
}

/** Can be every argument of the client: a name, the body of a request, a file to upload, or a signal. */
const argument = Object.assign(new AbortController().signal, {
  toString: () => 'b1',
  path: '/dev/null',
  sha256: '',
  bytes: 0,
});

async function call(method: Method): Promise<unknown> {
  const answer = method(argument, argument, argument);
  return Symbol.asyncIterator in answer ? answer[Symbol.asyncIterator]().next() : answer;
}

test('the API has a route for every request of the client', async () => {
  const requests: string[] = [];
  const agent = createServer(({ method = '', url = '' }, response) => {
    requests.push(`${method} ${url.replace(/\?.*/, '')}`);
    response.writeHead(500).end();
  });
  const folder = await mkdtemp(join(tmpdir(), 'muster-routes-'));
  const socketPath = join(folder, 'agent.sock');
  const { promise, resolve } = Promise.withResolvers<void>();
  agent.listen(socketPath, resolve);
  await promise;
  const methods = methodsOf(createClient({ socketPath, signal: new AbortController().signal }));

  await Promise.allSettled(methods.map(call));

  agent.close();
  await rm(folder, { recursive: true });
  const parts = { settings: SampleSettings, docs: async () => undefined, onBug: () => undefined };
  const { routes } = createApp({ handle: fakeHandle(), access: 'local', ...parts });
  const known = routes
    .filter(({ method }) => method !== 'ALL')
    .map(({ method, path }) => new RegExp(`^${method} ${path.replace(/:\w+/g, '[^/]+')}$`));
  expect(requests.filter((request) => !known.some((route) => route.test(request)))).toEqual([]);
  expect(requests).toHaveLength(methods.length);
});
