import { type LogsQuery, logsPath } from '../../coordinator/protocol/logs.ts';
import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { logNodesOf } from '../../roles/model/logs.ts';
import { wholeLines } from '../../roles/model/stream-lines.ts';
import type { View } from '../../roles/model/view.ts';
import { type Lines, readLogs } from '../host/collected-logs.ts';
import { logPattern } from './log-pattern.ts';

/** The collected logs. The lines come several at a time. */
export interface LogsHandle {
  /** Asks the first log node whose agent answers. Throws `peer-unreachable`. */
  all(view: View, query: LogsQuery, signal: AbortSignal): Promise<Lines>;
  /** Reads the files of this node. */
  own(query: LogsQuery, signal: AbortSignal): Lines;
}

export function logsHandle(peers: Pick<PeerApi, 'stream'>): LogsHandle {
  const own: LogsHandle['own'] = (query, signal) =>
    readLogs({ ...query, pattern: logPattern(query), follow: query.follow === '1' }, signal);
  return {
    own,
    all: async (view, query, signal) => {
      const logNodes = logNodesOf(view);
      const record = logNodes.find(({ verdict }) => verdict === 'alive')?.record;
      if (record === undefined) throw noLogNode(logNodes.map((node) => node.record.name));
      if (record.id === view.self) return own(query, signal);
      return wholeLines(await peers.stream(record, logsPath(query, true), signal));
    },
  };
}

function noLogNode(names: readonly string[]): MusterError {
  return new MusterError('peer-unreachable', {
    what: 'the collected logs are not available',
    why:
      names.length === 0
        ? 'no node has systemd and rsyslog'
        : `no answer comes from ${names.join(' and ')}, where they are kept`,
    next: 'for the logs of this node: journalctl, or muster app logs APP',
  });
}
