import type { BackupSettings } from '../../roles/model/backup.ts';
import { backupMark, backupSettingsOf } from '../../roles/model/backup.ts';
import { hasMark } from '../../roles/model/facts.ts';
import { usesVolume } from '../../roles/model/storage.ts';
import { agentAnswers, carriesOrEnds, type NodeView, type View } from '../../roles/model/view.ts';
import { votersOf } from '../../roles/node/standing.ts';
import type { Copy, CopyKind } from '../protocol/backups.ts';

/** The hour of the night, in the machine's own time zone, when all data are copied. Updates restart machines later. */
const nightHour = 1;

/**
 * The node that makes the backups: a voter with a database, and a replica rather than the primary. Backups contain the
 * keys of the cluster, which only voters have. It is also a web server, because only these have the common files.
 * Undefined while there is no such node.
 */
export function backupNode(view: View): NodeView | undefined {
  const serving = (what: string): NodeView | undefined =>
    votersOf(view).findLast(
      ({ verdict, facts, roles }) =>
        // The load of a backup can make its node late.
        agentAnswers({ verdict }) &&
        rolesSuffice(roles) &&
        hasMark(facts, backupMark) &&
        facts?.details?.db?.['serves'] === what,
    );
  return serving('replica') ?? serving('primary');
}

/** Whether any voter can make backups when it is healthy. */
export function hasBackupNode(view: View): boolean {
  return votersOf(view).some(({ roles }) => rolesSuffice(roles));
}

/** Whether this node can make backups when it is healthy. */
export function canBackUp(view: View): boolean {
  return votersOf(view).some(({ record, roles }) => record.id === view.self && rolesSuffice(roles));
}

/**
 * The host names of the machines whose restic cannot reach the backups, because they are in the volume of the common files,
 * and these machines have unmounted it. restic's locks name the host. A name that another node has too is left out.
 */
export function hostsWithoutBackups(view: View): readonly string[] {
  const isInVolume = backupSettingsOf(view).target === null && usesVolume(view);
  if (!isInVolume || view.confirmed !== true) return [];
  const hostsOf = (nodes: readonly NodeView[]): readonly string[] =>
    nodes.flatMap(({ facts }) => facts?.details?.node?.['host'] ?? []);
  const hasLeft = (node: NodeView): boolean => agentAnswers(node) && !carriesOrEnds(node, 'web');
  const others = hostsOf(view.nodes.filter((node) => !hasLeft(node)));
  return hostsOf(view.nodes.filter(hasLeft)).filter((host) => !others.includes(host));
}

function rolesSuffice(roles: NodeView['roles']): boolean {
  return roles.includes('db') && roles.includes('web');
}

/**
 * Whether all data have to be copied now: each night, at once if there is no copy, and when the binary logs of this node
 * do not reach back to the last copy. `logsSince`: when the oldest of these logs was begun.
 */
export function isCopyDue(copies: readonly Copy[], logsSince: Date, now: Date): boolean {
  const last = newest(copies, 'databases');
  if (last === undefined) return true;
  const at = new Date(last.at);
  // As on a new replica. Until the copy, no later write could be restored. Logs from the future come from a wrong clock.
  return (logsSince > at && logsSince < now) || isNightlyDue(copies, now);
}

/** Whether the last copy of all data is from before the last night. False if there is none. */
export function isNightlyDue(copies: readonly Copy[], now: Date): boolean {
  const last = newest(copies, 'databases');
  const night = new Date(now);
  night.setHours(nightHour, 0, 0, 0);
  if (night > now) night.setDate(night.getDate() - 1);
  return last !== undefined && new Date(last.at) < night;
}

const [shortestPauseMs, longestPauseMs] = [60_000, 15 * 60_000];

/**
 * How long the next copy of all data waits after this number of failures in a row, in milliseconds. The first failures
 * usually come from a node that is just restarting. Later ones would only use up the disk and the network.
 */
export function pauseAfter(failures: number): number {
  return Math.min(longestPauseMs, shortestPauseMs * 2 ** Math.max(0, failures - 2));
}

/** The latest copy of a kind. Undefined if there is none. */
export function newest(copies: readonly Copy[], kind: CopyKind): Copy | undefined {
  return copies
    .filter((copy) => copy.kind === kind)
    .toSorted((a, b) => a.at.localeCompare(b.at))
    .at(-1);
}

/** The data and the binary logs from which the databases of one moment can be made. */
export interface RestoreSource {
  readonly databases: Copy;
  /** Undefined if no binary log continues the data. */
  readonly log: Copy | undefined;
}

/**
 * All ways to restore the databases of a moment, the best first. A copy of the data takes some time, so the first one may
 * have ended after that moment.
 */
export function restoreSources(copies: readonly Copy[], to: Date): readonly RestoreSource[] {
  const moment = to.toISOString();
  return copies
    .filter(({ kind, at }) => kind === 'databases' && at <= moment)
    .toSorted((a, b) => b.at.localeCompare(a.at))
    .map((databases) => ({ databases, log: logAfter(copies, databases, moment) }));
}

/** The first log that reaches the moment. If there is none, the one that comes nearest. */
function logAfter(copies: readonly Copy[], { at }: Copy, moment: string): Copy | undefined {
  const logs = copies
    .filter((copy) => copy.kind === 'log' && copy.at >= at && (copy.since ?? copy.at) <= at)
    .toSorted((a, b) => a.at.localeCompare(b.at));
  return logs.find((log) => log.at >= moment) ?? logs.at(-1);
}

/** The names of the binary logs from one to another, as in `binlog.000012`. `end`: may have a position after a colon. */
export function logsBetween(first: string, end = first): readonly string[] {
  const numberOf = (name: string): number => Number(/^binlog\.(\d+)/.exec(name)?.[1]);
  const count = Math.max(0, numberOf(end) - numberOf(first) + 1);
  return Array.from(
    { length: count },
    (_, index) => `binlog.${String(numberOf(first) + index).padStart(6, '0')}`,
  );
}

/**
 * The ids of the logs that are no longer needed. A log contains the earlier ones of its node that begin at the same time.
 * So the last of each day is enough, for `days` days. After a restore or a new copy of the data, the logs begin later.
 */
export function spareLogs(copies: readonly Copy[], { days }: BackupSettings): readonly string[] {
  const logs = copies.filter(({ kind }) => kind === 'log').toSorted((a, b) => a.at.localeCompare(b.at));
  const dayOf = ({ at }: Copy): string => at.slice(0, 10);
  const keptDays = new Set([...new Set(logs.map(dayOf))].slice(-days));
  const last = new Map(logs.map((log) => [`${log.node} ${log.since ?? ''} ${dayOf(log)}`, log]));
  const kept = new Set([...last.values()].filter((log) => keptDays.has(dayOf(log))));
  return logs.filter((log) => !kept.has(log)).map(({ id }) => id);
}

/**
 * Which copies of the data and of the files are kept, as arguments of `restic forget`. Recent ones all stay: one that is made
 * after an accident must not replace the one from before it.
 */
export function keptCopies({ days, weeks, months }: BackupSettings): readonly (readonly string[])[] {
  const daily = ['--keep-last', '1', '--keep-daily', String(days)];
  const longer = ['--keep-weekly', String(weeks), '--keep-monthly', String(months)];
  return [
    ['--tag', 'databases', '--group-by', '', '--keep-within', `${String(days)}d`, ...daily, ...longer],
    ['--tag', 'files', '--group-by', '', '--keep-within', '1d', ...daily, ...longer],
  ];
}
