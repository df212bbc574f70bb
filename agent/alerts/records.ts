import { type Details, longestDetail } from '../../roles/model/facts.ts';
import { fingerprint } from '../../roles/model/fingerprint.ts';

/** What was sent about one problem. All nodes exchange these records in their facts. */
export interface AlertRecord {
  /**
   * The number of messages about this problem. Odd: it was reported. Even: its end was reported too. Of two records, the
   * one with the higher number is newer, whatever the clocks of their nodes say.
   */
  readonly count: number;
  /** Odd: when the problem began. Even: when it ended. */
  readonly at: Date;
  /** The sentence of the problem, perhaps cut off. */
  readonly title: string;
}

/** By the key of the problem. */
export type AlertRecords = Readonly<Record<string, AlertRecord>>;

const prefix = 'alert-';

/**
 * All nodes forget a record after this time. Otherwise a node that was off for long would bring it back. A problem that
 * lasts longer is reported again.
 */
const keptMs = 30 * 86_400_000;

/** A problem on each node leads to a record each. More would make the facts too large. */
const mostRecords = 100;

export function keyOf(alertId: string): string {
  return `${prefix}${fingerprint(alertId).slice(0, 12)}`;
}

export function isOpen(record: AlertRecord | undefined): boolean {
  return record !== undefined && record.count % 2 === 1;
}

/** The records as `facts.details.node`. */
export function alertDetails(records: AlertRecords): Details {
  const entries = Object.entries(records).map(([key, { count, at, title }]) => {
    const text = `${String(count)} ${at.toISOString().slice(0, 19)}Z ${title}`;
    return [key, text.length > longestDetail ? `${text.slice(0, longestDetail - 1)}…` : text] as const;
  });
  return Object.fromEntries(entries);
}

function recordIn(text: string): AlertRecord | undefined {
  const [, count, at = '', title = ''] = /^(\d+) (\S+) (.*)$/s.exec(text) ?? [];
  return count === undefined ? undefined : { count: Number(count), at: new Date(at), title };
}

/** The newest record of each problem in the details of all nodes. */
export function newestRecords(all: readonly (Details | undefined)[], now: Date): AlertRecords {
  const newest = new Map<string, AlertRecord>();
  for (const [key, text] of all.flatMap((details) => Object.entries(details ?? {}))) {
    const record = key.startsWith(prefix) ? recordIn(text) : undefined;
    if (record === undefined || !(now.getTime() - record.at.getTime() < keptMs)) continue;
    if (record.count > (newest.get(key)?.count ?? 0)) newest.set(key, record);
  }
  const latest = [...newest].toSorted(([, one], [, other]) => other.at.getTime() - one.at.getTime());
  return Object.fromEntries(latest.slice(0, mostRecords));
}

const seenName = 'alerts-seen';

/** The end of a key. Four hexadecimal digits tell a few problems apart, and 25 of them fit into one detail. */
const shortKey = (key: string): string => key.slice(-4);

/** Says which of the reported problems this node still sees, as `facts.details.node`. */
export function seenDetails(keys: readonly string[], records: AlertRecords): Details {
  const open = keys.filter((key) => isOpen(records[key])).map(shortKey);
  return open.length === 0 ? {} : { [seenName]: open.join(' ').slice(0, longestDetail) };
}

/** Whether the node with these details still sees a problem. */
export function isSeenIn(details: Details | undefined, key: string): boolean {
  return details?.[seenName]?.split(' ').includes(shortKey(key)) === true;
}
