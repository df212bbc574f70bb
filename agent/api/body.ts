import type { Context, MiddlewareHandler } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { createMiddleware } from 'hono/factory';
import * as z from 'zod';
import { MusterError } from '../../roles/model/errors.ts';
import { answerError } from './answer.ts';
import { parse, parseJson, queryOf } from './parse.ts';

/** Many times the size of the settings for a hundred nodes, and too small to endanger the agent's memory. */
const bodyLimitBytes = 256 * 1024;

const limitBody = bodyLimit({
  maxSize: bodyLimitBytes,
  onError: (c) => {
    const error = new MusterError('request-invalid', {
      what: `the body is larger than ${String(bodyLimitBytes / 1024)} KiB`,
      why: 'this API accepts no larger body; nothing was changed',
      next: 'muster --help',
    });
    return answerError(c, error, 413);
  },
});

const requireJson = createMiddleware(async (c, next) => {
  const type = c.req.header('content-type') ?? '';
  if (/^application\/json\s*(;|$)/i.test(type)) return next();
  const error = new MusterError('request-invalid', {
    what: `the content type must be application/json, got '${type}'`,
    why: 'this API accepts only JSON; nothing was changed',
    next: 'muster --help',
  });
  return answerError(c, error, 415);
});

/** The checks that run before every route with a body. */
export const jsonBody: readonly [MiddlewareHandler, MiddlewareHandler] = [limitBody, requireJson];

/** Returns the parsed body. Throws `request-invalid` with all errors. */
export async function bodyOf<Value>(c: Context, schema: z.ZodType<Value>): Promise<Value> {
  return parse(schema, parseJson(await c.req.text()));
}

/** The query of a request that changes something. */
export const ChangeQuery = z.strictObject({ 'dry-run': z.int().min(0).max(1).default(0) });

/** Whether the client asks only for the effects of a change, without making it. */
export function isDryRun(c: Context): boolean {
  return parse(ChangeQuery, queryOf(c.req.queries()))['dry-run'] === 1;
}
