import { createServer, type Server } from 'node:http';
import { BlockList } from 'node:net';
import { messageOf } from '../../roles/model/errors.ts';
import { listen } from '../../roles/model/listen.ts';
import { metricsSettingsOf } from '../../roles/model/metrics.ts';
import type { Clock, Random } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';
import { type Listener, limits, start } from './listener.ts';
import { oneRequestAtATime } from './pipelining.ts';

export interface MetricsServerParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly journal: Journal;
  readonly address: string;
  readonly view: () => View | undefined;
  /** Returns the metrics as text. */
  readonly metrics: (view: View) => Promise<string>;
}

/** A change of the setting is in force within this time. */
const periodMs = 5_000;

/**
 * Serves the metrics over http on the node's own address, only to the machines that the setting `metrics.clients` names.
 * The API cannot do this: it requires a certificate of the cluster, which Prometheus does not have. Resolves when the
 * signal aborts.
 */
export async function serveMetrics(parts: MetricsServerParts): Promise<void> {
  const { journal, address, view } = parts;
  const problems = new Problems(journal);
  const report = (error: unknown): Promise<void> =>
    problems.report({ kind: 'error', id: 'metrics.failed', sentence: messageOf(error) });
  let clients: readonly string[] = [];
  let listener: Listener | undefined;
  await startLoop({
    ...parts,
    periodMs,
    run: async () => {
      const now = view();
      clients = now === undefined ? [] : metricsSettingsOf(now).clients;
      if (clients.length === 0) {
        await listener?.close();
        listener = undefined;
      } else if (listener === undefined) {
        const server = metricsServer(parts, () => clients);
        const place = `${address}:${String(listen.metrics)}`;
        const open = (): void => void server.listen(listen.metrics, address);
        listener = await start(server, place, open, (error) => void report(error));
        problems.over();
      }
      return false;
    },
    onError: report,
  }).ended;
  await listener?.close();
}

/** `clients`: the addresses and networks that may connect now. */
export function metricsServer(
  { view, metrics }: Pick<MetricsServerParts, 'view' | 'metrics'>,
  clients: () => readonly string[],
): Server {
  const answer = oneRequestAtATime((request, response) => {
    const now = view();
    if (request.url !== '/metrics' || now === undefined) {
      response.writeHead(now === undefined ? 503 : 404).end();
      return;
    }
    metrics(now).then(
      (text) => response.writeHead(200, { 'content-type': metricsType }).end(text),
      () => response.writeHead(500).end(),
    );
  });
  const server = createServer(limits, answer);
  // Other machines do not even get an answer that says what listens here.
  server.prependListener('connection', (socket) => {
    if (!isClient(clients(), socket.remoteAddress ?? '')) socket.destroy();
  });
  return server;
}

/** The text format of Prometheus. */
export const metricsType = 'text/plain; version=0.0.4; charset=utf-8';

function isClient(clients: readonly string[], address: string): boolean {
  const list = new BlockList();
  for (const client of clients) {
    const [network = '', prefix = '32'] = client.split('/');
    list.addSubnet(network, Number(prefix));
  }
  return list.check(address.replace(/^::ffff:/, ''));
}
