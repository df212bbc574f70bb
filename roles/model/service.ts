/** A directory under /run that must exist before a service starts. systemd creates it itself. */
interface RuntimeDirectory {
  readonly path: string;
  readonly owner: string;
  readonly mode: number;
}

/**
 * A service that a role keeps running. With systemd, it is the unit of its package or a unit file of muster.
 * Without systemd, the agent runs `foreground` itself. Both are used through the same interface, `Services`.
 */
export interface ServiceSpec {
  /** The systemd unit, as in `haproxy.service`. It is also the name of the service if there is no systemd. */
  readonly unit: string;
  /** The name for people: `HAProxy`. */
  readonly label: string;
  readonly foreground: readonly [string, ...string[]];
  /** The user that runs `foreground`. Services that drop privileges themselves start as root. */
  readonly user?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly runtimeDirectories?: readonly RuntimeDirectory[];
  /**
   * The file in which the service writes its process id. After a crash, the id in the file may belong to
   * another process. Then the file is deleted.
   */
  readonly pidFile?: string;
  /**
   * The log files that the service writes itself, in addition to its output. Without systemd there is no
   * logrotate, so the agent rotates them.
   */
  readonly logFiles?: readonly string[];
  /**
   * `agent`: the service does not start with the machine. The agent starts it when everything that must come
   * first is done. After a crash, the service is still restarted without the agent.
   */
  readonly startedBy?: 'agent';
  /**
   * A start does not wait until the service is ready. The steps that follow must not be delayed, or the service needs
   * them: some services are ready only when other nodes answer.
   */
  readonly readyLater?: true;
  /** For a program that counts as started before it opens its port. A start then waits a moment for this port. */
  readonly listensAt?: { readonly address: string; readonly port: number };
  /** The other services do not need this one. If one of its steps fails, their steps are still carried out. */
  readonly independent?: true;
  /** The signal that makes the running service load a new configuration without losing a request. */
  readonly reloadSignal?: 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';
  /** The signal that stops the service after its current work. */
  readonly stopSignal: 'SIGTERM' | 'SIGUSR1' | 'SIGQUIT' | 'SIGWINCH';
}

/**
 * A service without the fields that only order muster's steps. They do not change the process. So they must not restart it,
 * and its record does not have them: an older build would refuse the record.
 */
export function definitionOf(service: ServiceSpec): ServiceSpec {
  const {
    readyLater: _readyLater,
    independent: _independent,
    listensAt: _listensAt,
    ...definition
  } = service;
  return definition;
}

/** The state of a service, as the service manager reports it. */
export interface ServiceState {
  readonly unit: string;
  /** False if the unit does not exist or, without systemd, if the program does not exist. */
  readonly installed: boolean;
  readonly active: 'active' | 'activating' | 'deactivating' | 'inactive' | 'failed';
  /**
   * Whether the service starts with the machine. Without systemd, the agent starts all services. Then this is
   * false only for services with `startedBy: 'agent'`.
   */
  readonly enabled: boolean;
  /**
   * The operator has forbidden every start (`systemctl mask`). A running service continues, but it cannot be
   * reloaded.
   */
  readonly masked?: true;
  /**
   * Changes with every start, so that a restart from outside muster is noticed. Undefined while the service
   * does not run.
   */
  readonly invocation?: string;
  /** Why the service ended last, as the service manager reports it: `signal KILL`, `exit 1`. */
  readonly ended?: string;
}
