import { type DecisionSet, decode } from '../../../coordinator/store/codec.ts';
import { paths } from '../../../roles/model/paths.ts';
import { Snapshot } from '../../../roles/model/ports.ts';
import { eventually } from './eventually.ts';
import type { LabMachine } from './machine.ts';

/** The latest decisions that this machine knows. */
export const decisionsOn = async (machine: LabMachine): Promise<DecisionSet> =>
  decode(Snapshot.parse(JSON.parse(await machine.readFile(paths.decisions))));

/** The name of the node that makes the decisions. Undefined while there is none, as far as this machine knows. */
export async function leaderOn(machine: LabMachine): Promise<string | undefined> {
  const { leader, nodes } = await decisionsOn(machine);
  return nodes.find(({ id }) => id === leader?.node)?.name;
}

/** The names of the nodes with a vote, as this machine knows them, in alphabetical order. */
export async function votersOn(machine: LabMachine): Promise<readonly string[]> {
  const { voters, nodes } = await decisionsOn(machine);
  const names = nodes.filter(({ id }) => voters?.members.includes(id) === true).map(({ name }) => name);
  return names.toSorted();
}

/** Waits until each machine knows three voters. */
export async function waitForVoters(machines: readonly LabMachine[], deadlineMs: number): Promise<void> {
  for (const machine of machines) {
    const knowsThree = async (): Promise<boolean> => (await votersOn(machine)).length === 3;
    await eventually(`${machine.name} knows three voters`, knowsThree, { deadlineMs });
  }
}
