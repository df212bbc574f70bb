import { MusterError } from '../../../roles/model/errors.ts';
import type { Client } from '../client.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { oneLine } from '../render/text.ts';
import { checkNodes, requireOthersServe, requireRelease, whyNotComplete } from './release.ts';
import { renderPlan } from './render.ts';
import { type NodeBuild, planUpgrade, type UpgradeWish } from './steps.ts';
import { primaryOf, upgradeNode } from './upgrade-node.ts';
import { watchCanary } from './wait.ts';

/** `muster upgrade`: upgrades one node after the other, and stops at the first problem. */
export async function upgrade(
  context: Context,
  wish: UpgradeWish & Consent & { readonly dryRun: boolean; readonly canary: number },
): Promise<number> {
  const client = await context.connect();
  // Checks the name. Throws `not-found`.
  if (wish.node !== undefined) await client.node(wish.node);
  // Each run first takes the lock of its own machine and then looks at those of the others. So of two runs that begin at
  // the same moment, at least one sees the other.
  await client.lockUpgrades();
  const builds = await buildsOf(client);
  if (wish.reboot) requireOthers(builds, wish);
  const { release, dryRun } = wish;
  if (release !== undefined) {
    requireRelease(builds, release);
    if (await checkNodes({ context, client }, builds, release)) {
      context.err.write('Nothing was changed.\n');
      return exitCodes.failure.code;
    }
  }
  const plan = planUpgrade(builds, wish, await primaryOf(client));
  const rest = release === undefined ? whyNoReboot(builds, wish) : whyNotComplete(builds, plan, release);
  if (plan.length === 0) {
    if (rest !== undefined) throw rest;
    context.out.write(
      release === undefined
        ? "Nothing to do: this node's build of muster is already installed. For Debian's updates: muster upgrade --packages\n"
        : `Nothing to do: Debian ${release} is already installed.\n`,
    );
    return exitCodes.ok.code;
  }
  context.err.write(renderPlan(plan, builds.find(({ node }) => node.self)?.version ?? ''));
  if (dryRun) return exitCodes.ok.code;
  if (!(await isConfirmed(context, wish, 'Upgrade these nodes?'))) return exitCodes.failure.code;
  for (const one of plan) {
    const tell = (sentence: string): void =>
      context.err.write(`${oneLine(one.node.name)}: ${oneLine(sentence)}\n`);
    if (release !== undefined && one.unfinished !== true) await requireOthersServe({ client }, one.node);
    await upgradeNode({ context, client, tell }, one, one === plan.at(-1));
    if (one === plan[0] && plan.length > 1 && wish.canary > 0)
      await watchCanary({ context, client, tell }, wish.canary);
  }
  const isPart = release !== undefined && rest !== undefined;
  context.out.write(isPart ? 'These nodes are upgraded.\n' : 'The upgrade is complete.\n');
  if (rest !== undefined) context.err.write(`${rest.message}. Next: ${rest.next}\n`);
  return exitCodes.ok.code;
}

/** The nodes and their builds. Throws `not-allowed` if another upgrade is in progress. */
async function buildsOf(client: Client): Promise<readonly NodeBuild[]> {
  const { nodes } = await client.status();
  const members = nodes.filter(({ verdict }) => verdict !== 'left');
  return Promise.all(
    members.map(async (node) => {
      const { version, release, unfinished, locked, last } = await client.upgradeOf(node.id);
      if (locked && !node.self) throw inProgress('the command already runs there', node.name);
      if (last?.state === 'running' && unfinished !== true) throw inProgress(last.sentence, node.name);
      const { domain } = await client.node(node.id);
      return { node, domain, version, release, unfinished };
    }),
  );
}

function inProgress(why: string, name: string): MusterError {
  return new MusterError('not-allowed', {
    what: `another upgrade is in progress on ${name}; nothing was changed`,
    why,
    next: 'wait until it has ended, then run the same command again',
  });
}

/** Throws `not-allowed` if there is no other node that could check this one after its reboot. */
function requireOthers(builds: readonly NodeBuild[], { packages }: UpgradeWish): void {
  if (builds.length > 1) return;
  throw new MusterError('not-allowed', {
    what: 'nothing was upgraded',
    why: 'this is the only node, and the reboot would end the command',
    next: `in a quiet hour: ${packages ? 'muster upgrade --packages; ' : ''}systemctl reboot`,
  });
}

/** Why this node is not rebooted, with the command that does it. Undefined if the operator does not want it. */
function whyNoReboot(builds: readonly NodeBuild[], { reboot, node }: UpgradeWish): MusterError | undefined {
  const own = builds.find((one) => one.node.self)?.node;
  const other = builds.find((one) => !one.node.self)?.node;
  if (!reboot || own === undefined || other === undefined) return undefined;
  if (node !== undefined && ![own.id, own.name].includes(node)) return undefined;
  return new MusterError('not-allowed', {
    what: `${own.name} was not rebooted, because this command runs there`,
    why: 'the reboot would end the command, so it could not check the node afterwards',
    next: `on ${other.name}: muster upgrade --reboot --node ${own.name}`,
  });
}
