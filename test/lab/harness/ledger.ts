import { createHash } from 'node:crypto';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { scaled } from '../core/pace.ts';
import { visitorHeader } from './visitor-address.ts';

/** The address of the sample application (test/lab/sample). */
interface LedgerPlace {
  /** The IP address, for example `10.77.0.100`. */
  readonly address: string;
  /** The application's domain. */
  readonly host: string;
}

export interface LedgerOptions extends LedgerPlace {
  readonly entriesPerSecond: number;
  readonly uploadsPerSecond: number;
}

/** The number of acknowledged and failed writes. `kinds` counts the errors. */
interface LedgerReport {
  readonly acknowledged: number;
  readonly failed: number;
  readonly kinds: Readonly<Record<string, number>>;
  /** How many acknowledged writes the application had to repeat. */
  readonly repeated: number;
  /** The longest time between two acknowledged entries, in milliseconds: the pause of a switchover. */
  readonly longestPauseMs: number;
  /** The longest time that a visitor waited for an acknowledged upload, in milliseconds. */
  readonly slowestUploadMs: number;
}

export interface Ledger {
  /** Ends the load and waits for open requests. */
  stop(): Promise<LedgerReport>;
  /** The acknowledged writes that are missing. It must be empty. */
  lost(): Promise<readonly string[]>;
  /**
   * The acknowledged entries as `NAME`, or the uploads as `NAME SHA256`, to compare them with what one machine has
   * stored.
   */
  acknowledged(kind: 'entry' | 'upload'): readonly string[];
}

/** To list what it has, the application reads every upload. */
const timeoutMs = { POST: 20_000, GET: 120_000 };

/**
 * Writes entries and uploads at a constant rate, and remembers each one that was acknowledged. All of these must
 * exist afterwards.
 */
export function startLedger(options: LedgerOptions): Ledger {
  const kept = new Set<string>();
  const kinds: Record<string, number> = {};
  const open = new Set<Promise<void>>();
  const ended = new AbortController();
  const run = `r${Date.now().toString(36)}`;
  let repeated = 0;
  let longestPauseMs = 0;
  let slowestUploadMs = 0;
  let lastMs = performance.now();

  const write = async (kind: 'entry' | 'upload', name: string): Promise<void> => {
    const body = `${name} of ${kind}`;
    const path = kind === 'entry' ? '/entries' : '/uploads';
    const sentMs = performance.now();
    const outcome = await send(options, 'POST', `${path}?name=${name}`, body).catch((error: Error) => error);
    if (!(outcome instanceof Error) && outcome.status === 201) {
      if (outcome.attempts > 1) repeated += 1;
      kept.add(kind === 'entry' ? `entry ${name}` : `upload ${name} ${sumOf(body)}`);
      if (kind === 'upload') {
        slowestUploadMs = Math.max(slowestUploadMs, performance.now() - sentMs);
        return;
      }
      longestPauseMs = Math.max(longestPauseMs, performance.now() - lastMs);
      lastMs = performance.now();
      return;
    }
    const reason = outcome instanceof Error ? outcome.message : `${outcome.status} ${outcome.body.trim()}`;
    kinds[`${kind}: ${reason}`] = (kinds[`${kind}: ${reason}`] ?? 0) + 1;
  };

  const steadily = async (kind: 'entry' | 'upload', perSecond: number): Promise<void> => {
    if (perSecond === 0) return;
    const begunMs = performance.now();
    for (let count = 0; !ended.signal.aborted; count += 1) {
      const writing: Promise<void> = write(kind, `${run}-${kind}-${count}`).finally(() =>
        open.delete(writing),
      );
      open.add(writing);
      const nextMs = begunMs + ((count + 1) * 1_000) / perSecond;
      await pause(Math.max(0, nextMs - performance.now()));
    }
  };
  const loads = [steadily('entry', options.entriesPerSecond), steadily('upload', options.uploadsPerSecond)];

  return {
    stop: async () => {
      ended.abort();
      await Promise.all(loads);
      await Promise.all(open);
      const failed = Object.values(kinds).reduce((sum, count) => sum + count, 0);
      return { acknowledged: kept.size, failed, kinds, repeated, longestPauseMs, slowestUploadMs };
    },
    lost: async () => {
      const { status, body } = await send(options, 'GET', '/ledger');
      if (status !== 200) throw new Error(`could not read the ledger: ${status} ${body}`);
      const there = new Set(body.split('\n'));
      return [...kept].filter((line) => !there.has(line)).sort();
    },
    acknowledged: (kind) =>
      [...kept].flatMap((line) => (line.startsWith(`${kind} `) ? [line.slice(kind.length + 1)] : [])),
  };
}

function sumOf(content: string): string {
  return createHash('sha256').update(content).digest('hex');
}

interface Answered {
  readonly status: number;
  readonly body: string;
  /** The number of attempts of the application. */
  readonly attempts: number;
}

async function send(
  { address, host }: LedgerPlace,
  method: 'GET' | 'POST',
  path: string,
  body?: string,
): Promise<Answered> {
  const { promise, resolve, reject } = Promise.withResolvers<Answered>();
  const signal = AbortSignal.timeout(scaled(timeoutMs[method]));
  const asked = request(
    { host: address, path, method, headers: { host, ...visitorHeader() }, agent: false, signal },
    (response) => {
      const { statusCode = 0, headers } = response;
      const attempts = Number(headers['x-attempts'] ?? 1);
      text(response).then((answer) => resolve({ status: statusCode, body: answer, attempts }), reject);
    },
  );
  asked.on('error', reject);
  asked.end(body);
  return promise;
}
