import { eligible, present } from '../../../coordinator/decide/choose-nodes.ts';
import type { Risk, StatusReport } from '../../../coordinator/protocol/cluster.ts';
import { isReachable, type NodeView, type View } from '../../../roles/model/view.ts';
import { hasFailedStore, hasMemberState } from '../../../roles/node/member.ts';
import { votersOf } from '../../../roles/node/standing.ts';

/** With three voters, any one may fail. */
const enoughNodes = 3;

const witnessLine =
  'muster token create; then paste its line on the third machine, for a witness with --witness at its end';

const repairSection = 'muster docs operations, section "The store is damaged or full"';

/** Whether decisions can be made now. If not, names the machines that are missing for it. */
export function storeRisk(view: View, { writable, sentence }: StatusReport['decisions']): Risk[] {
  if (writable) return [];
  const voters = votersOf(view);
  const down = voters.filter((voter) => !isReachable(voter));
  const effect = 'Settings and roles cannot be changed now';
  const broken = voters.filter((voter) => isReachable(voter) && hasMemberState(view, voter, 'lost'));
  if (broken.length > 0 && down.length + broken.length >= voters.length / 2)
    return [storesLost(effect, broken, down)];
  const start = down.length === 0 ? '' : `start ${namesOf(down, 'and')}; `;
  if (down.length < voters.length / 2) {
    const next = `${start}muster doctor`;
    return [{ code: 'store-not-writable', sentence: `${effect}: ${sentence}`, next }];
  }
  const [run, lost] = down.length === 1 ? ['it runs', 'it is lost'] : ['they run', 'they are lost'];
  return [
    {
      code: 'store-not-writable',
      sentence: `${effect}: no answer comes from ${namesOf(down, 'and')}, where the decisions are stored.`,
      next: `${start}if ${run}, repair the network; only if ${lost} for good: muster recover`,
    },
  ];
}

/** Most stores are silent, and some of them are lost although their machines run. */
function storesLost(effect: string, broken: readonly NodeView[], down: readonly NodeView[]): Risk {
  const has = broken.length === 1 ? 'has lost its copy' : 'have lost their copies';
  const sentence = `${effect}: ${namesOf(broken, 'and')} ${has} of the decisions.`;
  const next =
    down.length === 0
      ? 'muster recover'
      : `start ${namesOf(down, 'and')}; only if this is impossible for good: muster recover`;
  return { code: 'store-not-writable', sentence, next };
}

/** Whether the failure of one more node would stop the decisions. */
export function voterRisks(view: View): Risk[] {
  if (present(view).length < 2) return [];
  const voters = votersOf(view);
  const up = voters.filter((voter) => isReachable(voter) && !hasFailedStore(voter));
  // Then `storeRisk` says what to do.
  if (up.length <= voters.length / 2 || up.length - 1 > voters.length / 2) return [];
  const [only, ...more] = voters;
  if (only !== undefined && more.length === 0) return oneVoter(view, only);
  const down = voters.filter((voter) => !up.includes(voter));
  const start = { code: 'no-spare-voter', next: `start ${namesOf(down, 'and')}` };
  const effect = `If ${namesOf(up, 'or')} fails, settings and roles cannot be changed`;
  const failed = down.filter(isReachable);
  if (failed.length > 0) {
    const sentence = `${effect}, because etcd has failed on ${namesOf(failed, 'and')}.`;
    return [
      {
        ...start,
        sentence,
        next: `on ${namesOf(failed, 'and')}: journalctl -u muster-etcd; ${repairSection}`,
      },
    ];
  }
  if (down.length > 0) return [{ ...start, sentence: `${effect}, because ${namesOf(down, 'and')} is down.` }];
  const next =
    present(view).length < enoughNodes
      ? 'muster token create, to add a machine'
      : 'wait a moment: muster adds a third one; muster events';
  return [
    {
      ...start,
      sentence: `${effect}. With a third machine that stores the decisions, any one may fail.`,
      next,
    },
  ];
}

function oneVoter(view: View, voter: NodeView): Risk[] {
  // A node that serves alone has the risk `one-node`, also beside a witness.
  if (eligible(view).length < 2) return [];
  const { name } = voter.record;
  const meanwhile =
    view.database?.primary === voter.record.id
      ? 'the sites cannot write to their databases, and'
      : 'the sites work, but';
  const effect = `Only ${name} stores the decisions: while it is down, ${meanwhile} settings, roles and the database primary cannot be changed.`;
  const others = present(view).filter((node) => node !== voter);
  if (others.length + 1 < enoughNodes) {
    const sentence = `${effect} With a third machine, any one may fail: a witness with 256 MiB of memory is enough.`;
    return [{ code: 'one-voter', sentence, next: witnessLine }];
  }
  const rule = `muster adds two more nodes by itself, as soon as two are ready that have systemd and the Debian release of ${name} or a later one.`;
  return [{ code: 'one-voter', sentence: `${effect} ${rule}`, next: 'muster events' }];
}

function namesOf(nodes: readonly NodeView[], word: string): string {
  return nodes.map(({ record }) => record.name).join(` ${word} `);
}
