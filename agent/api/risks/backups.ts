import { backupNode, hasBackupNode } from '../../../coordinator/decide/backups.ts';
import type { Risk } from '../../../coordinator/protocol/cluster.ts';
import { backupSettingsOf } from '../../../roles/model/backup.ts';
import type { View } from '../../../roles/model/view.ts';
import { votersOf } from '../../../roles/node/standing.ts';

/** Returns why the data of the cluster could not be restored, worst first. */
export function backupRisks(view: View): Risk[] {
  const maker = backupNode(view);
  const { backup, check } = maker?.facts?.details?.db ?? {};
  const name = maker?.record.name ?? '';
  const failed: Risk[] =
    backup === undefined || backup === 'works'
      ? []
      : [
          {
            code: 'backup-failed',
            sentence: `The backup fails on ${name}: ${backup}.`,
            next: `on ${name}: muster events`,
          },
        ];
  const damaged: Risk[] =
    check === undefined
      ? []
      : [
          {
            code: 'backup-unchecked',
            sentence: `The last backup could not be restored and checked: ${check}.`,
            next: 'muster backup verify',
          },
        ];
  return [...failed, ...damaged, ...nobodyRisk(view), ...insideRisk(view)];
}

function nobodyRisk(view: View): Risk[] {
  if (view.database === undefined || hasBackupNode(view)) return [];
  const voters = votersOf(view).map(({ record }) => record.name);
  const sentence = `There are no backups: only a voter with the roles db and web can make them (${voters.join(', ')}).`;
  return [{ code: 'backup-nobody', sentence, next: `muster role set ${voters[0] ?? 'NODE'} db` }];
}

function insideRisk(view: View): Risk[] {
  const { target } = backupSettingsOf(view);
  const host = /^sftp:(?:[^@]*@)?([^:]+):/.exec(target ?? '')?.[1];
  const isOnNode = view.nodes.some(({ record }) => record.address === host || record.name === host);
  if ((target !== null && !isOnNode) || view.database === undefined) return [];
  const sentence = 'The backups are only inside this cluster: whatever destroys it destroys them too.';
  return [
    {
      code: 'backup-inside',
      sentence,
      next: 'muster settings set backup.target=TARGET, for example sftp:USER@HOST:/FOLDER',
    },
  ];
}
