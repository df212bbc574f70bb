import { readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RelayPlace } from '../../roles/db/relay-log.ts';
import type { GtidPosition } from '../../roles/model/database.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { holdsAll, missingTransactions } from '../../roles/model/gtid.ts';
import { type LoggedTransaction, transactionsIn } from './replication-logs.ts';

/** The transactions of some binary logs that a server must repeat: the place of the first one, and the last one. */
interface Replay extends RelayPlace {
  readonly lastGtid: string;
  /** The last heartbeat of the primary, if the logs end before the moment. Those of a delayed replica do. */
  readonly endsAt?: Date;
}

/**
 * Turns the binary logs in a folder into the relay log of a server: it ends before the first transaction of the moment `to`.
 * Returns where the transactions after `position` begin, or undefined if there are none. `end`: the name and the length of
 * the last log, as in `binlog.000012:4711`; after it, the log may end within a transaction. Throws `not-found` if
 * transactions are missing.
 */
export async function prepareReplay(
  folder: string,
  position: GtidPosition,
  end: string | undefined,
  to: Date,
): Promise<Replay | undefined> {
  const [last = '', length = '0'] = (end ?? '').split(':');
  const all = (await readdir(folder)).filter((name) => /^binlog\.\d+$/.test(name)).sort();
  if (all.includes(last)) await truncate(join(folder, last), Number(length));
  const written = all.filter((name) => name <= last);
  const { replay, cut } = await scan(folder, written, position, Math.floor(to.getTime() / 1_000));
  if (cut !== undefined) await truncate(join(folder, cut.file), cut.offset);
  const kept = written.filter((name) => cut === undefined || name <= cut.file);
  for (const name of all) if (!kept.includes(name)) await rm(join(folder, name));
  await writeFile(join(folder, 'binlog.index'), kept.map((name) => `${join(folder, name)}\n`).join(''));
  return replay;
}

/**
 * Finds the transactions to repeat, and the first one that is too late. An application chooses the time of its transactions
 * (`SET timestamp`). So a late one counts only if no heartbeat from before the moment follows it.
 */
async function scan(
  folder: string,
  names: readonly string[],
  position: GtidPosition,
  toSeconds: number,
): Promise<{ readonly replay: Replay | undefined; readonly cut: RelayPlace | undefined }> {
  let first: (RelayPlace & { readonly gtid: string }) | undefined;
  let cut: RelayPlace | undefined;
  let lastGtid: string | undefined;
  let beatSeconds: number | undefined;
  for await (const { file, offset, gtid, seconds, isInternal } of transactionsOf(folder, names)) {
    if (holdsAll(position, gtid)) continue;
    first ??= { file, offset, gtid };
    if (isInternal) beatSeconds = seconds;
    if (seconds >= toSeconds) cut ??= { file, offset };
    else if (isInternal) cut = undefined;
    if (cut === undefined) lastGtid = gtid;
    else if (isInternal) break;
  }
  if (first === undefined || lastGtid === undefined) return { replay: undefined, cut };
  if (missingTransactions(position, first.gtid) > 1) throw gap(position, first.gtid);
  const end =
    beatSeconds === undefined || beatSeconds >= toSeconds ? {} : { endsAt: new Date(beatSeconds * 1_000) };
  return { replay: { file: first.file, offset: first.offset, lastGtid, ...end }, cut };
}

async function* transactionsOf(
  folder: string,
  names: readonly string[],
): AsyncGenerator<LoggedTransaction & RelayPlace> {
  for (const file of names)
    for await (const one of transactionsIn(join(folder, file))) yield { ...one, file };
}

function gap(position: GtidPosition, next: string): MusterError {
  return new MusterError('not-found', {
    what: 'the databases were not restored: the backup lacks binary logs',
    why: `its data end at ${position}, but the next transaction in its logs is ${next}`,
    next: 'muster backup ls; then choose another moment, or run muster backup now',
  });
}
