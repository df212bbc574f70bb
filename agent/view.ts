import * as z from 'zod';
import type { DecisionSet } from '../coordinator/store/codec.ts';
import { keyOf } from '../coordinator/store/keys.ts';
import { joinSettings, withoutRetired } from '../coordinator/store/settings.ts';
import type { DecisionSource } from '../coordinator/store/source.ts';
import type { Assignment } from '../roles/model/assignment.ts';
import type { Facts } from '../roles/model/facts.ts';
import type { NodeId, NodeRecord } from '../roles/model/node.ts';
import { settingsRolloutOf } from '../roles/model/settings-rollout.ts';
import { type NodeView, type Verdict, type View, viewedKinds } from '../roles/model/view.ts';
import { Settings } from '../roles/registry.ts';
import type { NodeConfig } from './identity/node-files.ts';
import type { Membership } from './membership/membership-parts.ts';
import type { OwnFacts } from './membership/own-facts.ts';
import type { Journal } from './runtime/journal.ts';
import { Problems } from './runtime/problems.ts';

export interface ViewSourceParts {
  readonly config: NodeConfig;
  readonly source: Pick<DecisionSource, 'known' | 'answers' | 'ownFault'>;
  readonly facts: OwnFacts;
  /** Undefined until this node receives gossip. */
  readonly membership: () => Pick<Membership, 'facts' | 'verdicts'> | undefined;
  /** Whether this node itself was removed. It then has no roles. */
  readonly removed: () => boolean;
  /**
   * The address of another machine with this node's identity, if there is one. This node then has no roles either.
   */
  readonly duplicate: () => string | undefined;
  readonly journal: Pick<Journal, 'tell'>;
}

/** The generation of a new cluster. It is raised when a cluster is rebuilt from what was left of it. */
const firstGeneration = 1;

/**
 * Returns a function that makes the newest view of this node on each call. The view is undefined while no decisions
 * are known. Settings that cannot be read, from a newer version or a damaged store, are reported; the last valid
 * settings stay in use.
 */
export function viewSource(parts: ViewSourceParts): () => View | undefined {
  const { config, source, facts } = parts;
  const settingsOf = lastGoodSettings(parts);
  return () => {
    const known = source.known();
    if (known === undefined) return undefined;
    const settings = settingsOf(known);
    const circle = parts.membership();
    const duplicate = parts.duplicate();
    const storeFault = source.ownFault();
    const still = duplicate !== undefined || parts.removed();
    return makeView({
      self: config.nodeId,
      address: config.address,
      cluster: {
        id: config.clusterId,
        generation: known.cluster?.generation ?? firstGeneration,
        name: settings.cluster.name,
      },
      revision: known.revision,
      settings,
      secrets: ownSecrets(known, config.nodeId),
      ...Object.fromEntries(viewedKinds.filter((kind) => kind in known).map((kind) => [kind, known[kind]])),
      ...(duplicate === undefined ? {} : { duplicate }),
      ...(source.answers() ? { confirmed: true as const } : {}),
      ...(storeFault === undefined ? {} : { storeFault }),
      nodes: known.nodes,
      assignments: still ? withoutOwn(known.assignments, config.nodeId) : known.assignments,
      facts: { ...circle?.facts(), [config.nodeId]: facts.current() },
      verdicts: { ...circle?.verdicts(), ...(still ? { [config.nodeId]: 'left' as const } : {}) },
    });
  };
}

function ownSecrets({ secrets, revisions }: DecisionSet, self: NodeId): Record<string, number> {
  const own = Object.keys(secrets).filter((name) => secrets[name]?.[self] !== undefined);
  return Object.fromEntries(own.map((name) => [name, revisions[keyOf('secrets', name)] ?? 0]));
}

/** Returns the assignments without the roles of this node, whatever was decided before. */
function withoutOwn(assignments: DecisionSet['assignments'], self: NodeId): DecisionSet['assignments'] {
  return { ...assignments, [self]: { roles: [], why: {} } };
}

function lastGoodSettings({ journal, config }: ViewSourceParts): (known: DecisionSet) => Settings {
  let good = Settings.parse({});
  const problems = new Problems(journal);
  let last: readonly unknown[] = [];
  return (known) => {
    const rollout = settingsRolloutOf(known);
    const first = rollout?.node === config.nodeId ? { web: rollout.web } : {};
    const stored = [known.settings, known.updates, first.web, ...Object.values(known.sections)];
    if (stored.length === last.length && stored.every((value, index) => value === last[index])) return good;
    last = stored;
    const parsed = Settings.safeParse({ ...joinSettings(known), ...withoutRetired(first) });
    if (parsed.success) {
      good = parsed.data;
      problems.over();
      return good;
    }
    const why = z.prettifyError(parsed.error).replaceAll('\n', ' ');
    const sentence = `the stored settings are not valid, so the last valid settings stay in force: ${why}`;
    void problems.report({ kind: 'error', id: 'settings.unreadable', sentence });
    return good;
  };
}

interface ViewInput extends Omit<View, 'nodes'> {
  /** This node's own current address. */
  readonly address: string;
  readonly nodes: readonly NodeRecord[];
  readonly assignments: Readonly<Record<NodeId, Assignment>>;
  readonly facts: Readonly<Record<NodeId, Facts>>;
  readonly verdicts: Readonly<Record<NodeId, Verdict>>;
}

/**
 * Combines decisions, facts and verdicts into a view. A node without a verdict is `alive`, because it was admitted
 * and nothing else was reported. Returns undefined while the decisions do not contain this node.
 */
export function makeView(input: ViewInput): View | undefined {
  const {
    address: _address,
    nodes,
    assignments: _assignments,
    facts: _facts,
    verdicts: _verdicts,
    ...rest
  } = input;
  if (!nodes.some((record) => record.id === input.self)) return undefined;
  const sorted = nodes.toSorted((a, b) => a.ordinal - b.ordinal);
  return { ...rest, nodes: sorted.map((record) => nodeView(input, record)) };
}

function nodeView(input: ViewInput, record: NodeRecord): NodeView {
  const facts = input.facts[record.id];
  return {
    record: { ...record, address: addressOf(input, record) },
    roles: input.assignments[record.id]?.roles ?? [],
    verdict: input.verdicts[record.id] ?? 'alive',
    ...(facts === undefined ? {} : { facts }),
  };
}

/** A node reports its current address in its facts. The address in the decisions may be older. */
function addressOf({ self, address, facts }: ViewInput, { id, address: decided }: NodeRecord): string {
  return id === self ? address : (facts[id]?.hardware.address ?? decided);
}
