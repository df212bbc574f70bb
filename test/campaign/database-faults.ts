import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../roles/model/ports.ts';
import type { LabMachine } from '../lab/harness/index.ts';
import { powerOn, signalService } from '../lab/harness/operator.ts';
import { fillDisk } from '../lab/harness/own-disk.ts';

/** The machines of a cluster by their tasks, at the start of a fault. */
export interface Scene {
  readonly all: readonly LabMachine[];
  readonly primary: LabMachine;
  /** An acker on another machine than the application. */
  readonly acker: LabMachine;
  readonly ackers: readonly LabMachine[];
  readonly voters: readonly LabMachine[];
  readonly random: Random;
}

/**
 * What must happen to the primary while a fault lasts. `replaced`: another node takes over. `kept`: it stays, also
 * afterwards. `refused`: no node takes over, and `muster status` says why. `any`: it depends on which message is faster.
 * After every fault, the cluster must heal without a command, and all servers must have every acknowledged row.
 */
type Expected = 'replaced' | 'kept' | 'refused' | 'any';

/** A fault of the databases, and its expected outcome. */
export interface DatabaseFault {
  readonly id: string;
  readonly expected: Expected;
  readonly begin: (scene: Scene) => Promise<unknown>;
  /** Ends a fault that lasts. */
  readonly end?: (scene: Scene) => Promise<unknown>;
  /** Whether the machine of the application loses power too. */
  readonly endsApplication?: true;
}

/** A fault of one machine. `expected`: if it is the machine of the primary. */
export interface MachineFault {
  readonly id: string;
  readonly expected: Expected;
  readonly begin: (machine: LabMachine, others: readonly LabMachine[]) => Promise<unknown>;
  readonly end?: (machine: LabMachine, others: readonly LabMachine[]) => Promise<unknown>;
}

const signal =
  (name: 'KILL' | 'STOP' | 'CONT', unit: 'mariadb' | 'muster' | 'muster-etcd') =>
  (machine: LabMachine): Promise<void> =>
    signalService(machine, unit, name);

const each = (
  machines: readonly LabMachine[],
  change: (machine: LabMachine) => Promise<void>,
): Promise<unknown> => Promise.all(machines.map(change));

async function cutFrom(machine: LabMachine, others: readonly LabMachine[], oneWay = false): Promise<void> {
  for (const other of others) if (other !== machine) await machine.cut(other, { oneWay });
}

async function mendAll(machine: LabMachine, others: readonly LabMachine[]): Promise<void> {
  for (const other of others) if (other !== machine) await machine.mend(other);
}

export const machineFaults: readonly MachineFault[] = [
  { id: 'server-killed', expected: 'kept', begin: signal('KILL', 'mariadb') },
  {
    id: 'server-frozen',
    expected: 'replaced',
    begin: signal('STOP', 'mariadb'),
    end: signal('CONT', 'mariadb'),
  },
  { id: 'agent-killed', expected: 'kept', begin: signal('KILL', 'muster') },
  { id: 'agent-frozen', expected: 'kept', begin: signal('STOP', 'muster'), end: signal('CONT', 'muster') },
  { id: 'power-loss', expected: 'replaced', begin: (one) => one.kill(), end: (one) => one.start() },
  { id: 'machine-frozen', expected: 'replaced', begin: (one) => one.freeze(), end: (one) => one.thaw() },
  { id: 'cut-off', expected: 'replaced', begin: (one, others) => cutFrom(one, others), end: mendAll },
  {
    id: 'sends-nothing',
    expected: 'replaced',
    begin: (one, others) => cutFrom(one, others, true),
    end: mendAll,
  },
  {
    id: 'hears-nothing',
    expected: 'replaced',
    begin: async (machine, others) => {
      for (const other of others) await other.cut(machine, { oneWay: true });
    },
    end: mendAll,
  },
  {
    id: 'cut-from-one',
    expected: 'any',
    begin: (one, others) => cutFrom(one, others.slice(-1)),
    end: mendAll,
  },
  { id: 'disk-full', expected: 'replaced', begin: fillDisk, end: (one) => one.exec(['rm', '/srv/full']) },
];

function on(victim: 'primary' | 'acker', { id, expected, begin, end }: MachineFault): DatabaseFault {
  const place = (scene: Scene) => [scene[victim], scene.all.filter((one) => one !== scene[victim])] as const;
  return {
    id: `${victim}-${id}`,
    expected: victim === 'primary' ? expected : 'kept',
    begin: (scene) => begin(...place(scene)),
    ...(end === undefined ? {} : { end: (scene) => end(...place(scene)) }),
  };
}

/** The other nodes notice the loss after a second, and a promotion takes less than another one. */
async function untilPromotion({ primary, random }: Scene): Promise<void> {
  await primary.kill();
  await pause(800 + random.next() * 1_200);
}

const startAll = ({ all }: Scene): Promise<void> => powerOn(all);

/** The faults of the campaign. */
export const databaseFaults: readonly [DatabaseFault, ...DatabaseFault[]] = [
  {
    id: 'all-lose-power',
    expected: 'any',
    begin: ({ all }) => each(all, (machine) => machine.kill()),
    end: startAll,
    endsApplication: true,
  },
  {
    id: 'all-voters-frozen',
    expected: 'kept',
    begin: ({ voters }) => each(voters, signal('STOP', 'muster-etcd')),
    end: ({ voters }) => each(voters, signal('CONT', 'muster-etcd')),
  },
  { id: 'all-servers-killed', expected: 'any', begin: ({ all }) => each(all, signal('KILL', 'mariadb')) },
  {
    id: 'primary-cut-from-voters',
    expected: 'any',
    begin: ({ primary, voters }) => cutFrom(primary, voters),
    end: ({ primary, voters }) => mendAll(primary, voters),
  },
  {
    id: 'primary-cut-from-ackers',
    expected: 'any',
    begin: ({ primary, ackers }) => cutFrom(primary, ackers),
    end: ({ primary, ackers }) => mendAll(primary, ackers),
  },
  {
    id: 'primary-and-acker-lose-power',
    expected: 'refused',
    begin: ({ primary, acker }) => each([primary, acker], (machine) => machine.kill()),
    end: startAll,
  },
  {
    id: 'acker-loses-power-in-promotion',
    expected: 'any',
    begin: (scene) => untilPromotion(scene).then(() => scene.acker.kill()),
    end: startAll,
  },
  {
    id: 'acker-restarts-in-promotion',
    expected: 'replaced',
    begin: (scene) => untilPromotion(scene).then(() => signal('KILL', 'mariadb')(scene.acker)),
    end: startAll,
  },
  ...machineFaults.flatMap((fault) => [on('primary', fault), on('acker', fault)]),
];
