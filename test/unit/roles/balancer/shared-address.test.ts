import { describe, expect, it } from 'vitest';
import { balancer } from '../../../../roles/balancer/index.ts';
import { instancesOf } from '../../../../roles/balancer/instances.ts';
import { groupIn } from '../../../../roles/balancer/vrrp.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import type { Step } from '../../../../roles/model/step.ts';
import type { View } from '../../../../roles/model/view.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { at, cluster, plan, settings, settled, vip } from '../../../support/balancer-views.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { recordOf } from '../../../support/sketches.ts';

const configPath = '/etc/keepalived/keepalived.conf';

const applied = (view: View, observed: Observed): string => balancer.applied({ view, settings, observed });

function summary(step: Step): string {
  switch (step.kind) {
    case 'packages':
      return `install ${step.names.join(' ')}`;
    case 'file':
      return `write ${step.file.path.split('/').slice(-2).join('/')}`;
    case 'service':
      return `${step.action} ${step.service.unit}`;
    case 'runtime':
      return step.commands.join('; ');
    case 'await':
      return `await ${step.revision} by ${step.nodes.map((id) => id[1]).join('')}`;
    case 'vacant':
      return `vacant ${step.address}`;
    case 'remove':
      return `remove ${step.path}`;
    case 'command':
      return step.does;
    case 'end-connections':
    case 'copy':
    case 'sql':
    case 'clone':
    case 'relay-log':
      return step.kind;
  }
}

/** An address that differs from the one that the node was admitted with. */
const otherInterface = [{ name: 'eth1', address: '10.77.0.212', prefix: 24 }];

const sharedOff = ['keepalived', 'muster-watch-address'].flatMap((name) =>
  ['disable', 'stop'].map((action) => `${action} ${name}.service`),
);

const [single, pair] = [cluster([at(1)]), cluster([at(1), at(2, '10.77.0.11 10.77.0.12')])];

describe('the plan of a balancer with a shared address', () => {
  it('starts HAProxy first, then keepalived', () => {
    const steps = plan(single, nothingObserved).map(summary);
    expect(steps.filter((step) => !step.startsWith('write haproxy/muster-'))).toEqual([
      'install haproxy keepalived',
      'write haproxy/haproxy.cfg',
      'write haproxy.service.d/50-muster.conf',
      'write system/muster-watch-address.service',
      'write keepalived.service.d/50-muster.conf',
      'enable haproxy.service',
      'start haproxy.service',
      'write vrrp/drain',
      'write keepalived/keepalived.conf',
      'enable muster-watch-address.service',
      'start muster-watch-address.service',
      'start keepalived.service',
    ]);
  });

  it('disables keepalived at boot before it waits for other balancers', () => {
    const enabled = {
      unit: 'keepalived.service',
      installed: true,
      active: 'inactive',
      enabled: true,
    } as const;
    const observed = { ...nothingObserved, services: { [enabled.unit]: enabled } };
    const summaries = plan(pair, observed).map(summary);
    const order = ['disable keepalived.service', 'await 10.77.0.11 by b', 'start keepalived.service'];
    expect(summaries.filter((one) => order.includes(one))).toEqual(order);
  });

  it('has its new configuration before it waits, because another new balancer may wait for it', () => {
    const summaries = plan(pair, nothingObserved).map(summary);
    const order = ['write keepalived/keepalived.conf', 'await 10.77.0.11 by b', 'start keepalived.service'];
    expect(summaries.filter((one) => order.includes(one))).toEqual(order);
  });

  it.each([
    { what: 'waits for a suspect balancer', verdict: 'suspect', waits: true },
    { what: 'waits for an unmanaged balancer', verdict: 'unmanaged', waits: true },
    { what: 'does not wait for an unreachable balancer', verdict: 'unreachable', waits: false },
    { what: 'does not wait for a dead balancer', verdict: 'dead', waits: false },
  ] as const)('$what', ({ verdict, waits }) => {
    const view = cluster([at(1), at(2, '', { verdict })]);
    expect(plan(view, nothingObserved).some((step) => step.kind === 'await')).toBe(waits);
  });

  it.each([
    { what: 'unreachable', node: at(2, '', { verdict: 'unreachable' }), asks: true },
    { what: 'dead', node: at(2, '', { verdict: 'dead' }), asks: true },
    {
      what: 'unmanaged, without facts',
      node: at(2, '', { verdict: 'unmanaged', silent: true }),
      asks: true,
    },
    { what: 'unmanaged, with facts', node: at(2, '', { verdict: 'unmanaged' }), asks: false },
    { what: 'alive', node: at(2), asks: false },
  ])('checks whether the address is free if the other balancer is $what: $asks', ({ node, asks }) => {
    const summaries = plan(cluster([at(1), node]), nothingObserved).map(summary);
    expect(summaries.includes(`vacant ${vip}`)).toBe(asks);
    if (asks)
      expect(summaries.indexOf(`vacant ${vip}`)).toBeLessThan(summaries.indexOf('start keepalived.service'));
  });

  it('does not change a running keepalived while another balancer has no facts', () => {
    const unknown = cluster([at(1), at(2, '', { silent: true })]);
    const moved = settled(cluster([at(1), at(2, '', { hardware: { interfaces: otherInterface } })]));
    expect(plan(unknown, moved).filter((step) => summary(step).includes('keepalived'))).toEqual([]);
  });

  it('does not wait for a balancer that cannot hold the address', () => {
    const view = cluster([at(1), at(2, 'r', { hardware: { interfaces: [] } })]);
    expect(plan(view, nothingObserved).some((step) => step.kind === 'await')).toBe(false);
  });

  it('reloads keepalived when a balancer is added', () => {
    expect(plan(pair, settled(single)).map(summary)).toEqual([
      'write keepalived/keepalived.conf',
      'reload keepalived.service',
    ]);
  });

  it('still sends adverts to an unreachable balancer', () => {
    const gone = cluster([at(1), at(2, '', { verdict: 'unreachable' })]);
    expect(plan(gone, settled(pair)).map(summary)).toEqual([]);
  });

  it('stops keepalived when the shared address was removed from the settings', () => {
    expect(plan(cluster([at(1)], null), settled(single)).map(summary)).toEqual([
      'write haproxy/haproxy.cfg',
      'write haproxy.service.d/50-muster.conf',
      'reload haproxy.service',
      ...sharedOff,
    ]);
  });

  it('stops keepalived when the shared address is now in another network', () => {
    const view = cluster([at(1)], '192.168.9.100');
    expect(plan(view, settled(single)).map(summary)).toEqual(expect.arrayContaining(sharedOff));
  });

  it('does not change keepalived while its interface is missing', () => {
    const view = cluster([at(1, '10.77.0.11', { hardware: { interfaces: [] } })]);
    expect(plan(view, settled(single)).filter((step) => summary(step).includes('keepalived'))).toEqual([]);
  });

  it('does not start keepalived without systemd', () => {
    const view = cluster([at(1, '', { hardware: { init: 'none' } })]);
    expect(plan(view, nothingObserved).map(summary)).not.toContain('start keepalived.service');
  });

  it.each([
    { what: 'one balancer', view: single, start: nothingObserved },
    { what: 'two balancers', view: pair, start: nothingObserved },
    { what: 'a balancer is added', view: pair, start: settled(single) },
    { what: 'a balancer is removed', view: single, start: settled(pair) },
    { what: 'the address is removed', view: cluster([at(1)], null), start: settled(pair) },
    { what: 'an address is added', view: pair, start: settled(cluster([at(1)], null)) },
    { what: 'two addresses', view: cluster([at(1), at(2)], [vip, '10.77.0.101']), start: settled(pair) },
  ])('reaches the same state after an interruption at any step: $what', ({ view, start }) => {
    expectConvergence((observed) => plan(view, observed), start);
  });
});

describe('keepalived.conf', () => {
  const text = (view: View): string | undefined =>
    plan(view, nothingObserved)
      .flatMap((step) =>
        step.kind === 'file' && step.file.path === configPath ? [sourceOf(step.file.content)] : [],
      )
      .at(0);
  const golden = (name: string): string => `../../../golden/balancer/${name}`;

  it('for a single balancer', async () => {
    await expect(text(single)).toMatchFileSnapshot(golden('keepalived-one.conf'));
  });

  it('for the second of three balancers', async () => {
    const view = { ...cluster([at(1), at(2), at(3)], `${vip}/24`), self: recordOf(2).id };
    await expect(text(view)).toMatchFileSnapshot(golden('keepalived-three.conf'));
  });

  it('for two addresses', async () => {
    const view = cluster([at(1), at(2), at(3), at(4)], [vip, '10.77.0.101']);
    await expect(text(view)).toMatchFileSnapshot(golden('keepalived-two-addresses.conf'));
  });

  it('with haproxy.cfg, which can close the connections of clients', async () => {
    const config = plan(single, nothingObserved).find(
      (step) => summary(step) === 'write haproxy/haproxy.cfg',
    );
    const content = config?.kind === 'file' ? config.file.content : '';
    await expect(content).toMatchFileSnapshot(golden('haproxy-shared.cfg'));
  });

  it('with the systemd unit of HAProxy, which reports its start and end', async () => {
    const dropIn = plan(single, nothingObserved).find((step) => summary(step).includes('haproxy.service.d'));
    const content = dropIn?.kind === 'file' ? dropIn.file.content : '';
    await expect(content).toMatchFileSnapshot(golden('haproxy-shared-50-muster.conf'));
  });

  it('contains the addresses of the group', () => {
    expect(groupIn(text(cluster([at(1), at(2), at(3)])) ?? '')).toEqual([
      '10.77.0.11',
      '10.77.0.12',
      '10.77.0.13',
    ]);
    expect(groupIn(text(single) ?? '')).toEqual(['10.77.0.11']);
    expect(groupIn('')).toEqual([]);
  });
});

describe('the priorities', () => {
  const priorities = (count: number, vipSetting: unknown): number[][] => {
    const nodes = Array.from({ length: count }, (_, index) => at(index + 1));
    return nodes.map(({ record }) =>
      instancesOf({ ...cluster(nodes, vipSetting), self: record.id }).map(({ priority }) => priority),
    );
  };

  it('differ by 20 from ordinal to ordinal with one address', () => {
    expect(priorities(4, vip)).toEqual([[200], [180], [160], [140]]);
  });

  it('give each of two addresses to its own balancer, and leave two standbys', () => {
    expect(priorities(4, [vip, '10.77.0.101'])).toEqual([
      [200, 140],
      [140, 200],
      [180, 160],
      [160, 180],
    ]);
  });

  it('uses a different router id for each group', () => {
    const view = cluster([at(1)], ['10.77.0.255', '10.77.0.0']);
    expect(instancesOf(view).map(({ router }) => router)).toEqual([255, 1]);
  });
});

describe('the group in force', () => {
  const three = cluster([at(1), at(2), at(3)]);
  const unit = 'keepalived.service';

  it('is the new group when keepalived runs with it', () => {
    expect(applied(pair, settled(pair))).toBe('10.77.0.11 10.77.0.12');
  });

  it('is the former group before the write, and empty until the reload', () => {
    expect(applied(three, settled(pair))).toBe('10.77.0.11 10.77.0.12');
    const written = applySteps(settled(pair), plan(three, settled(pair)).slice(0, 1));
    expect(applied(three, written)).toBe('');
    expect(applied(three, applySteps(written, plan(three, written)))).toBe(
      '10.77.0.11 10.77.0.12 10.77.0.13',
    );
  });

  it('is the planned group before keepalived starts, so that two new balancers do not wait for each other', () => {
    expect(applied(pair, nothingObserved)).toBe('10.77.0.11 10.77.0.12');
  });

  it('is empty while keepalived is stopped and has an old configuration', () => {
    const old = settled(single);
    const stopped = {
      ...old,
      services: { ...old.services, [unit]: { ...old.services[unit], active: 'inactive' } },
    };
    expect(applied(pair, stopped as Observed)).toBe('');
  });

  it('is empty without a shared address', () => {
    expect(applied(cluster([at(1)], null), settled(single))).toBe('');
  });
});

it.each([true, false])('reports the shared address as in force only if this machine holds it: %s', (ok) => {
  const answer = ok
    ? ({ ok, status: 200, text: 'eth0' } as const)
    : ({ ok, error: 'on no interface' } as const);
  const observed = { ...settled(single), answers: { [`vip ${vip}`]: answer } };
  expect(applied(single, observed).split(' ').includes(vip)).toBe(ok);
});
