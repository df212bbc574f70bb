import { releaseOf } from '../../roles/model/application.ts';
import { failedCronDetail } from '../../roles/model/application-facts.ts';
import { isStopped } from '../../roles/model/closed-hosts.ts';
import { isDue, scheduleOf } from '../../roles/model/cron.ts';
import { ownDebian } from '../../roles/model/debian-releases.ts';
import { messageOf } from '../../roles/model/errors.ts';
import { type Details, longestDetail } from '../../roles/model/facts.ts';
import type { Random } from '../../roles/model/ports.ts';
import { runnableOn } from '../../roles/model/requirements.ts';
import type { View } from '../../roles/model/view.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { type CommandParts, runCommand } from './run-command.ts';

export interface CronParts extends CommandParts {
  readonly random: Random;
  readonly journal: Journal;
  readonly view: () => View | undefined;
  /** Publishes details of the role `web`. */
  readonly report: (words: Details) => void;
}

/** Short enough that no minute is missed. */
const periodMs = 10_000;
const minuteMs = 60_000;

/**
 * Runs the cron commands of the applications whose runner is this node, once for each minute in which they are due.
 * If a command still runs when it is due again, it is not started a second time.
 */
export async function runCron(parts: CronParts): Promise<void> {
  const { clock, random, signal, journal } = parts;
  const running = new Map<string, Promise<void>>();
  const failed = new Set<string>();
  const minuteNow = (): number => Math.floor(clock.now().getTime() / minuteMs);
  // Before a restart, the agent may already have served the minute in which it starts now.
  let served = minuteNow();
  const loop = startLoop({
    clock,
    random,
    signal,
    periodMs,
    run: async () => {
      const jobs = jobsOf(parts.view());
      parts.report(failureDetails(jobs.filter(({ key }) => failed.has(key))));
      const minute = minuteNow();
      if (minute === served) return false;
      served = minute;
      for (const due of jobs.filter(({ isDueAt }) => isDueAt(new Date(minute * minuteMs)))) {
        if (running.has(due.key)) continue;
        const work = due
          .run(parts)
          .then(async (why) => {
            if (why === undefined) return void failed.delete(due.key);
            failed.add(due.key);
            await journal.tell({
              kind: 'error',
              role: 'web',
              id: 'app.cron-command-failed',
              sentence: `a cron job of ${due.name} failed: ${JSON.stringify(why)}`,
            });
          })
          .finally(() => running.delete(due.key));
        running.set(due.key, work);
      }
      return false;
    },
    onError: async (error) => {
      await journal.tell({
        kind: 'error',
        role: 'web',
        id: 'app.cron-failed',
        sentence: `the cron jobs could not be started: ${messageOf(error)}`,
      });
    },
  });
  await loop.ended;
  await Promise.all(running.values());
}

interface Job {
  readonly key: string;
  readonly name: string;
  readonly isDueAt: (time: Date) => boolean;
  readonly run: (parts: CronParts) => Promise<string | undefined>;
}

function failureDetails(failed: readonly Job[]): Details {
  const names = [...new Set(failed.map(({ name }) => name))].join(',').slice(0, longestDetail);
  return names === '' ? {} : { [failedCronDetail]: names };
}

/** The cron jobs that this node runs. */
function jobsOf(view: View | undefined): readonly Job[] {
  return (view?.applications ?? []).flatMap((application): Job[] => {
    if (view === undefined || application.runner !== view.self) return [];
    if (isStopped(view, application.name)) return [];
    const release = releaseOf(runnableOn(ownDebian(view), application), application.current);
    if (release === undefined) return [];
    return release.manifest.cron.map(({ schedule, command }) => ({
      key: `${application.name} ${schedule} ${command}`,
      name: application.name,
      isDueAt: (time) => {
        const read = scheduleOf(schedule);
        return read !== undefined && isDue(read, time);
      },
      run: (parts) => runCommand(parts, view, { application, release, command }),
    }));
  });
}
