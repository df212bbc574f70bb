import type { Context } from 'hono';
import { stream } from 'hono/streaming';
import { LogsQuery } from '../../../coordinator/protocol/logs.ts';
import { anySignal } from '../../../roles/model/any-signal.ts';
import { messageOf } from '../../../roles/model/errors.ts';
import type { Lines } from '../../host/collected-logs.ts';
import { parse } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { viewOf } from './view.ts';

/** A node gives up a stream that is silent for 15 s. */
const signOfLifeMs = 5_000;

/** `GET /v1/logs` on any node, and `GET /v1/logs/own` on a log node. */
export function logRoutes(app: App, { handle }: Pick<AppParts, 'handle'>): void {
  app.get('/v1/logs', async (c) => {
    const query = parse(LogsQuery, c.req.query());
    return sendLines(c, (gone) => handle.logs.all(viewOf(handle), query, gone));
  });
  app.get('/v1/logs/own', async (c) => {
    const query = parse(LogsQuery, c.req.query());
    return sendLines(c, async (gone) => handle.logs.own(query, gone));
  });
}

/**
 * Answers with lines as they come, and with an empty line every few seconds. If their source fails, the last line is `!` and
 * the reason. The signal aborts when the client disconnects.
 */
export async function sendLines(c: Context, open: (gone: AbortSignal) => Promise<Lines>): Promise<Response> {
  const gone = new AbortController();
  const source = await open(anySignal([gone.signal, c.req.raw.signal]));
  c.header('content-type', 'text/plain; charset=utf-8');
  return stream(c, async (output) => {
    output.onAbort(() => gone.abort());
    const alive = setInterval(() => void output.write('\n'), signOfLifeMs);
    try {
      await output.write('\n');
      for await (const lines of source) if (lines.length > 0) await output.write(`${lines.join('\n')}\n`);
    } catch (error) {
      await output.write(`! ${messageOf(error)}\n`);
    } finally {
      clearInterval(alive);
    }
  });
}
