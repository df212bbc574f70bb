import { type Advice, advise, type Measured } from '../../decide/advice.ts';
import type { HistoryRange } from '../../protocol/history.ts';
import type { Client } from '../client.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { table } from '../render/table.ts';

/** An assumption, which the output states: a page and its files every half minute. */
export const secondsPerRequest = 5;

/** `muster advise`. The last hour has finer figures than the day, so it shows a short peak better. */
export async function adviseVerb(context: Context): Promise<number> {
  const client = await context.connect();
  const [hour, day] = await Promise.all([
    measure(client, 'hour').then(advise),
    measure(client, 'day').then(advise),
  ]);
  context.out.write(renderAdvice(hour.peak.requestsPerSecond >= day.peak.requestsPerSecond ? hour : day));
  return exitCodes.ok.code;
}

async function measure(client: Client, range: HistoryRange): Promise<Measured[]> {
  const nodes = (await client.status()).nodes.filter(({ verdict }) => verdict === 'alive');
  return Promise.all(
    nodes.map(async ({ id }) => ({
      report: await client.node(id),
      series: (await client.history(id, range)).series,
    })),
  );
}

/** Estimates have two digits. */
export function rounded(value: number): string {
  return String(Number(value.toPrecision(2)));
}

function renderAdvice({ peak, limits }: Advice): string {
  const [first] = limits;
  if (first === undefined)
    return `The last day had too few requests for an estimate.\nnext: muster bench URL\n`;
  const visitors = (requestsPerSecond: number): string => rounded(requestsPerSecond * secondsPerRequest);
  const columns = [
    { title: 'LIMIT' },
    ...['USED', 'REQUESTS/S', 'VISITORS'].map((title) => ({ title, right: true })),
  ];
  const rows = limits.map(({ what, used, requestsPerSecond }) => [
    what,
    `${String(Math.round(Math.min(1, used) * 100))} %`,
    rounded(requestsPerSecond),
    visitors(requestsPerSecond),
  ]);
  return [
    `The first limit is ${first.what}, at about ${visitors(first.requestsPerSecond)} visitors at a time.`,
    `What helps most: ${first.helps}`,
    '',
    ...table(columns, rows),
    '',
    `Estimated from the peak of ${rounded(peak.requestsPerSecond)} requests a second, with one request of a visitor every ${String(secondsPerRequest)} s.`,
    'To measure it: muster bench URL',
    '',
  ].join('\n');
}
