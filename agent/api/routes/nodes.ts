import type { Context } from 'hono';
import * as z from 'zod';
import { nodeNamed } from '../../../coordinator/decide/node-commands.ts';
import type { PlaceInput } from '../../../coordinator/decide/place-input.ts';
import {
  AddressChange,
  type ChangeReport,
  DrainChange,
  type NodeReport,
  PlaceableRole,
  type RemovalReport,
  RoleChange,
  schemaVersion,
} from '../../../coordinator/protocol/cluster.ts';
import { FailureDomainChange } from '../../../coordinator/protocol/placement.ts';
import { devicesIn } from '../../../roles/model/devices.ts';
import { diskOf } from '../../../roles/model/disk-report.ts';
import type { NodeView } from '../../../roles/model/view.ts';
import { bodyOf, ChangeQuery, isDryRun, jsonBody } from '../body.ts';
import { parse, queryOf } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { decide } from '../run-on-voter.ts';
import { nodeStatus } from '../status.ts';
import { whyReport } from '../why.ts';
import { viewOf } from './view.ts';

const RemovalQuery = ChangeQuery.extend({ 'lose-files': z.int().min(0).max(1).default(0) });

const Named = z.strictObject({
  node: z.string().regex(/^[a-z0-9-]{1,63}$/, 'must be the id or the name of a node'),
});

/** Returns the id or name of the node in the path. It is not looked up yet. */
export function namedIn(c: Context): string {
  return parse(Named, { node: c.req.param('node') }).node;
}

/** `/v1/nodes/<id or name>`: the report on a node, and the operator's commands for it. */
export function nodeRoutes(app: App, { handle }: Pick<AppParts, 'handle'>): void {
  app.get('/v1/nodes/:node', (c) => {
    const view = viewOf(handle);
    const node = nodeNamed(view, namedIn(c));
    return c.json(nodeReport(handle.placeInput(view), node));
  });

  app.put('/v1/nodes/:node/drained', ...jsonBody, async (c) => {
    const target = { node: namedIn(c), dryRun: isDryRun(c) };
    const change = await bodyOf(c, DrainChange);
    return decide(c, handle, async (decider) => done(await decider.drain({ ...target, ...change })), change);
  });

  app.put('/v1/nodes/:node/domain', ...jsonBody, async (c) => {
    const target = { node: namedIn(c), dryRun: isDryRun(c) };
    const change = await bodyOf(c, FailureDomainChange);
    return decide(
      c,
      handle,
      async (decider) => done(await decider.setDomain({ ...target, ...change })),
      change,
    );
  });

  app.put('/v1/nodes/:node/address', ...jsonBody, async (c) => {
    const { record } = nodeNamed(viewOf(handle), namedIn(c));
    const { address } = await bodyOf(c, AddressChange);
    return c.json(done(await handle.setAddress(record, address)));
  });

  app.put('/v1/nodes/:node/roles/:role', ...jsonBody, async (c) => {
    const target = { node: namedIn(c), dryRun: isDryRun(c), role: parse(PlaceableRole, c.req.param('role')) };
    const change = await bodyOf(c, RoleChange);
    return decide(c, handle, async (decider) => done(await decider.wish({ ...target, ...change })), change);
  });

  app.delete('/v1/nodes/:node', (c) => {
    const query = parse(RemovalQuery, queryOf(c.req.queries()));
    const target = { node: namedIn(c), dryRun: query['dry-run'] === 1, loseFiles: query['lose-files'] === 1 };
    return decide(c, handle, async (decider): Promise<RemovalReport> => {
      return { schemaVersion, ...(await decider.remove(target)) };
    });
  });
}

export function done(sentence: string): ChangeReport {
  return { schemaVersion, sentence };
}

function nodeReport({ view, assignments, domains }: PlaceInput, node: NodeView): NodeReport {
  const { record, facts } = node;
  const domain = domains[record.id];
  const admittedAt = record.admission?.record.issuedAt;
  const phpWorkers = Number(facts?.details?.web?.['workers']);
  const [dataDisk] = node.roles
    .flatMap((role) => diskOf(node, role) ?? [])
    .filter(({ sizeMiB }) => sizeMiB > 0)
    .map(({ freeMiB, sizeMiB }) => ({ freeMiB, sizeMiB }))
    .toSorted((a, b) => a.freeMiB / a.sizeMiB - b.freeMiB / b.sizeMiB);
  return {
    schemaVersion,
    node: nodeStatus(node, record.id === view.self),
    ordinal: record.ordinal,
    ...(domain === undefined ? {} : { domain }),
    ...(admittedAt === undefined ? {} : { admittedAt }),
    why: { ...assignments[record.id]?.why },
    ...(facts === undefined ? {} : { hardware: facts.hardware }),
    ...devicesIn(facts?.details?.node),
    ...(dataDisk === undefined ? {} : { dataDisk }),
    ...(Number.isInteger(phpWorkers) ? { phpWorkers } : {}),
    versions: { ...facts?.versions },
  };
}

/** The number of past events of the node that the report includes. */
const lastEvents = 10;

/** `GET /v1/nodes/<id or name>/why` */
export function whyRoute(app: App, { handle }: Pick<AppParts, 'handle'>): void {
  app.get('/v1/nodes/:node/why', (c) => {
    const view = viewOf(handle);
    const node = nodeNamed(view, namedIn(c));
    // Each machine keeps its own journal, so only the node itself can report its events.
    const events = node.record.id === view.self ? handle.events(-1, lastEvents) : [];
    return c.json(whyReport(handle.placeInput(view), node, events));
  });
}
