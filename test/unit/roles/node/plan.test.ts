import { describe, expect, test } from 'vitest';
import { sha256 } from '../../../../roles/model/fingerprint.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import type { Step } from '../../../../roles/model/step.ts';
import type { View } from '../../../../roles/model/view.ts';
import { node } from '../../../../roles/node/index.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { expectConvergence } from '../../../support/convergence.ts';
import { lonelyView, nodeView, viewOfNodes } from '../../../support/sample-views.ts';

const hosts = '127.0.0.1 localhost\n';
const withHosts = (text: string, observed: Observed = nothingObserved): Observed => ({
  ...observed,
  files: { ...observed.files, '/etc/hosts': { sha256: sha256(text), mode: 0o644, owner: 'root:root' } },
  texts: { '/etc/hosts': text },
});
const bare = withHosts(hosts);
/** The file was deleted outside muster. muster remembers that it wrote the file. */
const withoutFile = (path: string, observed: Observed): Observed => ({
  ...observed,
  files: Object.fromEntries(Object.entries(observed.files).filter(([name]) => name !== path)),
  texts: Object.fromEntries(Object.entries(observed.texts).filter(([name]) => name !== path)),
});
const packagedOn: Observed = {
  ...bare,
  services: { 'etcd.service': { unit: 'etcd.service', installed: true, active: 'active', enabled: true } },
};
const plan = (view: View, observed: Observed): readonly Step[] => node.plan({ view, settings: {}, observed });
const set = (view: View): Observed => applySteps(bare, plan(view, bare));

/** A short text for each kind of step. */
function textOf(step: Step): string {
  switch (step.kind) {
    case 'packages':
      return `install ${step.names.join(' ')}`;
    case 'file':
      return `write ${step.file.path}`;
    case 'service':
      return `${step.action} ${step.service.unit}`;
    case 'runtime':
      return 'runtime';
    case 'await':
      return `await ${step.nodes.join(' ')}`;
    case 'vacant':
      return `vacant ${step.address}`;
    case 'remove':
      return `remove ${step.path}`;
    case 'command':
      return step.argv.join(' ');
    case 'end-connections':
    case 'copy':
    case 'sql':
    case 'clone':
    case 'relay-log':
      return step.kind;
  }
}

const systemd = lonelyView();
const supervised = lonelyView({ hardware: { init: 'none' } });
const second: View = { ...viewOfNodes([nodeView(1), nodeView(2)]), self: nodeView(2).record.id };
const moved = viewOfNodes([{ ...nodeView(1), record: { ...nodeView(1).record, address: '10.77.0.99' } }]);
const unit = '/etc/systemd/system/muster-etcd.service';
const firewall = [
  'write /etc/muster/firewall.nft',
  'write /etc/systemd/system/muster-firewall.service',
  'enable muster-firewall.service',
  'start muster-firewall.service',
  'install logrotate',
  'install rsyslog rsyslog-relp',
  'disable rsyslog.service',
  'write /etc/muster/logs.conf',
  'write /etc/systemd/system/muster-logs.service',
  'enable muster-logs.service',
  'start muster-logs.service',
];

describe('the plan of a node', () => {
  const cases: readonly { what: string; view: View; observed: Observed; steps: readonly string[] }[] = [
    {
      what: 'new node with systemd',
      view: systemd,
      observed: bare,
      steps: [
        'install etcd-server nftables',
        'write /etc/hosts',
        'write /etc/muster/hosts',
        `write ${unit}`,
        'enable muster-etcd.service',
        'start muster-etcd.service',
        ...firewall,
      ],
    },
    {
      what: 'new node without systemd',
      view: supervised,
      observed: bare,
      steps: [
        'install etcd-server',
        'write /etc/hosts',
        'enable muster-etcd.service',
        'start muster-etcd.service',
      ],
    },
    { what: 'nothing to do', view: systemd, observed: set(systemd), steps: [] },
    {
      what: "the package's etcd.service runs",
      view: systemd,
      observed: applySteps(packagedOn, plan(systemd, bare)),
      steps: ['disable etcd.service', 'stop etcd.service'],
    },
    {
      what: 'not a voter',
      view: second,
      observed: bare,
      steps: ['install nftables', 'write /etc/hosts', 'write /etc/muster/hosts', ...firewall],
    },
    {
      what: 'a new address',
      view: moved,
      observed: set(systemd),
      steps: [
        'write /etc/hosts',
        'write /etc/muster/hosts',
        'write /etc/muster/firewall.nft',
        'reload muster-firewall.service',
      ],
    },
    {
      what: "muster's block was deleted",
      view: systemd,
      observed: withHosts(hosts, set(systemd)),
      steps: ['write /etc/hosts'],
    },
    {
      what: "the operator added a line outside muster's block",
      view: systemd,
      observed: withHosts(`${set(systemd).texts['/etc/hosts'] ?? ''}10.0.0.1 printer\n`, set(systemd)),
      steps: [],
    },
    {
      what: 'the hosts file could not be read',
      view: systemd,
      observed: { ...set(systemd), texts: {} },
      steps: [],
    },
    {
      what: 'the unit file was deleted',
      view: systemd,
      observed: withoutFile(unit, set(systemd)),
      steps: [`write ${unit}`, 'restart muster-etcd.service'],
    },
  ];
  test.each(cases)('$what', ({ view, observed, steps }) => {
    expect(plan(view, observed).map(textOf)).toEqual(steps);
  });

  test('tells the reasons for a change of the hosts file apart', () => {
    const idOf = (view: View, observed: Observed): string | undefined =>
      plan(view, observed).find((step) => step.kind === 'file')?.id;
    const done = set(systemd);
    expect(idOf(second, bare)).toBe('hosts-written');
    expect(idOf(moved, done)).toBe('hosts-updated');
    expect(idOf(systemd, withHosts(hosts, done))).toBe('hosts-restored');
    expect(idOf(systemd, withoutFile('/etc/hosts', done))).toBe('hosts-deleted-restored');
  });

  test('keeps mode and owner of the hosts file', () => {
    const observed: Observed = {
      ...bare,
      files: { '/etc/hosts': { sha256: sha256(hosts), mode: 0o664, owner: 'root:adm' } },
    };
    const step = plan(second, observed).find(({ kind }) => kind === 'file');
    expect(step).toMatchObject({ file: { mode: 0o664, owner: 'root:adm' } });
  });

  test.each([
    { what: 'new node with systemd', view: systemd, observed: bare },
    { what: 'new node without systemd', view: supervised, observed: bare },
    { what: 'no hosts file', view: systemd, observed: nothingObserved },
    { what: "the package's etcd.service runs", view: systemd, observed: packagedOn },
    { what: 'a new address', view: moved, observed: set(systemd) },
  ])('reaches the same state after an interruption at any step: $what', ({ view, observed }) => {
    expectConvergence((now) => plan(view, now), observed);
  });
});

test('the agent observes the services of the role and those that must stay disabled', () => {
  const units = (view: View): string[] =>
    node.wants({ view, settings: {} }).services.map((service) => service.unit);
  const ofRoles = ['nginx.service', 'memcached.service', 'mariadb.service', 'glusterd.service'];
  const strays = ['muster-logs.service', 'rsyslog.service', 'etcd.service', ...ofRoles];
  const own = ['muster-etcd.service', 'muster-firewall.service'];
  expect(units(systemd)).toEqual([...own, ...strays]);
  expect(units(supervised)).toEqual(['muster-etcd.service']);
  expect(units(second)).toEqual(['muster-firewall.service', ...strays]);
  expect(node.services({ view: second, settings: {} }).map((service) => service.unit)).toEqual([
    'muster-firewall.service',
  ]);
});

describe('the health of a node', () => {
  const failed: Observed = {
    ...set(systemd),
    services: {
      'muster-etcd.service': {
        unit: 'muster-etcd.service',
        installed: true,
        active: 'failed',
        enabled: true,
      },
    },
  };
  test.each([
    { what: 'new node', view: systemd, observed: bare, state: 'starting' },
    {
      what: 'only the names are set',
      view: systemd,
      observed: applySteps(bare, plan(second, bare)),
      state: 'starting',
    },
    { what: 'everything is set', view: systemd, observed: set(systemd), state: 'ready' },
    { what: 'etcd has failed', view: systemd, observed: failed, state: 'failing' },
    {
      what: 'everything is set, but the machine has lost its address',
      view: systemd,
      observed: { ...set(systemd), answers: { own: { ok: false, error: 'on no interface' } as const } },
      state: 'failing',
    },
    { what: 'not a voter, only the names are set', view: second, observed: set(second), state: 'ready' },
  ])('$what: $state', ({ view, observed, state }) => {
    expect(node.health({ view, settings: {}, observed }).state).toBe(state);
  });

  test('the facts say whether etcd has failed', () => {
    const said = [failed, set(systemd)].map(
      (observed) => node.details?.({ view: systemd, settings: {}, observed })['etcdService'],
    );
    expect(said).toEqual(['failed', undefined]);
  });
});

describe('the forwarding of logs', () => {
  const about = (view: View, observed: Observed): string[] =>
    plan(view, observed)
      .map(textOf)
      .filter((text) => /syslog|logs/.test(text));

  test('does not replace another syslog program', () => {
    expect(about(systemd, { ...bare, packages: { 'syslog-ng-core': '4' } })).toEqual([]);
  });

  test("leaves the operator's rsyslog running", () => {
    const running = { unit: 'rsyslog.service', installed: true, active: 'active', enabled: true } as const;
    const steps = about(systemd, {
      ...bare,
      packages: { rsyslog: '8' },
      services: { [running.unit]: running },
    });
    expect(steps).toContain('start muster-logs.service');
    expect(steps).not.toContain('disable rsyslog.service');
  });

  test('restarts with a renewed certificate', () => {
    const before = set(systemd);
    const files = {
      ...before.files,
      '/var/lib/muster/pki/node.crt': { sha256: 'new', mode: 0o644, owner: 'root:root' },
    };
    expect(about(systemd, { ...before, files })).toContain('restart muster-logs.service');
  });
});
