import { describe, expect, it } from 'vitest';
import { balancer } from '../../../../roles/balancer/index.ts';
import { BalancerSettings } from '../../../../roles/balancer/settings.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import type { Step } from '../../../../roles/model/step.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { type NodeSketch, nodeOf, ready, recordOf, viewOf } from '../../../support/sketches.ts';

const settings = BalancerSettings.parse({});
const vip = '10.77.0.100';

function node(ordinal: number, more: Omit<NodeSketch, 'ordinal'> = {}): NodeView {
  const interfaces = [{ name: 'eth0', address: recordOf(ordinal).address, prefix: 24 }];
  return nodeOf({ health: { balancer: ready }, ...more, ordinal, hardware: { interfaces } });
}

/** The view of the first node, which has the role or has lost it. */
function cluster(carries: boolean, others: readonly NodeView[], shared: string | null = vip): View {
  const self = node(1, { roles: carries ? ['balancer', 'web'] : ['web'] });
  return { ...viewOf({ ordinal: 1 }), settings: { cluster: { vip: shared } }, nodes: [self, ...others] };
}

function removed(view: View): View {
  const nodes = view.nodes.map((one) =>
    one.record.id === view.self ? { ...one, verdict: 'left' as const } : one,
  );
  return { ...view, nodes };
}

const leave = (view: View, observed: Observed): readonly Step[] =>
  balancer.leave?.({ view, settings, observed }) ?? [];

/** A machine in service as a balancer. */
function served(others: readonly NodeView[], shared: string | null = vip): Observed {
  const view = cluster(true, others, shared);
  return applySteps(nothingObserved, balancer.plan({ view, settings, observed: nothingObserved }));
}

/** HAProxy with this uptime in seconds. `shed` is the second at which it began to close connections. */
function after(observed: Observed, uptime: number, shed: number): Observed {
  const answer = (text: string) => ({ ok: true, status: 200, text }) as const;
  return {
    ...observed,
    answers: {
      info: answer(`Uptime_sec: ${uptime}\n`),
      shed: answer(`proc.shed: type=sint value=<${shed}>\n`),
    },
  };
}

function summary(step: Step): string {
  if (step.kind === 'service') return `${step.action} ${step.service.unit}`;
  if (step.kind === 'file')
    return `write ${step.file.path.split('/').at(-1)} ${sourceOf(step.file.content).trim()}`;
  return step.kind === 'runtime' ? step.commands.join('; ') : step.kind;
}

const keepalivedOff = [
  'disable keepalived.service',
  'stop keepalived.service',
  'disable muster-watch-address.service',
  'stop muster-watch-address.service',
];
const haproxyOff = ['disable haproxy.service', 'stop haproxy.service'];
const other = node(2);
const shed = 'experimental-mode on; set var proc.shed int(101)';

describe('a node that has lost the role balancer', () => {
  const cases: readonly { what: string; view: View; observed: Observed; summaries: readonly string[] }[] = [
    {
      what: 'first tells HAProxy to close its connections',
      view: cluster(false, [other]),
      observed: after(served([other]), 100, 0),
      summaries: [shed],
    },
    {
      what: 'waits for the clients',
      view: cluster(false, [other]),
      observed: after(served([other]), 110, 101),
      summaries: [],
    },
    {
      what: 'gives up the address, and stops HAProxy last',
      view: cluster(false, [other]),
      observed: after(served([other]), 116, 101),
      summaries: ['end-connections', 'write drain 1', ...keepalivedOff, ...haproxyOff],
    },
    {
      what: 'stays in service if no other balancer can take the address',
      view: cluster(false, []),
      observed: after(served([]), 100, 0),
      summaries: [],
    },
    {
      what: 'stops at once if the node was removed',
      view: removed(cluster(false, [])),
      observed: after(served([]), 100, 0),
      summaries: [...keepalivedOff, ...haproxyOff],
    },
    {
      what: 'stops at once without a shared address',
      view: cluster(false, [other], null),
      observed: after(served([other], null), 100, 0),
      summaries: haproxyOff,
    },
    {
      what: 'does nothing if no service was started',
      view: cluster(false, [other]),
      observed: nothingObserved,
      summaries: [],
    },
  ];
  it.each(cases)('$what', ({ view, observed, summaries }) => {
    expect(leave(view, observed).map(summary)).toEqual(summaries);
  });

  it.each(cases)('reaches the same state after an interruption at any step: $what', ({ view, observed }) => {
    const done = (before: Observed, step: Step): Observed =>
      summary(step) === shed ? after(before, 100, 101) : before;
    expectConvergence((now) => leave(view, now), observed, done);
  });
});

// The successor starts keepalived only when this node sends it adverts, and this node ends only when the successor is ready.
describe('a node that has lost the role balancer, while its successor is not ready', () => {
  const successor = node(2, { health: { balancer: { state: 'starting', reason: 'it waits' } } });
  const unreported = cluster(false, [successor]);
  // Its HAProxy still runs, so it is still a member of the group.
  const nodes = unreported.nodes.map((one) =>
    one.facts === undefined ? one : { ...one, facts: { ...one.facts, applied: { balancer: 'roster' } } },
  );
  const view = { ...unreported, nodes };
  const running = after(served([]), 100, 0);
  const unit = 'keepalived.service';
  const inactive = { unit, installed: true, active: 'inactive', enabled: false } as const;
  const rebooted = { ...running, services: { ...running.services, [unit]: inactive } };
  const cases = [
    { what: 'keepalived runs', observed: running, services: [`reload ${unit}`] },
    { what: 'keepalived does not run after a reboot', observed: rebooted, services: [] },
  ];

  it.each(cases)('reports that it sends adverts to the successor: $what', ({ observed, services }) => {
    const steps = leave(view, observed);
    const applied = balancer.applied({ view, settings, observed: applySteps(observed, steps) });
    expect(applied.split(' ')).toContain(successor.record.address);
    expect(steps.filter(({ kind }) => kind === 'service').map(summary)).toEqual(services);
  });

  it.each(cases)('reaches the same state after an interruption at any step: $what', ({ observed }) => {
    expectConvergence((now) => leave(view, now), observed);
  });

  it('leaves keepalived unchanged while the machine does not have its own address', () => {
    const own = { ok: false, error: 'the address is not on this machine' } as const;
    expect(leave(view, { ...running, answers: { ...running.answers, own } })).toEqual([]);
  });
});
