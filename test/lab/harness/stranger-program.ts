import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createConnection, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';

/** The task of a stranger, as JSON on standard input. The result is printed as JSON. */
export type Task =
  | { readonly kind: 'scan'; readonly host: string; readonly ports: readonly number[] }
  | { readonly kind: 'garbage'; readonly host: string; readonly times: number }
  | {
      readonly kind: 'handshakes';
      readonly host: string;
      readonly times: number;
      readonly from: readonly string[];
    }
  | {
      readonly kind: 'replay';
      readonly host: string;
      readonly port: number;
      /** The source address, if it is not the machine's first one. */
      readonly from?: string;
      /** Base64. */
      readonly udp: readonly string[];
      readonly tcp: readonly string[];
    };

const GOSSIP = 7700;
const API = 7701;
/** A closed port refuses at once. A firewall that drops packets is detected by this time limit. */
const CONNECT_TIMEOUT_MS = 1_000;
/** The number of connections that one core can open at a time without delays. */
const PARALLEL_CONNECTIONS = 200;
const MOST_GARBAGE_BYTES = 20_000;
/** Fits into one packet. */
const MOST_DATAGRAM_BYTES = 1_400;
/** How long to wait for an answer before the connection is closed. */
const ANSWER_MS = 200;
/** Each side of a gossip connection first sends a nonce of this length. It needs no key for that. */
const NONCE_BYTES = 24;
/** A node accepts 20 connections a second from one address. */
const BETWEEN_HANDSHAKES_MS = 50;

const opens = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createConnection({ host, port });
    const end = (open: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(open);
    };
    const timer = setTimeout(() => end(false), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => end(true));
    socket.once('error', () => end(false));
  });

const scan = async (host: string, ports: readonly number[]): Promise<number[]> => {
  const open: number[] = [];
  const remaining = ports.toReversed();
  const scanNext = async (): Promise<void> => {
    for (let port = remaining.pop(); port !== undefined; port = remaining.pop()) {
      if (await opens(host, port)) open.push(port);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_CONNECTIONS }, scanNext));
  return open.sort((one, other) => one - other);
};

const random = (most: number): Buffer => randomBytes(1 + Math.floor(Math.random() * most));

/** Sends data, waits a moment and closes the connection. Errors do not matter. */
const sendOver = async (socket: Socket, pieces: readonly Buffer[]): Promise<void> => {
  socket.on('error', () => undefined);
  socket.resume();
  for (const piece of pieces) socket.write(piece);
  await pause(ANSWER_MS);
  socket.destroy();
};

const sendDatagrams = async (
  host: string,
  port: number,
  from: string | undefined,
  datagrams: readonly Buffer[],
): Promise<void> => {
  const socket = createSocket('udp4');
  await new Promise<void>((done) => socket.bind(0, from, done));
  for (const datagram of datagrams) {
    await new Promise((done) => socket.send(datagram, port, host, done));
  }
  socket.close();
};

const garbage = async (host: string, times: number): Promise<number> => {
  for (let time = 0; time < times; time += 1) {
    const datagrams = Array.from({ length: 10 }, () => random(MOST_DATAGRAM_BYTES));
    await Promise.all([
      sendOver(createConnection({ host, port: GOSSIP }), [random(MOST_GARBAGE_BYTES)]),
      sendOver(createConnection({ host, port: API }), [random(MOST_GARBAGE_BYTES)]),
      sendOver(connectTls({ host, port: API, rejectUnauthorized: false }), [random(MOST_GARBAGE_BYTES)]),
      sendDatagrams(host, GOSSIP, undefined, datagrams),
    ]);
  }
  return times;
};

/** Whether the node answers a nonce with its own. */
const exchangesNonces = (host: string, localAddress: string): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createConnection({ host, port: GOSSIP, localAddress, timeout: CONNECT_TIMEOUT_MS });
    socket.on('error', () => undefined);
    socket.on('timeout', () => socket.destroy());
    socket.on('data', () => socket.end());
    socket.on('close', () => resolve(socket.bytesRead >= NONCE_BYTES));
    socket.write(randomBytes(NONCE_BYTES));
  });

const handshakes = async ({ host, times, from }: Extract<Task, { kind: 'handshakes' }>): Promise<number> => {
  let answered = 0;
  const repeatFrom = async (address: string): Promise<void> => {
    for (let tries = 0; answered < times && tries < times; tries += 1) {
      if (await exchangesNonces(host, address)) answered += 1;
      await pause(BETWEEN_HANDSHAKES_MS);
    }
  };
  await Promise.all(from.map(repeatFrom));
  return answered;
};

const replay = async (task: Extract<Task, { kind: 'replay' }>): Promise<number> => {
  const { host, port, from } = task;
  const decoded = (texts: readonly string[]): Buffer[] => texts.map((one) => Buffer.from(one, 'base64'));
  await sendDatagrams(host, port, from, decoded(task.udp));
  const local = from === undefined ? {} : { localAddress: from };
  await sendOver(createConnection({ host, port, ...local }), decoded(task.tcp));
  return task.udp.length + task.tcp.length;
};

const run = async (task: Task): Promise<unknown> => {
  switch (task.kind) {
    case 'scan':
      return scan(task.host, task.ports);
    case 'garbage':
      return garbage(task.host, task.times);
    case 'handshakes':
      return handshakes(task);
    case 'replay':
      return replay(task);
  }
};

process.stdout.write(`${JSON.stringify(await run(JSON.parse(await text(process.stdin)) as Task))}\n`);
