import { primaryName, readsAddress, replicasName, writesAddress } from '../model/database.ts';
import { startLimit } from '../model/drop-in.ts';
import { hostsMark, restoreHosts } from '../model/hosts-copy.ts';
import { nodeHostname } from '../model/node.ts';
import type { ServiceSpec } from '../model/service.ts';
import { lines, ownedBy } from '../model/text.ts';
import { carriersOf, selfOf, type View } from '../model/view.ts';

/** The file belongs to the machine. muster changes only the text between its two marks. */
export const hostsPath = '/etc/hosts';

const endMark = '# muster: end';

/**
 * muster's block in the hosts file. It contains every node by its id, which is permanent, and by its label, which is
 * for people. It also contains the databases.
 */
export function blockOf(view: View): string {
  const names = view.nodes.map(
    ({ record }) => `${record.address} ${nodeHostname(record.id)} ${record.name}.muster`,
  );
  return lines(hostsMark, ownedBy('node'), names, databaseNames(view), endMark);
}

/**
 * The names of the databases on this node. A web node uses its own endpoints, which follow the primary and leave out
 * replicas that lag. Any other node uses the addresses of the databases. They come from the decisions alone, so that
 * the file does not change with every replication delay.
 */
function databaseNames(view: View): string[] {
  if (selfOf(view).roles.includes('web')) {
    return [`${writesAddress} ${primaryName}`, `${readsAddress} ${replicasName}`];
  }
  const databases = carriersOf(view, 'db').map(({ record }) => record);
  const primary = databases.filter(({ id }) => id === view.database?.primary);
  const replicas = databases.filter((record) => !primary.includes(record));
  return [
    ...primary.map(({ address }) => `${address} ${primaryName}`),
    ...(replicas.length > 0 ? replicas : primary).map(({ address }) => `${address} ${replicasName}`),
  ];
}

/**
 * Puts muster's block in the place of the former one, or at the end if there was none. The rest of a damaged block is
 * removed too: single marks, and lines that contain only `.muster` names.
 */
export function withBlock(text: string, block: string): string {
  const { before, after } = aroundBlock(text);
  return [...before, block.trimEnd(), ...after, ''].join('\n');
}

/** The text without muster's block. */
export function withoutBlock(text: string): string {
  const { before, after } = aroundBlock(text);
  return [...before, ...after, ''].join('\n');
}

function aroundBlock(text: string): {
  readonly before: readonly string[];
  readonly after: readonly string[];
} {
  const all = text.replace(/\n$/, '').split('\n');
  const begin = all.indexOf(hostsMark);
  const end = begin === -1 ? -1 : all.indexOf(endMark, begin);
  const before = end === -1 ? all : all.slice(0, begin);
  const after = end === -1 ? [] : all.slice(end + 1);
  const foreign = (part: readonly string[]): string[] => part.filter((line) => !isTorn(line));
  return { before: foreign(before), after: foreign(after) };
}

function isTorn(line: string): boolean {
  const ours = [hostsMark, endMark, ownedBy('node')];
  return ours.includes(line) || /^[\d.]+(\s+\S+\.muster)+$/.test(line);
}

/**
 * The unit of the etcd member. The limits keep a small machine usable. There are only a few decisions per minute, but
 * they must not wait for the disk of a busy database (IOWeight). etcd must not be the first process that is killed
 * when memory runs out. When etcd stops, it may wait for the agent's open watch (github.com/etcd-io/etcd/issues/8224).
 * systemd ends that wait, because etcd's log is complete at any time.
 */
export function unitText(service: ServiceSpec): string {
  const [program, ...flags] = service.foreground;
  const environment = Object.entries(service.environment ?? {});
  return lines(
    ownedBy('node'),
    '[Unit]',
    "Description=etcd, the store of muster's decisions",
    'Documentation=man:etcd(1)',
    'Wants=network-online.target',
    'After=network-online.target',
    startLimit,
    '',
    '[Service]',
    'Type=notify',
    `User=${service.user ?? 'root'}`,
    'StateDirectory=muster/etcd',
    'StateDirectoryMode=0700',
    environment.map(([name, value]) => `Environment=${name}=${value}`),
    restoreHosts,
    [program, ...flags].map((part, at, all) => {
      const start = at === 0 ? 'ExecStart=' : '  ';
      return `${start}${part}${at === all.length - 1 ? '' : ' \\'}`;
    }),
    'Restart=always',
    'RestartSec=100ms',
    'TimeoutStopSec=5s',
    'LimitNOFILE=65536',
    'OOMScoreAdjust=-900',
    'MemoryHigh=128M',
    'IOWeight=500',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}
