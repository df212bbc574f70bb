import { ServerHistory } from '../../coordinator/protocol/databases.ts';
import type { PeerAnswer, PeerPlace, PeerRequest } from '../../coordinator/protocol/peer-client.ts';
import { originPath } from '../../roles/db/service.ts';
import { anySignal } from '../../roles/model/any-signal.ts';
import { MusterError, messageOf } from '../../roles/model/errors.ts';
import type { NodeId, NodeRecord } from '../../roles/model/node.ts';
import type { Clock, Files, Services } from '../../roles/model/ports.ts';
import type { CloneStep } from '../../roles/model/step.ts';
import type { Compared, SavedWrites } from '../host/own-writes.ts';
import type { Journal } from '../runtime/journal.ts';

/** The disk operations for a copy of the databases. */
export interface CloneDisk {
  /** The origin of a complete copy that a former run has not moved into place. Undefined if there is none. */
  completedClone(): Promise<string | undefined>;
  /** Existing databases in the place of the copy. */
  databasesOnDisk(): Promise<readonly string[]>;
  /**
   * Unpacks a stream beside the data, into an empty folder. `onBytes` is called for each piece. `prepared`: the donor
   * has already made the data consistent.
   */
  unpackClone(
    source: AsyncIterable<Uint8Array>,
    prepared: boolean,
    onBytes: (bytes: number) => void,
    signal: AbortSignal,
  ): Promise<void>;
  /** Makes the unpacked copy consistent. */
  prepareClone(signal: AbortSignal): Promise<void>;
  /** Upgrades an unpacked copy that an older MariaDB has already prepared. */
  upgradeClone(signal: AbortSignal): Promise<void>;
  /** The position at which the unpacked copy was taken. */
  positionOfClone(): Promise<string>;
  /** Decides that the copy replaces the data of this machine, also after an interruption. `origin` identifies it. */
  completeClone(origin: string): Promise<void>;
  /** Deletes the former data and moves a complete copy into their place. */
  settleClone(origin: string): Promise<void>;
}

/** Access to the data of another node. */
interface Donors {
  ask(donor: PeerPlace, request: PeerRequest): Promise<PeerAnswer>;
  stream(donor: PeerPlace, path: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>>;
}

export interface CloneParts {
  readonly disk: CloneDisk;
  readonly files: Files;
  readonly services: Services;
  readonly clock: Clock;
  readonly journal: Pick<Journal, 'tell'>;
  readonly signal: AbortSignal;
  readonly clusterId: string;
  readonly placeOf: (node: NodeId) => NodeRecord | undefined;
  readonly api: () => Promise<Donors>;
  /** Saves the writes that the primary does not have, see host/own-writes.ts. */
  readonly saveOwnWrites: (primary: Compared, signal: AbortSignal) => Promise<SavedWrites | undefined>;
}

const clonePath = '/v1/database/clone';

/** Often enough to show progress, and rarely enough to keep other events in the journal. */
const tellEveryMs = 15_000;

/** The rest of the machine needs this space. Its store of decisions may be on the same disk. */
const keptFreeBytes = 512 * 1024 * 1024;

/** Short, so that other traffic does not wait behind a long burst. */
const throttlePeriodMs = 20;

const mebibyte = 1024 * 1024;

/**
 * Copies all data of another node's server. Refuses if this machine has databases that the other one does not have. An
 * interrupted run starts again, or continues if the copy was complete. Throws `data-refused`, `clone-failed`, `peer-unreachable`.
 */
export async function takeClone(parts: CloneParts, step: CloneStep): Promise<void> {
  const { disk, services, clusterId } = parts;
  const completed = await disk.completedClone();
  if (completed?.startsWith(`${clusterId}\n`) === true) return disk.settleClone(completed);
  const foreign = step.replaces === undefined ? await disk.databasesOnDisk() : [];
  if (foreign.length > 0) throw refused(foreign);
  const donor = parts.placeOf(step.donor);
  if (donor === undefined) throw failed('the source node is no longer in this cluster');
  try {
    const primary = step.saves === true ? await compared(parts, donor) : undefined;
    // Without space for these writes, the copy would be of no use.
    if (primary !== undefined) await parts.saveOwnWrites(primary, parts.signal);
    await copy(parts, donor, step);
    await (step.older ? disk.upgradeClone(parts.signal) : disk.prepareClone(parts.signal));
    const position = await disk.positionOfClone();
    await services.stop(step.service);
    // Until now, somebody could still write on this server.
    if (primary !== undefined) await tellSaved(parts, await parts.saveOwnWrites(primary, parts.signal));
    const origin = `${clusterId}\n${position}\n`;
    await disk.completeClone(origin);
    await disk.settleClone(origin);
  } catch (cause) {
    throw cause instanceof MusterError ? cause : failed(messageOf(cause), cause);
  }
}

/** What the donor has, to find the writes that it does not have. */
async function compared({ api }: CloneParts, donor: NodeRecord): Promise<Compared> {
  const request = { method: 'GET', path: '/v1/database/history' } as const;
  const { status, body } = await (await api()).ask(donor, request);
  if (status !== 200) throw new Error(`${donor.name} does not say which writes it has: it answers ${status}`);
  return { ordinal: donor.ordinal, history: ServerHistory.parse(JSON.parse(body)).history };
}

async function tellSaved({ journal }: CloneParts, saved: SavedWrites | undefined): Promise<void> {
  if (saved === undefined) return;
  const sentence = `the primary never received some writes of this node (transactions: ${saved.count}); they were saved in ${saved.path}`;
  await journal.tell({ kind: 'healed', role: 'db', id: 'db.own-writes-saved', sentence });
}

/** Copies the data. An older donor makes them consistent before it sends them. */
async function copy(parts: CloneParts, donor: PeerPlace, step: CloneStep): Promise<void> {
  const { clock, disk, signal } = parts;
  const { older: prepared, bytesPerSecond } = step;
  const api = await parts.api();
  const startedMs = clock.monotonicMs();
  let [bytes, toldMs] = [0, startedMs];
  const tell = (id: string, how: string): void => {
    const seconds = Math.max(0.1, (clock.monotonicMs() - startedMs) / 1_000);
    const rate = bytes / mebibyte / seconds;
    const sentence = `${how} from ${donor.name}: ${Math.round(bytes / mebibyte)} MiB in ${seconds.toFixed(1)} s, ${rate.toFixed(0)} MiB/s`;
    void parts.journal.tell({ kind: 'info', role: 'db', id, sentence });
  };
  const full = new AbortController();
  const ended = anySignal([signal, full.signal]);
  const source = await api.stream(donor, prepared ? `${clonePath}?prepared=1` : clonePath, ended);
  const onBytes = (more: number): void => {
    bytes += more;
    if (clock.monotonicMs() - toldMs < tellEveryMs) return;
    toldMs = clock.monotonicMs();
    tell('db.clone-progress', 'copying data');
    void parts.files.freeBytes(originPath).then((free) => {
      if (free < keptFreeBytes) full.abort(new Error('the disk does not have enough space for the copy'));
    });
  };
  await disk.unpackClone(throttled(clock, source, bytesPerSecond), prepared, onBytes, ended);
  tell('db.clone-finished', 'copied data');
}

/** Pauses whenever the pieces of a period have arrived before its end. The sender then waits too. */
async function* throttled(
  clock: Clock,
  source: AsyncIterable<Uint8Array>,
  bytesPerSecond: number,
): AsyncGenerator<Uint8Array> {
  let [bytes, sinceMs] = [0, clock.monotonicMs()];
  for await (const piece of source) {
    yield piece;
    bytes += piece.length;
    const dueMs = (bytes / bytesPerSecond) * 1_000;
    if (dueMs < throttlePeriodMs) continue;
    const earlyMs = sinceMs + dueMs - clock.monotonicMs();
    if (earlyMs > 0) await clock.sleep(earlyMs);
    [bytes, sinceMs] = [0, clock.monotonicMs()];
  }
}

function refused(found: readonly string[]): MusterError {
  return new MusterError('data-refused', {
    what: 'the databases were not copied: /var/lib/mysql on this machine contains other databases',
    why: `it contains ${found.slice(0, 5).join(', ')}; muster does not delete databases that it did not create`,
    next: 'muster docs errors, under data-refused',
  });
}

function failed(why: string, cause?: unknown): MusterError {
  return new MusterError('clone-failed', {
    what: 'the databases were not copied from the other node; muster tries again',
    why,
    next: 'muster events; df -h /var/lib/mysql',
    cause,
  });
}
