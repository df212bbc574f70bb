import type { WebSettings } from './settings.ts';

/**
 * A PHP request waits for the database most of its time. With more requests per core than this, the others only wait.
 */
const workersPerCore = 24;

/** The usual memory of a PHP worker that runs WordPress. For larger applications, operators set `web.workers`. */
const workerMemoryMiB = 40;

const fewestWorkers = 4;

/** How many PHP requests a node handles at a time. `memoryMiB` is the part of its memory that the role may use. */
export function phpWorkers(settings: WebSettings, hardware: { cores: number; memoryMiB: number }): number {
  if (settings.workers !== 'auto') return settings.workers;
  const byMemory = Math.floor(hardware.memoryMiB / workerMemoryMiB);
  const byCores = Math.ceil(hardware.cores * workersPerCore);
  return Math.max(fewestWorkers, Math.min(byMemory, byCores));
}

/** Threads per Apache process: the default of the event MPM. */
export const threadsPerChild = 25;

/** Apache cannot change ServerLimit at a reload, so this is the highest value that muster ever uses. */
export const serverLimit = 40;

/**
 * Apache's request threads, in whole processes: one for each request that waits for PHP, and as many again for static
 * files. In the event MPM an idle connection needs no thread.
 */
export function apacheThreads(workers: number): number {
  const processes = Math.ceil((workers * 2) / threadsPerChild) + 1;
  return Math.min(serverLimit, Math.max(4, processes)) * threadsPerChild;
}

/**
 * The size of the opcode cache: an eighth of the memory, at least 64 and at most 256 MiB. It holds two releases of a
 * large application.
 */
export function opcacheMiB(memoryMiB: number): number {
  return Math.max(64, Math.min(256, Math.floor(memoryMiB / 8)));
}

/** Each PHP worker may hold one connection to each endpoint. Cron jobs, workers and shells need a few more. */
const connectionsPerWorker = 2;
const spareConnections = 200;

/**
 * Each client connection needs two sockets: one to the client and one to the server. Checks and the runtime API need
 * some more.
 */
const filesPerConnection = 2;
const spareFiles = 100;

/**
 * The number of client connections of the endpoints. Without systemd, no unit of muster sets the limit of open files,
 * so the number must fit the existing limit.
 */
export function endpointConnections(
  settings: WebSettings,
  hardware: { cores: number; memoryMiB: number; openFiles: number; init: string },
): number {
  const wanted = phpWorkers(settings, hardware) * connectionsPerWorker + spareConnections;
  if (hardware.init === 'systemd') return wanted;
  return Math.max(100, Math.min(wanted, Math.floor((hardware.openFiles - spareFiles) / filesPerConnection)));
}

/** One thread forwards about 50,000 queries per second. More than four threads would have nothing to do. */
export function endpointThreads(cores: number): number {
  return Math.max(1, Math.min(4, Math.ceil(cores)));
}
