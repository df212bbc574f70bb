import { filesMiBIn, type Measure, measures, type Needs, syncMsIn } from '../../roles/model/needs.ts';
import type { NodeView } from '../../roles/model/view.ts';

/** One part of a score, as `muster why` shows it. */
interface ScorePart {
  /** The measure in words, for example `16 GiB memory`. */
  readonly text: string;
  readonly points: number;
  /** The points for a machine that has enough. */
  readonly most: number;
}

/** How well the hardware of a node suits a role: 0 to 100 points, the sum of its parts. */
export interface Score {
  readonly points: number;
  readonly parts: ScorePart[];
}

/**
 * Each halving below what is enough costs this part of the points. So a machine with one percent of it still gets more
 * than one with half a percent.
 */
const halvingShare = 1 / 8;

/** Assumed for a value that a node does not report: a usual small server. So no node is excluded, and none preferred. */
const usual: Readonly<Record<Measure, number>> = {
  cores: 2,
  memoryMiB: 2_048,
  diskMiB: 40_960,
  filesMiB: 40_960,
  syncMs: 2,
  networkMbit: 1_000,
};

/** Assumed for a disk whose speed was not measured, by its kind, in milliseconds. */
const syncMsOf = { nvme: 0.5, ssd: 1, hdd: 15, unknown: undefined } as const;

/** Rates the hardware of a node for a role. A better machine never gets fewer points. */
export function scoreOf(node: NodeView, needs: Needs = {}): Score {
  const values = valuesOf(node);
  const parts = measures.flatMap((measure): ScorePart[] => {
    const need = needs[measure];
    if (need === undefined) return [];
    const value = values[measure] ?? usual[measure];
    const lack = measure === 'syncMs' ? value / need.enough : need.enough / value;
    const share = Math.min(1, Math.max(0, 1 - Math.log2(lack) * halvingShare));
    const text = textOf[measure](values[measure]);
    return [{ text, points: Math.round(need.points * share), most: need.points }];
  });
  return { points: parts.reduce((sum, { points }) => sum + points, 0), parts };
}

/** The needs of a role without the measures that one of these nodes does not report. */
export function measuredNeeds(nodes: readonly NodeView[], needs: Needs = {}): Needs {
  const all = nodes.map(valuesOf);
  const known = measures.filter((measure) => all.every((values) => values[measure] !== undefined));
  return Object.fromEntries(
    known.flatMap((measure) => (needs[measure] === undefined ? [] : [[measure, needs[measure]]])),
  );
}

function valuesOf({ facts }: NodeView): Readonly<Partial<Record<Measure, number | undefined>>> {
  if (facts === undefined) return {};
  const { cores, memoryMiB, disk, networkMbit } = facts.hardware;
  const diskMiB = disk.sizeMiB > 0 ? disk.sizeMiB : undefined;
  return {
    cores,
    memoryMiB,
    diskMiB,
    filesMiB: filesMiBIn(facts.details?.node) ?? diskMiB,
    syncMs: syncMsIn(facts.details?.node) ?? syncMsOf[disk.kind],
    networkMbit: networkMbit ?? undefined,
  };
}

const gib = (mib: number): string => `${String(Number((mib / 1024).toPrecision(3)))} GiB`;

const diskText = (value: number | undefined): string =>
  value === undefined ? 'size of the disk unknown' : `${gib(value)} disk`;

const textOf: Readonly<Record<Measure, (value: number | undefined) => string>> = {
  cores: (value) => (value === undefined ? 'cores unknown' : `${value} ${value === 1 ? 'core' : 'cores'}`),
  memoryMiB: (value) => (value === undefined ? 'memory unknown' : `${gib(value)} memory`),
  diskMiB: diskText,
  filesMiB: diskText,
  syncMs: (value) =>
    value === undefined ? 'speed of the disk unknown' : `disk stores a write in ${value} ms`,
  networkMbit: (value) => (value === undefined ? 'network speed unknown' : `${value} Mbit/s network`),
};
