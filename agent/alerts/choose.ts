import type { NodeStatus, StatusReport } from '../../coordinator/protocol/cluster.ts';
import { healingRisk } from '../../roles/model/storage.ts';
import { problemsOf } from '../api/verdict.ts';

/** A problem that an operator has to know about. */
export interface Alert {
  /** Stays the same while the sentence changes, for example because a disk has less space. */
  readonly id: string;
  readonly sentence: string;
  readonly next: string;
  /** How long the problem has to last before it is sent. */
  readonly afterSeconds: number;
  /** True while maintenance explains the problem. It is not sent then. */
  readonly isExpected: boolean;
}

interface Rule {
  readonly afterSeconds: number;
  /** Several risks with this code can exist at once, for example one for each disk. Their next commands differ. */
  readonly each?: true;
  /** A node that is switched off for maintenance can cause this risk. */
  readonly byMaintenance?: true;
}

const [shortSeconds, minute, quarter, hour] = [15, 60, 900, 3_600];

/**
 * The risks of `muster status` that are sent, by code. All others, for example a missing second machine, are no news: the
 * operator finds them in `muster status`. The time is longer where muster itself usually ends the problem.
 */
export const alertRules: Readonly<Record<string, Rule>> = {
  'store-not-writable': { afterSeconds: shortSeconds, byMaintenance: true },
  'primary-lost': { afterSeconds: shortSeconds, byMaintenance: true },
  'primary-stuck': { afterSeconds: shortSeconds },
  'primary-fenced': { afterSeconds: shortSeconds },
  'writes-wait': { afterSeconds: shortSeconds },
  'primary-outdated': { afterSeconds: minute },
  'databases-diverged': { afterSeconds: minute },
  'own-writes-saved': { afterSeconds: minute, each: true },
  'no-writes': { afterSeconds: 2 * minute, byMaintenance: true },
  'no-reads': { afterSeconds: 2 * minute, byMaintenance: true },
  'no-acker': { afterSeconds: quarter, byMaintenance: true },
  'replica-behind': { afterSeconds: quarter, byMaintenance: true },
  'many-errors': { afterSeconds: minute },
  'cron-failed': { afterSeconds: quarter, each: true },
  'files-away': { afterSeconds: minute, byMaintenance: true },
  'storage-silent': { afterSeconds: 2 * minute, byMaintenance: true },
  [healingRisk]: { afterSeconds: hour, byMaintenance: true },
  'sessions-failed': { afterSeconds: 2 * minute, each: true },
  'disk-full': { afterSeconds: shortSeconds, each: true },
  'disk-read-only': { afterSeconds: shortSeconds, each: true },
  'disk-failing': { afterSeconds: shortSeconds, each: true },
  'disk-silent': { afterSeconds: minute, each: true },
  'disk-filling': { afterSeconds: quarter, each: true },
  'disk-low': { afterSeconds: quarter, each: true },
  'files-at-limit': { afterSeconds: quarter, each: true },
  'vip-unreachable': { afterSeconds: minute, each: true },
  'vip-hook': { afterSeconds: minute, each: true },
  'foreign-answer': { afterSeconds: minute, each: true },
  'long-packets-lost': { afterSeconds: 5 * minute, each: true },
  'ports-blocked': { afterSeconds: 5 * minute, each: true },
  'certificate-ended': { afterSeconds: minute, each: true },
  'certificate-refused': { afterSeconds: quarter, each: true },
  'certificate-ends': { afterSeconds: quarter, each: true },
  'backup-failed': { afterSeconds: hour },
  'backup-unchecked': { afterSeconds: minute },
  'updates-failed': { afterSeconds: minute },
  'mail-waiting': { afterSeconds: quarter },
};

/** A silent agent is usually being restarted. Its services continue to work. */
const silentAgentSeconds = 5 * minute;
/** muster repairs most services within a minute. If users get no pages, the verdict is sent much earlier. */
const brokenRoleSeconds = 5 * minute;

/**
 * Chooses from the report of `muster status` what an operator has to know. `isUpdating`: muster installs updates now.
 * While it does, or while a drained node is off, consequences for the other nodes are expected. That users get no pages is
 * never expected, nor that a node fails which is not drained.
 */
export function alertsIn({ verdict, risks, nodes }: StatusReport, isUpdating: boolean): readonly Alert[] {
  const isMaintained =
    isUpdating || nodes.some(({ drained, verdict: state }) => drained && state !== 'alive');
  const outage: Alert[] =
    verdict.level === 'critical'
      ? [
          {
            id: 'critical',
            sentence: verdict.sentence,
            next: 'muster status',
            afterSeconds: shortSeconds,
            isExpected: false,
          },
        ]
      : [];
  const found = risks.flatMap(({ code, sentence, next }): Alert[] => {
    const rule = alertRules[code];
    if (rule === undefined) return [];
    const { afterSeconds, each, byMaintenance } = rule;
    const id = each === true ? `${code}: ${next}` : code;
    return [{ id, sentence, next, afterSeconds, isExpected: isMaintained && byMaintenance === true }];
  });
  return [...outage, ...nodes.flatMap(nodeAlerts), ...found];
}

/** What can be wrong with a node. The later ones include the earlier ones, which have not ended then. */
const nodeLevels = [
  {
    name: 'roles',
    afterSeconds: brokenRoleSeconds,
    next: ({ name }: NodeStatus) => `on ${name}: muster doctor`,
  },
  {
    name: 'agent',
    afterSeconds: silentAgentSeconds,
    next: ({ name }: NodeStatus) => `on ${name}: systemctl status muster`,
  },
  {
    name: 'node',
    afterSeconds: shortSeconds,
    next: ({ name, address }: NodeStatus) =>
      `switch ${name} (${address}) on; only if it is lost for good: muster node rm ${name}`,
  },
] as const;

function nodeAlerts(node: NodeStatus): Alert[] {
  const problems = problemsOf(node);
  const { verdict, drained, id } = node;
  if (problems.length === 0 || verdict === 'left' || verdict === 'suspect') return [];
  const current = verdict === 'alive' ? 0 : verdict === 'unmanaged' ? 1 : 2;
  return nodeLevels.slice(0, current + 1).map(({ name, afterSeconds, next }, level) => ({
    id: `${name} ${id}`,
    sentence: `${problems.join('; ')}.`,
    next: next(node),
    afterSeconds,
    isExpected: level < current || drained,
  }));
}
