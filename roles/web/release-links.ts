import type { Application, Release, ReleaseId } from '../model/application.ts';
import { releasePath } from '../model/application-paths.ts';
import type { Answer, Observed, Question } from '../model/observed.ts';
import { writablePaths } from './writable-paths.ts';

/** The paths to writable folders, by release. A release without PHP or without writable folders has no entry. */
export type WritablePaths = Readonly<Record<ReleaseId, readonly string[]>>;

/** Reading 100,000 folders takes some seconds on a disk that has just started. They are read once. */
const readTimeoutMs = 30_000;

/** Thousands of links take too long for each cycle. A release never changes, so the agent keeps its answer. */
const known = new WeakMap<Answer, readonly string[]>();

/** Questions for the links of each of these releases that runs PHP and writes files. */
export function linkQuestions(application: Application, releases: readonly Release[]): [string, Question][] {
  return releases
    .filter(writes)
    .map(({ id }) => [
      nameOf(application, id),
      { kind: 'links', path: releasePath(application.name, id), timeoutMs: readTimeoutMs },
    ]);
}

/** The paths to writable folders of these releases. Undefined while the links of one release are not known. */
export function writableSeen(
  observed: Observed,
  application: Application,
  releases: readonly Release[],
): WritablePaths | undefined {
  const seen: Record<ReleaseId, readonly string[]> = {};
  for (const { id, manifest } of releases.filter(writes)) {
    const answer = observed.answers[nameOf(application, id)];
    if (answer?.ok !== true) return undefined;
    // A deploy refuses a release with too many paths. If there is one anyway, no PHP runs in it.
    const paths = known.get(answer) ??
      writablePaths({ root: manifest.public, writable: manifest.writable, links: linksIn(answer.text) }) ?? [
        manifest.public,
      ];
    known.set(answer, paths);
    seen[id] = paths;
  }
  return seen;
}

function writes({ kind, manifest }: Release): boolean {
  return kind === 'php' && manifest.writable.length > 0;
}

function nameOf({ name }: Application, id: ReleaseId): string {
  return `links.${name}.${id}`;
}

/** Reads the answer: path and target in turn, each followed by a NUL. */
function linksIn(text: string): ReadonlyMap<string, string> {
  return new Map(
    [...text.matchAll(/([^\0]*)\0([^\0]*)\0/g)].map(([, path = '', target = '']) => [path, target]),
  );
}
