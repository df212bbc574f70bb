import { clear } from '../commands/down.ts';
import { DEFAULT_SHAPE, up } from '../commands/up.ts';
import { withLock } from '../core/lock.ts';
import { LabProblem } from '../core/problem.ts';
import type { Shape } from '../core/shape.ts';
import { crashesOf } from './crashes.ts';
import { lastEvents } from './last-events.ts';
import { type LabMachine, machineOf } from './machine.ts';

/** The machines of a test. */
export interface LabOptions {
  readonly machines: number;
  /** Debian's standard system, without the packages of the roles. */
  readonly bare?: boolean;
  /** With `bare`: also install curl. */
  readonly withCurl?: boolean;
  /**
   * Changes to the default size (2 GiB of memory, one core, 8 GiB of disk) of all machines, or of one by its name.
   */
  readonly each?: Partial<Shape>;
  readonly shape?: Readonly<Record<string, Partial<Shape>>>;
}

/** A running lab. */
export interface Lab extends AsyncDisposable {
  readonly machines: readonly LabMachine[];
  machine(name: string): LabMachine;
  /** Removes the lab. Throws afterwards if an agent has crashed. */
  close(): Promise<void>;
}

const treeOf = (options: LabOptions): 'bare' | 'curl' | 'full' => {
  if (options.bare !== true) return 'full';
  return options.withCurl === true ? 'curl' : 'bare';
};

let isOpen = false;
let eventsAtDisposal: string | undefined;

/** The last events of the machines for a failed test. `await using` removes a lab before its test is known to have failed. */
export const lastEventsOfLab = async (): Promise<string> => eventsAtDisposal ?? lastEvents();

const remove = async (): Promise<void> => {
  await withLock(clear);
  isOpen = false;
};

/** Removes the lab if this process opened it and has not closed it. A lab that somebody else started stays. */
export const closeOwnLab = async (): Promise<void> => {
  if (isOpen) await remove();
};

/** Boots machines. Several tests can use them one after another. */
export const openLab = async (options: LabOptions): Promise<Lab> => {
  eventsAtDisposal = undefined;
  const state = await up(
    {
      machines: options.machines,
      tree: treeOf(options),
      each: { ...DEFAULT_SHAPE, ...options.each },
      shapes: options.shape ?? {},
    },
    // Shows progress, because creating the base trees takes a while.
    (line) => void process.stderr.write(`lab: ${line}\n`),
  );
  isOpen = true;
  const machines = state.machines.map(({ name, address }) => machineOf(name, address));
  const close = async (): Promise<void> => {
    try {
      const crashes = isOpen ? await crashesOf(machines) : [];
      if (crashes.length > 0) throw new Error(`An agent has crashed:\n${crashes.join('\n')}`);
    } finally {
      await remove();
    }
  };
  return {
    machines,
    machine: (name) => {
      const found = machines.find((one) => one.name === name);
      if (!found) throw new LabProblem(`This lab has no machine "${name}".`, 'correct the name in the test');
      return found;
    },
    close,
    [Symbol.asyncDispose]: async () => {
      eventsAtDisposal = await lastEvents();
      await close();
    },
  };
};
