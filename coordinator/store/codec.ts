import * as z from 'zod';
import {
  type Decided,
  type Kind,
  type KindName,
  kinds,
  type Undecoded,
} from '../../roles/model/decisions.ts';
import { messageOf } from '../../roles/model/errors.ts';
import type { Entry, Snapshot } from '../../roles/model/ports.ts';
import { decisionsPrefix, kindOf } from './keys.ts';

/** A stored value that cannot be parsed. All other decisions remain valid. */
interface MalformedDecision {
  readonly key: string;
  readonly why: string;
}

/** All decisions, decoded. */
export type DecisionSet = Decided & {
  readonly revision: number;
  /** The revision of the last change of each decision, by key. */
  readonly revisions: Readonly<Record<string, number>>;
  readonly malformed: readonly MalformedDecision[];
};

/**
 * Decodes a snapshot. Unknown keys are ignored. Malformed values are listed in `malformed` and do not affect the
 * others.
 */
export function decode(snapshot: Snapshot): DecisionSet {
  const known = decoded.get(snapshot) ?? decodeAnew(snapshot);
  decoded.set(snapshot, known);
  return known;
}

/** Each decider decodes the same snapshot in each turn of the leader. */
const decoded = new WeakMap<Snapshot, DecisionSet>();

function decodeAnew({ revision, entries }: Snapshot): DecisionSet {
  const revisions: Record<string, number> = {};
  const malformed: MalformedDecision[] = [];
  const values = new Map<string, Record<string, unknown>>();
  for (const [key, entry] of Object.entries(entries)) {
    const place = kindOf(key);
    if (place === undefined) continue;
    const result = parseOnce(entry, kinds[place.kind], place.id);
    if ('why' in result) {
      malformed.push({ key, why: result.why });
      continue;
    }
    revisions[key] = entry.modRevision;
    const ofKind = values.get(place.kind) ?? {};
    ofKind[place.id] = result.value;
    values.set(place.kind, ofKind);
  }
  const fields = Object.entries(kinds)
    .map(([name, kind]) => [name, fieldOf(kind, values.get(name) ?? {})] as const)
    .filter(([, field]) => field !== undefined);
  const decided = withEpochs(Object.fromEntries(fields) as Decided, revisions);
  return { ...decided, revision, revisions, malformed };
}

/** More than the revisions that one store can have: a few thousand a day. */
export const revisionsPerStore = 1e9;

/**
 * The epoch of a decision that was written at a revision of this store. In a new store, the revisions start again from
 * 1. So the number of the store comes first, and a later decision always has a higher epoch.
 */
export function epochAt({ voters }: Pick<Decided, 'voters'>, revision: number): number {
  return (voters?.recovered ?? 0) * revisionsPerStore + revision;
}

/** Adds the epoch to the decisions that have one. */
function withEpochs(decided: Decided, revisions: DecisionSet['revisions']): Decided {
  const found = Object.entries(kinds).flatMap(([name, kind]: [string, Kind]) => {
    const value = decided[name as KindName];
    const revision = revisions[decisionsPrefix + kind.path];
    if (kind.epoch !== true || value === undefined || revision === undefined) return [];
    return [[name, { ...(value as object), epoch: epochAt(decided, revision) }] as const];
  });
  return { ...decided, ...Object.fromEntries(found) };
}

/** Returns the field of a kind with these values. A kind with a single value has it under the id ''. */
function fieldOf({ path, sortBy }: Kind, byId: Readonly<Record<string, unknown>>): unknown {
  if (!path.endsWith('/')) return byId[''];
  if (sortBy === undefined) return byId;
  const rank = (value: unknown): string | number => (value as Record<string, string | number>)[sortBy] ?? 0;
  return Object.values(byId).sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
}

type Parsed = { readonly value: unknown } | { readonly why: string };

/** The results for entries that were parsed before. The mirror keeps the entries that have not changed. */
const parsed = new WeakMap<Entry, Parsed>();

function parseOnce(entry: Entry, kind: Kind, id: string): Parsed {
  const result = parsed.get(entry) ?? parse(entry, kind, id);
  parsed.set(entry, result);
  return result;
}

function parse({ value: text }: Entry, kind: Kind, id: string): Parsed {
  try {
    const value = kind.schema.parse(JSON.parse(text));
    kind.id?.parse(id);
    const own = kind.idOf?.(value as never) ?? id;
    if (own !== id) throw new Error(`it contains the id ${own}`);
    return { value };
  } catch (error) {
    return { why: error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error) };
  }
}

/** Converts decisions to keys and values for the store. */
export function encode(set: Undecoded): Record<string, string> {
  const values = Object.entries(set).flatMap(([name, field]) => {
    const { path, idOf }: Kind = kinds[name as KindName];
    if (!path.endsWith('/')) return [[path, field]];
    if (!Array.isArray(field))
      return Object.entries(field as object).map(([id, value]) => [path + id, value]);
    return field.map((value) => [path + String(idOf?.(value as never)), value]);
  });
  return Object.fromEntries(values.map(([path, value]) => [decisionsPrefix + path, JSON.stringify(value)]));
}
