import * as z from 'zod';
import { commandMark } from './command.ts';
import { hasMark } from './facts.ts';
import { paths } from './paths.ts';
import type { NodeView, View } from './view.ts';

/** The operator's settings for the collected logs: `logs:` in muster.yml. */
export const LogSettings = z.strictObject({
  days: z
    .int()
    .min(1)
    .max(366)
    .default(7)
    .describe(
      'How many days the logs of all nodes are kept. They never use more than a twentieth of their disk.',
    ),
});
export type LogSettings = z.infer<typeof LogSettings>;

export function logSettingsOf({ settings }: Pick<View, 'settings'>): LogSettings {
  return LogSettings.parse(settings['logs'] ?? {});
}

/**
 * A log node has one file here for each hour and node, as in `2026-01-31T14.b2.log`. A line is the time in UTC, the node,
 * the source and the message, separated by spaces. The source is a unit without `.service`, or a file without `.log`.
 */
export const collectedLogs = `${paths.log}/nodes`;

/** Reported in `facts.details.node` by a node that sends its logs, and can receive those of others. */
export const logsMark = { name: 'logs', value: 'sent' } as const;

/** With two, the last lines of any machine are on another one. */
const logNodeCount = 2;

/**
 * The nodes that keep the logs of all nodes: the oldest ones. A node that is down stays one of them, and gets the missing
 * lines when it is back. The first one has the longest history.
 */
export function logNodesOf({ nodes }: Pick<View, 'nodes'>): readonly NodeView[] {
  const isAble = ({ record, verdict, facts }: NodeView): boolean => {
    // An agent that has just started has not reported any mark yet. Each change would restart rsyslog on all nodes.
    const isUnknown = !hasMark(facts, commandMark) && facts?.hardware.init !== 'none';
    return verdict !== 'left' && record.witness !== true && (isUnknown || hasMark(facts, logsMark));
  };
  return nodes.filter(isAble).slice(0, logNodeCount);
}
