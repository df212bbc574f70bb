import { Agent, request } from 'node:http';
import { Agent as SecureAgent, request as secureRequest } from 'node:https';
import type { Outcome } from './load-report.ts';
import type { LoadSettings, RequestKind } from './load-settings.ts';
import { visitorHeader } from './visitor-address.ts';

/** The body of a POST. */
const BODY = 'muster=lab';

/** The kinds of socket errors in reports. Other errors keep their code. */
const KINDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
};

/** The kind of an error in reports. */
const kindOf = (error: { readonly code?: string; readonly message: string }): string =>
  KINDS[error.code ?? ''] ?? error.code ?? error.message;

/**
 * How long a kept connection may be idle. HAProxy closes it after 15 s. If the client did not close it much earlier,
 * a busy client could send a request on a connection that is already closed.
 */
const IDLE_MS = 5_000;

const keep = { keepAlive: true, timeout: IDLE_MS } as const;
// A new connection for each request. Without an agent, Node.js would use its global one.
const open = { keepAlive: false } as const;
const plain = { send: request, keeping: new Agent(keep), fresh: new Agent(open) };
/** Tests check certificates elsewhere. */
const unchecked = { rejectUnauthorized: false } as const;
const secure = {
  send: secureRequest,
  keeping: new SecureAgent({ ...keep, ...unchecked }),
  fresh: new SecureAgent({ ...open, ...unchecked }),
};

/** Closes all kept connections. */
export const closeConnections = (): void => {
  plain.keeping.destroy();
  secure.keeping.destroy();
};

/**
 * Sends one request as a browser does. Never throws; errors are part of the result. A server may close a kept
 * connection at the moment it is used again. A GET without an answer is then sent again over a new connection (RFC
 * 9110, 9.2.2).
 */
export const requestAsBrowser = async (
  settings: LoadSettings,
  kind: RequestKind,
  atMs: number,
): Promise<Outcome> => {
  const outcome = await requestOnce(settings, kind, atMs);
  if (outcome.failure !== resetWhenReused || kind.post) return outcome;
  return { ...(await requestOnce(settings, { ...kind, keepAlive: false }, atMs)), repeated: true };
};

const resetWhenReused = 'reset on a kept connection';

const requestOnce = async (settings: LoadSettings, how: RequestKind, atMs: number): Promise<Outcome> =>
  new Promise((resolve) => {
    const startedMs = performance.now();
    const end = (failure?: string): void => {
      clearTimeout(timer);
      const tookMs = performance.now() - startedMs;
      const outcome = { atMs, tookMs, post: how.post };
      resolve(failure === undefined ? outcome : { ...outcome, failure });
    };
    const { send, keeping, fresh } = settings.url.startsWith('https:') ? secure : plain;
    const sent = send(
      how.slow ? settings.slowUrl : settings.url,
      {
        method: how.post ? 'POST' : 'GET',
        agent: how.keepAlive ? keeping : fresh,
        ...(settings.host === undefined ? {} : { servername: settings.host }),
        headers: {
          ...visitorHeader(),
          ...(settings.host === undefined ? {} : { host: settings.host }),
          ...(how.post ? { 'content-type': 'application/x-www-form-urlencoded' } : {}),
        },
      },
      (response) => {
        response.on('error', (error) => end(kindOf(error)));
        response.on('aborted', () => end('reset'));
        response.on('end', () => {
          const status = response.statusCode ?? 0;
          const good = response.complete && status < 400;
          end(good ? undefined : response.complete ? `status ${status}` : 'reset');
        });
        response.resume();
      },
    );
    const timer = setTimeout(() => {
      end('timeout');
      sent.destroy();
    }, settings.timeoutMs);
    sent.on('error', (error) => {
      const kind = kindOf(error);
      end(kind === 'reset' && sent.reusedSocket ? resetWhenReused : kind);
    });
    sent.end(how.post ? BODY : undefined);
  });
