import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import * as z from 'zod';
import { jsonOf } from '../../roles/model/text.ts';
import type { Client } from '../cli/client.ts';
import type { Output } from '../cli/context.ts';
import type { PageFile, PageFiles } from '../cli/dashboard/read-page.ts';
import { CommandRequest } from './action.ts';
import { commandOf } from './command.ts';
import { Refresh, sendReports } from './live.ts';
import type { Logins } from './logins.ts';
import type { Progress } from './reports.ts';

export interface DashboardParts {
  readonly files: PageFiles;
  readonly logins: Logins;
  readonly client: Client;
  /** Runs a command of muster with the rights of the operator. Returns its exit code. */
  readonly run: (words: readonly string[], output: Output) => Promise<number>;
  /** Whether browsers can only look. Then no command is accepted. */
  readonly viewer: boolean;
  /** Is called after each login. */
  readonly onLogin: () => void;
}

/**
 * The page may load nothing from elsewhere, and no other page may show it or read from it. Nothing is stored, because a
 * page of another build may use the same port later.
 */
const headers = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
} as const;

/** A tunnel may have another port on the laptop, so only the name is checked. */
const ownHost = /^(127\.0\.0\.1|localhost)(:\d+)?$/;

/** Other users of the machine can send requests too, so the server stores no long ones. */
const mostCharacters = 4_096;

const LoginRequest = z.strictObject({ token: z.string() });

/**
 * The server of the dashboard, for loopback. Other users of the machine can connect to it, and so can pages in the
 * operator's browser. So the server gives only the empty page without a key. The page keeps the key in the storage of its
 * tab and sends it in a header. No browser adds this header by itself, and none sends it to another port, as it would do
 * with a cookie.
 */
export function createDashboard(parts: DashboardParts): Server {
  const refresh = new Refresh();
  return createServer((request, response) => {
    answer({ ...parts, refresh }, request, response).catch(() => response.destroy());
  });
}

async function answer(
  parts: DashboardParts & { readonly refresh: Refresh },
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  // Another host name that leads to loopback belongs to a page that wants to read from here.
  if (!ownHost.test(request.headers.host ?? '')) return end(response, 403);
  const file = parts.files.get(request.url ?? '');
  if (request.method === 'GET' && file !== undefined) return sendFile(request, response, file);
  if (request.method === 'POST' && request.url === '/login') return login(parts, request, response);
  const key = /^Bearer (.+)$/.exec(request.headers.authorization ?? '')?.[1];
  if (key === undefined || !parts.logins.accepts(key)) return end(response, 401);
  if (request.method === 'GET' && request.url === '/live') {
    startStream(response);
    return sendReports(parts, response);
  }
  if (request.method === 'POST' && request.url === '/command') {
    if (parts.viewer) return end(response, 403);
    await runCommand(parts, request, response);
    return parts.refresh.now();
  }
  return end(response, 404);
}

async function login(
  parts: DashboardParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body = LoginRequest.safeParse(jsonOf(await textOf(request)));
  const key = body.success ? parts.logins.exchange(body.data.token) : undefined;
  if (key === undefined) return end(response, 401);
  end(response, 200, { type: 'application/json', content: JSON.stringify({ key }) });
  parts.onLogin();
}

/** Runs the command of an action. The answer has its output while it runs, and then its exit code. */
async function runCommand(
  { run }: DashboardParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body = CommandRequest.safeParse(jsonOf(await textOf(request)));
  if (!body.success) return end(response, 400);
  const { action, dryRun } = body.data;
  const { words } = commandOf(action);
  startStream(response);
  const send = (progress: Progress): void => void response.write(`data: ${JSON.stringify(progress)}\n\n`);
  const output: Output = { write: (text) => send({ text }), colour: false, terminal: false };
  send({ exit: await run(dryRun ? [...words, '--dry-run'] : words, output) });
  response.end();
}

async function textOf(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const part of request.setEncoding('utf8') as AsyncIterable<string>) {
    text += part;
    if (text.length > mostCharacters) throw new Error('the request is too long');
  }
  return text;
}

/** ssh does not compress a tunnel by default, and a phone may have a slow connection. */
function sendFile({ headers: asked }: IncomingMessage, response: ServerResponse, file: PageFile): void {
  if (asked['accept-encoding']?.includes('gzip') !== true) return end(response, 200, file);
  response.writeHead(200, { 'content-type': file.type, 'content-encoding': 'gzip' }).end(file.compressed);
}

function startStream(response: ServerResponse): void {
  response.writeHead(200, { 'content-type': 'text/event-stream' });
}

function end(response: ServerResponse, status: number, file?: Omit<PageFile, 'compressed'>): void {
  response.writeHead(status, { 'content-type': file?.type ?? 'text/plain' }).end(file?.content ?? '');
}
