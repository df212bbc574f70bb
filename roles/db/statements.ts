import type { GtidPosition } from '../model/database.ts';
import { listen } from '../model/listen.ts';
import { NodeId, nodeHostname } from '../model/node.ts';
import { eventsTable, stopEvents } from './events.ts';
import { databasePki } from './service.ts';

/** The statements for the server. Every value from outside is checked and quoted. */

/**
 * New connections use the present certificates. Without LOCAL, a replica would write the statement to its binary log. It
 * would then have a transaction that the primary never had, and its replication would stop.
 */
export const loadCertificates = 'FLUSH LOCAL SSL';

/** muster's own tables. From the rows in `heartbeat`, a replica knows how far behind it is. */
export const ownTables = [
  'CREATE DATABASE IF NOT EXISTS muster',
  'CREATE TABLE IF NOT EXISTS muster.heartbeat (id TINYINT UNSIGNED NOT NULL PRIMARY KEY, at DATETIME(6) NOT NULL) ENGINE=InnoDB',
  ...eventsTable,
];

/**
 * Heartbeats use these rows in turn. A replica that reconnected never acknowledges what it had received before. The
 * next commit that it acknowledges ends that wait too, so this commit must not wait for the same row. If more than a
 * few commits wait, no replica acknowledges at all, and more rows would only add waiting commits.
 */
export const heartbeatRows = 8;

/**
 * The heartbeat of the primary. On a server that accepts no writes it does nothing, whatever the agent assumes. It
 * waits for a row for at most one second. The last statement returns the number of changed rows as `rows`.
 */
export function heartbeat(count: number): readonly string[] {
  const row = String(count % heartbeatRows);
  return [
    // A session keeps the `server_id` that the server had when the session began.
    'SET SESSION binlog_annotate_row_events = 0, innodb_lock_wait_timeout = 1, server_id = @@global.server_id',
    `INSERT INTO muster.heartbeat SELECT ${row}, UTC_TIMESTAMP(6) FROM DUAL WHERE @@global.read_only = 0 ON DUPLICATE KEY UPDATE at = VALUES(at)`,
    'SELECT ROW_COUNT() AS `rows`',
  ];
}

/**
 * Adds an account without a password. Its certificate must name that node and be issued by this cluster's authority.
 */
export function addAccount(node: NodeId): readonly string[] {
  const id = NodeId.parse(node);
  return [
    `CREATE USER IF NOT EXISTS '${id}'@'%' REQUIRE SUBJECT '/CN=${nodeHostname(id)}'`,
    `GRANT REPLICATION SLAVE ON *.* TO '${id}'@'%'`,
  ];
}

/** Also ends the present connections of the account. */
export function dropAccount(node: NodeId): readonly string[] {
  const id = NodeId.parse(node);
  return [
    `DROP USER IF EXISTS '${id}'@'%'`,
    [
      'BEGIN NOT ATOMIC',
      'DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;',
      `FOR one IN (SELECT id FROM information_schema.PROCESSLIST WHERE user = '${id}')`,
      'DO KILL one.id; END FOR; END',
    ].join(' '),
  ];
}

/**
 * The sessions of applications: not those of the agent, of the server itself, and of replicas. Events are sessions of
 * their definers with the command `Connect`. Those of root would write even to a read-only server.
 */
const applicationSessions = [
  "information_schema.PROCESSLIST WHERE user NOT IN ('system user', 'event_scheduler')",
  "AND (user <> 'root' OR command = 'Connect')",
  "AND command NOT LIKE 'Binlog Dump%' AND user NOT REGEXP '^n[a-z2-7]{12}$'",
].join(' ');

/**
 * Gives pages that have begun up to a second to finish with their connection. New connections already wait at the
 * endpoints. Connections that have been idle for a second are not waited for.
 */
export const awaitSessions = [
  'BEGIN NOT ATOMIC',
  'DECLARE deadline DATETIME(3) DEFAULT SYSDATE(3) + INTERVAL 1 SECOND;',
  `WHILE SYSDATE(3) < deadline AND EXISTS (SELECT 1 FROM ${applicationSessions} AND time < 1)`,
  'DO DO SLEEP(0.02); END WHILE; END',
].join(' ');

/** A client in the middle of a request gets an error and connects again. Its own proxy knows the right server. */
const endSessions = [
  'BEGIN NOT ATOMIC',
  'DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;',
  `FOR one IN (SELECT id FROM ${applicationSessions})`,
  'DO KILL one.id; END FOR; END',
].join(' ');

/**
 * Lists the sessions of applications that may keep a replica from applying writes: those with row locks, and all of them while
 * the replica waits for a table. The server does not say which session has the lock of a table.
 */
export const blockingSessions = [
  `SELECT id FROM ${applicationSessions} AND user <> 'unauthenticated user' AND (`,
  'id IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_rows_locked > 0) OR EXISTS (',
  "SELECT 1 FROM information_schema.PROCESSLIST WHERE user = 'system user' AND state LIKE 'Waiting for table %lock'))",
].join(' ');

/**
 * Lists the sessions of applications that wait for their client. Any other session may wait for the acknowledgement of a replica,
 * and its end would show a write that only this server has.
 */
export const idleSessions = `SELECT id, SUBSTRING_INDEX(host, ':', 1) AS address FROM ${applicationSessions} AND command = 'Sleep'`;

/**
 * With 1, InnoDB flushes a commit when it is prepared, and its end only later. A server that crashes in between and starts as a
 * replica rolls it back (`startRole`), even if it was confirmed. With 3, InnoDB also flushes the end before it confirms.
 */
const flushPrepares = 'SET GLOBAL innodb_flush_log_at_trx_commit = 1';
const flushCommits = 'SET GLOBAL innodb_flush_log_at_trx_commit = 3';

/** Closing waits this many seconds for running statements. If they do not end, the move is given up. */
const closeWaitSeconds = 3;

/**
 * After this, no write is committed. The lock waits for running writes, and later ones wait for it. So sessions end between
 * two writes, and their clients can repeat the last one. Without the lock, they would get the error that the server is
 * read-only, after which WordPress does not try again. The pause lets the answers to the last writes leave the server.
 */
export const close = [
  stopEvents,
  `SET SESSION lock_wait_timeout = ${closeWaitSeconds}`,
  'FLUSH TABLES WITH READ LOCK',
  'DO SLEEP(0.01)',
  endSessions,
  'SET GLOBAL read_only = 1',
  'UNLOCK TABLES',
  flushPrepares,
];

export const acknowledgeOff = 'SET GLOBAL rpl_semi_sync_master_enabled = 0';

/** The primary confirms a commit when a replica has acknowledged it. */
export const confirmWithAcker = ['SET GLOBAL rpl_semi_sync_master_enabled = 1', flushPrepares];

/** The primary confirms a commit without a replica. No other server has it, so no start may roll it back. */
export const confirmAlone = [flushCommits, acknowledgeOff];

/**
 * Ends the commits that wait for the acknowledgement of a replica, if nothing was written after this position. These
 * commits are done, but their clients get an error, as after a lost connection.
 */
export function endWaits(position: GtidPosition): string {
  return [
    'BEGIN NOT ATOMIC',
    'DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;',
    `IF @@global.gtid_binlog_pos = '${position}' THEN`,
    'FOR one IN (SELECT id FROM information_schema.PROCESSLIST',
    "WHERE state = 'Waiting for semi-sync ACK from slave') DO KILL one.id; END FOR; END IF; END",
  ].join(' ');
}

/**
 * The order matters: from its first commit on, the server must write under its own number and wait for
 * acknowledgements. `number`: see `writerId`.
 */
export function open(number: string, follows: boolean, acknowledged: boolean): readonly string[] {
  return [
    `SET GLOBAL server_id = ${number}`,
    ...(follows ? ['STOP SLAVE', 'RESET SLAVE ALL'] : []),
    ...(acknowledged ? confirmWithAcker : confirmAlone),
    'SET GLOBAL read_only = 0',
  ];
}

/** Waits until the server has applied a position, or until the time is over. */
export function awaitPosition(position: GtidPosition, seconds: number): string {
  return `SELECT MASTER_GTID_WAIT('${position}', ${seconds})`;
}

/** Applies what was received before the threads stop, because a stop discards the rest. */
export function stopFollowing(received: GtidPosition): readonly string[] {
  return ['STOP SLAVE IO_THREAD', awaitPosition(received, applySeconds), 'STOP SLAVE'];
}

/** Enough time: a replica in the readers' roster is only seconds behind. */
const applySeconds = 10;

/**
 * Follows a node over TLS. Each side proves its identity by its certificate. The node is given by name, because its
 * address may change.
 */
export function follow(self: NodeId, primary: NodeId): readonly string[] {
  const file = (name: string): string => `'${databasePki}/${name}'`;
  return [
    `CHANGE MASTER TO MASTER_HOST = '${nodeHostname(primary)}', MASTER_PORT = ${listen.database}, MASTER_USER = '${self}', ` +
      `MASTER_SSL = 1, MASTER_SSL_CA = ${file('ca.crt')}, MASTER_SSL_CERT = ${file('server.crt')}, ` +
      `MASTER_SSL_KEY = ${file('server.key')}, MASTER_SSL_VERIFY_SERVER_CERT = 1, ` +
      'MASTER_USE_GTID = slave_pos, MASTER_HEARTBEAT_PERIOD = 1, MASTER_CONNECT_RETRY = 1',
    'START SLAVE',
  ];
}

export function setServerId(number: number): string {
  return `SET GLOBAL server_id = ${number}`;
}

export function setPosition(position: GtidPosition): string {
  return `SET GLOBAL gtid_slave_pos = '${position}'`;
}
