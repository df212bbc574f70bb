import { Hono } from 'hono';
import { asMusterError, MusterError } from '../../roles/model/errors.ts';
import { requireMember } from './access.ts';
import { answerError } from './answer.ts';
import { operatorAccess } from './operator-access.ts';
import type { App, AppParts } from './router-parts.ts';
import { alertRoutes } from './routes/alerts.ts';
import { databaseRoutes } from './routes/app-databases.ts';
import { applicationRoutes } from './routes/apps.ts';
import { backupRoutes } from './routes/backups.ts';
import { cacheRoutes } from './routes/cache.ts';
import { certificateRoutes } from './routes/certificates.ts';
import {
  doctorRoute,
  heardRoute,
  openRoutes,
  planRoute,
  rejoinRoute,
  statusRoute,
} from './routes/cluster.ts';
import { serverRoutes } from './routes/database-servers.ts';
import { decisionRoutes } from './routes/decisions.ts';
import { deployKeyRoutes } from './routes/deploy-keys.ts';
import { drillRoute } from './routes/drill.ts';
import { eventsRoute } from './routes/events.ts';
import { historyRoutes } from './routes/history.ts';
import { joinRoutes } from './routes/join.ts';
import { logRoutes } from './routes/logs.ts';
import { nodeRoutes, whyRoute } from './routes/nodes.ts';
import { operatorRoutes } from './routes/operators.ts';
import { settingsRoutes } from './routes/settings.ts';
import { tokenRoutes } from './routes/tokens.ts';
import { upgradeRoutes } from './routes/upgrade.ts';

/** The API of a running agent. Tests call it with `app.request()`; server.ts opens its sockets. */
export function createApp(parts: AppParts): App {
  const app: App = new Hono();
  app.use(async (c, next) => {
    await next();
    c.header('cache-control', 'no-store');
    c.header('x-content-type-options', 'nosniff');
    // Hono answers HEAD like GET, and then drops the body without closing its file.
    if (c.req.method === 'HEAD') await c.res.body?.cancel();
  });
  if (parts.access === 'certified') app.use(requireMember(parts.handle));
  app.use(operatorAccess(parts));

  openRoutes(app, parts);
  statusRoute(app, parts);
  eventsRoute(app, parts);
  planRoute(app, parts);
  settingsRoutes(app, parts);
  whyRoute(app, parts);
  nodeRoutes(app, parts);
  operatorRoutes(app, parts);
  tokenRoutes(app, parts);
  certificateRoutes(app, parts);
  cacheRoutes(app, parts);
  alertRoutes(app, parts);
  historyRoutes(app, parts);
  logRoutes(app, parts);
  drillRoute(app, parts);
  joinRoutes(app, parts);
  databaseRoutes(app, parts);
  serverRoutes(app, parts);
  backupRoutes(app, parts);
  decisionRoutes(app, parts);
  heardRoute(app, parts);
  rejoinRoute(app, parts);
  doctorRoute(app, parts);
  applicationRoutes(app, parts);
  deployKeyRoutes(app, parts);
  upgradeRoutes(app, parts);

  refuseOtherMethods(app);
  app.notFound((c) =>
    answerError(
      c,
      new MusterError('not-found', {
        what: `${c.req.method} ${c.req.path} is not part of this API`,
        why: 'the path is misspelt, or it belongs to another version of muster',
        next: 'muster docs cli',
      }),
    ),
  );
  app.onError((thrown, c) => {
    // A client that disconnects during its request is not an error of the agent.
    const error = c.req.raw.signal.aborted ? disconnected : asMusterError(thrown);
    if (error.code === 'bug') parts.onBug(error);
    return answerError(c, error);
  });
  return app;
}

const disconnected = new MusterError('request-invalid', {
  what: 'the request is incomplete',
  why: 'the client disconnected, or the connection failed; nothing was changed',
  next: 'send the same request again',
});

/** Answers 405 if the path exists but does not support the method. An unknown path gets 404. */
function refuseOtherMethods(app: App): void {
  const byPath = Map.groupBy(
    app.routes.filter((route) => route.method !== 'ALL'),
    (route) => route.path,
  );
  for (const [path, routes] of byPath) {
    const allowed = [...new Set(routes.map((route) => route.method))].join(', ');
    app.all(path, (c) => {
      c.header('allow', allowed);
      const error = new MusterError('request-invalid', {
        what: `${c.req.path} does not support ${c.req.method}`,
        why: `it supports ${allowed}`,
        next: 'muster docs cli',
      });
      return answerError(c, error, 405);
    });
  }
}
