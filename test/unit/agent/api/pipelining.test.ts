import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { limits, start } from '../../../../agent/api/listener.ts';
import { oneRequestAtATime } from '../../../../agent/api/pipelining.ts';

const get = (path: string, header = ''): string => `GET ${path} HTTP/1.1\r\nhost: x\r\n${header}\r\n`;

async function clientOf(answer: RequestListener): Promise<Socket> {
  const server = createServer(limits, oneRequestAtATime(answer));
  const listen = (): void => void server.listen(0, '127.0.0.1');
  const listener = await start(server, 'loopback', listen, (error) => expect.unreachable(String(error)));
  onTestFinished(() => listener.close());
  return connect((server.address() as AddressInfo).port, '127.0.0.1');
}

test('a request that is sent early is started after the answer before it', async () => {
  const steps: string[] = [];
  const client = await clientOf(({ url = '' }, response) => {
    steps.push(`start ${url}`);
    setImmediate(() => {
      steps.push(`end ${url}`);
      response.end(`<${url}>`);
    });
  });

  client.write(get('/a') + get('/b') + get('/c', 'connection: close\r\n'));

  expect((await text(client)).match(/<.*?>/g)).toEqual(['</a>', '</b>', '</c>']);
  expect(steps).toEqual(['start /a', 'end /a', 'start /b', 'end /b', 'start /c', 'end /c']);
});

test('a connection can send a request early again and again', async () => {
  const client = await clientOf(({ url = '' }, response) => void response.end(`<${url}>`));
  let received = '';
  client.on('data', (bytes: Buffer) => {
    received += bytes.toString();
  });

  for (let round = 0; round < 10; round += 1) {
    client.write(get('/first') + get(`/${String(round)}`));
    await expect.poll(() => received).toContain(`</${String(round)}>`);
  }
});

test.each([
  ['ordinary requests', get('/')],
  ['requests without a host', 'GET / HTTP/1.1\r\n\r\n'],
  ['requests with an unknown expectation', get('/', 'expect: x\r\n')],
  ['requests that expect 100', get('/', 'expect: 100-continue\r\n')],
])('a connection with 500 %s is closed, and only a few are parsed', async (_, request) => {
  let parsed = 0;
  const onParsed = (): void => {
    parsed += 1;
  };
  subscribe('http.server.request.start', onParsed);
  onTestFinished(() => void unsubscribe('http.server.request.start', onParsed));
  const client = await clientOf((_request, response) => void response.end());
  const closed = new Promise((resolve) => client.once('close', resolve));
  client.on('error', () => undefined).resume();

  client.write(request.repeat(500));

  await closed;
  // One request is answered, four wait, and the next one ends the connection.
  expect(parsed).toBe(6);
});
