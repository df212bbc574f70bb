import {
  type Application,
  type ApplicationName,
  type Release,
  type ReleaseId,
  releaseOf,
  releasesInUse,
} from '../model/application.ts';
import type { ApplicationOnNode } from '../model/application-facts.ts';
import { applicationPaths } from '../model/application-paths.ts';
import { resultOf } from '../model/application-state.ts';
import { type Account, accountAt, stageIn } from '../model/application-user.ts';
import { type DebianRelease, ownDebian } from '../model/debian-releases.ts';
import type { Observed } from '../model/observed.ts';
import { visitedDomains } from '../model/preview.ts';
import { redisMemory, redisUnit } from '../model/redis.ts';
import { runnableOn } from '../model/requirements.ts';
import { applicationFor, chosenDomains, hasChosen, logsVisits } from '../model/rollout.ts';
import { settingsRolloutOf } from '../model/settings-rollout.ts';
import type { View } from '../model/view.ts';
import { type WritablePaths, writableSeen } from './release-links.ts';

/** One application on this node. */
export interface Site {
  readonly application: Application;
  /** The user that runs the application on this node. */
  readonly account: Account;
  /**
   * The release that visitors get from this node. Absent if nothing is deployed, or if the release is not on this node.
   */
  readonly current?: Release;
  /** The release before the current one. Only its static files are served. */
  readonly former?: Release;
  /** The release that is being deployed, for its static files and its health check. */
  readonly next?: Release;
  /** True during a rollout: the requests are logged for the comparison of the releases. */
  readonly isCompared?: true;
  /** The domain that the visitors use, if balancers ask for them with another one: for a preview, or for chosen visitors. */
  readonly visitedAs?: string;
  /** The same application for its other visitors, while some are chosen to get a new release. */
  readonly others?: Site;
  /**
   * For each of these releases, the paths from its public folder to where the application writes (writable-paths.ts).
   */
  readonly writable: WritablePaths;
}

/** The applications as this node has to serve them, without the releases that it cannot run. */
export function applicationsOf(view: View): readonly Application[] {
  return (view.applications ?? []).map((application) =>
    runnableOn(ownDebian(view), applicationFor(view, view.self, application)),
  );
}

/** Debian's packages for a release: PHP extensions, other languages, and Redis. Any web node may have to run the Redis. */
function extensionPackages({ php, redis }: DebianRelease, release: Release): readonly string[] {
  const { manifest } = release;
  const names = [...manifest.php.extensions.map((name) => `php${php}-${name}`), ...(manifest.packages ?? [])];
  return redisMemory(release) === undefined ? names : [...names, redis];
}

/** The packages for all releases that may be served soon. */
export function allExtensionPackages(view: View): readonly string[] {
  return extensionPackagesFor(ownDebian(view), applicationsOf(view));
}

/** The packages for the releases of these applications that may be served soon. */
export function extensionPackagesFor(
  debian: DebianRelease,
  applications: readonly Application[],
): readonly string[] {
  const releases = applications.flatMap(releasesInUse);
  return [...new Set(releases.flatMap((release) => extensionPackages(debian, release)))].sort();
}

/** The releases of an application that are complete on this node. Undefined while that is not known. */
export function unpackedOf(observed: Observed, { name }: Application): readonly ReleaseId[] | undefined {
  const answer = observed.answers[`releases.${name}`];
  return answer?.ok === true ? answer.text.split('\n').filter((id) => /^r\d+$/.test(id)) : undefined;
}

/**
 * The releases that this node serves, by application. A release is served only if it is complete on this node and its
 * extensions are installed. Undefined while it is not known which releases this node has: then nothing is changed.
 */
export function sitesOf(view: View, observed: Observed): readonly Site[] | undefined {
  const debian = ownDebian(view);
  const sites: Site[] = [];
  const compared = new Set(
    (view.applications ?? [])
      .filter((one) => settingsRolloutOf(view) !== undefined || logsVisits(view, view.self, one))
      .map(({ name }) => name),
  );
  for (const application of applicationsOf(view)) {
    const unpacked = unpackedOf(observed, application);
    if (unpacked === undefined) return undefined;
    const isHere = (release: Release): boolean =>
      unpacked.includes(release.id) && hasPackages(observed, debian, release);
    const here = releasesInUse(application).filter(isHere);
    const writable = writableSeen(observed, application, here);
    if (writable === undefined) return undefined;
    const [visitedAs] = visitedDomains(view, application.name) ?? [];
    const site: Site = {
      ...siteOf(application, here, writable),
      account: accountOf(observed, application.name),
      ...(compared.has(application.name) ? { isCompared: true } : {}),
      ...(visitedAs === undefined ? {} : { visitedAs }),
    };
    sites.push(withChosen(view, site, here));
  }
  return sites;
}

/**
 * A site has two virtual hosts while some visitors are chosen to get a new release. Only the first node has this release.
 * The others get these visitors if that node is down.
 */
function withChosen(view: View, site: Site, here: readonly Release[]): Site {
  const { application, account, writable } = site;
  const whole = view.applications?.find(({ name }) => name === application.name);
  const [visitedAs] = whole?.domains ?? [];
  if (whole === undefined || visitedAs === undefined || !hasChosen(view, whole)) return site;
  if (application.domains !== whole.domains) {
    const current = here.find(({ id }) => id === whole.current);
    const others = { application: whole, account, writable, ...(current === undefined ? {} : { current }) };
    return { ...site, visitedAs, others };
  }
  const { next: _next, isCompared: _isCompared, ...same } = site;
  const chosen = { ...application, domains: chosenDomains(whole) };
  return { ...site, others: { ...same, application: chosen, visitedAs } };
}

/** The user that runs an application on this node. */
export function accountOf({ texts }: Pick<Observed, 'texts'>, name: ApplicationName): Account {
  return accountAt(name, stageIn(texts[applicationPaths(name).account]));
}

function siteOf(
  application: Application,
  here: readonly Release[],
  writable: WritablePaths,
): Omit<Site, 'account'> {
  const { next } = application;
  const proving = next?.phase === 'prove' ? next.release : undefined;
  const pick = (id: ReleaseId | undefined): Release | undefined => {
    return here.find((release) => release.id === id);
  };
  const coming = pick(proving);
  const former = pick(application.former);
  // If this node cannot run the new release, it serves the former one until all balancers use other nodes.
  const switches = next?.phase === 'switch' || next?.phase === 'purge';
  const leaves = switches && releaseOf(application, application.current) === undefined;
  const current = leaves ? former : pick(application.current);
  return {
    application,
    writable,
    ...(current === undefined ? {} : { current }),
    ...(former === undefined ? {} : { former }),
    ...(coming === undefined ? {} : { next: coming }),
  };
}

function hasPackages({ packages }: Observed, debian: DebianRelease, release: Release): boolean {
  return extensionPackages(debian, release).every((name) => packages[name] !== undefined);
}

/**
 * What this node reports about an application. The release in progress counts as unpacked when its packages are installed
 * too, because that can take minutes, and its command and its health check need them.
 */
export function wordsOf(
  observed: Observed,
  debian: DebianRelease,
  application: Application,
): ApplicationOnNode {
  const { name, next } = application;
  const coming = releaseOf(application, next?.release);
  const waits = coming !== undefined && !hasPackages(observed, debian, coming) ? coming.id : undefined;
  const serves = observed.answers[`serves.${name}`];
  const result = resultOf(observed.texts[applicationPaths(name).state]);
  const known = new Set(application.releases.map(({ id }) => id));
  const id = serves?.ok === true && serves.status === 200 ? serves.text.trim() : undefined;
  return {
    has: (unpackedOf(observed, application) ?? []).filter((one) => known.has(one) && one !== waits),
    ...(id !== undefined && known.has(id) ? { serves: id } : {}),
    ...(observed.services[redisUnit(name)]?.active === 'active' ? { redis: true } : {}),
    ...(result === undefined ? {} : { result }),
  };
}
