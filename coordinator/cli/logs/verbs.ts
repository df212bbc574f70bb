import { MusterError } from '../../../roles/model/errors.ts';
import { RoleName } from '../../../roles/model/node.ts';
import { type LogsQuery, parseLogLine } from '../../protocol/logs.ts';
import type { Client } from '../client.ts';
import type { Context } from '../context.ts';
import { renderQueries } from '../db/render-queries.ts';
import { exitCodes } from '../exit-codes.ts';
import { harmless, painter } from '../render/text.ts';
import { renderTraffic } from './render.ts';
import { Traffic } from './traffic.ts';

export interface LogsOptions {
  readonly follow?: boolean;
  readonly lines: number;
  /** Seconds. */
  readonly since?: number;
  readonly grep?: string;
}

export interface ReportOptions {
  /** Seconds. */
  readonly since: number;
}

/** `muster logs [WHAT]` */
export async function logs(
  context: Context,
  what: string,
  { follow, lines, since, grep }: LogsOptions,
): Promise<number> {
  const client = await context.connect();
  const [name = '', node = ''] = what.split('@');
  const query: LogsQuery = {
    ...(await sourceOf(client, name)),
    ...(node === '' ? {} : { node }),
    ...(since === undefined ? {} : { since: ago(context, since) }),
    ...(grep === undefined ? {} : { grep }),
    lines,
    follow: follow === true ? '1' : '0',
  };
  let isEmpty = true;
  for await (const line of client.logs(query)) {
    context.out.write(`${harmless(line)}\n`);
    isEmpty = false;
  }
  if (isEmpty) context.err.write('No line matches.\n');
  return exitCodes.ok.code;
}

/** An application comes before a role of the same name. Throws `not-found`. */
async function sourceOf(client: Client, name: string): Promise<Pick<LogsQuery, 'app' | 'role'>> {
  if (name === '') return {};
  const applications = (await client.applications.list()).applications.map((one) => one.name);
  if (applications.includes(name)) return { app: name };
  const role = RoleName.safeParse(name).data;
  if (role !== undefined) return { role };
  throw new MusterError('not-found', {
    what: `there is no application and no role ${name}`,
    why: `there are ${[...applications, ...RoleName.options].join(', ')}`,
    next: `for the logs of a node: muster logs @${name}`,
  });
}

function ago({ now }: Context, seconds: number): string {
  return new Date(now().getTime() - seconds * 1_000).toISOString();
}

/** `muster report [APP]` */
export async function report(
  context: Context,
  app: string | undefined,
  { since }: ReportOptions,
): Promise<number> {
  const client = await context.connect();
  if (app !== undefined) await client.applications.show(app);
  const traffic = new Traffic();
  const source = app === undefined ? ({ role: 'web' } as const) : { app };
  for await (const text of client.logs({ ...source, since: ago(context, since), lines: 0, follow: '0' })) {
    const line = parseLogLine(text);
    if (line !== undefined) traffic.add(line);
  }
  const paint = painter(context.out);
  context.out.write(renderTraffic(traffic, paint));
  const slow = await client.slowQueries();
  const queries = slow.queries.filter(({ database }) => app === undefined || database === app);
  context.out.write(`${paint('bold', 'Slow queries')}\n${renderQueries({ ...slow, queries }, paint)}`);
  return exitCodes.ok.code;
}
