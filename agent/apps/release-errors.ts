import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { applicationPaths } from '../../roles/model/application-paths.ts';
import type { Commands, Files } from '../../roles/model/ports.ts';
import { carriersOf, type NodeView, type View } from '../../roles/model/view.ts';
import { accountOf } from './run-command.ts';

export interface ErrorParts {
  readonly commands: Commands;
  readonly files: Pick<Files, 'read'>;
  readonly peers: Pick<PeerApi, 'ask'>;
  /** The last lines of the application's logs on this node. */
  readonly ownLogs: (name: string, lines: number) => AsyncIterable<string>;
}

/** A health check is repeated for some seconds, and each attempt may write several lines. */
const readLines = 500;
const shownLines = 5;
const answerMs = 3_000;

/** The files in which frameworks write errors that PHP's own log does not have. */
const frameworkLogs = ['storage/logs/laravel.log', 'var/log/prod.log'];

/** The last errors of a release, from the first web node that has some in its logs. */
export async function releaseErrors(
  parts: ErrorParts,
  view: View,
  name: string,
  release: string,
): Promise<readonly string[]> {
  const { why = '' } = view.applications?.find((one) => one.name === name)?.failed ?? {};
  for (const node of carriersOf(view, 'web')) {
    const log = await logOf(parts, view, node, name);
    const output = failedCommandIn(log, why.startsWith(`${node.record.name}: `) ? why : '');
    if (output.length > 0) return output.map((line) => `${node.record.name}: ${line}`);
    const lines = log.filter(
      (line) =>
        (line.startsWith('error: ') && line.includes(`/releases/${release}/`)) ||
        // The HTTP workers of the release: `worker: TIME NAME.r2[123]: TEXT`.
        (line.startsWith('worker: ') && line.includes(`.${release}[`)),
    );
    const different = [...new Set(lines.map(bare))].slice(-shownLines);
    if (different.length > 0)
      return [...different.map((line) => `${node.record.name}: ${line}`), ...hintsFor(name, different)];
  }
  return frameworkErrors(parts, name);
}

/** The first line of each command in its log: see `note` in run-command.ts. */
const commandHead = /^\S+Z (.*) \(exit \d+\)$/;

/** The last lines of the command that the reason of a failure names, without stack traces. The reason itself is cut off. */
function failedCommandIn(log: readonly string[], why: string): readonly string[] {
  const lines = log.flatMap((line) => /^command: (.*)/.exec(line)?.[1] ?? []);
  const start = lines.findLastIndex((line) => {
    const command = commandHead.exec(line)?.[1];
    return command !== undefined && why.includes(`: ${command} ended with exit code`);
  });
  const later = start < 0 ? [] : lines.slice(start + 1);
  const end = later.findIndex((line) => commandHead.test(line));
  const own = end < 0 ? later : later.slice(0, end);
  return own.filter((line) => !/^(#\d+ |Stack trace:| +thrown in |$)/.test(line)).slice(-shownLines);
}

/** An application that moves here still has the database account of its former server. */
function hintsFor(name: string, errors: readonly string[]): readonly string[] {
  if (!errors.some((line) => line.includes('Access denied for user'))) return [];
  return [
    `the account of the database is in the variables DB_USER and DB_PASSWORD; to see it: muster db credentials ${name}`,
  ];
}

async function logOf(parts: ErrorParts, view: View, { record }: NodeView, name: string): Promise<string[]> {
  if (record.id === view.self) {
    const lines: string[] = [];
    for await (const line of parts.ownLogs(name, readLines)) lines.push(line);
    return lines;
  }
  const path = `/v1/apps/${name}/logs?lines=${String(readLines)}`;
  // The errors are only a help. The operator already knows that the release failed.
  const answer = await parts.peers
    .ask(record, { method: 'GET', path, deadlineMs: answerMs })
    .catch(() => undefined);
  return answer?.status === 200 ? answer.body.split('\n') : [];
}

/** These logs are on the common file system, which may hang, and links there may lead anywhere. */
async function frameworkErrors({ commands, files }: ErrorParts, name: string): Promise<readonly string[]> {
  const logs = frameworkLogs.map((file) => `${applicationPaths(name).shared}/${file}`);
  const argv = ['/usr/bin/tail', '--quiet', `--lines=${String(readLines)}`, ...logs] as const;
  const { user } = await accountOf(files, name);
  const read = await commands.run(argv, { user, timeoutMs: answerMs }).catch(() => undefined);
  const errors = read?.stdout
    .split('\n')
    .filter((line) => /\.(?:ERROR|CRITICAL|ALERT|EMERGENCY):/.test(line));
  return (errors ?? []).slice(-shownLines);
}

/** A line without the time, the process and the client that are written before each message. */
function bare(line: string): string {
  return line.replace(/^error: (?:\[[^\]]*\] )*(?:AH\d+: )?|^worker: \S+ /, '');
}
