import { GtidPosition } from '../model/database.ts';
import { holdsAll } from '../model/gtid.ts';

/**
 * The position at which a copy of the databases was taken. mariadb-backup notes `gtid_current_pos`. That value leaves out
 * the binary log if its last transaction has another `server_id` than the server has now. This happens on a primary that
 * was just opened, and after each write of a session that began before. Such a copy would get transactions twice. So the
 * server is also asked for the position in its binary log, and the answer becomes a file of the copy.
 */

/** The file of a copy with the answer to `loggedQuestion`. */
export const loggedFile = 'muster-logged-position';

/** Asks for the position of the binary log at the moment of a copy. `info`: the notes of mariadb-backup about its run. */
export function loggedQuestion(info: string): string {
  const [, file, offset] = /^binlog_pos = filename '([\w.-]+)', position '(\d+)'/m.exec(info) ?? [];
  if (file === undefined) throw new Error('mariadb-backup did not note a place in the binary log');
  return `SELECT BINLOG_GTID_POS('${file}', ${offset})`;
}

/**
 * The later one of the position that mariadb-backup has noted, and that of the binary log. The log of a new replica is
 * empty. Throws if the server did not find the place in its log: it answers `NULL` then.
 */
export function copyPosition(noted: string, logged: string): GtidPosition {
  const [applied, written] = [positionOf(noted), positionOf(logged)];
  return holdsAll(written, applied) ? written : applied;
}

function positionOf(text: string): GtidPosition {
  return GtidPosition.parse(text.replaceAll(/\s/g, ''));
}
