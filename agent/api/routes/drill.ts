import * as z from 'zod';
import { whyNoDrill } from '../../../coordinator/decide/drill.ts';
import { nodeNamed } from '../../../coordinator/decide/node-commands.ts';
import { DrillQuery } from '../../../coordinator/protocol/drill.ts';
import { parse, queryOf } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { statusOf } from '../status.ts';
import { sendLines } from './logs.ts';
import { namedIn } from './nodes.ts';
import { viewOf } from './view.ts';

const Control = z.object({ address: z.ipv4(), port: z.int() });

/** `POST /v1/nodes/<id or name>/drill`. The node of the operator passes the request on to the node that is drilled. */
export function drillRoute(app: App, { handle, access }: Pick<AppParts, 'handle' | 'access'>): void {
  app.post('/v1/nodes/:node/drill', async (c) => {
    const { seconds } = parse(DrillQuery, queryOf(c.req.queries()));
    const view = viewOf(handle);
    const { record } = nodeNamed(view, namedIn(c));
    const refusal = whyNoDrill(statusOf(handle, view), access === 'local' ? record.id : view.self);
    if (refusal !== undefined) throw refusal;
    if (access === 'local') return sendLines(c, (gone) => handle.drill.ask(record, seconds, gone));
    const socket = c.env.incoming?.socket;
    const control = parse(Control, {
      address: socket?.remoteAddress?.replace(/^::ffff:/, ''),
      port: socket?.remotePort,
    });
    return sendLines(c, (gone) => handle.drill.own(view, control, seconds, gone));
  });
}
