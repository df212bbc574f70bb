import type { RestoreClusterOptions } from '../../coordinator/cli/context.ts';
import { newest, restoreSources } from '../../coordinator/decide/backups.ts';
import type { Copy } from '../../coordinator/protocol/backups.ts';
import { decode } from '../../coordinator/store/codec.ts';
import { forNewMachine } from '../../coordinator/store/seed.ts';
import { loadSnapshot, saveSnapshot } from '../../coordinator/store/snapshot-file.ts';
import { mariadb } from '../../roles/db/service.ts';
import { CredentialName, innerTarget } from '../../roles/model/backup.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { paths } from '../../roles/model/paths.ts';
import { memberFolder } from '../../roles/node/service.ts';
import { clusterState } from '../backup/copy.ts';
import { copiesIn } from '../backup/repository.ts';
import { restoreDatabases } from '../backup/restore.ts';
import { extractFiles, listCopies, type Repository } from '../host/restic.ts';
import { adoptRestored } from '../host/restored-server.ts';
import { readAuthorityKey } from '../identity/authority.ts';
import { firstAdmission } from '../identity/first-admission.ts';
import { type NodeConfig, requireNodeConfig, writeNodeConfig } from '../identity/node-files.ts';
import { newestEvent } from './agent-answers.ts';
import { awaitServing } from './await-serving.ts';
import { machineParts } from './machine.ts';
import type { LocalParts } from './parts.ts';
import { ensurePki } from './pki.ts';
import { firstDecisions, firstPlace } from './seed.ts';
import { openState, stopEtcd } from './setting-up.ts';

export interface RestoreParts extends RestoreClusterOptions {
  /** The caller's environment, with `RESTIC_PASSWORD` and the credentials for the target. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** It exists while this machine has parts of both clusters. Then the command can only be run again. */
const mark = `${paths.state}/restoring`;

/**
 * Makes this machine the first node of a cluster whose machines are all lost, from its backups. The machine must be a
 * cluster of its own without applications and databases. After an interruption the command can be run again. Throws
 * `not-root`, `not-allowed`, `answer-needed`, `not-found` or `command-failed`.
 */
export async function runRestore(
  options: RestoreParts,
  parts: LocalParts = machineParts(false),
): Promise<void> {
  const { files, talk, clock } = parts;
  if (!parts.isRoot) throw notRoot();
  const own = await requireNodeConfig(files);
  await requireEmpty(parts);
  const repository = await repositoryOf(options, parts);
  const { signal } = new AbortController();
  const copies = copiesIn(await listCopies(repository, signal));
  const [log, uploads] = [requireCopy(copies, 'log'), requireCopy(copies, 'files')];
  // The newest log may continue no copy of the data, if a new replica had just taken over the backups.
  const [source] = restoreSources(copies, clock.now());
  await requireConsent(options, parts, source?.log ?? source?.databases ?? log);
  talk.say('Restoring the databases…');
  const reached = await restoreDatabases(repository, copies, clock.now(), signal);
  talk.say(`The databases are those of ${reached.toISOString()}. Restoring the files…`);
  if (repository.target !== innerTarget) await files.remove(innerTarget);
  await extractFiles(
    repository,
    { copy: uploads.id, patterns: [paths.shared, paths.applications], to: '/' },
    signal,
  );
  await files.write(mark, '', { mode: 0o600 });
  await parts.agent.stop();
  await stopEtcd(parts.services);
  await parts.services.stop(mariadb);
  for (const path of [paths.pki, paths.peers, memberFolder]) await files.remove(path);
  await extractFiles(repository, { copy: log.id, patterns: clusterState, to: '/' }, signal);
  const config = await becomeFirstNode(parts, own);
  await adoptRestored(config.clusterId, signal);
  await files.remove(mark);
  await start(parts);
  talk.say('The cluster is restored on this machine. To add the others: muster token create');
}

function requireCopy(copies: readonly Copy[], wanted: Copy['kind']): Copy {
  const found = newest(copies, wanted);
  if (found !== undefined) return found;
  throw new MusterError('not-found', {
    what: 'there is no complete backup at this target',
    why: `it has no copy of the kind '${wanted}'`,
    next: 'check the target, then run the same command again',
  });
}

/** Changes the restored identity and decisions, so that they fit a cluster with only this machine. */
async function becomeFirstNode(parts: LocalParts, own: NodeConfig): Promise<NodeConfig> {
  const { files, clock } = parts;
  const [former, snapshot] = [await requireNodeConfig(files), await loadSnapshot(files, paths.decisions)];
  if (snapshot === undefined) throw new Error(`${paths.decisions} is missing in the backup`);
  const config = { ...former, name: own.name, address: own.address };
  await writeNodeConfig(files, config);
  const set = decode(snapshot);
  const key = await readAuthorityKey({ files, known: () => set });
  if (key !== undefined) await files.write(paths.authorityKey, key, { mode: 0o600 });
  // The former certificate has the name and the address of another machine.
  await files.remove(paths.certificate);
  await ensurePki({ files, clock }, config, '');
  const generation = (set.cluster?.generation ?? 0) + 1;
  const admission = await firstAdmission({ files, clock }, config, { ...firstPlace, generation });
  const first = firstDecisions(config, {}, admission);
  await saveSnapshot(files, paths.decisions, forNewMachine(snapshot, first, config.nodeId));
  return config;
}

async function start(parts: LocalParts): Promise<void> {
  const after = await newestEvent(parts.files);
  await parts.agent.prepare(await openState(parts));
  await parts.agent.start();
  await awaitServing(parts, undefined, after);
}

/** Throws `not-allowed` if this machine has something that would be lost. */
async function requireEmpty({ files }: LocalParts): Promise<void> {
  if ((await files.inspect(mark)) !== undefined) return;
  const snapshot = await loadSnapshot(files, paths.decisions);
  const { nodes = [], applications = [], databases = [] } = snapshot === undefined ? {} : decode(snapshot);
  const has = [
    ...(nodes.length > 1 ? ['other nodes'] : []),
    ...(applications.length > 0 ? ['applications'] : []),
    ...(databases.length > 0 ? ['databases'] : []),
  ];
  if (has.length === 0) return;
  throw new MusterError('not-allowed', {
    what: 'nothing was restored: this machine belongs to a cluster that is in use',
    why: `the cluster has ${has.join(' and ')}, which would be lost`,
    next: 'run the command on a new machine, after ./install.sh',
  });
}

async function repositoryOf(
  { target, environment }: RestoreParts,
  { talk }: LocalParts,
): Promise<Repository> {
  const password = environment['RESTIC_PASSWORD'] ?? (await talk.question('Password of the backups: '));
  if (password === undefined) {
    throw new MusterError('answer-needed', {
      what: 'the password of the backups is missing',
      why: 'there is no terminal to ask for it',
      next: 'set the variable RESTIC_PASSWORD, then run the same command again',
    });
  }
  const found = Object.entries(environment).filter(([name]) => CredentialName.safeParse(name).success);
  return { target, password, environment: Object.fromEntries(found) as Record<string, string> };
}

async function requireConsent({ yes }: RestoreParts, { talk }: LocalParts, { at }: Copy): Promise<void> {
  talk.say(`The last backup is from ${at}. This machine becomes the first node of that cluster.`);
  talk.say('If a machine of that cluster still works, do not continue: there would be two clusters.');
  if (yes || (await talk.question('If all its machines are lost, type yes: ')) === 'yes') return;
  throw new MusterError('answer-needed', {
    what: 'nothing was restored',
    why: 'the command was not confirmed',
    next: 'the same command with --yes',
  });
}

function notRoot(): MusterError {
  return new MusterError('not-root', {
    what: 'only root can run muster restore',
    why: 'it replaces the data of this machine',
    next: 'sudo muster restore TARGET',
  });
}
