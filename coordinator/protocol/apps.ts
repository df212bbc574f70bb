import * as z from 'zod';
import {
  ApplicationName,
  Domain,
  Phase,
  ReleaseFacts,
  ReleaseId,
  VariableName,
  VariableValue,
} from '../../roles/model/application.ts';
import { longestPauseSeconds } from '../../roles/model/closure.ts';
import { NodeId } from '../../roles/model/node.ts';
import { longestPreviewSeconds } from '../../roles/model/preview.ts';
import { longestCanarySeconds, Rollout } from '../../roles/model/rollout.ts';
import { schemaVersion } from './cluster.ts';

/** One release, as shown to the operator. */
const ReleaseRow = z.strictObject({
  id: ReleaseId,
  at: z.iso.datetime(),
  sha256: z.string(),
  bytes: z.number(),
  kind: z.enum(['static', 'php']),
  state: z.enum(['current', 'former', 'next', 'kept']),
});

/** The rollout of the release in progress. `nodes`: the names of the nodes that already got it. */
const RolloutRow = z.strictObject({
  nodes: z.array(z.string()),
  canarySeconds: z.int(),
  /** The share of the visitors, in percent, who get the release from the first node. Absent: no limit. */
  visitors: z.int().optional(),
  /** Since when the first node serves the release. Absent until it does. */
  servedSince: z.iso.datetime().optional(),
  paused: z.boolean(),
});

/** How a node has answered visitors since the begin of a rollout. */
const VisitsRow = z.strictObject({ requests: z.int(), failed: z.int(), medianMs: z.int() });

/** One application and its state on the web nodes. */
export const ApplicationRow = z.strictObject({
  name: ApplicationName,
  domains: z.array(Domain),
  /** Of a preview: what it is a preview of, and where to open it. */
  preview: z.strictObject({ of: ApplicationName, until: z.iso.datetime(), link: z.string() }).optional(),
  current: ReleaseId.optional(),
  releases: z.array(ReleaseRow),
  /** The release in progress, and the nodes it waits for. */
  next: z
    .strictObject({
      release: ReleaseId,
      phase: Phase,
      back: z.boolean(),
      waitsFor: z.array(z.string()),
      rollout: RolloutRow.optional(),
    })
    .optional(),
  failed: z.strictObject({ release: ReleaseId, why: z.string(), at: z.iso.datetime() }).optional(),
  /**
   * `until`: when the present or the last pause ends by itself. `waitsFor`: the balancers that do not know the state yet.
   * Absent while visitors reach the application through all balancers.
   */
  closure: z
    .strictObject({
      state: z.enum(['open', 'paused', 'stopped']),
      until: z.iso.datetime().optional(),
      waitsFor: z.array(z.string()),
    })
    .optional(),
  variables: z.array(z.string()),
  /** The name of the node that runs cron commands and workers. */
  runner: z.string().optional(),
  /** The name of the node that runs its Redis. */
  redis: z.string().optional(),
  /** What its release needs, for people: `PHP >=8.3`. */
  requires: z.string().optional(),
  /** `unmet`: what the node has instead of what the release needs. Then the node does not run the application. */
  nodes: z.array(
    z.strictObject({
      name: z.string(),
      serves: ReleaseId.optional(),
      unmet: z.string().optional(),
      visits: VisitsRow.optional(),
    }),
  ),
});
export type ApplicationRow = z.infer<typeof ApplicationRow>;

/** `GET /v1/apps` */
export const ApplicationsReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  applications: z.array(ApplicationRow),
});
export type ApplicationsReport = z.infer<typeof ApplicationsReport>;

/** `GET /v1/apps/<name>` */
export const ApplicationReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  application: ApplicationRow,
});
export type ApplicationReport = z.infer<typeof ApplicationReport>;

/** The body of `POST /v1/apps`. It is answered with a ChangeReport, like `DELETE /v1/apps/<name>`. */
export const ApplicationCreation = z.strictObject({
  name: ApplicationName,
  domains: z.array(Domain).min(1).max(20),
  /** Whether to obtain a certificate for the domains. */
  https: z.boolean().exactOptional(),
});
export type ApplicationCreation = z.infer<typeof ApplicationCreation>;

/**
 * The answer of `POST /v1/apps/<name>/archives?sha256=…`, only over the local socket. The body of the request is the
 * archive. The archive is checked and stored. No release is started yet.
 */
export const ArchiveReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  facts: ReleaseFacts,
  files: z.int(),
  /** What the application is, for people: `Laravel`. */
  application: z.string(),
  /** The values that muster.app.yml does not have, each as a line of it. */
  assumed: z.array(z.string()),
  /** The folder of the archive that is deployed, if the archive has nothing else. */
  top: z.string().optional(),
  /** Files of the archive whose place is where the application writes. */
  leftOut: z.array(z.string()),
  /** What does not stop the deploy, but the operator should know. */
  warnings: z.array(z.string()),
  from: NodeId,
});
export type ArchiveReport = z.infer<typeof ArchiveReport>;

/**
 * The body of `POST /v1/apps/<name>/releases`: starts the deploy of a release. `canarySeconds`: how long one node serves it
 * before the others do. 0: all nodes get it at once. `Rollout` describes the other fields.
 */
export const ReleaseOrder = z.strictObject({
  facts: ReleaseFacts,
  from: NodeId,
  canarySeconds: z.int().min(0).max(longestCanarySeconds).exactOptional(),
  ...Rollout.pick({ visitors: true, batch: true, deadlineSeconds: true }).shape,
});
export type ReleaseOrder = z.infer<typeof ReleaseOrder>;

/**
 * The body of `POST /v1/apps/<name>/previews`: creates the application for a preview, with an empty database.
 * `databaseBytes`: the size of the database that will be copied.
 */
export const PreviewOrder = z.strictObject({
  seconds: z.int().min(1).max(longestPreviewSeconds),
  databaseBytes: z.number().nonnegative(),
});
export type PreviewOrder = z.infer<typeof PreviewOrder>;

/** The answer: the name of the new application. */
export const PreviewReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  name: ApplicationName,
  sentence: z.string(),
});
export type PreviewReport = z.infer<typeof PreviewReport>;

/** The body of `POST /v1/apps/<name>/rollback`. The default is the previous release. */
export const RollbackOrder = z.strictObject({ release: ReleaseId.optional() });
export type RollbackOrder = z.infer<typeof RollbackOrder>;

/** The body of `POST /v1/apps/<name>/rollout`. It is answered with a ChangeReport. */
export const RolloutOrder = z.strictObject({ action: z.enum(['pause', 'resume', 'abort']) });
export type RolloutOrder = z.infer<typeof RolloutOrder>;

/**
 * The body of `PUT /v1/apps/<name>/closure`: whether visitors reach the application. It is answered with a ChangeReport.
 * `seconds`: the longest time for `pause`.
 */
export const ClosureOrder = z.discriminatedUnion('action', [
  z.strictObject({ action: z.literal('pause'), seconds: z.int().min(1).max(longestPauseSeconds) }),
  z.strictObject({ action: z.enum(['resume', 'stop', 'start']) }),
]);
export type ClosureOrder = z.infer<typeof ClosureOrder>;

/** The answer of a deploy and of a rollback. The release continues by itself, and `GET /v1/apps/<name>` shows its progress. */
export const ReleaseReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  release: ReleaseId,
  sentence: z.string(),
});
export type ReleaseReport = z.infer<typeof ReleaseReport>;

/** `GET /v1/apps/<name>/releases/<release>/errors`: the last errors that a release has written to logs. */
export const ErrorsReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  errors: z.array(z.string()),
});
export type ErrorsReport = z.infer<typeof ErrorsReport>;

/** `GET /v1/apps/<name>/command`, only over the local socket: how this node runs a command of an application. */
export const CommandPlace = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  /** The folder of the active release. */
  folder: z.string(),
  /** The user and the group of the application, by name and by number. */
  user: z.string(),
  group: z.string(),
  uid: z.int(),
  gid: z.int(),
  /** Whether systemd runs on this machine. Then the command is separated from other processes. */
  systemd: z.boolean(),
  /** The whole environment, with secrets. */
  environment: z.record(z.string(), z.string()),
});
export type CommandPlace = z.infer<typeof CommandPlace>;

/** The body of `PUT /v1/apps/<name>/domains`. It is answered with a ChangeReport. */
export const DomainChange = z.strictObject({
  add: z.array(Domain).max(20),
  remove: z.array(Domain).max(20),
  /** Whether to obtain a certificate for the added domains. */
  https: z.boolean(),
});
export type DomainChange = z.infer<typeof DomainChange>;

/** The body of `PUT /v1/apps/<name>/environment`. It is answered with a ChangeReport. */
export const EnvironmentChange = z.strictObject({
  set: z.record(VariableName, VariableValue),
  unset: z.array(VariableName),
});
export type EnvironmentChange = z.infer<typeof EnvironmentChange>;

/** `GET /v1/apps/<name>/environment`, only over the local socket, because the values are secrets. */
export const EnvironmentReport = z.strictObject({
  schemaVersion: z.literal(schemaVersion),
  values: z.record(VariableName, z.string()),
});
export type EnvironmentReport = z.infer<typeof EnvironmentReport>;
