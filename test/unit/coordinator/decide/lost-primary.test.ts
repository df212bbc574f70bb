import { expect, it } from 'vitest';
import { databaseChanges } from '../../../../coordinator/decide/database-ackers.ts';
import {
  isLostToAckers,
  replaceLostPrimary,
  whyNoSuccessor,
} from '../../../../coordinator/decide/lost-primary.ts';
import { encode } from '../../../../coordinator/store/codec.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import { type DatabaseDecision, failoverMark } from '../../../../roles/model/database.ts';
import { type DiskState, diskDetails } from '../../../../roles/model/disk-report.ts';
import type { Details } from '../../../../roles/model/facts.ts';
import type { Verdict, View } from '../../../../roles/model/view.ts';
import { recordOf, viewOf } from '../../../support/sketches.ts';

const [first, second, third] = [recordOf(1).id, recordOf(2).id, recordOf(3).id];
const epoch = 7;
const decided: DatabaseDecision = {
  primary: first,
  since: '2026-01-01T00:00:00.000Z',
  ackers: [second, third],
};

interface Sketch {
  readonly verdict?: Verdict;
  readonly says?: Details;
  readonly disk?: DiskState;
  readonly old?: true;
}

const primary: Sketch = { says: { serves: 'primary', safe: String(epoch) } };
const acker: Sketch = { says: { serves: 'nothing', acks: 'yes' } };

function seen(...sketches: readonly Sketch[]): View {
  const mark = { [failoverMark.name]: failoverMark.value };
  return viewOf(
    ...sketches.map(({ says = {}, disk = 'ok', old, verdict = 'alive' }, at) => {
      const report = diskDetails({ db: { on: '/', state: disk, freeMiB: 0, sizeMiB: 9 } });
      const node = { ...report, ...(old === true ? {} : mark) };
      return { ordinal: at + 1, roles: ['db' as const], verdict, details: { db: says, node } };
    }),
  );
}

const gone = { ...primary, verdict: 'unreachable' } as const;

it.each<{
  when: string;
  nodes: readonly Sketch[];
  decision?: Partial<DatabaseDecision>;
  fails?: true;
  moves: boolean;
}>([
  { when: 'the primary works', nodes: [primary, acker, acker], moves: false },
  { when: 'the server of the primary fails', nodes: [primary, acker, acker], fails: true, moves: true },
  { when: 'the primary is unreachable', nodes: [gone, acker, acker], moves: true },
  { when: 'the primary is dead', nodes: [{ ...gone, verdict: 'dead' }, acker, acker], moves: true },
  {
    when: 'only the agent of the primary is silent',
    nodes: [{ ...primary, verdict: 'unmanaged' }, acker, acker],
    moves: false,
  },
  {
    when: 'the disk of the primary is frozen',
    nodes: [{ ...primary, disk: 'silent' }, acker, acker],
    moves: true,
  },
  {
    when: 'an acker is silent',
    nodes: [gone, acker, { ...acker, verdict: 'unreachable' }],
    moves: false,
  },
  {
    when: 'the server of an acker has restarted',
    nodes: [gone, acker, { says: { serves: 'nothing', acks: 'no' } }],
    moves: false,
  },
  {
    when: 'the primary had not carried out the latest decision about its ackers',
    nodes: [{ ...gone, says: { serves: 'primary', safe: '6' } }, acker, acker],
    moves: false,
  },
  {
    when: 'the decision itself says that its ackers have all confirmed writes',
    nodes: [{ ...gone, says: {} }, acker, acker],
    decision: { safe: true },
    moves: true,
  },
  { when: 'there is no acker', nodes: [gone, acker, acker], decision: { ackers: [] }, moves: false },
  {
    when: 'a replica that does not acknowledge is silent',
    nodes: [gone, acker, { verdict: 'dead' }],
    decision: { ackers: [second] },
    moves: true,
  },
  { when: 'a node has an older version', nodes: [gone, acker, { ...acker, old: true }], moves: false },
  {
    when: 'an operator already moves it',
    nodes: [gone, acker, acker],
    decision: { move: { to: third, lost: true } },
    moves: false,
  },
])('a lost primary is replaced or not when $when: $moves', ({ nodes, decision, fails = false, moves }) => {
  const view = seen(...nodes);
  const value = JSON.stringify({ ...decided, ...decision });
  const entries = { [keyOf('database')]: { value, modRevision: epoch } };
  const changes = replaceLostPrimary(view, { revision: epoch, entries }, fails);
  const move = { to: second, lost: true, automatic: true } as const;
  const put = encode({ database: { ...decided, ...decision, move } });
  expect(changes.map(({ id, transaction }) => [id, transaction.put])).toEqual(
    moves ? [['database.move-started', put]] : [],
  );
});

it.each<{ when: string; says: Details; decision?: Partial<DatabaseDecision>; records: boolean }>([
  { when: 'it is about the present decision', says: { safe: String(epoch) }, records: true },
  { when: 'it is about an earlier decision', says: { safe: '6' }, records: false },
  { when: 'there is none', says: {}, records: false },
  { when: 'it is already recorded', says: { safe: String(epoch) }, decision: { safe: true }, records: false },
])('the report that the ackers have all writes is recorded when $when: $records', (row) => {
  const view = seen({ says: { serves: 'primary', ...row.says } }, acker, acker);
  const value = JSON.stringify({ ...decided, ...row.decision });
  const entries = { [keyOf('database')]: { value, modRevision: epoch } };
  const changes = databaseChanges(view, { revision: epoch, entries }, new Date('2026-01-02T00:00:00.000Z'));
  const put = encode({ database: { ...decided, safe: true } });
  expect(changes.map(({ transaction }) => transaction.put)).toEqual(row.records ? [put] : []);
});

it('the reason names the acker that does not answer', () => {
  const view = seen(gone, acker, { ...acker, verdict: 'dead' });
  expect(whyNoSuccessor({ ...view, database: { ...decided, epoch } })).toMatch(/^b3 may have later writes/);
});

it.each<{ when: string; primary: Details; ackers: readonly Details[]; is: boolean }>([
  { when: 'both have stopped', primary: {}, ackers: [{ stopped: '0-1-8' }, { stopped: '0-1-9' }], is: true },
  { when: 'one still receives', primary: {}, ackers: [{ stopped: '0-1-9' }, {}], is: false },
  { when: 'it has answered one', primary: { holds: '0-1-9' }, ackers: [{ stopped: '0-1-9' }], is: false },
  { when: 'there are none', primary: {}, ackers: [], is: false },
])('a primary is lost to its ackers when $when: $is', ({ primary, ackers, is }) => {
  const said = [primary, ...ackers.map((one) => ({ acks: 'yes', ...one }))];
  const view = viewOf(...said.map((db, at) => ({ ordinal: at + 1, details: { db } })));
  const ids = view.nodes.slice(1).map(({ record }) => record.id);
  const database = { primary: view.self, since: '2026-01-01T00:00:00.000Z', epoch: 1, ackers: ids };
  expect(isLostToAckers({ ...view, database })).toBe(is);
});
