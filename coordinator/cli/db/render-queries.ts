import { cutAfter } from '../../../roles/model/plain-text.ts';
import type { SlowQueriesReport } from '../../protocol/databases.ts';
import { table } from '../render/table.ts';
import { oneLine, type Paint } from '../render/text.ts';
import { span } from '../render/time.ts';

const columns = [
  { title: 'COUNT', right: true },
  { title: 'TOTAL', right: true },
  { title: 'AVERAGE', right: true },
  { title: 'ROWS READ PER ROW USED', right: true },
  { title: 'TEMP TABLES ON DISK', right: true },
  { title: 'DATABASE' },
  { title: 'QUERY' },
];

/** Enough to recognize a query. `--json` has all of it. */
const shownCharacters = 100;

/** The slow queries, one per line. The line below each has the SQL statement that helps. */
export function renderQueries({ servers, queries }: SlowQueriesReport, paint: Paint): string {
  const counted = servers.flatMap(({ name, countedSeconds }) =>
    countedSeconds === undefined ? [] : [`${name} (${span(countedSeconds * 1_000)})`],
  );
  const missing = servers.flatMap(({ name, why }) =>
    why === undefined ? [] : [`${paint('yellow', '!')} ${name} is missing here: ${oneLine(why)}`],
  );
  const head = [...missing, ...(counted.length === 0 ? [] : [`Counted on ${counted.join(', ')}.`])];
  if (queries.length === 0) return `${[...head, 'No slow queries.'].join('\n')}\n`;
  const rows = queries.map(({ count, totalMs, examined, used, diskTables, database, query }) => [
    String(count),
    `${(totalMs / 1_000).toFixed(1)} s`,
    `${(totalMs / count).toFixed(0)} ms`,
    (examined / Math.max(1, used)).toFixed(0),
    String(diskTables),
    oneLine(database),
    shortened(oneLine(query)),
  ]);
  const [titles = '', ...lines] = table(columns, rows);
  const pairs = lines.flatMap((line, index) => [line, `  next: ${oneLine(queries[index]?.next ?? '')}`]);
  const how = 'Run the statements with: muster db shell DATABASE. In EXPLAIN, replace each ? by a value.';
  return `${[...head, paint('dim', titles), ...pairs, '', how].join('\n')}\n`;
}

function shortened(query: string): string {
  return cutAfter(query, shownCharacters);
}
