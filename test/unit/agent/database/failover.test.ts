import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { Failover } from '../../../../agent/database/failover.ts';
import type { Servers } from '../../../../agent/database/servers.ts';
import { schemaVersion } from '../../../../coordinator/protocol/cluster.ts';
import type { ServerReport } from '../../../../coordinator/protocol/databases.ts';
import { decode, encode } from '../../../../coordinator/store/codec.ts';
import { decisionsPrefix, keyOf } from '../../../../coordinator/store/keys.ts';
import { MemoryDecisions } from '../../../../coordinator/store/memory.ts';
import type { DatabaseDecision, DatabaseView } from '../../../../roles/model/database.ts';
import type { Snapshot } from '../../../../roles/model/ports.ts';
import type { View } from '../../../../roles/model/view.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { recordOf, viewOf } from '../../../support/sketches.ts';

const [first, second, third] = [recordOf(1).id, recordOf(2).id, recordOf(3).id];
const since = '2026-01-01T00:00:00.000Z';

/** Three servers in memory that carry out the decisions, and a store. `log` has the events in order. */
class Stage {
  readonly clock = new FakeClock();
  readonly decisions = new MemoryDecisions(this.clock);
  readonly log: string[] = [];
  readonly down = new Set<string>();
  readonly writable = new Set([first]);
  /** The new primary has not applied all writes when the former one stops accepting them. */
  behind = false;
  /** The replica that has received more than the others. */
  ahead: string | undefined;
  /** Whether the primary still accepted writes when new connections began to wait. */
  heldBeforeClosing: boolean | undefined;
  snapshot: Snapshot = { revision: 0, entries: {} };
  /** The agent is killed after it has written this number of states. */
  diesAfter = Number.POSITIVE_INFINITY;

  /** Runs once, just before the next write. */
  beforeWrite: (() => Promise<void>) | undefined;

  async open(): Promise<this> {
    const decision = { primary: first, since, ackers: [second] };
    const put = {
      ...encode({ nodes: [recordOf(1), recordOf(2), recordOf(3)] }),
      [keyOf('database')]: JSON.stringify(decision),
    };
    await this.decisions.transact({ conditions: [], put });
    await this.refresh();
    return this;
  }

  async decide(changes: Partial<DatabaseDecision>): Promise<void> {
    const put = { [keyOf('database')]: JSON.stringify({ primary: first, since, ...changes }) };
    await this.decisions.transact({ conditions: [], put });
    await this.refresh();
  }

  database(): DatabaseView | undefined {
    return decode(this.snapshot).database;
  }

  async refresh(): Promise<void> {
    this.snapshot = await this.decisions.read(decisionsPrefix);
  }

  mover(): Failover {
    return new Failover({
      clock: this.clock,
      journal: { tell: async ({ id }) => void this.log.push(id) },
      source: {
        store: () => ({
          transact: async (transaction) => {
            if (this.diesAfter <= 0) throw new Error('the agent was killed');
            this.diesAfter -= 1;
            const other = this.beforeWrite;
            this.beforeWrite = undefined;
            await other?.();
            return this.decisions.transact(transaction);
          },
          read: (prefix) => this.decisions.read(prefix),
          watch: (prefix, onHint, signal) => this.decisions.watch(prefix, onHint, signal),
          grantLease: (seconds) => this.decisions.grantLease(seconds),
          renewLease: (lease) => this.decisions.renewLease(lease),
          revokeLease: (lease) => this.decisions.revokeLease(lease),
        }),
        refresh: () => this.refresh(),
        snapshot: () => this.snapshot,
      },
      view: () => this.view(),
      servers: this.servers() as unknown as Servers,
    });
  }

  view(): View {
    const servesOf = (id: string): 'primary' | 'replica' =>
      id === this.database()?.primary ? 'primary' : 'replica';
    const view = viewOf(...[1, 2, 3].map((ordinal) => ({ ordinal, roles: ['db' as const] })));
    const nodes = view.nodes.map((node) => {
      const { id } = node.record;
      const details = { db: { serves: servesOf(id), lag: 'ok' } };
      if (node.facts === undefined) return node;
      const verdict = this.down.has(id) ? ('unreachable' as const) : node.verdict;
      return { ...node, verdict, facts: { ...node.facts, details } };
    });
    return { ...view, nodes };
  }

  servers(): Pick<Servers, 'all' | 'holdWrites' | 'look' | 'turn' | 'turnAll'> {
    const turn = async (node: string): Promise<ServerReport> => {
      if (this.down.has(node)) throw new Error(`${node} is down`);
      const { primary, move } = this.database() ?? { primary: '' };
      if (node === primary && move === undefined) this.writable.add(node);
      else this.writable.delete(node);
      expect(this.writable.size, 'writers').toBeLessThanOrEqual(1);
      const readOnly = !this.writable.has(node);
      return {
        schemaVersion,
        node,
        serves: readOnly ? 'replica' : 'primary',
        readOnly,
        position: node === this.ahead ? '0-1-8' : '0-1-7',
        received: '0-1-7',
        ...(move?.automatic === true ? { stopped: true } : {}),
      };
    };
    const each = async (_epoch: number, but?: string): Promise<readonly ServerReport[]> =>
      Promise.all(
        [first, second, third]
          .filter((node) => node !== but)
          .map((node) => turn(node).catch(() => ({ schemaVersion, node, serves: 'silent' }) as const)),
      );
    const look = async (node: string): Promise<ServerReport> => {
      const serves = this.down.has(node) ? 'silent' : this.writable.has(node) ? 'primary' : 'replica';
      return { schemaVersion, node, serves, position: this.behind ? '0-1-6' : '0-1-7' };
    };
    const all = async (): Promise<readonly ServerReport[]> => Promise.all([first, second, third].map(look));
    const holdWrites = async (): Promise<void> => {
      this.heldBeforeClosing ??= this.writable.has(first);
    };
    return { turn, turnAll: each, all, look, holdWrites };
  }
}

describe('a move of the primary', () => {
  it('selects the acker, and the former primary becomes the acker', async () => {
    const stage = await new Stage().open();
    const said = await stage.mover().move({ lost: false, dryRun: false, command: randomUUID() });
    expect(said).toBe('b2 is the database primary');
    expect(stage.database()).toMatchObject({ primary: second, ackers: [first], opened: '0-1-7', term: 1 });
    expect([...stage.writable]).toEqual([second]);
    expect(stage.heldBeforeClosing).toBe(true);
    expect(stage.log).toHaveLength(2);
  });

  it('waits until the new primary has all writes of the former one', async () => {
    const stage = await new Stage().open();
    stage.behind = true;
    await stage.mover().move({ lost: false, dryRun: false, command: randomUUID() });
    expect(stage.database()).toMatchObject({ primary: second, opened: '0-1-7' });
    expect(stage.log).toEqual(['database.move-started', 'database.primary-closed', 'database.primary-moved']);
  });

  it.each([
    { states: 1, behind: false },
    { states: 1, behind: true },
    { states: 2, behind: true },
  ])('continues if the agent is killed after $states states, behind: $behind', async ({ states, behind }) => {
    const stage = await new Stage().open();
    stage.behind = behind;
    stage.diesAfter = states;
    await expect(
      stage.mover().move({ node: 'b3', lost: false, dryRun: false, command: randomUUID() }),
    ).rejects.toThrow('killed');
    expect(stage.database()?.move?.to).toBe(third);
    expect(stage.writable.size).toBeLessThanOrEqual(1);
    stage.diesAfter = Number.POSITIVE_INFINITY;
    await stage.mover().resume();
    expect(stage.database()).toMatchObject({ primary: third });
    expect([...stage.writable]).toEqual([third]);
  });

  it.each([
    { before: 'it has begun', states: 1 },
    { before: 'it has finished', states: 2 },
  ])('is not begun again by a repeated command after $before', async ({ states }) => {
    const stage = await new Stage().open();
    const wish = { lost: false, dryRun: false, command: randomUUID() };
    stage.diesAfter = states;
    await stage
      .mover()
      .move(wish)
      .catch(() => undefined);
    stage.diesAfter = Number.POSITIVE_INFINITY;
    expect(await stage.mover().move(wish)).toBe('b2 is the database primary');
    expect(stage.log).toEqual(['database.move-started', 'database.primary-moved']);
  });

  it('changes nothing in a dry run', async () => {
    const stage = await new Stage().open();
    const before = stage.snapshot.revision;
    expect(await stage.mover().move({ lost: false, dryRun: true, command: randomUUID() })).toContain(
      'b2 will replace b1 as database primary',
    );
    await stage.refresh();
    expect(stage.snapshot.revision).toBe(before);
  });

  it('replaces a failed primary after all servers were asked', async () => {
    const stage = await new Stage().open();
    stage.down.add(first);
    stage.writable.delete(first);
    const outlook = await stage.mover().move({ node: 'b2', lost: true, dryRun: true, command: randomUUID() });
    expect(outlook).toContain('no confirmed write is lost');
    await stage.mover().move({ node: 'b2', lost: true, dryRun: false, command: randomUUID() });
    expect(stage.database()).toMatchObject({ primary: second, opened: '0-1-7' });
  });

  it('replaces a lost primary by itself with the replica that has the latest data', async () => {
    const stage = await new Stage().open();
    stage.ahead = third;
    stage.down.add(first);
    stage.writable.delete(first);
    await stage.decide({ ackers: [second, third], move: { to: second, lost: true, automatic: true } });
    await stage.mover().resume();
    expect(stage.database()).toMatchObject({ primary: third, ackers: [second], opened: '0-1-8' });
  });

  it('gives up if a replica that acknowledged writes does not answer', async () => {
    const stage = await new Stage().open();
    stage.down.add(first).add(third);
    stage.writable.delete(first);
    await stage.decide({ ackers: [second, third], move: { to: second, lost: true, automatic: true } });
    const moving = stage.mover().resume();
    moving.catch(() => undefined);
    await stage.clock.advance(11_000);
    await expect(moving).rejects.toThrow('remains the database primary');
    expect([stage.database()?.primary, stage.writable.size]).toEqual([first, 0]);
  });

  it.each([
    { what: 'to the present primary', wish: { node: 'b1', lost: false }, why: 'is already the primary' },
    {
      what: 'with data loss while the primary answers',
      wish: { node: 'b2', lost: true },
      why: 'the primary answers',
    },
    { what: 'to an unknown node', wish: { node: 'b9', lost: false }, why: 'there is no node b9' },
  ])('$what is refused', async ({ wish, why }) => {
    const stage = await new Stage().open();
    await expect(stage.mover().move({ ...wish, dryRun: false, command: randomUUID() })).rejects.toThrow(why);
  });
});

it('moves the primary although the leader has changed the ackers in the same moment', async () => {
  const stage = await new Stage().open();
  stage.beforeWrite = () => stage.decide({ ackers: [second, third] });
  await stage.mover().move({ node: second, lost: false, dryRun: false, command: randomUUID() });

  expect(stage.database()?.primary).toBe(second);
});
