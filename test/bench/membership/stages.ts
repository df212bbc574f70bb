import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withLock } from '../../lab/core/lock.ts';
import { ensureTools } from '../../lab/host/preflight.ts';
import { say } from '../figures.ts';
import { benchCost, sizes } from './cost.ts';
import { benchDisturbance, disturbances } from './disturbances.ts';
import { benchFailure, failures } from './failures.ts';
import { bundlePrograms } from './muster.ts';
import { benchPartition } from './partition.ts';
import { fetchSerf } from './serf.ts';
import type { Bench, Extent } from './stage.ts';

type Stage = (bench: Bench, extent: Extent) => Promise<void>;

const stages: Readonly<Record<string, Stage>> = {
  ...stagesOf(failures, benchFailure),
  ...stagesOf(disturbances, benchDisturbance),
  ...stagesOf(sizes, benchCost),
  halves: benchPartition,
};

/** The programs that the network needs on this host, with their Debian packages. No lab may have installed them yet. */
const tools = [
  ['ip', 'iproute2'],
  ['nft', 'nftables'],
] as const;

export const stageNames: readonly string[] = Object.keys(stages);

/** Compares muster's membership with serf's, stage by stage: how fast and how reliably failures are detected. */
export async function benchMembership(names: readonly string[], extent: Extent): Promise<void> {
  await withLock(() => ensureTools(tools, say));
  const folder = await mkdtemp(join(tmpdir(), 'muster-bench-'));
  try {
    await bundlePrograms(folder);
    const bench = { folder, serf: await fetchSerf(folder) };
    for (const name of names.length > 0 ? names : stageNames) {
      say(`\n### ${name}`);
      await stages[name]?.(bench, extent);
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Creates one stage for each of these cases. */
function stagesOf<Case>(
  cases: Readonly<Record<string, Case>>,
  work: (bench: Bench, one: Case, extent: Extent) => Promise<void>,
): Readonly<Record<string, Stage>> {
  return Object.fromEntries(
    Object.entries(cases).map(([name, one]): [string, Stage] => [
      name,
      (bench, extent) => work(bench, one, extent),
    ]),
  );
}
