import { hostname, networkInterfaces } from 'node:os';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { debianRelease } from '../../roles/model/debian-releases.ts';
import { deviceDetails } from '../../roles/model/devices.ts';
import { messageOf } from '../../roles/model/errors.ts';
import type { Details } from '../../roles/model/facts.ts';
import { logSettingsOf } from '../../roles/model/logs.ts';
import { filesDetails } from '../../roles/model/needs.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Commands, Packages, Questions, Random, Services } from '../../roles/model/ports.ts';
import { releaseDetails } from '../../roles/model/updates.ts';
import type { View } from '../../roles/model/view.ts';
import { missingDetails } from '../../roles/model/volume-needs.ts';
import { roles } from '../../roles/registry.ts';
import { type Alerts, alertPeriodMs } from '../alerts/alerts.ts';
import { trimLogs } from '../host/collected-logs.ts';
import { DiskProbe } from '../host/disk-probe.ts';
import { interfacesOf, interfaceWith } from '../host/hardware/interfaces.ts';
import { loadPerCore } from '../host/hardware/load.ts';
import { type ProbeInput, probe } from '../host/hardware/probe.ts';
import { readMissing } from '../host/hardware/volume-needs.ts';
import { giveMemoryBack, heapPeriodMs } from '../host/heap.ts';
import type { Manifest } from '../host/manifest.ts';
import type { OwnFacts } from '../membership/own-facts.ts';
import { PageChecks } from '../membership/page-checks.ts';
import { PortChecks } from '../membership/port-checks.ts';
import type { Journal } from '../runtime/journal.ts';
import { type Loop, startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';
import { releaseInProgress } from '../upgrade/release-record.ts';
import { AddressHook, hookPeriodMs } from './address-hook.ts';
import type { AuthorityCheck } from './check-authority.ts';
import { keepOwn } from './keep-own.ts';
import { FileMeasure, measurePeriodMs } from './measure-files.ts';
import { OwnCertificate, type OwnCertificateParts } from './own-certificate.ts';
import { DiskWatch, diskPeriodMs } from './watch-disks.ts';
import { UpdateWatch, type UpdateWatchParts, updatePeriodMs } from './watch-updates.ts';

export interface WatchSelfParts extends Omit<OwnCertificateParts, 'files'> {
  readonly random: Random;
  readonly packages: UpdateWatchParts['packages'];
  readonly commands: Commands;
  readonly questions: Questions;
  readonly services: Services;
  readonly manifest: Manifest;
  readonly signal: AbortSignal;
  readonly facts: OwnFacts;
  readonly probeInput: ProbeInput;
  readonly journal: Journal;
  readonly source: OwnCertificateParts['source'] & Pick<DecisionSource, 'answers'>;
  readonly authorityCheck: Pick<AuthorityCheck, 'run'>;
  readonly view: () => View | undefined;
  readonly alerts: Pick<Alerts, 'run'>;
}

/** The load is an average over one minute, so more frequent checks show nothing new. */
const loadPeriodMs = 15_000;

/** Changed files of muster are found within this time, like the files of the roles. */
const ownPeriodMs = 5_000;

/** How often a node checks the ports that it calls, and the pages of a few other nodes. */
const neighbourPeriodMs = 10_000;

/** Hardware rarely changes while a machine runs, and free disk space changes slowly. */
const hardwarePeriodMs = 300_000;

/** How often a node checks whether its address has moved to another interface. This is one system call. */
const interfacePeriodMs = 2_000;

/** How often a node without the store asks whether the authority of the cluster was replaced. */
const authorityPeriodMs = 30_000;

/** In this time, a flood of logs does not fill a disk. */
const logsPeriodMs = 60_000;
const dayMs = 86_400_000;

/** Updates the node's own facts and keeps its certificate valid. */
export async function watchSelf(parts: WatchSelfParts): Promise<void> {
  const { facts } = parts;
  const neighbourChecks = [new PortChecks(parts), new PageChecks(parts)];
  const diskWatch = new DiskWatch({ ...parts, probe: new DiskProbe(parts.commands) });
  const addressHook = new AddressHook({ ...parts, files: parts.probeInput.files });
  const ownCertificate = new OwnCertificate({ ...parts, files: parts.probeInput.files });
  const updateWatch = new UpdateWatch({ ...parts, files: parts.probeInput.files });
  const fileMeasure = new FileMeasure(parts);
  let [devices, neighbours, disks, hooks, updates, certificate, alerts, files]: Details[] = [];
  const publish = (): void =>
    facts.setWatched('node', {
      ...devices,
      ...neighbours,
      ...disks,
      ...hooks,
      ...updates,
      ...certificate,
      ...alerts,
      ...files,
    });
  const loops = [
    start(parts, loadPeriodMs, async () => {
      facts.setWatched(
        'node',
        filesDetails(await parts.probeInput.files.sizeBytes(paths.storage)),
        'files-disk',
      );
      facts.setWatched('node', releaseDetails(await releaseInProgress(parts.probeInput.files)), 'release');
      facts.setWatched('node', { host: hostname() }, 'host');
      facts.setLoad(await loadPerCore(parts.probeInput.files, facts.current().hardware.cores));
      facts.setVersions(await versions(parts.packages, facts));
    }),
    start(parts, hardwarePeriodMs, async () => {
      facts.setHardware(await probe(parts.probeInput));
      const missing = missingDetails(await readMissing(parts.probeInput.files));
      devices = { ...deviceDetails(await parts.probeInput.inventory()), ...missing };
      publish();
    }),
    start(parts, interfacePeriodMs, async () => {
      if (hasMoved(parts)) facts.setHardware(await probe(parts.probeInput));
    }),
    start(parts, neighbourPeriodMs, async () => {
      const found = await Promise.all(neighbourChecks.map((checks) => checks.run()));
      neighbours = Object.fromEntries(found.flatMap((details) => Object.entries(details)));
      publish();
    }),
    start(parts, diskPeriodMs, async () => {
      const found = await diskWatch.run();
      disks = found.details;
      facts.setFaults(found.faults);
      publish();
    }),
    start(parts, hookPeriodMs, async () => {
      hooks = await addressHook.run();
      publish();
    }),
    start(parts, updatePeriodMs, async () => {
      updates = await updateWatch.run();
      publish();
    }),
    start(parts, measurePeriodMs, async () => {
      files = await fileMeasure.run();
      publish();
    }),
    start(parts, logsPeriodMs, async () => {
      const view = parts.view();
      if (view !== undefined)
        await trimLogs(new Date(parts.clock.now().getTime() - logSettingsOf(view).days * dayMs));
    }),
    start(parts, heapPeriodMs, async () => giveMemoryBack()),
    start(parts, ownPeriodMs, async () => {
      certificate = await ownCertificate.run();
      publish();
    }),
    start(parts, alertPeriodMs, async () => {
      alerts = await parts.alerts.run();
      publish();
    }),
    start(parts, authorityPeriodMs, async () => {
      if (!parts.source.answers()) await parts.authorityCheck.run();
    }),
    start(parts, ownPeriodMs, async () => {
      for (const sentence of await keepOwn({ ...parts, ...parts.probeInput })) {
        await parts.journal.tell({ kind: 'drift', role: 'node', id: 'agent.file-restored', sentence });
      }
    }),
  ];
  await Promise.all(loops.map((loop) => loop.ended));
}

/** Whether the node's address is on another interface than before, for example on a new bridge. keepalived must use it. */
function hasMoved({ facts, probeInput: { address } }: WatchSelfParts): boolean {
  const present = interfaceWith(address, interfacesOf(networkInterfaces()));
  return present !== undefined && present !== interfaceWith(address, facts.current().hardware.interfaces);
}

function start(parts: WatchSelfParts, periodMs: number, work: () => Promise<void>): Loop {
  const { clock, random, signal, journal } = parts;
  const problems = new Problems(journal);
  return startLoop({
    clock,
    random,
    periodMs,
    signal,
    run: async () => {
      await work();
      problems.over();
      return false;
    },
    onError: (error) =>
      problems.report({ kind: 'error', role: 'node', id: 'agent.check-failed', sentence: messageOf(error) }),
  });
}

/** Returns the installed versions of the packages that the roles need. */
export async function versions(
  packages: Pick<Packages, 'installed'>,
  facts: OwnFacts,
): Promise<Record<string, string>> {
  const installed = await packages.installed();
  const debian = debianRelease(facts.current().hardware.release);
  const names = roles.flatMap((role) => role.packages(debian));
  return Object.fromEntries(
    names.flatMap((name) => (installed[name] === undefined ? [] : [[name, installed[name]]])),
  );
}
