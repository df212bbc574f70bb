import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import * as z from 'zod';
import type { Packed } from '../../coordinator/cli/app/pack.ts';
import type { Client } from '../../coordinator/cli/client.ts';
import type { DeployContext, Output } from '../../coordinator/cli/context.ts';
import { exitCodes } from '../../coordinator/cli/exit-codes.ts';
import { renderError } from '../../coordinator/cli/render/error.ts';
import { harmless } from '../../coordinator/cli/render/text.ts';
import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { ReleaseId } from '../../roles/model/application.ts';
import { asMusterError, MusterError } from '../../roles/model/errors.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import { longestCanarySeconds } from '../../roles/model/rollout.ts';
import { carriersOf, type View } from '../../roles/model/view.ts';
import type { ReleaseFiles } from '../host/release-tree.ts';
import type { DeployKeyHandle } from '../identity/deploy-keys.ts';
import { statusOf } from './answer.ts';
import { parse, queryOf } from './parse.ts';

export interface DeployRequestParts {
  readonly clock: Clock;
  readonly files: Pick<Files, 'remove'>;
  readonly releases: Pick<ReleaseFiles, 'take'>;
  readonly deployKeys: Pick<DeployKeyHandle, 'require'>;
  readonly view: () => View | undefined;
  readonly peers: Pick<PeerApi, 'lines'>;
  /** Connects to this agent with the rights of a deploy key. */
  readonly connect: (deployKey: string, signal: AbortSignal) => Client;
  /** The folder for archives while they arrive. */
  readonly uploads: string;
}

/** A wrong key costs this time. So a client, with its limited number of connections, tries few keys a second. */
const refusalMs = 500;

/** A laptop that was closed during its upload sends nothing more, and does not end the connection. */
const uploadSilenceMs = 60_000;

/** The limit of the agent for archives. */
const mostUploadBytes = 1024 * 1024 * 1024;

/**
 * Answers a client with a deploy key. The verbs of the command line do the work, so the client reads what an operator reads.
 * The answer begins with the first line. If the command fails later, the answer is cut off before its end, because its
 * status was already sent. So curl fails in each case.
 */
export async function answerDeploy(
  parts: DeployRequestParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  const out: Output = { write: (text) => write(response, text), colour: false, terminal: false };
  try {
    const key = shownKey(request);
    const application = await parts.deployKeys.require(key, false).catch(async (error: unknown) => {
      await parts.clock.sleep(refusalMs, gone.signal);
      throw error;
    });
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://deploy');
    const verb = verbs[`${request.method ?? ''} ${pathname}`];
    if (verb === undefined) throw unknownPath(`${request.method ?? ''} ${pathname}`);
    const query = queryOf(Object.fromEntries([...searchParams].map(([name, value]) => [name, [value]])));
    const context: DeployContext = {
      out,
      err: out,
      connect: async () => parts.connect(key, gone.signal),
      operator: {
        pack: () => receive(parts, request, response),
        pause: (ms) => parts.clock.sleep(ms, gone.signal),
      },
      signal: gone.signal,
      now: () => parts.clock.now(),
    };
    const code = await verb({ ...parts, context, application, query }).catch((error: unknown) => {
      throw forDeveloper(asMusterError(error), verb === verbs['POST /rollback']);
    });
    if (code === exitCodes.ok.code) response.end();
  } catch (thrown) {
    if (gone.signal.aborted) return;
    fail(response, asMusterError(thrown), out);
    // A client that still sends its archive has had the time to read the answer.
    await parts.clock.sleep(refusalMs, gone.signal);
    request.destroy();
  }
}

/** The client cannot run the commands that help an operator. */
function forDeveloper({ code, message, why, cause }: MusterError, isRollback: boolean): MusterError {
  const next = isRollback
    ? 'choose a release at the path /releases, then send POST /rollback?release=RELEASE'
    : 'correct the cause (the path /logs shows the logs), then run the same line again';
  return new MusterError(code, { what: message, why, next, cause });
}

interface Task extends Pick<DeployRequestParts, 'view' | 'peers'> {
  readonly context: DeployContext;
  readonly application: string;
  readonly query: Record<string, unknown>;
}

const DeployQuery = z.strictObject({
  canary: z.int().min(0).max(longestCanarySeconds).exactOptional(),
  'dry-run': z.int().min(0).max(1).default(0),
});
const RollbackQuery = z.strictObject({ release: ReleaseId.optional() });
const LogsQuery = z.strictObject({ lines: z.int().min(0).max(1_000).default(20) });

/** The verbs are loaded when they are needed, to save memory. */
const verbs: Readonly<Record<string, (task: Task) => Promise<number>>> = {
  'PUT /deploy': async ({ context, application, query }) => {
    const { canary, 'dry-run': dryRun } = parse(DeployQuery, query);
    const { appDeploy } = await import('../../coordinator/cli/app/verbs.ts');
    const options = { dryRun: dryRun === 1, ...(canary === undefined ? {} : { canary }) };
    return appDeploy(context, application, '', options);
  },
  'POST /rollback': async ({ context, application, query }) => {
    const { release } = parse(RollbackQuery, query);
    const { appRollback } = await import('../../coordinator/cli/app/verbs.ts');
    return appRollback(context, application, release, {});
  },
  'GET /releases': async ({ context, application }) => {
    const { appReleases } = await import('../../coordinator/cli/app/verbs.ts');
    return appReleases(context, application, {});
  },
  'GET /rollout': async ({ context, application }) => {
    const { rolloutStatus } = await import('../../coordinator/cli/rollout/verbs.ts');
    return rolloutStatus(context, application, {});
  },
  'GET /logs': async ({ context, application, query, view, peers }) => {
    const { lines } = parse(LogsQuery, query);
    const now = view();
    const path = `/v1/apps/${application}/logs?lines=${String(lines)}`;
    for (const { record } of now === undefined ? [] : carriersOf(now, 'web')) {
      const show = (line: string): void => context.out.write(`${record.name} ${harmless(line)}\n`);
      await peers.lines(record, path, show, context.signal);
    }
    return exitCodes.ok.code;
  },
};

/** The key in the header of HTTP's basic authentication, as `ID:SECRET`. */
function shownKey({ headers }: IncomingMessage): string {
  const [, encoded = ''] = /^Basic (.+)$/.exec(headers.authorization ?? '') ?? [];
  return Buffer.from(encoded, 'base64').toString();
}

/** Stores the uploaded archive until the command has ended. */
async function receive(
  { releases, files, uploads }: DeployRequestParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Packed> {
  // curl waits for this before it sends the archive. So a refused client sends nothing.
  if (request.headers.expect !== undefined) response.writeContinue();
  const path = `${uploads}/${randomUUID()}.tar.gz`;
  request.setTimeout(uploadSilenceMs, () => request.destroy(new Error('the upload has stopped')));
  const { bytes, accepted: sha256 } = await releases.take(path, request, {
    mostBytes: mostUploadBytes,
    accept: async (sum) => sum,
  });
  request.setTimeout(0);
  return { path, bytes, sha256, fresh: false, done: () => files.remove(path) };
}

const textHeaders = { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' };

function write(response: ServerResponse, text: string): void {
  if (!response.headersSent) response.writeHead(200, textHeaders);
  response.write(text);
}

function fail(response: ServerResponse, error: MusterError, out: Output): void {
  const text = renderError(error, out, false);
  if (!response.headersSent) response.writeHead(statusOf(error.code), textHeaders).end(text);
  else response.write(text, () => response.socket?.end());
}

function unknownPath(path: string): MusterError {
  return new MusterError('not-found', {
    what: `there is no ${path} for a deploy key`,
    why: `the requests are ${Object.keys(verbs).join(', ')}`,
    next: 'see "Deploy without root" in the manual: muster docs applications',
  });
}
