import * as z from 'zod';
import type { Answer, ObservedFile, Question } from './observed.ts';
import type { SecretFields, SecretMark } from './secret.ts';
import type { ServiceSpec, ServiceState } from './service.ts';

/**
 * Time. Durations use `monotonicMs`, which continues while the machine is suspended. `now` is for people and
 * files.
 */
export interface Clock {
  now(): Date;
  /** Milliseconds on the boot clock. It never goes back, and includes the time of a suspend. */
  monotonicMs(): number;
  /** Resolves after `ms`, or at once when `signal` aborts; never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** Randomness. `next` is uniform in [0, 1). */
export interface Random {
  next(): number;
}

export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly input?: string;
  /** The path of a file that the program reads as its input. */
  readonly inputFile?: string;
  readonly timeoutMs?: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /**
   * The user that runs the program. Default: root. With another user, no program of root gets `environment`,
   * so its values may come from a user.
   */
  readonly user?: string;
  /** The result has only this many bytes from the end of each output. The program may then print without limit. */
  readonly lastBytes?: number;
}

/** Runs programs by argv, never through a shell. Rejects only with `command-missing` or `command-timeout`. */
export interface Commands {
  run(argv: readonly [string, ...string[]], options?: CommandOptions): Promise<CommandResult>;
}

export interface WriteOptions {
  readonly mode: number;
  /** `user:group`. Default: the user of this process. */
  readonly owner?: string;
}

/** The machine's file system. Paths are absolute. */
export interface Files {
  read(path: string): Promise<string | undefined>;
  readBytes(path: string): Promise<Uint8Array | undefined>;
  /** The state of a file. Follows links. */
  inspect(path: string): Promise<ObservedFile | undefined>;
  isLink(path: string): Promise<boolean>;
  list(path: string): Promise<readonly string[]>;
  /**
   * Writes a new file beside the target, syncs it and renames it. Readers see the old content or the new one,
   * never a part. Creates missing parent directories.
   */
  write(path: string, content: string | Uint8Array, options: WriteOptions): Promise<void>;
  /** Appends to a file. Creates it if needed. */
  append(path: string, content: string, options: WriteOptions): Promise<void>;
  makeDirectory(path: string, options: WriteOptions): Promise<void>;
  /** Deletes a file or a whole directory. A missing path is no error. Never crosses a mount point. */
  remove(path: string): Promise<void>;
  /** The free bytes on the file system that holds the nearest existing parent of `path`. */
  freeBytes(path: string): Promise<number>;
  /** The total size of the same file system in bytes. */
  sizeBytes(path: string): Promise<number>;
}

/** Records the packages that an installation added. */
export type RecordPackages = (came: readonly string[]) => Promise<void>;

/** A package that could not be removed, and the reason. */
export interface KeptPackage {
  readonly name: string;
  readonly why: string;
}

/** Debian packages. Only one change runs at a time on the whole machine. Others wait. */
export interface Packages {
  /** All installed packages with their versions. */
  installed(): Promise<Readonly<Record<string, string>>>;
  /** The packages that dpkg is replacing or installing now. Their services cannot be started yet. */
  beingReplaced(): Promise<readonly string[]>;
  /**
   * Installs the missing packages, all or none. Their services are not started. Returns the packages that
   * were added. `record` gets them first. If `record` was interrupted, the next installation reports them
   * again, even if it has nothing to install. `tell` gets a sentence about the progress from time to time.
   */
  install(
    names: readonly string[],
    record: RecordPackages,
    tell?: (sentence: string) => void,
  ): Promise<readonly string[]>;
  /** Purges these packages where possible. Returns those that had to stay. */
  purge(names: readonly string[]): Promise<readonly KeptPackage[]>;
}

/** Services. They are kept running by systemd or by the agent's own supervisor. */
export interface Services {
  state(service: ServiceSpec): Promise<ServiceState>;
  start(service: ServiceSpec): Promise<void>;
  stop(service: ServiceSpec): Promise<void>;
  /** Ends it at once, without letting it finish its work. */
  kill(service: ServiceSpec): Promise<void>;
  restart(service: ServiceSpec): Promise<void>;
  reload(service: ServiceSpec): Promise<void>;
  enable(service: ServiceSpec): Promise<void>;
  disable(service: ServiceSpec): Promise<void>;
  /** The last lines of the service's own log, oldest first. */
  log(service: ServiceSpec, lines: number): Promise<readonly string[]>;
}

/** Asks a server on this machine one question. Never rejects: if there is no answer, the result says so. */
export interface Questions {
  ask(question: Question): Promise<Answer>;
}

/** The database server on this machine, used as its root user. */
export interface Sql {
  /**
   * Runs statements in order over one connection, each within `timeoutMs`. Returns the rows of each. Rejects
   * with `sql-failed` if one fails. The statements before it remain in effect.
   */
  run(statements: readonly string[], timeoutMs: number): Promise<readonly (readonly unknown[])[]>;
}

/** Opens secrets that are sealed to this node. */
export interface Secrets {
  /**
   * Throws `secret-missing` if the secret does not exist, is not sealed to this node, or no longer has that
   * revision.
   */
  open(mark: SecretMark): Promise<SecretFields>;
}

/**
 * One stored decision. `modRevision` is the revision of the whole store at its last change. It is the fencing
 * token of the decision.
 */
const Entry = z.strictObject({ value: z.string(), modRevision: z.int().nonnegative() });
export type Entry = Readonly<z.infer<typeof Entry>>;

/** All stored decisions at one revision, by key. Nodes give it to each other and keep it on disk in this form. */
export const Snapshot = z.strictObject({
  revision: z.int().nonnegative(),
  entries: z.record(z.string(), Entry),
});
export interface Snapshot {
  readonly revision: number;
  readonly entries: Readonly<Record<string, Entry>>;
}

/** True if the last change of the key was at this revision. 0 means that the key does not exist. */
interface Condition {
  readonly key: string;
  readonly modRevision: number;
}

export interface Transaction {
  readonly conditions: readonly Condition[];
  readonly put?: Readonly<Record<string, string>>;
  readonly remove?: readonly string[];
  /** Binds the written keys to a lease. They are deleted when the lease ends. */
  readonly lease?: string;
}

/** If `committed` is false, a condition was not met and nothing was changed. */
export interface TransactionResult {
  readonly committed: boolean;
  readonly revision: number;
}

/**
 * The store of decisions. Decide by the conditions of `transact`, never by a read, because a read may be
 * outdated. Rejects with `store-unreachable` if the store cannot answer now.
 */
export interface Decisions {
  read(prefix: string): Promise<Snapshot>;
  transact(transaction: Transaction): Promise<TransactionResult>;
  /**
   * Calls `onHint` when something under the prefix may have changed. Resolves when `signal` aborts or the
   * watch breaks.
   */
  watch(prefix: string, onHint: () => void, signal: AbortSignal): Promise<void>;
  /** Creates a lease that lasts this number of seconds without renewal. Returns its id. */
  grantLease(seconds: number): Promise<string>;
  /** False if the lease has ended. */
  renewLease(lease: string): Promise<boolean>;
  revokeLease(lease: string): Promise<void>;
}
