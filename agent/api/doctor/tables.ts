import * as z from 'zod';
import type { Finding } from '../../../coordinator/protocol/cluster.ts';
import type { Questions } from '../../../roles/model/ports.ts';
import { selfOf, type View } from '../../../roles/model/view.ts';
import { fine } from './finding.ts';

export interface TablesParts {
  readonly questions: Questions;
  /** Undefined until the first decisions are known. */
  readonly view: () => View | undefined;
}

/** InnoDB stores the names like file names. */
const decoded = (part: string): string =>
  `CONVERT(CONVERT(BINARY SUBSTRING_INDEX(${part}) USING filename) USING utf8mb4)`;

/**
 * InnoDB makes an index with this name for a table that has neither a primary key nor another unique key without NULL.
 * Each partition of a table has a line of its own.
 */
const keyless = [
  `SELECT DISTINCT CONCAT('\`', ${decoded("t.NAME, '/', 1")}, '\`.\`',`,
  `${decoded("SUBSTRING_INDEX(t.NAME, '/', -1), '#P#', 1")}, '\`') AS name`,
  'FROM information_schema.INNODB_SYS_INDEXES i JOIN information_schema.INNODB_SYS_TABLES t USING (TABLE_ID)',
  "WHERE i.NAME = 'GEN_CLUST_INDEX' AND t.NAME LIKE '%/%' AND t.NAME NOT LIKE '%/#%'",
  "AND t.NAME NOT LIKE 'mysql/%' ORDER BY name",
].join(' ');

const myisam = [
  "SELECT CONCAT('`', TABLE_SCHEMA, '`.`', TABLE_NAME, '`') AS name FROM information_schema.TABLES",
  "WHERE ENGINE = 'MyISAM' AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema') ORDER BY name",
].join(' ');

const Names = z.array(z.object({ name: z.string() }));

/** The quoted names of the tables that need a change. A list is undefined if no database server answers on this node. */
export interface RiskyTables {
  /** The tables without a primary key. */
  readonly keylessTables: readonly string[] | undefined;
  readonly myisamTables: readonly string[] | undefined;
}

/** Asks the database server of this node. */
export async function riskyTables({ questions, view }: TablesParts): Promise<RiskyTables> {
  const now = view();
  const namesFrom = async (statement: string): Promise<readonly string[] | undefined> => {
    if (now === undefined || !selfOf(now).roles.includes('db')) return undefined;
    const answer = await questions.ask({ kind: 'sql', statement });
    return answer.ok ? Names.parse(JSON.parse(answer.text)).map(({ name }) => name) : undefined;
  };
  return { keylessTables: await namesFrom(keyless), myisamTables: await namesFrom(myisam) };
}

/** Replicas read the whole table for each row that changes. Meanwhile, they cannot take over. */
export function primaryKeys(tables: readonly string[] | undefined): Finding[] {
  if (tables === undefined) return [];
  const id = 'primary-keys';
  if (tables.length === 0) return [fine(id, 'all tables have a primary key')];
  return [
    {
      id,
      level: 'warning',
      evidence: `tables without a primary key: ${listOf(tables)}; replicas apply changes to them very slowly, which can block a switchover`,
      next: `ALTER TABLE ${exampleOf(tables)} ADD PRIMARY KEY (COLUMN); if no column is unique: muster docs operations, section "Tables without a primary key"`,
    },
  ];
}

/** MyISAM confirms a write before it is on disk, and has no log from which it could recover. */
export function tableEngines(tables: readonly string[] | undefined): Finding[] {
  if (tables === undefined) return [];
  const id = 'table-engines';
  if (tables.length === 0) return [fine(id, 'no table uses MyISAM')];
  return [
    {
      id,
      level: 'warning',
      evidence: `tables that use MyISAM: ${listOf(tables)}; a power loss can damage them, and delete confirmed writes`,
      next: `in muster db shell on the primary: ALTER TABLE ${exampleOf(tables)} ENGINE = InnoDB`,
    },
  ];
}

const mostNamed = 5;

function listOf(tables: readonly string[]): string {
  const more = tables.length - mostNamed;
  return `${tables.slice(0, mostNamed).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** An application chooses the names, and the operator pastes the statement into a client that can run commands. */
function exampleOf(tables: readonly string[]): string {
  return tables.find((name) => /^`[\w-]+`\.`[\w$-]+`$/.test(name)) ?? 'DATABASE.TABLE';
}
