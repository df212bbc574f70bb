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
const statement = [
  `SELECT DISTINCT CONCAT('\`', ${decoded("t.NAME, '/', 1")}, '\`.\`',`,
  `${decoded("SUBSTRING_INDEX(t.NAME, '/', -1), '#P#', 1")}, '\`') AS name`,
  'FROM information_schema.INNODB_SYS_INDEXES i JOIN information_schema.INNODB_SYS_TABLES t USING (TABLE_ID)',
  "WHERE i.NAME = 'GEN_CLUST_INDEX' AND t.NAME LIKE '%/%' AND t.NAME NOT LIKE '%/#%'",
  "AND t.NAME NOT LIKE 'mysql/%' ORDER BY name",
].join(' ');

const Names = z.array(z.object({ name: z.string() }));

/** The quoted names of the tables without a primary key. Undefined if no database server answers on this node. */
export async function keylessTables({
  questions,
  view,
}: TablesParts): Promise<readonly string[] | undefined> {
  const now = view();
  if (now === undefined || !selfOf(now).roles.includes('db')) return undefined;
  const answer = await questions.ask({ kind: 'sql', statement });
  return answer.ok ? Names.parse(JSON.parse(answer.text)).map(({ name }) => name) : undefined;
}

const mostNamed = 5;

/** Replicas read the whole table for each row that changes. Meanwhile, they cannot take over. */
export function primaryKeys(tables: readonly string[] | undefined): Finding[] {
  if (tables === undefined) return [];
  const id = 'primary-keys';
  if (tables.length === 0) return [fine(id, 'all tables have a primary key')];
  // An application chooses the names, and the operator pastes the statement into a client that can run commands.
  const first = tables.find((name) => /^`[\w-]+`\.`[\w$-]+`$/.test(name)) ?? 'DATABASE.TABLE';
  const more = tables.length - mostNamed;
  const named = `${tables.slice(0, mostNamed).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  return [
    {
      id,
      level: 'warning',
      evidence: `tables without a primary key: ${named}; replicas apply changes to them very slowly, which can block a switchover`,
      next: `ALTER TABLE ${first} ADD PRIMARY KEY (COLUMN); if no column is unique: muster docs operations, section "Tables without a primary key"`,
    },
  ];
}
