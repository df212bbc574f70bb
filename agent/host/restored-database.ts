import { sqlSocket } from '../../roles/db/service.ts';
import { DatabaseName } from '../../roles/model/app-database.ts';
import { client, largestPacket } from './restored-server.ts';
import { feed, runLong, streamOf } from './streams.ts';

/** What a dump of one database of the restored copy has to consider. */
export interface RestoredDatabase {
  readonly name: string;
  readonly collation: string;
  readonly hasRoutines: boolean;
}

async function linesOf(statement: string, signal: AbortSignal): Promise<readonly string[]> {
  const words = ['--default-character-set=utf8mb4', '--skip-column-names', '--raw', '-e', statement];
  const printed = await runLong(['mariadb', ...client, ...words], { signal });
  return printed.split('\n').filter((line) => line !== '');
}

/** Undefined if the restored copy has no database of this name, or if there is no copy. */
export async function findRestored(name: string, signal: AbortSignal): Promise<RestoredDatabase | undefined> {
  const routines = 'EXISTS (SELECT 1 FROM mysql.proc WHERE db = CAST(SCHEMA_NAME AS BINARY))';
  const asked = `SELECT DEFAULT_COLLATION_NAME, ${routines} FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = '${DatabaseName.parse(name)}'`;
  const [row] = await linesOf(asked, signal).catch(() => []);
  const [collation, hasRoutines] = row?.split('\t') ?? [];
  return collation === undefined ? undefined : { name, collation, hasRoutines: hasRoutines === '1' };
}

/** The views that use a table or a column that is gone. No server can create them again. */
export function brokenViews(database: string, signal: AbortSignal): Promise<readonly string[]> {
  const names = (table: string): string =>
    `SELECT TABLE_NAME FROM information_schema.${table} WHERE TABLE_SCHEMA = '${DatabaseName.parse(database)}'`;
  return linesOf(`${names('VIEWS')} EXCEPT ${names('COLUMNS')}`, signal);
}

/** One database of the restored copy as SQL statements, without its broken views. */
export async function* dumpRestored(database: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const found = await findRestored(database, signal);
  if (found === undefined) throw new Error(`the restored copy has no database ${database}`);
  const whole = [
    '--single-transaction',
    '--routines',
    '--triggers',
    '--events',
    '--dump-history',
    largestPacket,
  ];
  const words = [
    ...whole,
    // A locked table cannot use the sequence that gives its default values.
    '--skip-add-locks',
    ...(await brokenViews(database, signal)).map((view) => `--ignore-table=${database}.${view}`),
  ];
  yield Buffer.from(`ALTER DATABASE COLLATE ${found.collation};\n`);
  yield* streamOf(['mariadb-dump', ...client, ...words, '--databases', '--', database], { signal });
}

/** Runs SQL statements in a database of the live server here, with the account of this database. */
export async function loadStatements(
  { database, password }: { readonly database: string; readonly password: string },
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const account = ['--no-defaults', `--socket=${sqlSocket}`, `--user=${database}`];
  // An error message would contain the whole statement, which can be larger than the memory of the agent.
  const words = [
    ...account,
    '--binary-mode',
    '--local-infile=0',
    '--loose-skip-print-query-on-error',
    largestPacket,
  ];
  await feed(['mariadb', ...words], source, { signal, environment: { MYSQL_PWD: password } });
}
