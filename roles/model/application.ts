import * as z from 'zod';
import { DatabaseName } from './app-database.ts';
import { ApplicationManifest, StoredManifest } from './application-manifest.ts';
import { Htaccess } from './htaccess.ts';
import { NodeId } from './identifiers.ts';
import { noncharacter, poolVariable } from './plain-text.ts';
import { quotable } from './secret.ts';

/** The name of an application, used for people, files and secrets. It is short enough for `facts.details`. */
export const ApplicationName = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,18}[a-z0-9]$/, {
    error: 'an application name is 2-20 characters of a-z, 0-9 and -',
    abort: true,
  })
  .refine((name) => DatabaseName.safeParse(name).success, {
    error:
      'this name is reserved: the application needs a database with its name, and MariaDB or muster already uses that name',
  });
export type ApplicationName = z.infer<typeof ApplicationName>;

/** A host name that visitors use. */
export const Domain = z
  .string()
  .max(253)
  .regex(
    /^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/,
    'a domain is a host name like shop.example',
  )
  .refine((name) => !name.endsWith('.muster'), {
    error: 'names that end with .muster are reserved for the cluster',
  });
export type Domain = z.infer<typeof Domain>;

/** The id of a release: `r` and a number. The numbers count up and are never reused. */
export const ReleaseId = z.string().regex(/^r[1-9]\d{0,6}$/, 'a release id is r and a number');
export type ReleaseId = z.infer<typeof ReleaseId>;

export const Sha256 = z.string().regex(/^[0-9a-f]{64}$/, 'a checksum is 64 hexadecimal digits');

/** The properties of an archive, known after it was inspected. */
export const ReleaseFacts = z.strictObject({
  sha256: Sha256,
  /** The size of the archive. */
  bytes: z.int().positive(),
  /** `php` if any file in the archive is PHP. */
  kind: z.enum(['static', 'php']),
  /** `public` is never `auto` here. */
  manifest: ApplicationManifest,
  /** Absent without such files, and while a node has a version of muster that does not know them (`htaccessMark`). */
  htaccess: z.array(Htaccess).exactOptional(),
});
export type ReleaseFacts = z.infer<typeof ReleaseFacts>;

/** One release. Its content never changes. */
export const Release = z.strictObject({
  id: ReleaseId,
  at: z.iso.datetime(),
  /** The node that received the archive from the operator. */
  from: NodeId,
  ...ReleaseFacts.shape,
  manifest: StoredManifest,
});
export type Release = z.infer<typeof Release>;

/**
 * The phase of a deployment. `spread`: every web node unpacks the release. `command`: one node runs its
 * release command. `prove`: every web node checks its health path, while the current release still serves.
 * `switch`: every web node starts to serve it. `purge`: every balancer stops using stored pages of other
 * releases.
 */
export const Phase = z.enum(['spread', 'command', 'prove', 'switch', 'purge']);
export type Phase = z.infer<typeof Phase>;

const Next = z.strictObject({
  release: ReleaseId,
  phase: Phase,
  /** When this phase began. */
  since: z.iso.datetime(),
  /** True for a rollback. The release command already ran when the release was first deployed. */
  back: z.boolean(),
  /** Increases with each attempt. Results of earlier attempts are ignored. */
  attempt: z.int().positive(),
  /** The node that runs the release command. */
  node: NodeId.exactOptional(),
  /**
   * The cache version that every balancer must know (cache.ts). It is set in `purge`, when the web nodes
   * serve the release.
   */
  purged: z.int().positive().exactOptional(),
});

/** A variable of an application's environment. */
export const VariableName = z
  .string()
  .regex(
    /^[A-Z][A-Z0-9_]{0,62}$/,
    'a variable name is up to 63 characters of A-Z, 0-9 and _, and begins with a letter',
  )
  .refine((name) => !/^(PATH|HOME|USER|SHELL|LD_.*|HTTP_PROXY|PHP_(ADMIN_)?VALUE)$/.test(name), {
    error: 'this variable is reserved for the system',
  });

/**
 * The value of a variable. It is written between single quotes in the configuration of PHP-FPM and of
 * systemd. PHP-FPM refuses its whole configuration if a value is empty. It reads `$NAME` as a variable of its
 * own environment, even in quotes.
 */
export const VariableValue = z
  .string()
  .min(1, 'a value must not be empty; to remove a variable: muster app env unset')
  .max(8_000)
  .refine((value) => !value.startsWith('$'), {
    error:
      'a value must not begin with $, because PHP would read another variable; encode it, for example with base64',
  })
  .refine((value) => !value.includes(poolVariable), {
    error:
      'a value must not contain $pool, because PHP-FPM would replace it; encode it, for example with base64',
  })
  .refine((value) => !noncharacter.test(value), {
    error: 'a value must not contain a Unicode noncharacter; encode it, for example with base64',
  })
  .regex(
    quotable,
    'a value must not contain a line break or a single quote; encode it, for example with base64',
  );

export const mostDomains = 20;

/** A decision under `apps/<name>`: one application. */
export const Application = z.strictObject({
  name: ApplicationName,
  domains: z.array(Domain).min(1).max(mostDomains),
  /** Oldest first: the releases that are available for a rollback, and the one in progress. */
  releases: z.array(Release),
  /**
   * `counted`: the number of all releases ever made. `attempts`: the number of all deployments and rollbacks.
   */
  counted: z.int().nonnegative(),
  attempts: z.int().nonnegative(),
  current: ReleaseId.exactOptional(),
  /** The previous release. Its static files remain available. */
  former: ReleaseId.exactOptional(),
  next: Next.exactOptional(),
  /** The last failed attempt. Absent after a later attempt reached the phase `switch`. */
  failed: z.strictObject({ release: ReleaseId, why: z.string(), at: z.iso.datetime() }).exactOptional(),
  /** The node that runs the commands which run once per cluster. */
  runner: NodeId.exactOptional(),
  /**
   * The names of the application's variables. The values are in the secret `app-<name>`. The version
   * increases with every change of a variable.
   */
  environment: z.strictObject({ names: z.array(VariableName), version: z.int().nonnegative() }),
});
export type Application = z.infer<typeof Application>;

/** The number of releases that are kept for a rollback. */
export const keptReleases = 5;

/** Returns the release of an application with this id. */
export function releaseOf(application: Application, id: ReleaseId | undefined): Release | undefined {
  return application.releases.find((release) => release.id === id);
}

/** The releases whose pages or static files are served, and the one being deployed. */
export function releasesInUse(application: Application): readonly Release[] {
  const ids = new Set([application.current, application.former, application.next?.release]);
  return application.releases.filter(({ id }) => ids.has(id));
}

/** The name of the secret with the values of an application's variables. */
export function environmentSecret(name: ApplicationName): string {
  return `app-${name}`;
}

/** The name of a variable's field in the secret. Field names have only lower-case letters. */
export function fieldOf(variable: string): string {
  return variable.toLowerCase().replaceAll('_', '-');
}
