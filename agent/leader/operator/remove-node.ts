import { earlierAnswer, recordCommand } from '../../../coordinator/decide/executed-commands.ts';
import { emptyNode, isBeingRemoved, nodeNamed } from '../../../coordinator/decide/node-commands.ts';
import { consequenceOf, removalOf } from '../../../coordinator/decide/removal.ts';
import type { CommandAnswer } from '../../../roles/model/command.ts';
import type { Snapshot, Transaction } from '../../../roles/model/ports.ts';
import type { Authority } from '../../identity/admit.ts';
import { removeNode } from '../../identity/remove.ts';
import { commitAnswer, type OperatorParts, requireView } from './commit-change.ts';
import type { RemovalCommand } from './decider.ts';

export interface RemoveParts extends OperatorParts {
  readonly authority: () => Promise<Authority>;
  readonly tellTombstone: (tombstone: unknown) => void;
}

interface Turn {
  readonly removed: boolean;
  readonly sentence: string;
}

/**
 * One turn of `node rm`. A node that is up first gives up its roles, which takes some seconds; then its admission
 * ends. If the operator stops in between, the node stays without roles, and the removal can be continued at any time.
 */
export async function removeInTurns(
  parts: RemoveParts,
  { node: wanted, dryRun, loseFiles }: RemovalCommand,
): Promise<Turn> {
  const { command, clock } = parts;
  await parts.source.refresh();
  const earlier = earlierAnswer(parts.source.snapshot(), command);
  if (earlier !== undefined) return earlier as CommandAnswer & Turn;
  const view = requireView(parts);
  const node = nodeNamed(view, wanted);
  const removal = removalOf(view, node, loseFiles);
  if (dryRun) return { removed: false, sentence: consequenceOf(view, node) };
  if (!removal.ready) {
    if (!isBeingRemoved(parts.source.snapshot(), node.record.id)) {
      await commitAnswer(parts, false, (_, snapshot) => [emptyNode(snapshot, node), { removed: false }]);
    }
    return { removed: false, sentence: removal.sentence };
  }
  const { id, name } = node.record;
  const { signingKey } = await parts.authority();
  const sentence = `${name} (${id}) was removed`;
  const answer = { removed: true, sentence };
  const record = (snapshot: Snapshot): Transaction => recordCommand(snapshot, command, answer, clock.now());
  parts.tellTombstone(await removeNode({ ...parts, signingKey }, id, record));
  await parts.source.refresh();
  await parts.journal.tell({ kind: 'info', id: 'node.removed', sentence: `${sentence} (by the operator)` });
  return answer;
}
