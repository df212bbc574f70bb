import * as z from 'zod';
import { databaseRevision, hashesOf, type NamedDatabase } from '../model/app-database.ts';
import type { Observed, Question } from '../model/observed.ts';
import type { SqlStep } from '../model/step.ts';
import type { View } from '../model/view.ts';
import { DbSettings, mayHaveRoutines } from './settings.ts';
import { accountConnections } from './sizing.ts';
import { sqlStep } from './sql-step.ts';
import {
  allowRoutines,
  createDatabase,
  dropDatabase,
  grantDatabase,
  limitConnections,
  setPasswords,
} from './statements-databases.ts';

/**
 * The databases, the accounts that sign in over the network, and their rights. The steps are planned from these
 * alone.
 */
const statement = [
  "SELECT 'database' AS kind, SCHEMA_NAME AS name, '' AS detail FROM information_schema.SCHEMATA",
  "UNION ALL SELECT 'account', User, Priv FROM mysql.global_priv WHERE Host = '%'",
  "UNION ALL SELECT 'grant', User, Db FROM mysql.db WHERE Host = '%' AND Create_priv = 'Y'",
  "UNION ALL SELECT 'routines', User, Db FROM mysql.db WHERE Host = '%' AND Create_routine_priv = 'Y'",
].join(' ');

export const databasesQuestion: Question = { kind: 'sql', statement };

const Rows = z.array(
  z.object({
    kind: z.enum(['database', 'account', 'grant', 'routines']),
    name: z.string(),
    detail: z.string(),
  }),
);
type Rows = z.infer<typeof Rows>;

/** The parts of an account that muster compares: the first way to sign in and the alternatives. */
const Password = z.object({ authentication_string: z.string().optional() });
const Account = Password.extend({
  auth_or: z.array(Password).optional(),
  max_user_connections: z.int().optional(),
});

/**
 * Creates on the primary what was decided: each database and its account. The account has no access to other
 * databases. A database without a decision is never dropped. Replicas receive these changes from the primary.
 */
export function databaseSteps(view: View, observed: Observed): SqlStep[] {
  const rows = rowsOf(observed);
  if (rows === undefined) return [];
  const step = sqlStep(view.database?.epoch ?? 0);
  return (view.databases ?? []).flatMap((database) => {
    const statements = statementsFor(view, database, rows);
    if (statements.length === 0) return [];
    const { name } = database;
    return database.dropped === true
      ? [step('database-dropped', `drop the database ${name}`, statements, 'an operator dropped it')]
      : [
          step(
            'database-set-up',
            `set up the database ${name}`,
            statements,
            'it or its account was incomplete',
          ),
        ];
  });
}

/** The databases that are here as decided, for `facts.applied`. Empty on a server that accepts no writes. */
export function databasesInForce(view: View, observed: Observed): readonly string[] {
  const rows = rowsOf(observed);
  if (rows === undefined || view.database?.primary !== view.self) return [];
  const done = (view.databases ?? []).filter((database) => statementsFor(view, database, rows).length === 0);
  return done.map(databaseRevision);
}

function statementsFor(view: View, database: NamedDatabase, rows: Rows): readonly string[] {
  const { name } = database;
  const found = (kind: Rows[number]['kind'], detail?: string): Rows[number] | undefined =>
    rows.find((row) => row.kind === kind && row.name === name && (detail ?? row.detail) === row.detail);
  const [schema, account] = [found('database'), found('account')];
  if (database.dropped === true) {
    return schema === undefined && account === undefined ? [] : dropDatabase(name);
  }
  const hashes = hashesOf(database);
  const present = account === undefined ? undefined : Account.safeParse(JSON.parse(account.detail)).data;
  const connections = accountConnections(view, DbSettings.parse(view.settings['db'] ?? {}));
  const isGranted = found('grant', name) !== undefined;
  // The grant of all rights includes this one.
  const hasRoutines = !isGranted || found('routines', name) !== undefined;
  const routines = mayHaveRoutines(view, name);
  return [
    ...(schema === undefined ? [createDatabase(name)] : []),
    ...(hashesIn(present).join() === hashes.join() ? [] : setPasswords(name, hashes)),
    ...(isGranted ? [] : [grantDatabase(name)]),
    ...(hasRoutines === routines ? [] : [allowRoutines(name, routines)]),
    ...(present?.max_user_connections === connections ? [] : [limitConnections(name, connections)]),
  ];
}

function hashesIn(account: z.infer<typeof Account> | undefined): readonly string[] {
  const ways = account === undefined ? [] : [account, ...(account.auth_or ?? [])];
  return ways.flatMap(({ authentication_string: hash }) => (hash === undefined ? [] : [hash]));
}

function rowsOf({ answers }: Observed): Rows | undefined {
  const answer = answers['databases'];
  return answer?.ok === true ? Rows.parse(JSON.parse(answer.text)) : undefined;
}
