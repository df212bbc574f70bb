import * as z from 'zod';
import type { Observed, Question } from '../model/observed.ts';
import type { SqlStep } from '../model/step.ts';
import { sqlStep } from './sql-step.ts';
import type { ServerState } from './state.ts';

/**
 * The events of applications (CREATE EVENT). They run on the primary only. A replica marks every event that it receives
 * as SLAVESIDE_DISABLED, whether it is enabled on the primary or not. When the replica becomes the primary, this table
 * says which events were disabled.
 */
export const eventsTable = [
  [
    'CREATE TABLE IF NOT EXISTS muster.disabled_events',
    '(db VARCHAR(64) CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci NOT NULL,',
    'name VARCHAR(64) CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci NOT NULL, PRIMARY KEY (db, name)) ENGINE=InnoDB',
  ].join(' '),
  // The former primary had no such table, so their state is not known. In that version of muster, no event ran.
  recordAll('SLAVESIDE_DISABLED'),
];

function recordAll(status: 'DISABLED' | 'SLAVESIDE_DISABLED'): string {
  return `INSERT IGNORE INTO muster.disabled_events SELECT EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS WHERE STATUS = '${status}'`;
}

const events = [
  'information_schema.EVENTS e LEFT JOIN muster.disabled_events d',
  'ON d.db = e.EVENT_SCHEMA AND d.name = e.EVENT_NAME',
].join(' ');

const isUnrecorded =
  "(e.STATUS = 'DISABLED' AND d.name IS NULL OR e.STATUS = 'ENABLED' AND d.name IS NOT NULL)";

/** Fails until muster's own tables exist. */
export const eventsQuestion: Question = {
  kind: 'sql',
  statement: [
    "SELECT COUNT(IF(e.STATUS = 'SLAVESIDE_DISABLED', 1, NULL)) AS marked,",
    `COUNT(IF(${isUnrecorded}, 1, NULL)) AS unrecorded FROM ${events}`,
  ].join(' '),
};

const Counts = z.tuple([z.object({ marked: z.coerce.number(), unrecorded: z.coerce.number() })]);

/** Records which events are disabled, for the next primary. */
const record = [
  "DELETE FROM muster.disabled_events WHERE (db, name) IN (SELECT EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS WHERE STATUS = 'ENABLED')",
  recordAll('DISABLED'),
];

/**
 * Gives marked events their state on the former primary. ALTER EVENT would replace the definer and the character set of
 * the event by those of this session, so they are set again. The server itself quotes the names.
 */
const unmark = [
  'BEGIN NOT ATOMIC',
  'FOR one IN (SELECT e.EVENT_SCHEMA AS db, e.EVENT_NAME AS name, e.CHARACTER_SET_CLIENT AS charset,',
  'e.COLLATION_CONNECTION AS collation, d.name IS NULL AS runs,',
  "SUBSTRING_INDEX(e.DEFINER, '@', -1) AS host,",
  "LEFT(e.DEFINER, CHAR_LENGTH(e.DEFINER) - CHAR_LENGTH(SUBSTRING_INDEX(e.DEFINER, '@', -1)) - 1) AS user",
  `FROM ${events} WHERE e.STATUS = 'SLAVESIDE_DISABLED') DO`,
  'BEGIN',
  "DECLARE change_it TEXT CHARACTER SET utf8mb4 DEFAULT CONCAT('ALTER DEFINER = ', QUOTE(one.user), '@', QUOTE(one.host),",
  "' EVENT `', REPLACE(one.db, '`', '``'), '`.`', REPLACE(one.name, '`', '``'), '` ',",
  "IF(one.runs, 'ENABLE', 'DISABLE'));",
  // Some character sets lack a letter of the statement. One such event must not stop those of all applications.
  'DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN',
  "SET character_set_client = 'utf8mb4', collation_connection = 'utf8mb4_general_ci'; EXECUTE IMMEDIATE change_it; END;",
  'SET character_set_client = one.charset, collation_connection = one.collation;',
  'EXECUTE IMMEDIATE change_it;',
  'END;',
  'END FOR; END',
].join(' ');

/** Events run only on a server that accepts writes. `accepts`: whether this one does, and is meant to. */
export function eventSteps(
  { answers }: Pick<Observed, 'answers'>,
  state: ServerState,
  accepts: boolean,
  epoch: number,
): SqlStep[] {
  const step = sqlStep(epoch);
  if (!accepts) {
    // A server that still accepts writes is closed first, and that also stops the events.
    if (!state.runsEvents || !state.readOnly) return [];
    return [step('events-stopped', 'stop the events', [stopEvents], 'the database is read-only')];
  }
  const answer = answers['events'];
  const counts = answer?.ok === true ? Counts.parse(JSON.parse(answer.text))[0] : undefined;
  const steps: SqlStep[] = [];
  if (counts !== undefined && counts.marked > 0) {
    const why = 'they were created on another server, and this one is the primary now';
    steps.push(step('events-enabled', `enable events (${counts.marked})`, [unmark], why));
  }
  if (counts !== undefined && counts.unrecorded > 0) {
    const what = 'record which events are disabled';
    steps.push(step('events-recorded', what, record, 'the next primary needs to know it'));
  }
  if (!state.runsEvents) {
    const why = 'this server is the primary';
    steps.push(step('events-started', 'start the events', ['SET GLOBAL event_scheduler = ON'], why));
  }
  return steps;
}

/**
 * Events that have begun continue. If the server found its table of events damaged, it runs none and refuses to change
 * this.
 */
export const stopEvents =
  "BEGIN NOT ATOMIC IF @@global.event_scheduler = 'ON' THEN SET GLOBAL event_scheduler = OFF; END IF; END";
