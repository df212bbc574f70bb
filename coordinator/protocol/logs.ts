import * as z from 'zod';
import { ApplicationName } from '../../roles/model/application.ts';
import { NodeName } from '../../roles/model/identifiers.ts';
import { RoleName } from '../../roles/model/node.ts';

/**
 * The query of `GET /v1/logs`. The answer is text: the lines as in `collectedLogs`, oldest first. Empty lines show that the
 * connection is alive.
 */
export const LogsQuery = z.strictObject({
  node: NodeName.exactOptional(),
  role: RoleName.exactOptional(),
  app: ApplicationName.exactOptional(),
  /** A text that the message contains. */
  grep: z
    .string()
    .regex(/^\P{Cc}{1,200}$/u, 'must be one line of at most 200 characters')
    .exactOptional(),
  /** All lines from this time on. Without it, the last `lines` lines. */
  since: z.iso.datetime().exactOptional(),
  lines: z.coerce.number().int().min(0).max(10_000).default(50),
  /** 1: each new line follows, until the client disconnects. */
  follow: z.enum(['0', '1']).default('0'),
});
export type LogsQuery = z.infer<typeof LogsQuery>;

/** The path of a request for logs. `own`: the node answers from its own files, and asks no log node. */
export function logsPath(query: LogsQuery, own = false): string {
  const words = Object.entries(query).map(([name, value]): [string, string] => [name, String(value)]);
  return `/v1/logs${own ? '/own' : ''}?${new URLSearchParams(words).toString()}`;
}

/** The parts of a line. */
export interface LogLine {
  readonly at: string;
  readonly node: string;
  readonly source: string;
  readonly message: string;
}

/** Undefined for an empty or damaged line. */
export function parseLogLine(line: string): LogLine | undefined {
  const [, at, node = '', source = '', message = ''] = /^(\d{4}-\S+) (\S+) (\S+) +(.*)$/s.exec(line) ?? [];
  return at === undefined ? undefined : { at, node, source, message };
}
