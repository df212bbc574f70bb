import { describe, expect, it } from 'vitest';
import { nextRotationStep } from '../../../../coordinator/decide/rotate-authority.ts';
import {
  type AuthorityRotation,
  rotationFact,
  rotationReport,
} from '../../../../roles/model/authority-rotation.ts';
import type { Decided } from '../../../../roles/model/decisions.ts';
import type { View } from '../../../../roles/model/view.ts';
import { type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

const at = '2026-01-01T12:00:00.000Z';
const [b1, b2, b3, b4] = [1, 2, 3, 4].map((ordinal) => recordOf(ordinal).id) as [
  string,
  string,
  string,
  string,
];
const signature = Buffer.alloc(64, 7).toString('base64url');

function rotation(part: Partial<AuthorityRotation> = {}): AuthorityRotation {
  const keys = { members: { [b1]: 'key', [b2]: 'key' }, removed: { [b4]: at }, signatures: {} };
  const texts = { clusterId: 'c', startedAt: at, former: 'pin', certificate: 'pem' };
  return { ...texts, ...keys, number: 1, stage: 'trusted', ...part };
}

const trusted = rotation();
const inUse = rotation({ stage: 'in-use', signatures: { [b1]: signature, [b2]: signature } });
const complete = rotation({ ...inUse, stage: 'complete' });

/** A node that has carried out the present stage of a rotation. */
const done = (ordinal: number, of: AuthorityRotation): NodeSketch => {
  const report = rotationReport(of, of.stage === 'trusted' ? signature : '');
  return { ordinal, details: { node: { [rotationFact]: report } } };
};

const removal = (nodeId: string, time = at): Decided['tombstones'] => ({
  [nodeId]: { tombstone: { clusterId: 'c', generation: 1, nodeId, at: time }, signature },
});
const sealedTo = (...nodes: string[]): Decided['secrets'] => ({
  'authority-next': Object.fromEntries(nodes.map((id) => [id, { to: '', ephemeralKey: '', box: '' }])),
});

interface Case {
  readonly when: string;
  readonly view?: View;
  readonly rotations?: readonly AuthorityRotation[];
  readonly tombstones?: Decided['tombstones'];
  readonly secrets?: Decided['secrets'];
  readonly step: unknown;
}

const both = (of: AuthorityRotation): View => viewOf(done(1, of), done(2, of));
const later = '2026-02-01T12:00:00.000Z';

describe('the authority of the cluster', () => {
  const cases: readonly Case[] = [
    { when: 'no node was removed', tombstones: {}, step: undefined },
    { when: 'a node was removed', step: { does: 'start', number: 1, removed: { [b4]: at } } },
    { when: 'the rotation for the removal is complete', rotations: [complete], step: undefined },
    {
      when: 'another node was removed after the last rotation',
      rotations: [complete],
      tombstones: { ...removal(b4), ...removal(b3) },
      step: { does: 'start', number: 2, removed: { [b3]: at } },
    },
    {
      when: 'the same node joined again and was removed again',
      rotations: [complete],
      tombstones: removal(b4, later),
      step: { does: 'start', number: 2, removed: { [b4]: later } },
    },
    {
      when: 'another node was removed during a rotation, which ends first',
      rotations: [trusted],
      tombstones: { ...removal(b4), ...removal(b3) },
      step: { does: 'advance', rotation: inUse },
    },
    {
      when: 'one node does not accept the new one yet',
      view: viewOf(done(1, trusted), { ordinal: 2 }),
      rotations: [trusted],
      step: undefined,
    },
    {
      when: 'a node with an older version of muster, or without facts, is alive',
      view: viewOf(done(1, trusted), { ordinal: 2, silent: true }),
      rotations: [trusted],
      step: undefined,
    },
    {
      when: 'a node rebooted and is not dead yet',
      view: viewOf(done(1, trusted), { ordinal: 2, verdict: 'unreachable' }),
      rotations: [trusted],
      step: undefined,
    },
    {
      when: 'all living nodes accept the new one',
      view: viewOf(done(1, trusted), { ordinal: 2, verdict: 'dead' }),
      rotations: [trusted],
      step: { does: 'advance', rotation: { ...inUse, signatures: { [b1]: signature } } },
    },
    {
      when: 'all nodes have signed',
      view: both(trusted),
      rotations: [trusted],
      step: { does: 'advance', rotation: inUse },
    },
    {
      when: 'a node that joined meanwhile has signed too',
      view: viewOf(done(1, trusted), done(2, trusted), done(3, trusted)),
      rotations: [trusted],
      step: { does: 'advance', rotation: inUse },
    },
    {
      when: 'the nodes still report the former stage',
      view: both(trusted),
      rotations: [inUse],
      step: undefined,
    },
    {
      when: 'all nodes have new certificates',
      view: both(inUse),
      rotations: [inUse],
      step: { does: 'advance', rotation: complete },
    },
    {
      when: 'all nodes with the key of the new one are gone before it is in use',
      view: both(trusted),
      rotations: [trusted],
      secrets: sealedTo(b3),
      step: { does: 'start', number: 2, removed: { [b4]: at } },
    },
  ];

  it.each(cases)('$when', ({ view = both(trusted), step, ...decided }) => {
    const { rotations = [], tombstones = removal(b4), secrets = sealedTo(b1) } = decided;
    expect(nextRotationStep(view, { rotations, tombstones, secrets, formerOperators: {} })).toEqual(step);
  });

  it.each([
    { when: 'still has the key as a voter', holders: [b1, b2], rotations: [], starts: false },
    { when: 'no longer gets the key', holders: [b1], rotations: [], starts: true },
    {
      when: 'was the reason for the last one',
      holders: [b1],
      rotations: [{ ...complete, removed: { [b2]: at } }],
      starts: false,
    },
  ])('when a node without an operator $when', ({ holders, rotations, starts }) => {
    const secrets = { authority: sealedTo(...holders)['authority-next'] ?? {} };
    const decided = { rotations, tombstones: {}, secrets, formerOperators: { [b2]: { since: at } } };
    const step = starts ? { does: 'start', number: 1, removed: { [b2]: at } } : undefined;
    expect(nextRotationStep(both(trusted), decided)).toEqual(step);
  });
});
