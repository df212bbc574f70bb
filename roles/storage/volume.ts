import { fingerprint } from '../model/fingerprint.ts';
import type { NodeId } from '../model/node.ts';
import type { Answer } from '../model/observed.ts';
import { filesPath, groupOf, interimCopies, type StorageDecision } from '../model/storage.ts';
import type { NodeView, View } from '../model/view.ts';

/** The volume as this node's glusterd knows it. */
export interface Volume {
  readonly started: boolean;
  /** The nodes of its bricks, in the volume's own order. A brick that is not muster's is an empty string. */
  readonly bricks: readonly NodeId[];
  readonly options: Readonly<Record<string, string>>;
}

/** `unknown`: glusterd gave no answer. */
export type VolumeSeen = Volume | 'absent' | 'unknown';

/** Reads the output of `gluster volume info muster` (10.3). The command ends with 1 if there is no such volume. */
export function volumeSeen(answer: Answer | undefined): VolumeSeen {
  if (answer?.ok !== true) return 'unknown';
  const { text, status } = answer;
  if (status !== 0) return /does not exist/.test(text) ? 'absent' : 'unknown';
  const bricks = [...text.matchAll(/^Brick\d+: (\S+)/gm)].map(([, brick = '']) => nodeOfBrick(brick));
  const [, after = ''] = text.split('Options Reconfigured:\n');
  const options = [...after.matchAll(/^([\w.-]+): (\S+)/gm)].map(([, key = '', value = '']) => [key, value]);
  return { started: /^Status: Started/m.test(text), bricks, options: Object.fromEntries(options) };
}

function nodeOfBrick(brick: string): NodeId {
  const [, id = ''] = /^(n\w+)\.muster:(.*)$/.exec(brick) ?? [];
  return brick.endsWith(`:${filesPath}`) ? id : '';
}

/**
 * The nodes of the bricks in glusterd's own file (10.3: `brick-N=host:-path`). If glusterd reports other bricks, that
 * change is not complete. Undefined if the file does not exist yet.
 */
export function writtenBricks(text: string | undefined): readonly NodeId[] | undefined {
  if (text === undefined) return undefined;
  return [...text.matchAll(/^brick-\d+=(\S+?):-(\S+)$/gm)].map(([, host = '', path = '']) =>
    nodeOfBrick(`${host}:/${path.replaceAll('-', '/')}`),
  );
}

/** The number of a description of the volume. It rises with each change. 0 without a description. */
export function versionIn(text: string | undefined): number {
  return Number(/^version=(\d+)$/m.exec(text ?? '')?.[1] ?? 0);
}

/** The version that a node reports. 0 without a report. */
export function reportedVersion({ facts }: NodeView): number {
  return Number(facts?.details?.storage?.['version'] ?? 0);
}

/** The expression of `sed` that gives a description with this version the next one. */
export function raiseVersion(version: number): string {
  return `s/^version=.*/version=${String(version + 1)}/`;
}

/** The name of a list of bricks in `facts.details`. It is short, and equal lists have equal names. */
export function rowOf(bricks: readonly NodeId[]): string {
  return bricks.length === 0 ? '' : fingerprint(bricks);
}

/**
 * While one copy of the files becomes three: how many of the decided bricks exist, 1 or 2. Otherwise undefined.
 * GlusterFS can be silent on the keeper after the loss of the first node. Then the last report of that node counts.
 */
export function bricksSoFar({ nodes }: View, { bricks, keeper }: StorageDecision): number | undefined {
  const rowOn = (id: NodeId | undefined): string | undefined =>
    nodes.find(({ record, verdict }) => record.id === id && verdict !== 'left')?.facts?.details?.storage?.[
      'row'
    ];
  const row = rowOn(keeper) ?? rowOn(bricks[0]);
  return [1, interimCopies].find((count) => count < bricks.length && row === rowOf(bricks.slice(0, count)));
}

/** Reads the names in the pool from `gluster pool list`: all of them, and those that are connected. */
export function poolSeen(answer: Answer | undefined): {
  readonly known: readonly string[];
  readonly connected: readonly string[];
} {
  const text = answer?.ok === true && answer.status === 0 ? answer.text : '';
  const rows = text
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields.length >= 3);
  const names = (wanted: (state: string) => boolean): string[] =>
    rows.flatMap(([, name = '', state = '']) => (wanted(state) && name !== 'localhost' ? [name] : []));
  return { known: names(() => true), connected: names((state) => state === 'Connected') };
}

/**
 * The options of the volume.
 *
 * A machine without power closes no connection. Clients give up its brick after 5 s (`client.tcp-user-timeout`). The other bricks
 * give up its client after 7 s, and release its locks (`server.*`). Every write takes locks, and other writers wait for them.
 * The client comes first, so that a node that is only cut off knows of the loss before another node gets its locks. The kernel
 * answers for a busy process. Such a process loses its connection only if it leaves its socket full for all this time (tcp(7),
 * `TCP_USER_TIMEOUT`). A brick that hangs is given up after one to two `ping-timeout`s. All these waits take about 42 s by default.
 *
 * With three copies, a write needs two of them (`quorum-type`). Clients drop the cached content of a file when another client
 * changes it (`cache-invalidation`). The search for changes that a copy has missed runs
 * every minute, not every ten. When files move to new space, applications come first (`rebal-throttle`).
 *
 * The kernel of each client checks the permissions. The bricks must not check them again (`features.acl`): a new copy of a
 * file belongs to root until its content is complete. A new brick would refuse the application its own files meanwhile.
 * For the same reason, clients must not reuse cached owners (`md-cache-timeout`): that cache accepts them from every brick,
 * also from an incomplete one (`mdc_invalidate` in md-cache.c, 10.3). The kernel still keeps them for a second.
 *
 * Only the kernel caches content. After a change, it would fill its cache from the client's older one (`quick-read`), and keep that.
 */
export const volumeOptions = {
  'network.ping-timeout': '5',
  'client.tcp-user-timeout': '5',
  'server.tcp-user-timeout': '7',
  'server.keepalive-time': '1',
  'server.keepalive-interval': '1',
  'cluster.quorum-type': 'auto',
  'cluster.heal-timeout': '60',
  'cluster.rebal-throttle': 'lazy',
  'features.acl': 'off',
  'features.cache-invalidation': 'on',
  'features.cache-invalidation-timeout': '60',
  'performance.cache-invalidation': 'on',
  'performance.md-cache-timeout': '0',
  'performance.quick-read': 'off',
  'network.inode-lru-limit': '50000',
} as const;

/** The other nodes that have the same files as this one. */
export function otherCopies({ self, nodes }: View, bricks: readonly NodeId[]): readonly NodeView[] {
  const group = groupOf(bricks, self);
  return nodes.filter(({ record }) => record.id !== self && group.includes(record.id));
}
