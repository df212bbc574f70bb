import { describe, expect, it } from 'vitest';
import { stateOf } from '../../../../roles/db/state.ts';
import { taskSteps } from '../../../../roles/db/task-steps.ts';
import type { DatabaseDecision } from '../../../../roles/model/database.ts';
import type { Verdict, View } from '../../../../roles/model/view.ts';
import {
  inertServer,
  observedOf,
  type SketchedServer,
  serverAfter,
} from '../../../support/sketched-database.ts';
import { debian, recordOf, viewOf } from '../../../support/sketches.ts';

const [first, second] = [recordOf(1).id, recordOf(2).id];
const since = '2026-01-01T00:00:00.000Z';
const nodes = [
  { ordinal: 1, roles: ['db' as const] },
  { ordinal: 2, roles: ['db' as const] },
];

/** The view of node 1 with this decision about the database. */
function viewWith(database: Partial<DatabaseDecision> | undefined, confirmed = true): View {
  const view = viewOf(...nodes);
  return {
    ...view,
    ...(confirmed ? { confirmed: true } : {}),
    ...(database === undefined ? {} : { database: { primary: first, since, epoch: 9, ...database } }),
  };
}

function stepsOf(
  view: View,
  server: Partial<SketchedServer>,
  clonedAt?: string,
): ReturnType<typeof taskSteps> {
  const state = stateOf(observedOf({ ...inertServer, ...server }));
  if (state === undefined) throw new Error('the sketched server has no state');
  return taskSteps(view, state, clonedAt);
}

const idsOf = (steps: ReturnType<typeof taskSteps>): string[] => steps.map((step) => step.id);

const opened = {
  readOnly: false,
  flushesCommits: true,
  tables: 2,
  accounts: [first, second],
  binlog: '0-1-7',
};
const replica = {
  host: `${second}.muster`,
  receives: 'Yes',
  applies: true,
  received: '0-2-7',
  applied: '0-2-7',
};
const restarted = { ...replica, receives: 'No', applies: false, received: '' };

describe('the steps of a database server', () => {
  it.each([
    { when: 'no primary was chosen yet', view: viewWith(undefined), server: {}, ids: [] },
    {
      when: 'it becomes the primary',
      view: viewWith({}),
      server: {},
      ids: ['writes-opened', 'own-tables-created', 'replica-account-created', 'replica-account-created'],
    },
    { when: 'it is the primary and writable', view: viewWith({}), server: opened, ids: [] },
    { when: 'the store has not confirmed the primary', view: viewWith({}, false), server: {}, ids: [] },
    {
      when: 'the store has not confirmed the primary, and the server is writable',
      view: viewWith({}, false),
      server: opened,
      ids: [],
    },
    {
      when: 'an acker was recorded and is connected',
      view: viewWith({ ackers: [second] }),
      server: { ...opened, listeners: 1 },
      ids: ['acknowledgement-enabled'],
    },
    {
      when: 'an acker was recorded and has not reconnected yet',
      view: viewWith({ ackers: [second] }),
      server: opened,
      ids: [],
    },
    {
      when: 'no acker is left',
      view: viewWith({}),
      server: { ...opened, acknowledged: true },
      ids: ['acknowledgement-disabled'],
    },
    {
      when: 'a node no longer has the role db',
      view: viewWith({}),
      server: { ...opened, accounts: [...opened.accounts, recordOf(3).id] },
      ids: ['replica-account-dropped'],
    },
    {
      when: 'a node no longer has the role db, but is still a recorded acker',
      view: viewWith({ ackers: [recordOf(3).id] }),
      server: { ...opened, acknowledged: true, accounts: [...opened.accounts, recordOf(3).id] },
      ids: [],
    },
    {
      when: 'another node becomes the primary',
      view: viewWith({ move: { to: second } }),
      server: { ...opened, acknowledged: true },
      ids: ['writes-closed', 'acknowledgement-disabled'],
    },
    {
      when: 'another node becomes the primary, according to unconfirmed decisions',
      view: viewWith({ move: { to: second } }, false),
      server: opened,
      ids: ['writes-closed'],
    },
    {
      when: 'it becomes the primary and lacks writes',
      view: viewWith({ primary: second, move: { to: first, at: '0-2-9' } }),
      server: replica,
      ids: ['received-writes-applied'],
    },
    {
      when: 'it becomes the primary, and has restarted meanwhile',
      view: viewWith({ primary: second, move: { to: first, at: '0-2-9' } }),
      server: restarted,
      ids: [],
    },
    {
      when: 'it becomes the primary and has all writes',
      view: viewWith({ primary: second, move: { to: first, at: '0-2-7' } }),
      server: replica,
      ids: [],
    },
    {
      when: 'the primary is lost',
      view: viewWith({ primary: second, move: { to: recordOf(3).id, lost: true } }),
      server: replica,
      ids: ['receiving-stopped'],
    },
    {
      when: 'it is a new clone',
      view: viewWith({ primary: second }),
      server: {},
      ids: ['replication-started'],
    },
    { when: 'it replicates', view: viewWith({ primary: second }), server: replica, ids: [] },
    {
      when: 'it becomes an acker',
      view: viewWith({ primary: second, ackers: [first] }),
      server: replica,
      ids: ['acknowledging-started'],
    },
    {
      when: 'the primary has changed',
      view: viewWith({ primary: second }),
      server: { ...replica, host: `${recordOf(3).id}.muster` },
      ids: ['primary-changed'],
    },
    {
      when: 'it is a former primary without additional writes',
      view: viewWith({ primary: second, opened: '0-1-7' }),
      server: { binlog: '0-1-7' },
      ids: ['replication-started'],
    },
    {
      when: 'it was the primary of a former term',
      view: viewWith({ primary: second, opened: '0-1-7', term: 1 }),
      server: { binlog: '0-1-5' },
      ids: ['server-id-changed', 'replication-started'],
    },
    {
      when: 'it restarts before it has all its writes of a former term',
      view: viewWith({ primary: second, opened: '0-1-7', term: 1 }),
      server: { ...replica, receives: 'No', applies: false },
      ids: ['server-id-changed', 'replication-resumed'],
    },
    {
      when: 'it is a former primary with writes that the primary does not have',
      view: viewWith({ primary: second, opened: '0-1-6' }),
      server: { binlog: '0-1-7' },
      ids: [],
    },
    {
      when: 'it is writable, but another node is the primary',
      view: viewWith({ primary: second, opened: '0-1-9' }),
      server: opened,
      ids: ['writes-closed', 'replication-started'],
    },
    {
      when: 'its replication threads have stopped',
      view: viewWith({ primary: second }),
      server: { ...replica, receives: 'No', applies: false },
      ids: ['replication-resumed'],
    },
    {
      when: 'it has restarted, and its relay log was not applied yet',
      view: viewWith({ primary: second, ackers: [first], term: 1 }),
      server: restarted,
      ids: ['server-id-changed'],
    },
    {
      when: 'it has restarted, and another primary was chosen meanwhile',
      view: viewWith({ primary: second }),
      server: { ...restarted, host: `${recordOf(3).id}.muster` },
      ids: ['primary-changed'],
    },
    {
      when: 'the primary lacks the requested position',
      view: viewWith({ primary: second }),
      server: { ...replica, receives: 'No', errno: 1236 },
      ids: [],
    },
  ])('when $when', ({ view, server, ids }) => {
    expect(idsOf(stepsOf(view, server))).toEqual(ids);
  });

  it('a replica connects to the decided primary', () => {
    const statements = stepsOf(viewWith({ primary: second }), {}).flatMap((step) => step.statements);
    expect(statements.join('\n')).toContain(`MASTER_HOST = '${second}.muster'`);
  });

  it('a former primary with an older MariaDB than the new primary is closed and follows no node', () => {
    const { nodes: _, ...view } = viewWith({ primary: second, opened: '0-1-9' });
    const mixed = viewOf(
      { ...nodes[0], ...debian(12), ordinal: 1 },
      { ...nodes[1], ...debian(13), ordinal: 2 },
    );
    expect(idsOf(stepsOf({ ...view, nodes: mixed.nodes }, opened))).toEqual(['writes-closed']);
  });

  it('the primary has one replication account for each node with the role db', () => {
    const server = { ...opened, accounts: [first, recordOf(3).id] };
    const statements = stepsOf(viewWith({}), server).flatMap((step) => step.statements);
    expect(statements).toEqual([
      expect.stringContaining(`CREATE USER IF NOT EXISTS '${second}'@'%'`),
      expect.stringContaining(`TO '${second}'@'%'`),
      `DROP USER IF EXISTS '${recordOf(3).id}'@'%'`,
      expect.stringContaining(`user = '${recordOf(3).id}') DO KILL`),
    ]);
  });

  it.each<{ verdict: Verdict; acks: string; ackers: string[]; ids: string[] }>([
    { verdict: 'unreachable', acks: 'yes', ackers: [], ids: ['replica-account-dropped'] },
    { verdict: 'unreachable', acks: 'no', ackers: [], ids: [] },
    { verdict: 'unreachable', acks: 'yes', ackers: [second], ids: [] },
    { verdict: 'alive', acks: 'yes', ackers: [], ids: [] },
  ])(
    'a former acker is shut out while it cannot be told to stop: $verdict, $acks, $ackers',
    ({ verdict, acks, ackers, ids }) => {
      const other = { ordinal: 2, roles: ['db' as const], verdict, details: { db: { acks } } };
      const view = { ...viewWith({ ackers }), nodes: viewOf({ ordinal: 1, roles: ['db'] }, other).nodes };
      expect(idsOf(stepsOf(view, { ...opened, acknowledged: ackers.length > 0 }))).toEqual(ids);
    },
  );

  it('a clone starts at the position of its copy', () => {
    const [step] = stepsOf(viewWith({ primary: second }), {}, '0-2-41');
    expect(step?.statements[0]).toBe("SET GLOBAL gtid_slave_pos = '0-2-41'");
  });

  it('every step has the epoch of the decision', () => {
    expect(stepsOf(viewWith({}), {}).every((step) => step.epoch === 9)).toBe(true);
  });

  it('server_id and acknowledgements are set before the first write', () => {
    const [open] = stepsOf(viewWith({ ackers: [second], term: 2 }), replica);
    expect(open?.statements).toEqual([
      'SET GLOBAL server_id = 1 + 4096 * (UNIX_TIMESTAMP() MOD 1048575)',
      'STOP SLAVE',
      'RESET SLAVE ALL',
      'SET GLOBAL rpl_semi_sync_master_enabled = 1',
      'SET GLOBAL innodb_flush_log_at_trx_commit = 1',
      'SET GLOBAL read_only = 0',
    ]);
  });

  it.each([
    { when: 'it is opened', server: replica },
    { when: 'its ackers are gone', server: { readOnly: false, acknowledged: true } },
    { when: 'an older version of muster has opened it', server: { readOnly: false } },
  ])('a primary flushes the end of each commit before it confirms alone, when $when', ({ server }) => {
    const [step] = stepsOf(viewWith({ ackers: [] }), server);
    expect(step?.statements.filter((one) => /flush_log|semi_sync/.test(one))).toEqual([
      'SET GLOBAL innodb_flush_log_at_trx_commit = 3',
      'SET GLOBAL rpl_semi_sync_master_enabled = 0',
    ]);
  });

  it.each([
    viewWith({}),
    viewWith({ ackers: [second] }),
    viewWith({ move: { to: second } }),
    viewWith({ primary: second }),
    viewWith({ primary: second, ackers: [first] }),
    viewWith({ primary: second, ackers: [first], term: 3 }),
  ])('an interruption at any step leads to the same state', (view) => {
    for (const start of [inertServer, { ...inertServer, ...opened }, { ...inertServer, ...replica }]) {
      const steps = stepsOf(view, start);
      for (let done = 0; done <= steps.length; done += 1) {
        const cut = steps.slice(0, done).reduce(serverAfter, start);
        const end = stepsOf(view, cut).reduce(serverAfter, cut);
        expect(idsOf(stepsOf(view, end))).toEqual([]);
        if (end.receives === 'Yes') expect(end.connectedAsAcker).toBe(end.acknowledges);
      }
    }
  });
});
