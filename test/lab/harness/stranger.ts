import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

import type { LabMachine } from './machine.ts';
import type { Payloads } from './pcap.ts';
import type { Task } from './stranger-program.ts';

const PROGRAM = fileURLToPath(new URL('stranger-program.ts', import.meta.url));
const NODE = join(import.meta.dirname, '../../../dist/payload/node');
const FOLDER = '/root/stranger';

/** A program in the cluster's network that is not part of the cluster. */
export interface Stranger {
  /** The open TCP ports of an address. */
  scan(host: string, ports: readonly number[]): Promise<readonly number[]>;
  /** Sends random data to all ports that muster opens for other nodes. */
  garbage(host: string, times: number): Promise<void>;
  /** Begins gossip handshakes from these addresses of its machine, until `times` were answered. Returns how many were. */
  handshakes(host: string, times: number, from: readonly string[]): Promise<number>;
  /** Sends recorded traffic again, from its own address or from `from`. */
  replay(host: string, port: number, recorded: Payloads, from?: string): Promise<void>;
}

const strangerBy = (send: (task: Task) => Promise<string>): Stranger => ({
  scan: async (host, ports) => JSON.parse(await send({ kind: 'scan', host, ports })) as number[],
  garbage: async (host, times) => {
    await send({ kind: 'garbage', host, times });
  },
  handshakes: async (host, times, from) => Number(await send({ kind: 'handshakes', host, times, from })),
  replay: async (host, port, recorded, from) => {
    const base64 = (all: readonly Buffer[]): string[] => all.map((one) => one.toString('base64'));
    const task = {
      kind: 'replay',
      host,
      port,
      udp: base64(recorded.udp),
      tcp: base64(recorded.tcp),
    } as const;
    await send(from === undefined ? task : { ...task, from });
  },
});

/** A stranger on a machine of the lab. Copies Node.js to the machine. */
export const strangerOn = async (machine: LabMachine): Promise<Stranger> => {
  await machine.put(NODE, `${FOLDER}/node`);
  await machine.put(PROGRAM, `${FOLDER}/program.mts`);
  return strangerBy(async (task) => {
    const recorded = await machine.exec([`${FOLDER}/node`, `${FOLDER}/program.mts`], {
      input: JSON.stringify(task),
    });
    return recorded.stdout;
  });
};

/** A stranger on the host, which is the network's gateway. */
export const strangerHere = (): Stranger =>
  strangerBy(async (task) => {
    const recorded = await execa(process.execPath, [PROGRAM], { input: JSON.stringify(task) });
    return recorded.stdout;
  });
