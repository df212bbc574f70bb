import * as z from 'zod';
import { PrimaryChange, TurnRequest } from '../../../coordinator/protocol/databases.ts';
import { MusterError } from '../../../roles/model/errors.ts';
import { certifiedNode } from '../access.ts';
import { bodyOf, isDryRun, jsonBody } from '../body.ts';
import { parse, queryOf } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { decide } from '../run-on-voter.ts';
import { done } from './nodes.ts';
import { viewOf } from './view.ts';

/** `prepared`: the data are made consistent here, because the MariaDB of the other node is of a later version. */
const CloneQuery = z.strictObject({ prepared: z.int().min(0).max(1).default(0) });

/**
 * A copy blocks all other copies and backups of this server. A receiver that still runs gives up after 15 s of silence. Node.js
 * waits twice as long as this if a write is unfinished.
 */
const cloneSilenceMs = 20_000;

/** `/v1/database`: the database servers themselves, and the choice of the primary. */
export function serverRoutes(app: App, { handle, access }: Pick<AppParts, 'handle' | 'access'>): void {
  const { server } = handle;

  app.get('/v1/database', async (c) => c.json(await server.look()));
  app.get('/v1/database/history', async (c) => c.json(await server.history()));
  app.get('/v1/database/servers', async (c) => c.json(await server.all()));
  app.get('/v1/database/queries', async (c) => c.json(await server.queries()));
  app.get('/v1/database/report', async (c) => c.json(await server.report()));

  app.post('/v1/database/turn', ...jsonBody, async (c) => {
    return c.json(await server.turn((await bodyOf(c, TurnRequest)).epoch));
  });

  app.put('/v1/database/primary', ...jsonBody, async (c) => {
    const change = await bodyOf(c, PrimaryChange);
    const target = { ...change, dryRun: isDryRun(c) };
    return decide(c, handle, async (decider) => done(await decider.movePrimary(target)), change);
  });

  if (access === 'certified') {
    app.get('/v1/database/clone', async (c) => {
      const node = viewOf(handle).nodes.find(({ record }) => record.id === certifiedNode(c.env));
      if (node?.roles.includes('db') !== true) throw roleMissing();
      const { prepared } = parse(CloneQuery, queryOf(c.req.queries()));
      const copy = await server.backup(prepared === 1);
      c.env.incoming?.socket?.setTimeout?.(cloneSilenceMs);
      return new Response(copy, {
        headers: { 'content-type': 'application/octet-stream' },
      });
    });
  }
}

function roleMissing(): MusterError {
  return new MusterError('not-allowed', {
    what: 'only a node with the role db can copy the databases',
    why: 'this node does not know that the other node has this role',
    next: 'muster node ls',
  });
}
