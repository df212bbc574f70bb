import { ownDebian } from '../model/debian-releases.ts';
import type { Observed } from '../model/observed.ts';
import type { FileSpec } from '../model/step.ts';
import { selfOf, type View } from '../model/view.ts';
import { configPath, mariadb, originPath, startRolePath } from './service.ts';
import type { DbSettings } from './settings.ts';
import { applyThreads, bufferPoolMiB, connectionsOf } from './sizing.ts';
import { databaseTaskOf } from './task.ts';
import { dropInPath, fixedText, type ServerInput, serverConfig, startRole, unitDropIn } from './templates.ts';

/** The values from which the texts are made. */
export function serverInput(view: View, settings: DbSettings): ServerInput {
  const self = selfOf(view);
  return {
    address: self.record.address,
    ordinal: self.record.ordinal,
    bufferPoolMiB: bufferPoolMiB(self),
    applyThreads: applyThreads(self),
    ssd: self.facts?.hardware.disk.kind !== 'hdd',
    connections: connectionsOf(view, settings),
    settings,
    debian: ownDebian(view),
  };
}

/** The files of this role. The server restarts only if a setting changes that needs a restart. */
export function filesOf(view: View, settings: DbSettings): FileSpec[] {
  const input = serverInput(view, settings);
  const common = { mode: 0o644, owner: 'root:root', unit: mariadb.unit };
  const config: FileSpec = {
    ...common,
    path: configPath,
    content: serverConfig(input),
    reloadKey: fixedText(input),
    check: ['/usr/sbin/mariadbd', '--defaults-file={}', '--user=mysql', '--verbose', '--help'],
  };
  const role = { ...common, path: startRolePath, content: startRole(isPrimary(view)), reloadKey: '' };
  const systemd = selfOf(view).facts?.hardware.init === 'systemd';
  return [
    config,
    role,
    ...(systemd ? [{ ...common, path: dropInPath, content: unitDropIn(), reloadKey: '' }] : []),
    ...(databaseTaskOf(view).kind === 'primary' ? [origin(view)] : []),
  ];
}

/** Also true while the node hands over, because a move may be given up. */
function isPrimary({ self, database }: View): boolean {
  return database?.primary === self && database.move?.lost !== true;
}

/** The data of the first primary become the cluster's data, whatever was there before. */
function origin(view: View): FileSpec {
  return { path: originPath, content: `${view.cluster.id}\n`, mode: 0o644, owner: 'root:root' };
}

/** Which cluster the data here belong to: the cluster's id, and for a clone the position at which it was taken. */
function originOf(text: string | undefined): { readonly cluster: string; readonly at?: string } | undefined {
  const [cluster, at] = (text ?? '').trim().split('\n');
  if (cluster === undefined || cluster === '') return undefined;
  return at === undefined ? { cluster } : { cluster, at };
}

/** The origin of the data here. Undefined if they do not, or not yet, belong to this cluster. */
export function ownOrigin(view: View, { texts }: Observed): ReturnType<typeof originOf> {
  const origin = originOf(texts[originPath]);
  return origin?.cluster === view.cluster.id ? origin : undefined;
}
