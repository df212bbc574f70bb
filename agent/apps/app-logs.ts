import { eachLine } from '../../roles/model/stream-lines.ts';
import { workerPrefix } from '../../roles/web/http-workers.ts';
import { siteLog } from '../../roles/web/service.ts';
import { followLogs } from '../host/log-lines.ts';
import { streamOf } from '../host/streams.ts';

/**
 * Yields the last `lines` lines of each log of an application on this node. Then, if there is a signal, it yields each new
 * line until the signal aborts.
 */
export function applicationLogs(
  name: string,
  lines: number,
  signal: AbortSignal | undefined,
): AsyncIterable<string> {
  const files = {
    access: siteLog(name, 'access'),
    error: siteLog(name, 'error'),
    command: siteLog(name, 'command'),
    mail: siteLog(name, 'mail'),
  };
  const sources = [followLogs(files, lines, signal), workerLines(name, lines, signal)];
  return signal === undefined ? inTurn(sources) : together(sources);
}

/** The output of the workers. systemd keeps it in the journal. A machine without systemd has none. */
async function* workerLines(
  name: string,
  lines: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<string> {
  const follow = signal === undefined ? [] : ['--follow'];
  const words = ['--quiet', '--no-hostname', '--output=short-iso', `--lines=${String(lines)}`, ...follow];
  const argv = ['journalctl', ...words, `--unit=${workerPrefix}${name}.*`] as const;
  const options = { signal: signal ?? new AbortController().signal };
  try {
    for await (const line of eachLine(streamOf(argv, options))) yield `worker: ${line}`;
  } catch {
    // The reader has gone, or there is no journal.
  }
}

async function* inTurn(sources: readonly AsyncIterable<string>[]): AsyncGenerator<string> {
  for (const source of sources) yield* source;
}

interface Next {
  readonly source: AsyncGenerator<string>;
  readonly result: IteratorResult<string, unknown>;
}

/** Yields the lines of all sources as they come. */
async function* together(sources: readonly AsyncGenerator<string>[]): AsyncGenerator<string> {
  const next = async (source: AsyncGenerator<string>): Promise<Next> => ({
    source,
    result: await source.next(),
  });
  const waiting = new Map(sources.map((source) => [source, next(source)]));
  while (waiting.size > 0) {
    const { source, result } = await Promise.race(waiting.values());
    if (result.done === true) {
      waiting.delete(source);
    } else {
      waiting.set(source, next(source));
      yield result.value;
    }
  }
}
