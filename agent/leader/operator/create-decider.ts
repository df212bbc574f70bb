import { dropDatabase } from '../../../coordinator/decide/app-databases.ts';
import { changeSettings, settingsChanges } from '../../../coordinator/decide/change-settings.ts';
import type { MoveWish } from '../../../coordinator/decide/database-failover.ts';
import { requireSettingsKnown } from '../../../coordinator/decide/known-settings.ts';
import { drainNode, nodeNamed, setDomain, wishRole } from '../../../coordinator/decide/node-commands.ts';
import { addOperator, removeOperator } from '../../../coordinator/decide/operators.ts';
import { purgeChange } from '../../../coordinator/decide/purge.ts';
import { replaceableNode } from '../../../coordinator/decide/removal.ts';
import { beginSettingsRollout } from '../../../coordinator/decide/settings-rollout.ts';
import { joinersMountVolume } from '../../../coordinator/decide/storage.ts';
import { requireWitnessPossible } from '../../../coordinator/decide/witness.ts';
import { schemaVersion } from '../../../coordinator/protocol/cluster.ts';
import { type SettingsChange, type SettingsReport } from '../../../coordinator/protocol/settings.ts';
import { decode } from '../../../coordinator/store/codec.ts';
import { withoutRetired } from '../../../coordinator/store/settings.ts';
import type { DecisionSource } from '../../../coordinator/store/source.ts';
import type { CommandId } from '../../../roles/model/command.ts';
import type { Hardware } from '../../../roles/model/hardware.ts';
import type { Files } from '../../../roles/model/ports.ts';
import { type Authority, admit, wouldAdmit } from '../../identity/admit.ts';
import { renew } from '../../identity/renewal.ts';
import { createToken, revokeToken } from '../../identity/tokens.ts';
import { setAlertCredentials } from './alert-credentials.ts';
import { namedDatabaseChange, rotationChange } from './app-databases.ts';
import { certificateCommands } from './certificates.ts';
import { commitAnswer, commitChange, type OperatorParts, requireView } from './commit-change.ts';
import { applicationDecider } from './create-app-decider.ts';
import type { Decider } from './decider.ts';
import { removeInTurns } from './remove-node.ts';
import { settingsReport } from './settings-report.ts';
import { refuseTakenAddresses } from './taken-addresses.ts';

export interface DeciderParts extends OperatorParts {
  readonly files: Files;
  readonly source: Pick<DecisionSource, 'snapshot' | 'refresh' | 'known'>;
  /** Called for each command that needs a signature. Throws `not-allowed` if this node cannot sign. */
  readonly authority: () => Promise<Authority>;
  readonly networkKey: () => Promise<string>;
  /** Whether a machine answers at an address. */
  readonly answers: (address: string) => Promise<boolean>;
  readonly tellTombstone: (tombstone: unknown) => void;
  readonly mover: {
    move(wish: MoveWish & { readonly dryRun: boolean; readonly command: CommandId }): Promise<string>;
  };
}

/** Carries out the commands of operators and the requests of joining machines, on a node that keeps the decisions. */
export function createDecider(parts: DeciderParts): Decider {
  const { command, decisions, clock, journal, source } = parts;
  const admitParts = {
    ...parts,
    replaceable: (nameOrId: string) => replaceableNode(requireView(parts), nameOrId),
    requireWitnessPossible: (release: Hardware['release']) =>
      requireWitnessPossible(requireView(parts), release),
  };
  const tell = async (id: string, sentence: string): Promise<string> => {
    await source.refresh();
    await journal.tell({ kind: 'info', id, sentence });
    return sentence;
  };
  return {
    changeSettings: (change) => putSettings(parts, change),
    drain: ({ node, drained, dryRun }) =>
      commitChange(parts, dryRun, (view, snapshot) =>
        drainNode(view, snapshot, nodeNamed(view, node), drained),
      ),
    setDomain: ({ node, domain, dryRun }) =>
      commitChange(parts, dryRun, (view, snapshot) => setDomain(snapshot, nodeNamed(view, node), domain)),
    wish: ({ node, role, wish, dryRun }) =>
      commitChange(parts, dryRun, (view, snapshot) =>
        wishRole(view, snapshot, nodeNamed(view, node), { verb: wish, role }),
      ),
    setOperator: ({ node, operator }) =>
      commitChange(parts, false, (view, snapshot) =>
        operator
          ? addOperator(snapshot, nodeNamed(view, node))
          : removeOperator(view, snapshot, nodeNamed(view, node), clock.now()),
      ),
    setAlertCredentials: (set) => setAlertCredentials(parts, set),
    purge: (purge) =>
      commitAnswer(parts, false, (_, snapshot) => {
        const change = purgeChange(snapshot, purge, clock.now().getTime());
        return [change, { version: change.version }];
      }),
    remove: (word) => removeInTurns(parts, word),
    createDatabase: (name) =>
      commitChange(parts, false, (_, snapshot) => namedDatabaseChange(snapshot, name, clock.now())),
    rotatePassword: (name) =>
      commitChange(parts, false, (_, snapshot) => rotationChange(snapshot, name, clock.now())),
    dropDatabase: (name) => commitChange(parts, false, (_, snapshot) => dropDatabase(snapshot, name)),
    movePrimary: ({ node, lost, dryRun }) => parts.mover.move({ node, lost, dryRun, command }),
    createToken: async (options, place) => {
      const { text, token, record } = await createToken({ decisions, clock }, place, options, command);
      await tell(
        'token.created',
        `the token ${token.id} was created, valid until ${token.expiresAt} (by the operator)`,
      );
      return { id: token.id, text, expiresAt: token.expiresAt, uses: record.usesLeft };
    },
    revokeToken: async (id) => {
      await revokeToken({ decisions, clock }, id);
      return tell('token.revoked', `the token ${id} is revoked: no machine can join with it`);
    },
    join: async (request) => {
      const answer = await admit(admitParts, request);
      const { name, id, address } = answer.record;
      await tell(
        'node.admitted',
        [
          `${name} (${id}) at ${address} was admitted with the token ${request.tokenId}`,
          ...answer.notes,
        ].join('; '),
      );
      return answer;
    },
    applications: applicationDecider(parts),
    reviewJoin: async (request) => {
      const review = await wouldAdmit(admitParts, request);
      const mountsVolume = request.witness !== true && joinersMountVolume(requireView(parts));
      return { ...review, mountsVolume };
    },
    certificates: certificateCommands(parts),
    renew: async (request) => {
      // Reads the current decisions, because the node may have just been removed.
      await source.refresh();
      const known = decode(source.snapshot());
      const answer = await renew({ known, authority: await parts.authority() }, request);
      await tell(
        'certificate.issued',
        `the certificate of ${nodeNamed(requireView(parts), request.nodeId).record.name} was renewed`,
      );
      return answer;
    },
  };
}

async function putSettings(
  parts: DeciderParts,
  { canarySeconds, ...asked }: SettingsChange,
): Promise<SettingsReport> {
  const change = { ...asked, settings: withoutRetired(asked.settings) };
  const view = requireView(parts);
  requireSettingsKnown(view, change.settings);
  if (canarySeconds !== undefined) {
    const wish = { ...change, canarySeconds };
    await commitChange(parts, false, (now, snapshot) =>
      beginSettingsRollout(now, snapshot, wish, parts.clock.now()),
    );
    return settingsReport(decode(parts.source.snapshot()));
  }
  const { settings: before, nodes } = view;
  // A machine does not answer its own question, so the addresses of the nodes are compared directly.
  const answers = async (address: string): Promise<boolean> =>
    nodes.some(({ record }) => record.address === address) || (await parts.answers(address));
  await refuseTakenAddresses(answers, before, change.settings);
  const { revision, settings } = await changeSettings(parts.decisions, change);
  for (const line of settingsChanges(before, settings)) {
    await parts.journal.tell({
      kind: 'info',
      id: 'settings.changed',
      sentence: `setting ${line} (by the operator)`,
    });
  }
  await parts.source.refresh();
  return { schemaVersion, revision, settings };
}
