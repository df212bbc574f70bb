import { describe, expect, it } from 'vitest';
import { filesOf } from '../../../../roles/db/files.ts';
import { db } from '../../../../roles/db/index.ts';
import { latestReplica } from '../../../../roles/db/missing-writes.ts';
import { mariadb } from '../../../../roles/db/service.ts';
import { DbSettings } from '../../../../roles/db/settings.ts';
import { bufferPoolMiB } from '../../../../roles/db/sizing.ts';
import type { DatabaseDecision } from '../../../../roles/model/database.ts';
import { serviceFingerprint } from '../../../../roles/model/ensure.ts';
import type { Details, Health } from '../../../../roles/model/facts.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { selfOf, type View } from '../../../../roles/model/view.ts';
import { inertServer, observedOf, type SketchedServer } from '../../../support/sketched-database.ts';
import { type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

const settings = DbSettings.parse({});
const [first, second, third] = [recordOf(1).id, recordOf(2).id, recordOf(3).id];
const since = '2026-01-01T00:00:00.000Z';
/** A `server_id` of b1 and one of b2, as they get it when they are opened. */
const [ofFirst, ofSecond] = [1 + 4096 * 500, 2 + 4096 * 600];

/** The view of b1, with the details that the other nodes report. */
function viewWith(decision: Partial<DatabaseDecision>, ...others: readonly Details[]): View {
  const sketches = others.map(
    (says, at): NodeSketch => ({ ordinal: at + 2, roles: ['db'], details: { db: says } }),
  );
  const view = viewOf({ ordinal: 1, roles: ['db'] }, ...sketches);
  return { ...view, confirmed: true, database: { primary: first, since, epoch: 3, ...decision } };
}

interface Found {
  readonly health: Health['state'];
  readonly details: Details;
  readonly steps: readonly string[];
}

/** What b1 reports, and the steps for its server. `clonedAt`: where its copy of the data began. */
function found(view: View, server: Partial<SketchedServer>, clonedAt?: string): Found {
  const origin = clonedAt === undefined ? 'c1\n' : `c1\n${clonedAt}\n`;
  const active = { unit: 'mariadb.service', installed: true, active: 'active', enabled: false } as const;
  const accounts = view.nodes.map(({ record }) => record.id);
  const observed = observedOf(
    { ...inertServer, tables: 2, accounts, bufferPool: bufferPoolMiB(selfOf(view)) * 1024 * 1024, ...server },
    {
      ...nothingObserved,
      texts: { '/var/lib/mysql/muster-origin': origin },
      services: { 'mariadb.service': active },
      loaded: { 'mariadb.service': serviceFingerprint(mariadb, filesOf(view, settings)) },
    },
  );
  const input = { view, settings, observed };
  const steps = db.plan(input).filter(({ kind }) => kind === 'sql' || kind === 'clone');
  return {
    health: db.health(input).state,
    details: db.details?.(input) ?? {},
    steps: steps.map(({ id }) => id),
  };
}

const stopped = (position: string): Details => ({ serves: 'nothing', stopped: position });

describe('a primary', () => {
  const old = { binlog: `0-${ofFirst}-30` };
  it.each([
    {
      when: 'it was restored from a backup, and a replica has its later writes',
      view: viewWith({}, stopped(`0-${ofFirst}-120`)),
      server: old,
      is: { serves: 'outdated', health: 'failing', steps: [] },
    },
    {
      when: 'its replicas have the later writes, and it was already opened',
      view: viewWith({}, stopped(`0-${ofFirst}-120`)),
      server: { ...old, readOnly: false },
      is: { serves: 'outdated', health: 'failing', steps: ['writes-closed'] },
    },
    {
      when: 'it was restored from a time before it became the primary',
      view: viewWith({ opened: `0-${ofSecond}-80` }, {}),
      server: old,
      is: { serves: 'outdated', health: 'failing', steps: [] },
    },
    {
      when: 'it restarts and has all writes of its replicas',
      view: viewWith({}, stopped(`0-${ofFirst}-30`)),
      server: old,
      is: { serves: 'nothing', health: 'starting', steps: ['writes-opened'] },
    },
    {
      when: 'somebody wrote on a replica itself',
      view: viewWith({}, stopped(`0-${2 + 4096}-120`)),
      server: { ...old, readOnly: false, flushesCommits: true, events: true },
      is: { serves: 'primary', health: 'ready', steps: [] },
    },
    {
      when: 'a replica has unconfirmed writes of this node from a former term',
      view: viewWith({ opened: `0-${ofSecond}-80` }, stopped(`0-${ofFirst}-52`)),
      server: {
        binlog: `0-${ofFirst}-90`,
        history: `0-${ofSecond}-80,0-${ofFirst + 4096}-90`,
        readOnly: false,
        flushesCommits: true,
        events: true,
      },
      is: { serves: 'primary', health: 'ready', steps: [] },
    },
  ])('when $when', ({ view, server, is }) => {
    const { health, details, steps } = found(view, server);
    expect({ serves: details['serves'], health, steps }).toEqual(is);
  });

  it('is not opened after a restart before the other nodes have reported their state', () => {
    const view = viewWith({}, {});
    const [own, other] = view.nodes;
    if (own === undefined || other === undefined) throw new Error('no nodes');
    const { facts: _facts, ...silent } = other;
    const nodes = (verdict: 'alive' | 'unreachable'): View['nodes'] => [own, { ...silent, verdict }];
    expect(found({ ...view, nodes: nodes('alive') }, old).steps).toEqual([]);
    expect(found({ ...view, nodes: nodes('unreachable') }, old).steps).toEqual(['writes-opened']);
  });

  it('uses its restored data if no replica is left', () => {
    const view = viewWith({ opened: `0-${ofSecond}-80` }, stopped(`0-${ofFirst}-120`));
    const nodes = view.nodes.map((node) =>
      node.record.id === first ? node : { ...node, verdict: 'dead' as const },
    );
    expect(found({ ...view, nodes }, old).steps).toEqual(['writes-opened']);
  });

  it.each([
    { what: 'has them in its binary logs', position: `0-${ofFirst}-50`, says: 'holds' },
    { what: 'had them in binary logs that were deleted', position: `0-${ofSecond}-20`, says: 'holds' },
    { what: 'has them from the copy with which it began', position: `0-${2 + 8192}-7`, says: 'holds' },
    { what: 'does not have them', position: `0-${ofSecond}-21`, says: 'lacks' },
    { what: 'has other transactions with these numbers', position: `0-${2 + 4096}-12`, says: 'lacks' },
  ])('reports about the transactions of a replica that it $what', ({ position, says }) => {
    const server = {
      readOnly: false,
      binlog: `0-${ofFirst}-90`,
      history: `0-${ofSecond}-20,0-${ofFirst}-90`,
    };
    const { details } = found(viewWith({}, stopped(position)), server, `0-${2 + 8192}-9`);
    expect(details).toMatchObject({ serves: 'primary', [says]: position });
  });

  it('reports no more positions than the facts of a node may contain', () => {
    const others = Array.from({ length: 12 }, (_, at) => stopped(`0-${ofFirst}-${1_000_000 + at}`));
    const { details } = found(viewWith({}, ...others), { readOnly: false, binlog: `0-${ofFirst}-2000000` });
    expect(details['holds']?.length).toBeLessThanOrEqual(128);
    expect(details['holds']?.split(' ')).toContain(`0-${ofFirst}-1000000`);
  });
});

describe('a replica that cannot continue', () => {
  const position = `0-${ofSecond}-50`;
  const server = {
    host: `${second}.muster`,
    applies: true,
    applied: position,
    received: position,
    serverId: 1,
    errno: 1236,
  };
  const follows = (says: Details): View => viewWith({ primary: second }, { serves: 'primary', ...says });

  it.each([
    { when: 'the primary has all its data', says: { holds: `0-1-1 ${position}` }, steps: ['data-cloned'] },
    { when: 'the primary has its data up to an earlier position', says: { holds: '0-1-1' }, steps: [] },
    { when: 'it has writes of its own', says: { lacks: position }, steps: [] },
    { when: 'the primary has not compared it yet', says: {}, steps: [] },
    { when: 'the primary has lost writes', says: { serves: 'outdated', lacks: position }, steps: [] },
  ])('when $when', ({ says, steps }) => {
    const { health, details, steps: planned } = found(follows(says), server);
    expect({ health, steps: planned }).toEqual({ health: 'failing', steps });
    expect(details['stopped']).toBe(position);
  });

  it('gives up its data only for a copy from the primary that has them', () => {
    const observed = observedOf(
      { ...inertServer, ...server },
      { ...nothingObserved, texts: { '/var/lib/mysql/muster-origin': 'c1\n' } },
    );
    const steps = db.plan({ view: follows({ holds: position }), settings, observed });
    expect(steps.find(({ kind }) => kind === 'clone')).toMatchObject({ donor: second, replaces: position });
  });

  it('tries again if the primary could not read its log', () => {
    const { steps } = found(follows({ holds: position }), {
      ...server,
      errno: 1236,
      error: 'out of disk space',
    });
    expect(steps).toEqual(['replication-resumed']);
  });

  it.each([
    { errno: 1062, receives: 'Yes', steps: ['receiving-stopped'] },
    { errno: 1062, receives: 'No', steps: ['data-cloned'] },
    { errno: 1032, receives: 'No', steps: ['data-cloned'] },
    { errno: 1205, receives: 'Yes', steps: ['replication-resumed'] },
  ])('plans $steps after the error $errno, while it receives: $receives', ({ steps, ...stopped }) => {
    expect(found(follows({ holds: position }), { ...server, applies: false, ...stopped }).steps).toEqual(
      steps,
    );
  });

  it('does not report a position while it is connected', () => {
    const { details } = found(follows({}), { ...server, receives: 'Yes', errno: 0 });
    expect(details).toEqual({ serves: 'replica', acks: 'no' });
  });
});

describe('the replica with the latest data', () => {
  it.each([
    { when: 'one has more', positions: ['0-1-9', '0-1-12'], ackers: [second], is: 'b3' },
    { when: 'both have the same', positions: ['0-1-9', '0-1-9'], ackers: [third], is: 'b3' },
    { when: 'no replica has stopped', positions: [], ackers: [second], is: undefined },
  ])('when $when', ({ positions, ackers, is }) => {
    const view = viewWith({ ackers }, ...positions.map(stopped));
    expect(latestReplica(view)?.record.name).toBe(is);
  });
});
