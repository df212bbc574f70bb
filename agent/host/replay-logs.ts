import { readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RelayPlace } from '../../roles/db/relay-log.ts';
import type { GtidPosition } from '../../roles/model/database.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { holdsAll, missingTransactions } from '../../roles/model/gtid.ts';
import { transactionsIn } from './replication-logs.ts';

/** The transactions of some binary logs that a server must repeat: the place of the first one, and the last one. */
interface Replay extends RelayPlace {
  readonly lastGtid: string;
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
  const kept: string[] = [];
  let replay: Replay | undefined;
  let isComplete = false;
  for (const name of all) {
    const file = join(folder, name);
    if (isComplete || name > last) {
      await rm(file);
      continue;
    }
    kept.push(file);
    for await (const { gtid, offset, seconds } of transactionsIn(file)) {
      if (holdsAll(position, gtid)) continue;
      isComplete = seconds >= Math.floor(to.getTime() / 1_000);
      if (isComplete) {
        await truncate(file, offset);
        break;
      }
      if (replay === undefined && missingTransactions(position, gtid) > 1) throw gap(position, gtid);
      replay = { file: replay?.file ?? name, offset: replay?.offset ?? offset, lastGtid: gtid };
    }
  }
  await writeFile(join(folder, 'binlog.index'), kept.map((file) => `${file}\n`).join(''));
  return replay;
}

function gap(position: GtidPosition, next: string): MusterError {
  return new MusterError('not-found', {
    what: 'the databases were not restored: the backup lacks binary logs',
    why: `its data end at ${position}, but the next transaction in its logs is ${next}`,
    next: 'muster backup ls; then choose another moment, or run muster backup now',
  });
}
