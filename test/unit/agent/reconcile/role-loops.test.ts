import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { RoleLoops } from '../../../../agent/reconcile/role-loops.ts';
import type { View } from '../../../../roles/model/view.ts';
import { roles, Settings } from '../../../../roles/registry.ts';
import { eventsIn, type FakeMachine, fakeMachine } from '../../../support/machine.ts';
import { seededRandom } from '../../../support/seeds.ts';
import { nodeOf, viewOf } from '../../../support/sketches.ts';

const pageUrl = 'http://10.77.0.11:8081/.well-known/muster/health';
const carried = roles.filter((role) => role.name !== 'node');

interface Node {
  readonly machine: FakeMachine;
  readonly stop: AbortController;
  readonly loops: RoleLoops;
  readonly applied: Map<string, string | undefined>;
  /** The role of each report of a finished cycle. */
  readonly reports: string[];
  /** Gives the loops a view with other settings. */
  readonly change: (settings: Readonly<Record<string, unknown>>) => void;
  /** Assigns these roles to the node and lets its loops run. */
  readonly give: (given: View['nodes'][number]['roles']) => Promise<readonly string[]>;
}

async function node(machine: FakeMachine): Promise<Node> {
  let view: View = viewOf({ ordinal: 1 });
  const applied = new Map<string, string | undefined>();
  const reports: string[] = [];
  const stop = new AbortController();
  const loops = new RoleLoops({
    roles: carried,
    execute: machine,
    journal: machine.journal,
    clock: machine.clock,
    random: seededRandom(1),
    signal: stop.signal,
    view: () => view,
    onReport: (role, _health, said) => {
      applied.set(role, said?.applied);
      if (said !== undefined) reports.push(role);
    },
  });
  const change = (part: Readonly<Record<string, unknown>>): void => {
    view = { ...view, settings: Settings.parse(part) };
    loops.follow(view);
  };
  const give = async (given: View['nodes'][number]['roles']): Promise<readonly string[]> => {
    // The balancer reports that it sends no requests to web servers.
    const nodes = [nodeOf({ ordinal: 1, roles: given, applied: { balancer: 'none' } })];
    view = { ...view, settings: Settings.parse({}), nodes };
    loops.follow(view);
    for (let cycle = 0; cycle < 3; cycle += 1) await machine.clock.advance(6_000);
    return loops.follow(view);
  };
  return { machine, stop, loops, applied, reports, give, change };
}

async function collectGarbage(): Promise<void> {
  // V8 keeps the target of a weak reference until the end of the turn in which it was used.
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
}

describe('a removed role', () => {
  it('stops its services in reverse order, and then has no loop', async () => {
    const { machine, applied, give } = await node(await fakeMachine());
    expect(await give(['balancer', 'web'])).toEqual(['web', 'balancer']);
    machine.services.calls.length = 0;
    expect(await give(['balancer'])).toEqual(['balancer']);
    expect(machine.services.calls).toEqual([
      'disable apache2.service',
      'stop apache2.service',
      'disable php8.2-fpm.service',
      'stop php8.2-fpm.service',
      'disable muster-endpoints.service',
      'stop muster-endpoints.service',
    ]);
    expect(applied.get('web')).toBe('');
    expect(eventsIn(machine.journal).at(-1)).toBe('info: web.service-stopped');
  });

  it('stops its services also after a restart of the agent', async () => {
    const former = await node(await fakeMachine());
    await former.give(['balancer', 'web']);
    const { machine } = former;
    former.stop.abort();
    const fresh = await fakeMachine(machine.files, machine.clock);
    const { give } = await node({ ...fresh, services: machine.services, packages: machine.packages });
    machine.services.calls.length = 0;
    expect(await give(['web'])).toEqual(['web']);
    expect(machine.services.calls.filter((call) => call.includes('haproxy'))).toEqual([
      'disable haproxy.service',
      'stop haproxy.service',
    ]);
  });

  it('has no more cycles if it was removed during one, and garbage was collected meanwhile', async () => {
    const { machine, reports, give } = await node(await fakeMachine());
    const slowDisk = Promise.withResolvers<void>();
    const inspect = machine.files.inspect.bind(machine.files);
    machine.files.inspect = (path) => slowDisk.promise.then(() => inspect(path));
    await give(['web']);
    expect(await give([])).toEqual([]);
    await collectGarbage();
    slowDisk.resolve();
    for (let cycle = 0; cycle < 3; cycle += 1) await machine.clock.advance(20_000);
    expect(reports).toEqual(['web']);
  });

  it('starts again if the node gets it again', async () => {
    const { machine, give } = await node(await fakeMachine());
    await give(['balancer', 'web']);
    await give(['balancer']);
    machine.services.calls.length = 0;
    expect(await give(['balancer', 'web'])).toEqual(['web', 'balancer']);
    expect(machine.services.calls).toContain('start apache2.service');
  });
});

it.each([
  { unit: 'apache2.service', woken: ['web'] },
  { unit: 'muster-app-shop.service', woken: ['web', 'balancer'] },
])('a change of $unit wakes $woken', async ({ unit, woken }) => {
  const { machine, loops, applied, give } = await node(await fakeMachine());
  await give(['balancer', 'web']);
  await machine.clock.advance(60_000);
  applied.clear();
  loops.wakeFor(unit);
  await machine.clock.advance(1);
  expect([...applied.keys()].toSorted().toReversed()).toEqual(woken);
});

it.each([
  { what: 'leads to no other cycle if there is nothing to do', workers: undefined, cycles: 1 },
  { what: 'leads to another cycle if there is something to do', workers: 7, cycles: 2 },
])('a new view during a cycle $what', async ({ workers, cycles }) => {
  const { machine, loops, reports, give, change } = await node(await fakeMachine());
  machine.questions.answers.set(pageUrl, { ok: true, status: 200, text: 'ok\n' });
  await give(['web']);
  await machine.clock.advance(60_000);
  reports.length = 0;
  const inspect = machine.files.inspect.bind(machine.files);
  machine.files.inspect = async (path) => {
    machine.files.inspect = inspect;
    change(workers === undefined ? {} : { web: { workers } });
    return inspect(path);
  };
  loops.wakeFor('apache2.service');
  await machine.clock.advance(1);
  expect(reports).toHaveLength(cycles);
});

it('a change of the machine wakes all roles, although the view is the same', async () => {
  const { machine, loops, applied, give } = await node(await fakeMachine());
  await give(['balancer', 'web']);
  await machine.clock.advance(60_000);
  applied.clear();
  loops.wakeAll();
  await machine.clock.advance(1);
  expect([...applied.keys()].toSorted()).toEqual(['balancer', 'web']);
});
