import { describe, expect, it } from 'vitest';
import { databaseRisks } from '../../../../../agent/api/risks/database.ts';
import { type DatabaseDecision, timeZoneMark } from '../../../../../roles/model/database.ts';
import { diskDetails } from '../../../../../roles/model/disk-report.ts';
import type { Details } from '../../../../../roles/model/facts.ts';
import { debian, type NodeSketch, recordOf, viewOf } from '../../../../support/sketches.ts';

/** The first node is the primary. `ackers`: the ordinals of the replicas that acknowledge writes. */
function risksOf(ackers: readonly number[] | undefined, ...sketches: readonly NodeSketch[]): string[] {
  return risksWhen(true, ackers, ...sketches);
}

function risksWhen(
  writable: boolean,
  ackers: readonly number[] | undefined,
  ...sketches: readonly NodeSketch[]
): string[] {
  const database: DatabaseDecision = { primary: recordOf(1).id, since: '2026-01-01T00:00:00.000Z' };
  const acking = { ackers: (ackers ?? []).map((ordinal) => recordOf(ordinal).id) };
  const view = { ...viewOf(...sketches), database: { ...database, ...acking, epoch: 1 } };
  return databaseRisks(view, writable).map(({ code, next }) => `${code}: ${next}`);
}

const db = (ordinal: number, verdict: NonNullable<NodeSketch['verdict']> = 'alive'): NodeSketch => {
  return { ordinal, verdict, roles: ['db'] };
};
const says = (ordinal: number, details: Details): NodeSketch => ({
  ...db(ordinal),
  details: { db: details },
});
const fullDisk = diskDetails({ db: { on: '/', state: 'full', freeMiB: 0, sizeMiB: 9 } });
const web = (ordinal: number): NodeSketch => ({ ordinal, roles: ['web'] });

describe('the risks for the databases', () => {
  it.each([
    {
      what: 'the primary is cut off',
      is: risksWhen(false, [2], says(1, { fence: 'killed' }), db(2, 'unreachable')),
      risks: ['primary-fenced: start the silent machines, or repair the network to them'],
    },
    { what: 'the only node', is: risksOf([], db(1)), risks: [] },
    {
      what: 'one database server in a cluster of two nodes',
      is: risksOf([], db(1), web(2)),
      risks: ['one-database: muster role set NODE db'],
    },
    {
      what: 'the other database server has left',
      is: risksOf([2], db(1), db(2, 'left'), web(3)),
      risks: ['one-database: muster role set NODE db'],
    },
    {
      what: 'no other node can follow the primary',
      is: risksOf([], { ...db(1), ...debian(13) }, { ...web(2), ...debian(12) }),
      risks: ['one-database: join a machine with Debian 13 or later'],
    },
    {
      what: 'the primary is lost, and no replica acknowledged: the one that all others can follow is named',
      is: risksOf([], db(1, 'dead'), { ...db(2), ...debian(13) }, { ...db(3), ...debian(12) }),
      risks: ['primary-lost: muster db promote b3 --dry-run, or switch b1 on'],
    },
    { what: 'no replica acknowledges', is: risksOf([], db(1), db(2)), risks: ['no-acker: muster db status'] },
    {
      what: 'a node had writes of its own',
      is: risksOf([2], db(1), says(2, { saved: '3-transactions-from-0-2-9.sql' })),
      risks: [
        'own-writes-saved: on b2: less /var/lib/muster/saved-writes/3-transactions-from-0-2-9.sql; if you do not need them: rm /var/lib/muster/saved-writes/3-transactions-from-0-2-9.sql',
      ],
    },
    {
      what: 'a replica with writes of its own is being copied again',
      is: risksOf([2], says(1, { serves: 'primary' }), says(2, { serves: 'diverged', heals: 'yes' })),
      risks: [],
    },
    { what: 'a replica acknowledges', is: risksOf([2], db(1), db(2)), risks: [] },
    { what: 'the primary is suspect', is: risksOf([2], db(1, 'suspect'), db(2)), risks: [] },
    { what: 'the agent of the primary is silent', is: risksOf([2], db(1, 'unmanaged'), db(2)), risks: [] },
    {
      what: 'the primary is lost: a replica that acknowledged is named',
      is: risksOf([3], db(1, 'dead'), db(2), db(3)),
      risks: ['primary-lost: muster db promote b3 --dry-run, or switch b1 on'],
    },
    {
      what: 'the primary and the replica that acknowledged are lost',
      is: risksOf([3], db(1, 'unreachable'), db(2), db(3, 'unreachable')),
      risks: ['primary-lost: muster db promote b2 --dry-run, or switch b1 on'],
    },
    {
      what: 'the primary has lost writes: the replica that has them is named',
      is: risksOf(
        [2],
        says(1, { serves: 'outdated' }),
        says(2, { stopped: '0-1-8' }),
        says(3, { stopped: '0-1-9' }),
      ),
      risks: ['primary-outdated: muster db promote b3 --dry-run'],
    },
    {
      what: 'a former primary and its replica have other writes than the primary: both answers are named',
      is: risksOf(
        [4],
        says(1, { serves: 'primary', lacks: '0-3-9' }),
        says(2, { serves: 'nothing', stopped: '0-3-9' }),
        says(3, { serves: 'diverged' }),
        db(4),
      ),
      risks: [
        'databases-diverged: that of b3: muster db promote b3 --dry-run; that of b1: muster docs operations, section "A database that has diverged"',
      ],
    },
    {
      what: 'the disk of the primary is full: the commands that move the writes are named',
      is: risksOf([3], { ...db(1), details: { node: fullDisk } }, db(2), db(3)),
      risks: ['primary-stuck: muster db switchover b3; if that fails: muster db promote b3 --dry-run'],
    },
    {
      what: 'the primary is lost, and there is no replica',
      is: risksOf([], db(1, 'dead'), web(2)),
      risks: ['primary-lost: switch b1 on'],
    },
    {
      what: 'the primary is lost and decisions cannot be changed: no replica can be promoted',
      is: risksWhen(false, [2], db(1, 'dead'), db(2)),
      risks: ['primary-lost: switch b1 on'],
    },
  ])('$what', ({ is, risks }) => expect(is).toEqual(risks));

  it('name a time zone other than UTC until the operator has chosen one', () => {
    const node = { [timeZoneMark.name]: timeZoneMark.value };
    const zones = (setting: object, ...marks: readonly Details[]): readonly string[] => {
      const view = viewOf(
        ...marks.map((mark, at) => {
          return { ordinal: at + 1, roles: ['db' as const], details: { db: { zone: 'CET' }, node: mark } };
        }),
      );
      return databaseRisks({ ...view, settings: { db: setting } }, true).map(({ code }) => code);
    };
    expect(zones({}, node, node)).toEqual(['database-time-zone']);
    expect(zones({ timeZone: 'machine' }, node, node)).toEqual([]);
    expect(zones({}, node, {}), 'with a node that refuses the setting').toEqual([]);
  });

  it('are empty before a primary is chosen', () => {
    expect(databaseRisks(viewOf(db(1), db(2)), true)).toEqual([]);
  });
});

it.each([
  { acker: db(2, 'unreachable'), codes: ['writes-wait'] },
  { acker: db(2), codes: [] },
])('with db.durability strict, an acker that is $acker.verdict is reported as $codes', ({ acker, codes }) => {
  const database = {
    primary: recordOf(1).id,
    since: '2026-01-01T00:00:00.000Z',
    ackers: [recordOf(2).id],
    epoch: 1,
  };
  const view = { ...viewOf(db(1), acker), database, settings: { db: { durability: 'strict' } } };
  expect(databaseRisks(view, true).map(({ code }) => code)).toEqual(codes);
});
