import * as z from 'zod';
import { SignedTombstone } from './admission.ts';
import { NamedDatabase } from './app-database.ts';
import { Application, ApplicationName } from './application.ts';
import { ApplicationUsers } from './application-user.ts';
import { Assignment, Wish } from './assignment.ts';
import { AuthorityRotation } from './authority-rotation.ts';
import { PurgedDecision } from './cache.ts';
import { AcmeAccount, Certificate, CertificateName, CertificateOrder } from './certificate.ts';
import { Closure } from './closure.ts';
import { CommandId, ExecutedCommand } from './command.ts';
import { DatabaseDecision, TimelineDecision } from './database.ts';
import { DeployKey } from './deploy-key.ts';
import { FailureDomain } from './identifiers.ts';
import { NodeId, NodeRecord } from './node.ts';
import { Preview } from './preview.ts';
import { Rollout } from './rollout.ts';
import { Sealed, SecretName } from './sealed.ts';
import { SettingsRollout } from './settings-rollout.ts';
import { StorageDecision } from './storage.ts';
import { TokenRecord } from './token.ts';
import { UpdateRun, UpdateSettings } from './updates.ts';
import { VotersDecision } from './voters.ts';

/**
 * The id and the generation of the cluster. The generation is raised when the cluster is recreated after its store
 * was lost.
 */
const Cluster = z.strictObject({ id: z.string().min(1), generation: z.int().min(1) });
export type Cluster = z.infer<typeof Cluster>;

/** Each application has its own memcached on every cache. Until then all use the common one. */
const SessionStoresDecision = z.object({
  /** When the applications in `moving` change to their own memcached, in seconds since 1970. */
  from: z.int().min(0),
  /** The applications that may have sessions in the common memcached. They can still connect to it. */
  moving: z.array(ApplicationName),
});

/** A kind of decision. Its name is the name of its field in `Decided`. */
export interface Kind {
  /** The key in the store, after `/muster/`. If it ends with `/`, there are many values, and the id of each follows. */
  readonly path: string;
  readonly schema: z.ZodType;
  /** The schema of the ids. */
  readonly id?: z.ZodType<string>;
  /** Returns the id that a value contains. A value that is stored under another id is refused. */
  readonly idOf?: (value: never) => string;
  /** The field is a list that is sorted by this property. Without it the field is a record by id. */
  readonly sortBy?: string;
  /** The field contains an `epoch`: a number that increases with each change, also when the store was recreated. */
  readonly epoch?: true;
}

/**
 * All kinds of decisions. Keys, encoding, decoding and types follow from this table. Running clusters have stored
 * values of every kind: a change has to accept them.
 */
export const kinds = {
  /** The settings of the operator: muster.yml without `updates`. The schema is in roles/registry.ts. */
  settings: { path: 'settings', schema: z.unknown() },
  /**
   * The section `updates` of the settings. It is not in `settings`, because former versions of muster ignore settings with
   * a section that they do not know.
   */
  updates: { path: 'updates', schema: UpdateSettings },
  /** Later sections of the settings by name, for the same reason. The schemas are in roles/registry.ts. */
  sections: { path: 'sections/', schema: z.unknown(), id: z.string() },
  /** New settings that one web node uses first. */
  settingsRollout: { path: 'settings-rollout', schema: SettingsRollout },
  updateRun: { path: 'update-run', schema: UpdateRun },
  /** The node that holds the leader lease. The key is bound to that lease. */
  leader: { path: 'leader', schema: z.strictObject({ node: NodeId }) },
  cluster: { path: 'cluster', schema: Cluster },
  /** The nodes that run an etcd member. Absent while only the first node does. */
  voters: { path: 'voters', schema: VotersDecision },
  /** The node that is the primary of the database. Absent until a primary was chosen. */
  database: { path: 'database', schema: DatabaseDecision, epoch: true },
  /** Absent or outdated if the primary has begun a new timeline. */
  timeline: { path: 'timeline', schema: TimelineDecision },
  /** Where the common files are stored. Absent until this is decided. */
  storage: { path: 'storage', schema: StorageDecision, epoch: true },
  /** Which stored pages are valid. Absent if nothing was ever purged. */
  cache: { path: 'cache', schema: PurgedDecision },
  /** The account with which certificates are obtained. Absent until the first one was requested. */
  acme: { path: 'acme', schema: AcmeAccount },
  nodes: { path: 'nodes/', schema: NodeRecord, idOf: ({ id }: NodeRecord) => id, sortBy: 'ordinal' },
  /** The roles of each node. */
  assignments: { path: 'assignments/', schema: Assignment, id: NodeId },
  /** The operator's wishes on the roles of a node. */
  wishes: { path: 'wishes/', schema: Wish, id: NodeId },
  /**
   * The failure domains of nodes, as the operator named them. They are not in the record of the node, because former
   * versions of muster refuse a record with a field that they do not know.
   */
  domains: { path: 'domains/', schema: FailureDomain, id: NodeId },
  /** When a node was declared dead. Deleted when the node is alive again. */
  deaths: { path: 'deaths/', schema: z.strictObject({ at: z.iso.datetime() }), id: NodeId },
  /** The nodes on which root is no longer an operator, and since when. Root on every other node is one. */
  formerOperators: {
    path: 'former-operators/',
    schema: z.object({ since: z.iso.datetime() }),
    id: NodeId,
  },
  /** By the id of the removed node. Each tombstone ends the older records of that node. */
  tombstones: {
    path: 'tombstones/',
    schema: SignedTombstone,
    idOf: ({ tombstone }: SignedTombstone) => tombstone.nodeId,
  },
  /** The changes of the cluster's certificate authority. They are kept for nodes that were off meanwhile. */
  rotations: {
    path: 'rotations/',
    schema: AuthorityRotation,
    idOf: ({ number }: AuthorityRotation) => String(number),
    sortBy: 'number',
  },
  /** Join tokens, without their secrets. */
  tokens: { path: 'tokens/', schema: TokenRecord, idOf: ({ id }: TokenRecord) => id },
  /** Secrets by name, each encrypted for the nodes that need it. */
  secrets: { path: 'secrets/', schema: Sealed, id: SecretName },
  /** The certificates in use, by name. Their private keys are secrets. */
  certificates: { path: 'certificates/', schema: Certificate, id: CertificateName },
  /** The certificates that are being obtained, by name. */
  orders: { path: 'orders/', schema: CertificateOrder, id: CertificateName },
  /** The databases of applications. */
  databases: {
    path: 'databases/',
    schema: NamedDatabase,
    idOf: ({ name }: NamedDatabase) => name,
    sortBy: 'name',
  },
  /** The applications and their releases. */
  applications: { path: 'apps/', schema: Application, idOf: ({ name }: Application) => name, sortBy: 'name' },
  /** By application: which web nodes already serve the release in progress. */
  rollouts: { path: 'rollouts/', schema: Rollout, id: ApplicationName },
  /** By application: why visitors do not reach it now. */
  closures: { path: 'closures/', schema: Closure, id: ApplicationName },
  /** The keys with which somebody without root can deploy an application. */
  deployKeys: { path: 'deploy-keys/', schema: DeployKey, idOf: ({ id }: DeployKey) => id },
  /** The applications that are previews of others. */
  previews: { path: 'previews/', schema: Preview, id: ApplicationName },
  /**
   * The user ids of all applications that ever existed. They are not in the records of the applications, because former
   * versions of muster refuse a record with a field that they do not know.
   */
  applicationUsers: { path: 'app-users', schema: ApplicationUsers },
  /** By application: the web node that runs its Redis. */
  redis: { path: 'redis/', schema: z.strictObject({ node: NodeId }), id: ApplicationName },
  /** Absent while all applications keep their sessions in the common memcached. */
  sessionStores: { path: 'session-stores', schema: SessionStoresDecision },
  /** The latest commands of operators, so that a repeated request does not repeat the change. */
  commands: { path: 'commands/', schema: ExecutedCommand, id: CommandId },
} as const satisfies Record<string, Kind>;

type Kinds = typeof kinds;
export type KindName = keyof Kinds;
/** The kinds with one value for each id. */
export type KindWithIds = {
  [Name in KindName]: Kinds[Name]['path'] extends `${string}/` ? Name : never;
}[KindName];

type Field<Name extends KindName, Value> = Name extends KindWithIds
  ? Kinds[Name] extends { readonly sortBy: string }
    ? readonly Value[]
    : Readonly<Record<string, Value>>
  : Value;
type Stored<Name extends KindName> = z.output<Kinds[Name]['schema']>;
type Decoded<Name extends KindName> = Kinds[Name] extends { readonly epoch: true }
  ? Stored<Name> & { readonly epoch: number }
  : Stored<Name>;

/** Decisions to store. */
export type Undecoded = { readonly [Name in KindName]?: Field<Name, Stored<Name>> };

/** All decisions, decoded. A kind with a single value is absent until it is decided. */
export type Decided = {
  readonly [Name in Exclude<KindName, KindWithIds>]?: Decoded<Name>;
} & {
  readonly [Name in KindWithIds]: Field<Name, Decoded<Name>>;
};
