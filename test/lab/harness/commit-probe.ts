import { setTimeout as pause } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';

import { openServer } from './db-servers.ts';
import type { LabMachine } from './machine.ts';
import type { SqlLoadOptions } from './sql-load.ts';

/** A row that a server has confirmed. The times are those of `performance.now()`. */
export interface Commit {
  readonly server: string;
  readonly row: number;
  readonly begunMs: number;
  readonly endedMs: number;
  /** Its number in the sequence of all transactions. Undefined if the server was lost before it said so. */
  readonly sequence: number | undefined;
}

/** A client on each database server. */
export interface CommitProbe {
  /** Returns all rows that were confirmed. */
  stop(): Promise<readonly Commit[]>;
}

const pauseMs = 100;

/**
 * Tries to commit on every server all the time, directly and with the account of an application. No endpoint keeps it away
 * from a former primary. The rows go to the table `ledger`, with the number `run`.
 */
export function startCommitProbe(
  machines: readonly LabMachine[],
  account: Pick<SqlLoadOptions, 'user' | 'password' | 'database'>,
  run: number,
): CommitProbe {
  const commits: Commit[] = [];
  const ending = new AbortController();
  let lastRow = 0;
  const commit = async (server: string, connection: Connection): Promise<void> => {
    lastRow += 1;
    const [row, begunMs] = [lastRow, performance.now()];
    await connection.query('INSERT INTO ledger (run, n) VALUES (?, ?)', [run, row]);
    const endedMs = performance.now();
    commits.push({ server, row, begunMs, endedMs, sequence: await lastSequence(connection) });
  };
  const probing = machines.map(async (machine) => {
    let connection: Connection | undefined;
    while (!ending.signal.aborted) {
      try {
        connection ??= await openServer(machine, account);
        await commit(machine.name, connection);
      } catch (error) {
        // A replica refuses the row. After any other error, the server is off or starts again.
        if ((error as { readonly errno?: number }).errno !== readOnly) {
          connection?.destroy();
          connection = undefined;
        }
      }
      await pause(pauseMs);
    }
    connection?.destroy();
  });
  return {
    stop: async () => {
      ending.abort();
      await Promise.all(probing);
      return commits;
    },
  };
}

/** MariaDB's error ER_OPTION_PREVENTS_STATEMENT. */
const readOnly = 1290;

async function lastSequence(connection: Connection): Promise<number | undefined> {
  const [rows] = await connection.query('SELECT @@last_gtid AS gtid').catch(() => [[]]);
  const gtid = (rows as readonly { readonly gtid: string }[])[0]?.gtid;
  return gtid === undefined ? undefined : Number(gtid.split('-')[2]);
}

/**
 * The signs of two primaries, in sentences. With one primary at a time, there is one sequence: no number is given twice, and
 * a commit has a higher number than all that ended before it began.
 */
export function twoPrimaries(commits: readonly Commit[]): readonly string[] {
  const numbered = commits.filter(({ sequence }) => sequence !== undefined);
  const sorted = numbered.toSorted((one, other) => (one.sequence ?? 0) - (other.sequence ?? 0));
  return sorted.flatMap((one, at) => {
    const next = sorted[at + 1];
    if (next === undefined || (next.sequence !== one.sequence && next.endedMs >= one.begunMs)) return [];
    return [
      `${one.server} confirmed number ${one.sequence}, although ${next.server} had confirmed ${next.sequence}`,
    ];
  });
}
