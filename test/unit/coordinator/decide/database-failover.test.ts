import { describe, expect, it } from 'vitest';
import { beginMove, completeMove } from '../../../../coordinator/decide/database-failover.ts';
import { decode } from '../../../../coordinator/store/codec.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import { timelineOf } from '../../../../roles/db/timeline.ts';
import type { DatabaseDecision } from '../../../../roles/model/database.ts';
import { asMusterError } from '../../../../roles/model/errors.ts';
import type { View } from '../../../../roles/model/view.ts';
import { debian, type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

/** A db node. The first one is the primary. `late`: it does not keep up. */
function db(ordinal: number, version: 12 | 13, late = false): NodeSketch {
  const details = { db: { serves: ordinal === 1 ? 'primary' : 'replica', lag: late ? 'behind' : 'ok' } };
  return { ordinal, roles: ['db'], details, ...debian(version) };
}

/** The new primary of a switchover, or the next command of the refusal. */
function switchover(nodes: readonly NodeSketch[], ackers: readonly number[], node?: string): string {
  const decision = {
    primary: recordOf(1).id,
    since: '2026-01-01T00:00:00.000Z',
    ackers: ackers.map((ordinal) => recordOf(ordinal).id),
  };
  const key = keyOf('database');
  const snapshot = { revision: 1, entries: { [key]: { value: JSON.stringify(decision), modRevision: 1 } } };
  const view = { ...viewOf(...nodes), database: { ...decision, epoch: 1 } };
  try {
    const { transaction } = beginMove(view, snapshot, { node, lost: false });
    const { move } = JSON.parse(transaction.put?.[key] ?? '{}') as { readonly move: { readonly to: string } };
    return view.nodes.find(({ record }) => record.id === move.to)?.record.name ?? '';
  } catch (error) {
    return asMusterError(error).next;
  }
}

describe('a switchover with several releases of Debian', () => {
  it.each<{
    what: string;
    nodes: readonly NodeSketch[];
    ackers: readonly number[];
    node?: string;
    to: string;
  }>([
    {
      what: 'prefers the replica that acknowledges',
      nodes: [db(1, 12), db(2, 12), db(3, 12)],
      ackers: [3],
      to: 'b3',
    },
    {
      what: 'prefers the replica that all others can follow',
      nodes: [db(1, 12), db(2, 13), db(3, 12)],
      ackers: [2],
      to: 'b3',
    },
    {
      what: 'does not count the former primary',
      nodes: [db(1, 12), db(2, 13)],
      ackers: [2],
      to: 'b2',
    },
    {
      what: 'to a later release is refused while an older replica exists',
      nodes: [db(1, 12), db(2, 13), db(3, 12)],
      ackers: [3],
      node: 'b2',
      to: 'muster db switchover b3; or, if b3 needs no copy of the databases: muster role forbid b3 db',
    },
    {
      what: 'is refused while the only older replica is late',
      nodes: [db(1, 12), db(2, 13), db(3, 12, true)],
      ackers: [2],
      to: 'muster db switchover b3; or, if b3 needs no copy of the databases: muster role forbid b3 db',
    },
  ])('$what', ({ nodes, ackers, node, to }) => expect(switchover(nodes, ackers, node)).toBe(to));
});

describe('a promotion while the primary works', () => {
  const decision = { primary: recordOf(1).id, since: '2026-01-01T00:00:00.000Z', ackers: [recordOf(3).id] };
  const key = keyOf('database');
  const snapshot = { revision: 1, entries: { [key]: { value: JSON.stringify(decision), modRevision: 1 } } };
  const viewWith = (serves: string): View => {
    const former: NodeSketch = { ordinal: 2, roles: ['db'], details: { db: { serves } } };
    return { ...viewOf(db(1, 12), former, db(3, 12)), database: { ...decision, epoch: 1 } };
  };
  const promote = (view: View): string =>
    beginMove(view, snapshot, { node: 'b2', lost: true }).sentences.join('; ');

  it('is refused for a replica', () => {
    expect(() => promote(viewWith('replica'))).toThrow(expect.objectContaining({ code: 'not-allowed' }));
  });

  it('chooses the other version of the data, which no present replica has', () => {
    const view = viewWith('diverged');
    expect(promote(view)).toBe('b2 will replace b1 as database primary');
    const move = { ...decision, move: { to: recordOf(2).id, at: '0-2-9', lost: true } };
    const moving = { revision: 2, entries: { [key]: { value: JSON.stringify(move), modRevision: 2 } } };
    const { transaction } = completeMove(view, moving, { now: new Date(0), at: '0-2-9' });
    expect(JSON.parse(transaction.put?.[key] ?? '')).toMatchObject({ primary: recordOf(2).id, ackers: [] });
  });
});

describe('a completed move', () => {
  it.each<{ when: string; ackers: readonly number[]; lost?: true; former?: 'dead'; safe: boolean }>([
    { when: 'an acker takes over', ackers: [2, 3], safe: true },
    { when: 'another replica takes over', ackers: [3], safe: true },
    { when: 'a third acker has no place', ackers: [3, 4], safe: false },
    { when: 'the former primary is lost', ackers: [2, 3], lost: true, safe: false },
    { when: 'the former primary died after it was closed', ackers: [2, 3], former: 'dead', safe: false },
  ])('$when: its ackers have all confirmed writes: $safe', ({ ackers, lost, former, safe }) => {
    const move = { to: recordOf(2).id, at: '0-1-9', ...(lost === true ? { lost } : {}) };
    const since = '2026-01-01T00:00:00.000Z';
    const ids = ackers.map((ordinal) => recordOf(ordinal).id);
    const decision = { primary: recordOf(1).id, since, ackers: ids, safe: true, move };
    const key = keyOf('database');
    const entries = { [key]: { value: JSON.stringify(decision), modRevision: 1 } };
    const first = { ...db(1, 12), verdict: former ?? ('alive' as const) };
    const view = viewOf(first, db(2, 12), db(3, 12), db(4, 12));
    const { transaction } = completeMove(view, { revision: 1, entries }, { now: new Date(0), at: move.at });
    const moved = JSON.parse(transaction.put?.[key] ?? '') as { readonly safe?: true };
    expect(moved.safe === true).toBe(safe);
  });
});

it.each([
  { durability: 'available', ackers: [] },
  { durability: 'strict', ackers: [recordOf(1).id] },
])('the only replica replaces a lost primary, with db.durability $durability', ({ durability, ackers }) => {
  const move = { to: recordOf(2).id, at: '0-1-9', lost: true };
  const decision = { primary: recordOf(1).id, since: '2026-01-01T00:00:00.000Z', ackers: [move.to], move };
  const key = keyOf('database');
  const entries = { [key]: { value: JSON.stringify(decision), modRevision: 1 } };
  const view = { ...viewOf(db(1, 12), db(2, 12)), settings: { db: { durability } } };
  const { transaction } = completeMove(view, { revision: 1, entries }, { now: new Date(0), at: move.at });
  expect(JSON.parse(transaction.put?.[key] ?? '')).toMatchObject({ ackers });
});

describe('the timeline of the data', () => {
  const since = '2026-01-01T00:00:00.000Z';
  it.each<{ when: string; move: Partial<NonNullable<DatabaseDecision['move']>>; timeline: string }>([
    { when: 'the former primary was closed', move: {}, timeline: `1/${since}` },
    { when: 'muster replaced a lost primary', move: { lost: true, automatic: true }, timeline: `1/${since}` },
    { when: 'an operator promoted a replica', move: { lost: true }, timeline: '1/1970-01-01T00:00:00.000Z' },
  ])('when $when: $timeline', ({ move, timeline }) => {
    const decision = { primary: recordOf(1).id, since, move: { to: recordOf(2).id, at: '0-1-9', ...move } };
    const entries = { [keyOf('database')]: { value: JSON.stringify(decision), modRevision: 1 } };
    const view = { ...viewOf(db(1, 12), db(2, 12)), database: { ...decision, epoch: 1 } };
    const { transaction } = completeMove(view, { revision: 1, entries }, { now: new Date(0), at: '0-1-9' });
    const stored = Object.entries(transaction.put ?? {}).map(
      ([key, value]) => [key, { value, modRevision: 2 }] as const,
    );
    const decided = decode({ revision: 2, entries: Object.fromEntries(stored) });
    const continued = decided.timeline === undefined ? {} : { timeline: decided.timeline };
    expect(timelineOf({ cluster: view.cluster, ...continued }, decided.database ?? decision)).toBe(timeline);
  });
});
