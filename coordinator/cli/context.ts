import type { CommandPlace } from '../protocol/apps.ts';
import type { UpgradeTask } from '../protocol/upgrade.ts';
import type { Packed } from './app/pack.ts';
import type { Client } from './client.ts';

/** The output of a verb. */
export interface Output {
  write(text: string): void;
  /** Whether the output should have colours. */
  readonly colour: boolean;
  /** Whether the output is a terminal. */
  readonly terminal: boolean;
}

/** A page of the manual. */
export interface Page {
  readonly topic: string;
  readonly text: string;
}

/** The shells with a completion script. */
export const shells = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof shells)[number];

/** The address and the account for an SQL client. */
export interface SqlPlace {
  readonly database: string;
  readonly user: string;
  readonly password: string;
  readonly host: string;
  readonly port: number;
}

/** How much of a dump was read. */
export interface DumpProgress {
  readonly bytes: number;
  /** Absent for standard input. */
  readonly totalBytes?: number;
}

export interface ImportedDump {
  readonly bytes: number;
  /** What was translated, and how often. */
  readonly changes: ReadonlyMap<string, number>;
  /** The error that ended the import. */
  readonly error?: string;
}

/** The operator's terminal and files: questions, the editor, the manual. */
export interface Operator {
  /** False without a terminal. Then no question can be asked. */
  readonly canAnswer: boolean;
  /** True only if the operator answers yes. */
  confirm(question: string): Promise<boolean>;
  /** The answer, without leading and trailing spaces. */
  answer(question: string): Promise<string>;
  /**
   * Opens the text in the operator's editor. Returns the new text and the path of the file, which stays until `done`.
   * Throws `command-missing`.
   */
  edit(text: string, name: string): Promise<Edited>;
  /** Reads a file of the operator. Throws `request-invalid`. */
  read(path: string): Promise<string>;
  /** Packs a folder, or takes an archive, for an upload. Throws `archive-refused`. */
  pack(path: string): Promise<Packed>;
  /**
   * Opens the SQL client. Without a place it connects to the server of this machine. False if it ended with an error.
   */
  sql(place: SqlPlace | undefined): Promise<boolean>;
  /**
   * Executes the SQL statements of a dump: a file, or standard input without a path. Reports the progress every second.
   * Throws `request-invalid` for a file that cannot be read.
   */
  importDump(
    place: SqlPlace,
    path: string | undefined,
    onProgress: (progress: DumpProgress) => void,
  ): Promise<ImportedDump>;
  /** Copies a database into an empty one. Reports the progress every second. */
  copyDatabase(
    from: SqlPlace,
    to: SqlPlace,
    onProgress: (progress: DumpProgress) => void,
  ): Promise<ImportedDump>;
  /** Runs a command of an application at this terminal. Returns its exit code. */
  run(place: CommandPlace, words: readonly string[]): Promise<number>;
  manual(): Promise<readonly Page[]>;
  /** The completion script for a shell. */
  completion(shell: Shell): Promise<string>;
  /** Runs work that must undo its changes after an interrupt. The program then ends after the work. */
  undoing<Value>(work: () => Promise<Value>): Promise<Value>;
  /** Resolves after the time, or at once on an interrupt. */
  pause(ms: number): Promise<void>;
}

export interface Edited {
  readonly text: string;
  readonly path: string;
  /** Removes the file. */
  done(): Promise<void>;
}

/** Everything that a verb may use. Data goes to `out`, messages go to `err`. */
export interface Context {
  readonly version: () => Promise<string>;
  readonly out: Output;
  readonly err: Output;
  /** Connects when first called, so that help texts are fast. `uninterrupted`: for tidying up after an interrupt. */
  readonly connect: (how?: { readonly uninterrupted: true }) => Promise<Client>;
  readonly operator: Operator;
  /** Aborts when the operator interrupts the program. */
  readonly signal: AbortSignal;
  readonly now: () => Date;
}

/** What a deploy needs. The agent also deploys for clients without a terminal, with the same verbs. */
export interface DeployContext extends Pick<Context, 'out' | 'err' | 'connect' | 'signal' | 'now'> {
  readonly operator: Pick<Operator, 'pack' | 'pause'>;
}

/** The verbs that main.ts provides. It loads them when they are called. */
export interface LocalVerbs {
  agent(options: AgentOptions): Promise<void>;
  /** Serves the dashboard until the operator interrupts the program. */
  dashboard(options: DashboardOptions): Promise<void>;
  init(options: InitOptions): Promise<void>;
  join(options: JoinOptions): Promise<void>;
  recover(options: RecoverOptions): Promise<void>;
  restore(options: RestoreClusterOptions): Promise<void>;
  /** False if the operator declined, or if something could not be removed. */
  uninstall(options: UninstallOptions): Promise<boolean>;
  /** Carries out a task of `muster upgrade` on this machine. `from`: the id of the node with the new build. */
  upgradeTask(task: UpgradeTask, from: string | undefined): Promise<void>;
}

export interface DashboardOptions {
  /** Whether the page shows no commands, and accepts none. */
  readonly readOnly: boolean;
}

export interface AgentOptions {
  readonly detach: boolean;
}

export interface RecoverOptions {
  /** The names of the lost voters, separated by commas. Without it the command asks. */
  readonly lost?: string;
}

export interface RestoreClusterOptions {
  /** Where the backups are, in the terms of restic(1). */
  readonly target: string;
  readonly yes: boolean;
}

export interface InitOptions {
  readonly name?: string;
  readonly address?: string;
  readonly cluster?: string;
  /** The shared addresses, one or two. */
  readonly vip?: readonly string[];
  readonly json: boolean;
}

export interface JoinOptions {
  readonly token: string;
  readonly name?: string;
  readonly address?: string;
  readonly replaces?: string;
  readonly witness?: boolean;
  readonly json: boolean;
}

export interface UninstallOptions {
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly purgeData: boolean;
  readonly json: boolean;
}
