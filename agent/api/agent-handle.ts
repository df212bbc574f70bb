import type { PlaceInput } from '../../coordinator/decide/place-input.ts';
import type { AlertTestReport } from '../../coordinator/protocol/alerts.ts';
import type {
  BackupKeyReport,
  BackupRequest,
  BackupsReport,
  BackupTask,
} from '../../coordinator/protocol/backups.ts';
import type { CacheNodeReport, CachesReport } from '../../coordinator/protocol/cache.ts';
import type {
  DoctorReport,
  HeardReport,
  PlanReport,
  TokenPlace,
} from '../../coordinator/protocol/cluster.ts';
import type {
  QueriesReport,
  ServerHistory,
  ServerReport,
  ServersReport,
  SlowQueriesReport,
} from '../../coordinator/protocol/databases.ts';
import type { DecisionsCopy } from '../../coordinator/protocol/decisions-copy.ts';
import type { HistoryRange, HistoryReport, TrafficReport } from '../../coordinator/protocol/history.ts';
import type { PeerAnswer, PeerPlace, PeerRequest } from '../../coordinator/protocol/peer-client.ts';
import type { RejoinReport } from '../../coordinator/protocol/rejoin.ts';
import type { SettingsReport } from '../../coordinator/protocol/settings.ts';
import type { UpgradeReport, UpgradeTask } from '../../coordinator/protocol/upgrade.ts';
import type { SignedTombstone } from '../../roles/model/admission.ts';
import type { DatabaseName } from '../../roles/model/app-database.ts';
import type { AuthorityRotation } from '../../roles/model/authority-rotation.ts';
import type { CommandId } from '../../roles/model/command.ts';
import type { Decided } from '../../roles/model/decisions.ts';
import type { Event } from '../../roles/model/event.ts';
import type { NodeId, NodeRecord } from '../../roles/model/node.ts';
import type { View } from '../../roles/model/view.ts';
import type { DrillHandle } from '../drill/drill-handle.ts';
import type { PayloadFiles } from '../host/payload-files.ts';
import type { ShownKey } from '../identity/certificate-proof.ts';
import type { DeployKeyHandle } from '../identity/deploy-keys.ts';
import type { RenewRequest } from '../identity/renewal.ts';
import type { ListedToken } from '../identity/tokens.ts';
import type { ApplicationHandle } from '../leader/operator/app-decider.ts';
import type { Decider } from '../leader/operator/decider.ts';
import type { LogsHandle } from '../logs/logs-handle.ts';

/** Data about the databases of applications that is not in the decisions. */
export interface DatabasesHandle {
  /** The bytes of each database by name, as the primary reports them. Empty if the primary does not answer. */
  sizes(): Promise<Readonly<Record<string, number>>>;
  /** The same from this node's own server. */
  ownSizes(): Promise<Readonly<Record<string, number>>>;
  /** Throws `not-found`, or `secret-missing` on a node that does not need the password. */
  credentials(name: DatabaseName): Promise<{ readonly user: string; readonly password: string }>;
}

/** Data about the database servers themselves. */
export interface ServerHandle {
  /** The state of this node's own server. */
  look(): Promise<ServerReport>;
  /** The last transactions of this node's own server. */
  history(): Promise<ServerHistory>;
  all(): Promise<ServersReport>;
  /** The slow queries of this node's own server. */
  queries(): Promise<QueriesReport>;
  /** The slow queries of all servers together. */
  report(): Promise<SlowQueriesReport>;
  /** Applies the decision on the primary of this epoch now. */
  turn(epoch: number): Promise<ServerReport>;
  /** A copy of all data of this node's server. */
  backup(prepared: boolean): Promise<ReadableStream>;
}

/** The backups. One node makes them; the other nodes ask it. */
export interface BackupsHandle {
  /** Asks the node that makes the backups. Throws `not-allowed` if there is none. */
  report(): Promise<BackupsReport>;
  /** Starts a task on the node that makes the backups. */
  begin(request: BackupRequest): Promise<BackupsReport>;
  /** Only on a node that can open the secret: a voter. Throws `not-allowed`. */
  key(): Promise<BackupKeyReport>;
  /** The same as the first two, on this node itself. */
  readonly own: Pick<BackupsHandle, 'report' | 'begin'>;
  /** One restored database of this node as SQL statements. Only for the primary. */
  dump(database: DatabaseName, reader: NodeId | undefined): AsyncIterable<Uint8Array>;
  /** Replaces a database of this node's server by the restored one of another node. */
  load(database: DatabaseName, from: NodeId | undefined): BackupTask | undefined;
  loading(): BackupTask | undefined;
}

/** Data about the caches themselves. */
export interface CachesHandle {
  /** What this node knows about caches. */
  own(view: View): Promise<CacheNodeReport>;
  all(view: View): Promise<CachesReport>;
}

/** The tasks of `muster upgrade`. */
export interface UpgradeHandle {
  /** The state of this node. */
  report(): Promise<UpgradeReport>;
  /** Gives a process of this machine the lock until it ends. Throws `not-allowed` while another process has it. */
  lock(pid: number): void;
  /** Starts a task on this node. `from`: the node with the new build. Throws `not-allowed` while another task runs. */
  begin(task: UpgradeTask, from?: NodeId): Promise<UpgradeReport>;
  /**
   * The state of another node, after it has started the task, if there is one. Throws `not-allowed` if its build is too
   * old.
   */
  ask(node: PeerPlace, task?: UpgradeTask): Promise<UpgradeReport>;
}

/** The functions of the running agent that the API uses. agent/api-handle.ts implements them. */
export interface AgentHandle {
  readonly version: string;
  /** The time of this machine's clock. */
  now(): Date;
  /** The newest view; undefined until the first decisions are known. */
  view(): View | undefined;
  /** Whether the store of the decisions answered the last request, with a sentence about it. */
  decisions(): { readonly writable: boolean; readonly revision: number; readonly sentence: string };
  /** What the choice of nodes for the roles depends on, as far as this node knows it. */
  placeInput(view: View): PlaceInput;
  /** Events after a sequence number, oldest first. If there are more than `limit`, the newest of them. */
  events(after: number, limit: number): readonly Event[];
  /** Every new event, until the signal aborts. */
  follow(signal: AbortSignal): AsyncIterable<Event>;
  plan(): Promise<PlanReport>;
  doctor(): Promise<DoctorReport>;
  settings(): SettingsReport;
  /**
   * Runs one command that changes decisions. Undefined on a node that is not a voter; such a node forwards the command
   * to a voter.
   */
  decider(command: CommandId): Decider | undefined;
  /** Forwards a request to a voter. Throws `store-unreachable` if no voter answers. */
  passOn(request: PeerRequest): Promise<PeerAnswer>;
  /** Waits up to 15 s for this node's etcd. Returns whether it answers. Returns false at once if there are other voters. */
  awaitOnlyStore(): Promise<boolean>;
  /** Why this node is not a member now, or undefined if it is one. */
  whyNotMember(node: NodeId): string | undefined;
  /**
   * Checks that a command comes from an operator. `sender`: the node that sent it over the network. Undefined for root on
   * this machine; if this is not a voter, the voter checks the command. Throws `not-allowed`.
   */
  requireOperator(sender: NodeId | undefined): Promise<void>;
  readonly deployKeys: DeployKeyHandle;
  /** The nodes on which root is no longer an operator. */
  formerOperators(): Decided['formerOperators'];
  /** Why a certificate in a node's name does not belong to that node, or undefined if it does. */
  certificateProblem(node: NodeId, shown: ShownKey): string | undefined;
  /**
   * Where and how long ago this node heard another node, or undefined if it did not. For its own id, a node returns
   * its own address.
   * `from` is the address that the question came from. If another machine asks with the identity of this node, the
   * journal records it.
   */
  heard(node: NodeId, from: string): NonNullable<HeardReport['heard']> | undefined;
  /**
   * Looks for the other nodes at an address for ten seconds. Throws `peer-unreachable` if none answers from there.
   */
  rejoin(address: string): Promise<RejoinReport>;
  /**
   * Moves a node to another address of its machine. Returns a sentence about the change. Throws `preflight-failed`,
   * `request-invalid` or `peer-unreachable`.
   */
  setAddress(node: NodeRecord, address: string): Promise<string>;
  /** A copy of all decisions, for the other nodes. It has the authority's signature if a voter signed it. */
  copy(): Promise<DecisionsCopy>;
  /** Calls the listener after every change of the decisions. Returns a function that removes the listener. */
  onCopy(listener: () => void): () => void;
  readonly databases: DatabasesHandle;
  readonly server: ServerHandle;
  readonly backups: BackupsHandle;
  readonly caches: CachesHandle;
  tombstone(node: NodeId): SignedTombstone | undefined;
  /** The changes of the cluster's authority, the oldest first. */
  rotations(): readonly AuthorityRotation[];
  /** Where a joining machine finds this node, and the pin of the node's key. */
  place(): Promise<TokenPlace>;
  tokens(): readonly ListedToken[];
  /** Checks that a client holds a token that is good now. Throws `token-refused`. */
  requireToken(tokenId: string, secret: string): void;
  /** Checks that a node asks for its own certificate, as far as this node knows. Throws `node-refused`. */
  requireRenewer(request: RenewRequest): Promise<void>;
  readonly payload: PayloadFiles;
  readonly upgrade: UpgradeHandle;
  /** The figures that a node has kept. Throws `peer-unreachable`. */
  figures(node: PeerPlace, range: HistoryRange): Promise<HistoryReport>;
  /** The present traffic of a balancer. Throws `peer-unreachable`. */
  traffic(node: PeerPlace): Promise<TrafficReport>;
  /** The metrics of this node in the text format of Prometheus. */
  metrics(view: View): Promise<string>;
  /** Sends a test message in all ways that are set up. */
  testAlerts(view: View): Promise<readonly AlertTestReport['ways'][number][]>;
  readonly applications: ApplicationHandle;
  readonly logs: LogsHandle;
  readonly drill: DrillHandle;
}
