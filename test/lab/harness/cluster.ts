import { join } from 'node:path';
import { type Client, createClient } from '../../../coordinator/cli/client.ts';
import { type Risk, type StatusReport, socketPath } from '../../../coordinator/protocol/cluster.ts';
import type { Event } from '../../../roles/model/event.ts';
import { scaled } from '../core/pace.ts';
import { socketIn } from '../machine/socket.ts';
import { eventually, type WaitOptions } from './eventually.ts';
import type { LabMachine } from './machine.ts';

const checkout = join(import.meta.dirname, '../../..');

/** The packages of a bare machine come from the mirror. This is three times what a slow host needed. */
export const installDeadlineMs = 240_000;

/** The folder of the payload and the installer on a machine. */
export const installFolder = '/root/muster';

/** Copies the payload and the installer to a machine. */
export async function copyInstaller(machine: LabMachine): Promise<void> {
  await machine.put(join(checkout, 'dist/payload'), `${installFolder}/dist/payload`);
  await machine.put(join(checkout, 'install.sh'), `${installFolder}/install.sh`);
}

/**
 * Installs muster on a machine with these arguments. Returns the output of the installer. Updates are off, so that tests
 * at night are not interrupted.
 */
export async function install(machine: LabMachine, options: readonly string[] = []): Promise<string> {
  await copyInstaller(machine);
  const result = await machine.exec([`${installFolder}/install.sh`, ...options], {
    timeoutMs: installDeadlineMs,
  });
  await machine.exec(['muster', 'settings', 'set', '--yes', 'updates.window=off']);
  return result.stdout;
}

/** A busy machine answers late. */
const answerTimeoutMs = 15_000;

/** How many of the newest events are read. */
const maxEvents = 500;

/**
 * A client for the API of a machine's agent. It uses the agent's local socket from the host, because a new process on
 * the machine for each question would take too much of its CPU time.
 */
export async function clientOf(machine: LabMachine): Promise<Client> {
  return createClient({
    socketPath: await socketIn(machine.name, socketPath),
    signal: AbortSignal.timeout(scaled(answerTimeoutMs)),
  });
}

/** The status of the cluster, as `muster status` on this machine reports it. */
export async function statusOf(machine: LabMachine): Promise<StatusReport> {
  return (await clientOf(machine)).status();
}

/** Waits until the status of a machine has a risk with this code. Returns the risk. */
export function waitForRisk(machine: LabMachine, wanted: string, options: WaitOptions): Promise<Risk> {
  return eventually(
    `${machine.name} reports ${wanted}`,
    async () => (await statusOf(machine)).risks.find(({ code }) => code === wanted),
    options,
  );
}

/** The events of a machine, oldest first, as `muster events` lists them. */
export async function eventsOf(machine: LabMachine): Promise<readonly Event[]> {
  return (await (await clientOf(machine)).events(maxEvents)).events;
}

/** Waits until the cluster reports that all is well and that decisions can be changed. */
export async function waitUntilHealthy(machine: LabMachine, deadlineMs: number): Promise<StatusReport> {
  return eventually(
    `${machine.name} reports that all is well`,
    async () => {
      const status = await statusOf(machine);
      return status.verdict.level === 'ok' && status.decisions.writable ? status : undefined;
    },
    { deadlineMs },
  );
}

/** An event to wait for. */
export interface WantedEvent {
  readonly id: string;
  /** The service or file that the event is about, as its sentence names it. */
  readonly about: string;
}

/** Waits for an event after a sequence number. */
export async function told(
  machine: LabMachine,
  after: number,
  { id, about }: WantedEvent,
  deadlineMs: number,
): Promise<Event> {
  return eventually(
    `the event ${id} about ${about}`,
    async () =>
      (await eventsOf(machine)).find(
        (event) => event.sequence > after && event.id === id && event.sentence.includes(about),
      ),
    { deadlineMs },
  );
}
