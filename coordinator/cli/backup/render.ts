import { newest } from '../../decide/backups.ts';
import type { BackupKeyReport, BackupsReport } from '../../protocol/backups.ts';
import { table } from '../render/table.ts';
import { oneLine, type Paint } from '../render/text.ts';
import { ago, dayAndTime } from '../render/time.ts';

/** Where the backups are, what can be restored, and one line for each backup, the newest first. */
export function renderBackups(report: BackupsReport, now: Date, paint: Paint): string {
  const sentences = backupSentences(report, now, paint);
  const databases = report.trouble === undefined ? backupsIn(report) : [];
  if (databases.length === 0) return `${sentences.join('\n')}\n`;
  const rows = databases.map(({ at }) => [dayAndTime(at), ago(new Date(at), now)]);
  const [titles = '', ...lines] = table([{ title: 'BACKUP (UTC)' }, { title: 'AGE' }], rows);
  return `${[...sentences, paint('dim', titles), ...lines].join('\n')}\n`;
}

/** The backups of all databases, the newest first. */
export function backupsIn({ copies }: BackupsReport): BackupsReport['copies'] {
  return copies.filter(({ kind }) => kind === 'databases').toSorted((a, b) => b.at.localeCompare(a.at));
}

/** When the changes of the databases were last copied, in ISO 8601. Undefined if they never were. */
export function lastChangesAt({ copies }: BackupsReport): string | undefined {
  return newest(copies, 'log')?.at;
}

/** Where the backups are, how old the last changes in them are, the last tasks, and what is wrong. */
export function backupSentences(report: BackupsReport, now: Date, paint: Paint): string[] {
  const { node, target, outside, trouble, task, check } = report;
  const place = outside ? '' : ', which is inside the cluster';
  const head = `${node} makes the backups. They are stored in ${oneLine(target)}${place}.`;
  // The table shows a backup that is complete.
  const isNews = task?.what !== check?.what && !(task?.state === 'done' && task.what === 'the backup');
  const tasks = [check, isNews ? task : undefined].flatMap((one) =>
    one === undefined
      ? []
      : [
          `${one.state === 'failed' ? paint('yellow', '! ') : ''}${oneLine(one.what)}: ${oneLine(one.sentence)}`,
        ],
  );
  if (trouble !== undefined) return [head, ...tasks, `${paint('yellow', '!')} ${oneLine(trouble)}`];
  if (backupsIn(report).length === 0) return [head, ...tasks, 'There is no backup yet.'];
  const copied = (what: string, at: string | undefined): string[] =>
    at === undefined ? [] : [`The ${what} were last copied ${ago(new Date(at), now)}.`];
  const latest = [
    ...copied('changes of the databases', lastChangesAt(report)),
    ...copied('common files', newest(report.copies, 'files')?.at),
  ];
  return [head, ...latest, ...tasks];
}

/** The key, and how to use it without a cluster. */
export function renderKey({ target, password, environment }: BackupKeyReport): string {
  return [
    `Target:   ${oneLine(target)}`,
    `Password: ${oneLine(password)}`,
    ...Object.entries(environment).map(([name, value]) => `${name}: ${oneLine(value)}`),
    'Keep this outside the cluster. Whoever has it can read all data and all keys of the cluster.',
    '',
  ].join('\n');
}
