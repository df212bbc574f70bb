import { decisionOf, withSafe } from '../../roles/model/database.ts';
import type { KindName, Undecoded } from '../../roles/model/decisions.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Decisions, Snapshot } from '../../roles/model/ports.ts';
import { type DecisionSet, decode, encode, revisionsPerStore } from './codec.ts';
import { ifUnchanged } from './compare-and-swap.ts';
import { decisionsPrefix, keyOf, kindOf, signatureKey } from './keys.ts';

/** The decisions that `muster init` writes to a file before there is a store: a snapshot at revision 0. */
export function seedSnapshot(set: Parameters<typeof encode>[0]): Snapshot {
  return atStart(encode(set));
}

/**
 * Whether anything has been decided yet. The leader key does not count, because a node can become leader in an empty
 * store.
 */
export function holdsDecisions(snapshot: Snapshot): boolean {
  return Object.keys(snapshot.entries).some((key) => key !== keyOf('leader'));
}

/** How late decisions are. Nodes report it to each other. */
export interface StorePosition {
  /** Increases when the cluster or its store is recreated. 0 if the decisions do not contain it. */
  readonly generation: number;
  /**
   * The revision, plus `revisionsPerStore` for each completed replacement of the authority. Older versions of muster
   * refuse a message with another field.
   */
  readonly revision: number;
}

export function positionOf({
  cluster,
  voters,
  rotations = [],
  revision,
}: Partial<DecisionSet> & Pick<DecisionSet, 'revision'>): StorePosition {
  const replacements = rotations.findLast(({ stage }) => stage === 'complete')?.number ?? 0;
  return {
    generation: (cluster?.generation ?? 0) + (voters?.recovered ?? 0),
    revision: replacements * revisionsPerStore + revision,
  };
}

/**
 * Compares the replacements of the authority first. A node that missed one may have created a new store meanwhile, but
 * its decisions still contain the removed nodes and their keys. Then compares the number of the store, because a new
 * store starts its revisions again.
 */
export function isLaterPosition(one: StorePosition, other: StorePosition): boolean {
  const replacements = ({ revision }: StorePosition): number => Math.floor(revision / revisionsPerStore);
  const more = replacements(one) - replacements(other) || one.generation - other.generation;
  return more === 0 ? one.revision > other.revision : more > 0;
}

/**
 * Imports a snapshot into a store that has no decisions yet, in one transaction. If the store has decisions, they
 * remain valid: nothing is changed and the result is false. The leader key is not imported, because its lease has
 * ended.
 */
export async function importSeed(decisions: Decisions, snapshot: Snapshot): Promise<boolean> {
  const found = await decisions.read(decisionsPrefix);
  if (holdsDecisions(found)) return false;
  const entries = Object.entries(snapshot.entries).filter(([key]) => key !== keyOf('leader'));
  const put = Object.fromEntries(entries.map(([key, { value }]) => [key, value]));
  const { committed } = await decisions.transact(ifUnchanged(found, { put }));
  return committed;
}

/**
 * The known decisions for a new store with one voter, at revision 0. Its revisions start again, so it gets a higher
 * number. The copies of the former store are then older, whatever their revision. `changes`: other decisions that differ.
 */
export function forNewStore(known: Snapshot, voter: NodeId, changes: Undecoded = {}): Snapshot {
  const former = decode(known);
  const voters = { members: [voter], recovered: (former.voters?.recovered ?? 0) + 1 };
  const { [signatureKey]: _, ...entries } = known.entries;
  const values = Object.entries(entries).map(([key, { value }]) => [key, value] as const);
  return atStart({
    ...Object.fromEntries(values),
    ...encode({ ...withoutSafe(former), ...changes, voters }),
  });
}

/**
 * The decision on the database, without the mark that its ackers have all confirmed writes. The former store may have let
 * the primary continue alone after this copy was made. So no replica takes over by itself until the primary reports again.
 */
function withoutSafe({ database }: DecisionSet): Undecoded {
  return database?.safe === true ? { database: withSafe(decisionOf(database), false) } : {};
}

/** The kinds of decisions that do not depend on the machines of a cluster. */
const lasting: ReadonlySet<KindName | undefined> = new Set<KindName>([
  'settings',
  'updates',
  'sections',
  'cache',
  'acme',
  'tombstones',
  'rotations',
  'secrets',
  'certificates',
  'orders',
  'databases',
  'applications',
  'applicationUsers',
  'sessionStores',
  'closures',
  'deployKeys',
  'previews',
]);

/**
 * The decisions of a cluster whose machines are all lost, for a new machine. `first`: those of a new cluster with only
 * this machine, which has the id `node`.
 */
export function forNewMachine(former: Snapshot, first: Snapshot, node: NodeId): Snapshot {
  const { cluster } = decode(former);
  if (cluster === undefined) throw new Error('the decisions belong to no cluster');
  const kept = Object.entries(forNewStore(former, node).entries).filter(
    ([key]) => key === keyOf('voters') || lasting.has(kindOf(key)?.kind),
  );
  const all = [...Object.entries(first.entries), ...kept].map(([key, { value }]) => [key, value] as const);
  const generation = cluster.generation + 1;
  return atStart({ ...Object.fromEntries(all), ...encode({ cluster: { ...cluster, generation } }) });
}

/** Values that are in no store yet. */
function atStart(values: Readonly<Record<string, string>>): Snapshot {
  const entries = Object.entries(values).map(([key, value]) => [key, { value, modRevision: 0 }] as const);
  return { revision: 0, entries: Object.fromEntries(entries) };
}

/**
 * Replaces all decisions of a store by later ones that are known. False if they were changed meanwhile. The leader keeps
 * its lease.
 */
export async function replaceDecisions(
  decisions: Pick<Decisions, 'transact'>,
  found: Snapshot,
  later: Snapshot,
): Promise<boolean> {
  const leader = keyOf('leader');
  const wanted = Object.entries(later.entries).filter(([key]) => key !== leader);
  const put = Object.fromEntries(wanted.map(([key, { value }]) => [key, value]));
  const remove = Object.keys(found.entries).filter((key) => key !== leader && !(key in put));
  return (await decisions.transact(ifUnchanged(found, { put, remove }))).committed;
}
