import type { Hardware } from './hardware.ts';
import { type NodeView, selfOf, type View } from './view.ts';

/** The differences between the Debian releases that muster supports. */
export interface DebianRelease {
  /** The PHP version. It is part of the names of PHP's packages, folders, units and programs. */
  readonly php: string;
  /** The names in `phpExtensions` for which this release has no package. */
  readonly missingPhpExtensions: readonly string[];
  /** The MariaDB version. It replicates from the same version and from earlier ones, not from later ones. */
  readonly mariadb: string;
  /** The main version of GlusterFS. Servers with different ones cannot share a volume. */
  readonly glusterfs: string;
  /** The package of Redis, and the name of its program. Debian 13 has Valkey, which speaks the same protocol. */
  readonly redis: string;
  /** The file in which mariadb-backup stores the replication position of a backup. */
  readonly backupPositionFile: string;
  /** The file in which MariaDB stores the version that last upgraded its data. */
  readonly upgradeMark: string;
  /** Lines for the configuration of MariaDB that only this release needs. */
  readonly databaseSettings: readonly string[];
  /** Whether HAProxy can serve HTTP/3. Debian 12 builds it without QUIC. */
  readonly http3: boolean;
}

const debian12: DebianRelease = {
  php: '8.2',
  missingPhpExtensions: [],
  mariadb: '10.11',
  glusterfs: '10',
  redis: 'redis-server',
  backupPositionFile: 'xtrabackup_binlog_info',
  upgradeMark: 'mysql_upgrade_info',
  databaseSettings: [],
  http3: false,
};

const debian13: DebianRelease = {
  php: '8.4',
  missingPhpExtensions: ['imap'],
  mariadb: '11.8',
  glusterfs: '11',
  redis: 'valkey-server',
  backupPositionFile: 'mariadb_backup_binlog_info',
  upgradeMark: 'mariadb_upgrade_info',
  databaseSettings: [
    '# Debian 13 has ON as default. Applications would then get error 1020, which they do not get on Debian 12.',
    'innodb_snapshot_isolation = OFF',
    '# By default, a server without replicas would keep its binary logs for ever.',
    'slave_connections_needed_for_purge = 0',
  ],
  http3: true,
};

/** All supported releases by their VERSION_ID. install.sh has the same list. */
export const debianReleases: Readonly<Record<string, DebianRelease>> = { 12: debian12, 13: debian13 };

/** The entry for a machine. Debian 12 if its release is not known. */
export function debianRelease(release: Pick<Hardware['release'], 'version'> | undefined): DebianRelease {
  return debianReleases[release?.version ?? ''] ?? debian12;
}

/** The Debian release of the node that made the view. */
export function ownDebian(view: View): DebianRelease {
  return debianRelease(selfOf(view).facts?.hardware.release);
}

/**
 * Why the database of a node cannot replicate that of another node: its MariaDB is older. Undefined if it can, or if
 * one of the two nodes has not reported its release yet.
 */
export function whyNotFollow(node: NodeView, source: NodeView): string | undefined {
  if (node.facts === undefined || source.facts === undefined) return undefined;
  const [own, other] = [mariadbOf(node), mariadbOf(source)];
  if (own === other || own.localeCompare(other, 'en', { numeric: true }) >= 0) return undefined;
  return `${node.record.name} has MariaDB ${own}, which cannot replicate MariaDB ${other} of ${source.record.name}`;
}

/** The installed version. Until it is installed, the one that Debian has. */
function mariadbOf({ facts }: NodeView): string {
  const [, installed] = /^(?:\d+:)?(\d+\.\d+)/.exec(facts?.versions['mariadb-server'] ?? '') ?? [];
  return installed ?? debianRelease(facts?.hardware.release).mariadb;
}

/**
 * Why a node must not get a copy of the databases of another node: its MariaDB is neither from its release of Debian nor
 * the version of the other node. If it became the primary, no other node could follow it. Undefined if it may.
 */
export function whyForeignDatabase(node: NodeView, source: NodeView | undefined): string | undefined {
  const [own, expected] = [mariadbOf(node), debianRelease(node.facts?.hardware.release).mariadb];
  if (own === expected || (source !== undefined && own === mariadbOf(source))) return undefined;
  return `${node.record.name} has MariaDB ${own} from another repository, and needs ${expected} from Debian`;
}

/**
 * Why a node cannot store common files together with another node: their GlusterFS versions differ. Version 11 adds
 * options to a volume that version 10 does not have, and both then refuse the volume of the other. Undefined if it can,
 * or if one of the two nodes has not reported its release yet.
 */
export function whyNotShareFiles(node: NodeView, holder: NodeView): string | undefined {
  if (node.facts === undefined || holder.facts === undefined) return undefined;
  const [own, other] = [node, holder].map(({ facts }) => debianRelease(facts?.hardware.release).glusterfs);
  if (own === other) return undefined;
  return `${node.record.name} has GlusterFS ${own}, which cannot store the files of GlusterFS ${other} on ${holder.record.name}`;
}
