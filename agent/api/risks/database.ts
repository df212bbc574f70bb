import { strandedBy } from '../../../coordinator/decide/database-ackers.ts';
import { whyNever } from '../../../coordinator/decide/keep-role.ts';
import { whyNoSuccessor } from '../../../coordinator/decide/lost-primary.ts';
import type { Risk } from '../../../coordinator/protocol/cluster.ts';
import { hearsNoAcker } from '../../../roles/db/fence.ts';
import { hasDiverged, latestReplica } from '../../../roles/db/missing-writes.ts';
import { countIn } from '../../../roles/db/own-writes.ts';
import { DbSettings, isStrict } from '../../../roles/db/settings.ts';
import { timeZoneMark } from '../../../roles/model/database.ts';
import { whyForeignDatabase } from '../../../roles/model/debian-releases.ts';
import { diskTrouble } from '../../../roles/model/disk-report.ts';
import { hasMark } from '../../../roles/model/facts.ts';
import { paths } from '../../../roles/model/paths.ts';
import { carriersOf, isReachable, type NodeView, nameOf, type View } from '../../../roles/model/view.ts';

/**
 * Returns the risks of losing data with a database server, and the problems that need an operator. `writable`: whether
 * decisions can be changed now.
 */
export function databaseRisks(view: View, writable: boolean): Risk[] {
  return [
    ...serverRisks(view, writable),
    ...savedWrites(view),
    ...foreignServers(view),
    ...timeZoneRisk(view),
  ];
}

/** Writes that a server had alone before muster copied its data again. The risk ends when the file is deleted. */
function savedWrites({ nodes }: View): Risk[] {
  return nodes.flatMap(({ record: { name }, verdict, facts }) => {
    const file = facts?.details?.db?.['saved'] ?? '';
    const count = countIn(file);
    if (verdict === 'left' || count === undefined) return [];
    const path = `${paths.savedWrites}/${file}`;
    const sentence = `Only ${name} had some writes to the databases (transactions: ${count}). They are no longer in the databases, but in a file on ${name}.`;
    const next = `on ${name}: less ${path}; if you do not need them: rm ${path}`;
    return [{ code: 'own-writes-saved', sentence, next }];
  });
}

/** Clusters from before the setting `db.timeZone`. Only the operator can say whether their data may be read in UTC. */
function timeZoneRisk(view: View): Risk[] {
  if (DbSettings.parse(view.settings['db'] ?? {}).timeZone !== undefined) return [];
  if (!view.nodes.every(({ verdict, facts }) => verdict === 'left' || hasMark(facts, timeZoneMark)))
    return [];
  const zones = carriersOf(view, 'db').flatMap(({ record, facts }) => {
    const zone = facts?.details?.db?.['zone'];
    return zone === undefined ? [] : [`${zone} on ${record.name}`];
  });
  if (zones.length === 0) return [];
  const sentence = `The databases do not run in UTC (${zones.join(', ')}): their clock can jump when the primary moves.`;
  return [{ code: 'database-time-zone', sentence, next: 'muster docs operations, section "Time zone"' }];
}

/** Reported before such a node becomes the primary, because no other node could follow it then. */
function foreignServers({ nodes, database }: View): Risk[] {
  const primary = nodes.find(({ record }) => record.id === database?.primary);
  return nodes.flatMap((node) => {
    // A drained node may be between two releases of Debian.
    const isInUse = isReachable(node) && node.record.drained !== true;
    const why = !isInUse || node === primary ? undefined : whyForeignDatabase(node, primary);
    if (why === undefined) return [];
    const { name } = node.record;
    const next = `on ${name}: delete that repository from /etc/apt/sources.list.d; then apt-get update && apt-get purge 'mariadb-*'`;
    return [{ code: 'foreign-database', sentence: `${why}: do not move the databases there.`, next }];
  });
}

function serverRisks(view: View, writable: boolean): Risk[] {
  const { database } = view;
  const carriers = carriersOf(view, 'db').filter(({ verdict }) => verdict !== 'left');
  const primary = carriers.find(({ record }) => record.id === database?.primary);
  const isAlone = view.nodes.filter(({ record }) => record.witness !== true).length < 2;
  if (database === undefined || isAlone) return [];
  const successors = writable ? carriers : [];
  if (primary === undefined || !isReachable(primary)) return [lost(view, primary, successors)];
  if (primary.facts?.details?.db?.['serves'] === 'outdated') return [outdated(view, primary, successors)];
  if (primary.facts?.details?.db?.['fence'] !== undefined) return [fenced(primary)];
  if (isStrict(view) && waitsInVain(view, primary)) return [waiting(view)];
  const trouble = diskTrouble(primary, 'db');
  if (trouble !== undefined) return [stuck(view, primary, trouble, successors)];
  const others = carriers.filter(
    (node) => isReachable(node) && hasDiverged(view, node) && node.facts?.details?.db?.['heals'] !== 'yes',
  );
  if (others.length > 0) return [diverged(primary, database.since, others)];
  if (carriers.length === 1) {
    const sentence = `Only ${primary.record.name} stores the databases: if its disk fails, the data are lost.`;
    const able = view.nodes.some(
      (node) => node !== primary && isReachable(node) && whyNever(view, node, 'db') === undefined,
    );
    const version = primary.facts?.hardware.release.version ?? '';
    const next = able ? 'muster role set NODE db' : `join a machine with Debian ${version} or later`;
    return [{ code: 'one-database', sentence, next }];
  }
  if ((database.ackers ?? []).length > 0) return [];
  const sentence = `No replica acknowledges writes: if ${primary.record.name} fails, the latest writes can be lost.`;
  const down = carriers.filter((node) => !isReachable(node)).map(({ record }) => record.name);
  return [
    {
      code: 'no-acker',
      sentence,
      next: down.length === 0 ? 'muster db status' : `switch ${down.join(' or ')} on`,
    },
  ];
}

/** `carriers`: the nodes that can be promoted. Without decisions none can, because the new primary is a decision. */
function lost(view: View, primary: NodeView | undefined, carriers: readonly NodeView[]): Risk {
  const name = primary?.record.name ?? view.database?.primary ?? 'the primary';
  const successor = successorOf(view, primary, carriers)?.record.name;
  const byHand =
    successor === undefined
      ? `switch ${name} on`
      : `muster db promote ${successor} --dry-run, or switch ${name} on`;
  const { outlook, next } = takeover(view, carriers, byHand);
  const sentence = `Database writes fail: the primary ${name} does not answer. ${outlook}`;
  return { code: 'primary-lost', sentence, next };
}

/** Whether a replica replaces the primary without a command, in a sentence. `byHand`: what the operator does if not. */
function takeover(
  view: View,
  carriers: readonly NodeView[],
  byHand: string,
): { readonly outlook: string; readonly next: string } {
  const why = carriers.length === 0 ? 'no decision can be made' : whyNoSuccessor(view);
  return why === undefined
    ? { outlook: 'A replica is taking over.', next: 'muster db status' }
    : { outlook: `No replica takes over without your command, because ${why}.`, next: byHand };
}

/** The node that should replace the primary: one that acknowledged writes, or one that all others can follow. */
function successorOf(
  { database }: View,
  primary: NodeView | undefined,
  carriers: readonly NodeView[],
): NodeView | undefined {
  const there = carriers.filter((node) => node !== primary && isReachable(node));
  return (
    there.find(({ record }) => database?.ackers?.includes(record.id)) ??
    there.find((node) => strandedBy(node, there).length === 0)
  );
}

/** The primary answers, but cannot store writes. If its server hangs, it cannot be closed, and only a promotion helps. */
function stuck(view: View, primary: NodeView, trouble: string, carriers: readonly NodeView[]): Risk {
  const { name } = primary.record;
  const successor = successorOf(view, primary, carriers)?.record.name;
  const byHand =
    successor === undefined
      ? `repair the disk of ${name}`
      : `muster db switchover ${successor}; if that fails: muster db promote ${successor} --dry-run`;
  const { outlook, next } = takeover(view, carriers, byHand);
  const sentence = `Database writes wait: on the primary ${name}, ${trouble}. ${outlook}`;
  return { code: 'primary-stuck', sentence, next };
}

function fenced({ record: { name } }: NodeView): Risk {
  const sentence = `Database writes fail on ${name}: it hears neither a replica nor the store of decisions, so another node may be the primary now.`;
  return {
    code: 'primary-fenced',
    sentence,
    next: 'start the silent machines, or repair the network to them',
  };
}

/** Whether commits wait for ackers, and none of them works. */
function waitsInVain({ nodes, database }: View, primary: NodeView): boolean {
  const ackers = nodes.filter(({ record }) => database?.ackers?.includes(record.id));
  return ackers.length > 0 && (!ackers.some(isReachable) || hearsNoAcker(primary));
}

function waiting(view: View): Risk {
  const names = (view.database?.ackers ?? []).map((id) => nameOf(view, id)).join(' or ');
  const sentence = 'Database writes wait: no replica acknowledges them, and db.durability is strict.';
  const next = `start or repair ${names}; or, to continue with one copy: muster settings set db.durability=available`;
  return { code: 'writes-wait', sentence, next };
}

/** The primary has lost writes that a replica still has, for example because its machine was restored from a backup. */
function outdated(view: View, { record: { name } }: NodeView, carriers: readonly NodeView[]): Risk {
  const latest = latestReplica(view)?.record.name;
  const byHand = latest === undefined ? 'muster db status' : `muster db promote ${latest} --dry-run`;
  const { outlook, next } = takeover(view, carriers, byHand);
  const sentence = `Database writes fail: ${name} has older data than ${latest ?? 'its replicas'}, as after a restore from a backup. ${outlook}`;
  return { code: 'primary-outdated', sentence, next };
}

/** Only the operator knows which version is the right one. A former primary has all data of its version. */
function diverged({ record: { name } }: NodeView, since: string, others: readonly NodeView[]): Risk {
  const names = others.map(({ record }) => record.name);
  const former = others.find(({ facts }) => facts?.details?.db?.['serves'] === 'diverged') ?? others[0];
  const other = former?.record.name ?? '';
  const sentence = `There are two versions of the databases. ${name} has been the primary since ${since}. ${names.join(' and ')} ${names.length === 1 ? 'has' : 'have'} writes that ${name} does not have. Which version is the right one?`;
  const next = `that of ${other}: muster db promote ${other} --dry-run; that of ${name}: muster docs operations, section "A database that has diverged"`;
  return { code: 'databases-diverged', sentence, next };
}
