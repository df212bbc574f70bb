import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';

/**
 * MariaDB's format of a log file: 4 bytes, then events. Each begins with a time (4 bytes), its type (1), a server_id
 * (4), and its length (4). Numbers are little-endian.
 */
const magicBytes = 4;
const typeAt = 4;
const serverAt = 5;
const lengthAt = 9;
const headerBytes = 19;

/** The first event of a transaction. After the header: the sequence number (8 bytes) and the domain (4). */
const gtidType = 162;
const domainAt = headerBytes + 8;

/** An event before changed rows. After the header: 8 bytes, then the length of the database's name (1), and the name. */
const tableType = 19;
const databaseAt = headerBytes + 8;
const ownDatabase = Buffer.from('\x06muster');

/** The part of an event that is read. */
const readBytes = databaseAt + ownDatabase.length;

const pieceBytes = 1024 * 1024;

/** A transaction in a relay log or a binary log. */
export interface LoggedTransaction {
  readonly gtid: string;
  /** In bytes, from the beginning of the file. */
  readonly offset: number;
  /** When its last statement began, in seconds since 1970. The log is in the order of the commits, so this can go back. */
  readonly seconds: number;
  /** Whether it only changed rows in muster's own tables, as the heartbeats of the primary do. */
  readonly isInternal: boolean;
}

/** The paths of the relay logs or binary logs in a folder, oldest first. */
export async function logsIn(folder: string, kind: 'relay' | 'binlog'): Promise<readonly string[]> {
  const index = await readFile(join(folder, `${kind}.index`), 'utf8');
  const lines = index.split('\n').filter((line) => line !== '');
  return lines.map((line) => join(folder, basename(line)));
}

/** The transactions in a log. */
export async function* transactionsIn(path: string): AsyncGenerator<LoggedTransaction> {
  let last: Omit<LoggedTransaction, 'isInternal'> | undefined;
  let databases = new Set<'own' | 'other'>();
  const finished = function* (): Generator<LoggedTransaction> {
    if (last !== undefined) yield { ...last, isInternal: databases.has('own') && !databases.has('other') };
  };
  for await (const { event, offset } of eventsIn(path)) {
    if (event[typeAt] === tableType)
      databases.add(event.subarray(databaseAt).equals(ownDatabase) ? 'own' : 'other');
    if (event[typeAt] !== gtidType) continue;
    yield* finished();
    [last, databases] = [{ gtid: gtidOf(event), offset, seconds: event.readUInt32LE(0) }, new Set()];
  }
  yield* finished();
}

/** The first bytes of each event in a log. */
async function* eventsIn(path: string): AsyncGenerator<{ readonly event: Buffer; readonly offset: number }> {
  let [kept, keptAt, offset] = [Buffer.alloc(0), 0, magicBytes];
  for await (const piece of createReadStream(path, { highWaterMark: pieceBytes })) {
    kept = Buffer.concat([kept, piece as Buffer]);
    while (offset - keptAt + readBytes <= kept.length) {
      const event = kept.subarray(offset - keptAt, offset - keptAt + readBytes);
      yield { event, offset };
      const length = event.readUInt32LE(lengthAt);
      // After a power loss, a file may end with zeros.
      if (length < headerBytes) return;
      offset += length;
    }
    const read = Math.min(offset - keptAt, kept.length);
    [kept, keptAt] = [kept.subarray(read), keptAt + read];
  }
}

function gtidOf(event: Buffer): string {
  return [
    event.readUInt32LE(domainAt),
    event.readUInt32LE(serverAt),
    event.readBigUInt64LE(headerBytes),
  ].join('-');
}
