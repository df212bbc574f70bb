import { describe, expect, it } from 'vitest';
import { drainValue, endingSteps, givesUpAddress, shedSteps } from '../../../../roles/balancer/handover.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { type NodeSketch, nodeOf, ready, recordOf, starting, viewOf } from '../../../support/sketches.ts';

function node(ordinal: number, drained: boolean, more: Omit<NodeSketch, 'ordinal'> = {}): NodeView {
  const interfaces = [{ name: 'eth0', address: recordOf(ordinal).address, prefix: 24 }];
  const made = nodeOf({ health: { balancer: ready }, ...more, ordinal, hardware: { interfaces } });
  return { ...made, record: { ...made.record, drained } };
}

/** A balancer without facts. */
function withoutFacts(ordinal: number): NodeView {
  const { facts: _facts, ...made } = node(ordinal, false);
  return made;
}

/** The second balancer, with these revisions in force. */
function applying(balancer: string, made = node(2, false)): NodeView {
  return made.facts === undefined ? made : { ...made, facts: { ...made.facts, applied: { balancer } } };
}

/** A node that has lost the role and still runs HAProxy. */
function leaving(ordinal: number): NodeView {
  const made = node(ordinal, false, { roles: ['web'] });
  return applying(`r ${made.record.address}`, made);
}

const pair = (
  self: boolean,
  other: NodeView = node(2, false),
  roles: NodeView['roles'] = ['balancer', 'web'],
): View => ({
  ...viewOf({ ordinal: 1 }),
  settings: { cluster: { vip: '10.77.0.100' } },
  nodes: [node(1, self, { roles }), other],
});

/** HAProxy with this uptime in seconds. `shed` is the second at which it began to close connections. */
function haproxy(uptime: number, shed: number, drain = '0'): Observed {
  const answer = (text: string) => ({ ok: true, status: 200, text }) as const;
  return {
    ...nothingObserved,
    texts: { '/var/lib/muster/vrrp/drain': `${drain}\n` },
    answers: {
      site: answer(''),
      info: answer(`Name: HAProxy\nUptime_sec: ${uptime}\nMemmax_MB: 0\n`),
      shed: answer(`proc.shed: type=sint value=<${shed}>\n`),
    },
  };
}

describe('a balancer that serves no pages', () => {
  const failing: Omit<NodeSketch, 'ordinal'> = {
    health: { balancer: { state: 'failing', reason: 'port 80 says 503' } },
  };
  it.each([
    { what: 'gives up the address at once', status: 503, view: pair(false), file: '1' },
    {
      what: 'keeps the address while the other balancer serves no pages either',
      status: 503,
      view: pair(false, node(2, false, failing)),
      file: '0',
    },
    {
      what: 'keeps the address while the other balancer is unreachable',
      status: 503,
      view: pair(false, node(2, false, { verdict: 'unreachable' })),
      file: '0',
    },
    { what: 'keeps the address if only the page is missing', status: 404, view: pair(false), file: '0' },
    { what: 'may take the address again when it serves pages', status: 200, view: pair(false), file: '0' },
  ])('$what', ({ status, view, file }) => {
    const observed = haproxy(100, 0, '1');
    const site = { ok: true, status, text: '' } as const;
    expect(drainValue(view, { ...observed, answers: { ...observed.answers, site } })).toBe(file);
  });

  // Each server is its srv_admin_state and its srv_check_status.
  it.each([
    {
      what: 'keeps the address if a web server is too busy for its check',
      servers: ['0 8', '0 12'],
      file: '0',
    },
    { what: 'keeps the address if the busy web server is drained', servers: ['4 7', '12 12'], file: '0' },
    { what: 'keeps the address if a web server has passed its check', servers: ['0 7', '0 15'], file: '0' },
    { what: 'gives up the address if that server hangs', servers: ['4 7', '12 12'], seconds: 60, file: '1' },
    { what: 'gives up the address if it connects to no web server', servers: ['0 7', '0 8'], file: '1' },
    { what: 'gives up the address if its web servers answer with errors', servers: ['0 17'], file: '1' },
    {
      what: 'ignores the checks of web servers that get no requests',
      servers: ['1 15', '1 12', '12 15'],
      file: '1',
    },
  ])('$what', ({ servers, seconds = 20, file }) => {
    const observed = haproxy(100, 0);
    const rows = servers.map((server, index) => `web ${index + 1} ${server} ${seconds}`);
    const text = [
      '1',
      '# be_name srv_id srv_admin_state srv_check_status srv_time_since_last_change',
      ...rows,
    ].join('\n');
    const answers = {
      ...observed.answers,
      site: { ok: true, status: 503, text: '' },
      slots: { ok: true, status: 200, text },
    } as const;
    expect(drainValue(pair(false), { ...observed, answers })).toBe(file);
  });

  it('gives up the shared address when the machine has lost its own address', () => {
    const observed = haproxy(100, 0);
    const own = { ok: false, error: 'on no interface' } as const;
    expect(drainValue(pair(false), { ...observed, answers: { ...observed.answers, own } })).toBe('1');
  });

  it.each([
    {
      what: 'does not take the address without its own address, whatever the state of the others',
      own: false,
      other: node(2, false, { verdict: 'unreachable' }),
      file: '1',
    },
    {
      what: 'does not take the address while the other balancer has no facts',
      own: true,
      other: withoutFacts(2),
      file: '1',
    },
    {
      what: 'takes the address again if no other balancer is available',
      own: true,
      other: node(2, false, { verdict: 'unreachable' }),
      file: '0',
    },
  ])('$what', ({ own, other, file }) => {
    const { answers, texts } = haproxy(100, 0, '1');
    const address = own
      ? ({ ok: true, status: 200, text: 'eth0' } as const)
      : ({ ok: false, error: 'gone' } as const);
    const site = { ok: true, status: 503, text: '' } as const;
    const observed = { ...nothingObserved, texts, answers: { ...answers, site, own: address } };
    expect(drainValue(pair(false, other), observed)).toBe(file);
  });

  const here = recordOf(1).address;
  it.each([
    {
      what: 'keeps the address before the first health check',
      drain: '0',
      asked: false,
      from: here,
      file: '0',
    },
    {
      what: 'does not take the address again before the first health check',
      drain: '1',
      asked: false,
      from: here,
      file: '1',
    },
    {
      what: 'does not take the address again while keepalived sends from a former address',
      drain: '1',
      asked: true,
      from: '10.77.0.61',
      file: '1',
    },
    {
      what: 'does not take the address again while the other balancer refuses its adverts',
      drain: '1',
      asked: true,
      from: here,
      accepts: 'r 10.77.0.61',
      file: '1',
    },
    {
      what: 'takes the address again when the health check and the adverts work',
      drain: '1',
      asked: true,
      from: here,
      file: '0',
    },
  ])('$what', ({ drain, asked, from, accepts = `r ${here}`, file }) => {
    const { answers, texts } = haproxy(100, 0, drain);
    const { site: _site, ...unasked } = answers;
    const keepalived = `vrrp_instance vip {\n  unicast_src_ip ${from}\n}\n`;
    const observed = {
      ...nothingObserved,
      answers: asked ? answers : unasked,
      texts: { ...texts, '/etc/keepalived/keepalived.conf': keepalived },
    };
    expect(drainValue(pair(false, applying(accepts)), observed)).toBe(file);
  });
});

describe('a drained balancer', () => {
  it.each([
    { what: 'gives up the address if another balancer is ready', view: pair(true), gives: true },
    { what: 'keeps the address if it is not drained', view: pair(false), gives: false },
    {
      what: 'gives up the address too if it has lost the role',
      view: pair(false, node(2, false), ['web']),
      gives: true,
    },
    {
      what: 'keeps the address while the other balancer is drained too',
      view: pair(true, node(2, true)),
      gives: false,
    },
    {
      what: 'keeps the address while the other balancer is not ready',
      view: pair(true, node(2, false, { health: { balancer: starting } })),
      gives: false,
    },
    {
      what: 'keeps the address while the other balancer is suspect',
      view: pair(true, node(2, false, { verdict: 'suspect' })),
      gives: false,
    },
    {
      what: 'keeps the address while the other node is not a balancer',
      view: pair(true, node(2, false, { roles: ['web'] })),
      gives: false,
    },
    {
      what: 'keeps the address while the other node has lost the role but still runs HAProxy',
      view: pair(true, leaving(2)),
      gives: false,
    },
  ])('$what', ({ view, gives: expected }) => {
    expect(givesUpAddress(view)).toBe(expected);
  });

  const cases: readonly {
    what: string;
    drained: boolean;
    observed: Observed;
    commands: readonly string[];
    file: string;
  }[] = [
    {
      what: 'changes nothing while it is not drained',
      drained: false,
      observed: haproxy(100, 0),
      commands: [],
      file: '0',
    },
    {
      what: 'first tells HAProxy to close its connections',
      drained: true,
      observed: haproxy(100, 0),
      commands: ['set var proc.shed int(101)'],
      file: '0',
    },
    { what: 'waits for the clients', drained: true, observed: haproxy(115, 101), commands: [], file: '0' },
    {
      what: 'gives up the address after 16 s',
      drained: true,
      observed: haproxy(116, 101),
      commands: [],
      file: '1',
    },
    {
      what: 'stays without the address if HAProxy restarts',
      drained: true,
      observed: haproxy(1, 0, '1'),
      commands: ['set var proc.shed int(2)'],
      file: '1',
    },
    {
      what: 'starts again if HAProxy restarts before that',
      drained: true,
      observed: haproxy(3, 101),
      commands: ['set var proc.shed int(4)'],
      file: '0',
    },
    {
      what: 'gives up the address at once if HAProxy does not answer',
      drained: true,
      observed: nothingObserved,
      commands: [],
      file: '1',
    },
    {
      what: 'keeps its connections when the drain has ended',
      drained: false,
      observed: haproxy(200, 101, '1'),
      commands: ['set var proc.shed int(0)'],
      file: '0',
    },
  ];
  it.each(cases)('$what', ({ drained, observed, commands, file }) => {
    const view = pair(drained);
    const sent = shedSteps(view, observed).flatMap((step) => (step.kind === 'runtime' ? step.commands : []));
    expect(sent).toEqual(commands.map((command) => `experimental-mode on; ${command}`));
    expect(drainValue(view, observed)).toBe(file);
  });

  it.each([
    { what: 'end before the address leaves', seen: haproxy(116, 101), steps: ['end-connections'] },
    { what: 'continue while the clients are told to leave', seen: haproxy(115, 101), steps: [] },
    { what: 'have ended when the address has left', seen: haproxy(116, 101, '1'), steps: [] },
  ])('the connections to the address $what', ({ seen, steps }) => {
    expect(endingSteps(pair(true), seen).map(({ kind }) => kind)).toEqual(steps);
  });

  it.each([
    { frontend: 'http', age: '3s', seconds: 16, file: '1' },
    { frontend: 'http', age: '4s', seconds: 16, file: '0' },
    { frontend: 'https', age: '21s', seconds: 16, file: '0' },
    { frontend: 'https', age: '1m2s', seconds: 59, file: '0' },
    { frontend: 'https', age: '1m2s', seconds: 60, file: '1' },
    { frontend: 'origin', age: '21s', seconds: 16, file: '1' },
  ])('writes $file after $seconds s with a request to $frontend of age $age', (one) => {
    const seen = haproxy(100 + one.seconds, 101);
    const text = `0x55d0: proto=tcpv4 src=10.77.0.1:40000 fe=${one.frontend} be=web srv=slot1 ts=00 epoch=0 age=${one.age} calls=2\n`;
    const answers = { ...seen.answers, requests: { ok: true, status: 200, text } as const };
    expect(drainValue(pair(true), { ...seen, answers })).toBe(one.file);
  });

  it('takes the address again when no other balancer can hold it', () => {
    expect(drainValue(pair(true, node(2, false, { verdict: 'unreachable' })), haproxy(200, 101, '1'))).toBe(
      '0',
    );
  });
});
