import type { Risk } from '../../../coordinator/protocol/cluster.ts';
import { agentAnswers, type NodeView, type View } from '../../../roles/model/view.ts';

/**
 * Returns problems that web nodes report about their access to the databases, and delays that replicas report. Nodes
 * that do not answer are left out, because nothing new is known about them.
 */
export function endpointRisks(view: View): Risk[] {
  const answering = view.nodes.filter(agentAnswers);
  const reporting = (role: 'web' | 'db', word: string, value: string): readonly NodeView[] =>
    answering.filter((node) => node.roles.includes(role) && node.facts?.details?.[role]?.[word] === value);
  return [
    ...risk('no-writes', reporting('web', 'writes', 'down'), (names) => {
      return `Database writes fail on ${names}: the primary${nameOfPrimary(view)} does not answer there.`;
    }),
    ...risk('no-reads', reporting('web', 'reads', 'down'), (names) => {
      return `Database reads fail on ${names}: no database server answers there.`;
    }),
    ...risk('replica-behind', reporting('db', 'lag', 'behind').filter(isNotFailing), (names) => {
      return `Replication is delayed on ${names}: reads go to other nodes until it has caught up.`;
    }),
  ];
}

/** The delay of a server that has failed is not known. The verdict names this server. */
function isNotFailing({ facts }: NodeView): boolean {
  return facts?.health.db?.state !== 'failing';
}

function risk(code: string, nodes: readonly NodeView[], sentence: (names: string) => string): Risk[] {
  const [first] = nodes;
  if (first === undefined) return [];
  const names = nodes.map(({ record }) => record.name).join(', ');
  return [{ code, sentence: sentence(names), next: `muster status; on ${first.record.name}: muster doctor` }];
}

function nameOfPrimary({ nodes, database }: View): string {
  const name = nodes.find(({ record }) => record.id === database?.primary)?.record.name;
  return name === undefined ? '' : ` ${name}`;
}
