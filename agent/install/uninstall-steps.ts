import { dirname } from 'node:path';
import type { ServiceSpec } from '../../roles/model/service.ts';
import type { Manifest } from '../host/manifest.ts';
import { restoredSocket, restoreFolder } from '../host/restored-server.ts';
import type { NodeConfig } from '../identity/node-files.ts';
import { attempt, type Left } from './attempt.ts';
import { keepBackup } from './backup.ts';
import { enableGeoReplication, endStorage } from './end-storage.ts';
import { pruneEmpty, removeLeftoverFiles } from './leftover-files.ts';
import { removeLeftoverUsers } from './leftover-users.ts';
import type { LocalParts } from './parts.ts';
import { putBack, putBackEarlier } from './put-back.ts';
import { Steps } from './steps.ts';
import { completions, type UninstallPlan } from './uninstall-plan.ts';

const ownSteps = 5;

/**
 * Carries out the plan. The agent must already be stopped. Returns a sentence for each thing that could not be
 * removed. Throws only if the same command can finish the work later, and before it loses anything that it would need
 * then.
 */
export async function carryOut(
  parts: LocalParts,
  manifest: Manifest,
  plan: UninstallPlan,
  config: NodeConfig | undefined,
): Promise<readonly string[]> {
  const steps = new Steps(parts.talk, parts.clock, { before: 0, own: ownSteps });
  const left: Left = [];
  await steps.run('services', async () => {
    const stopped = await stopServices(parts, plan, left);
    await endStorage(parts, plan.stop);
    await attempt(left, () => enableGeoReplication(parts));
    await attempt(left, () => endRestored(parts));
    return stopped;
  });
  await steps.run('decisions and keys', async () => {
    if (plan.backup === undefined || config === undefined) return 'not saved';
    await keepBackup(parts, config);
    return plan.backup;
  });
  await steps.run('files', () => putBack(parts, manifest, plan, left));
  await steps.run('packages', () => purge(parts, plan, left));
  await steps.run('program', async () => {
    for (const path of plan.remove) await pruneEmpty(parts.commands, dirname(path));
    await removeLeftoverUsers(parts, left);
    const data = plan.purgeData ? plan.data : [];
    const places = [...manifest.entries().directories.toReversed(), ...data, ...plan.places];
    for (const path of places) await attempt(left, () => parts.files.remove(path));
    // The folder of a shell may have come with a package that was purged while muster's file was in it.
    for (const path of completions) await pruneEmpty(parts.commands, dirname(path));
    return 'removed';
  });
  return left;
}

async function stopServices({ services }: LocalParts, plan: UninstallPlan, left: Left): Promise<string> {
  let stopped = 0;
  for (const unit of plan.stop) {
    const service = byUnit(unit);
    const done = await attempt(left, async () => {
      if (!(await services.state(service)).installed) return;
      await services.stop(service);
      if (plan.disable.includes(unit)) await services.disable(service);
    });
    if (done) stopped += 1;
  }
  return `${stopped} stopped`;
}

/** To stop a service, only its name is needed. */
function byUnit(unit: string): ServiceSpec {
  return { unit, label: unit, foreground: ['/bin/true'], stopSignal: 'SIGTERM' };
}

/** Purges the packages. A package that other packages need by now stays installed. */
async function purge(parts: LocalParts, plan: UninstallPlan, left: Left): Promise<string> {
  const kept = plan.packages.length === 0 ? [] : await parts.packages.purge(plan.packages);
  for (const { name, why } of kept) left.push(`the package ${name}: ${why}`);
  const purged = plan.packages.filter((name) => kept.every((one) => one.name !== name));
  await attempt(left, () => removeLeftoverFiles(parts, purged));
  const note = kept.length === 0 ? '' : `, ${kept.length} kept`;
  return `${purged.length} purged${note}${await putBackEarlier(parts, left)}`;
}

/** A database that was restored from a backup has a server of its own, which would continue. */
async function endRestored({ files, commands }: LocalParts): Promise<void> {
  if ((await files.list(restoreFolder)).length === 0) return;
  await commands.run(['mariadb-admin', '--no-defaults', `--socket=${restoredSocket}`, 'shutdown']);
  await files.remove(restoreFolder);
}
