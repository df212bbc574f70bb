import { dirname } from 'node:path';

import { cut, loss, mend } from '../commands/links.ts';
import { type CommandResult } from '../core/run.ts';
import { machineIn, needState } from '../core/state.ts';
import { freeze, thaw } from '../host/freezer.ts';
import { discardUnsynced } from '../host/mounts.ts';
import { changeAddress, changeAddressAtStart } from '../machine/change-address.ts';
import { clone } from '../machine/clone.ts';
import { get, put } from '../machine/copy.ts';
import { type Running, runningOf } from '../machine/leader.ts';
import { type ExecOptions, perform } from '../machine/perform.ts';
import { kill, shutDown, start } from '../machine/power.ts';

/** One machine of the lab, for use in tests. */
export interface LabMachine {
  readonly name: string;
  readonly address: string;
  /** Runs a command as root. Throws for an exit code other than 0, unless `reject` is false. */
  exec(argv: readonly string[], options?: ExecOptions): Promise<CommandResult>;
  /** Copies a file, or the content of a folder, from this host to the machine. */
  put(source: string, destination: string): Promise<void>;
  /** Copies a file, or the content of a folder, from the machine to this host. */
  get(source: string, destination: string): Promise<void>;
  writeFile(path: string, text: string): Promise<void>;
  readFile(path: string): Promise<string>;
  state(): Promise<Running>;
  /** Simulates a power loss. */
  kill(): Promise<void>;
  /** After `kill`: loses the page cache of `/srv` too. A machine with its own kernel has lost it already. */
  loseCache(): Promise<void>;
  /** Stops all services in order, and switches the machine off. */
  shutDown(): Promise<void>;
  /** Boots the machine again. */
  start(): Promise<void>;
  /** Copies the disks of another machine to this one, which must be off. It keeps its own address. */
  becomeCopyOf(other: LabMachine): Promise<void>;
  /** Changes the address now and for the next start, like a new DHCP lease. */
  changeAddress(address: string): Promise<void>;
  /** Changes the address from the next start on. */
  changeAddressAtStart(address: string): Promise<void>;
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  /** Drops this percentage of the packets that arrive. 0 ends it. */
  loss(percent: number): Promise<void>;
  cut(other: LabMachine, how?: { readonly oneWay?: boolean }): Promise<void>;
  mend(other: LabMachine): Promise<void>;
}

/** Creates the functions for one machine. */
export const machineOf = (name: string, address: string): LabMachine => {
  const strict = (argv: readonly string[], options: ExecOptions = {}): Promise<CommandResult> =>
    perform(name, argv, { reject: true, ...options });
  return {
    name,
    address,
    exec: strict,
    put: (source, destination) => put(name, source, destination),
    get: (source, destination) => get(name, source, destination),
    writeFile: async (path, text) => {
      await strict(['mkdir', '-p', dirname(path)]);
      await strict(['dd', `of=${path}`, 'status=none'], { input: text });
    },
    readFile: async (path) => (await strict(['cat', path])).stdout,
    state: () => runningOf(name),
    kill: async () => kill(machineIn(await needState(), name)),
    loseCache: () => discardUnsynced(name),
    shutDown: () => shutDown(name),
    start: async () => {
      const state = await needState();
      await start(state, machineIn(state, name));
    },
    becomeCopyOf: async (other) => {
      const state = await needState();
      await clone(machineIn(state, other.name), machineIn(state, name));
    },
    changeAddress: (to) => changeAddress(strict, to),
    changeAddressAtStart: (to) => changeAddressAtStart(strict, to),
    freeze: () => freeze(name),
    thaw: () => thaw(name),
    loss: (percent) => loss(name, percent),
    cut: (other, how) => cut(name, other.name, how?.oneWay === true),
    mend: (other) => mend(name, other.name),
  };
};
