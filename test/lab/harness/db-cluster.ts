import { expect } from 'vitest';

import type { ServersReport } from '../../../coordinator/protocol/databases.ts';
import { clientOf, install, statusOf, waitUntilHealthy } from './cluster.ts';
import { type Commit, type CommitProbe, startCommitProbe } from './commit-probe.ts';
import { missingOn, queryServer, rowsOf, stateOf } from './db-servers.ts';
import { joinEmulated } from './emulated.ts';
import { readsPort, writesPort } from './endpoints.ts';
import { databasesOn } from './haproxy.ts';
import { eventually, type Lab, type LabMachine, openLab } from './index.ts';
import { join, tokenOn } from './join.ts';
import { muster } from './operator.ts';
import { type SqlLoad, type SqlLoadOptions, type SqlReport, startSqlLoad } from './sql-load.ts';
import { waitForVoters } from './voters.ts';

export const settleMs = 180_000;
/** An emulated machine needs minutes until its agent and its database are ready. */
const emulatedSettleMs = 900_000;
/** By then an interrupted move is finished or was given up. */
export const moveMs = 60_000;
const rowsPerSecond = 200;
const readsPerSecond = 20;
const pagesPerSecond = 20;

/** An emulated machine is too slow for other roles beside its database. */
const allButDatabases = ['storage', 'web', 'cache', 'balancer'] as const;

/** An account of an application, and its database. */
export type Account = Pick<SqlLoadOptions, 'user' | 'password' | 'database'>;

/** The table that the loads write to. Each run has its own rows. */
export const ledgerTable = 'CREATE TABLE shop.ledger (run INT, n INT, PRIMARY KEY (run, n)) ENGINE=InnoDB';

/** Creates a database with the table that the loads write to. */
export async function createLedger(machine: LabMachine): Promise<Account> {
  await muster(machine, 'db', 'create', 'shop');
  const { stdout } = await muster(machine, 'db', 'credentials', 'shop', '--json');
  const { user, password } = JSON.parse(stdout) as { user: string; password: string };
  await queryServer(machine, ledgerTable);
  return { user, password, database: 'shop' };
}

/** The state of all database servers, as `muster db status` on this machine reports it. */
export async function serversSeenBy(machine: LabMachine): Promise<ServersReport> {
  return (await clientOf(machine)).databaseServers();
}

/** Waits until the leader has recorded `count` ackers, and that one of them has each confirmed write. Only then does a replica take over by itself. */
export async function waitForSafeAckers(
  machine: LabMachine,
  count: number,
  deadlineMs: number,
): Promise<void> {
  const isSafe = async (): Promise<boolean> => {
    const { decision } = await serversSeenBy(machine);
    return decision?.safe === true && decision.ackers?.length === count;
  };
  await eventually(`${count} replicas acknowledge, and one has each confirmed write`, isSafe, { deadlineMs });
}

/** A report in one line. */
export function summaryOf({ acknowledged, failedFirst, kinds, pauseMs, slowestMs }: SqlReport): string {
  const failures = Object.entries(kinds).map(([word, count]) => `${word}: ${count}`);
  return `${acknowledged.length} done, ${failedFirst} failed at first (${failures.join(', ')}), pause ${pauseMs} ms, slowest ${slowestMs} ms`;
}

interface DbClusterOptions {
  readonly machines?: number;
  readonly shape?: NonNullable<NonNullable<Parameters<typeof openLab>[0]>['shape']>;
  /** Runs on each machine before the installation. */
  readonly prepare?: (machine: LabMachine) => Promise<void>;
}

/** Machines with databases. b1 runs the application. */
export class DbCluster {
  readonly lab: Lab;
  readonly all: readonly LabMachine[];
  readonly b1: LabMachine;
  readonly account: Account;
  readonly #settleMs: number;
  readonly #loads: { stop(): Promise<unknown> }[] = [];
  #run = 0;

  private constructor(lab: Lab, account: Account, deadlineMs: number) {
    this.#settleMs = deadlineMs;
    [this.lab, this.all, this.b1, this.account] = [lab, lab.machines, lab.machine('b1'), account];
  }

  static async open({ machines = 3, shape = {}, prepare }: DbClusterOptions = {}): Promise<DbCluster> {
    const lab = await openLab({ machines, shape });
    if (prepare !== undefined) await Promise.all(lab.machines.map(prepare));
    const [b1, ...others] = lab.machines;
    if (b1 === undefined) throw new Error('a lab has machines');
    await install(b1);
    const one = ['cache', 'storage'].map((role) => `${role}.nodes=1`);
    await muster(b1, 'settings', 'set', '--yes', ...one, `db.nodes=${machines}`, 'storage.driver=local');
    const token = await tokenOn(b1);
    const isEmulated = ({ name }: LabMachine): boolean => shape[name]?.init === 'kernel';
    for (const machine of others) {
      if (isEmulated(machine)) await joinEmulated(machine, b1, allButDatabases);
      else await join(machine, token);
    }
    const deadlineMs = others.some(isEmulated) ? emulatedSettleMs : settleMs;
    await waitUntilHealthy(b1, deadlineMs);
    // The way to three voters leads over two. A machine that fails then stops all decisions.
    await waitForVoters(lab.machines, deadlineMs);
    return new DbCluster(lab, await createLedger(b1), deadlineMs);
  }

  /**
   * Waits until one server accepts writes, two replicas acknowledge them, and all are read from. Returns the primary.
   */
  async waitUntilReady(): Promise<LabMachine> {
    return eventually(
      'there is one primary, two replicas acknowledge, and all replicas are read from',
      async () => {
        const { decision, servers } = await serversSeenBy(this.b1);
        const [primary, ...more] = servers.filter(({ server }) => server.serves === 'primary');
        const replicas = servers.filter(({ server }) => server.serves === 'replica');
        if (
          primary === undefined ||
          more.length > 0 ||
          replicas.length !== this.all.length - 1 ||
          decision?.ackers?.length !== 2
        )
          throw new Error(JSON.stringify({ decision, servers }));
        if (decision.move !== undefined) throw new Error('the primary is being moved');
        const { verdict } = await statusOf(this.b1);
        if (verdict.level !== 'ok') throw new Error(JSON.stringify(verdict));
        const read = (await databasesOn(this.b1, 'reads')).join(', ');
        if (
          read !==
          replicas
            .map(({ address }) => address)
            .sort()
            .join(', ')
        )
          throw new Error(`b1 reads from ${read}`);
        return this.lab.machine(primary.name);
      },
      { deadlineMs: this.#settleMs, everyMs: 1_000 },
    );
  }

  /** A machine that is neither b1 nor one of these. */
  otherThan(...machines: readonly LabMachine[]): LabMachine {
    const found = this.all.find((one) => one !== this.b1 && !machines.includes(one));
    if (found === undefined) throw new Error('there is no other machine');
    return found;
  }

  /** Moves the primary away from b1, which runs the application. Returns the primary. */
  async movePrimaryOffB1(): Promise<LabMachine> {
    return this.movePrimary((machine) => machine !== this.b1);
  }

  /** Moves the primary to one of these machines, unless it is on one already. Returns the primary. */
  async movePrimary(isWanted: (machine: LabMachine) => boolean): Promise<LabMachine> {
    const primary = await this.waitUntilReady();
    if (isWanted(primary)) return primary;
    const next = this.all.find(isWanted);
    if (next === undefined) throw new Error('no machine may have the primary');
    await muster(this.b1, 'db', 'switchover', next.name);
    return this.waitUntilReady();
  }

  async #start(order: Omit<SqlLoadOptions, keyof Account>): Promise<SqlLoad> {
    const load = await startSqlLoad(this.b1, { ...this.account, ...order });
    this.#loads.push(load);
    return load;
  }

  /** Starts to write rows. Returns when this replica has those of one second. */
  async startWrites(replica: LabMachine, perSecond = rowsPerSecond): Promise<SqlLoad> {
    this.#run += 1;
    const run = this.#run;
    const load = await this.#start({ port: writesPort, perSecond, writes: { run } });
    await eventually('the replica has rows', async () => (await rowsOf(replica, run)).size > perSecond, {
      deadlineMs: settleMs,
    });
    return load;
  }

  /** Starts to write rows as PHP pages do: each one opens a connection. */
  startPages(): Promise<SqlLoad> {
    this.#run += 1;
    const writes = { run: this.#run, connects: true } as const;
    return this.#start({ port: writesPort, perSecond: pagesPerSecond, writes });
  }

  /** Starts to commit on every server directly. Call it before `startWrites`: its rows belong to that run. */
  startProbe(): CommitProbe {
    const probe = startCommitProbe(this.all, this.account, -(this.#run + 1));
    this.#loads.push(probe);
    return probe;
  }

  startReads(): Promise<SqlLoad> {
    return this.#start({ port: readsPort, perSecond: readsPerSecond });
  }

  /** Ends the loads that a failed test left running. */
  async endLoads(): Promise<void> {
    await Promise.all(this.#loads.splice(0).map((load) => load.stop()));
  }

  /** Waits until one server accepts writes, and all have the same position. Works without the agents. */
  async waitUntilEqual(): Promise<void> {
    await eventually(
      'one server accepts writes, and all have the same position',
      async () => {
        const states = await Promise.all(this.all.map(stateOf));
        const positions = new Set(states.map(({ position }) => position));
        if (states.filter(({ writes }) => writes).length === 1 && positions.size === 1) return true;
        throw new Error(JSON.stringify(states));
      },
      { deadlineMs: moveMs, everyMs: 100 },
    );
  }

  /**
   * Checks that one server accepts writes, that all have the same position, and that all have every acknowledged row
   * of the last run. `commits`: those of its probe.
   */
  async expectNothingLost(report: SqlReport, commits?: readonly Commit[]): Promise<void> {
    expect(commits, 'the commits of the probe').not.toEqual([]);
    const probed = { acknowledged: (commits ?? []).map(({ row }) => row) };
    expect(report.acknowledged.length).toBeGreaterThan(0);
    expect(report.open, 'rows that were never acknowledged').toBe(0);
    await this.waitUntilEqual();
    for (const machine of this.all) {
      const missing = await missingOn(machine, this.#run, report);
      expect(missing, `rows that are missing on ${machine.name}`).toEqual([]);
      const lost = await missingOn(machine, -this.#run, probed);
      expect(lost, `rows of the probe that are missing on ${machine.name}`).toEqual([]);
    }
  }

  /** Waits until the application on b1 writes to a server, or reads from it. */
  async waitUntilUsed(backend: 'writes' | 'reads', machine: LabMachine): Promise<void> {
    await eventually(
      `${backend} go to ${machine.name}`,
      async () => (await databasesOn(this.b1, backend)).includes(machine.address),
      { deadlineMs: settleMs, everyMs: 20 },
    );
  }
}
