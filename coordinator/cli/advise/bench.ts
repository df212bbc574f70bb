import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { anySignal } from '../../../roles/model/any-signal.ts';
import { MusterError, messageOf } from '../../../roles/model/errors.ts';
import { requestText } from '../../protocol/http.ts';
import { type Consent, requireAnswer } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { oneLine } from '../render/text.ts';
import { rounded, secondsPerRequest } from './verbs.ts';

export interface BenchOptions extends Consent {
  readonly seconds: number;
}

/** The result of one step. `slowMs`: 95 % of the answers were faster. `trouble`: the first failure. */
export interface LoadStep {
  readonly clients: number;
  readonly requestsPerSecond: number;
  readonly slowMs: number;
  readonly trouble?: string;
}

const mostClients = 512;
const timeoutMs = 10_000;

/** Above a second, visitors lose their flow of thought (Nielsen, Usability Engineering, 1993). */
const slowestMs = 1_000;

/** Twice the clients with less gain than this only wait longer. */
const leastGain = 1.1;

/** Why no step with more clients follows. Undefined if one does. */
export function whyStop(step: LoadStep, before: LoadStep | undefined): string | undefined {
  if (step.trouble !== undefined) return `a request failed (${step.trouble})`;
  if (step.slowMs > slowestMs) return 'answers took longer than a second';
  if (before !== undefined && step.requestsPerSecond < before.requestsPerSecond * leastGain)
    return 'more clients got no more answers';
  return step.clients >= mostClients ? 'this is the most that muster bench sends' : undefined;
}

/** `muster bench URL`. This machine makes the load too, so the cluster can do somewhat more. */
export async function bench(context: Context, text: string, { seconds, yes }: BenchOptions): Promise<number> {
  const url = URL.parse(text);
  const [cluster] = (await (await context.connect()).status()).urls;
  if (url === null || !/^https?:$/.test(url.protocol))
    throw notSent(`${text} is not a URL`, 'muster bench http://shop.example/');
  if (cluster === undefined) throw notSent('no balancer is ready', 'muster status');
  requireAnswer(context, { yes });
  if (
    !yes &&
    !(await context.operator.confirm(`Load ${url.host} up to its limit? Its visitors will wait longer.`))
  )
    return exitCodes.failure.code;
  let best = 0;
  for (let clients = 1, before: LoadStep | undefined; ; clients *= 2) {
    const step = await load(
      url,
      new URL(cluster).hostname,
      clients,
      anySignal([context.signal, AbortSignal.timeout(seconds * 1_000)]),
    );
    context.signal.throwIfAborted();
    if (before === undefined && step.trouble !== undefined)
      throw notSent(step.trouble, `curl -I ${url.href}`);
    context.out.write(
      `${String(clients).padStart(3)} at a time: ${rounded(step.requestsPerSecond)} requests a second, 95 % within ${String(step.slowMs)} ms\n`,
    );
    if (step.trouble === undefined) best = Math.max(best, step.requestsPerSecond);
    const why = whyStop(step, before);
    before = step;
    if (why === undefined) continue;
    context.out.write(
      `The limit of this page is about ${rounded(best)} requests a second, or ${rounded(best * secondsPerRequest)} visitors: ${why}.\nTo see what was used up: muster advise\n`,
    );
    return exitCodes.ok.code;
  }
}

/** Each client sends its next request when it has the answer. The first failure ends the step. */
async function load(url: URL, address: string, clients: number, end: AbortSignal): Promise<LoadStep> {
  const agent = new (url.protocol === 'https:' ? HttpsAgent : HttpAgent)({ keepAlive: true });
  // The answers are only counted, so the certificate does not matter.
  const tls = { protocol: url.protocol, servername: url.hostname, rejectUnauthorized: false };
  const request = {
    ...tls,
    host: address,
    path: url.pathname + url.search,
    headers: { host: url.host },
    agent,
    timeoutMs,
  };
  const timesMs: number[] = [];
  const troubles: string[] = [];
  const client = async (): Promise<void> => {
    while (!end.aborted && troubles.length === 0) {
      const sentMs = performance.now();
      const { status } = await requestText(request);
      if (status !== 200) throw new Error(`status ${String(status)}`);
      timesMs.push(performance.now() - sentMs);
    }
  };
  const begunMs = performance.now();
  await Promise.all(
    Array.from({ length: clients }, () =>
      client().catch((error: unknown) => troubles.push(oneLine(messageOf(error)))),
    ),
  );
  agent.destroy();
  const requestsPerSecond = (timesMs.length * 1_000) / (performance.now() - begunMs);
  const slowMs = Math.round(timesMs.sort((a, b) => a - b)[Math.floor(timesMs.length * 0.95)] ?? 0);
  return {
    clients,
    requestsPerSecond,
    slowMs,
    ...(troubles[0] === undefined ? {} : { trouble: troubles[0] }),
  };
}

function notSent(why: string, next: string): MusterError {
  return new MusterError('request-invalid', { what: 'the page was not measured', why, next });
}
