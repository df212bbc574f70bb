import { fingerprint, sha256 } from './fingerprint.ts';
import type { Observed } from './observed.ts';
import { sourceOf } from './secret.ts';
import { definitionOf, type ServiceSpec } from './service.ts';
import type { FileSpec, FileStep, ServiceStep, Step } from './step.ts';

/**
 * The functions that the plans of all roles use. They are pure, and compare the wanted state with the
 * observed state.
 */

/** Returns one step for all missing packages. */
export function ensurePackages(observed: Observed, names: readonly string[], label: string): Step[] {
  const missing = names.filter((name) => observed.packages[name] === undefined);
  if (missing.length === 0) return [];
  return [
    {
      kind: 'packages',
      id: 'packages-installed',
      names: missing,
      why: `${label} needs ${missing.join(', ')}`,
    },
  ];
}

/**
 * Returns a step for each file whose content, mode or owner is wrong. Files that only have to be restored
 * come first. They were checked when they were written, and a checker that reads the whole configuration
 * would fail because of the damage.
 */
export function ensureFiles(observed: Observed, files: readonly FileSpec[]): Step[] {
  const steps = files.filter((file) => !asWanted(observed, file)).map((file) => fileStep(observed, file));
  const restored = steps.filter(({ file }) => observed.written[file.path] === hashOf(observed, file));
  return [...restored, ...steps.filter((step) => !restored.includes(step))];
}

function asWanted(observed: Observed, file: FileSpec): boolean {
  const found = observed.files[file.path];
  const isKnown = !wasWrittenLate(observed, file);
  const hash = hashOf(observed, file);
  return isKnown && found?.sha256 === hash && found.mode === file.mode && found.owner === file.owner;
}

/**
 * Whether the file has the wanted content, but the manifest has another one. A slow disk completes a write after muster has
 * given it up.
 */
function wasWrittenLate(observed: Observed, file: FileSpec): boolean {
  const written = observed.written[file.path];
  const found = observed.files[file.path]?.sha256;
  return written !== undefined && found !== written && found === hashOf(observed, file);
}

/**
 * The hash that the file has after it is written. If the content has secrets, only the agent can compute the
 * hash. Then it is the hash of the last written file, if that was made from the same text. Otherwise it is
 * empty and matches no file.
 */
function hashOf(observed: Observed, { path, content }: FileSpec): string {
  if (typeof content === 'string') return sha256(content);
  return observed.sources?.[path] === sha256(sourceOf(content)) ? (observed.written[path] ?? '') : '';
}

function fileStep(observed: Observed, file: FileSpec): FileStep {
  const { path } = file;
  const found = observed.files[path];
  const written = observed.written[path];
  if (written === undefined) {
    return {
      kind: 'file',
      id: 'file-written',
      file,
      why: found === undefined ? 'the file does not exist yet' : 'muster has not written this file yet',
    };
  }
  if (wasWrittenLate(observed, file))
    return { kind: 'file', id: 'file-recorded', file, why: 'the disk wrote it later than muster waited' };
  const restore = (id: string, why: string): FileStep => ({ kind: 'file', id, file, tells: 'drift', why });
  if (found === undefined)
    return restore('file-deleted-restored', 'it was deleted by something other than muster');
  if (found.sha256 !== written)
    return restore('file-restored', 'it was changed by something other than muster');
  if (found.sha256 === hashOf(observed, file)) {
    return restore('file-mode-restored', 'its mode or owner was changed by something other than muster');
  }
  return {
    kind: 'file',
    id: 'file-updated',
    file,
    why: 'the settings, the nodes or the hardware have changed',
  };
}

const serviceIds: Readonly<Record<ServiceStep['action'], string>> = {
  start: 'service-started',
  stop: 'service-stopped',
  kill: 'service-killed',
  restart: 'service-restarted',
  reload: 'service-reloaded',
  enable: 'service-enabled',
  disable: 'service-disabled',
};

/**
 * Keeps a service enabled and running, with its current files loaded. A service that only the agent starts is
 * kept disabled. `change` is the way to load new files: some services can only be restarted. A masked service
 * is left unchanged: systemd would refuse every step, and the health of the service says how to unmask it.
 */
export function ensureService(
  observed: Observed,
  service: ServiceSpec,
  files: readonly FileSpec[],
  change: 'reload' | 'restart' = 'reload',
): ServiceStep[] {
  const state = observed.services[service.unit];
  if (state?.masked === true) return [];
  const wanted = serviceFingerprint(service, files);
  const awaited = service.startedBy === 'agent';
  const ranBefore = observed.loaded[service.unit] !== undefined;
  const step = (action: ServiceStep['action'], why: string, id: string = serviceIds[action]): ServiceStep => {
    const mends = action === 'start' && ranBefore && !(awaited && state?.active !== 'failed');
    const healing = mends ? ({ tells: 'healed' } as const) : {};
    return { kind: 'service', id, action, service, fingerprint: wanted, why, ...healing };
  };
  const { label } = service;
  const steps: ServiceStep[] = [];
  if (awaited && state?.enabled === true) {
    steps.push(
      step('disable', `the agent starts ${label} when everything that it needs is ready, not at boot`),
    );
  }
  if (!awaited && state?.enabled !== true) steps.push(step('enable', `${label} must start at boot`));
  if (state?.active === 'failed') {
    steps.push(
      step('start', `${label} had failed (${state.ended ?? 'unknown reason'})`, 'service-recovered'),
    );
  } else if (state?.active !== 'active' && state?.active !== 'activating') {
    steps.push(step('start', `${label} was not running`));
  } else if (
    observed.loaded[service.unit] !== wanted ||
    files.some((file) => mayHaveReadOther(observed, service, file))
  ) {
    steps.push(step(change, `${label} must load its changed files`));
  }
  return steps;
}

/** The fingerprint of a service's definition and its files. */
export function serviceFingerprint(service: ServiceSpec, files: readonly FileSpec[]): string {
  const definition = definitionOf(service);
  const own = files.filter((file) => file.unit === service.unit);
  return fingerprint([definition, own.map((file) => [file.path, file.reloadKey ?? sourceOf(file.content)])]);
}

/**
 * Whether the service may have loaded another content, whatever its fingerprint says. Either the file was changed outside
 * muster, or muster changes it back: the machine may have started with a content whose reload was never recorded.
 */
function mayHaveReadOther(observed: Observed, service: ServiceSpec, file: FileSpec): boolean {
  const written = observed.written[file.path];
  if (file.unit !== service.unit || written === undefined) return false;
  const isReplaced = file.reloadKey === undefined && written !== hashOf(observed, file);
  return isReplaced || observed.files[file.path]?.sha256 !== written;
}

/**
 * Stops services that muster started earlier and that must no longer run on this node. The last one in the
 * start order is stopped first. The services are also disabled, so that they do not start with the machine.
 */
export function ensureOff(observed: Observed, services: readonly ServiceSpec[], why: string): Step[] {
  const known = services.filter(({ unit }) => observed.loaded[unit] !== undefined).toReversed();
  return known.flatMap((service): Step[] => [
    { kind: 'service', id: serviceIds.disable, action: 'disable', service, fingerprint: '', why },
    { kind: 'service', id: serviceIds.stop, action: 'stop', service, fingerprint: '', why },
  ]);
}

/** Makes the steps a task, so that a failure of one of them does not end the cycle. See `task` in step.ts. */
export function inTask(task: string, steps: readonly Step[]): Step[] {
  return steps.map((step) => ({ ...step, task }));
}
