import type { Application, Release } from '../model/application.ts';
import { type HttpWorker, httpWorkersOf, workerPortsOf } from '../model/http-workers.ts';
import type { Observed } from '../model/observed.ts';
import type { ServiceSpec } from '../model/service.ts';
import type { View } from '../model/view.ts';

/** The beginning of the names of all workers' units. */
export const workerPrefix = 'muster-app-';

/**
 * The unit of an HTTP worker. Each release has its own, because the former release finishes its requests while the next
 * one already runs.
 */
export function httpWorkerUnit({ name }: Pick<Application, 'name'>, worker: string, { id }: Release): string {
  return `${workerPrefix}${name}.${worker}.${id}.service`;
}

/** The units of the HTTP workers of all releases that an application keeps. */
export function keptWorkerUnits(application: Application): readonly string[] {
  return application.releases.flatMap((release) =>
    httpWorkersOf(release).map(({ name }) => httpWorkerUnit(application, name, release)),
  );
}

/** The services of these HTTP workers, to read their state and their logs. By default those of the whole release. */
export function httpWorkerServices(
  application: Application,
  release: Release,
  workers: readonly HttpWorker[] = httpWorkersOf(release),
): readonly ServiceSpec[] {
  return workers.map(({ name }) => ({
    unit: httpWorkerUnit(application, name, release),
    label: `the worker ${name}`,
    foreground: ['/bin/false'],
    stopSignal: 'SIGTERM',
  }));
}

/** Whether a unit is that of an HTTP worker. The names of applications and workers contain no dot. */
export function isHttpWorkerUnit(unit: string): boolean {
  return unit.startsWith(workerPrefix) && /^[^.]+\.[^.]+\.r\d+\.service$/.test(unit);
}

/** The name of an HTTP worker before the lines that it writes. */
export function httpLogName(worker: string, { id }: Pick<Release, 'id'>): string {
  return `${worker}.${id}`;
}

/** The file of a unit of muster. */
export function unitPath(unit: string): string {
  return `/etc/systemd/system/${unit}`;
}

/**
 * What an HTTP worker's command begins with. The program learns its port this way, because a variable of the application
 * with the same name would replace `Environment=`.
 */
export function commandStart(port: number): string {
  return `/usr/bin/env -- PORT=${String(port)}`;
}

/** The port in the text of such a unit. Undefined if the unit does not exist. */
export function portIn(text: string | undefined): number | undefined {
  const port = /^ExecStart=\/usr\/bin\/env -- PORT=(\d+) /m.exec(text ?? '')?.[1];
  return port === undefined ? undefined : Number(port);
}

/**
 * The ports of an application's HTTP workers, by unit. A worker keeps the port of its unit file. Each of the units in
 * `wanted` without such a file gets the first free port. It gets none until the application has its own user, or while
 * former releases still use all ports.
 */
export function httpPorts(
  view: View,
  { texts }: Pick<Observed, 'texts'>,
  application: Application,
  wanted: readonly string[],
): ReadonlyMap<string, number> {
  const ports = new Map<string, number>();
  for (const unit of keptWorkerUnits(application)) {
    const port = portIn(texts[unitPath(unit)]);
    if (port !== undefined) ports.set(unit, port);
  }
  const { first, last } = workerPortsOf(view.applicationUsers, application) ?? { first: 0, last: -1 };
  for (const unit of wanted.filter((one) => !ports.has(one))) {
    const taken = new Set(ports.values());
    const free = Array.from({ length: last - first + 1 }, (_, index) => first + index).find(
      (port) => !taken.has(port),
    );
    if (free !== undefined) ports.set(unit, free);
  }
  return ports;
}
