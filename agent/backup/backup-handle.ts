import { backupNode } from '../../coordinator/decide/backups.ts';
import { type BackupRequest, BackupsReport } from '../../coordinator/protocol/backups.ts';
import { reportedError } from '../../coordinator/protocol/cluster.ts';
import type { PeerRequest } from '../../coordinator/protocol/peer-client.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { View } from '../../roles/model/view.ts';
import type { BackupsHandle } from '../api/agent-handle.ts';
import { dumpRestored } from '../host/restored-database.ts';
import { systemSql } from '../host/sql.ts';
import type { Backups } from './backups.ts';
import { beginLoad } from './replace.ts';
import { longestListingMs } from './repository.ts';

export interface BackupHandleParts {
  readonly signal: AbortSignal;
  readonly backups: Backups;
  readonly source: Pick<DecisionSource, 'peers'>;
  readonly view: () => View | undefined;
}

/** The other node answers first, so that a slow target does not look like a failed node. */
const deadlineMs = longestListingMs + 10_000;

/** The API's access to the backups. */
export function backupHandle({ signal, backups, source, view }: BackupHandleParts): BackupsHandle {
  const begin = (request: BackupRequest): Promise<BackupsReport> => {
    backups.begin(request);
    return backups.report();
  };
  const ask = async (
    own: () => Promise<BackupsReport>,
    request: Pick<PeerRequest, 'method' | 'body'>,
  ): Promise<BackupsReport> => {
    const now = view();
    const node = now === undefined ? undefined : backupNode(now)?.record;
    if (node === undefined) throw nowhere();
    if (node.id === now?.self) return own();
    const answer = await source.peers.ask(node, { ...request, path: '/v1/backups', deadlineMs });
    if (answer.status === 200) return BackupsReport.parse(JSON.parse(answer.body));
    throw reportedError(answer.body) ?? new Error(`${node.name} answers ${String(answer.status)}`);
  };
  return {
    own: { report: () => backups.report(), begin },
    report: () => ask(() => backups.report(), { method: 'GET' }),
    begin: (request) => ask(() => begin(request), { method: 'POST', body: JSON.stringify(request) }),
    key: () => backups.key(),
    dump: (database, reader) => {
      if (reader !== undefined && reader === view()?.database?.primary) return dumpRestored(database, signal);
      throw notForYou('only the database primary can read a restored database');
    },
    load: (database, from) => {
      const now = view();
      const donor = now?.nodes.find(({ record }) => record.id === from)?.record;
      if (now === undefined || donor === undefined || now.database?.primary !== now.self)
        throw notForYou('only the database primary replaces databases, and only by those of another node');
      const path = `/v1/backups/restored/${database}`;
      beginLoad({ signal, sql: systemSql, loads: backups.loads }, now, database, () =>
        source.peers.stream(donor, path, signal),
      );
      return backups.loads.last();
    },
    loading: () => backups.loads.last(),
  };
}

function nowhere(): MusterError {
  return new MusterError('not-allowed', {
    what: 'no node makes backups now',
    why: 'only a voter with a working database can do this',
    next: 'muster status; muster db status',
  });
}

function notForYou(why: string): MusterError {
  return new MusterError('not-allowed', { what: 'the request was refused', why, next: 'muster db status' });
}
