import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { MusterError, messageOf } from '../../../roles/model/errors.ts';
import { definitionOf, type ServiceSpec } from '../../../roles/model/service.ts';
import { ProcessIdentity } from '../processes.ts';

const Service: z.ZodType<ServiceSpec> = z.strictObject({
  unit: z.string(),
  label: z.string(),
  foreground: z.tuple([z.string()], z.string()),
  user: z.string().exactOptional(),
  environment: z.record(z.string(), z.string()).exactOptional(),
  runtimeDirectories: z
    .array(z.strictObject({ path: z.string(), owner: z.string(), mode: z.int() }))
    .exactOptional(),
  pidFile: z.string().exactOptional(),
  logFiles: z.array(z.string()).exactOptional(),
  startedBy: z.literal('agent').exactOptional(),
  reloadSignal: z.enum(['SIGHUP', 'SIGUSR1', 'SIGUSR2']).exactOptional(),
  stopSignal: z.enum(['SIGTERM', 'SIGUSR1', 'SIGQUIT', 'SIGWINCH']),
});

/**
 * The state of a service that muster runs. It is enough for the next agent to take over the service. Times
 * are those of the boot clock.
 */
const ServiceRecord = z.strictObject({
  service: Service,
  wanted: z.enum(['running', 'stopped']),
  /**
   * The main process, which leads the session of all processes it starts. Kept after its end. Absent if it
   * never started.
   */
  main: ProcessIdentity.exactOptional(),
  invocation: z.string(),
  startedMs: z.number(),
  /** Set from the end of the main process until the next start. */
  endedMs: z.number().exactOptional(),
  /** How the process last ended. */
  ended: z.string().exactOptional(),
  /** The number of failures in a row, without a healthy run in between. */
  failures: z.int(),
});
export type ServiceRecord = z.infer<typeof ServiceRecord>;

/**
 * Called once for each service whose record cannot be written to disk, and again only after it could be
 * written in between.
 */
export type OnUnwritten = (service: ServiceSpec, why: string) => void;

/**
 * The records of all services, one small file each. They are in /run, so they disappear with the boot that
 * they describe.
 */
export class Records {
  readonly #directory: string;
  readonly #onUnwritten: OnUnwritten;
  readonly #unwritten = new Set<string>();
  #known: Map<string, ServiceRecord> | undefined;

  constructor(directory: string, onUnwritten: OnUnwritten) {
    this.#directory = directory;
    this.#onUnwritten = onUnwritten;
  }

  all(): readonly ServiceRecord[] {
    return [...this.#load().values()];
  }

  get(unit: string): ServiceRecord | undefined {
    return this.#load().get(unit);
  }

  /**
   * Stores a record. Synchronous, because nothing may happen between the start of a process and its record:
   * an agent that died in between would leave an unknown process. Never throws, because a full disk must not
   * stop the supervision of services. A record that could not be written is kept in memory and reported, and
   * `writeAgain` writes it later.
   */
  put(record: ServiceRecord): void {
    this.#load().set(record.service.unit, record);
    this.#write(record);
  }

  /** Tries again to write the records that are not on disk yet. */
  writeAgain(): void {
    for (const unit of this.#unwritten) {
      const record = this.get(unit);
      if (record !== undefined) this.#write(record);
    }
  }

  /** Only root may read the file, because it may contain the environment of a service. */
  #write(record: ServiceRecord): void {
    const service = definitionOf(record.service);
    const { unit } = service;
    const path = join(this.#directory, `${unit}.json`);
    try {
      writeFileSync(`${path}.new`, JSON.stringify({ ...record, service }), { mode: 0o600 });
      renameSync(`${path}.new`, path);
      this.#unwritten.delete(unit);
    } catch (error) {
      const known = this.#unwritten.has(unit);
      this.#unwritten.add(unit);
      if (!known) this.#onUnwritten(record.service, messageOf(error));
    }
  }

  #load(): Map<string, ServiceRecord> {
    this.#known ??= new Map(readAll(this.#directory).map((record) => [record.service.unit, record]));
    return this.#known;
  }
}

function readAll(directory: string): ServiceRecord[] {
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  return readdirSync(directory)
    .filter((name) => name.endsWith('.json'))
    .map((name) => readOne(join(directory, name)));
}

function readOne(path: string): ServiceRecord {
  try {
    return ServiceRecord.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    throw new MusterError('state-unreadable', {
      what: `${path} cannot be read`,
      why: 'it is not a valid record of a service',
      next: `stop the processes of the service, then: rm ${path}`,
      cause: error,
    });
  }
}
