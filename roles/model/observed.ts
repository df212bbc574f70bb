import type { ServiceSpec, ServiceState } from './service.ts';

/** A question to a server on this machine, as data. */
export type Question =
  | {
      readonly kind: 'http';
      readonly url: string;
      /** GET if absent. */
      readonly method?: 'HEAD';
      readonly headers?: Readonly<Record<string, string>>;
      readonly timeoutMs: number;
      /** A shorter limit for the connection, to notice soon that a machine is down. */
      readonly connectMs?: number;
      /**
       * No plan depends on the answer. If the answer is late, the previous one is used, and nothing else
       * waits for it.
       */
      readonly unhurried?: true;
    }
  /** One command on HAProxy's runtime socket. */
  | { readonly kind: 'runtime'; readonly socket: string; readonly command: string }
  /** Which interface of this machine has an address. The text of the answer is the name of the interface. */
  | { readonly kind: 'address'; readonly address: string }
  /** The names in a directory, one per line. Empty if the directory does not exist. */
  | { readonly kind: 'directory'; readonly path: string }
  /** The links in the folder of a release (roles/web/release-links.ts). */
  | { readonly kind: 'links'; readonly path: string; readonly timeoutMs: number }
  /**
   * What is mounted at a path, and whether it answers (mount.ts). `touch`: a file there that is touched to
   * check that the mount is writable. A mount that hangs blocks only the child process that checks it.
   */
  | { readonly kind: 'mount'; readonly path: string; readonly touch?: string }
  /** The output of a program that only reads. The status is its exit code, the text is its output. */
  | {
      readonly kind: 'program';
      readonly argv: readonly [string, ...string[]];
      readonly timeoutMs: number;
      readonly kept?: Kept;
    }
  /** The kernel's listing of an nftables table. The status is nft's exit code: 0 if the table exists. */
  | { readonly kind: 'table'; readonly family: 'inet'; readonly table: string }
  /**
   * Whether a TCP port of another node accepts connections. Nothing is sent. `tls`: a TLS handshake follows, for a
   * server that logs each connection without one. Its result does not change the answer.
   */
  | {
      readonly kind: 'port';
      readonly address: string;
      readonly port: number;
      readonly timeoutMs: number;
      readonly tls?: KeyPairFiles;
    }
  /** Whether a server that speaks first, such as MariaDB, sends anything. `connectMs` limits the time until the connection. */
  | {
      readonly kind: 'greeting';
      readonly address: string;
      readonly port: number;
      readonly connectMs: number;
      readonly timeoutMs: number;
    }
  /** memcached at an address. The text of the answer is its version, or all lines of its `stats`. */
  | {
      readonly kind: 'pool';
      readonly address: string;
      readonly port: number;
      readonly statistics?: true;
    }
  /**
   * One statement for this machine's own database, executed as its root user. The text of the answer is the
   * rows as JSON.
   */
  | { readonly kind: 'sql'; readonly statement: string };

/** The paths of a certificate and of its private key. */
export interface KeyPairFiles {
  readonly certificate: string;
  readonly key: string;
}

/**
 * How long a successful answer is reused: until the file that it depends on changes, or until this time has
 * passed.
 */
export interface Kept {
  readonly file: string;
  readonly forMs: number;
}

/** The answer to a question. `error` is a sentence that says why there is none. `location`: of an HTTP redirect. */
export type Answer =
  | { readonly ok: true; readonly status: number; readonly text: string; readonly location?: string }
  | { readonly ok: false; readonly error: string };

/** What the agent must read from the machine before a role plans. */
export interface Wants {
  readonly packages: readonly string[];
  readonly files: readonly string[];
  /** Files that belong only partly to muster. Their text is needed to change a part of them. */
  readonly texts?: readonly string[];
  readonly services: readonly ServiceSpec[];
  readonly questions: Readonly<Record<string, Question>>;
}

export interface ObservedFile {
  readonly sha256: string;
  readonly mode: number;
  /** `user:group`. */
  readonly owner: string;
}

/** What the agent read from its own machine for a role. */
export interface Observed {
  /** Package name to installed version. Absent if the package is not installed. */
  readonly packages: Readonly<Record<string, string>>;
  /** Absent if the file does not exist. */
  readonly files: Readonly<Record<string, ObservedFile>>;
  /** The text of each file in `wants.texts`. Absent if the file does not exist. */
  readonly texts: Readonly<Record<string, string>>;
  /**
   * SHA-256 of what muster itself last wrote to each file. A difference is drift: the file was changed from
   * outside.
   */
  readonly written: Readonly<Record<string, string>>;
  /**
   * SHA-256 of the text from which a file with secrets was last made. The text has references in place of the
   * values. Absent for files without secrets.
   */
  readonly sources?: Readonly<Record<string, string>>;
  readonly services: Readonly<Record<string, ServiceState>>;
  /** Per unit, the fingerprint of the files with which it last started or reloaded. Absent if unknown. */
  readonly loaded: Readonly<Record<string, string>>;
  readonly answers: Readonly<Record<string, Answer>>;
}

export const nothingObserved: Observed = {
  packages: {},
  files: {},
  texts: {},
  written: {},
  services: {},
  loaded: {},
  answers: {},
};

/** What the program of a question printed. Undefined unless it succeeded. */
export function outputOf({ answers }: Observed, question: string): string | undefined {
  const answer = answers[question];
  return answer?.ok === true && answer.status === 0 ? answer.text : undefined;
}
