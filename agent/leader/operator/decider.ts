import type { AlertCredentialsChange } from '../../../coordinator/protocol/alerts.ts';
import type {
  CertificateRequest,
  CertificateUpload,
  PlaceableRole,
  PurgeRequest,
  RoleChange,
  TokenPlace,
} from '../../../coordinator/protocol/cluster.ts';
import type { PrimaryChange } from '../../../coordinator/protocol/databases.ts';
import type { OperatorChange } from '../../../coordinator/protocol/operators.ts';
import type { FailureDomainChange } from '../../../coordinator/protocol/placement.ts';
import type { SettingsChange, SettingsReport } from '../../../coordinator/protocol/settings.ts';
import type { DatabaseName } from '../../../roles/model/app-database.ts';
import type { JoinAnswer, JoinRequest, JoinReview } from '../../identity/join-request.ts';
import type { RenewAnswer, RenewRequest } from '../../identity/renewal.ts';
import type { ApplicationDecider } from './app-decider.ts';

/**
 * An operator's command for one node, given by name or id. With `dryRun` the command only reports its effects and
 * changes nothing.
 */
interface NodeCommand {
  readonly node: string;
  readonly dryRun: boolean;
}

/** `loseFiles`: see `removalOf`. */
export type RemovalCommand = NodeCommand & { readonly loseFiles?: boolean };

/** A new token. Its text is available only now. */
interface CreatedToken {
  readonly id: string;
  readonly text: string;
  readonly expiresAt: string;
  readonly uses: number;
}

/** The commands for certificates. Each returns a sentence about the change. */
export interface CertificateCommands {
  /** Throws `certificate-refused`, like the next two. Nothing has been changed in that case. */
  set(word: CertificateUpload & { readonly dryRun: boolean }): Promise<string>;
  request(word: CertificateRequest & { readonly dryRun: boolean }): Promise<string>;
  renew(name: string): Promise<string>;
  remove(word: { readonly name: string; readonly dryRun: boolean }): Promise<string>;
}

/**
 * The commands that only a node with the decisions can carry out. Each command is carried out completely or not at
 * all.
 */
export interface Decider {
  /** Throws `settings-invalid` (nothing was changed) or `settings-changed` (another change came first). */
  changeSettings(change: SettingsChange): Promise<SettingsReport>;
  /** Returns a sentence about the change, as the commands below it do. Throws `not-found`, `not-allowed`. */
  drain(word: NodeCommand & { readonly drained: boolean }): Promise<string>;
  setDomain(word: NodeCommand & FailureDomainChange): Promise<string>;
  wish(word: NodeCommand & { readonly role: PlaceableRole } & RoleChange): Promise<string>;
  setOperator(word: { readonly node: string } & OperatorChange): Promise<string>;
  revokeToken(id: string): Promise<string>;
  /** Stores credentials for alerts. An empty value removes one. */
  setAlertCredentials(set: AlertCredentialsChange['set']): Promise<string>;
  /** Purges the cache. The purge is complete when all balancers know `version`. */
  purge(purge: PurgeRequest): Promise<{ readonly sentence: string; readonly version: number }>;
  /** One turn of a removal. If `removed` is false, the removal continues, and the sentence says what it waits for. */
  remove(word: RemovalCommand): Promise<{ readonly removed: boolean; readonly sentence: string }>;
  /** Returns a sentence about the decision. The primary carries it out. Throws `not-allowed`, `not-found`. */
  createDatabase(name: DatabaseName): Promise<string>;
  rotatePassword(name: DatabaseName): Promise<string>;
  dropDatabase(name: DatabaseName): Promise<string>;
  /** Moves the primary of the database, or reports the effects of the move. Throws `not-allowed`. */
  movePrimary(change: PrimaryChange & { readonly dryRun: boolean }): Promise<string>;
  createToken(
    options: { readonly lifetimeMinutes: number; readonly uses: number },
    place: TokenPlace,
  ): Promise<CreatedToken>;
  /** Throws `token-refused`, `node-refused`. */
  join(request: JoinRequest): Promise<JoinAnswer>;
  /** Reports the differences from the request. Refuses as `join` does. */
  reviewJoin(request: JoinRequest): Promise<JoinReview>;
  readonly applications: ApplicationDecider;
  /** Throws `node-refused`. */
  renew(request: RenewRequest): Promise<RenewAnswer>;
  readonly certificates: CertificateCommands;
}
