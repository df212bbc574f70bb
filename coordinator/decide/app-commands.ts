import {
  type Application,
  mostDomains,
  type ReleaseFacts,
  releaseOf,
} from '../../roles/model/application.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import type { Rollout } from '../../roles/model/rollout.ts';
import { carriersOf, type View } from '../../roles/model/view.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import { requireAbleNode, requireKnownKeys } from './app-nodes.ts';
import type { Change } from './change.ts';
import { deployKeysOf } from './deploy-keys.ts';
import { type Canary, newRollout } from './rollout.ts';

/** Returns the application with this name. Throws `not-found`. */
export function applicationNamed(applications: readonly Application[], name: string): Application {
  const found = applications.find((one) => one.name === name);
  if (found !== undefined) return found;
  const names = applications.map((one) => one.name).join(', ');
  throw new MusterError('not-found', {
    what: `there is no application ${name}`,
    why: names === '' ? 'no application exists yet' : `the applications are ${names}`,
    next: `muster app create ${name} --domain DOMAIN, or muster app ls`,
  });
}

function change(snapshot: Snapshot, id: string, application: Application, sentence: string): Change {
  const put = encode({ applications: [application] });
  return { id, transaction: ifUnchanged(snapshot, { put }), sentences: [sentence] };
}

/** `app create NAME --domain D`. Throws `not-allowed` if the name or a domain is taken. */
export function createApplication(snapshot: Snapshot, name: string, domains: readonly string[]): Change {
  const others = decode(snapshot).applications;
  if (others.some((one) => one.name === name)) {
    throw refused(
      `the application ${name} already exists`,
      'each name can be used only once',
      `muster app show ${name}`,
    );
  }
  refuseTaken(others, domains);
  const application: Application = {
    name,
    domains: [...new Set(domains)],
    releases: [],
    counted: 0,
    attempts: 0,
    environment: { names: [], version: 0 },
  };
  return change(
    snapshot,
    'app.created',
    application,
    `the application ${name} is created for ${domains.join(', ')}`,
  );
}

/** Throws `not-allowed` if one of these applications has one of these domains. */
function refuseTaken(applications: readonly Application[], domains: readonly string[]): void {
  for (const domain of domains) {
    const holder = applications.find((one) => one.domains.includes(domain));
    if (holder === undefined) continue;
    throw refused(
      `${domain} already belongs to the application ${holder.name}`,
      'a domain can belong to only one application',
      'muster app ls',
    );
  }
}

/**
 * `app domain add NAME D` and `app domain rm NAME D`. Throws `not-found` or `not-allowed`. An application keeps at least
 * one domain, because its health check needs one.
 */
export function changeDomains(
  snapshot: Snapshot,
  name: string,
  { add, remove }: { readonly add: readonly string[]; readonly remove: readonly string[] },
): Change {
  const { applications } = decode(snapshot);
  const application = applicationNamed(applications, name);
  const missing = remove.find((domain) => !application.domains.includes(domain));
  if (missing !== undefined) {
    throw new MusterError('not-found', {
      what: `${name} has no domain ${missing}`,
      why: `its domains are ${application.domains.join(', ')}`,
      next: `muster app show ${name}`,
    });
  }
  refuseTaken(
    applications.filter((one) => one !== application),
    add,
  );
  const domains = [...new Set([...application.domains, ...add])].filter((domain) => !remove.includes(domain));
  if (domains.length === 0 || domains.length > mostDomains) {
    throw refused(
      `${name} would have ${String(domains.length)} domains`,
      `an application has 1 to ${String(mostDomains)} domains`,
      `muster app domain add ${name} DOMAIN, or muster app rm ${name}`,
    );
  }
  const after = { ...application, domains };
  return change(
    snapshot,
    'app.domains-changed',
    after,
    `the domains of ${name} are now ${domains.join(', ')}`,
  );
}

/** `app rm NAME`. The files and the database of the application are kept. */
export function removeApplication(snapshot: Snapshot, name: string): Change {
  const known = decode(snapshot);
  applicationNamed(known.applications, name);
  // A later application may get the same name.
  const keys = deployKeysOf(known, name).map(({ id }) => keyOf('deployKeys', id));
  const closed = name in known.closures ? [keyOf('closures', name)] : [];
  return {
    id: 'app.removed',
    transaction: ifUnchanged(snapshot, {
      remove: [keyOf('applications', name), ...formerRollout(snapshot, name), ...keys, ...closed],
    }),
    sentences: [`the application ${name} is removed; its uploads and its database are kept`],
  };
}

interface Beginning extends Canary {
  readonly from: NodeId;
  readonly now: Date;
  readonly view: View;
}

/**
 * Starts the deploy of a new release. `canarySeconds`: how long one node serves it alone, by default a few seconds.
 * `visitors`: the share of the visitors, in percent, who get it in this time. Throws `not-allowed` while another release is
 * in progress, if no web node can run the release, or if the visitors cannot be limited.
 */
export function beginRelease(
  snapshot: Snapshot,
  name: string,
  facts: ReleaseFacts,
  { from, now, view, ...canary }: Beginning,
): Change & { readonly release: string } {
  const { applications, previews } = decode(snapshot);
  const application = applicationNamed(applications, name);
  refuseSecond(application);
  requireAbleNode(view, name, facts);
  requireKnownKeys(view, name, facts);
  const isPreview = previews[name] !== undefined;
  // A preview must not send the mails and invoices of the site once more.
  const workers = facts.manifest.workers?.filter(({ path }) => path !== undefined);
  const manifest = isPreview ? { ...facts.manifest, cron: [], workers } : facts.manifest;
  const counted = application.counted + 1;
  const attempt = application.attempts + 1;
  const release = `r${String(counted)}`;
  const at = now.toISOString();
  const { failed: _failed, ...rest } = application;
  const after: Application = {
    ...rest,
    counted,
    attempts: attempt,
    releases: [...application.releases, { id: release, at, from, ...facts, manifest }],
    next: { release, phase: 'spread', since: at, back: false, attempt },
  };
  const rollout = isPreview ? undefined : newRollout(view, after, canary);
  if (canary.visitors !== undefined) requireRollout(view, name, rollout);
  const put = encode({
    applications: [after],
    ...(rollout === undefined ? {} : { rollouts: { [name]: rollout } }),
  });
  const remove = rollout === undefined ? formerRollout(snapshot, name) : [];
  return {
    id: 'app.release-started',
    transaction: ifUnchanged(snapshot, { put, remove }),
    sentences: [`the deploy of ${release} of ${name} has started`],
    release,
  };
}

/** Without a rollout, all visitors would get the release at once. */
function requireRollout(view: View, name: string, rollout: Rollout | undefined): void {
  if (rollout !== undefined && carriersOf(view, 'web').length > 1) return;
  throw refused(
    `the release of ${name} cannot go to a share of the visitors`,
    'this needs an application that is no preview, a former release, two web nodes, a time above 0 for --canary, and this version of muster on all nodes',
    `muster status; or without --visitors: muster app deploy ${name} PATH`,
  );
}

/** The key of a rollout that an older leader has left behind. */
function formerRollout({ entries }: Snapshot, name: string): readonly string[] {
  const key = keyOf('rollouts', name);
  return entries[key] === undefined ? [] : [key];
}

/** `app rollback NAME [RELEASE]`. The default is the previous release. Throws `not-found` or `not-allowed`. */
export function beginRollback(
  snapshot: Snapshot,
  name: string,
  wanted: string | undefined,
  { now, view }: { readonly now: Date; readonly view: View },
): Change & { readonly release: string } {
  const application = applicationNamed(decode(snapshot).applications, name);
  refuseSecond(application);
  const release = wanted ?? application.former ?? '';
  const ids = application.releases.map(({ id }) => id);
  const found = releaseOf(application, release);
  if (found === undefined) {
    throw new MusterError('not-found', {
      what: wanted === undefined ? `${name} has no earlier release` : `${name} has no release ${wanted}`,
      why: ids.length === 0 ? 'no release was deployed yet' : `its releases: ${ids.join(', ')}`,
      next: `muster app releases ${name}`,
    });
  }
  if (wanted === undefined && ids.indexOf(release) > ids.indexOf(application.current ?? '')) {
    throw refused(
      `${name} was not rolled back`,
      `it already went back from ${release} to ${application.current ?? ''}`,
      `muster app releases ${name}; then muster app rollback ${name} RELEASE`,
    );
  }
  if (release === application.current) {
    throw refused(
      `${name} already serves ${release}`,
      'it is the current release',
      `muster app releases ${name}`,
    );
  }
  requireAbleNode(view, name, found);
  const { failed: _failed, ...rest } = application;
  const attempts = application.attempts + 1;
  const since = now.toISOString();
  const next = { release, phase: 'spread', since, back: true, attempt: attempts } as const;
  const after = { ...rest, attempts, next };
  const sentence = `the rollback of ${name} to ${release} has started`;
  return { ...change(snapshot, 'app.rollback-started', after, sentence), release };
}

/** Changes the environment variables of an application. The values are stored as a secret in the same transaction. */
export function changeVariables(snapshot: Snapshot, name: string, names: readonly string[]): Change {
  const application = applicationNamed(decode(snapshot).applications, name);
  const environment = { names: [...names].sort(), version: application.environment.version + 1 };
  return change(
    snapshot,
    'app.environment-changed',
    { ...application, environment },
    `the environment variables of ${name} are changed`,
  );
}

/** Refuses a second release at a time. A purge that is still running does not block: the next release purges again. */
function refuseSecond({ name, next }: Application): void {
  if (next === undefined || next.purged !== undefined) return;
  throw refused(
    `${name} is already switching to ${next.release}`,
    'only one release can be in progress',
    `muster app show ${name}; when ${next.release} is no longer in progress, repeat the command`,
  );
}

function refused(what: string, why: string, next: string): MusterError {
  return new MusterError('not-allowed', { what, why, next });
}
