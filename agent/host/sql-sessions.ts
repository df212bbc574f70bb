import { MusterError, messageOf } from '../../roles/model/errors.ts';
import { cutAfter } from '../../roles/model/plain-text.ts';
import type { Sql } from '../../roles/model/ports.ts';
import type { SqlConnection } from './sql-connection.ts';

/**
 * The number of statements that a cycle runs at the same time. Heartbeats and other checks then find a free
 * connection. With fewer, each cycle would close one, and MariaDB logs a warning for that.
 */
const mostKept = 6;

/**
 * Runs statements on connections that are kept open, so that the server does not have to accept a new
 * connection several times a second. A kept connection is reset before it is used again. This also shows
 * whether the server still has it.
 */
export class SqlSessions implements Sql {
  readonly #connect: () => Promise<SqlConnection>;
  #kept: SqlConnection[] = [];

  constructor(connect: () => Promise<SqlConnection>) {
    this.#connect = connect;
  }

  /**
   * Returns the rows of each statement. Rejects with `sql-failed` at the first statement that fails, and
   * closes the connection.
   */
  async run(statements: readonly string[], timeoutMs: number): Promise<readonly (readonly unknown[])[]> {
    let at = 'connect';
    let connection: SqlConnection | undefined;
    try {
      connection = (await this.#takeKept()) ?? (await this.#connect());
      const results: (readonly unknown[])[] = [];
      for (const statement of statements) {
        at = statement;
        results.push(await connection.query(statement, timeoutMs));
      }
      this.#keep(connection);
      return results;
    } catch (cause) {
      connection?.destroy();
      throw new MusterError('sql-failed', {
        what: `MariaDB did not execute: ${shortened(at)}`,
        why: messageOf(cause),
        next: 'muster doctor; journalctl -u mariadb -n 20',
        cause,
      });
    }
  }

  /** Undefined when no connection is kept, or when the server has stopped since. */
  async #takeKept(): Promise<SqlConnection | undefined> {
    const kept = this.#kept.pop();
    try {
      await kept?.renew();
      return kept;
    } catch {
      // The other kept connections belong to the same server.
      for (const one of [kept, ...this.#kept]) one?.destroy();
      this.#kept = [];
      return undefined;
    }
  }

  #keep(connection: SqlConnection): void {
    if (this.#kept.length >= mostKept) return connection.destroy();
    connection.rest();
    this.#kept.push(connection);
  }
}

/** The beginning is enough to recognize one of muster's own statements. */
const shownCharacters = 60;

function shortened(statement: string): string {
  return cutAfter(statement, shownCharacters);
}
