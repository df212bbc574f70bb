import { existsSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import type * as z from 'zod';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { eachLine } from '../../roles/model/stream-lines.ts';
import { reportedError } from '../protocol/cluster.ts';
import { type HttpRequest, requestText, sendRequest } from '../protocol/http.ts';

/**
 * The time limit of a request. A plan first inspects the whole machine. All other requests are answered within
 * milliseconds.
 */
const defaultTimeoutMs = 60_000;

/** A request that changes something. */
export interface Change {
  readonly method: 'PUT' | 'POST' | 'DELETE';
  readonly body?: object;
}

/** Sends a request to the agent. Returns the body of a successful answer. Throws the error that the agent reports. */
export async function send(request: HttpRequest, timeoutMs = defaultTimeoutMs): Promise<string> {
  const { status, body } = await requestText({ ...request, timeoutMs }).catch((error: unknown) => {
    throw unreachable(error);
  });
  if (status >= 200 && status < 300) return body;
  throw errorFromAnswer(status, body);
}

/** Returns each line of a continuous answer when it arrives. Throws like `send`. */
export async function* linesOf(request: HttpRequest): AsyncGenerator<string> {
  try {
    const answer = await sendRequest(request);
    if (answer.statusCode !== 200) throw errorFromAnswer(answer.statusCode ?? 0, await text(answer));
    yield* eachLine(answer);
  } catch (error) {
    throw unreachable(error);
  }
}

/** Returns the lines of an answer that the agent gets from another node, without its signs of life. */
export async function* filledLines(request: HttpRequest): AsyncGenerator<string> {
  for await (const line of linesOf(request)) {
    if (line.startsWith('! '))
      throw new MusterError('peer-unreachable', {
        what: 'the answer of another node is incomplete',
        why: line.slice(2),
        next: 'muster status',
      });
    if (line !== '') yield line;
  }
}

/** Parses a body with its schema. Throws if they do not match. */
export function parse<Report>(schema: z.ZodType<Report>, path: string, body: string): Report {
  try {
    return schema.parse(JSON.parse(body));
  } catch (error) {
    throw notUnderstood(path, error);
  }
}

/** This directory exists if systemd is PID 1 (sd_booted(3)). */
const bootedBySystemd = '/run/systemd/system';

/** Explains why the agent cannot be reached, with the command that starts it. Interrupts are returned unchanged. */
function unreachable(error: unknown): unknown {
  if (error instanceof MusterError || (error instanceof Error && error.name === 'AbortError')) return error;
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') {
    return new MusterError('not-root', {
      what: 'you are not root',
      why: 'only root can open the socket of the agent',
      next: 'the same command with sudo: sudo muster …',
      cause: error,
    });
  }
  const absent = code === 'ENOENT' || code === 'ECONNREFUSED';
  return new MusterError('agent-unreachable', {
    what: 'the agent of this machine does not answer',
    why: absent ? 'it is not running; the services continue without it' : messageOf(error),
    next: existsSync(bootedBySystemd) ? 'systemctl start muster' : 'muster agent --detach',
    cause: error,
  });
}

/** Converts an answer that is not 2xx to its error. */
function errorFromAnswer(status: number, body: string): MusterError {
  return reportedError(body) ?? notUnderstood(`status ${String(status)}`, body);
}

/** The agent and this program have different versions, or another program answers on the socket. */
function notUnderstood(what: string, cause: unknown): MusterError {
  return new MusterError('bug', {
    what: `the agent sent an invalid answer: ${what}`,
    why: 'the agent and this program may have different versions',
    next: existsSync(bootedBySystemd) ? 'systemctl restart muster' : 'muster version',
    cause,
  });
}
