import type { DebianRelease } from '../model/debian-releases.ts';
import { withoutMemory } from '../model/drop-in.ts';
import { listen } from '../model/listen.ts';
import { lines, ownedBy } from '../model/text.ts';
import { databasePki, dataDirectory, mariadb, sqlSocket } from './service.ts';
import type { DbSettings } from './settings.ts';
import { packetMiB } from './sizing.ts';
import { timeZoneOf } from './time-zone.ts';

export interface ServerInput {
  readonly address: string;
  readonly ordinal: number;
  readonly bufferPoolMiB: number;
  readonly applyThreads: number;
  readonly ssd: boolean;
  readonly connections: number;
  readonly settings: DbSettings;
  readonly debian: DebianRelease;
}

/** Settings that need a restart of the server, which interrupts the service for users. */
export function fixedText({ address, ordinal, applyThreads, ssd, debian }: ServerInput): string {
  return lines(
    '[mariadbd]',
    `bind_address = ${address}`,
    `port = ${listen.database}`,
    `socket = ${sqlSocket}`,
    `datadir = ${dataDirectory}`,
    'skip_name_resolve = 1',
    'character_set_server = utf8mb4',
    'collation_server = utf8mb4_unicode_ci',
    '# The server starts read-only and without replication. muster changes that when the primary is known.',
    'read_only = 1',
    'skip_slave_start = 1',
    'event_scheduler = OFF',
    `server_id = ${ordinal}`,
    `log_bin = ${dataDirectory}/binlog`,
    `relay_log = ${dataDirectory}/relay`,
    'log_slave_updates = 1',
    'binlog_format = ROW',
    'gtid_strict_mode = 1',
    '# A confirmed commit is on disk.',
    'sync_binlog = 1',
    'innodb_flush_log_at_trx_commit = 1',
    'sync_relay_log = 1',
    '# After a power loss these two files could be empty, and the relay log would not be applied. With GTIDs they are rarely written.',
    'sync_master_info = 1',
    'sync_relay_log_info = 1',
    'innodb_flush_method = O_DIRECT',
    `innodb_flush_neighbors = ${ssd ? 0 : 1}`,
    'innodb_file_per_table = 1',
    '# A replica reconnects when the primary is silent for 4 s.',
    'slave_net_timeout = 4',
    `slave_parallel_threads = ${applyThreads}`,
    'slave_parallel_mode = optimistic',
    'rpl_semi_sync_master_enabled = 0',
    'rpl_semi_sync_slave_enabled = 0',
    'rpl_semi_sync_master_wait_point = AFTER_SYNC',
    'rpl_semi_sync_master_wait_no_slave = ON',
    '# The primary never stops waiting for acknowledgements by itself. muster decides and reports this.',
    'rpl_semi_sync_master_timeout = 18446744073709551615',
    'rpl_semi_sync_slave_kill_conn_timeout = 1',
    `ssl_ca = ${databasePki}/ca.crt`,
    `ssl_cert = ${databasePki}/server.crt`,
    `ssl_key = ${databasePki}/server.key`,
    'tls_version = TLSv1.2,TLSv1.3',
    debian.databaseSettings,
  );
}

/**
 * The server counts each kind of query, for `muster db report`. Everything else in the performance schema is off: this
 * needs 30 MiB instead of 110. A running server starts to count at its next restart, because these settings are no
 * reason for an interruption.
 */
const queryCounts = [
  'performance_schema = ON',
  "performance_schema_instrument = '%=OFF'",
  "performance_schema_instrument = 'statement/%=ON'",
  'performance_schema_digests_size = 1000',
  'performance_schema_accounts_size = 0',
  'performance_schema_hosts_size = 0',
  'performance_schema_users_size = 0',
  'performance_schema_max_memory_classes = 0',
  'performance_schema_max_index_stat = 0',
  'performance_schema_max_table_instances = 0',
  'performance_schema_events_statements_history_size = 0',
  'performance_schema_events_statements_history_long_size = 0',
];

/**
 * The session of a machine that does not answer ends after 30 s, and not after two hours. The agent usually ends it earlier
 * (agent/database/lost-sessions.ts), so these settings wait for the next restart too.
 */
const keepAlive = ['tcp_keepalive_time = 10', 'tcp_keepalive_interval = 2', 'tcp_keepalive_probes = 10'];

/** Settings that the running server accepts by a statement. They are in the file for its next start. */
function lastingText({ bufferPoolMiB, connections, settings }: ServerInput): string {
  return lines(
    `innodb_buffer_pool_size = ${bufferPoolMiB}M`,
    `max_connections = ${connections}`,
    `binlog_expire_logs_seconds = ${settings.binlogDays * 86_400}`,
    `max_allowed_packet = ${packetMiB}M`,
    '# Safe, because the binary log has the changed rows and not the statements.',
    'log_bin_trust_function_creators = 1',
    `default_time_zone = '${timeZoneOf(settings)}'`,
  );
}

export function serverConfig(input: ServerInput): string {
  return `${ownedBy('db')}\n${fixedText(input)}${lastingText(input)}${lines(...queryCounts, ...keepAlive)}`;
}

/**
 * How the server treats commits that a crash interrupted. A primary keeps what it had begun to commit. Any other
 * server rolls it back: no client was told that it was done, or an acker has it. See `confirmAlone` for a primary without ackers.
 */
export function startRole(primary: boolean): string {
  return lines(ownedBy('db'), '[mariadbd]', `init_rpl_role = ${primary ? 'MASTER' : 'SLAVE'}`);
}

/** Debian's unit would restart a server that was stopped so that another one can take over. */
export function unitDropIn(): string {
  return lines(
    ownedBy('db'),
    '[Unit]',
    "# muster's agent starts the server when the primary is known.",
    '[Service]',
    'Restart=no',
    // Debian's ExecStartPost changes system tables while the replication thread runs, and the two can wait for each
    // other for ever.
    'ExecStartPost=',
    "# Debian's command first runs a script for Galera with about a hundred processes. Without it, the server starts earlier.",
    'ExecStart=',
    'ExecStart=/usr/sbin/mariadbd $MYSQLD_OPTS',
    '# Applications must not see the names of databases and their files.',
    `ExecStartPre=/usr/bin/chmod 0700 ${dataDirectory}`,
    ...withoutMemory.service,
  );
}

export const dropInPath = `/etc/systemd/system/${mariadb.unit}.d/50-muster.conf`;
