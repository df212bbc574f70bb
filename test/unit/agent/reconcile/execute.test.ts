import { describe, expect, it } from 'vitest';
import { execute, type Outcome } from '../../../../agent/reconcile/execute.ts';
import { memcached } from '../../../../roles/cache/service.ts';
import type { ServiceSpec } from '../../../../roles/model/service.ts';
import type { AwaitStep } from '../../../../roles/model/step.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { eventsIn, fakeMachine } from '../../../support/machine.ts';
import { nodeOf, viewOf } from '../../../support/sketches.ts';

/** A node that reports this revision for its balancer. */
function applying(ordinal: number, balancer: string): NodeView {
  const node = nodeOf({ ordinal });
  return node.facts === undefined ? node : { ...node, facts: { ...node.facts, applied: { balancer } } };
}

const view = (...nodes: readonly NodeView[]): View => ({ ...viewOf({ ordinal: 1 }), nodes });
const step: AwaitStep = {
  kind: 'await',
  id: 'balancers-awaited',
  role: 'balancer',
  revision: '10.77.0.13',
  nodes: [nodeOf({ ordinal: 1 }).record.id, nodeOf({ ordinal: 2 }).record.id],
  why: 'they must know b3 before it starts',
};

describe('a step that waits for other nodes', () => {
  it.each([
    {
      what: 'is done if both nodes have the revision',
      nodes: [applying(1, 'r1 10.77.0.13'), applying(2, '10.77.0.13 r2')],
      waits: '',
    },
    {
      what: 'waits if one node does not have it',
      nodes: [applying(1, '10.77.0.13'), applying(2, '10.77.0.1')],
      waits: 'b2',
    },
    {
      what: 'waits for both nodes if neither has it',
      nodes: [applying(1, ''), applying(2, 'r2')],
      waits: 'b1, b2',
    },
    {
      what: 'waits for a node without facts',
      nodes: [applying(1, '10.77.0.13'), nodeOf({ ordinal: 2, silent: true })],
      waits: 'b2',
    },
    { what: 'does not wait for a removed node', nodes: [applying(1, '10.77.0.13')], waits: '' },
  ])('$what', async ({ nodes, waits }) => {
    const outcome = await execute(await fakeMachine(), step, view(...nodes));
    expect(outcome).toEqual(
      waits === '' ? { done: true } : { done: false, deferred: `waits for ${waits}: ${step.why}` },
    );
  });

  it('changes nothing and records no event', async () => {
    const machine = await fakeMachine();
    await execute(machine, step, view(applying(1, ''), applying(2, '')));
    expect([machine.files.files.size, machine.services.calls, eventsIn(machine.journal)]).toEqual([
      0,
      [],
      [],
    ]);
  });
});

it('the endpoints for the databases are switched by the newest view, not by the plan', async () => {
  const machine = await fakeMachine();
  let turns = 0;
  const switchEndpoints = async (): Promise<void> => {
    turns += 1;
  };
  const planned = {
    kind: 'runtime' as const,
    id: 'database-endpoints-updated',
    socket: '/run/x.sock',
    commands: ['set it'],
    epoch: 9,
    why: '',
  };
  expect(await execute({ ...machine, switchEndpoints }, planned, view())).toEqual({
    done: true,
    recorded: true,
  });
  expect([turns, machine.questions.asked]).toEqual([1, []]);
});

it('a stopped service has no loaded files in the manifest', async () => {
  const started: string[] = [];
  const onStarted = async ({ unit }: ServiceSpec): Promise<void> => void started.push(unit);
  const machine = { ...(await fakeMachine()), onStarted };
  const service: ServiceSpec = {
    unit: 'haproxy.service',
    label: 'HAProxy',
    foreground: ['/bin/true'],
    stopSignal: 'SIGTERM',
  };
  const common = { kind: 'service', id: 'service-changed', service, fingerprint: 'f', why: 'w' } as const;
  await execute(machine, { ...common, action: 'start' }, view());
  expect(machine.manifest.entries().loaded).toEqual({ 'haproxy.service': 'f' });
  await execute(machine, { ...common, action: 'stop' }, view());
  expect(machine.manifest.entries().loaded).toEqual({});
  expect(started).toEqual(['haproxy.service']);
});

describe('the start of a service that opens its port late', () => {
  it.each([
    { what: 'ends when the port is open', opens: true, laterMs: 100 },
    { what: 'ends after some seconds if the port stays closed', opens: false, laterMs: 3_000 },
  ])('$what', async ({ opens, laterMs }) => {
    const machine = await fakeMachine();
    const start = {
      kind: 'service',
      id: 'service-started',
      action: 'start',
      service: memcached('10.77.0.11', 64),
      fingerprint: 'f',
      why: 'w',
    } as const;
    const outcomes: Outcome[] = [];
    void execute(machine, start, view()).then((outcome) => outcomes.push(outcome));
    await machine.clock.advance(1_000);
    expect(outcomes).toEqual([]);
    if (opens) machine.questions.answers.set('port 10.77.0.11:11211', { ok: true, status: 200, text: '' });
    await machine.clock.advance(laterMs);
    expect(outcomes).toEqual([{ done: true }]);
  });
});

describe('a program', () => {
  const command = {
    kind: 'command',
    id: 'copies-added',
    argv: ['gluster', 'volume', 'add-brick'],
    does: 'give every file three copies',
    timeoutMs: 120_000,
    why: 'w',
  } as const;

  it('does not delay an agent that ends', async () => {
    const machine = await fakeMachine();
    const ending = new AbortController();
    machine.commands.script('gluster', async (_, { signal }) => {
      await new Promise((resolve) => signal?.addEventListener('abort', resolve));
      return { exitCode: 143 };
    });
    const done = execute({ ...machine, signal: ending.signal }, command, view());
    ending.abort();
    await expect(done).rejects.toMatchObject({
      code: 'command-failed',
      message: expect.stringContaining('interrupted: give every file three copies') as string,
    });
  });

  it('that fails is an error with its output', async () => {
    const machine = await fakeMachine();
    machine.commands.script('gluster', { exitCode: 1, stderr: 'Error : Request timed out\n' });
    await expect(execute(machine, command, view())).rejects.toMatchObject({
      message: expect.stringContaining('could not give every file three copies') as string,
      why: 'Error : Request timed out',
    });
  });

  it('that can wait is tried again later', async () => {
    const machine = await fakeMachine();
    machine.commands.script('gluster', { exitCode: 1, stderr: 'entries need heal\n' });
    const outcome = await execute(machine, { ...command, canWait: true }, view());
    expect(outcome).toMatchObject({ done: false });
  });
});
