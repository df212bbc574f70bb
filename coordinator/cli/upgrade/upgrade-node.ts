import type { NodeStatus } from '../../protocol/cluster.ts';
import type { UpgradeTask } from '../../protocol/upgrade.ts';
import type { Client } from '../client.ts';
import { type NodePlan, type NodeProgress, nextStep, rolesNotReady, type UpgradeStep } from './steps.ts';
import { awaitFinished, awaitHealthy, type Run, requireHealthy, runTask } from './wait.ts';

/**
 * Upgrades one node. Throws at the first problem. A node that this run drained then stays drained. `isLast`: no node follows.
 */
export async function upgradeNode(run: Run, plan: NodePlan, isLast: boolean): Promise<void> {
  const upgrade = new NodeUpgrade(run, plan);
  const { signal } = run.context;
  const onAbort = (): void => run.tell(`interrupted; a task that has begun continues${upgrade.leftover()}`);
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    await upgrade.run();
    if (!isLast) await upgrade.awaitWarm();
  } catch (error) {
    const leftover = upgrade.leftover();
    if (leftover !== '') run.tell(`not complete${leftover}`);
    throw error;
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** The id of the database primary. Undefined if there is none. */
export async function primaryOf(client: Client): Promise<string | undefined> {
  return (await client.databaseServers()).decision?.primary;
}

class NodeUpgrade {
  readonly #run: Run;
  readonly #node: NodeStatus;
  /** A new build and a new release need all roles of their node. Updates may be what repairs a role. */
  readonly #ignored: readonly string[];
  /** The roles of a node in the middle of an upgrade of Debian are down. It must finish in any case. */
  readonly #isUnfinished: boolean;
  #progress: Omit<NodeProgress, 'isPrimary'>;
  #hasReturned = false;

  constructor(run: Run, { node, tasks, alone, unfinished = false }: NodePlan) {
    this.#run = run;
    this.#node = node;
    this.#isUnfinished = unfinished;
    this.#ignored = tasks.includes('build') || tasks.includes('release') ? [] : rolesNotReady(node);
    this.#progress = {
      tasks,
      alone,
      drained: node.drained,
      drainedHere: unfinished && node.drained,
      changed: false,
    };
  }

  async run(): Promise<void> {
    if (!this.#isUnfinished) await requireHealthy(this.#run, this.#ignored);
    for (let step = await this.#next(); step !== 'end'; step = await this.#next()) await this.#do(step);
  }

  /**
   * A node that returns gets its full share of the requests only after 10 s (`slowstart` in roles/balancer/backends.ts), and
   * its caches are empty. Without this wait, the other nodes would do the work of two missing ones.
   */
  async awaitWarm(): Promise<void> {
    if (!this.#hasReturned) return;
    this.#run.tell('waiting: the next node follows when this one has its full share of the requests');
    await awaitHealthy(this.#run, this.#ignored);
  }

  /** What the operator has to do if the upgrade ends now. */
  leftover(): string {
    const { name } = this.#node;
    return this.#progress.drainedHere
      ? `; ${name} is still drained; when it is ready: muster node undrain ${name}`
      : '';
  }

  async #next(): Promise<UpgradeStep> {
    const { id } = this.#node;
    const { decision, servers } = await this.#run.client.databaseServers();
    const isPrimary = decision?.primary === id && servers.some(({ server }) => server.node !== id);
    return nextStep({ ...this.#progress, isPrimary });
  }

  async #do(step: Exclude<UpgradeStep, 'end'>): Promise<void> {
    const { client, tell } = this.#run;
    switch (step) {
      case 'switchover':
        return tell((await client.movePrimary({ lost: false }, false)).sentence);
      case 'drain':
        tell((await client.drainNode(this.#node.id, true)).sentence);
        this.#progress = { ...this.#progress, drained: true, drainedHere: true };
        return awaitFinished(this.#run, this.#node);
      case 'undrain':
        tell((await client.drainNode(this.#node.id, false)).sentence);
        this.#progress = { ...this.#progress, drained: false, drainedHere: false };
        this.#hasReturned = true;
        return;
      case 'wait':
        await awaitHealthy(this.#run, this.#ignored);
        this.#progress = { ...this.#progress, changed: false };
        return;
      case 'build':
      case 'updates':
      case 'packages':
      case 'reboot':
      case 'release-check':
      case 'release':
        return this.#task(step);
    }
  }

  async #task(task: UpgradeTask): Promise<void> {
    const { updates } = await runTask(this.#run, this.#node, task);
    const rest = this.#progress.tasks.slice(1);
    this.#progress =
      task === 'updates'
        ? { ...this.#progress, tasks: updates === 0 ? rest.filter((next) => next !== 'packages') : rest }
        : { ...this.#progress, tasks: rest, changed: true };
  }
}
