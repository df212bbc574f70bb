import { describe, expect, it } from 'vitest';
import {
  backupNode,
  hostsWithoutBackups,
  isCopyDue,
  keptCopies,
  logsBetween,
  pauseAfter,
  restoreSources,
  spareLogs,
} from '../../../../coordinator/decide/backups.ts';
import type { Copy } from '../../../../coordinator/protocol/backups.ts';
import { BackupSettings, backupMark } from '../../../../roles/model/backup.ts';
import type { View } from '../../../../roles/model/view.ts';
import { type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

const able = { [backupMark.name]: backupMark.value };
const db = (ordinal: number, serves: string, more: Partial<NodeSketch> = {}): NodeSketch => ({
  ordinal,
  roles: ['db', 'web'],
  details: { node: able, db: { serves } },
  ...more,
});

describe('the node that makes the backups', () => {
  it.each<{ what: string; nodes: readonly NodeSketch[]; voters: readonly number[]; is: string | undefined }>([
    { what: 'the only one', nodes: [db(1, 'primary')], voters: [1], is: 'b1' },
    { what: 'a replica', nodes: [db(1, 'replica'), db(2, 'primary')], voters: [1, 2], is: 'b1' },
    {
      what: 'the last of two replicas',
      nodes: [db(1, 'primary'), db(2, 'replica'), db(3, 'replica')],
      voters: [1, 2, 3],
      is: 'b3',
    },
    {
      what: 'the primary, if no replica is a voter',
      nodes: [db(1, 'primary'), db(2, 'replica')],
      voters: [1],
      is: 'b1',
    },
    {
      what: 'the primary, if the replica is silent',
      nodes: [db(1, 'primary'), db(2, 'replica', { verdict: 'unreachable' })],
      voters: [1, 2],
      is: 'b1',
    },
    {
      what: 'still the replica, if it is only late',
      nodes: [db(1, 'primary'), db(2, 'replica', { verdict: 'suspect' })],
      voters: [1, 2],
      is: 'b2',
    },
    {
      what: 'no node with an older version',
      nodes: [db(1, 'primary', { details: { db: { serves: 'primary' } } })],
      voters: [1],
      is: undefined,
    },
    {
      what: 'none without the common files',
      nodes: [db(1, 'primary', { roles: ['db'] })],
      voters: [1],
      is: undefined,
    },
    { what: 'none without a database', nodes: [db(1, 'nothing')], voters: [1], is: undefined },
  ])('is $what', ({ nodes, voters, is }) => {
    const members = voters.map((ordinal) => recordOf(ordinal).id);
    expect(backupNode({ ...viewOf(...nodes), voters: { members } })?.record.name).toBe(is);
  });
});

describe('the hosts whose locks may be removed', () => {
  const web: NodeSketch = { ordinal: 1, roles: ['db', 'web'], details: { node: { host: 'one' } } };
  const left: NodeSketch = { ordinal: 2, roles: ['db'], details: { node: { host: 'two' } } };
  const storage: NonNullable<View['storage']> = {
    driver: 'gluster',
    bricks: [recordOf(1).id],
    since: '2026-01-01T00:00:00.000Z',
    epoch: 1,
  };
  const hostsIn = (node: NodeSketch, more: Partial<View> = {}): readonly string[] =>
    hostsWithoutBackups({ ...viewOf(web, node), confirmed: true, storage, ...more });

  it('are those of nodes without the role web', () => {
    expect(hostsIn(left)).toEqual(['two']);
  });

  it.each<[string, Partial<NodeSketch>]>([
    ['still ends the role', { applied: { web: 'r1' } }],
    ['is cut off', { verdict: 'unreachable' }],
    ['has the host name of a web server', { details: { node: { host: 'one' } } }],
    ['has an older version', { details: {} }],
  ])('exclude a node that %s', (_what, more) => {
    expect(hostsIn({ ...left, ...more })).toEqual([]);
  });

  it.each<[string, Partial<View>]>([
    ['the backups are elsewhere', { settings: { backup: BackupSettings.parse({ target: '/mnt/backups' }) } }],
    [
      'the files are on a file server, which stays mounted',
      { storage: { ...storage, driver: 'external', bricks: [] } },
    ],
  ])('are none if %s', (_what, more) => {
    expect(hostsIn(left, more)).toEqual([]);
  });

  it('are none while the decisions may be outdated', () => {
    const { confirmed: _confirmed, ...view } = viewOf(web, left);
    expect(hostsWithoutBackups({ ...view, storage })).toEqual([]);
  });
});

const local = (day: number, hour: number): Date => new Date(2026, 0, day, hour);
const copy = (kind: Copy['kind'], at: Date, part: Partial<Copy> = {}): Copy => {
  return { id: `${kind} ${at.toISOString()}`, kind, at: at.toISOString(), node: recordOf(1).id, ...part };
};

describe('a copy of all data is due', () => {
  const long = local(1, 0);
  it.each([
    { when: 'there is none', last: undefined, logsSince: long, now: local(5, 12), due: true },
    { when: 'a night has come', last: local(4, 12), logsSince: long, now: local(5, 3), due: true },
    { when: 'not before the night', last: local(4, 12), logsSince: long, now: local(5, 0), due: false },
    { when: 'not twice in a night', last: local(5, 2), logsSince: long, now: local(5, 23), due: false },
    { when: 'the logs begin later', last: local(5, 3), logsSince: local(5, 4), now: local(5, 5), due: true },
    {
      when: 'at once on a new replica',
      last: new Date(2026, 0, 5, 4, 50),
      logsSince: new Date(2026, 0, 5, 4, 59),
      now: local(5, 5),
      due: true,
    },
    {
      when: 'not for logs of the future',
      last: local(5, 4),
      logsSince: local(5, 9),
      now: local(5, 5),
      due: false,
    },
  ])('$when', ({ last, logsSince, now, due }) => {
    const copies = last === undefined ? [] : [copy('databases', last)];
    expect(isCopyDue([...copies, copy('log', now)], logsSince, now)).toBe(due);
  });
});

it.each([
  { failures: 2, minutes: 1 },
  { failures: 3, minutes: 2 },
  { failures: 5, minutes: 8 },
  { failures: 6, minutes: 15 },
  { failures: 2_000, minutes: 15 },
])('after $failures failures in a row, the next copy waits for $minutes minutes', ({ failures, minutes }) => {
  expect(pauseAfter(failures)).toBe(minutes * 60_000);
});

describe('the databases of a moment are restored from', () => {
  const since = { since: local(1, 0).toISOString() };
  const data = [copy('databases', local(3, 2)), copy('databases', local(4, 2))];
  const [third, fourth] = data;
  const logs = [
    copy('log', local(3, 23), since),
    copy('log', local(4, 12), since),
    copy('log', local(4, 13), since),
  ];
  const late = copy('log', local(4, 14), { since: local(4, 3).toISOString() });
  it.each([
    { what: 'nothing before the first copy', to: local(2, 0), copies: [...data, ...logs], sources: [] },
    {
      what: 'the copy before it and the first log after it',
      to: local(3, 12),
      copies: [...data, ...logs],
      sources: [{ databases: third, log: logs[0] }],
    },
    {
      what: 'the newest copy, or the one before it',
      to: local(4, 12),
      copies: [...data, ...logs],
      sources: [
        { databases: fourth, log: logs[1] },
        { databases: third, log: logs[1] },
      ],
    },
    {
      what: 'the last log, if none reaches the moment',
      to: local(5, 0),
      copies: [third, ...logs],
      sources: [{ databases: third, log: logs[2] }],
    },
    {
      what: 'no log that begins after the copy',
      to: local(4, 13),
      copies: [fourth, late],
      sources: [{ databases: fourth }],
    },
  ])('$what', ({ to, copies, sources }) => {
    expect(
      restoreSources(
        copies.filter((one) => one !== undefined),
        to,
      ),
    ).toEqual(sources);
  });
});

it('of the logs, the last of each day stays, also that from before a restore', () => {
  const log = (id: string, at: string, since: string): Copy => ({
    id,
    kind: 'log',
    node: recordOf(1).id,
    at,
    since,
  });
  const logs = [
    log('too old', '2026-01-03T23:00:00Z', 'first'),
    log('yesterday', '2026-01-04T23:00:00Z', 'first'),
    log('morning', '2026-01-05T09:00:00Z', 'first'),
    log('before the loss', '2026-01-05T14:00:00Z', 'first'),
    log('restored', '2026-01-05T15:00:00Z', 'second'),
    log('latest', '2026-01-05T16:00:00Z', 'second'),
  ];
  const copies = [...logs, copy('databases', local(1, 1))];
  expect(spareLogs(copies, BackupSettings.parse({ days: 2 }))).toEqual(['too old', 'morning', 'restored']);
});

it('the settings say how long copies are kept', () => {
  const kept = keptCopies(BackupSettings.parse({ days: 3, weeks: 0, months: 2 })).map((words) =>
    words.join(' '),
  );
  const daily = '--keep-last 1 --keep-daily 3';
  expect(kept).toEqual([
    `--tag databases --group-by  --keep-within 3d ${daily} --keep-weekly 0 --keep-monthly 2`,
    `--tag files --group-by  --keep-within 1d ${daily} --keep-weekly 0 --keep-monthly 2`,
  ]);
});

it.each([
  {
    first: 'binlog.000009',
    end: 'binlog.000011:4711',
    names: ['binlog.000009', 'binlog.000010', 'binlog.000011'],
  },
  { first: 'binlog.000009', end: 'binlog.000009:4', names: ['binlog.000009'] },
  { first: 'binlog.000009', end: undefined, names: ['binlog.000009'] },
])('from $first to $end are $names', ({ first, end, names }) => {
  expect(logsBetween(first, end)).toEqual(names);
});
