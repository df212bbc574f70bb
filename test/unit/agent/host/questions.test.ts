import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, createServer as createSocketServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { afterEach, describe, expect, it } from 'vitest';
import { createAuthority, issueCertificate } from '../../../../agent/host/certificates.ts';
import { systemQuestions } from '../../../../agent/host/questions.ts';
import type { Answer, KeyPairFiles } from '../../../../roles/model/observed.ts';

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

function closing(server: Server): void {
  closers.push(() => new Promise((resolve) => server.close(resolve)));
}

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closing(server);
  return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}/x`;
}

async function serveSocket(onConnection: (socket: Socket) => void): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'muster-runtime-'));
  const path = join(directory, 'admin.sock');
  const server = createSocketServer({ allowHalfOpen: true }, onConnection);
  await new Promise<void>((resolve) => server.listen(path, resolve));
  closing(server);
  closers.push(() => rm(directory, { recursive: true }));
  return path;
}

describe('http', () => {
  it('returns the status and the text, and sends the headers on a new connection', async () => {
    const url = await serve((request, response) => {
      response.statusCode = 503;
      response.end(`${request.headers.host ?? ''} ${request.headers.connection ?? ''} ${request.url ?? ''}`);
    });

    const answer = await systemQuestions.ask({
      kind: 'http',
      url,
      headers: { Host: 'n1.muster' },
      timeoutMs: 5_000,
    });

    expect(answer).toEqual({ ok: true, status: 503, text: 'n1.muster close /x' });
  });

  it('sends a HEAD request if asked to', async () => {
    const url = await serve((request, response) => response.end(request.method === 'HEAD' ? '' : 'long'));

    const answer = await systemQuestions.ask({ kind: 'http', method: 'HEAD', url, timeoutMs: 5_000 });

    expect(answer).toEqual({ ok: true, status: 200, text: '' });
  });

  it('reads no more than 64 KiB', async () => {
    const url = await serve((_, response) => response.end('x'.repeat(200_000)));

    const answer = await systemQuestions.ask({ kind: 'http', url, timeoutMs: 5_000 });

    expect(answer.ok && answer.text.length).toBe(65_536);
  });

  it('returns an error after the timeout', async () => {
    const url = await serve(() => {});

    expect(await systemQuestions.ask({ kind: 'http', url, timeoutMs: 50 })).toEqual({
      ok: false,
      error: `${url} did not answer within 0.05 s`,
    });
  });

  it('returns an error for a closed port and for an invalid address', async () => {
    const url = 'http://127.0.0.1:1/';
    expect(await systemQuestions.ask({ kind: 'http', url, timeoutMs: 5_000 })).toEqual({
      ok: false,
      error: 'http://127.0.0.1:1/ does not answer: connect ECONNREFUSED 127.0.0.1:1',
    });
    expect(await systemQuestions.ask({ kind: 'http', url: 'nonsense', timeoutMs: 5_000 })).toMatchObject({
      ok: false,
    });
  });
});

describe('runtime', () => {
  it('sends one command and reads until the end', async () => {
    const socket = await serveSocket((connection) => {
      connection.on('data', (line) => connection.end(`answer to ${line.toString()}`));
    });

    const answer = await systemQuestions.ask({ kind: 'runtime', socket, command: 'show info' });

    expect(answer).toEqual({ ok: true, status: 200, text: 'answer to show info\n' });
  });

  it('returns an error for a missing socket', async () => {
    const answer = await systemQuestions.ask({ kind: 'runtime', socket: '/none.sock', command: 'show info' });

    expect(answer).toEqual({ ok: false, error: '/none.sock does not answer: connect ENOENT /none.sock' });
  });
});

describe('address', () => {
  it('returns the interface, or an error if there is none', async () => {
    expect(await systemQuestions.ask({ kind: 'address', address: '127.0.0.1' })).toMatchObject({
      ok: true,
      text: 'lo',
    });
    expect(await systemQuestions.ask({ kind: 'address', address: '192.0.2.1' })).toEqual({
      ok: false,
      error: 'no interface of this machine has the address 192.0.2.1',
    });
  });
});

describe('a program', () => {
  it('returns its exit code and its output', async () => {
    const question = { kind: 'program', argv: ['sh', '-c', 'echo no; exit 3'], timeoutMs: 5_000 } as const;
    expect(await systemQuestions.ask(question)).toEqual({ ok: true, status: 3, text: 'no\n' });
  });

  it('that takes too long returns an error instead of an exit code', async () => {
    const question = { kind: 'program', argv: ['sleep', '30'], timeoutMs: 50 } as const;
    const error = 'sleep 30 did not answer within 0.05 s';
    expect(await systemQuestions.ask(question)).toEqual({ ok: false, error });
  });
});

describe('greeting', () => {
  it.each<[string, (socket: Socket) => void, boolean]>([
    ['sends bytes', (socket) => socket.end('hello'), true],
    ['closes the connection', (socket) => socket.end(), false],
    ['is silent', (socket) => socket.resume(), false],
  ])('of a server that %s', async (_, onConnection, ok) => {
    await using server = createSocketServer(onConnection).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { address, port } = server.address() as AddressInfo;
    const timeoutMs = ok ? 30_000 : 500;
    const answer = await systemQuestions.ask({
      kind: 'greeting',
      address,
      port,
      connectMs: timeoutMs,
      timeoutMs,
    });
    expect(answer.ok).toBe(ok);
  });
});

describe('port', () => {
  it('is open if a connection is accepted', async () => {
    const address = '127.0.0.1';
    const port = Number(new URL(await serve(() => {})).port);
    expect(await systemQuestions.ask({ kind: 'port', address, port, timeoutMs: 5_000 })).toMatchObject({
      ok: true,
    });
    expect(await systemQuestions.ask({ kind: 'port', address, port: 1, timeoutMs: 5_000 })).toMatchObject({
      ok: false,
    });
  });

  it('completes a TLS handshake with the certificate of the node', async () => {
    const { server, tls } = await serveTls();
    const [connected] = await Promise.all([once(server, 'secureConnection'), ask(server, tls)]);
    expect(connected[0]).toMatchObject({ authorized: true });
  });

  it('is open although the TLS handshake does not end', async () => {
    const { tls } = await serveTls();
    // It reads, because a server closes only after its connections have ended.
    const silent = createSocketServer((socket) => socket.resume());
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
    closing(silent);
    expect(await ask(silent, tls, 100)).toMatchObject({ ok: true });
  });

  it('is open although the handshake cannot begin', async () => {
    const { server, tls } = await serveTls();
    expect(await ask(server, { ...tls, key: `${tls.key}.missing` })).toMatchObject({ ok: true });
  });

  it('is open although the key of the node can only be read after the time limit', async () => {
    const { server, tls } = await serveTls();
    const key = `${tls.key}.late`;
    execFileSync('mkfifo', [key]);
    expect(await ask(server, { ...tls, key }, 100)).toMatchObject({ ok: true });
    await writeFile(key, '');
  });

  function ask(server: Server, tls: KeyPairFiles, timeoutMs = 5_000): Promise<Answer> {
    const { address, port } = server.address() as AddressInfo;
    return systemQuestions.ask({ kind: 'port', address, port, timeoutMs, tls });
  }

  /** A server that requires a certificate, as etcd does, and the files of a certificate that it accepts. */
  async function serveTls(): Promise<{ server: Server; tls: KeyPairFiles }> {
    const now = new Date();
    const authority = await createAuthority({ clusterName: 'fake', clusterId: 'c1', now });
    const node = await issueCertificate(authority, {
      nodeId: 'naaaaaaaaaaaa',
      names: [],
      addresses: [],
      now,
    });
    const [ca, cert, key] = [authority.certificatePem, node.certificatePem, node.privateKeyPem];
    const server = createTlsServer({ ca, cert, key, requestCert: true });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    closing(server);
    const directory = await mkdtemp(join(tmpdir(), 'muster-port-'));
    closers.push(() => rm(directory, { recursive: true }));
    const tls = { certificate: join(directory, 'node.crt'), key: join(directory, 'node.key') };
    await writeFile(tls.certificate, cert);
    await writeFile(tls.key, key);
    return { server, tls };
  }
});

describe('pool', () => {
  const answers = {
    version: 'VERSION 1.6.18\r\n',
    stats: 'STAT uptime 7\r\nSTAT curr_items 2\r\nEND\r\n',
  } as const;

  async function pool(): Promise<{ address: string; port: number }> {
    const server = createSocketServer((connection) => {
      connection.once('data', (asked) => {
        const [word = ''] = asked.toString().split('\r\n');
        connection.end(answers[word as keyof typeof answers] ?? 'ERROR\r\n');
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    closing(server);
    return { address: '127.0.0.1', port: (server.address() as AddressInfo).port };
  }

  it('returns its version', async () => {
    expect(await systemQuestions.ask({ kind: 'pool', ...(await pool()) })).toMatchObject({ text: '1.6.18' });
  });

  it('returns its statistics on request', async () => {
    const answer = await systemQuestions.ask({ kind: 'pool', ...(await pool()), statistics: true });
    expect(answer).toMatchObject({ ok: true, text: expect.stringContaining('STAT curr_items 2') });
  });
});
