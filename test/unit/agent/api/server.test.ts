import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdtemp, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { request as httpRequest, type RequestOptions } from 'node:http';
import { Agent, request as httpsRequest } from 'node:https';
import { connect, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Access } from '../../../../agent/api/access.ts';
import type { Listener } from '../../../../agent/api/listener.ts';
import { createApp } from '../../../../agent/api/router.ts';
import type { App } from '../../../../agent/api/router-parts.ts';
import { type SecureListener, serveLocal, serveSecure } from '../../../../agent/api/server.ts';
import { Accounts } from '../../../../agent/host/accounts.ts';
import { type Authority, createAuthority, issueCertificate } from '../../../../agent/host/certificates.ts';
import { SystemFiles } from '../../../../agent/host/files.ts';
import { send as sendToAgent } from '../../../../coordinator/cli/client-http.ts';
import type { Certificates } from '../../../../coordinator/protocol/peer-client.ts';
import { fakeHandle, SampleSettings, sampleEvent } from '../../../support/fake-handle.ts';

interface Reply {
  readonly status: number | undefined;
  readonly body: string;
}

let folder: string;
let path: string;
let authority: Authority;
let otherAuthority: Authority;
let listeners: Listener[] = [];
const errors: unknown[] = [];
const onError = (error: unknown): void => void errors.push(error);
const handle = fakeHandle();
const files = new SystemFiles(new Accounts());
const noDocs = async (): Promise<undefined> => undefined;

beforeAll(async () => {
  const now = new Date();
  authority = await createAuthority({ clusterName: 'muster', clusterId: 'c1', now });
  otherAuthority = await createAuthority({ clusterName: 'other', clusterId: 'c2', now });
});

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-api-'));
  path = join(folder, 'run', 'agent.sock');
});

afterEach(async () => {
  await Promise.all(listeners.map((listener) => listener.close()));
  listeners = [];
  await rm(folder, { recursive: true });
});

function app(access: Access): App {
  return createApp({ handle, settings: SampleSettings, docs: noDocs, access, onBug: onError });
}

async function local(): Promise<Listener> {
  const listener = await serveLocal(app('local'), { path, files, onError });
  listeners.push(listener);
  return listener;
}

async function secure(certificates: Certificates): Promise<SecureListener> {
  const listener = await serveSecure(app('certified'), {
    address: '127.0.0.1',
    port: 0,
    certificates,
    onError,
  });
  listeners.push(listener);
  return listener;
}

async function certificatesOf(issuer: Authority): Promise<Certificates> {
  const issued = await issueCertificate(issuer, {
    nodeId: 'naaaaaaaaaaaa',
    names: [],
    addresses: [],
    now: new Date(),
  });
  const { certificatePem, privateKeyPem } = issued;
  return { certificate: certificatePem, key: privateKeyPem, authority: authority.certificatePem };
}

async function send(request: typeof httpRequest, options: RequestOptions): Promise<Reply> {
  const { promise, resolve, reject } = Promise.withResolvers<Reply>();
  const sent = request({ agent: false, ...options }, (response) => {
    text(response).then((body) => resolve({ status: response.statusCode, body }), reject);
  });
  sent.on('error', reject).end();
  return promise;
}

/** Sends raw bytes and reads until the server closes the connection. */
async function raw(bytes: string): Promise<string> {
  const socket = connect(path);
  socket.write(bytes);
  return text(socket);
}

test('only the owner can open the local socket, and closing the server removes it', async () => {
  const listener = await local();

  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect((await stat(join(folder, 'run'))).mode & 0o777).toBe(0o755);
  expect(await send(httpRequest, { socketPath: path, path: '/healthz' })).toEqual({
    status: 200,
    body: 'ok\n',
  });
  await listener.close();
  await expect(stat(path)).rejects.toThrow('ENOENT');
});

test('the socket file of a crashed agent is replaced', async () => {
  await files.makeDirectory(join(folder, 'run'), { mode: 0o755 });
  await writeFile(path, '');

  await local();

  expect((await send(httpRequest, { socketPath: path, path: '/healthz' })).status).toBe(200);
});

test('a slow client is refused on the network, and answered on the local socket', async () => {
  await local();
  const { port } = await secure(await certificatesOf(authority));
  const onSocket = connect(path);
  const answer = text(onSocket);
  const onNetwork = connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false });
  for (const client of [onSocket, onNetwork]) client.write('GET /healthz HTTP/1.1\r\n');

  expect(await text(onNetwork)).toMatch(/^HTTP\/1\.1 408 /);
  onSocket.write('host: x\r\nconnection: close\r\n\r\n');

  expect(await answer).toMatch(/^HTTP\/1\.1 200 /);
});

test('a client that sends hundreds of requests without reading is disconnected', async () => {
  const { port } = await secure(await certificatesOf(authority));
  const client = connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false });
  const request = 'GET /healthz HTTP/1.1\r\nhost: x\r\n\r\n';
  let received = '';
  client
    .on('error', () => undefined)
    .on('data', (bytes: Buffer) => {
      received += bytes.toString();
    });

  client.write(request.repeat(300));

  await new Promise((resolve) => client.once('close', resolve));
  expect(received.split('HTTP/1.1 200 ').length).toBeLessThan(10);
});

test('a second agent is refused, and the first continues', async () => {
  await local();

  await expect(local()).rejects.toMatchObject({ code: 'agent-running' });
  expect((await send(httpRequest, { socketPath: path, path: '/healthz' })).status).toBe(200);
});

test.each([
  ['garbage', 'hello\r\n\r\n', /^HTTP\/1\.1 400 .*request-invalid/s],
  ['TLS', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03', /^HTTP\/1\.1 400 .*request-invalid/s],
  [
    'headers that are too large',
    `GET / HTTP/1.1\r\nx: ${'y'.repeat(9_000)}\r\n\r\n`,
    /^HTTP\/1\.1 431 .*8 KiB/s,
  ],
  [
    'a path outside the manual',
    'GET /docs/../../etc/passwd HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n',
    /^HTTP\/1\.1 404 /,
  ],
])('%s gets an error, and the connection is closed', async (_, bytes, answer) => {
  await local();

  expect(await raw(bytes)).toMatch(answer);
});

test('a client that follows events gets them at once, and its disconnect is noticed', async () => {
  await local();
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const sent = httpRequest(
    { socketPath: path, path: '/v1/events?follow=1&limit=1', agent: false },
    (response) => {
      response.setEncoding('utf8').once('data', (line: string) => resolve(line));
    },
  );
  sent.on('error', reject).end();

  expect(JSON.parse(await promise)).toEqual(sampleEvent(3));
  sent
    .off('error', reject)
    .on('error', () => undefined)
    .destroy();
  await expect.poll(() => handle.followers()).toBe(0);
});

test('over the network, a member is identified by its certificate', async () => {
  const member = await certificatesOf(authority);
  const listener = await secure(member);
  const ca = authority.certificatePem;
  const base = { host: '127.0.0.1', port: listener.port, ca };
  const foreign = await certificatesOf(otherAuthority);

  const replies = await Promise.all([
    send(httpsRequest, { ...base, path: '/healthz' }),
    send(httpsRequest, { ...base, path: '/v1/status' }),
    send(httpsRequest, {
      ...base,
      path: '/v1/status',
      cert: member.certificate,
      key: member.key,
    } as RequestOptions),
    send(httpsRequest, {
      ...base,
      path: '/v1/status',
      cert: foreign.certificate,
      key: foreign.key,
    } as RequestOptions),
  ]);

  expect(replies.map((reply) => reply.status)).toEqual([200, 401, 200, 401]);
  expect(replies[1]?.body).toContain('certificate');
});

test('new connections get the renewed certificate', async () => {
  const listener = await secure(await certificatesOf(otherAuthority));
  const call = (): Promise<Reply> =>
    send(httpsRequest, {
      host: '127.0.0.1',
      port: listener.port,
      path: '/healthz',
      ca: authority.certificatePem,
    } as RequestOptions);
  await expect(call()).rejects.toThrow();

  listener.reload(await certificatesOf(authority));

  expect((await call()).status).toBe(200);
});

test('a client that keeps its connection is checked again when the authority changes', async () => {
  const certificates = await certificatesOf(authority);
  const listener = await secure(certificates);
  const { certificate: cert, key, authority: ca } = certificates;
  const agent = new Agent({ keepAlive: true, maxSockets: 1, cert, key, ca });
  const call = (): Promise<Reply> =>
    send(httpsRequest, { host: '127.0.0.1', port: listener.port, path: '/v1/status', agent });
  const statusWith = async (trusted: Authority): Promise<number | undefined> => {
    listener.reload({ ...certificates, authority: trusted.certificatePem });
    await call();
    return (await call()).status;
  };

  expect(await statusWith(authority)).toBe(200);
  expect(await statusWith(otherAuthority)).toBe(401);
  expect(await statusWith(authority)).toBe(200);
  await expect
    .poll(() => Object.values(agent.freeSockets).flat(), { message: 'a new connection is kept' })
    .toHaveLength(1);
});

test('a client that delays its handshake until the authority has changed cannot keep its connection', async () => {
  const certificates = await certificatesOf(authority);
  const listener = await secure(certificates);
  const { certificate: cert, key, authority: ca } = certificates;
  const target = { host: '127.0.0.1', port: listener.port, cert, key, ca };
  const socket = connect(target);
  await once(socket, 'connect');
  // The server accepts connections in their order. So after this answer, it has accepted the first one.
  await send(httpsRequest, { ...target, path: '/healthz' });

  listener.reload({ ...certificates, authority: otherAuthority.certificatePem });

  const late = connectTls({ ...target, socket });
  late.write('GET /v1/status HTTP/1.1\r\nHost: node\r\n\r\n');
  expect(String(await once(late, 'data'))).toMatch(/^connection: close/im);
});

test('the error for a port in use names address and port', async () => {
  const other = createTcpServer();
  const { promise, resolve } = Promise.withResolvers<void>();
  other.listen(0, '127.0.0.1', resolve);
  await promise;
  const bound = other.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : 0;

  const served = serveSecure(app('certified'), {
    address: '127.0.0.1',
    port,
    certificates: await certificatesOf(authority),
    onError,
  });

  await expect(served).rejects.toMatchObject({
    code: 'service-failed',
    message: expect.stringContaining(`127.0.0.1:${String(port)}`),
  });
  other.close();
});

test('a client reads why its upload is refused, although the upload is not complete', async () => {
  await local();
  const bytes = 256 * 1024 * 1024;
  const archive = join(folder, 'archive');
  await writeFile(archive, '');
  await truncate(archive, bytes);
  const upload = (): Promise<string> =>
    sendToAgent({
      socketPath: path,
      agent: false,
      method: 'POST',
      path: `/v1/apps/unknown/archives?sha256=${'0'.repeat(64)}`,
      headers: { 'content-length': String(bytes) },
      body: createReadStream(archive),
    });

  // Without a connection that stays open, most of these attempts ended with EPIPE.
  for (let attempt = 0; attempt < 10; attempt += 1) {
    await expect(upload()).rejects.toMatchObject({ code: 'not-found' });
  }
});
