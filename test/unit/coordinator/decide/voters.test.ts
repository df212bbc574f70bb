import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { nextVoterStep, type VoterStep } from '../../../../coordinator/decide/voters.ts';
import type { StoreMember } from '../../../../coordinator/store/members.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import type { View } from '../../../../roles/model/view.ts';
import type { VotersDecision } from '../../../../roles/model/voters.ts';
import { memberDetails } from '../../../../roles/node/member.ts';
import { etcdNodesOf } from '../../../../roles/node/standing.ts';
import { debian, type NodeSketch, recordOf, viewOf } from '../../../support/sketches.ts';

const idOf = (ordinal: number): string => recordOf(ordinal).id;
const ordinals = [1, 2, 3, 4, 5].map((ordinal) => [idOf(ordinal), ordinal] as const);
const ordinalOf = new Map(ordinals);

/** A cluster with its etcd. Its nodes do at once what the decision says. */
class Cluster {
  sketches: NodeSketch[];
  voters: VotersDecision | undefined;
  members: StoreMember[];
  /** The nodes with a log of etcd on their disks. */
  logs = new Set([1]);
  leaving: number[] = [];
  /** The nodes on which etcd never runs, for example because its port is blocked. */
  broken = new Set<number>();
  late: number[] = [];
  formerOperators: number[] = [];
  primary = 0;

  constructor(nodes: number) {
    this.sketches = Array.from({ length: nodes }, (_, index) => ({ ordinal: index + 1 }));
    this.members = [member(1)];
  }

  set(ordinal: number, part: Partial<NodeSketch>): this {
    this.sketches = this.sketches.map((one) => (one.ordinal === ordinal ? { ...one, ...part } : one));
    return this;
  }

  isUp(ordinal: number): boolean {
    const { verdict = 'alive' } = this.sketches.find((one) => one.ordinal === ordinal) ?? { verdict: 'left' };
    return verdict === 'alive';
  }

  voting(): readonly number[] {
    return this.members
      .filter(({ learner }) => !learner)
      .map(({ node }) => ordinalOf.get(node ?? '') ?? 0)
      .sort((a, b) => a - b);
  }

  /** Whether etcd accepts changes: more than half of its voters are up, with their logs. */
  decides(): boolean {
    const up = this.voting().filter((ordinal) => this.isUp(ordinal) && this.logs.has(ordinal));
    return up.length > this.voting().length / 2;
  }

  view(): View {
    const bare = this.#view(this.sketches);
    const sketches = this.sketches.map((sketch) => {
      const self = idOf(sketch.ordinal);
      const hasMember = etcdNodesOf(bare).some(({ record }) => record.id === self);
      const isAdded = this.members.some(({ node }) => node === self);
      if (!isAdded) this.logs.delete(sketch.ordinal);
      const learner = this.members.find(({ node }) => node === self)?.learner === true;
      if (learner && bare.voters?.joining?.added === true) this.logs.add(sketch.ordinal);
      const text = this.logs.has(sketch.ordinal) ? 'snap\nwal' : '';
      const observed = { ...nothingObserved, answers: { member: { ok: true, status: 200, text } as const } };
      const settled = !this.broken.has(sketch.ordinal);
      const node = memberDetails({ ...bare, self }, observed, settled || !hasMember);
      return { ...sketch, details: { node, ...sketch.details } };
    });
    return this.#view(sketches);
  }

  #view(sketches: readonly NodeSketch[]): View {
    const able = this.voting().filter((one) => this.isUp(one) && this.logs.has(one));
    const staying = able.filter((one) => !this.leaving.includes(one));
    const leader = staying.find((one) => !this.formerOperators.includes(one)) ?? staying[0] ?? able[0] ?? 1;
    const database = { primary: idOf(this.primary), since: '2026-01-01T00:00:00.000Z', epoch: 1 };
    return {
      ...viewOf(...sketches),
      self: idOf(leader),
      ...(this.voters === undefined ? {} : { voters: this.voters }),
      ...(this.primary === 0 ? {} : { database }),
    };
  }

  next(): VoterStep | undefined {
    const [leaving, late] = [this.leaving.map(idOf), this.late.map(idOf)];
    const formerOperators = this.formerOperators.map(idOf);
    const input = { view: this.view(), members: this.members, leaving, formerOperators };
    const step = nextVoterStep({ ...input, late });
    const joining = ordinalOf.get(this.voters?.joining?.node ?? '');
    if (step !== undefined || joining === undefined || this.late.includes(joining)) return step;
    // Nothing changes any more, so the time of the joining node runs out.
    this.late.push(joining);
    return this.next();
  }

  /** Carries out all steps and returns them in short words. */
  settle(): string[] {
    const steps: string[] = [];
    for (let step = this.next(); step !== undefined; step = this.next()) {
      if (steps.length > 50) throw new Error(`no end: ${steps.slice(-8).join(', ')}`);
      steps.push(this.#carryOut(step));
      if (!this.decides()) throw new Error(`etcd cannot decide after: ${steps.join(', ')}`);
    }
    return steps;
  }

  #carryOut(step: VoterStep): string {
    if (step.does === 'decide') {
      this.voters = step.voters;
      const { members, joining } = step.voters;
      const next = joining === undefined ? '' : `+${joining.added ? '' : '?'}${nameOf(joining.node)}`;
      return `${members.map(nameOf).join('')}${next}`;
    }
    if (step.does === 'add') {
      this.members.push({ ...member(ordinalOf.get(step.node) ?? 0), learner: true });
      return `add ${nameOf(step.node)}`;
    }
    const { does } = step;
    const others = this.members.filter(({ id }) => id !== step.member);
    const promoted = { ...member(ordinalOf.get(step.member) ?? 0), learner: false };
    this.members = does === 'promote' ? [...others, promoted] : others;
    return `${does} ${nameOf(step.member)}`;
  }
}

const nameOf = (id: string): string => String(ordinalOf.get(id));
const member = (ordinal: number): StoreMember => {
  return { id: idOf(ordinal), node: idOf(ordinal), learner: false, started: true };
};

/** A cluster of this size after its first voters were added. */
function grown(nodes: number): Cluster {
  const cluster = new Cluster(nodes);
  cluster.settle();
  return cluster;
}

describe('the voters', () => {
  it.each([1, 2])('stay the first node in a cluster of %i', (nodes) => {
    expect(new Cluster(nodes).settle()).toEqual([]);
  });

  it('are three in a cluster of three, added one after the other', () => {
    const steps = ['1+?2', 'add 2', '1+2', 'promote 2', '12', '12+?3', 'add 3', '12+3', 'promote 3', '123'];
    expect(new Cluster(3).settle()).toEqual(steps);
  });

  it('are two nodes and a witness', () => {
    const cluster = new Cluster(3).set(3, { witness: true, roles: [] });
    cluster.settle();
    expect(cluster.voting()).toEqual([1, 2, 3]);
  });

  const cases: readonly { what: string; change: (cluster: Cluster) => void; voters: readonly number[] }[] = [
    { what: 'nothing happens', change: () => undefined, voters: [1, 2, 3] },
    { what: 'a voter restarts', change: (all) => all.set(2, { verdict: 'unreachable' }), voters: [1, 2, 3] },
    { what: 'a voter is dead', change: (all) => all.set(1, { verdict: 'dead' }), voters: [2, 3, 4] },
    { what: 'a voter has lost its disk', change: (all) => all.logs.delete(2), voters: [1, 2, 3] },
    { what: 'a voter is being removed', change: (all) => all.leaving.push(1), voters: [2, 3, 4] },
    {
      what: 'a dead voter was removed',
      change: (all) => {
        all.sketches = all.sketches.filter(({ ordinal }) => ordinal !== 3);
      },
      voters: [1, 2, 4],
    },
    { what: 'a voter has no operator', change: (all) => all.formerOperators.push(1), voters: [2, 3, 4] },
    { what: 'two voters have none', change: (all) => all.formerOperators.push(2, 3), voters: [1, 3, 4] },
    { what: 'the other node has none', change: (all) => all.formerOperators.push(4), voters: [1, 2, 3] },
    {
      what: 'a voter is dead, and the other node has no operator',
      change: (all) => all.set(1, { verdict: 'dead' }).formerOperators.push(4),
      voters: [2, 3, 4],
    },
    { what: 'a voter is drained', change: (all) => all.set(2, { drained: true }), voters: [1, 2, 3] },
    {
      what: 'a voter is being removed, and another one is dead',
      change: (all) => all.set(3, { verdict: 'dead' }).leaving.push(2),
      voters: [1],
    },
    {
      what: 'a voter is dead, and the other node is too',
      change: (all) => all.set(1, { verdict: 'dead' }).set(4, { verdict: 'dead' }),
      voters: [1, 2, 3],
    },
    {
      what: 'a voter is dead, and the other node has a later release',
      change: (all) => all.set(1, { verdict: 'dead' }).set(4, debian(13)),
      voters: [2, 3, 4],
    },
    {
      what: 'a voter is dead, and the other node has an earlier release',
      change: (all) => all.set(1, { verdict: 'dead' }).set(2, debian(13)).set(3, debian(13)),
      voters: [1, 2, 3],
    },
  ];
  it.each(cases)('of four nodes are $voters when $what', ({ change, voters }) => {
    const cluster = grown(4);
    change(cluster);
    cluster.settle();
    expect(cluster.voting()).toEqual(voters);
    expect(cluster.next()).toBeUndefined();
  });

  it('do not include the database primary if there is a choice', () => {
    const cluster = new Cluster(4);
    cluster.primary = 2;
    cluster.settle();
    expect(cluster.voting()).toEqual([1, 3, 4]);
  });

  it('do not become two if no third node is able', () => {
    expect(new Cluster(3).set(3, { hardware: { init: 'none' } }).settle()).toEqual([]);
  });

  it('include a node without an operator if there is no other', () => {
    const cluster = new Cluster(3);
    cluster.formerOperators.push(3);
    cluster.settle();
    expect(cluster.voting()).toEqual([1, 2, 3]);
  });

  it('become one again when only two nodes are left', () => {
    const cluster = grown(3);
    cluster.leaving.push(1);
    cluster.settle();
    expect(cluster.voting()).toEqual([2]);
  });

  it('are other nodes if etcd does not run on one', () => {
    const cluster = new Cluster(4);
    cluster.broken.add(2);
    cluster.settle();
    expect(cluster.voting()).toEqual([1, 3, 4]);
  });

  it('are not two for long if etcd does not run on the third node', () => {
    const cluster = new Cluster(3);
    cluster.broken.add(3);
    cluster.settle();
    expect(cluster.voting()).toEqual([1]);
  });

  it('do not include nodes with an agent that cannot run a member', () => {
    const cluster = new Cluster(4).set(2, { details: { node: {} } });
    cluster.settle();
    expect(cluster.voting()).toEqual([1, 3, 4]);
    expect(new Cluster(3).set(3, { details: { node: {} } }).settle()).toEqual([]);
  });

  it('return after the loss of a disk, although there is no other node', () => {
    const cluster = grown(3);
    cluster.logs.delete(2);
    expect(cluster.settle().slice(0, 2)).toEqual(['remove 2', '13']);
    expect(cluster.voting()).toEqual([1, 2, 3]);
  });

  it('keep a voter that returns before its replacement is prepared', () => {
    const cluster = grown(4);
    cluster.set(1, { verdict: 'dead' });
    const step = cluster.next();
    expect(step).toMatchObject({ does: 'decide', voters: { joining: { node: idOf(4), added: false } } });
    if (step?.does === 'decide') cluster.voters = step.voters;
    cluster.set(1, { verdict: 'alive' });
    expect(cluster.settle()).toEqual(['123']);
  });

  it('wait for a silent node that prepares itself, until it is late, if it is the only choice', () => {
    const cluster = grown(4);
    cluster.set(1, { verdict: 'dead' });
    const step = cluster.next();
    if (step?.does === 'decide') cluster.voters = step.voters;
    cluster.set(4, { verdict: 'unreachable' });
    expect(cluster.next()).toMatchObject({ id: 'voters.changed' });
    expect(cluster.late).toEqual([4]);
  });

  it('always end in a stable state, and can decide after every step', () => {
    const verdicts = ['alive', 'unreachable', 'dead'] as const;
    const event = fc.record({
      node: fc.integer({ min: 1, max: 5 }),
      what: fc.constantFrom(
        ...verdicts,
        'wiped',
        'removed',
        'leaving',
        'staying',
        'broken',
        'mended',
        'operator removed',
        'operator added',
      ),
    });
    const play = (nodes: number, events: readonly { node: number; what: string }[]): void => {
      const cluster = grown(nodes);
      for (const { node, what } of events) {
        const before = { sketches: cluster.sketches, logs: new Set(cluster.logs) };
        if (what === 'wiped') cluster.logs.delete(node);
        else if (what === 'removed')
          cluster.sketches = cluster.sketches.filter(({ ordinal }) => ordinal !== node);
        else if (what === 'leaving') cluster.leaving = [...new Set([...cluster.leaving, node])];
        else if (what === 'staying') cluster.leaving = cluster.leaving.filter((one) => one !== node);
        else if (what === 'operator removed') cluster.formerOperators.push(node);
        else if (what === 'operator added')
          cluster.formerOperators = cluster.formerOperators.filter((one) => one !== node);
        else if (what === 'broken') cluster.broken.add(node);
        else if (what === 'mended') cluster.broken.delete(node);
        else cluster.set(node, { verdict: verdicts.find((one) => one === what) ?? 'alive' });
        // No program can help a cluster that has lost its majority at once.
        if (!cluster.decides()) Object.assign(cluster, before);
        cluster.settle();
      }
      for (const { ordinal } of cluster.sketches) cluster.set(ordinal, { verdict: 'alive' });
      Object.assign(cluster, { leaving: [], late: [], broken: new Set() });
      cluster.settle();
      expect(cluster.voting()).toHaveLength(cluster.sketches.length < 3 ? 1 : 3);
    };
    fc.assert(fc.property(fc.integer({ min: 1, max: 5 }), fc.array(event, { maxLength: 12 }), play), {
      numRuns: 300,
    });
  });
});
