import type { BackupsHandle } from '../../agent/api/agent-handle.ts';
import type { BackupsClient } from '../../coordinator/cli/backup/client.ts';
import type { BackupRequest, BackupsReport } from '../../coordinator/protocol/backups.ts';
import { schemaVersion } from '../../coordinator/protocol/cluster.ts';

const at = '2026-01-01T02:00:00.000Z';

const sampleBackups: BackupsReport = {
  schemaVersion,
  node: 'b3',
  target: '/var/lib/muster/shared/backups',
  outside: false,
  restored: '2026-01-01T11:50:00.000Z',
  copies: [
    { id: 'a'.repeat(64), kind: 'databases', at, node: 'naaaaaaaaaaaa' },
    { id: 'b'.repeat(64), kind: 'log', at: '2026-01-01T11:59:30.000Z', node: 'naaaaaaaaaaaa' },
  ],
};

/** Backups whose tasks end after one question. `requests` gets each request. */
export function backupAnswers(requests: BackupRequest[] = []): BackupsClient {
  const task = (state: 'running' | 'done'): BackupsReport => ({
    ...sampleBackups,
    task: { what: 'a task', startedAt: at, state, sentence: `the task is ${state}` },
  });
  return {
    backups: async () => (requests.length === 0 ? sampleBackups : task('done')),
    beginBackupTask: async (request) => {
      requests.push(request);
      return task('running');
    },
    backupKey: async () => ({
      schemaVersion,
      target: 's3:https://s3.example/shop',
      password: 'secret',
      environment: {},
    }),
  };
}

/** The API's access to the same backups. */
export function backupsOf(requests: BackupRequest[] = []): BackupsHandle {
  const answers = backupAnswers(requests);
  const own: BackupsHandle['own'] = {
    report: () => answers.backups(),
    begin: (request) => answers.beginBackupTask(request),
  };
  return {
    ...own,
    own,
    key: () => answers.backupKey(),
    dump: () => new Blob(['statements']).stream(),
    load: () => undefined,
    loading: () => undefined,
  };
}
