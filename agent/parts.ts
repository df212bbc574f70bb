import { PeerApi } from '../coordinator/protocol/peer-client.ts';
import { openStore } from '../coordinator/store/own-store.ts';
import { type DecisionSource, openDecisions } from '../coordinator/store/source.ts';
import { mariadb } from '../roles/db/service.ts';
import { unknownRevision } from '../roles/model/applied.ts';
import type { Facts } from '../roles/model/facts.ts';
import type { NodeId } from '../roles/model/node.ts';
import { paths } from '../roles/model/paths.ts';
import type { Secrets } from '../roles/model/ports.ts';
import type { View } from '../roles/model/view.ts';
import { voterRecords, votersOf } from '../roles/node/standing.ts';
import { roles } from '../roles/registry.ts';
import { readCertificates } from './api/sockets.ts';
import { ReleaseStore } from './apps/store.ts';
import { Backups } from './backup/backups.ts';
import { applyRelayLog } from './database/apply-relay-log.ts';
import { takeClone } from './database/clone.ts';
import { Failover } from './database/failover.ts';
import { LocalServer } from './database/local-server.ts';
import { Servers } from './database/servers.ts';
import { EndpointSwitch } from './database/switch-endpoints.ts';
import * as disk from './host/backup.ts';
import { inventoryReader } from './host/hardware/inventory.ts';
import { type ProbeInput, probe } from './host/hardware/probe.ts';
import type { Host } from './host/index.ts';
import { type Manifest, openManifest } from './host/manifest.ts';
import { saveOwnWrites } from './host/own-writes.ts';
import { firstAfter } from './host/relay-log.ts';
import { systemSql } from './host/sql.ts';
import { type NodeConfig, requireNodeConfig } from './identity/node-files.ts';
import { sealedSecrets } from './identity/secrets/open.ts';
import { copyDoubt } from './identity/signed-copy.ts';
import { servicesAnswer } from './membership/ask-services.ts';
import { type DuplicateIdentity, findOlderMachine } from './membership/duplicate-identity.ts';
import { Gossip } from './membership/join-gossip.ts';
import { OwnFacts } from './membership/own-facts.ts';
import { Monitor } from './metrics/monitor.ts';
import { BackOff } from './reconcile/back-off.ts';
import { freePorts } from './reconcile/free-ports.ts';
import { afterMoveMs } from './reconcile/move-pause.ts';
import { RoleLoops } from './reconcile/role-loops.ts';
import { Gate } from './reconcile/sql-gate.ts';
import { type Journal, openJournal } from './runtime/journal.ts';
import { Problems } from './runtime/problems.ts';
import { AddressKeeper } from './self/own-address.ts';
import { Removed } from './self/removed.ts';
import { versions } from './self/watch-self.ts';
import { viewSource } from './view.ts';

/** Reads the files on disk and creates the parts of the agent. Nothing runs yet. */
export async function build(input: AgentInput): Promise<Parts> {
  const { host, signal, duplicate } = input;
  const { files, clock, questions } = host;
  const journal = await openJournal(files, clock, paths.journal);
  const problems = new Problems(journal);
  const written = await requireNodeConfig(files);
  const addressOf = (node: NodeId): string | undefined => gossip.membership()?.address(node);
  const removed = new Removed({ files, journal, config: written, source: () => source });
  const source: DecisionSource = await openDecisions({
    files,
    clock,
    tell: (event) => journal.tell(event),
    report: (problem, subject) => problems.report(problem, { subject }),
    self: written.nodeId,
    certificates: () => readCertificates(files),
    ways: (certificates) => ({ own: openStore(certificates), peers: new PeerApi(certificates, addressOf) }),
    votersOf: voterRecords,
    isSilent: (node) => (gossip.membership()?.verdicts()[node] ?? 'alive') !== 'alive',
    onRefused: (peer) => void removed.refusedBy(peer),
    copyDoubt: (copy, authority) => {
      const now = view();
      return copyDoubt(copy, authority, now === undefined ? [] : votersOf(now));
    },
  });
  await removed.load();
  const ownAddress = new AddressKeeper({ ...host, journal, known: () => source.known() }, written);
  const config = await ownAddress.settle();
  const inventory = inventoryReader({ ...host, signal });
  const probeInput = { ...host, inventory, address: config.address, diskPath: paths.state };
  const manifest = await openManifest(files, paths.state);
  const facts = new OwnFacts(config.nodeId, await probe(probeInput), runningRoles(manifest));
  facts.setVersions(await versions(host.packages, facts));
  const gossip: Gossip = new Gossip({
    ...host,
    journal,
    config,
    source,
    facts,
    askServices: (node) => servicesAnswer(questions, view(), node),
    onRemoved: (tombstone) => void removed.take(tombstone),
    findOlderMachine: async () => {
      duplicate.take(await findOlderMachine({ config, source, duplicate }));
      return duplicate.address();
    },
  });
  const view = viewSource({
    config,
    source,
    facts,
    membership: () => gossip.membership(),
    removed: () => removed.is(),
    duplicate: () => duplicate.address(),
    journal,
  });
  const secrets = sealedSecrets(files, source.known);
  const store = new ReleaseStore({ ...host });
  const gate = new Gate({ sql: systemSql, clock, epoch: () => source.known()?.database?.epoch ?? 0 });
  const endpoints = new EndpointSwitch({
    clock,
    questions,
    database: gate,
    journal,
    view,
    look: (node) => servers.look(node),
  });
  const cloneParts = {
    disk,
    ...host,
    journal,
    signal,
    clusterId: config.clusterId,
    saveOwnWrites,
    placeOf: (node: NodeId) => source.known()?.nodes.find(({ id }) => id === node),
    api: async () => {
      const certificates = await readCertificates(files);
      return new PeerApi(() => certificates, addressOf);
    },
  };
  const loops = new RoleLoops({
    ...host,
    roles,
    execute: {
      ...host,
      manifest,
      backOff: new BackOff(clock),
      accepted: new Map(),
      freePorts: () => freePorts({ ...host, journal, view }),
      secrets,
      database: gate,
      switchEndpoints: () => endpoints.turn(),
      onStarted: ({ unit }) => (unit === mariadb.unit ? localServer.started() : Promise.resolve()),
      clone: (step) => takeClone(cloneParts, step),
      applyRelayLog: (step) => applyRelayLog({ ...host, gate, firstAfter, signal }, step),
      signal,
    },
    journal,
    signal,
    view,
    onReport: (role, health, said) => facts.setRole(role, health, said),
  });
  const wake = async (): Promise<void> => {
    await clock.sleep(afterMoveMs, signal);
    if (!signal.aborted) loops.wakeAll();
  };
  const localServer = new LocalServer({
    files,
    questions,
    gate,
    source,
    view,
    switchEndpoints: () => endpoints.follow(),
    wake: () => void wake(),
  });
  const servers: Servers = new Servers({ self: config.nodeId, view, peers: source.peers, localServer });
  const backups = new Backups({
    ...host,
    self: config.nodeId,
    sql: systemSql,
    signal,
    journal,
    source,
    view,
  });
  const monitor = new Monitor({
    ...host,
    signal,
    view,
    report: (words) => facts.setWatched('node', words, 'errors'),
  });
  const mover = new Failover({ clock, journal, source, view, servers });
  const made = {
    config,
    manifest,
    journal,
    source,
    probeInput,
    facts,
    gossip,
    removed,
    loops,
    view,
    ownAddress,
    gate,
  };
  return { ...input, ...made, store, secrets, localServer, servers, backups, monitor, mover, endpoints };
}

/**
 * Returns the roles whose services still run when the agent starts. Without them, other nodes would treat this node
 * as one without services.
 */
function runningRoles(manifest: Manifest): Facts['applied'] {
  const units = new Set(Object.keys(manifest.entries().loaded));
  const running = roles.filter(({ units: own }) => own.some((unit) => units.has(unit)));
  return Object.fromEntries(running.map(({ name }) => [name, unknownRevision]));
}

export interface AgentInput {
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly version: string;
  readonly docs: (topic: string) => Promise<string | undefined>;
  /** Created before the other parts. It may already know of a duplicate from an earlier run. */
  readonly duplicate: DuplicateIdentity;
}

/** All parts of an agent. */
export interface Parts extends AgentInput {
  readonly config: NodeConfig;
  readonly journal: Journal;
  readonly source: DecisionSource;
  readonly probeInput: ProbeInput;
  readonly facts: OwnFacts;
  readonly gossip: Gossip;
  readonly removed: Removed;
  readonly ownAddress: AddressKeeper;
  readonly loops: RoleLoops;
  readonly manifest: Manifest;
  readonly store: ReleaseStore;
  readonly secrets: Secrets;
  readonly view: () => View | undefined;
  readonly gate: Gate;
  readonly localServer: LocalServer;
  readonly servers: Servers;
  readonly backups: Backups;
  readonly monitor: Monitor;
  readonly mover: Failover;
  readonly endpoints: EndpointSwitch;
}
