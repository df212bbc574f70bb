import { randomBytes } from 'node:crypto';
import type { Copy } from '../../coordinator/protocol/backups.ts';
import { CopyKind } from '../../coordinator/protocol/backups.ts';
import { decode } from '../../coordinator/store/codec.ts';
import { decisionsPrefix } from '../../coordinator/store/keys.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { fieldOf } from '../../roles/model/application.ts';
import { backupSecret, backupSettingsOf, innerTarget } from '../../roles/model/backup.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { mountSeen } from '../../roles/model/mount.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Files, Questions } from '../../roles/model/ports.ts';
import type { SecretFields } from '../../roles/model/secret.ts';
import type { View } from '../../roles/model/view.ts';
import { parseMountPoints } from '../host/mounts.ts';
import type { Listed, Repository } from '../host/restic.ts';
import { openFields } from '../identity/secrets/open.ts';
import { secretChange } from '../identity/secrets/put.ts';
import { unlessAborted } from '../runtime/aborted.ts';
import { reasonOf } from './task-slot.ts';

export interface RepositoryParts {
  readonly files: Files;
  readonly questions: Questions;
  readonly source: Pick<DecisionSource, 'known' | 'store'>;
}

/** Where the backups are, and their password. Throws `files-unreachable` while the common files do not answer. */
export async function repositoryOf(parts: RepositoryParts, view: View): Promise<Repository> {
  const { target } = backupSettingsOf(view);
  if (target === null) await requireCommonFiles(parts.questions);
  else if (target.startsWith('/')) await requireMounted(parts.files, target);
  const { password, ...credentials } = await secretOf(parts);
  const environment = Object.entries(credentials).map(
    ([field, value]) => [variableOf(field), value] as const,
  );
  return { target: target ?? innerTarget, password, environment: Object.fromEntries(environment) };
}

/** Throws `files-unreachable` without the mount of the common files. The folder below it is empty, and on this machine's disk. */
export async function requireCommonFiles(questions: Questions): Promise<void> {
  const { state } = mountSeen(await questions.ask({ kind: 'mount', path: paths.shared }));
  if (state === 'answers') return;
  throw new MusterError('files-unreachable', {
    what: 'the backups cannot be made or used now',
    why: 'they need the common files, which are not available on this node',
    next: 'muster status',
  });
}

/**
 * Throws `files-unreachable` if a folder is on the system disk. Usually its file system is not mounted now. Backups would
 * then be made on this machine, and be lost with it.
 */
export async function requireMounted(files: Pick<Files, 'read'>, folder: string): Promise<void> {
  const points = parseMountPoints((await files.read('/proc/self/mountinfo')) ?? '');
  if (points.some((point) => point !== '/' && `${folder}/`.startsWith(`${point}/`))) return;
  throw new MusterError('files-unreachable', {
    what: 'the backups cannot be used now',
    why: `no file system is mounted at ${folder}`,
    next: `findmnt ${folder}; mount it on each voter, or change the setting backup.target`,
  });
}

type SecretParts = Pick<RepositoryParts, 'files' | 'source'>;
type BackupSecret = Readonly<Record<string, string>> & { readonly password: string };

/** The password and the credentials. The password is chosen once and kept as a secret of the cluster. */
async function secretOf({ files, source }: SecretParts): Promise<BackupSecret> {
  const known = source.known();
  const fields =
    known === undefined
      ? undefined
      : await openFields(files, known, backupSecret).catch((cause: unknown) => {
          throw unreadable(cause);
        });
  return hasPassword(fields) ? fields : changeSecret({ files, source }, {});
}

/**
 * Sets credentials for the target. `RESTIC_PASSWORD` replaces a secret that this node cannot open, because the machines that
 * could are lost. Otherwise it throws `not-allowed`.
 */
export async function setCredentials(
  parts: SecretParts,
  { RESTIC_PASSWORD: password, ...set }: Readonly<Record<string, string>>,
): Promise<string> {
  const fields = Object.fromEntries(Object.entries(set).map(([name, value]) => [fieldOf(name), value]));
  await changeSecret(parts, password === undefined ? fields : { ...fields, password });
  return 'the credentials were stored';
}

async function changeSecret({ files, source }: SecretParts, change: SecretFields): Promise<BackupSecret> {
  const store = source.store();
  if (store === undefined) throw noPassword();
  const snapshot = await store.read(decisionsPrefix);
  const found = await openFields(files, decode(snapshot), backupSecret).catch((cause: unknown) => {
    if (hasPassword(change)) return undefined;
    throw unreadable(cause);
  });
  if (hasPassword(found) && hasPassword(change)) throw passwordStays();
  const wanted = { password: randomBytes(24).toString('base64url'), ...found, ...change };
  if (hasPassword(found) && Object.keys(change).length === 0) return found;
  const { committed } = await store.transact(secretChange(snapshot, backupSecret, wanted));
  // Another task of this node, or another node, may have changed it at the same moment.
  return committed ? wanted : changeSecret({ files, source }, change);
}

function hasPassword(fields: SecretFields | undefined): fields is BackupSecret {
  return fields?.['password'] !== undefined;
}

/** The reverse of `fieldOf`. */
function variableOf(field: string): string {
  return field.toUpperCase().replaceAll('-', '_');
}

function unreadable(cause: unknown): MusterError {
  return new MusterError('secret-missing', {
    what: 'the backups cannot be used now',
    why: 'only other machines know their password',
    next: 'wait a minute; if these machines are lost: muster docs operations, section "Most voters are lost"',
    cause,
  });
}

function passwordStays(): MusterError {
  return new MusterError('not-allowed', {
    what: 'the password of the backups was not changed',
    why: 'the cluster knows the present one, and existing backups need it',
    next: 'muster backup key',
  });
}

function noPassword(): MusterError {
  return new MusterError('secret-missing', {
    what: 'the backups cannot be used now',
    why: 'this node does not know their password yet',
    next: 'muster status, in a few seconds',
  });
}

/** A distant server needs some seconds to list the copies. */
export const longestListingMs = 40_000;

/** Why the copies cannot be listed now. Undefined if the listing succeeds in time. */
export async function troubleOf(listing: Promise<void>): Promise<string | undefined> {
  const late = AbortSignal.timeout(longestListingMs);
  const trouble = await unlessAborted(
    late,
    listing.then(() => undefined, reasonOf),
  );
  return late.aborted ? `the target did not answer within ${String(longestListingMs / 1_000)} s` : trouble;
}

/** The copies that muster made, from restic's list. */
export function copiesIn(listed: readonly Listed[]): readonly Copy[] {
  return listed.flatMap(({ id, time, hostname, tags }) => {
    const kind = tags.map((tag) => CopyKind.safeParse(tag).data).find((one) => one !== undefined);
    const word = (name: string): string | undefined =>
      tags.find((tag) => tag.startsWith(`${name}=`))?.slice(name.length + 1);
    const [since, end] = [word('since'), word('end')];
    if (kind === undefined) return [];
    return [
      {
        id,
        kind,
        at: new Date(time).toISOString(),
        node: hostname,
        ...(since === undefined ? {} : { since }),
        ...(end === undefined ? {} : { end }),
      },
    ];
  });
}
