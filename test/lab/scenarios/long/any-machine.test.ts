import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { allHealthy, namesWithRole, waitForStatus } from '../../harness/agreement.ts';
import { statusOf } from '../../harness/cluster.ts';
import { printFigure } from '../../harness/figure.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, lineFor, runLine, tokenOn } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { betweenAll, muster, nodesSeenBy, powerOn } from '../../harness/operator.ts';
import { fillDisk, useOwnDiskForDecisions } from '../../harness/own-disk.ts';
import { moveRoles, type Places, releaseRoles, waitForNoBalancer } from '../../harness/places.ts';
import { primaryOn, replacePrimary, switchOver } from '../../harness/primary.ts';
import { recover } from '../../harness/recover.ts';
import { deployMs, deploySample, putPages } from '../../harness/sample.ts';
import { SampleVisitors } from '../../harness/sample-visitors.ts';
import { vip } from '../../harness/visitors.ts';
import { leaderOn, votersOn, waitForVoters } from '../../harness/voters.ts';

/** Five machines copy databases and files from each other on two cores. */
const settleMs = 300_000;
/** A damaged store gets a new copy of the decisions after ten minutes or less. */
const newStoreMs = 900_000;
/** After this time, the other nodes declare a node dead. */
const frozenForMs = 60_000;

const gib = 2 ** 30;
const shape = {
  b1: { memBytes: 3 * gib, cpus: 2, diskBytes: 12 * gib },
  b3: { cpus: 2, diskBytes: 16 * gib },
  b4: { memBytes: 1.5 * gib },
  b5: { memBytes: 1.5 * gib, diskBytes: 6 * gib },
};

/** An application without a database, on every machine. So its deployment only needs decisions. */
const pages = '/root/pages';

describe('five different machines, any of which may fail', () => {
  let lab: Lab;
  let five: readonly LabMachine[];
  let b1: LabMachine;
  /** A new machine that is off. Others get its disks when theirs are lost. */
  let blank: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 6, shape });
    five = lab.machines.slice(0, 5);
    [b1, blank] = [lab.machine('b1'), lab.machine('b6')];
    for (const machine of lab.machines) {
      await useOwnDiskForDecisions(machine);
      await putPages(machine, pages);
    }
    await blank.kill();
    await clusterOf(lab, 5, { vip });
    await deploySample(b1);
    await muster(b1, 'app', 'create', 'pages', '--domain', 'pages.example');
  });

  afterAll(async () => lab.close());

  beforeEach(async () => {
    await powerOn(five);
    await untilHealthy();
  });

  /** Waits until all nodes are ready, and the cluster can lose any of them. */
  async function untilHealthy(): Promise<void> {
    await waitForStatus(five, allHealthy(5), settleMs);
    await eventually(
      'the store runs on three voters',
      async () => {
        const command = ['systemctl', 'is-active', 'muster-etcd'];
        const states = await Promise.all(
          (await voters()).map((voter) => voter.exec(command, { reject: false })),
        );
        return states.every(({ exitCode }) => exitCode === 0);
      },
      { deadlineMs: newStoreMs },
    );
    await waitForVoters(five, settleMs);
    for (const machine of five) await waitForCopies(machine, settleMs);
  }

  const without = (...lost: readonly LabMachine[]): readonly [LabMachine, ...LabMachine[]] => {
    const [first, ...more] = five.filter((machine) => !lost.includes(machine));
    if (first === undefined) throw new Error('no machine is left');
    return [first, ...more];
  };

  /** The three machines with a vote. The first machine is one of them until it is replaced. */
  async function voters(): Promise<readonly [LabMachine, LabMachine, LabMachine]> {
    const [first, second, third] = (await votersOn(b1)).map((name) => lab.machine(name));
    if (first === undefined || second === undefined || third === undefined)
      throw new Error('no three voters');
    return [first, second, third];
  }

  /** Moves roles to these machines. They may move again when a machine fails. */
  async function place(
    places: Readonly<Partial<Record<keyof Places, readonly LabMachine[]>>>,
  ): Promise<void> {
    const names = Object.fromEntries(
      Object.entries(places).map(([role, machines]) => [role, machines.map(({ name }) => name).sort()]),
    );
    await moveRoles(five, names, settleMs);
    await releaseRoles(five, names);
    await untilHealthy();
  }

  /** Repeats a command until it succeeds. One that is sent before an election of the voters can fail. */
  async function repeat(node: LabMachine, ...words: readonly string[]): Promise<void> {
    await eventually(
      `muster ${words.join(' ')} on ${node.name}`,
      async () => {
        const { exitCode, stderr } = await node.exec(['muster', ...words], {
          reject: false,
          timeoutMs: deployMs,
        });
        if (exitCode !== 0) throw new Error(stderr);
        return true;
      },
      { deadlineMs: settleMs },
    );
  }

  const deploy = (node: LabMachine): Promise<void> => repeat(node, 'app', 'deploy', 'pages', pages);

  /** Changes a setting that affects no request. */
  const setLimit = (node: LabMachine, seconds: number): Promise<void> =>
    repeat(node, 'settings', 'set', '--yes', `db.lagLimitSeconds=${String(seconds)}`);

  /** Joins a machine with new disks in the place of its former node. */
  async function joinAgain(machine: LabMachine, operator: LabMachine): Promise<void> {
    await machine.start();
    const line = await lineFor(machine, (await tokenOn(operator)).lines);
    const joined = await runLine(machine, `${line} --name ${machine.name} --replaces ${machine.name}`);
    expect(joined.exitCode, joined.stdout + joined.stderr).toBe(0);
  }

  /**
   * Two machines, one of them a voter, and the three others. The balancers are among the three. Otherwise both sides
   * would have the shared address, and visitors reach both.
   */
  async function sides(): Promise<{
    readonly few: readonly [LabMachine, LabMachine];
    readonly many: readonly [LabMachine, ...LabMachine[]];
  }> {
    const [first, second, third] = await voters();
    await place({ balancer: [first, second] });
    const [other] = without(first, second, third);
    // A former balancer needs up to half a minute to hand over its clients. It could take the address again meanwhile.
    await waitForNoBalancer([third, other], settleMs);
    return { few: [third, other], many: without(third, other) };
  }

  /** If the primary were cut off, these machines would replace it. After a recovery, an operator then chooses the data. */
  async function movePrimaryTo(machines: readonly LabMachine[]): Promise<void> {
    const databases = namesWithRole((await statusOf(b1)).nodes, 'db');
    const names = machines.map(({ name }) => name).filter((name) => databases.includes(name));
    const [target] = names;
    if (target === undefined) throw new Error('none of these machines has the role db');
    if (names.includes((await primaryOn(b1)) ?? '')) return;
    await switchOver(b1, target, settleMs);
    await untilHealthy();
  }

  /**
   * A voter loses power, and an application is deployed on another node. This works only if both other voters have a
   * working store. Returns when the voter is back.
   */
  async function deployWithout(voter: LabMachine, visitors: SampleVisitors): Promise<void> {
    const others = without(voter);
    visitors.beginLoss();
    const killedMs = Date.now();
    await voter.kill();
    const deployed = async (): Promise<void> => {
      await deploy(others[0]);
      const { stdout } = await muster(others[0], 'app', 'show', 'pages', '--json');
      const { releases } = (JSON.parse(stdout) as { application: { releases: { at: string }[] } })
        .application;
      const acceptedMs = Date.parse(releases.at(-1)?.at ?? '') - killedMs;
      printFigure(`any-machine: ${voter.name} lost power, a deploy is accepted after`, acceptedMs);
      printFigure('any-machine: and complete after', Date.now() - killedMs);
    };
    await Promise.all([deployed(), visitors.endLoss(others, settleMs)]);
    await voter.start();
    await untilHealthy();
  }

  test('each voter loses power in turn: an application is deployed on another node', async () => {
    const all = await voters();
    expect(all).toContain(b1);
    const visitors = new SampleVisitors();
    for (const voter of all) await deployWithout(voter, visitors);
    expect(await visitors.stop()).toEqual([]);
  });

  test('the leader is frozen for a minute: another node leads, and the former leader changes nothing', async () => {
    const name = await eventually('a node leads', () => leaderOn(b1), { deadlineMs: settleMs });
    const leader = lab.machine(name);
    const others = without(leader);
    const visitors = new SampleVisitors();
    visitors.beginLoss();
    const frozenMs = performance.now();
    await leader.freeze();
    let before: readonly string[];
    try {
      await visitors.endLoss(others, settleMs);
      const next = await eventually(
        'another node leads',
        async () => {
          const now = await leaderOn(others[0]);
          return now === name ? undefined : now;
        },
        { deadlineMs: settleMs },
      );
      printFigure(`any-machine: ${next} leads after ${name} was frozen`, performance.now() - frozenMs);
      await deploy(others[0]);
      await pause(Math.max(0, frozenForMs - (performance.now() - frozenMs)));
      before = await nodesSeenBy(others[0]);
    } finally {
      await leader.thaw();
    }
    await untilHealthy();
    expect(await nodesSeenBy(others[0])).toEqual(before);
    expect(await visitors.stop()).toEqual([]);
  });

  test('the network splits into two and three machines: the three decide, and afterwards all agree', async () => {
    const { few, many } = await sides();
    const visitors = new SampleVisitors();
    visitors.beginLoss();
    await betweenAll(few, many, 'cut');
    try {
      await visitors.endLoss(many, settleMs);
      await deploy(many[0]);
      await eventually(
        'the two machines cannot decide',
        async () => !(await statusOf(few[0])).decisions.writable,
        { deadlineMs: settleMs },
      );
    } finally {
      await betweenAll(few, many, 'mend');
    }
    await untilHealthy();
    expect(await visitors.stop()).toEqual([]);
  });

  test('the disk below the store of a voter is full: the others decide, and afterwards any voter may fail', async () => {
    const [full] = await voters();
    const [other] = without(full);
    const visitors = new SampleVisitors();
    await fillDisk(full);
    // The last 4 MB. The command ends with an error, because the disk is full.
    await full.exec(['sh', '-c', 'cat /dev/zero >/srv/rest'], { reject: false });
    try {
      await eventually(
        `${other.name} names the full disk`,
        async () =>
          (await statusOf(other)).risks.some(
            ({ code, sentence }) => code === 'disk-full' && sentence.includes(full.name),
          ),
        { deadlineMs: settleMs },
      );
      await setLimit(other, 6);
    } finally {
      await full.exec(['rm', '-f', '/srv/full', '/srv/rest']);
    }
    await untilHealthy();
    const next = (await voters()).find((voter) => voter !== full);
    if (next === undefined) throw new Error('no other machine is a voter');
    await deployWithout(next, visitors);
    expect(await visitors.stop()).toEqual([]);
  });

  test('muster recover on two machines that are cut off: refused while a node hears the others, and one cluster afterwards', async () => {
    const { few, many } = await sides();
    await movePrimaryTo(many);
    const [voter] = few;
    const lost = (await voters()).filter((machine) => machine !== voter);
    const visitors = new SampleVisitors();
    // With their own decisions, the two machines get a balancer. Both sides then have the shared address.
    visitors.beginLoss();
    await betweenAll([voter], lost, 'cut');
    try {
      const names = lost.map(({ name }) => name).join();
      const refused = await voter.exec(['muster', 'recover', '--lost', names], { reject: false });
      expect([refused.exitCode, refused.stderr]).toEqual([1, expect.stringContaining('not-allowed')]);
      await betweenAll(few, many, 'cut');
      await recover(voter, lost, settleMs);
      await setLimit(many[0], 7);
      await setLimit(voter, 8);
    } finally {
      await betweenAll(few, many, 'mend');
    }
    await untilHealthy();
    await visitors.endLoss(five, settleMs);
    for (const machine of five) {
      const { stdout } = await muster(machine, 'settings', 'show', '--json');
      expect(JSON.parse(stdout)).toMatchObject({ settings: { db: { lagLimitSeconds: 8 } } });
    }
    await deploy(many[0]);
    expect(await visitors.stop()).toEqual([]);
  });

  test('the first machine loses its disks: it joins again in its own place', async () => {
    const others = without(b1);
    const visitors = new SampleVisitors();
    visitors.beginLoss();
    await b1.kill();
    await visitors.endLoss(others, settleMs);
    await b1.becomeCopyOf(blank);
    await replacePrimary(others[0], [b1], settleMs);
    await joinAgain(b1, others[0]);
    await untilHealthy();
    await deploy(b1);
    expect(await visitors.stop()).toEqual([]);
  });

  test('two of three voters lose their disks: the third one recovers the decisions, and they join again', async () => {
    const [left, ...lost] = await voters();
    const others = without(...lost);
    // The two voters have none of these roles, so that only decisions are lost.
    const [first, second] = others;
    if (second === undefined) throw new Error('only one machine is left');
    await place({ balancer: [first, second], cache: [first, second], db: others, storage: others });
    const visitors = new SampleVisitors();
    visitors.beginLoss();
    await Promise.all(lost.map((machine) => machine.kill()));
    await visitors.endLoss(others, settleMs);
    for (const machine of lost) await machine.becomeCopyOf(blank);
    await recover(left, lost, settleMs);
    await deploy(left);
    for (const machine of lost) await joinAgain(machine, left);
    await untilHealthy();
    expect(await visitors.stop()).toEqual([]);
  });
});
