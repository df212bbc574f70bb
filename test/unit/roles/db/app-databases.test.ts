import { describe, expect, it } from 'vitest';
import { databaseSteps, databasesInForce } from '../../../../roles/db/app-databases.ts';
import { databaseRevision, type NamedDatabase } from '../../../../roles/model/app-database.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { View } from '../../../../roles/model/view.ts';
import { viewOf } from '../../../support/sketches.ts';

const hash = (digit: string): string => `*${digit.repeat(40)}`;
const shop: NamedDatabase = { name: 'shop', createdAt: '2026-01-01T12:00:00.000Z', passwordHash: hash('A') };
const rotated: NamedDatabase = {
  ...shop,
  passwordHash: hash('B'),
  former: { passwordHash: hash('A'), until: shop.createdAt },
};

function primaryWith(...databases: readonly NamedDatabase[]): View {
  const view = viewOf({ ordinal: 1, roles: ['db'] });
  return { ...view, databases, database: { primary: view.self, since: shop.createdAt, epoch: 3 } };
}

type Row = readonly [kind: string, name: string, detail?: string];

function server(...rows: readonly Row[]): Observed {
  const text = JSON.stringify(rows.map(([kind, name, detail = '']) => ({ kind, name, detail })));
  return { ...nothingObserved, answers: { databases: { ok: true, status: 200, text } } };
}

const account = (...hashes: readonly string[]): Row => {
  const [first, ...others] = hashes.map((one) => ({
    plugin: 'mysql_native_password',
    authentication_string: one,
  }));
  const more = others.length === 0 ? {} : { auth_or: [{}, ...others] };
  return ['account', 'shop', JSON.stringify({ access: 0, max_user_connections: 200, ...first, ...more })];
};
const complete = [['database', 'shop'], account(hash('A')), ['grant', 'shop', 'shop']] as const;

const routines = ['routines', 'shop', 'shop'] as const;
const revoke = "REVOKE CREATE ROUTINE ON `shop`.* FROM 'shop'@'%'";
const identified = `IDENTIFIED VIA mysql_native_password USING '${hash('A')}'`;
const both = `IDENTIFIED VIA mysql_native_password USING '${hash('B')}' OR mysql_native_password USING '${hash('A')}'`;

describe('the databases of applications', () => {
  it.each([
    {
      what: 'are created with an account that has access only to them',
      wanted: shop,
      rows: [['database', 'mysql']],
      statements: [
        'CREATE DATABASE IF NOT EXISTS `shop` CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci',
        `CREATE USER IF NOT EXISTS 'shop'@'%' ${identified}`,
        `ALTER USER 'shop'@'%' ${identified}`,
        "GRANT ALL PRIVILEGES ON `shop`.* TO 'shop'@'%'",
        revoke,
        "ALTER USER 'shop'@'%' WITH MAX_USER_CONNECTIONS 200",
      ],
    },
    { what: 'are not changed if they are complete', wanted: shop, rows: complete, statements: [] },
    {
      what: 'accept both passwords while the password is changed',
      wanted: rotated,
      rows: complete,
      statements: [`CREATE USER IF NOT EXISTS 'shop'@'%' ${both}`, `ALTER USER 'shop'@'%' ${both}`],
    },
    {
      what: 'accept only the new password afterwards',
      wanted: shop,
      rows: [complete[0], account(hash('A'), hash('B')), complete[2]],
      statements: [
        `CREATE USER IF NOT EXISTS 'shop'@'%' ${identified}`,
        `ALTER USER 'shop'@'%' ${identified}`,
      ],
    },
    {
      what: 'get a missing right again',
      wanted: shop,
      rows: complete.slice(0, 2),
      statements: ["GRANT ALL PRIVILEGES ON `shop`.* TO 'shop'@'%'", revoke],
    },
    {
      what: 'lose the right to create routines',
      wanted: shop,
      rows: [...complete, routines],
      statements: [revoke],
    },
    {
      what: 'are dropped if the operator decided it',
      wanted: { ...shop, dropped: true as const },
      rows: complete,
      statements: ["DROP USER IF EXISTS 'shop'@'%'", 'DROP DATABASE IF EXISTS `shop`'],
    },
    { what: 'are dropped only once', wanted: { ...shop, dropped: true as const }, rows: [], statements: [] },
  ] as const)('$what', ({ wanted, rows, statements }) => {
    const view = primaryWith(wanted);
    const steps = databaseSteps(view, server(...rows));
    expect(steps.flatMap((step) => step.statements)).toEqual(statements);
    const inForce = databasesInForce(view, server(...rows));
    expect(inForce).toEqual(statements.length === 0 ? [databaseRevision(wanted)] : []);
  });

  it('may create routines if the operator trusts them', () => {
    const view = { ...primaryWith(shop), settings: { db: { routines: ['shop'] } } };
    expect(databaseSteps(view, server(...complete))).toMatchObject([
      { statements: ["GRANT CREATE ROUTINE ON `shop`.* TO 'shop'@'%'"] },
    ]);
    expect(databaseSteps(view, server(...complete, routines))).toEqual([]);
  });

  it('are never dropped without a decision', () => {
    expect(databaseSteps(primaryWith(), server(...complete, ['database', 'old']))).toEqual([]);
  });

  it('are reported as applied only by the primary, and only if its state is known', () => {
    const view = primaryWith(shop);
    expect(databasesInForce({ ...view, self: 'nbbbbbbbbbbbb' }, server(...complete))).toEqual([]);
    expect(databasesInForce(view, nothingObserved)).toEqual([]);
    expect(databaseSteps(view, nothingObserved)).toEqual([]);
  });

  it('do not show their password in events', () => {
    const [step] = databaseSteps(primaryWith(shop), server());
    expect(`${step?.what} ${step?.why}`).not.toContain(hash('A'));
  });
});
