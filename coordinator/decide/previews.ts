import { type Application, environmentSecret } from '../../roles/model/application.ts';
import { diskOf } from '../../roles/model/disk-report.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { hasMark } from '../../roles/model/facts.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { mostPreviews, type Preview, previewHost, previewMark } from '../../roles/model/preview.ts';
import { carriersOf, type View } from '../../roles/model/view.ts';
import type { PreviewOrder } from '../protocol/apps.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import { keyOf } from '../store/keys.ts';
import { applicationNamed } from './app-commands.ts';
import type { Change } from './change.ts';
import { deployKeysOf } from './deploy-keys.ts';

/** The data, the log of the primary that has all of it once more, and what a replica has received of that. */
const copies = 3;

/** Servers need some space to work. */
const keptFreeMiB = 1_024;

interface Beginning {
  readonly view: View;
  readonly now: Date;
  /** A new random token. */
  readonly token: string;
}

/**
 * Creates the application for a preview of `of`. It needs a database with its name. Throws `not-found`, or `not-allowed` if
 * there are too many previews, if the databases would not fit, or while a node does not know previews.
 */
export function createPreview(
  snapshot: Snapshot,
  of: string,
  { seconds, databaseBytes }: PreviewOrder,
  { view, now, token }: Beginning,
): Change & { readonly name: string } {
  const { applications, databases, previews } = decode(snapshot);
  applicationNamed(applications, of);
  if (previews[of] !== undefined) {
    throw refused(
      `${of} is a preview itself`,
      'only an application can have previews',
      `muster app deploy ${of} PATH, to show another release there`,
    );
  }
  refuseOldNodes(view);
  requireSpace(view, databaseBytes);
  const taken = new Set([...applications, ...databases].map(({ name }) => name));
  const name = Array.from({ length: mostPreviews }, (_, index) => `preview-${String(index + 1)}`).find(
    (one) => !taken.has(one),
  );
  if (name === undefined) {
    throw refused(
      'there are too many previews',
      `a cluster has at most ${String(mostPreviews)} of them`,
      'muster app ls; then muster app rm PREVIEW',
    );
  }
  const preview: Preview = { of, token, until: new Date(now.getTime() + seconds * 1_000).toISOString() };
  const application: Application = {
    name,
    domains: [previewHost(preview)],
    releases: [],
    counted: 0,
    attempts: 0,
    environment: { names: [], version: 0 },
  };
  const put = encode({ applications: [application], previews: { [name]: preview } });
  return {
    id: 'app.preview-created',
    transaction: ifUnchanged(snapshot, { put }, [keyOf('applications', of)]),
    sentences: [`${name} is a preview of ${of} until ${preview.until}`],
    name,
  };
}

function refuseOldNodes(view: View): void {
  const old = view.nodes.filter(({ verdict, facts }) => verdict !== 'left' && !hasMark(facts, previewMark));
  if (old.length === 0) return;
  const names = old.map(({ record }) => record.name).join(', ');
  throw refused(
    'no preview can be made now',
    `${names} did not report that it knows previews: it has an older version of muster, or does not answer`,
    'muster status; muster upgrade',
  );
}

/** Every database server gets a copy. */
function requireSpace(view: View, databaseBytes: number): void {
  const neededMiB = Math.ceil((databaseBytes * copies) / 1024 / 1024) + keptFreeMiB;
  for (const node of carriersOf(view, 'db')) {
    const disk = diskOf(node, 'db');
    if (disk === undefined || disk.freeMiB >= neededMiB) continue;
    throw refused(
      `a copy of the database does not fit on ${node.record.name}`,
      `${String(disk.freeMiB)} MiB are free at ${disk.on}, and it needs up to ${String(neededMiB)} MiB`,
      'muster app ls, to remove other previews; or use a larger disk',
    );
  }
}

/** Removes a preview with its database. The web nodes delete its files. */
export function removePreview(snapshot: Snapshot, name: string, why = 'it was removed'): Change {
  const known = decode(snapshot);
  const database = known.databases.find((one) => one.name === name);
  const put = database === undefined ? {} : encode({ databases: [{ ...database, dropped: true }] });
  const remove = [
    keyOf('previews', name),
    keyOf('applications', name),
    keyOf('rollouts', name),
    keyOf('secrets', environmentSecret(name)),
    // A preview of another application may get the same name.
    ...deployKeysOf(known, name).map(({ id }) => keyOf('deployKeys', id)),
    ...(name in known.closures ? [keyOf('closures', name)] : []),
  ];
  return {
    id: 'app.preview-ended',
    transaction: ifUnchanged(snapshot, { put, remove }),
    sentences: [`the preview ${name} ends with the copy of its data: ${why}`],
  };
}

/** Ends the previews whose time is over, and those of removed applications. */
export function endPreviews(snapshot: Snapshot, now: Date): readonly Change[] {
  const { applications, previews } = decode(snapshot);
  return Object.entries(previews).flatMap(([name, { of, until }]): Change[] => {
    if (now.getTime() >= Date.parse(until)) return [removePreview(snapshot, name, 'its time is over')];
    const isOrphan = [of, name].some((wanted) => !applications.some((one) => one.name === wanted));
    return isOrphan ? [removePreview(snapshot, name, `the application ${of} was removed`)] : [];
  });
}

function refused(what: string, why: string, next: string): MusterError {
  return new MusterError('not-allowed', { what, why, next });
}
