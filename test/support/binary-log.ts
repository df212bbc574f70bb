/** The first event of a transaction in domain 0. */
export interface LogEvent {
  readonly server: number;
  readonly sequence: number;
  /** When it was committed. */
  readonly seconds?: number;
  /** The database whose rows it changes. Default: `shop`. */
  readonly database?: string;
}

const [gtidType, tableType, rowsType] = [162, 19, 23];
export const logMagic = Buffer.from([0xfe, 0x62, 0x69, 0x6e]);

/** An event of one of MariaDB's logs. `length`: the length in its header, if it differs from the real one. */
function eventOf(type: number, server: number, body: Buffer, length = 19 + body.length): Buffer {
  const header = Buffer.alloc(19);
  header[4] = type;
  header.writeUInt32LE(server, 5);
  header.writeUInt32LE(length, 9);
  return Buffer.concat([header, body]);
}

/** The first event of a transaction. It has 42 bytes, as in MariaDB 10.11. */
export function beginOf({ server, sequence, seconds = 0 }: LogEvent): Buffer {
  const body = Buffer.alloc(23);
  body.writeBigUInt64LE(BigInt(sequence));
  const event = eventOf(gtidType, server, body);
  event.writeUInt32LE(seconds);
  return event;
}

/** An event with this many bytes of changed rows. */
export function rowsOf(bytes: number): Buffer {
  return eventOf(rowsType, 4097, Buffer.alloc(bytes));
}

/** A log with these transactions. */
export function logOf(events: readonly LogEvent[]): Buffer {
  const parts = events.flatMap((event) => [beginOf(event), tableOf(event), rowsOf(100)]);
  return Buffer.concat([logMagic, ...parts]);
}

function tableOf({ server, database = 'shop' }: LogEvent): Buffer {
  const name = Buffer.from(`${database}\0`);
  return eventOf(tableType, server, Buffer.concat([Buffer.alloc(8), Buffer.from([name.length - 1]), name]));
}
