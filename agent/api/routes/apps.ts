import type { Context } from 'hono';
import { stream } from 'hono/streaming';
import * as z from 'zod';
import { applicationNamed } from '../../../coordinator/decide/app-commands.ts';
import {
  ApplicationCreation,
  type ApplicationReport,
  type ApplicationsReport,
  ClosureOrder,
  DomainChange,
  EnvironmentChange,
  type EnvironmentReport,
  type ErrorsReport,
  PreviewOrder,
  type PreviewReport,
  ReleaseOrder,
  type ReleaseReport,
  RollbackOrder,
  RolloutOrder,
} from '../../../coordinator/protocol/apps.ts';
import { schemaVersion } from '../../../coordinator/protocol/cluster.ts';
import { type Application, ApplicationName, ReleaseId, Sha256 } from '../../../roles/model/application.ts';
import { asMusterError, MusterError } from '../../../roles/model/errors.ts';
import { applicationRow, applicationRows } from '../apps-report.ts';
import { archiveReport } from '../archive-report.ts';
import { bodyOf, jsonBody } from '../body.ts';
import { parse, queryOf } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { decide } from '../run-on-voter.ts';
import { done } from './nodes.ts';
import { viewOf } from './view.ts';

/** `/v1/apps`: reports on applications, and the operator's commands for them. */
export function applicationRoutes(app: App, parts: Pick<AppParts, 'handle' | 'access' | 'onBug'>): void {
  const { handle, access } = parts;
  app.get('/v1/apps', (c) => {
    const applications = [...applicationRows(viewOf(handle))];
    return c.json({ schemaVersion, applications } satisfies ApplicationsReport);
  });
  app.get('/v1/apps/:app', (c) => {
    const application = applicationRow(viewOf(handle), nameIn(c));
    return c.json({ schemaVersion, application } satisfies ApplicationReport);
  });
  app.post('/v1/apps', ...jsonBody, async (c) => {
    const creation = await bodyOf(c, ApplicationCreation);
    return decide(c, handle, async ({ applications }) => done(await applications.create(creation)), creation);
  });
  app.delete('/v1/apps/:app', (c) => {
    const name = nameIn(c);
    return decide(c, handle, async ({ applications }) => done(await applications.remove(name)));
  });
  releaseRoutes(app, parts);
  app.put('/v1/apps/:app/environment', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const change = await bodyOf(c, EnvironmentChange);
    return decide(
      c,
      handle,
      async ({ applications }) => done(await applications.setVariables(name, change)),
      change,
    );
  });
  app.put('/v1/apps/:app/domains', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const change = await bodyOf(c, DomainChange);
    return decide(
      c,
      handle,
      async ({ applications }) => done(await applications.changeDomains(name, change)),
      change,
    );
  });
  app.put('/v1/apps/:app/closure', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const order = await bodyOf(c, ClosureOrder);
    return decide(
      c,
      handle,
      async ({ applications }) => done(await applications.changeClosure(name, order)),
      order,
    );
  });
  logsRoute(app, parts);
  if (access === 'local') localRoutes(app, parts);
}

function releaseRoutes(app: App, { handle }: Pick<AppParts, 'handle'>): void {
  app.post('/v1/apps/:app/releases', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const order = await bodyOf(c, ReleaseOrder);
    return decide(
      c,
      handle,
      async ({ applications }): Promise<ReleaseReport> => {
        const { facts, from, ...canary } = order;
        return { schemaVersion, ...(await applications.release(name, facts, from, canary)) };
      },
      order,
    );
  });
  app.post('/v1/apps/:app/rollback', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const order = await bodyOf(c, RollbackOrder);
    return decide(
      c,
      handle,
      async ({ applications }): Promise<ReleaseReport> => {
        return { schemaVersion, ...(await applications.rollback(name, order.release)) };
      },
      order,
    );
  });
  app.post('/v1/apps/:app/previews', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const order = await bodyOf(c, PreviewOrder);
    return decide(
      c,
      handle,
      async ({ applications }): Promise<PreviewReport> => {
        return { schemaVersion, ...(await applications.preview(name, order)) };
      },
      order,
    );
  });
  app.post('/v1/apps/:app/rollout', ...jsonBody, async (c) => {
    const name = nameIn(c);
    const order = await bodyOf(c, RolloutOrder);
    return decide(
      c,
      handle,
      async ({ applications }) => done(await applications.changeRollout(name, order.action)),
      order,
    );
  });
  app.get('/v1/apps/:app/releases/:release/errors', async (c) => {
    const { name } = existing(c, handle);
    const release = parse(ReleaseId, c.req.param('release'));
    const errors = [...(await handle.applications.errors(viewOf(handle), name, release))];
    return c.json({ schemaVersion, errors } satisfies ErrorsReport);
  });
  app.get('/v1/apps/:app/archives/:sha256', async (c) => {
    const name = nameIn(c);
    const file = await handle.applications.archive(name, parse(Sha256, c.req.param('sha256')));
    if (file === undefined) throw archiveMissing(name);
    const headers = { 'content-type': 'application/gzip', 'content-length': String(file.bytes) };
    return new Response(file.stream, { headers });
  });
}

/** Routes for root on this machine only: upload of an archive, and access to secrets. */
function localRoutes(app: App, { handle }: Pick<AppParts, 'handle'>): void {
  app.post('/v1/apps/:app/archives', async (c) => {
    const { name } = existing(c, handle);
    const { sha256 } = parse(z.strictObject({ sha256: Sha256 }), queryOf(c.req.queries()));
    const body = c.req.raw.body;
    if (body === null) throw archiveMissing(name);
    return c.json(archiveReport(await handle.applications.receive(name, sha256, body), viewOf(handle), name));
  });
  app.get('/v1/apps/:app/command', async (c) => {
    return c.json(await handle.applications.command(viewOf(handle), nameIn(c)));
  });
  app.get('/v1/apps/:app/environment', async (c) => {
    const { name } = existing(c, handle);
    const values = { ...(await handle.applications.variables(name)) };
    return c.json({ schemaVersion, values } satisfies EnvironmentReport);
  });
}

const LogsQuery = z.strictObject({
  lines: z.int().min(0).max(1_000).default(50),
  follow: z.int().min(0).max(1).default(0),
});

/**
 * `GET /v1/apps/<name>/logs`: the logs of this node, one entry on each line. With `follow=1` the answer continues
 * until the client disconnects.
 */
function logsRoute(app: App, { handle, onBug }: Pick<AppParts, 'handle' | 'onBug'>): void {
  app.get('/v1/apps/:app/logs', (c) => {
    const { name } = existing(c, handle);
    const { lines, follow } = parse(LogsQuery, queryOf(c.req.queries()));
    c.header('content-type', 'text/plain; charset=utf-8');
    return stream(
      c,
      async (output) => {
        const gone = new AbortController();
        output.onAbort(() => gone.abort());
        const log = handle.applications.logs(name, lines, follow === 1 ? gone.signal : undefined);
        for await (const line of log) await output.write(`${line}\n`);
      },
      async (error) => onBug(asMusterError(error)),
    );
  });
}

/** The name of the application in the path. Throws `request-invalid`. */
export function nameIn(c: Context): string {
  return parse(ApplicationName, c.req.param('app'));
}

/** The application in the path. Throws `not-found`. */
export function existing(c: Context, handle: AppParts['handle']): Application {
  return applicationNamed(viewOf(handle).applications ?? [], nameIn(c));
}

function archiveMissing(name: string): MusterError {
  return new MusterError('not-found', {
    what: `this node does not have this archive of ${name}`,
    why: 'it was never uploaded, or its release is no longer kept',
    next: `muster app releases ${name}`,
  });
}
