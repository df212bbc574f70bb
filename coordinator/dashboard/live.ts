import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { anySignal } from '../../roles/model/any-signal.ts';
import { asMusterError } from '../../roles/model/errors.ts';
import { isReachable } from '../../roles/model/view.ts';
import type { Client } from '../cli/client.ts';
import type { HistoryRange } from '../protocol/history.ts';
import type { Message, Reports } from './reports.ts';

interface Source<Report> {
  readonly everyMs: number;
  readonly ask: (client: Client) => Promise<Report>;
}

/** How often to look whether the browser has read what was sent. */
const drainMs = 100;

/** How many of the newest events the page shows. */
const shownEvents = 40;

/** Most events are steps that follow from others. They would hide what has happened; `muster events` has them. */
const routine =
  /\.(?:file-(?:written|updated)|service-(?:enabled|reloaded)|certificate-copied|.*(?:endpoints|roster)-updated)$/;
const askedEvents = 5 * shownEvents;

/**
 * The agent answers the questions about the state of the cluster from memory. For the others it asks other nodes, and
 * for the backups it starts a program.
 */
const sources: { readonly [Name in Exclude<keyof Reports, 'viewer'>]: Source<Reports[Name]> } = {
  now: { everyMs: 1_000, ask: async () => new Date().toISOString() },
  status: { everyMs: 100, ask: (client) => client.status() },
  events: { everyMs: 1_000, ask: askEvents },
  requestsPerSecond: { everyMs: 2_000, ask: askTraffic },
  nodes: { everyMs: 5_000, ask: askNodes },
  applications: { everyMs: 1_000, ask: (client) => client.applications.list() },
  servers: { everyMs: 2_000, ask: (client) => client.databaseServers() },
  databases: { everyMs: 10_000, ask: (client) => client.databases() },
  caches: { everyMs: 10_000, ask: (client) => client.caches() },
  backups: { everyMs: 30_000, ask: (client) => client.backups() },
  hour: { everyMs: 30_000, ask: (client) => askHistories(client, 'hour') },
  day: { everyMs: 300_000, ask: (client) => askHistories(client, 'day') },
  month: { everyMs: 300_000, ask: (client) => askHistories(client, 'month') },
};

async function askEvents(client: Client): Promise<Reports['events']> {
  const report = await client.events(askedEvents);
  const events = report.events.filter(({ kind, id }) => kind !== 'info' || !routine.test(id ?? ''));
  return { ...report, events: events.slice(-shownEvents) };
}

async function askNodes(client: Client): Promise<Reports['nodes']> {
  const { nodes } = await client.status();
  return Promise.all(nodes.map(({ id }) => client.node(id)));
}

async function askTraffic(client: Client): Promise<number | null> {
  const { nodes } = await client.status();
  const balancers = nodes.filter(
    (node) => isReachable(node) && node.roles.some(({ role }) => role === 'balancer'),
  );
  const reports = await answersOf(balancers.map(({ id }) => client.traffic(id)));
  return reports.length === 0 ? null : reports.reduce((sum, report) => sum + report.requestsPerSecond, 0);
}

async function askHistories(client: Client, range: HistoryRange): Promise<Reports[HistoryRange]> {
  const { nodes } = await client.status();
  const histories = nodes.filter(isReachable).map(async ({ id, name }) => {
    const { startsAt, stepSeconds, series } = await client.history(id, range);
    const known = Object.entries(series).filter(([, values]) => values.some((value) => value !== null));
    return { name, startsAt, stepSeconds, series: Object.fromEntries(known) };
  });
  return answersOf(histories);
}

/** Without those of nodes that do not answer, or that have an older build. */
async function answersOf<Answer>(asked: readonly Promise<Answer>[]): Promise<Answer[]> {
  const settled = await Promise.allSettled(asked);
  return settled.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
}

/** Makes all live streams ask for all reports again, because a command has changed something. */
export class Refresh {
  #round = new AbortController();

  /** Aborts at the next refresh. */
  get signal(): AbortSignal {
    return this.#round.signal;
  }

  now(): void {
    this.#round.abort();
    this.#round = new AbortController();
  }
}

interface StreamParts {
  readonly client: Client;
  readonly refresh: Refresh;
  /** Whether the browser can only look. */
  readonly viewer: boolean;
}

/**
 * Sends each report when it has changed, until the browser disconnects. Each has its own loop, because an answer can take
 * seconds while nodes are dead.
 */
export async function sendReports(
  { client, refresh, viewer }: StreamParts,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  response.write(textOf({ name: 'viewer', report: viewer }));
  const names = Object.keys(sources) as (keyof typeof sources)[];
  await Promise.all(names.map((name) => follow(name, client, response, { gone: gone.signal, refresh })));
}

function textOf(message: Message): string {
  return `data: ${JSON.stringify(message)}\n\n`;
}

async function follow(
  name: keyof typeof sources,
  client: Client,
  response: ServerResponse,
  { gone, refresh }: { readonly gone: AbortSignal; readonly refresh: Refresh },
): Promise<void> {
  const { everyMs, ask } = sources[name];
  let sent = '';
  while (!gone.aborted) {
    // A browser that cannot keep up gets the newest report as soon as it can.
    if (response.writableNeedDrain) {
      await sleep(drainMs, undefined, { signal: gone }).catch(() => undefined);
      continue;
    }
    const signal = anySignal([gone, refresh.signal]);
    const message = await ask(client).then(
      (report) => ({ name, report }) as Message,
      (error: unknown): Message => {
        const { message, why, next } = asMusterError(error);
        return { name, error: { what: message, why, next } };
      },
    );
    const text = textOf(message);
    if (text !== sent) {
      response.write(text);
      sent = text;
    }
    await sleep(everyMs, undefined, { signal }).catch(() => undefined);
  }
}
