import { describe, expect, it } from 'vitest';
import { type DiskState, diskDetails } from '../../../../roles/model/disk-report.ts';
import type { Health } from '../../../../roles/model/facts.ts';
import { type Answer, nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { brickOf } from '../../../../roles/model/storage.ts';
import type { NodeView, View } from '../../../../roles/model/view.ts';
import { storage } from '../../../../roles/storage/index.ts';
import { rowOf, volumeOptions } from '../../../../roles/storage/volume.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { nodeOf } from '../../../support/sketches.ts';
import {
  absent,
  b1,
  b2,
  b3,
  content,
  done,
  health,
  held,
  ids,
  info,
  local,
  marked,
  node,
  output,
  plan,
  pool,
  running,
  seenBy,
  settings,
  volumeOn,
} from '../../../support/storage-sketches.ts';

/** A node with this state of the disk below its copy. */
function onDisk(ordinal: number, state: DiskState): NodeView {
  const made = node(ordinal);
  const disk = diskDetails({ storage: { on: '/srv', state, freeMiB: 4_000, sizeMiB: 8_000 } });
  const details = { ...made.facts?.details, node: disk };
  return made.facts === undefined ? made : { ...made, facts: { ...made.facts, details } };
}

describe('the plan of a storage node', () => {
  it('creates the folder on a single node, and then does not change it', () => {
    const at = (answer: Answer): Observed => ({ ...nothingObserved, answers: { content: answer } });
    expect(done(plan(seenBy(1, local), at(content.absent)))).toEqual([
      'install -d -m 0755 /srv/muster/files',
    ]);
    expect(plan(seenBy(1, local), at(content.some))).toEqual([]);
    expect(plan(seenBy(1, undefined), at(content.absent))).toEqual([]);
  });

  it.each([
    { state: 'starting' as const, steps: 0 },
    { state: 'ready' as const, steps: 1 },
  ])('installs GlusterFS on a single node when it serves pages (web is $state)', ({ state, steps }) => {
    const ready = { state: 'ready', reason: '' } as const;
    const single = nodeOf({
      ordinal: 1,
      roles: ['web', 'storage'],
      health: { web: { state, reason: '' }, storage: ready },
    });
    const view = seenBy(1, local, [single]);
    const observed = { ...nothingObserved, answers: { content: content.some } };
    expect(plan(view, observed)).toHaveLength(steps);
  });

  it('sets up GlusterFS first', () => {
    const view = seenBy(2, volumeOn(1));
    const install = plan(view, nothingObserved);
    const kinds = [...install, ...plan(view, applySteps(nothingObserved, install))].map(({ kind }) => kind);
    expect(kinds).toEqual(['packages', 'file', 'file', 'service', 'service']);
  });

  const one = volumeOn(1);

  it('makes the folder above the brick accessible only to root', () => {
    const at = (access: string): string[] =>
      done(plan(seenBy(1, one), running(seenBy(1, one), { access: output(access), content: content.some })));
    expect(at('755\n')).toContain('chmod go-rwx /srv/muster');
    expect(at('700\n')).not.toContain('chmod go-rwx /srv/muster');
  });

  const three = volumeOn(1, 2, 3);
  const cases: readonly { what: string; view: View; observed: Observed; steps: readonly string[] }[] = [
    {
      what: 'the managing node creates the volume over the existing folder',
      view: seenBy(1, one),
      observed: running(seenBy(1, one), { volume: absent, content: content.some }),
      steps: [
        `gluster volume create muster ${brickOf(b1)} force`,
        `gluster volume set muster ${Object.entries(volumeOptions).flat().join(' ')}`,
        'gluster volume start muster force',
      ],
    },
    {
      what: 'after an interruption, the managing node continues with the created volume',
      view: seenBy(1, one),
      observed: marked(running(seenBy(1, one), { volume: info([b1], 'Created', []) })),
      steps: [
        `gluster volume set muster ${Object.entries(volumeOptions).flat().join(' ')}`,
        'gluster volume start muster force',
      ],
    },
    {
      what: 'the volume looks up the former files when the web server of the node uses the volume',
      view: seenBy(1, one),
      observed: running(seenBy(1, one), { volume: info([b1]) }),
      steps: [
        'install -d -m 0700 /run/muster/adopt',
        `mount -t glusterfs -o nosuid,nodev ${b1}.muster:/muster /run/muster/adopt`,
        'find /run/muster/adopt -ignore_readdir_race -links 0',
        'file',
        'umount /run/muster/adopt',
      ],
    },
    {
      what: 'the volume does not look up the former files before that',
      view: seenBy(1, one, [node(1, {}, 'local'), node(2), node(3)]),
      observed: running(seenBy(1, one), { volume: info([b1]) }),
      steps: [],
    },
    {
      what: 'nodes are added to the pool when their GlusterFS runs',
      view: seenBy(1, one, [node(1), node(2), node(3, {})]),
      observed: marked(running(seenBy(1, one), { volume: info([b1]), pool: pool() })),
      steps: [`gluster peer probe ${b2}.muster`],
    },
    {
      what: 'a node that has lost the role storage is removed from the pool',
      view: seenBy(1, one, [node(1), node(2)]),
      observed: marked(running(seenBy(1, one), { volume: info([b1]) })),
      steps: [`gluster peer detach ${b3}.muster force`],
    },
    {
      what: 'one copy becomes two first',
      view: seenBy(1, three),
      observed: marked(running(seenBy(1, three), { volume: info([b1]) })),
      steps: [`gluster volume add-brick muster replica 2 ${brickOf(b2)} force`],
    },
    {
      what: 'copies are not added before both new nodes are connected',
      view: seenBy(1, three, [node(1), node(2), node(3, {})]),
      observed: marked(running(seenBy(1, three), { volume: info([b1]), pool: pool(b2) })),
      steps: [],
    },
    {
      what: 'copies are not added before both new nodes follow the decision',
      view: seenBy(1, three, [node(1), node(2), node(3, { glusterd: 'runs', part: 'free', epoch: '8' })]),
      observed: marked(running(seenBy(1, three), { volume: info([b1]) })),
      steps: [],
    },
    {
      what: 'GlusterFS restarts if it missed a change that all other nodes have',
      view: seenBy(2, three, [node(1, held), node(2), node(3, held)]),
      observed: running(seenBy(2, three), { volume: info([b1]) }),
      steps: ['service'],
    },
    {
      what: 'GlusterFS does not restart while a change is in progress',
      view: seenBy(2, three, [node(1, held), node(2), node(3)]),
      observed: running(seenBy(2, three), { volume: info([b1]) }),
      steps: [],
    },
    {
      what: 'only the managing node changes the volume',
      view: seenBy(2, three),
      observed: running(seenBy(2, three), { volume: info([b1]) }),
      steps: [],
    },
    {
      what: 'one of three copies moves to another node',
      view: seenBy(
        1,
        volumeOn(1, 2, 4),
        [1, 2, 3, 4].map((ordinal) => node(ordinal)),
      ),
      observed: marked(
        running(seenBy(1, three), { volume: info([b1, b2, b3]), pool: pool(b2, b3, ...ids(4)) }),
      ),
      steps: [`gluster volume replace-brick muster ${brickOf(b3)} ${brickOf(ids(4)[0] ?? '')} commit force`],
    },
    {
      what: 'three more nodes add space, and files move there',
      view: seenBy(
        1,
        volumeOn(1, 2, 3, 4, 5, 6),
        [1, 2, 3, 4, 5, 6].map((ordinal) => node(ordinal)),
      ),
      observed: marked(
        running(seenBy(1, three), { volume: info([b1, b2, b3]), pool: pool(...ids(2, 3, 4, 5, 6)) }),
      ),
      steps: [
        `gluster volume add-brick muster ${ids(4, 5, 6).map(brickOf).join(' ')} force`,
        'gluster volume rebalance muster start',
      ],
    },
    {
      what: 'the bricks of a volume with a foreign brick are not changed',
      view: seenBy(1, three),
      observed: marked(
        running(seenBy(1, three), { volume: output('Status: Started\nBrick1: elsewhere:/data\n') }),
      ),
      steps: [`gluster volume set muster ${Object.entries(volumeOptions).flat().join(' ')}`],
    },
    {
      what: 'a brick whose disk does not answer is ended, because the clients wait for it',
      view: seenBy(2, three, [node(1), onDisk(2, 'silent'), node(3)]),
      observed: running(seenBy(2, three), { volume: info([b1, b2, b3]) }),
      steps: ['pkill --signal KILL --ns 1 --nslist pid --euid 0 --exact glusterfsd'],
    },
    {
      what: 'a brick is not ended if another copy is not available',
      view: seenBy(2, three, [node(1), onDisk(2, 'silent'), onDisk(3, 'silent')]),
      observed: running(seenBy(2, three), { volume: info([b1, b2, b3]) }),
      steps: [],
    },
    {
      what: 'the only copy is not ended',
      view: seenBy(2, volumeOn(2), [node(1), onDisk(2, 'silent'), node(3)]),
      observed: marked(running(seenBy(2, volumeOn(2)), { volume: info([b2]) })),
      steps: [],
    },
    {
      what: 'a brick is not started while its disk does not answer',
      view: seenBy(2, three, [node(1), onDisk(2, 'silent'), node(3)]),
      observed: running(seenBy(2, three), { volume: info([b1, b2, b3]), brick: output('', 1) }),
      steps: [],
    },
    {
      what: 'the former files of a node without a brick are kept under another name',
      view: seenBy(3, one),
      observed: running(seenBy(3, one), { volume: absent, content: content.some }),
      steps: [
        'mv --no-target-directory --backup=numbered /srv/muster/files /srv/muster/former-9',
        'install -d -m 0755 /srv/muster/files',
      ],
    },
    {
      what: 'the files of a node are not renamed while the volume still uses them',
      view: seenBy(3, volumeOn(1, 2, 4)),
      observed: running(seenBy(3, three), { volume: info([b1, b2, b3]), content: content.some }),
      steps: [],
    },
    {
      what: 'nothing is changed while GlusterFS does not answer',
      view: seenBy(1, three),
      observed: running(seenBy(1, three), { volume: { ok: false, error: 'refused' }, content: content.some }),
      steps: [],
    },
  ];
  it.each(cases)('$what', ({ view, observed, steps }) => expect(done(plan(view, observed))).toEqual(steps));
});

describe('the health of storage', () => {
  const three = volumeOn(1, 2, 3);
  const at = (self: number, answers: Readonly<Record<string, Answer>>): Health => {
    const view = seenBy(self, three);
    return health(view, running(view, answers));
  };
  const complete = { volume: info([b1, b2, b3]) };
  it.each([
    { what: 'complete', is: at(1, complete), state: 'ready', reason: /complete/ },
    {
      what: 'another copy lacks changes',
      is: at(1, { ...complete, backlog: output('x'.repeat(1_234)) }),
      state: 'starting',
      reason: /files left: about 1000/,
    },
    {
      what: 'the brick does not run',
      is: at(1, { ...complete, brick: output('', 1) }),
      state: 'failing',
      reason: /brick/,
    },
    {
      what: 'GlusterFS does not answer',
      is: at(1, { volume: output('', 110) }),
      state: 'failing',
      reason: /does not report/,
    },
    {
      what: 'the volume does not include the node yet',
      is: at(2, { volume: info([b1]) }),
      state: 'starting',
      reason: /not include/,
    },
    {
      what: 'the volume is stopped',
      is: at(1, { volume: info([b1, b2, b3], 'Stopped') }),
      state: 'starting',
      reason: /being started/,
    },
  ])('$what', ({ is, state, reason }) => {
    expect(is).toMatchObject({ state, reason: expect.stringMatching(reason) as string });
  });

  it('reports the details that the leader needs', () => {
    const view = seenBy(1, three);
    const observed = marked(running(view, { ...complete, disk: output('xfs rw,relatime\n') }));
    expect(storage.details?.({ view, settings, observed })).toEqual({
      disk: 'xfs',
      glusterd: 'runs',
      epoch: '9',
      part: 'held',
      row: rowOf([b1, b2, b3]),
      version: '0',
      backlog: 'none',
      volume: 'started',
      adopted: 'yes',
    });
  });
});

it.each([
  { what: 'in every cycle while a node has to join', row: undefined, kept: false },
  { what: 'in every cycle while the volume has to grow', row: rowOf([b1]), kept: false },
  { what: 'rarely when all nodes know the volume', row: rowOf([b1, b2, b3]), kept: true },
])('the managing node lists the pool $what', ({ row, kept }) => {
  const third = node(3, row === undefined ? { glusterd: 'runs' } : { glusterd: 'runs', row });
  const view = seenBy(1, volumeOn(1, 2, 3), [node(1, held), node(2, held), third]);
  const { pool: question } = storage.wants({ view, settings }).questions;
  expect(question?.kind === 'program' && question.kept !== undefined).toBe(kept);
});
