import type { ServiceSpec } from './service.ts';
import type { FileSpec } from './step.ts';
import { lines, ownedBy } from './text.ts';

/**
 * What happens to a service when its machine has no memory left. The kernel ends the process with the highest score: its
 * share of the memory in thousandths, plus this number. Applications come first, because nobody can foresee how much they
 * need, and all others depend on the remaining services. `OOMPolicy`: without it, systemd would stop the whole service,
 * but its main process replaces the one that was ended.
 */
export const withoutMemory = {
  application: ['OOMScoreAdjust=200', 'OOMPolicy=continue'],
  service: ['OOMScoreAdjust=-300', 'OOMPolicy=continue'],
} as const;

/**
 * Lines for the section `[Unit]` of a service that systemd restarts. After these starts, systemd gives up. The agent then
 * continues with increasing pauses, so that a service that cannot run does not use up the machine's resources.
 */
export const startLimit = ['StartLimitIntervalSec=30', 'StartLimitBurst=10'] as const;

/** Additional lines of a drop-in, by section. */
interface MoreLines {
  /** Default: `service`. */
  readonly withoutMemory?: keyof typeof withoutMemory;
  readonly unit?: readonly string[];
  readonly service?: readonly string[];
}

/**
 * The drop-in that makes systemd restart a crashed service at once, even while the agent is not running.
 */
export function restartDropIn(role: string, service: ServiceSpec, more: MoreLines = {}): FileSpec {
  return {
    path: `/etc/systemd/system/${service.unit}.d/50-muster.conf`,
    mode: 0o644,
    owner: 'root:root',
    content: lines(
      ownedBy(role),
      '[Unit]',
      startLimit,
      more.unit ?? [],
      '',
      '[Service]',
      'Restart=always',
      'RestartSec=100ms',
      ...withoutMemory[more.withoutMemory ?? 'service'],
      more.service ?? [],
    ),
  };
}

/**
 * Lines for a drop-in that create the folder of the service's log files if it is missing. Programs that clean up delete
 * it, and with `/var/log` in memory it is empty after a reboot. Without it, Apache and nginx do not start. The empty line
 * removes the commands of Debian's unit, because nginx would already fail in its check of the configuration.
 */
export function makesLogFolder(folder: string, mode: string): readonly string[] {
  return ['ExecStartPre=', `ExecStartPre=/usr/bin/mkdir --parents --mode=${mode} ${folder}`];
}
