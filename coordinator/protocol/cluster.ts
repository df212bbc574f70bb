import * as z from 'zod';
import { CertificateDomain, CertificateName, mostDomains } from '../../roles/model/certificate.ts';
import { Devices } from '../../roles/model/devices.ts';
import { type ErrorCode, errorCodes, MusterError } from '../../roles/model/errors.ts';
import { Event } from '../../roles/model/event.ts';
import { Health } from '../../roles/model/facts.ts';
import { Hardware } from '../../roles/model/hardware.ts';
import { FailureDomain } from '../../roles/model/identifiers.ts';
import { listen } from '../../roles/model/listen.ts';
import { NodeId, RoleName } from '../../roles/model/node.ts';
import { jsonOf } from '../../roles/model/text.ts';
import { Token, TokenId, TokenOptions } from '../../roles/model/token.ts';

/** The messages of the API, shared with the CLI and the dashboard. Additions keep the version; removals raise it. */
export const schemaVersion = 1;

/** The port and the socket of the agent. */
export const apiPort = listen.api;
export const socketPath = '/run/muster/agent.sock';

/** A header of all requests between nodes. A request with this header is not passed on again, so it cannot loop. */
export const askedByNode = 'x-muster-node';

/** A header with the id of an operator's command. A repeated request has the same id. */
export const commandHeader = 'x-muster-command';

/** A header that proves to the asked node that the key of the client certificate belongs to the asking node. */
export const certificateProofHeader = 'x-muster-proof';

export const VerdictLevel = z.enum(['ok', 'degraded', 'critical']);
export type VerdictLevel = z.infer<typeof VerdictLevel>;

/** A problem that does no harm yet but can do so later. Risks alone never change a verdict. */
export const Risk = z.strictObject({ code: z.string(), sentence: z.string(), next: z.string() });
export type Risk = z.infer<typeof Risk>;

export const NodeStatus = z.strictObject({
  id: NodeId,
  name: z.string(),
  address: z.string(),
  /** True for the node that answers. */
  self: z.boolean(),
  verdict: z.enum(['alive', 'suspect', 'unmanaged', 'unreachable', 'dead', 'left']),
  /** True while the operator wants no new work on this node. */
  drained: z.boolean(),
  /** Present for a witness: a node that can have a vote, but never a role. */
  witness: z.literal(true).optional(),
  /** Present for a voter that has lost its store of decisions. */
  storeLost: z.literal(true).optional(),
  /** Shared addresses that the node held at its last check, a few seconds ago. */
  holds: z.array(z.string()).optional(),
  roles: z.array(z.strictObject({ role: RoleName, ...Health.shape })),
  cores: z.number().optional(),
  memoryMiB: z.number().optional(),
  load: z.number().optional(),
});
export type NodeStatus = z.infer<typeof NodeStatus>;

/**
 * `GET /v1/heard`: where and how long ago the asked node last heard the asking one. Null if never. A machine asks
 * this before it starts, to detect another machine with the same identity.
 */
export const HeardReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  heard: z
    .strictObject({
      address: z.ipv4(),
      agoMs: z.number().nonnegative(),
      /** Only if the asked node reports on itself: how long its agent has been running. */
      livesMs: z.number().nonnegative().optional(),
    })
    .nullable(),
});
export type HeardReport = z.infer<typeof HeardReport>;

/** `GET /v1/status` */
export const StatusReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  version: z.string(),
  cluster: z.strictObject({ id: z.string(), name: z.string(), generation: z.number() }),
  verdict: z.strictObject({ level: VerdictLevel, sentence: z.string() }),
  risks: z.array(Risk),
  urls: z.array(z.string()),
  /** Whether new decisions can be made now, and the reason if not. */
  decisions: z.strictObject({ writable: z.boolean(), revision: z.number(), sentence: z.string() }),
  nodes: z.array(NodeStatus),
});
export type StatusReport = z.infer<typeof StatusReport>;

/** `GET /v1/events?after=N&limit=N`. With `follow=1` the answer is NDJSON, one event per line, until the client closes. */
export const EventsReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  events: z.array(Event),
});
export type EventsReport = z.infer<typeof EventsReport>;

/** `GET /v1/plan`: what the agent would do now. `diff` is a unified diff. It is empty if a step changes no file. */
export const PlanReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  node: NodeId,
  steps: z.array(
    z.strictObject({ role: RoleName, kind: z.string(), what: z.string(), why: z.string(), diff: z.string() }),
  ),
});
export type PlanReport = z.infer<typeof PlanReport>;

/** `GET /v1/nodes/<id or name>`: all known data of one node. */
export const NodeReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  node: NodeStatus,
  ordinal: z.int(),
  /** Absent if the operator named none. */
  domain: FailureDomain.optional(),
  /** When the present admission was issued. Absent if the node was set up alone, before there were other nodes. */
  admittedAt: z.iso.datetime().optional(),
  /** Why the node has each of its roles. */
  why: z.partialRecord(RoleName, z.string()),
  /** Absent until the node has sent its first facts. */
  hardware: Hardware.optional(),
  ...Devices.shape,
  /** The fullest of the disks on which the roles keep their data. */
  dataDisk: z.strictObject({ freeMiB: z.int(), sizeMiB: z.int() }).optional(),
  /** How many PHP pages a web node handles at a time. */
  phpWorkers: z.int().optional(),
  /** Package name to version. */
  versions: z.record(z.string(), z.string()),
});
export type NodeReport = z.infer<typeof NodeReport>;

/** The body of `PUT /v1/nodes/<id or name>/drained`. */
export const DrainChange = z.strictObject({ drained: z.boolean() });
export type DrainChange = z.infer<typeof DrainChange>;

/** The body of `PUT /v1/nodes/<id or name>/address`. */
export const AddressChange = z.strictObject({ address: z.ipv4() });
export type AddressChange = z.infer<typeof AddressChange>;

/** A role that an operator can request or forbid. */
export const PlaceableRole = RoleName.exclude(['node']);
export type PlaceableRole = z.infer<typeof PlaceableRole>;

/** The body of `PUT /v1/nodes/<id or name>/roles/<role>`. `auto` lets muster decide. */
export const RoleChange = z.strictObject({ wish: z.enum(['set', 'forbid', 'auto']) });
export type RoleChange = z.infer<typeof RoleChange>;

/** One sentence on what a command has changed. With `dry-run=1`: what it would change. */
export const ChangeReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  sentence: z.string(),
});
export type ChangeReport = z.infer<typeof ChangeReport>;

/**
 * `DELETE /v1/nodes/<id or name>`: one step of a removal. If `removed` is false, the sentence says what muster waits
 * for; send the request again. With `dry-run=1` nothing is changed and the sentence describes the effect.
 */
export const RemovalReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  removed: z.boolean(),
  sentence: z.string(),
});
export type RemovalReport = z.infer<typeof RemovalReport>;

/** The API addresses of the node that creates a token, and the pin of its key. A joining machine needs both. */
export const TokenPlace = z.strictObject({ addresses: Token.shape.addresses, pin: Token.shape.pin });
export type TokenPlace = z.infer<typeof TokenPlace>;

/** The body of `POST /v1/tokens`. The asked node fills in its own place. */
export const TokenRequest = z.strictObject({ ...TokenOptions.shape, place: TokenPlace.optional() });
export type TokenRequest = z.input<typeof TokenRequest>;

/** The answer of `POST /v1/tokens`. The token is shown only this once. */
export const TokenReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  id: TokenId,
  token: z.string(),
  expiresAt: z.iso.datetime(),
  uses: z.int(),
  /** The commands to paste on the next machine, with curl and with wget. */
  lines: z.strictObject({ curl: z.string(), wget: z.string() }),
});
export type TokenReport = z.infer<typeof TokenReport>;

/** The state of a token. */
export const TokenState = z.enum(['good', 'expired', 'used up', 'revoked']);
export type TokenState = z.infer<typeof TokenState>;

/** `GET /v1/tokens`, the latest expiry first. `DELETE /v1/tokens/<id>` revokes one and answers a ChangeReport. */
export const TokensReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  tokens: z.array(
    z.strictObject({
      id: TokenId,
      state: TokenState,
      createdAt: z.iso.datetime(),
      expiresAt: z.iso.datetime(),
      usesLeft: z.int(),
      /** The ids of the nodes that joined with this token. */
      admitted: z.array(NodeId),
    }),
  ),
});
export type TokensReport = z.infer<typeof TokensReport>;

/** The body of `POST /v1/certificates`: a certificate of the operator, as PEM, with its key. */
export const CertificateUpload = z.strictObject({
  name: CertificateName.optional(),
  certificate: z.string().max(64 * 1024),
  key: z.string().max(16 * 1024),
});
export type CertificateUpload = z.infer<typeof CertificateUpload>;

/** The body of `POST /v1/certificates/request`: a certificate that muster obtains and renews. */
export const CertificateRequest = z.strictObject({
  name: CertificateName.optional(),
  domains: z.array(CertificateDomain).min(1).max(mostDomains),
});
export type CertificateRequest = z.infer<typeof CertificateRequest>;

/**
 * `GET /v1/certificates`, sorted by name. `POST /v1/certificates/<name>/renew` renews a certificate at once. `DELETE
 * /v1/certificates/<name>` removes it. Both answer a ChangeReport.
 */
export const CertificatesReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  certificates: z.array(
    z.strictObject({
      name: CertificateName,
      domains: z.array(CertificateDomain),
      requestedBy: z.string(),
      source: z.enum(['own', 'acme']),
      /** Of the certificate in use. Absent if there is none. */
      issuer: z.string().optional(),
      notAfter: z.iso.datetime().optional(),
      /** The names of the balancers that use the certificate. */
      shownBy: z.array(z.string()),
      /** Absent if no certificate is being obtained. `trouble`: why the last try failed. */
      obtaining: z
        .strictObject({ failures: z.int(), nextTryAt: z.iso.datetime(), trouble: z.string().optional() })
        .optional(),
    }),
  ),
});
export type CertificatesReport = z.infer<typeof CertificatesReport>;
const PurgedHost = z.string().regex(/^[a-z0-9.-]{1,253}$/, 'a host name consists of a-z, 0-9, . and -');
const PurgedPath = z
  .string()
  .max(4_096)
  .regex(/^\/[!-~]*$/, 'a path starts with / and has printable characters; write others as %XX');

/** The body of `POST /v1/cache/purge`. */
export const PurgeRequest = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('all') }),
  z.strictObject({ kind: z.literal('site'), host: PurgedHost }),
  z.strictObject({ kind: z.enum(['prefix', 'url']), host: PurgedHost, path: PurgedPath }),
]);
export type PurgeRequest = z.infer<typeof PurgeRequest>;

/** Its answer. The purge is complete when `GET /v1/cache` has this version or a later one, and an empty `waiting`. */
export const PurgeReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  sentence: z.string(),
  version: z.int(),
});
export type PurgeReport = z.infer<typeof PurgeReport>;

/**
 * `GET /v1/cache`: the version of the last purge, the balancers that do not know it yet, and the names of the caches.
 */
export const CacheReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  version: z.int(),
  waiting: z.array(z.string()),
  caches: z.array(z.string()),
});
export type CacheReport = z.infer<typeof CacheReport>;

/** One line of `muster doctor` and of the preflight check. */
export const Finding = z.strictObject({
  id: z.string(),
  level: z.enum(['ok', 'warning', 'failure']),
  evidence: z.string(),
  /** What to do. Empty if there is no problem. */
  next: z.string(),
});
export type Finding = z.infer<typeof Finding>;

/** `GET /v1/doctor` */
export const DoctorReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  findings: z.array(Finding),
});
export type DoctorReport = z.infer<typeof DoctorReport>;

/** The body of every answer that is not 2xx. */
export const ErrorReport = z.strictObject({
  error: z.strictObject({ code: z.string(), what: z.string(), why: z.string(), next: z.string() }),
});
export type ErrorReport = z.infer<typeof ErrorReport>;

/** The error in such a body. Undefined for any other body. */
export function reportedError(body: string): MusterError | undefined {
  const report = ErrorReport.safeParse(jsonOf(body));
  if (!report.success) return undefined;
  const { code, what, why, next } = report.data.error;
  return new MusterError(isErrorCode(code) ? code : 'bug', { what, why, next });
}

function isErrorCode(code: string): code is ErrorCode {
  return Object.hasOwn(errorCodes, code);
}
