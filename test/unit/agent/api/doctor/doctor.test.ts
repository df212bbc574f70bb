import { expect, test } from 'vitest';
import { doctorReport } from '../../../../../agent/api/doctor/doctor.ts';
import type { DatabaseDisk, Examination, FilesDisk } from '../../../../../agent/api/doctor/examination.ts';
import { DoctorReport } from '../../../../../coordinator/protocol/cluster.ts';
import { sampleHardware } from '../../../../support/sample-views.ts';

const state = { unit: 'haproxy.service', installed: true, active: 'active', enabled: true } as const;

const healthy: Examination = {
  hardware: sampleHardware,
  services: [{ service: { label: 'HAProxy' }, state }],
  keylessTables: undefined,
  myisamTables: undefined,
  clockSynchronised: true,
  certificateDaysLeft: 80.5,
  store: { writable: true, sentence: 'the store answers' },
  driftsLastHour: 0,
  dns: [{ name: 'deb.debian.org' }],
};

const mount = { point: '/srv', type: 'xfs', device: '8:1', options: ['rw', 'noatime'] } as const;

const database: DatabaseDisk = {
  path: '/var/lib/mysql',
  mount,
  freeMiB: 5_000,
  sizeMiB: 20_000,
  mirror: { state: 'complete', array: 'md0', level: 'raid10' },
  swap: { swappiness: 60, devices: [] },
  syncs: { timesMs: [30, 1, 2, 3, 40] },
};

const files: FilesDisk = { path: '/srv/muster', mount, freeMiB: 5_000, sizeMiB: 20_000, gluster: true };

function withDatabase(part: Partial<DatabaseDisk>): Examination {
  return { ...healthy, database: { ...database, ...part } };
}

function withFiles(part: Partial<FilesDisk>): Examination {
  return { ...healthy, files: { ...files, ...part } };
}

function withDisk(freeMiB: number): Examination {
  return { ...healthy, hardware: { ...sampleHardware, disk: { ...sampleHardware.disk, freeMiB } } };
}

function withService(part: object): Examination {
  return { ...healthy, services: [{ service: { label: 'HAProxy' }, state: { ...state, ...part } }] };
}

test('a healthy machine has only findings of level ok', () => {
  const web = { writes: 'up', reads: 'up', shared: 'gluster', 'serves.shop': '20260101-120000-abcd' };
  const { findings } = DoctorReport.parse(doctorReport({ ...healthy, database, files, web }, []));

  expect(findings.filter(({ level, next }) => level !== 'ok' || next !== '')).toEqual([]);
});

test.each<[string, Examination['keylessTables'], string | undefined]>([
  ['no database', undefined, undefined],
  ['primary keys everywhere', [], 'ok'],
  ['a table without a primary key', ['`shop`.`visits`'], 'warning'],
])('a node with %s', (_, keylessTables, level) => {
  const { findings } = doctorReport({ ...healthy, keylessTables }, []);
  expect(findings.find(({ id }) => id === 'primary-keys')?.level).toBe(level);
});

test('the advice never contains a name with which an application could run a command', () => {
  const tables = ['`shop`.`a` \\! id #`'];
  const { findings } = doctorReport({ ...healthy, keylessTables: tables, myisamTables: tables }, []);
  expect(findings.find(({ id }) => id === 'primary-keys')?.next).toMatch(/^ALTER TABLE DATABASE.TABLE ADD/);
  expect(findings.find(({ id }) => id === 'table-engines')?.next).toMatch(
    /ALTER TABLE DATABASE.TABLE ENGINE/,
  );
});

test('a service that does not run is reported with the cause from its log', () => {
  const log = [
    '0 [ERROR] of a former start',
    'Starting mariadb.service - MariaDB 10.11 database server...',
    "0 [ERROR] /usr/sbin/mariadbd: unknown variable 'innodb_buffer_pool_instancez=4'",
    "0 [ERROR] Plugin 'InnoDB' registration as a STORAGE ENGINE failed.",
    '0 [ERROR] Aborting',
    'mariadb.service: Failed with result error.',
  ];
  const services = [{ service: { label: 'MariaDB' }, state: { ...state, active: 'failed' }, log }] as const;
  const { findings } = doctorReport({ ...healthy, services }, []);
  expect(findings.find(({ level }) => level === 'failure')?.evidence).toMatch(
    /its log says: .*instancez=4'"$/,
  );
});

test('a service that only the agent starts may be disabled', () => {
  const keepalived = {
    service: { label: 'keepalived', startedBy: 'agent' },
    state: { ...state, enabled: false },
  } as const;

  expect(doctorReport({ ...healthy, services: [keepalived] }, []).findings[0]).toMatchObject({ level: 'ok' });
});

test.each<[string, Examination, string, 'warning' | 'failure', string]>([
  ['a missing service', withService({ installed: false }), 'service-haproxy', 'failure', 'not installed'],
  [
    'a failed service',
    withService({ active: 'failed', ended: 'signal KILL' }),
    'service-haproxy',
    'failure',
    'failed (signal KILL)',
  ],
  ['a disabled service', withService({ enabled: false }), 'service-haproxy', 'warning', 'does not start'],
  ['little disk space', withDisk(900), 'disk', 'warning', '900 MiB of 20000 MiB'],
  ['almost no disk space', withDisk(10), 'disk', 'failure', '10 MiB of 20000 MiB'],
  [
    'little memory',
    { ...healthy, hardware: { ...sampleHardware, memoryMiB: 512, limited: true } },
    'memory',
    'warning',
    'only 512 MiB of memory (a cgroup limit)',
  ],
  [
    'a clock that is not synchronised',
    { ...healthy, clockSynchronised: false },
    'clock',
    'warning',
    'not synchronised',
  ],
  [
    'a certificate that was not renewed',
    { ...healthy, certificateDaysLeft: 13.9 },
    'certificate',
    'warning',
    'in 13 days',
  ],
  ['an expired certificate', { ...healthy, certificateDaysLeft: -2 }, 'certificate', 'failure', '2 days ago'],
  [
    'a store that does not answer',
    { ...healthy, store: { writable: false, sentence: 'etcd does not answer' } },
    'store',
    'failure',
    'etcd does not answer',
  ],
  ...(
    [
      ['writes', 'down', 'failure', 'database writes'],
      ['reads', 'down', 'failure', 'database reads'],
      ['reads', 'none', 'warning', 'database reads'],
    ] as const
  ).map(([what, state, level, evidence]): [string, Examination, string, 'warning' | 'failure', string] => [
    `database ${what} with the state ${state}`,
    { ...healthy, web: { [what]: state } },
    `database-${what}`,
    level,
    evidence,
  ]),
  [
    'common files that do not answer',
    { ...healthy, web: { shared: 'silent' } },
    'shared-files',
    'failure',
    '/var/lib/muster/shared',
  ],
  [
    'a database on RAID 0',
    withDatabase({ mirror: { state: 'none', array: 'md1', level: 'raid0' } }),
    'db-mirror',
    'warning',
    'md1 (raid0)',
  ],
  [
    'an array that has lost a disk',
    withDatabase({ mirror: { state: 'degraded', array: 'md0', level: 'raid1' } }),
    'db-mirror',
    'failure',
    '/var/lib/mysql is on md0 (raid1)',
  ],
  [
    'a database on a disk with strictatime',
    withDatabase({ mount: { ...mount, options: ['rw', 'nodiratime'] } }),
    'db-atime',
    'warning',
    'strictatime',
  ],
  [
    'a database that the kernel may swap out',
    withDatabase({ swap: { swappiness: 60, devices: ['/dev/sda2'] } }),
    'db-swap',
    'warning',
    'vm.swappiness is 60, with swap on /dev/sda2',
  ],
  [
    'a slow disk',
    withDatabase({ syncs: { timesMs: [1, 25, 24.96, 2, 90] } }),
    'db-sync',
    'warning',
    '25.0 ms',
  ],
  [
    'a read-only disk',
    withDatabase({ syncs: { error: 'read-only file system' } }),
    'db-sync',
    'failure',
    '/var/lib/mysql fails: read-only',
  ],
  [
    'little disk space for the database',
    withDatabase({ freeMiB: 900 }),
    'db-space',
    'warning',
    '900 MiB of 20000',
  ],
  [
    'almost no disk space for the database',
    withDatabase({ freeMiB: 90 }),
    'db-space',
    'failure',
    '90 MiB of 20000',
  ],
  [
    'a GlusterFS volume on another file system',
    withFiles({ mount: { ...mount, type: 'ext4' } }),
    'storage-xfs',
    'warning',
    '/srv/muster is on ext4',
  ],
  [
    'common files on a disk with strictatime',
    withFiles({ mount: { ...mount, options: ['rw'] } }),
    'storage-atime',
    'warning',
    'strictatime',
  ],
  [
    'little disk space for the common files',
    withFiles({ freeMiB: 900 }),
    'storage-space',
    'warning',
    '900 MiB of 20000',
  ],
  [
    'almost no disk space for the common files',
    withFiles({ freeMiB: 90 }),
    'storage-space',
    'failure',
    '90 MiB of 20000',
  ],
  ['drift', { ...healthy, driftsLastHour: 3 }, 'drift', 'warning', '3'],
  [
    'a name that does not resolve',
    { ...healthy, dns: [{ name: 'deb.debian.org', error: 'no server' }] },
    'dns-deb.debian.org',
    'warning',
    'no server',
  ],
  [
    'no systemd',
    { ...healthy, hardware: { ...sampleHardware, init: 'none' } },
    'start',
    'warning',
    'without systemd',
  ],
])('%s is a problem, and the finding has a next step', (_, seen, id, level, evidence) => {
  const finding = doctorReport(seen, []).findings.find((one) => one.id === id);

  expect(finding).toMatchObject({ level, evidence: expect.stringContaining(evidence) });
  expect(finding?.next).not.toBe('');
});

test('an unknown state of the clock is not a problem', () => {
  const finding = doctorReport({ ...healthy, clockSynchronised: undefined }, []).findings.find(
    (one) => one.id === 'clock',
  );

  expect(finding?.level).toBe('ok');
});

test.each<[string, Examination, string]>([
  ['a disk that may be mirrored', withDatabase({ mirror: { state: 'unknown' } }), 'db-mirror'],
  ['a disk with relatime', withDatabase({ mount: { ...mount, options: ['rw', 'relatime'] } }), 'db-atime'],
  ['a low vm.swappiness', withDatabase({ swap: { swappiness: 10, devices: ['/dev/sda2'] } }), 'db-swap'],
  ['an unknown vm.swappiness', withDatabase({ swap: { devices: ['/dev/sda2'] } }), 'db-swap'],
])('%s is not a problem', (_, seen, id) => {
  expect(doctorReport(seen, []).findings.find((one) => one.id === id)?.level).toBe('ok');
});

test('unknown values are reported as not known, not as a problem', () => {
  const { mount: _mount, ...unseen } = database;
  const unknown: DatabaseDisk = { ...unseen, mirror: { state: 'unknown' }, syncs: undefined };
  const report = doctorReport({ ...healthy, database: unknown }, []);
  const findings = report.findings.filter(({ id }) => id.startsWith('db-'));

  expect(findings.map(({ id, level }) => [id, level])).toEqual([
    ['db-mirror', 'ok'],
    ['db-atime', 'ok'],
    ['db-swap', 'ok'],
    ['db-space', 'ok'],
  ]);
  expect(findings.filter(({ evidence }) => evidence.includes('not known'))).toHaveLength(2);
});

test('common files without GlusterFS may be on any file system', () => {
  const { findings } = doctorReport(withFiles({ gluster: false, mount: { ...mount, type: 'ext4' } }), []);

  expect(findings.filter(({ level }) => level !== 'ok')).toEqual([]);
});

test('other details of the web role are not reported as databases', () => {
  const web = { shared: 'local', 'has.shop': 'r1', 'serves.shop': 'r1' };
  const { findings } = doctorReport({ ...healthy, web }, []);

  expect(findings.filter(({ id }) => id.startsWith('database-'))).toEqual([]);
});

test('the risks of the cluster are warnings, and the store is reported only once', () => {
  const noNfs = { code: 'no-nfs', sentence: 'The kernel of b2 cannot do it.', next: 'muster settings set x' };
  const store = { code: 'store-not-writable', sentence: 'Nothing new can be decided', next: 'muster doctor' };
  const { findings } = DoctorReport.parse(doctorReport(healthy, [store, noNfs]));

  expect(findings.filter(({ level }) => level !== 'ok')).toEqual([
    { id: 'risk-no-nfs', level: 'warning', evidence: noNfs.sentence, next: noNfs.next },
  ]);
});
