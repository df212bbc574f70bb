import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Readable } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { sendRequest } from '../../coordinator/protocol/http.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { Answer, KeyPairFiles, Question } from '../../roles/model/observed.ts';
import type { CommandResult, Questions } from '../../roles/model/ports.ts';
import { unlessAborted } from '../runtime/aborted.ts';
import { systemCommands } from './commands.ts';
import { askMount } from './mount-probe.ts';
import { ifThere } from './refusal.ts';
import { listLinks } from './release-links.ts';
import { systemSql } from './sql.ts';

/** Only this much of an answer is read. Health pages are short, and HAProxy's tables of slots have about 10 KiB. */
const longestAnswerBytes = 64 * 1024;

/** nft and memcached answer within milliseconds, or they hang. */
const ownTimeoutMs = 2_000;

/**
 * HAProxy normally answers within milliseconds too. On a machine with a load of twenty per core, each answer
 * takes seconds. Giving up then would leave a new roster partly applied.
 */
const runtimeTimeoutMs = 10_000;

/** A database under load becomes slow before it stops to answer. */
const sqlTimeoutMs = 10_000;

/** Node does not always report the end of a stream that a signal has destroyed. After this time, a question has failed. */
const graceMs = 1_000;

/**
 * Asks servers on this machine. Each question uses a new connection, like that of a new user. Only questions
 * to the database use kept connections.
 */
export const systemQuestions: Questions = {
  async ask(question) {
    const timeoutMs = timeoutOf(question);
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      const end = AbortSignal.timeout(timeoutMs + graceMs);
      const answer = await unlessAborted(end, answerTo(question, signal));
      return answer ?? { ok: false, error: sentenceOf(question, undefined, timeoutMs) };
    } catch (error) {
      return { ok: false, error: sentenceOf(question, error, signal.aborted ? timeoutMs : undefined) };
    }
  },
};

function timeoutOf(question: Question): number {
  if (question.kind === 'sql') return sqlTimeoutMs;
  if (question.kind === 'runtime') return runtimeTimeoutMs;
  return 'timeoutMs' in question ? question.timeoutMs : ownTimeoutMs;
}

function answerTo(question: Question, signal: AbortSignal): Promise<Answer> {
  switch (question.kind) {
    case 'http':
      return askHttp(question, signal);
    case 'runtime':
      return askRuntime(question, signal);
    case 'address':
      return Promise.resolve(interfaceOf(question.address));
    case 'directory':
      return listDirectory(question.path);
    case 'table':
      return listTable(question, signal);
    case 'links':
      return listLinks(question.path, signal);
    case 'mount':
      return askMount(question);
    case 'program':
      return askProgram(question, signal);
    case 'port':
      return askPort(question, signal);
    case 'greeting':
      return askGreeting(question, signal);
    case 'pool':
      return askPool(question, signal);
    case 'sql':
      return askSql(question.statement);
  }
}

async function askHttp(
  { url, method, headers, connectMs }: Extract<Question, { kind: 'http' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const options = { ...urlToHttpOptions(new URL(url)), agent: false, method, headers, signal, connectMs };
  const answer = await sendRequest(options);
  const { location } = answer.headers;
  const redirect = location === undefined ? {} : { location };
  return { ok: true, status: answer.statusCode ?? 0, text: await readText(answer), ...redirect };
}

/**
 * Sends one command and reads one answer, then HAProxy closes the connection. HAProxy has no status codes, so
 * every answer has status 200.
 */
async function askRuntime(
  { socket, command }: Extract<Question, { kind: 'runtime' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const connection = connect({ path: socket, signal });
  try {
    connection.end(`${command}\n`);
    return { ok: true, status: 200, text: await readText(connection) };
  } finally {
    connection.destroy();
  }
}

/**
 * Opens a connection and closes it at once, or after the TLS handshake. The answer does not depend on the handshake: on a
 * busy machine, preparing it can take longer than the time limit.
 */
async function askPort(
  { address, port, tls }: Extract<Question, { kind: 'port' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const connection = connect({ host: address, port, signal });
  try {
    await once(connection, 'connect');
    // The end of the time destroys the connection, which must not count as an unhandled error.
    connection.on('error', () => undefined);
    // A handshake over a connection that has ended never ends itself.
    if (tls !== undefined) await unlessAborted(signal, shakeHands(connection, tls)).catch(() => undefined);
    return { ok: true, status: 200, text: '' };
  } finally {
    connection.destroy();
  }
}

/** Any certificate of the server is accepted, because nothing is sent. */
async function shakeHands(socket: Socket, { certificate, key }: KeyPairFiles): Promise<void> {
  const own = { cert: await readFile(certificate), key: await readFile(key) };
  const secure = connectTls({ socket, ...own, rejectUnauthorized: false });
  await once(secure, 'secureConnect');
  secure.destroySoon();
  await once(secure, 'close');
}

/** The kernel also accepts connections for a program that is frozen. So only the first bytes show that the server works. */
async function askGreeting(
  { address, port, connectMs }: Extract<Question, { kind: 'greeting' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const connection = connect({ host: address, port, signal });
  try {
    await once(connection, 'connect', { signal: AbortSignal.timeout(connectMs) });
    await once(connection, 'readable');
    if (connection.readableLength > 0) return { ok: true, status: 200, text: '' };
    return { ok: false, error: `the service at ${address}:${String(port)} has closed the connection` };
  } finally {
    connection.destroy();
  }
}

/** Asks memcached for its version or its statistics, over a new connection. */
async function askPool(
  { address, port, statistics }: Extract<Question, { kind: 'pool' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const connection = connect({ host: address, port, signal });
  try {
    connection.write(`${statistics === true ? 'stats' : 'version'}\r\nquit\r\n`);
    const said = (await readText(connection)).trim();
    if (statistics === true && said.startsWith('STAT ')) return { ok: true, status: 200, text: said };
    if (said.startsWith('VERSION ')) return { ok: true, status: 200, text: said.slice('VERSION '.length) };
    return { ok: false, error: `the service at ${address}:${String(port)} is not memcached` };
  } finally {
    connection.destroy();
  }
}

function interfaceOf(address: string): Answer {
  const found = Object.entries(networkInterfaces()).find(([, infos]) =>
    infos?.some((info) => info.address === address),
  );
  if (found === undefined)
    return { ok: false, error: `no interface of this machine has the address ${address}` };
  return { ok: true, status: 200, text: found[0] };
}

async function listDirectory(path: string): Promise<Answer> {
  const names = await ifThere(() => readdir(path));
  return { ok: true, status: 200, text: (names ?? []).sort().join('\n') };
}

async function listTable(
  { family, table }: Extract<Question, { kind: 'table' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const argv = ['/usr/sbin/nft', 'list', 'table', family, table] as const;
  const { exitCode, stdout, stderr } = await runInTime(argv, signal);
  return { ok: true, status: exitCode, text: exitCode === 0 ? stdout : stderr };
}

async function askProgram(
  { argv }: Extract<Question, { kind: 'program' }>,
  signal: AbortSignal,
): Promise<Answer> {
  const { exitCode, stdout, stderr } = await runInTime(argv, signal);
  return { ok: true, status: exitCode, text: exitCode === 0 ? stdout : `${stdout}${stderr}` };
}

/** Throws when the program was ended because of the timeout, since its exit code then means nothing. */
async function runInTime(argv: readonly [string, ...string[]], signal: AbortSignal): Promise<CommandResult> {
  const result = await systemCommands.run(argv, { signal });
  signal.throwIfAborted();
  return result;
}

async function askSql(statement: string): Promise<Answer> {
  // The server stops the statement before this side gives up. Otherwise statements would pile up in a server
  // that hangs.
  const limit = `SET SESSION max_statement_time = ${(sqlTimeoutMs - 1_000) / 1_000}`;
  const [, rows] = await systemSql.run([limit, statement], sqlTimeoutMs);
  return { ok: true, status: 200, text: JSON.stringify(rows) };
}

async function readText(stream: Readable): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= longestAnswerBytes) break;
  }
  return Buffer.concat(chunks).subarray(0, longestAnswerBytes).toString('utf8');
}

function sentenceOf(question: Question, error: unknown, timedOutMs: number | undefined): string {
  const whom = whomOf(question);
  if (timedOutMs !== undefined) return `${whom} did not answer within ${String(timedOutMs / 1000)} s`;
  const why = error instanceof MusterError ? error.why : messageOf(error);
  return `${whom} does not answer: ${why}`;
}

function whomOf(question: Question): string {
  switch (question.kind) {
    case 'http':
      return question.url;
    case 'runtime':
      return question.socket;
    case 'address':
      return 'the kernel';
    case 'directory':
    case 'links':
      return question.path;
    case 'table':
      return 'nft';
    case 'mount':
      return question.path;
    case 'program':
      return question.argv.join(' ');
    case 'port':
    case 'greeting':
      return `port ${String(question.port)} of ${question.address}`;
    case 'pool':
      return `memcached at ${question.address}`;
    case 'sql':
      return 'MariaDB';
  }
}
