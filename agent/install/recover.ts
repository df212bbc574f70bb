import type { RecoverOptions } from '../../coordinator/cli/context.ts';
import { type NodeAnswer, namesAll, silentVoters } from '../../coordinator/decide/recovery.ts';
import { authoritySecret } from '../../coordinator/decide/rotate-authority.ts';
import { type DecisionSet, decode } from '../../coordinator/store/codec.ts';
import { forNewStore } from '../../coordinator/store/seed.ts';
import { loadSnapshot, saveSnapshot } from '../../coordinator/store/snapshot-file.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { NodeId, NodeRecord } from '../../roles/model/node.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Files, Snapshot } from '../../roles/model/ports.ts';
import { formerMember, memberFolder } from '../../roles/node/service.ts';
import { voterRecords } from '../../roles/node/standing.ts';
import { runOrThrow } from '../host/commands.ts';
import { openManifest } from '../host/manifest.ts';
import { readAuthorityKey } from '../identity/authority.ts';
import { requireNodeConfig } from '../identity/node-files.ts';
import { copyDoubt } from '../identity/signed-copy.ts';
import { askStatus, awaitStatus, newestEvent } from './agent-answers.ts';
import { type AskNode, askNodes } from './ask-nodes.ts';
import { machineParts } from './machine.ts';
import { type NewAuthority, newAuthority } from './new-authority.ts';
import type { LocalParts, Talk } from './parts.ts';
import { stopEtcd } from './setting-up.ts';
import { knownFrom, survey } from './survey.ts';

/** etcd starts and holds an election within seconds. A slow machine needs longer. */
const quietMs = 60_000;

/**
 * Makes this node the only voter, with a new store that the agent fills from the latest decisions that any node has.
 * Returns when decisions are possible. If no machine that is left has the key of the cluster's authority, this node makes a
 * new one. Throws `not-allowed` while the former store works or another voter is still there, and if the other nodes would
 * follow only another machine; throws `answer-needed` if the operator does not confirm that the silent machines are lost.
 */
export async function runRecover(
  options: RecoverOptions,
  parts: LocalParts = machineParts(false),
  askNode: AskNode = askNodes(parts.files),
): Promise<void> {
  const { files, talk } = parts;
  if (!parts.isRoot) throw notRoot();
  const config = await requireNodeConfig(files);
  const { nodeId } = config;
  const own = await loadSnapshot(files, paths.decisions);
  if (own === undefined) throw noCopy();
  const authority = (await files.read(paths.authority)) ?? '';
  const voters = new Set(voterRecords(decode(own)).map(({ id }) => id));
  const isTrusted = (copy: Snapshot, node: NodeId): boolean =>
    voters.has(node) || copyDoubt(copy, authority, []) === undefined;
  const { latest, from, answers } = await survey(nodeId, own, askNode, isTrusted);
  const set = decode(latest);
  if (!set.nodes.some(({ id }) => id === nodeId)) throw removed(from ?? 'this machine');
  const status = await askStatus(parts.ask);
  const ownAnswer = {
    node: nodeId,
    reachesStore: status?.decisions.writable === true,
    ...knownFrom(status),
  };
  const all = [ownAnswer, ...answers];
  const others = silentVoters(set, nodeId, all);
  const holders = await lostHolders(files, set, all);
  talk.say(
    `The latest decisions are those of ${from ?? 'this machine'} (revision ${String(latest.revision)}).`,
  );
  const lost = [...new Set([...others, ...(holders ?? [])])];
  if (others.length > 0)
    talk.say(`These machines stored the decisions too, and their stores do not answer: ${placesOf(others)}.`);
  if (holders !== undefined) talk.say(keyLost(holders));
  await requireNames(lost, options, talk);
  const made = holders === undefined ? undefined : await newAuthority(parts, config, set);
  await replaceStore(parts, latest, nodeId, made);
  talk.say('This machine stores the decisions now. Next: muster status');
  const left = set.nodes.filter((node) => node.id !== nodeId && !lost.includes(node));
  if (made !== undefined && left.length > 0) {
    talk.say('The other machines follow it only after they have the new certificate of the authority:');
    for (const { address } of left) talk.say(`  scp ${paths.authority} root@${address}:${paths.authority}`);
  }
  const primary = others.find(({ id }) => id === set.database?.primary);
  // Which node has the latest data is known only when all their servers have been asked.
  if (primary !== undefined)
    talk.say(`${primary.name} was the database primary. muster status has the command that replaces it.`);
}

/**
 * Other nodes follow a new store only if the key of the authority has signed its decisions. Returns undefined if this node
 * has the key, and otherwise the silent nodes that have it. Throws `not-allowed` if one of those nodes is still there.
 */
async function lostHolders(
  files: Files,
  set: DecisionSet,
  answers: readonly NodeAnswer[],
): Promise<readonly NodeRecord[] | undefined> {
  if ((await readAuthorityKey({ files, known: () => set }).catch(() => undefined)) !== undefined)
    return undefined;
  const sealed = set.secrets[authoritySecret] ?? {};
  const holders = set.nodes.filter(({ id }) => id in sealed);
  const there = holders.filter(({ id }) =>
    answers.some(({ node, hears }) => node === id || hears.includes(id)),
  );
  if (there.length > 0) throw notFollowed(there.map(({ name }) => name));
  return holders;
}

function placesOf(nodes: readonly NodeRecord[]): string {
  return nodes.map(({ name, address }) => `${name} (${address})`).join(', ');
}

function keyLost(holders: readonly NodeRecord[]): string {
  const lost =
    "No machine that answers has the key of the cluster's certificate authority, so this one will make a new authority.";
  if (holders.length === 0) return lost;
  return `${lost} The key is on ${placesOf(holders)}. If you can start one of them, run muster recover there instead.`;
}

/**
 * The lost voters may have decided something that no other node knows, and the lost key may be on one that still works. So
 * the operator has to name each of these machines.
 */
async function requireNames(
  machines: readonly NodeRecord[],
  { lost }: RecoverOptions,
  talk: Talk,
): Promise<void> {
  if (machines.length === 0) return;
  const names = machines.map(({ name }) => name).join(',');
  const named =
    lost ?? (await talk.question(`If all these machines are lost for good, type ${names}: `)) ?? '';
  if (namesAll(machines, named)) return;
  throw new MusterError('answer-needed', {
    what: 'the store of decisions was not replaced: not all lost machines were named',
    why: `if one of these machines still works, there will be two stores: ${placesOf(machines)}`,
    next: `only if all of them are lost for good: muster recover --lost ${names}`,
  });
}

/** Starts the agent with an empty store, and waits until the agent has filled it. */
async function replaceStore(
  parts: LocalParts,
  latest: Snapshot,
  self: NodeId,
  authority?: NewAuthority,
): Promise<void> {
  const { files, agent, services, commands } = parts;
  await agent.stop();
  await stopEtcd(services);
  // From here on, this node has no vote in the former store. If the command is interrupted, it can run again.
  await saveSnapshot(files, paths.decisions, forNewStore(latest, self, authority?.decisions));
  for (const { path, pem, mode } of authority?.files ?? []) await files.write(path, pem, { mode });
  if ((await files.list(memberFolder)).length > 0) {
    await files.remove(formerMember);
    await runOrThrow(commands, ['mv', memberFolder, formerMember]);
  }
  const after = await newestEvent(files);
  await agent.prepare(await openManifest(files, paths.state));
  await agent.start();
  await awaitStatus(
    parts,
    { quietMs, version: undefined, after, good: ({ decisions }) => decisions.writable },
    ({ decisions }, seconds) =>
      new MusterError('not-serving', {
        what: `the new store does not accept decisions after ${String(seconds)} s`,
        why: decisions.sentence,
        next: 'muster doctor; journalctl -u muster-etcd',
      }),
  );
}

function notRoot(): MusterError {
  return new MusterError('not-root', {
    what: 'only root can run muster recover',
    why: 'it replaces the store of decisions',
    next: 'sudo muster recover',
  });
}

function noCopy(): MusterError {
  return new MusterError('state-unreadable', {
    what: 'this machine has no copy of the decisions',
    why: `${paths.decisions} does not exist`,
    next: 'muster recover, on another node; or restore the file from a backup (muster docs operations)',
  });
}

function notFollowed(able: readonly string[]): MusterError {
  return new MusterError('not-allowed', {
    what: 'the store of decisions was not replaced',
    why: "this machine does not have the key of the cluster's authority, so the other nodes would not follow it",
    next: `muster recover, on ${able.join(' or ')}`,
  });
}

function removed(from: string): MusterError {
  return new MusterError('node-refused', {
    what: 'this machine cannot store the decisions: it was removed from the cluster',
    why: `the latest decisions, those of ${from}, do not contain it`,
    next: 'muster recover, on another node',
  });
}
