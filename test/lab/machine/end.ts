import { until } from '../core/until.ts';
import { processesOf, removeCgroups } from '../host/cgroups.ts';
import { isFrozen, thaw } from '../host/freezer.ts';
import { removeLink } from '../host/links.ts';
import { unfreezeDisk } from '../host/mounts.ts';

/** A task that is writing to disk ends only after the write. */
const KILL_DEADLINE_MS = 20_000;

const killProcesses = async (name: string): Promise<true | undefined> => {
  const pids = await processesOf(name);
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It has already ended.
    }
  }
  return pids.length === 0 ? true : undefined;
};

/** Kills all processes of a machine and removes its link. */
export const endMachine = async (name: string): Promise<void> => {
  await killProcesses(name);
  // A frozen task ends only after it is thawed.
  if (await isFrozen(name)) await thaw(name);
  await unfreezeDisk(name);
  await until(`all processes of ${name} have ended`, () => killProcesses(name), {
    deadlineMs: KILL_DEADLINE_MS,
    everyMs: 10,
  });
  await removeLink(name);
  await removeCgroups(name);
};
