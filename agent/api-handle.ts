import { X509Certificate } from 'node:crypto';
import { lostNodes, silenceIn } from '../coordinator/decide/lost-nodes.ts';
import { requireOperator } from '../coordinator/decide/operators.ts';
import { type PlaceInput, placeableRoles } from '../coordinator/decide/place-input.ts';
import {
  type DoctorReport,
  type PlanReport,
  type StatusReport,
  schemaVersion,
  type TokenPlace,
} from '../coordinator/protocol/cluster.ts';
import type { DecisionsCopy } from '../coordinator/protocol/decisions-copy.ts';
import { awaitOnlyStore } from '../coordinator/store/await-only-store.ts';
import type { DecisionSet } from '../coordinator/store/codec.ts';
import { passOn } from '../coordinator/store/pass-on.ts';
import type { DecisionSource } from '../coordinator/store/source.ts';
import { type CommandId, commandMark } from '../roles/model/command.ts';
import { MusterError } from '../roles/model/errors.ts';
import { type Facts, hasMark } from '../roles/model/facts.ts';
import type { NodeId } from '../roles/model/node.ts';
import { paths } from '../roles/model/paths.ts';
import type { Clock, Commands, Files, Questions, Snapshot } from '../roles/model/ports.ts';
import type { View } from '../roles/model/view.ts';
import { testAlerts } from './alerts/test-alert.ts';
import type { AgentHandle } from './api/agent-handle.ts';
import { databasesHandle } from './api/app-databases-handle.ts';
import { cachesHandle } from './api/caches.ts';
import { doctorReport } from './api/doctor/doctor.ts';
import type { Examination } from './api/doctor/examination.ts';
import { examine } from './api/doctor/examine.ts';
import { risksOf } from './api/risks/all.ts';
import { readCertificates } from './api/sockets.ts';
import { statusOf } from './api/status.ts';
import { applicationHandle } from './apps/app-handle.ts';
import { type BackupHandleParts, backupHandle } from './backup/backup-handle.ts';
import { type ServerHandleParts, serverHandle } from './database/server-handle.ts';
import { drillHandle } from './drill/drill-handle.ts';
import { askOutside } from './host/outside.ts';
import { type PayloadFiles, payloadFiles } from './host/payload-files.ts';
import { openAuthority } from './identity/authority.ts';
import { certificateDoubt } from './identity/certificate-proof.ts';
import { requireHeldToken } from './identity/check-token.ts';
import { deployKeyHandle } from './identity/deploy-keys.ts';
import { readNetworkKey } from './identity/network-key.ts';
import type { NodeConfig } from './identity/node-files.ts';
import { pinOf } from './identity/pin.ts';
import { requireRenewer } from './identity/renewal.ts';
import { authorityKeysOf } from './identity/signatures.ts';
import { copySigner } from './identity/signed-copy.ts';
import { listTokens } from './identity/tokens.ts';
import type { ApplicationHandle } from './leader/operator/app-decider.ts';
import { createDecider } from './leader/operator/create-decider.ts';
import type { Decider } from './leader/operator/decider.ts';
import { settingsReport } from './leader/operator/settings-report.ts';
import { logsHandle } from './logs/logs-handle.ts';
import type { DuplicateIdentity } from './membership/duplicate-identity.ts';
import type { Gossip } from './membership/join-gossip.ts';
import type { Tombstone } from './membership/messages.ts';
import { rejoin } from './membership/rejoin.ts';
import { exposition } from './metrics/exposition.ts';
import { historyOf, trafficOf } from './metrics/history-handle.ts';
import type { Monitor } from './metrics/monitor.ts';
import { ownUse } from './metrics/own-use.ts';
import type { Parts } from './parts.ts';
import { diffOf } from './reconcile/diff.ts';
import type { RoleLoops } from './reconcile/role-loops.ts';
import { whatOf } from './reconcile/sentences.ts';
import { follow } from './runtime/follow-journal.ts';
import type { Journal } from './runtime/journal.ts';
import type { AddressKeeper } from './self/own-address.ts';
import { setAddress } from './self/set-address.ts';
import { upgradeHandle } from './upgrade/upgrade-handle.ts';

export interface HandleParts extends ServerHandleParts, Pick<BackupHandleParts, 'backups'> {
  readonly version: string;
  readonly files: Files;
  readonly commands: Commands;
  readonly clock: Clock;
  readonly questions: Questions;
  readonly journal: Journal;
  readonly loops: RoleLoops;
  readonly config: Pick<NodeConfig, 'nodeId' | 'address'>;
  readonly gossip: Pick<Gossip, 'membership'>;
  readonly duplicate: Pick<DuplicateIdentity, 'runningMs'>;
  readonly ownAddress: Pick<AddressKeeper, 'move'>;
  readonly source: DecisionSource;
  readonly view: () => View | undefined;
  readonly examine: () => Promise<Examination>;
  readonly decider: (command: CommandId) => Decider | undefined;
  readonly signCopy: (copy: Snapshot) => Promise<Snapshot>;
  readonly place: () => Promise<TokenPlace>;
  readonly payload: PayloadFiles;
  readonly applications: ApplicationHandle;
  readonly testAlerts: AgentHandle['testAlerts'];
  readonly monitor: Monitor;
}

/** Gives the API access to the running agent. */
export function agentHandle(parts: HandleParts): AgentHandle {
  const { journal, source, clock, payload } = parts;
  const known = (): DecisionSet | undefined => source.known();
  const measured = { self: parts.config.nodeId, monitor: parts.monitor, peers: source.peers };
  const handle: AgentHandle = {
    version: parts.version,
    view: parts.view,
    decisions: () => decisionsOf(source),
    now: () => clock.now(),
    placeInput: (view) => placeInput(parts, view),
    events: (after, limit) => journal.after(after, limit),
    follow: (signal) => follow(journal, signal),
    plan: () => plan(parts),
    doctor: () => doctor(parts),
    heard: (node, from) => heard(parts, node, from),
    rejoin: (address) => rejoin(parts, address),
    setAddress: (node, address) => setAddress(parts, node, address),
    settings: () => settingsReport(knownOf(parts)),
    decider: parts.decider,
    passOn: async (request) => {
      const isOnce = ({ id }: { readonly id: NodeId }): boolean => hasMark(factsOf(parts, id), commandMark);
      const answer = await passOn(source.peers, source.voters(), request, isOnce);
      // This node learns the change before the client asks again.
      await source.refresh();
      return answer;
    },
    awaitOnlyStore: () => awaitOnlyStore(source, clock),
    whyNotMember: (node) => whyNotMember(known(), parts.view(), node),
    certificateProblem: (node, shown) => {
      const record = known()?.nodes.find(({ id }) => id === node);
      return certificateDoubt(record, factsOf(parts, node), shown);
    },
    deployKeys: deployKeyHandle(parts),
    formerOperators: () => knownOf(parts).formerOperators,
    requireOperator: async (sender) => {
      const isVoter = source.store() !== undefined;
      if (!isVoter && sender === undefined) return;
      // A right that was taken away a moment ago must not count any more.
      if (isVoter) await source.refresh();
      const view = parts.view();
      if (view === undefined) throw notYet();
      requireOperator(view, knownOf(parts).formerOperators, sender);
    },
    copy: async () => {
      const copy = source.snapshot();
      const signed = source.store() === undefined ? copy : await parts.signCopy(copy);
      return { ...signed, store: ownStore(source) };
    },
    onCopy: (listener) => source.onChange(listener),
    databases: databasesHandle(parts),
    server: serverHandle(parts),
    backups: backupHandle(parts),
    caches: cachesHandle({ questions: parts.questions, peers: source.peers }),
    tombstone: (node) => known()?.tombstones[node],
    rotations: () => known()?.rotations ?? [],
    place: parts.place,
    tokens: () => listTokens(knownOf(parts), clock.now()),
    requireToken: (tokenId, secret) =>
      requireHeldToken(known()?.tokens ?? {}, { tokenId, secret }, clock.now()),
    requireRenewer: async (request) => {
      const caPem = await parts.files.read(paths.authority);
      if (caPem !== undefined) requireRenewer(knownOf(parts), authorityKeysOf(caPem), request);
    },
    payload,
    upgrade: upgradeHandle({ ...parts, peers: source.peers }),
    applications: parts.applications,
    testAlerts: parts.testAlerts,
    logs: logsHandle(source.peers),
    drill: drillHandle(parts),
    figures: (node, range) => historyOf(measured, node, range),
    traffic: (node) => trafficOf(measured, node),
    metrics: async (view) =>
      exposition(view, statusOf(handle, view), await parts.monitor.measure(view), ownUse()),
  };
  return handle;
}

function factsOf({ view }: HandleParts, node: NodeId): Facts | undefined {
  return view()?.nodes.find(({ record }) => record.id === node)?.facts;
}

async function doctor(parts: HandleParts): Promise<DoctorReport> {
  const [seen, view] = [await parts.examine(), parts.view()];
  if (view === undefined) return doctorReport(seen, []);
  const { lost } = placeInput(parts, view);
  return doctorReport(seen, risksOf(view, decisionsOf(parts.source), parts.clock.now(), lost));
}

/** Only the leader knows when a silence began, and which roles have failed for minutes. */
function placeInput(parts: HandleParts, view: View): PlaceInput {
  const known = knownOf(parts);
  const lost = lostNodes(view, known.deaths, silenceIn(view), parts.clock.now());
  return { ...known, view, placeable: placeableRoles, lost, failed: [] };
}

function decisionsOf(source: DecisionSource): StatusReport['decisions'] {
  return { ...source.reach(), revision: source.known()?.revision ?? 0 };
}

/**
 * Whether this node itself reaches the store. Two voters that both rely on each other would otherwise take old decisions
 * for confirmed ones.
 */
function ownStore(source: DecisionSource): DecisionsCopy['store'] {
  if (source.store() === undefined)
    return { answers: false, sentence: 'it has no access to the store itself' };
  return { answers: source.answers(), sentence: source.reach().sentence };
}

async function plan(parts: HandleParts): Promise<PlanReport> {
  const view = parts.view();
  if (view === undefined) throw notYet();
  const steps = await parts.loops.dryRun(view);
  return {
    schemaVersion,
    node: view.self,
    steps: await Promise.all(
      steps.map(async ({ role, step }) => ({
        role,
        kind: step.kind,
        what: whatOf(step),
        why: step.why,
        diff: await diffOf(parts.files, step),
      })),
    ),
  };
}

/**
 * Why a node is not a member now, or undefined if it is one. A certificate can stay valid for up to a year after the
 * node's removal, so only the current admission counts.
 */
function whyNotMember(
  known: DecisionSet | undefined,
  view: View | undefined,
  node: NodeId,
): string | undefined {
  // The tombstone may have arrived by gossip while no voter can be reached.
  if (view?.nodes.some(({ record, verdict }) => record.id === node && verdict === 'left') === true) {
    return 'it was removed, or it has left';
  }
  if (known?.nodes.some(({ id }) => id === node) === true) return undefined;
  const removedAt = known?.tombstones[node]?.tombstone.at;
  return removedAt === undefined ? 'the cluster has no such node' : `it was removed at ${removedAt}`;
}

function knownOf({ source }: HandleParts): DecisionSet {
  const known = source.known();
  if (known === undefined) throw notYet();
  return known;
}

function notYet(): MusterError {
  return new MusterError('state-unreadable', {
    what: 'this node does not know its decisions yet',
    why: 'the agent has just started, or it has lost its copy and the store does not answer',
    next: 'muster status, in a few seconds; if it fails again: ./install.sh',
  });
}

function heard(
  { config, gossip, journal, duplicate }: HandleParts,
  node: NodeId,
  from: string,
): ReturnType<AgentHandle['heard']> {
  if (node !== config.nodeId) return gossip.membership()?.heard(node);
  if (from !== config.address)
    void journal.tell({
      kind: 'error',
      role: 'node',
      id: 'node.duplicate-identity',
      sentence: askedByDuplicate(from),
    });
  return { address: config.address, agoMs: 0, livesMs: duplicate.runningMs() };
}

function askedByDuplicate(from: string): string {
  return `another machine, at ${from}, uses the identity of this node (a cloned disk?): the machine that started later stays passive; next, on that machine: muster uninstall, then join it again`;
}

/** Connects the API to the parts of the agent. */
export function handleOf(parts: Parts): AgentHandle {
  const { host, source, facts, loops, view } = parts;
  const examineParts = {
    ...host,
    view,
    journal: parts.journal,
    facts: () => facts.current(),
    ownServices: () => {
      const now = view();
      return now === undefined ? [] : loops.services(now);
    },
    store: source.reach,
    certificatePath: paths.certificate,
  };
  return agentHandle({
    ...host,
    ...parts,
    examine: () => examine(examineParts),
    decider: (command) => deciderOf(parts, command),
    signCopy: copySigner(async () => (await openAuthority({ ...host, known: source.known })).signingKey),
    place: () => placeOf(parts),
    payload: payloadFiles(`${paths.payload}/current`),
    testAlerts: (now) => testAlerts({ ...host, source, ask: askOutside }, host.clock.now(), now),
    applications: applicationHandle({
      ...host,
      store: parts.store,
      secrets: parts.secrets,
      peers: source.peers,
      known: source.known,
    }),
  });
}

/** Returns undefined if this node does not keep the decisions. */
function deciderOf(parts: Parts, command: CommandId): Decider | undefined {
  const { host, source, gossip } = parts;
  const { files, clock } = host;
  const decisions = source.store();
  if (decisions === undefined) return undefined;
  return createDecider({
    ...parts,
    command,
    decisions,
    files,
    clock,
    authority: () => openAuthority({ files, clock, known: source.known }),
    networkKey: () => readNetworkKey(files),
    answers: host.answers,
    tellTombstone: (tombstone) => gossip.membership()?.broadcastTombstone(tombstone as Tombstone),
  });
}

/** Uses the certificate that the API shows now. */
async function placeOf({ host, ownAddress }: Parts): Promise<TokenPlace> {
  const { certificate } = await readCertificates(host.files);
  return { addresses: [...(await ownAddress.places())], pin: pinOf(new X509Certificate(certificate)) };
}
