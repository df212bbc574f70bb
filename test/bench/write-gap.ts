import type { MachineFault } from '../campaign/database-faults.ts';
import { statusOf } from '../lab/harness/cluster.ts';
import { DbCluster, settleMs } from '../lab/harness/db-cluster.ts';
import { queryServer } from '../lab/harness/db-servers.ts';
import { writesPort } from '../lab/harness/endpoints.ts';
import { eventually, type LabMachine } from '../lab/harness/index.ts';
import { muster } from '../lab/harness/operator.ts';
import { receiveWithoutSync } from '../lab/harness/own-disk.ts';
import { leaderOn } from '../lab/harness/voters.ts';
import { figure, row, say, tableHead } from './figures.ts';
import {
  type Databases,
  faults,
  type Interruption,
  interrupt,
  interruptionsHead,
  isDue,
  sayInterruptions,
} from './interruptions.ts';
import { type Move, switchByHand } from './switchover-by-hand.ts';

interface Case {
  readonly fault: MachineFault;
  /** Whether the leader runs on the machine of the primary. Only a fault of the whole machine affects it. */
  readonly leader: boolean;
  readonly seen: Interruption[];
}

/**
 * Measures how long 500 writes a second are interrupted when the primary fails, alone or together with the leader. The runs of
 * a lost machine are divided between a power loss and a lost network.
 */
export async function benchWriteGap(runs = 30): Promise<void> {
  const { stage, databases } = await open();
  await using _lab = stage.lab;
  const cases = faults.flatMap((fault): Case[] =>
    [false, ...(fault.expected === 'replaced' ? [true] : [])].map((leader) => ({ fault, leader, seen: [] })),
  );
  for (let run = 0; run < runs; run += 1) {
    for (const { fault, leader, seen } of cases.filter((one) => isDue(one.fault, run))) {
      const primary = await placePrimary(stage, leader);
      const client = stage.all.find((one) => one !== primary) ?? stage.b1;
      const measured = fault.id === 'power-loss' ? { ...databases, untilReplica } : databases;
      seen.push(await interrupt(measured, { client, primary }, fault));
    }
  }
  say(interruptionsHead);
  for (const { fault, leader, seen } of cases)
    sayInterruptions(`${fault.id}${leader ? ' of the leader, too' : ''}`, seen);
  const back = cases.flatMap(({ seen }) => seen.flatMap(({ backMs }) => backMs ?? []));
  say(`\n${tableHead}`);
  say(row('from power on until the former primary replicates', figure(back.map((ms) => ms / 1_000)), 's'));
}

/** Measures the same when the primary is moved: by muster, and by a script while all agents are stopped. */
export async function benchSwitchover(runs = 30): Promise<void> {
  const { stage, databases } = await open();
  await using _lab = stage.lab;
  const { byMuster, byHand } = await movePrimary(stage, databases, runs);
  say(interruptionsHead);
  sayInterruptions('switchover', byMuster);
  sayInterruptions('switchover by hand', byHand);
  const [ours, theirs] = [byMuster, byHand].map((seen) => figure(seen.map(({ gapMs }) => gapMs)).median);
  say(`\nThe gap of a switchover is ${((ours ?? 0) / (theirs ?? 0)).toFixed(2)} times the one by hand.`);
}

async function open(): Promise<{ readonly stage: DbCluster; readonly databases: Databases }> {
  const stage = await DbCluster.open({ prepare: receiveWithoutSync });
  const settle = async (): Promise<void> => {
    await stage.waitUntilReady();
    await stage.waitUntilEqual();
  };
  return { stage, databases: { machines: stage.all, port: writesPort, account: stage.account, settle } };
}

function untilReplica(machine: LabMachine): Promise<true> {
  const replicates = async (): Promise<boolean> => {
    const [status] = await queryServer<Record<string, string>>(machine, 'SHOW SLAVE STATUS');
    return status?.['Slave_IO_Running'] === 'Yes' && status['Slave_SQL_Running'] === 'Yes';
  };
  return eventually(`${machine.name} replicates`, replicates, { deadlineMs: settleMs });
}

/** Moves the primary to the leader's machine, or away from it. Returns the primary. */
async function placePrimary(stage: DbCluster, withLeader: boolean): Promise<LabMachine> {
  const leader = await leaderOn(stage.b1);
  return stage.movePrimary(({ name }) => (name === leader) === withLeader);
}

/**
 * Moves the primary between the two machines that do not run the application. The moves by hand are between those by
 * muster, so that a change of the host's speed affects both.
 */
async function movePrimary(
  stage: DbCluster,
  databases: Databases,
  runs: number,
): Promise<{ readonly byMuster: readonly Interruption[]; readonly byHand: readonly Interruption[] }> {
  const { b1: client, all } = stage;
  const byMuster: Interruption[] = [];
  const moveByMuster = async (times: number): Promise<void> => {
    for (let run = 0; run < times; run += 1) {
      const primary = await stage.movePrimaryOffB1();
      const begin = (): Promise<unknown> => muster(client, 'db', 'switchover', stage.otherThan(primary).name);
      byMuster.push(await interrupt(databases, { client, primary }, { id: 'switchover', begin }));
    }
  };
  await moveByMuster(Math.ceil(runs / 2));
  let next = await moveFrom(stage, await stage.movePrimaryOffB1());
  for (const machine of all) await machine.exec(['systemctl', 'stop', 'muster']);
  const withoutAgents = { ...databases, settle: () => stage.waitUntilEqual() };
  const byHand: Interruption[] = [];
  // After an even number of moves, the primary is where the agents expect it.
  for (let run = 0; run < runs + (runs % 2); run += 1) {
    const move = next;
    const place = { client, primary: move.from.machine };
    byHand.push(await interrupt(withoutAgents, place, { id: 'by hand', begin: () => switchByHand(move) }));
    next = { ...move, from: move.to, to: move.from };
  }
  for (const machine of all) await machine.exec(['systemctl', 'start', 'muster']);
  await moveByMuster(Math.floor(runs / 2));
  return { byMuster, byHand };
}

/** The move from the primary to the machine that neither has it nor runs the application. */
async function moveFrom(stage: DbCluster, primary: LabMachine): Promise<Move> {
  const { nodes } = await statusOf(stage.b1);
  const [from, to, other] = [primary, stage.otherThan(primary), stage.b1].map((machine) => ({
    machine,
    id: nodes.find(({ name }) => name === machine.name)?.id ?? '',
  }));
  if (from === undefined || to === undefined || other === undefined) throw new Error('there are three');
  return { from, to, others: [other] };
}
