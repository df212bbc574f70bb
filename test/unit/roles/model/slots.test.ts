import { describe, expect, it } from 'vitest';

import { BalancerSettings } from '../../../../roles/balancer/settings.ts';
import { haproxyConfig } from '../../../../roles/balancer/templates.ts';
import { CachedSettings } from '../../../../roles/model/cacheable.ts';
import { sourceOf } from '../../../../roles/model/secret.ts';
import { type Slot, slotCommands } from '../../../../roles/model/slots.ts';
import { runningSlots, writtenSlots } from '../../../../roles/model/slots-observed.ts';

const at = (state: Slot['state'], change: Partial<Slot> = {}): Slot => ({
  number: 3,
  address: '10.77.0.13',
  port: 8081,
  weight: 100,
  state,
  ...change,
});

describe('the commands that update a running slot', () => {
  const cases: { what: string; running: Slot | undefined; wanted: Slot; commands: string[] }[] = [
    { what: 'nothing to do', running: at('ready'), wanted: at('ready'), commands: [] },
    {
      what: 'an unused slot stays unused, with any address',
      running: at('out'),
      wanted: at('out', { port: 1 }),
      commands: [],
    },
    { what: 'leaves', running: at('ready'), wanted: at('out'), commands: ['state maint'] },
    { what: 'drains', running: at('ready'), wanted: at('drain'), commands: ['state drain'] },
    { what: 'returns', running: at('drain'), wanted: at('ready'), commands: ['state ready'] },
    {
      what: 'a new server gets its address first, and requests last',
      running: at('out', { address: '127.0.0.1', port: 1, weight: 1 }),
      wanted: at('ready'),
      commands: ['addr 10.77.0.13 port 8081', 'weight 100', 'state ready'],
    },
    {
      what: 'a server gets no requests while its address changes',
      running: at('ready'),
      wanted: at('ready', { address: '10.77.0.99' }),
      commands: ['state maint', 'addr 10.77.0.99 port 8081', 'state ready'],
    },
    {
      what: 'a new weight',
      running: at('ready'),
      wanted: at('ready', { weight: 50 }),
      commands: ['weight 50'],
    },
  ];
  it.each(cases)('$what', ({ running, wanted, commands }) => {
    expect(slotCommands('web', running, wanted)).toEqual(
      commands.map((command) => `set server web/slot3 ${command}`),
    );
  });
});

describe("HAProxy's own list of servers", () => {
  const header =
    '1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight ' +
    'srv_time_since_last_change srv_check_status srv_check_result srv_check_health srv_check_state ' +
    'srv_agent_state bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl srv_check_port ' +
    'srv_check_addr srv_agent_addr srv_agent_port\n';
  const row = (admin: number): string =>
    `3 web 3 slot3 10.77.0.13 2 ${admin} 100 100 10 6 3 4 6 0 0 1 - 8081 - 0 0 - - 0\n`;

  it.each([
    { admin: 0, state: 'ready' },
    { admin: 1, state: 'out' },
    { admin: 4, state: 'ready' },
    { admin: 5, state: 'out' },
    { admin: 8, state: 'drain' },
    { admin: 32, state: 'out' },
  ] as const)('admin state $admin is $state', ({ admin, state }) => {
    expect(runningSlots({ ok: true, status: 0, text: header + row(admin) }, 'web')).toEqual([at(state)]);
  });

  it('has one entry for each backend', () => {
    const text = header + row(0) + row(32).replace('3 web', '4 once');
    expect(runningSlots({ ok: true, status: 0, text }, 'once')).toEqual([at('out')]);
  });

  it('includes the web servers behind the caches, but not the server that lets clients wait', () => {
    const text = header + row(0).replace('3 slot3', '23 slot23') + row(0).replace('3 slot3', '21 wait');
    expect(runningSlots({ ok: true, status: 0, text }, 'web')).toEqual([at('ready', { number: 23 })]);
  });

  it('is undefined if HAProxy does not answer, or answers with an error', () => {
    expect(runningSlots(undefined, 'web')).toBeUndefined();
    expect(runningSlots({ ok: false, error: 'no such socket' }, 'web')).toBeUndefined();
    expect(runningSlots({ ok: true, status: 0, text: "Can't find backend.\n" }, 'web')).toBeUndefined();
  });
});

describe('slots in the file', () => {
  it('are the same after writing and reading', () => {
    const slots = [at('ready'), at('out', { number: 4 }), at('drain', { number: 5 })];
    const config = haproxyConfig({
      timeoutSeconds: 60,
      settings: BalancerSettings.parse({}),
      maxConnections: 100,
      threads: 1,
      shares: false,
      http3: false,
      ipv6: false,
      web: slots,
      cache: [],
      groups: [],
      workers: [],
      cached: CachedSettings.parse({}),
    });
    expect(writtenSlots(sourceOf(config), 'web')).toEqual([slots[0], slots[1], { ...slots[2], weight: 0 }]);
  });

  it('are empty for a file that muster did not write', () => {
    expect(writtenSlots('server web1 10.0.0.1:80 check\n', 'web')).toEqual([]);
    expect(writtenSlots(undefined, 'web')).toEqual([]);
  });
});
